package io.quorate.services.rpc;

import io.quorate.base.accounts.Charge;
import io.quorate.store.cluster.users.Permit;
import io.quorate.store.cluster.users.User;
import io.quorate.store.etcd.command.Authority;
import io.quorate.store.etcd.command.Command;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The client of one call, as the node has checked it.
public interface Caller {
  /// The caller of a call that has not passed the stages. Its commands are anonymous, so they fail
  /// once the cluster has had users.
  Caller UNCHECKED = new FixedCaller(Authority.ANONYMOUS);

  /// The caller that stands for the node itself.
  Caller NODE = new FixedCaller(Authority.NODE);

  /// Returns what the last check of the caller's rights has allowed.
  Permit permit();

  /// The group that `default` stands for in this call, which for a tenant's user is the tenant's
  /// own group: see [User#home].
  int home();

  /// Counts the memory that the call makes the node hold.
  Charge charge();

  /// Charges the caller at the gate of the node loop for work beyond the request itself, such as an
  /// event.
  ///
  /// @param later runs when the caller's turn has come, unless this method returns true
  /// @return whether the work may run now
  boolean takeTurn(long price, Runnable later);

  /// Lets a step of the caller's stream pass the stages of its replica. A step that has passed is
  /// timed until [#endStep].
  ///
  /// @param later runs if the step has had to wait. The service must then begin it again
  /// @return whether the step may run now
  boolean beginStep(StreamStep step, Runnable later);

  /// Counts the step that is under way, and logs it if it was slow. It has no effect between steps.
  void endStep(int replyBytes, @Nullable RpcError error);

  /// Whether this node's policy has changed since the last check of the caller's rights.
  boolean isOutdated();

  /// Checks the call against the newest policy.
  ///
  /// @param refused takes the error with which the call has to fail
  void checkAgain(Runnable allowed, Consumer<RpcError> refused);

  /// Returns the timer that measures the call, if its method is [timed][ApiMethod#isTimed].
  CallTimer timer();

  CallAudit audit();

  /// Returns the authority with which the caller proposes a command in a group.
  Authority authority(int group, Command command);
}
