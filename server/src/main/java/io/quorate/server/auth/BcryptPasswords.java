package io.quorate.server.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.IllegalBCryptFormatException;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import io.quorate.services.auth.AuthPorts;
import java.nio.charset.StandardCharsets;

/// Hashes passwords with bcrypt in etcd's format, so that users who come from etcd keep their
/// passwords.
public record BcryptPasswords(int cost) implements AuthPorts.Passwords {
  /// The highest bcrypt cost that every node accepts in a tenant's hash. A node that is configured
  /// with a higher cost accepts hashes up to its own cost.
  private static final int USUAL_COST = 12;

  @Override
  public boolean isTooCostly(String hash) {
    try {
      return BCrypt.Version.VERSION_2A.parser.parse(hash.getBytes(StandardCharsets.UTF_8)).cost
          > Math.max(USUAL_COST, cost);
    } catch (IllegalBCryptFormatException | IllegalArgumentException e) {
      // A malformed hash is not too costly: no password matches it, and the check ends at once.
      return false;
    }
  }

  @Override
  public String hash(String password) {
    var hash =
        BCrypt.with(BCrypt.Version.VERSION_2A)
            .hash(cost, password.getBytes(StandardCharsets.UTF_8));
    return new String(hash, StandardCharsets.UTF_8);
  }

  /// Whether a password matches a hash. As in etcd, only the first 72 bytes of the password count.
  @Override
  public boolean matches(String password, String hash) {
    var verifier =
        BCrypt.verifyer(null, LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A));
    try {
      return verifier.verify(
              password.getBytes(StandardCharsets.UTF_8), hash.getBytes(StandardCharsets.UTF_8))
          .verified;
    } catch (IllegalArgumentException e) {
      // An administrator has stored something that is not a hash, so no password matches.
      return false;
    }
  }
}
