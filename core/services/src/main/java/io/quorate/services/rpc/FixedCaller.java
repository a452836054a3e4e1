package io.quorate.services.rpc;

import io.quorate.api.errors.Failure;
import io.quorate.base.accounts.Charge;
import io.quorate.store.cluster.users.Permit;
import io.quorate.store.cluster.users.User;
import io.quorate.store.etcd.command.Authority;
import io.quorate.store.etcd.command.Command;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A caller whose rights do not depend on the policy.
record FixedCaller(Authority authority) implements Caller {
  @Override
  public Permit permit() {
    return Permit.ANONYMOUS;
  }

  @Override
  public int home() {
    return User.NO_HOME;
  }

  @Override
  public boolean isOutdated() {
    return false;
  }

  @Override
  public void checkAgain(Runnable allowed, Consumer<RpcError> refused) {
    refused.accept(RpcError.of(Failure.PERMISSION_DENIED));
  }

  @Override
  public Authority authority(int group, Command command) {
    return authority;
  }

  @Override
  public Charge charge() {
    return Charge.NONE;
  }

  @Override
  public boolean takeTurn(long price, Runnable later) {
    return true;
  }

  @Override
  public boolean beginStep(StreamStep step, Runnable later) {
    return true;
  }

  @Override
  public void endStep(int replyBytes, @Nullable RpcError error) {}

  @Override
  public CallAudit audit() {
    return CallAudit.NONE;
  }

  @Override
  public CallTimer timer() {
    return CallTimer.NONE;
  }
}
