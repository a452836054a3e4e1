package io.quorate.server.http;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of the node, as the health pages need it.
public interface Health {
  /// The name of etcd's alarm for corrupt data.
  String CORRUPT = "CORRUPT";

  boolean hasLeader();

  /// Whether the cluster has committed its first entry.
  boolean hasBegun();

  boolean isLearner();

  /// Whether the node should vote in a group but does not, for example while it joins.
  boolean lacksVotes();

  /// The active alarms, by their names in etcd.
  List<String> alarms();

  /// The reason why the node is permanently out of service, such as damaged files, or null.
  @Nullable String outOfService();

  /// The reason why an undamaged node is out of service, or null. Such a node may be waiting to
  /// join the cluster, for example, so its liveness checks still pass.
  default @Nullable String absence() {
    return null;
  }

  /// Reads from the store like a client. The result is null or an error message.
  void read(boolean linearizable, Result result);

  /// Checks that the cluster can lose another node, now that this one has started.
  void checkRollout(Result result);

  /// Checks that the cluster has at least this many nodes, and that each group has all its voters.
  void checkSize(int nodes, Result result);

  /// Receives the result of a health check.
  interface Result {
    /// Called with the result of a health check.
    ///
    /// @param error the error message, or null if the check succeeded
    void onResult(@Nullable String error);
  }
}
