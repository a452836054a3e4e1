package io.quorate.cli.admin.snapshots;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.cli.output.Failures;
import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Snapshot;
import io.quorate.client.SnapshotSink;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.state.snapshot.SnapshotFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The endpoint from which a snapshot is saved. All parts of a snapshot come from one node.
///
/// @param revision a snapshot with this revision has all writes that were acknowledged before the
///   command began; 0 if the node has not confirmed one
/// @param doubt why the node has not confirmed a revision; null if it has
record SnapshotSource(QuorateClient client, long revision, @Nullable QuorateException doubt) {
  /// Returns the first endpoint that serves a linearizable read, or else the first that answers.
  static SnapshotSource firstOf(List<QuorateClient> endpoints) {
    var stale = new ArrayList<SnapshotSource>();
    var failures = new ArrayList<QuorateException>();
    for (var client : endpoints) {
      try {
        otherGroups(client);
        var source = ask(client);
        if (source.doubt == null) {
          return source;
        }
        stale.add(source);
      } catch (QuorateException e) {
        failures.add(e);
      }
    }
    return stale.stream().findFirst().orElseThrow(failures::getLast);
  }

  private static SnapshotSource ask(QuorateClient client) {
    try {
      return new SnapshotSource(
          client, client.get(Query.of(KeyRange.single("\0"))).revision(), null);
    } catch (QuorateException e) {
      if (List.of("NOT_FOUND", "PERMISSION_DENIED").contains(e.code())) {
        // these errors are final, because the node would refuse even a possibly stale snapshot for
        // the same reason
        throw e;
      }
      return new SnapshotSource(client, 0, e);
    }
  }

  /// Counts the groups other than `default`. This call also finds out quickly that a node does not
  /// respond, whereas the first piece of a snapshot may take minutes.
  static int otherGroups(QuorateClient client) {
    try {
      return client.inGroup(GroupEntry.DEFAULT).groups().listSerializable().size() - 1;
    } catch (QuorateException e) {
      if (e.code().equals("UNIMPLEMENTED")) {
        return 0; // etcd has no groups
      }
      throw e;
    }
  }

  static boolean answers(QuorateClient client) {
    try {
      otherGroups(client);
      return true;
    } catch (QuorateException e) {
      return false;
    }
  }

  /// Whether the endpoint is the URL of a group. Only such a URL refuses the name of another group.
  boolean isUrlOfGroup() {
    try {
      client.inGroup("any-other-group").groups().listSerializable();
      return false;
    } catch (QuorateException e) {
      return Failures.is(e, Failure.INVALID_METADATA);
    }
  }

  /// Downloads the snapshot of one group. Its revision is checked, because a proxy or a forwarding
  /// node may pass the download to a different replica than the one that served the earlier
  /// linearizable read.
  Snapshot download(SnapshotSink sink) throws IOException {
    var hasBegun = new AtomicBoolean();
    return client
        .maintenance()
        .snapshot((piece, remaining) -> {
          if (!hasBegun.getAndSet(true) && isStale(piece)) {
            throw new IOException(
                "the snapshot comes from a replica that lacks recent writes: repeat the command");
          }
          sink.take(piece, remaining);
        });
  }

  private boolean isStale(byte[] beginning) {
    try {
      return SnapshotFormat.headOf(Bytes.of(beginning)).newest() < revision;
    } catch (MalformedException e) {
      return false; // the snapshot comes from etcd, whose members forward nothing
    }
  }
}
