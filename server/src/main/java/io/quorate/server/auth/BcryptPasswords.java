package io.quorate.server.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.IllegalBCryptFormatException;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import io.quorate.services.auth.AuthPorts;
import java.nio.charset.StandardCharsets;

/// Password hashes in etcd's format, so that its users keep their passwords.
public record BcryptPasswords(int cost) implements AuthPorts.Passwords {
  /// The highest bcrypt cost that every node accepts in a tenant's hash. A node that is configured
  /// with a higher cost accepts up to that.
  private static final int USUAL_COST = 12;

  @Override
  public boolean isTooCostly(String hash) {
    try {
      return BCrypt.Version.VERSION_2A.parser.parse(hash.getBytes(StandardCharsets.UTF_8)).cost
          > Math.max(USUAL_COST, cost);
    } catch (IllegalBCryptFormatException | IllegalArgumentException e) {
      return false; // no password matches it, and the check ends at once
    }
  }

  @Override
  public String hash(String password) {
    var hash =
        BCrypt.with(BCrypt.Version.VERSION_2A)
            .hash(cost, password.getBytes(StandardCharsets.UTF_8));
    return new String(hash, StandardCharsets.UTF_8);
  }

  /// As in etcd, only the first 72 bytes of the password count.
  @Override
  public boolean matches(String password, String hash) {
    var verifier =
        BCrypt.verifyer(null, LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A));
    try {
      return verifier.verify(
              password.getBytes(StandardCharsets.UTF_8), hash.getBytes(StandardCharsets.UTF_8))
          .verified;
    } catch (IllegalArgumentException e) {
      return false; // an administrator has set something that is not a hash
    }
  }
}
