package io.quorate.node;

import io.quorate.store.auth.Authority;
import io.quorate.store.auth.Permit;
import io.quorate.store.command.Command;
import io.quorate.store.request.Failure;

/// The client of one call, as the node has checked it.
public interface Caller {
  /// A client whom nobody has checked. Its commands fail once the cluster has had users.
  Caller UNCHECKED = new Fixed(Authority.ANONYMOUS);

  /// The node itself.
  Caller NODE = new Fixed(Authority.NODE);

  /// What the last check has allowed.
  Permit permit();

  /// Whether this node's policy has changed since the last check.
  boolean isOutdated();

  /// Checks the call against the newest policy.
  ///
  /// @param refused takes the status with which the call has to fail
  void checkAgain(Runnable allowed, Refusal refused);

  /// The authority for a command in a group.
  default Authority authority(int group, Command command) {
    return permit().authority(group, command);
  }

  /// Takes a gRPC status.
  interface Refusal {
    void fail(int code, String text);
  }

  /// A caller whose rights do not depend on the policy.
  record Fixed(Authority authority) implements Caller {
    @Override
    public Permit permit() {
      return Permit.ANONYMOUS;
    }

    @Override
    public boolean isOutdated() {
      return false;
    }

    @Override
    public void checkAgain(Runnable allowed, Refusal refused) {
      refused.fail(Failure.PERMISSION_DENIED.code().number(), Failure.PERMISSION_DENIED.text());
    }

    @Override
    public Authority authority(int group, Command command) {
      return authority;
    }
  }
}
