package io.quorate.move.cutover;

import io.quorate.api.StatusResponse;
import io.quorate.move.calls.Etcd;
import io.quorate.move.calls.EtcdLeases;
import io.quorate.move.calls.EtcdUsers;
import io.quorate.move.calls.MemberClient;
import io.quorate.move.calls.Pause;
import io.quorate.move.calls.Target;
import io.quorate.move.checks.EtcdInventory;
import io.quorate.move.checks.OldAddress;
import io.quorate.move.copy.Feeder;
import io.quorate.move.copy.Migration;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Url;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Notices if etcd changes while it should be paused. That can happen because the alarm that pauses
/// etcd does not stop changes of users or members, and because an operator may disarm it. Such a
/// change is called a *breach*, and the checks return it as the text for a message.
final class PauseGuard {
  private static final String NEW_USERS =
      "the users or roles of etcd have changed during the cut-over";

  private final Etcd etcd;
  private final Target target;
  private final EtcdInventory roster;
  private final Feeder feeder;
  private final Set<Long> leases;

  /// How far the member at each address had applied the Raft log when it was last inspected.
  private final Map<Url, Long> inspected = new LinkedHashMap<>();

  /// Whether the hash of etcd's users comes from listing them, instead of from etcd's metric. See
  /// [EtcdUsers].
  private boolean listsUsers;

  /// Creates the guard for one pause of etcd.
  ///
  /// @param leases the ids of the leases that the group has
  PauseGuard(Migration migration, EtcdInventory roster, Feeder feeder, Set<Long> leases) {
    this.etcd = migration.etcd();
    this.target = migration.target();
    this.roster = roster;
    this.feeder = feeder;
    this.leases = leases;
  }

  /// Looks for a breach of the pause at a member that knows all committed changes. Fails if there
  /// is no such member.
  Optional<String> checkWithQuorum() {
    if (target.getsUsers()) {
      var users = EtcdUsers.read(etcd, copiedUsers());
      listsUsers = users.isListed();
      if (users.hash() != copiedUsers()) {
        return Optional.of(NEW_USERS);
      }
    }
    return etcd.atCurrentMember(
        member -> checkStatus(member.status()).or(() -> checkLeasesAndMembers(member)));
  }

  /// Probes each address of etcd, and looks for a breach of the pause at the members that still
  /// answer. A member shows its own state even without a quorum. Each member must already have
  /// applied the pause, or it would seem to have left the pause.
  Optional<String> checkEachMember() {
    for (var watched : roster.watched()) {
      var address = watched.address();
      if (address.probe() == OldAddress.Holder.ETCD) {
        var breach = checkStatus(address.status()).or(() -> inspect(address));
        if (breach.isPresent()) {
          return breach;
        }
      }
    }
    return lateWrite(feeder.newest());
  }

  private Optional<String> checkStatus(StatusResponse status) {
    var write = lateWrite(status.getHeader().getRevision());
    if (Pause.holdsAt(status)) {
      return write;
    }
    return Optional.of(
        "the alarms of etcd have changed during the pause (see etcdctl alarm list)"
            + write.map(", and "::concat).orElse(""));
  }

  private Optional<String> lateWrite(long seen) {
    return seen > target.revision()
        ? Optional.of(
            "etcd has written the revision %s, although it was paused at %s"
                .formatted(seen, target.revision()))
        : Optional.empty();
  }

  /// Looks at one member for the changes that create no revision: those of leases, members and
  /// users. A learner is skipped: it answers none of the needed calls, but it acknowledges no
  /// change either.
  private Optional<String> inspect(OldAddress address) {
    var status = address.status();
    if (status.getIsLearner()
        || Objects.equals(inspected.get(address.url()), status.getRaftAppliedIndex())) {
      return Optional.empty();
    }
    try {
      var breach =
          checkLeasesAndMembers(address.connection()).or(() -> checkUsers(address.connection()));
      inspected.put(address.url(), status.getRaftAppliedIndex());
      return breach;
    } catch (MoveException e) {
      // The member is probably being stopped. If not, the next probe asks again.
      return Optional.empty();
    }
  }

  private Optional<String> checkLeasesAndMembers(MemberClient member) {
    if (!EtcdLeases.ids(etcd, member).equals(leases)) {
      return Optional.of("etcd has granted or revoked a lease, although it was paused");
    }
    return etcd.memberListAt(member).stream()
        .filter(each -> !roster.knows(each.getID()))
        .map(each -> "the member %x has joined etcd during the cut-over".formatted(each.getID()))
        .findFirst();
  }

  private Optional<String> checkUsers(MemberClient member) {
    return target.getsUsers()
            && EtcdUsers.haveChanged(member, new EtcdUsers.State(copiedUsers(), listsUsers))
        ? Optional.of(NEW_USERS)
        : Optional.empty();
  }

  private long copiedUsers() {
    return target.state().source().users();
  }
}
