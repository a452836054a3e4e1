package io.quorate.simulation.trials;

import static io.quorate.simulation.checks.ViolationException.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// A client that takes fencing tokens from a group that is restored or recovered. It checks
/// invariant N10: no token repeats, and tokens issued after a restore or recovery are higher than
/// those issued before. A watch that resumes from a revision that the restore has lost must be
/// cancelled as compacted.
final class FencedClient {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;
  private static final String KEY = "token";

  private final String group;

  /// For each fencing token, the incarnation of the group that issued it. Each restore or recovery
  /// starts an incarnation with a higher number.
  private final TreeMap<Long, Long> tokens = new TreeMap<>();

  FencedClient(String group) {
    this.group = group;
  }

  /// Asks a node for a token. The call may fail.
  ///
  /// @param generation counts the clusters that were restored before this one
  void ask(SimulatedCluster cluster, int generation, Site at) {
    var call = cluster.calls.put(at, group, KEY, "");
    call.whenOver(() -> {
      if (call.isDone()) {
        var header = call.response().getHeader();
        add(header.getRevision(), (long) generation << Integer.SIZE | header.getGroup());
      }
    });
  }

  private void add(long token, long history) {
    check(
        tokens.put(token, history) == null,
        "N10",
        "group %s gives out the token %s twice",
        group,
        token);
    var lower = tokens.lowerEntry(token);
    var higher = tokens.higherEntry(token);
    check(
        (lower == null || lower.getValue() <= history)
            && (higher == null || higher.getValue() >= history),
        "N10",
        "the tokens of group %s go back at %s",
        group,
        token);
  }

  /// Gets a new fencing token from a node, and returns it. The cluster must be healthy, because the
  /// run fails if no token arrives in time.
  long take(SimulatedCluster cluster, int generation, Site at) {
    int before = tokens.size();
    ask(cluster, generation, at);
    check(
        cluster.world.runUntil(() -> tokens.size() > before, MILLISECOND, 10 * SECOND),
        "C16",
        "%s gives no token of group %s",
        at,
        group);
    return tokens.lastKey();
  }

  /// Checks that a watch from after a lost token is cancelled as compacted, and that a watch from a
  /// kept token gets that token and the newest one, but not the lost one. The cluster must be
  /// healthy, and must have issued a token since the restore.
  ///
  /// @param kept a token that the restored data contain
  /// @param lost a token that the restored data lack
  void checkWatches(SimulatedCluster cluster, Site at, long kept, long lost) {
    var resumed = watch(cluster, at, lost + 1);
    check(
        resumed.stream().anyMatch(each -> each.getCompactRevision() > lost)
            && resumed.stream().allMatch(each -> each.getEventsCount() == 0),
        "N10",
        "a watch after the lost revision %s gets %s",
        lost,
        resumed);
    var seen =
        watch(cluster, at, kept).stream()
            .flatMap(each -> each.getEventsList().stream())
            .map(event -> event.getKv().getModRevision())
            .toList();
    check(
        seen.contains(kept) && seen.contains(tokens.lastKey()) && !seen.contains(lost),
        "N10",
        "a watch from the restored revision %s gets the revisions %s",
        kept,
        seen);
  }

  private List<WatchResponse> watch(SimulatedCluster cluster, Site at, long from) {
    var create =
        WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(KEY)).setStartRevision(from);
    var responses = new Responses();
    var opened = new ArrayList<StreamRpc.Requests>();
    cluster.root.open(
        at.host,
        "etcdserverpb.Watch/Watch",
        Rpc.Metadata.NONE.in(group),
        WatchRequest.newBuilder().setCreateRequest(create).build(),
        () -> responses,
        opened::add);
    cluster.world.run(2 * SECOND);
    at.host.onLoop(() -> opened.forEach(StreamRpc.Requests::onCancel));
    return responses.all;
  }

  private static final class Responses implements StreamRpc.Responses {
    final List<WatchResponse> all = new ArrayList<>();

    @Override
    public void requestNext() {}

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(Bytes encoded) {
      try {
        all.add(WatchResponse.parseFrom(encoded.asByteBuffer()));
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void complete() {}

    @Override
    public void fail(RpcError why) {}
  }
}
