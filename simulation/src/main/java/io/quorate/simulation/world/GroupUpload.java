package io.quorate.simulation.world;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.BeginRestoreRequest;
import io.quorate.api.quorate.BeginRestoreResponse;
import io.quorate.api.quorate.ContinueRestoreRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.EndRestoreRequest;
import io.quorate.api.quorate.RestoreResponse;
import io.quorate.base.Bytes;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.state.snapshot.PartWriter;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Restores a group as `quorate group restore --replace` does. A call that finds its node
/// unavailable is repeated at another one.
public final class GroupUpload {
  private static final String GROUPS = "quorate.v1.Groups/";
  private static final long PAUSE = 200_000_000;
  private static final int KEYS = 6;

  /// The last revision of the standard history that this class uploads.
  private static final long REVISION = 4;

  /// The revision at which the restored group continues.
  private static final long FLOOR = 1_000;

  private static final List<Bytes> PARTS = parts();

  /// The number of calls in a complete restore: its beginning, each part, and its end.
  public static final int STEPS = PARTS.size() + 2;

  private final SimulatedCluster cluster;
  private final String name;
  private final Supplier<Site> nodes;
  private final List<Bytes> parts;
  private final int steps;
  private int id;
  private boolean isOver;
  private boolean isRestored;

  /// Creates a restore that uploads the standard history of this class.
  ///
  /// @param nodes chooses the node for each call
  /// @param steps the number of calls after which the command is killed; [#STEPS] for a complete
  ///   restore
  public GroupUpload(SimulatedCluster cluster, String name, Supplier<Site> nodes, int steps) {
    this(cluster, name, nodes, PARTS, steps);
  }

  /// Creates a restore that uploads the given parts instead of the standard history, and is not
  /// killed.
  public GroupUpload(
      SimulatedCluster cluster, String name, Supplier<Site> nodes, List<Bytes> parts) {
    this(cluster, name, nodes, parts, parts.size() + 2);
  }

  private GroupUpload(
      SimulatedCluster cluster, String name, Supplier<Site> nodes, List<Bytes> parts, int steps) {
    this.parts = parts;
    this.cluster = cluster;
    this.name = name;
    this.nodes = nodes;
    this.steps = steps;
  }

  /// Builds the parts of the standard history, which creates some keys, changes them, and deletes
  /// every second one. Each revision spans several parts.
  private static List<Bytes> parts() {
    var parts = new ArrayList<Bytes>();
    var writer = new PartWriter(new PartWriter.Size(4, 1 << 10), parts::add);
    for (int version = 1; version <= 2; version++) {
      for (int key = 0; key < KEYS; key++) {
        writer.change(
            new Version(1 + version, key, 2, version, 0),
            Bytes.utf8("key" + key),
            Bytes.utf8("value ".repeat(version * key)));
      }
    }
    for (int key = 0; key < KEYS; key += 2) {
      writer.change(Version.deleted(REVISION, key / 2), Bytes.utf8("key" + key), Bytes.EMPTY);
    }
    writer.finish(new LoadPart.End(new Meta.Revisions(REVISION, 3).continuedAt(FLOOR), false));
    return List.copyOf(parts);
  }

  /// Returns whether a read of all keys shows the completely restored group.
  public static boolean isComplete(RangeResponse found) {
    return found.getHeader().getRevision() == FLOOR
        && found.getCount() == KEYS / 2
        && found.getKvsList().stream().allMatch(each -> each.getVersion() == 2);
  }

  /// Whether the command has ended, or was killed.
  public boolean isOver() {
    return isOver;
  }

  /// Whether the cluster has acknowledged that this upload has restored the group.
  public boolean isRestored() {
    return isRestored;
  }

  /// Starts the restore.
  ///
  /// @param protocol the protocol of the restored group, or empty for the default
  public void begin(String protocol) {
    var request =
        BeginRestoreRequest.newBuilder()
            .setGroup(CreateGroupRequest.newBuilder().setName(name).setProtocol(protocol))
            .setReplace(true);
    call(
        "BeginRestore",
        request,
        BeginRestoreResponse.parser(),
        response -> {
          id = response.getId();
          take(1);
        });
  }

  private void take(int step) {
    if (step == steps) {
      isRestored = step == parts.size() + 2;
      isOver = true;
    } else if (step <= parts.size()) {
      var part = ByteString.copyFrom(parts.get(step - 1).asByteBuffer());
      var request = ContinueRestoreRequest.newBuilder().setId(id).setPart(part);
      call("ContinueRestore", request, RestoreResponse.parser(), _ -> take(step + 1));
    } else {
      var request = EndRestoreRequest.newBuilder().setId(id);
      call("FinishRestore", request, RestoreResponse.parser(), _ -> take(step + 1));
    }
  }

  private <T> void call(
      String method, Message.Builder request, Parser<T> parser, Consumer<T> then) {
    var timeline = cluster.world.timeline();
    var call =
        cluster.calls.call(nodes.get(), GroupEntry.DEFAULT, GROUPS + method, request, parser);
    call.whenOver(() -> {
      if (call.isDone()) {
        timeline.in(0, () -> then.accept(call.response()));
      } else if (call.isUnavailable()) {
        timeline.in(PAUSE, () -> call(method, request, parser, then));
      } else {
        isOver = true;
      }
    });
  }
}
