package io.quorate.services.rpc;

import io.quorate.consensus.Refusal;
import io.quorate.store.auth.Authority;
import io.quorate.store.auth.Permit;
import io.quorate.store.auth.User;
import io.quorate.store.command.Command;
import io.quorate.store.request.Failure;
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
  public void checkAgain(Runnable allowed, Refusal refused) {
    refused.fail(Failure.PERMISSION_DENIED.code().number(), Failure.PERMISSION_DENIED.text());
  }

  @Override
  public Authority authority(int group, Command command) {
    return authority;
  }

  @Override
  public @Nullable String restrictedName() {
    return null;
  }
}
