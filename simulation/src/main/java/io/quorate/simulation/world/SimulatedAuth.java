package io.quorate.simulation.world;

import io.quorate.services.auth.AuthPorts;

/// The simulator's implementation of the ports for authentication. Its password hash is fast and
/// protects nothing.
public final class SimulatedAuth implements AuthPorts.Passwords {
  public static final long TOKEN_TTL_MILLIS = 300_000;

  private SimulatedAuth() {}

  static AuthPorts on(SimulatedHost host) {
    return new AuthPorts(host.reader(), new SimulatedAuth(), null, TOKEN_TTL_MILLIS, null, null);
  }

  @Override
  public String hash(String password) {
    return "#" + password;
  }

  @Override
  public boolean matches(String password, String hash) {
    return hash(password).equals(hash);
  }
}
