package io.quorate.store.cluster.users;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.Authority;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.session.Sessions;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.KeySet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks the [Authority] of commands and lease renewals against the state of one group.
public final class CommandAuthorizer implements Sessions.Owners, Subject.Digested {
  /// Is notified when the minimum version or the version of the policy may have risen.
  public interface Observer {
    void onMinVersion();
  }

  /// Looks up the groups of the cluster by number or by name.
  public interface Groups {
    boolean exists(int group);

    OptionalInt numberOf(String name);
  }

  /// Supplies the current groups of the cluster.
  public interface GroupSource {
    Groups groups();
  }

  private final ApplyContext context;
  private final Policy policy;
  private final Sessions sessions;

  /// The id of each session's owner. A session that was opened without authentication has none.
  private final Map<Long, Long> owners = new TreeMap<>();

  private long minVersion;

  CommandAuthorizer(ApplyContext context) {
    var stored = context.stored();
    this.context = context;
    this.policy =
        new Policy(stored, context::memtable, () -> context.hasLevel(FeatureLevel.REVOCATIONS));
    this.sessions = context.get(Sessions.class);
    context.provide(Policy.class, policy);
    context.provide(Sessions.Owners.class, this);
    AuthRecords.read(stored, AuthRecords.MIN_VERSION, (_, value) -> minVersion = value.u64());
    AuthRecords.read(
        stored,
        AuthRecords.OWNER,
        (session, owner) -> owners.put(new WireReader(session).u64(), owner.u64()));
    owners.forEach(sessions::setOwner);
  }

  /// The minimum version: a command that was authorized under an earlier version of the policy has
  /// no effect. In `default`, this is the version of the last change that concerns the whole
  /// cluster.
  public long minVersion() {
    return Math.max(minVersion, policy.versionOf(User.NO_HOME));
  }

  /// The newest version of the policy of which this group knows.
  public long newestVersion() {
    return Math.max(minVersion, policy.version());
  }

  /// Returns why a command's authority is insufficient, so that the command must have no effect;
  /// null if it may be applied.
  ///
  /// @param action the keys and leases that the command names
  public @Nullable Failure refusal(Command command, Action action) {
    var authority = command.authority();
    if (!command.type().mayComeFromClients() || authority.isOfNode()) {
      return null;
    } else if (command.type() == UserCommands.CHANGE_POLICY
        && (authority.isRestricted() || authority.version() < minVersion())) {
      return policy.stillAllowsChanges(authority) ? null : Failure.POLICY_CHANGED;
    } else if (authority.version() < minVersion()) {
      return Failure.POLICY_CHANGED;
    } else if (!authority.isRestricted()) {
      return null;
    }
    boolean isAllowed =
        !belongsToAnother(command.session(), authority.user())
            && mayUse(action.namedLeases(), authority);
    return isAllowed ? null : Failure.PERMISSION_DENIED;
  }

  /// Returns why a caller with this authority must not renew a lease; null if the renewal is
  /// allowed.
  public @Nullable Failure refusalToRenew(long lease, Authority authority) {
    if (authority.version() < minVersion()) {
      return Failure.POLICY_CHANGED;
    }
    return !authority.isRestricted() || mayUse(List.of(lease), authority)
        ? null
        : Failure.PERMISSION_DENIED;
  }

  /// Whether a session exists, with or without an owner.
  public boolean isOpen(long session) {
    return sessions.contains(session);
  }

  /// Whether a session has an owner other than this user.
  public boolean belongsToAnother(long session, long user) {
    return owners.getOrDefault(session, user) != user;
  }

  private boolean mayUse(Collection<Long> leases, Authority authority) {
    if (leases.isEmpty()) {
      return true;
    }
    var forbidden = new KeySet(authority.writable()).gaps();
    return leases.stream().allMatch(lease -> mayUse(lease, authority.user(), forbidden));
  }

  /// Whether a user may use a lease. If the lease has sessions, at least one of them must belong to
  /// this user or have no owner. The user must also be allowed to write all keys of the lease
  /// (etcd-A13).
  private boolean mayUse(long lease, long user, List<KeyRange> forbidden) {
    var leaseSessions = sessions.ofLease(lease);
    if (!leaseSessions.isEmpty()
        && leaseSessions.stream().allMatch(session -> belongsToAnother(session, user))) {
      return false;
    }
    return forbidden.stream().noneMatch(gap -> context.keys().hasAttached(lease, gap));
  }

  @Override
  public void onSessionOpen(long session, Authority authority) {
    if (authority.user() != 0) {
      owners.put(session, authority.user());
      sessions.setOwner(session, authority.user());
      AuthRecords.put(context.memtable(), ownerKey(session), AuthRecords.number(authority.user()));
    }
  }

  @Override
  public void onSessionEnd(long session) {
    if (owners.remove(session) != null) {
      AuthRecords.put(context.memtable(), ownerKey(session), null);
    }
  }

  private static Bytes ownerKey(long session) {
    return AuthRecords.key(AuthRecords.OWNER, AuthRecords.number(session));
  }

  @Nullable Failure change(PolicyChange change) {
    var groups = context.get(GroupSource.class).groups();
    int home =
        context.hasLevel(FeatureLevel.REVISION_FLOOR)
            ? policy.homeOf(change, groups)
            : User.NO_HOME;
    var failure =
        policy.allows(context.command().authority(), change, home)
            ? policy.change(change, home, groups::exists)
            : Failure.PERMISSION_DENIED;
    if (policy.isEnabled()) {
      endSessionsWithoutOwner();
    }
    return failure;
  }

  Policy policy() {
    return policy;
  }

  void raise(MinPolicyVersion next) {
    if (next.version() > minVersion) {
      minVersion = next.version();
      AuthRecords.put(
          context.memtable(),
          AuthRecords.key(AuthRecords.MIN_VERSION, Bytes.EMPTY),
          AuthRecords.number(minVersion));
      if (next.isEnabled()) {
        endSessionsWithoutOwner();
      }
    }
  }

  /// Ends the sessions that were opened without authentication. Otherwise anybody could read their
  /// stored answers, because session ids are easy to guess.
  private void endSessionsWithoutOwner() {
    sessions.endAll(session -> !owners.containsKey(session));
  }

  @Override
  public void write(WireWriter out) {
    out.varint(minVersion);
    owners.forEach((session, owner) -> {
      out.u64(session);
      out.u64(owner);
    });
    policy.write(out);
  }
}
