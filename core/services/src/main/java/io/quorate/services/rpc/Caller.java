package io.quorate.services.rpc;

import io.quorate.store.cluster.users.Permit;
import io.quorate.store.cluster.users.User;
import io.quorate.store.etcd.command.Authority;
import io.quorate.store.etcd.command.Command;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The client of one call, as the node has checked it.
public interface Caller {
  /// A client that has not passed the authorizer. Its commands fail once the cluster has had users.
  Caller UNCHECKED = new FixedCaller(Authority.ANONYMOUS);

  /// The node itself.
  Caller NODE = new FixedCaller(Authority.NODE);

  /// What the last check has allowed.
  Permit permit();

  /// The group that `default` stands for in this call, as in [User#home].
  int home();

  /// The name by which the caller has a share of memory; empty without a user. Null if the caller
  /// has all rights.
  @Nullable String restrictedName();

  /// Whether this node's policy has changed since the last check.
  boolean isOutdated();

  /// Checks the call against the newest policy.
  ///
  /// @param refused takes the error with which the call has to fail
  void checkAgain(Runnable allowed, Consumer<RpcError> refused);

  /// Measures the call, if its method is [timed][ApiMethod#isTimed].
  CallTimer timer();

  /// The authority for a command in a group.
  Authority authority(int group, Command command);
}
