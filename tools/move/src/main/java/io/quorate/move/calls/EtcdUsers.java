package io.quorate.move.calls;

import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.errors.Failure;
import io.quorate.move.ports.MoveException;
import io.quorate.store.state.snapshot.SnapshotFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.OptionalLong;

/// Detects changes of etcd's users and roles, which etcd's watches do not report.
///
/// etcd has a metric that counts each change of users and roles, except `auth enable`. If a member
/// shows no metrics, the users and roles are listed instead. That costs an entry of the Raft log
/// for each of them, and misses new passwords.
public final class EtcdUsers {
  private static final String REVISION = "etcd_debugging_auth_revision";

  /// A fingerprint of etcd's users and roles.
  ///
  /// @param hash a hash that changes when a user or a role does
  /// @param isListed whether the hash comes from listing the users instead of from the metric, and
  ///   so misses new passwords
  public record State(long hash, boolean isListed) {}

  private EtcdUsers() {}

  /// Reads the current fingerprint of etcd's users and roles.
  ///
  /// @param known the hash of an earlier fingerprint. If it shows that authentication is still on,
  ///   etcd need not be asked about that
  public static State read(Etcd etcd, long known) {
    return etcd.atCurrentMember(member -> {
      var revision = Etcd.metric(member, REVISION);
      if (revision.isEmpty()) {
        return new State(hashOfList(member), true);
      }
      // The metric counts `auth disable`. So if authentication was on and the metric is unchanged,
      // authentication is still on, and no call is needed to check that.
      boolean isEnabled = hash(true, revision) == known || isEnabled(member);
      return new State(hash(isEnabled, revision), false);
    });
  }

  /// Whether the users at a member differ from an earlier state. A change that the member's metric
  /// counts is found even without a quorum.
  public static boolean haveChanged(MemberClient member, State known) {
    if (known.isListed) {
      return hashOfList(member) != known.hash;
    }
    var revision = Etcd.metric(member, REVISION);
    return hash(true, revision) != known.hash
        && (hash(false, revision) != known.hash || isEnabled(member));
  }

  private static long hash(boolean isEnabled, OptionalLong revision) {
    return hash(
        isEnabled
            + " "
            + revision.orElseThrow(() -> MoveException.passing("etcd shows no metrics")));
  }

  private static long hashOfList(MemberClient member) {
    var listing = new UserListing(member::call);
    var all = new StringBuilder().append(isEnabled(member));
    listing
        .names()
        .forEach(user -> all.append("\nuser ").append(user).append(listing.rolesOf(user)));
    for (var role : listing.roles()) {
      all.append("\nrole ").append(role);
      listing
          .permissionsOf(role)
          .forEach(each -> all.append(' ').append(HexFormat.of().formatHex(each.toByteArray())));
    }
    return hash(all.toString());
  }

  private static long hash(String facts) {
    return ByteBuffer.wrap(SnapshotFormat.digest().digest(facts.getBytes(StandardCharsets.UTF_8)))
        .getLong();
  }

  /// Whether authentication is on. It tries a login without a name, which fails before it enters
  /// the Raft log.
  public static boolean isEnabled(MemberClient member) {
    try {
      var _ =
          member.send(AuthGrpc.getAuthenticateMethod(), AuthenticateRequest.getDefaultInstance());
      return true;
    } catch (MoveException e) {
      if (e.is(Failure.AUTH_NOT_ENABLED, Failure.AUTH_FAILED)) {
        return e.is(Failure.AUTH_FAILED);
      }
      throw e;
    }
  }
}
