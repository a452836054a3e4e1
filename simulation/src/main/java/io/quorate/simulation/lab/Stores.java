package io.quorate.simulation.lab;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.RangeResponse;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.base.Bytes;
import io.quorate.simulation.lab.Recording.Data;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Records the data of each replica, by reading its store whenever the revision has changed.
final class Stores {
  private static final int SHOWN = 8;
  private static final Bytes ALL = Bytes.of(new byte[1]);
  private static final Request.Range EVERYTHING =
      new Request.Range(
          ALL,
          ALL,
          0,
          0,
          Request.SortOrder.NONE,
          Request.SortTarget.KEY,
          true,
          false,
          false,
          0,
          0,
          0,
          0);

  private record Replica(int node, int group) {}

  private record Version(KvStore store, long revision) {}

  private final LabCluster cluster;
  private final Recorder recorder;
  private final Map<Replica, Version> asked = new LinkedHashMap<>();
  private final Map<Replica, List<KeyValue>> contents = new LinkedHashMap<>();
  private final List<Data> recorded = new ArrayList<>();

  Stores(LabCluster cluster, Recorder recorder) {
    this.cluster = cluster;
    this.recorder = recorder;
  }

  void poll() {
    for (int node = 0; node < cluster.nodes(); node++) {
      for (var each : cluster.stores(node).entrySet()) {
        var replica = new Replica(node, each.getKey());
        var version = new Version(each.getValue(), each.getValue().revision());
        if (!version.equals(asked.put(replica, version))) {
          cluster.onLoop(
              node,
              () -> version.store.reads().range(EVERYTHING, outcome -> onRead(replica, outcome)));
        }
      }
    }
  }

  private void onRead(Replica replica, Outcome outcome) {
    if (outcome instanceof Outcome.Done done) {
      long now = recorder.latestTime();
      var before = dataOf(replica, now);
      try {
        contents.put(replica, RangeResponse.parseFrom(done.body().asByteBuffer()).getKvsList());
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException("the answer of a store is malformed", e);
      }
      var after = dataOf(replica, now);
      if (!after.equals(before)) {
        recorded.add(after);
      }
    }
  }

  private Data dataOf(Replica replica, long at) {
    var pairs = pairs(replica.node, replica.group);
    int all = (int) withoutLocks(replica.node, replica.group).count();
    return new Data(at, replica.node, replica.group, pairs, all - pairs.size());
  }

  private Stream<KeyValue> withoutLocks(int node, int group) {
    return keys(node, group).stream().filter(key -> key.getLease() == 0);
  }

  /// All keys of a replica.
  List<KeyValue> keys(int node, int group) {
    return contents.getOrDefault(new Replica(node, group), List.of());
  }

  /// The keys that were written last, without the keys of locks, each as `key=value`.
  List<String> pairs(int node, int group) {
    return withoutLocks(node, group)
        .sorted(Comparator.comparingLong(KeyValue::getModRevision).reversed())
        .limit(SHOWN)
        .map(key -> EntryFormatter.pair(bytes(key.getKey()), bytes(key.getValue())))
        .sorted()
        .toList();
  }

  private static Bytes bytes(ByteString text) {
    return Bytes.of(text.toByteArray());
  }

  List<Data> recorded() {
    return recorded;
  }
}
