package io.quorate.services.auth;

import io.quorate.base.Bytes;
import io.quorate.replica.ports.Worker;
import java.util.Collection;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The cryptography and the audit log of a node.
///
/// @param worker runs the methods of `passwords`, and signs tokens
/// @param signedTokens null if logins get random tokens, which the cluster stores
/// @param tokenTtlMillis how long an unused random token lasts
/// @param audit null if there is no audit log
/// @param revocations null if the node verifies no certificates
public record AuthPorts(
    Worker worker,
    Passwords passwords,
    @Nullable SignedTokens signedTokens,
    long tokenTtlMillis,
    @Nullable Audit audit,
    @Nullable Revocations revocations) {

  /// The revoked certificates that this node knows, as lines of text. The set only grows.
  public interface Revocations {
    int size();

    Stream<String> lines();

    void addAll(Collection<String> lines);
  }

  /// The audit log.
  ///
  /// @param hasReads false if the log leaves out the reads that were allowed
  public record Audit(Consumer<AuditRecord> lines, boolean hasReads) {}

  /// A slow hash for passwords.
  public interface Passwords {
    String hash(String password);

    /// Whether a password matches a hash. The argument `hash` may be any text, and need not be a
    /// valid hash.
    boolean matches(String password, String hash);

    /// Whether a check against this hash would hold up other logins for too long.
    default boolean isTooCostly(String hash) {
      return false;
    }
  }

  /// Signs and verifies tokens that the cluster need not store, such as JWTs (etcd-A4).
  public interface SignedTokens {
    boolean canSign();

    String sign(String user, long revision, long nowMillis);

    /// Verifies a token. This runs on the node loop, not on the worker.
    ///
    /// @return null if the token is not valid
    @Nullable Claims verify(String token, long nowMillis);

    /// Whether the node still accepts the key that [Claims#key] names.
    boolean hasKey(Bytes key);
  }

  /// The claims that a signed token carries.
  ///
  /// @param revision the revision of the policy at the time of the login. It is [Long#MAX_VALUE] if
  ///   another service issued the token without a revision, so no change of the policy ends that
  ///   token
  /// @param hash identifies the token. It leaves out the signature, because a client can give a
  ///   signature another valid form
  /// @param key identifies the key that has verified the token
  /// @param issuedMillis [Long#MIN_VALUE] if the token does not tell
  /// @param expiresMillis the time from which nodes refuse the token
  /// @param isExternal whether another service has issued the token. Its streams then end when it
  ///   expires
  public record Claims(
      String user,
      long revision,
      Bytes hash,
      Bytes key,
      long issuedMillis,
      long expiresMillis,
      boolean isExternal) {}

  /// One line of the audit log. It has no value, password or token.
  ///
  /// @param user empty if no user is known
  /// @param identities the identities of a ZooKeeper client; empty for other callers
  /// @param call the full name of the method
  /// @param target the user or role that an `Auth` call concerns; otherwise empty
  /// @param outcome the name of the gRPC status, or of ZooKeeper's error
  /// @param revision the revision at which the call has changed keys; 0 if it has changed none
  public record AuditRecord(
      long timeMillis,
      String user,
      String identities,
      String address,
      String group,
      String call,
      String target,
      String outcome,
      long revision) {}
}
