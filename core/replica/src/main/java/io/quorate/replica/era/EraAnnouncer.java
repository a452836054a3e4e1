package io.quorate.replica.era;

import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.consensus.Status;
import io.quorate.replica.messages.ReplicaMessage;
import java.util.TreeSet;

/// Tells other replicas which era this one is in, so that none stays behind in an era that has
/// ended.
///
/// - The replica that decides a stop-sign tells the members of both eras, so a change costs no
///   timeout.
/// - A replica answers each message of an earlier era with its own era.
/// - A leader repeats the announcement to members that have not entered its era. A learner, or a
///   follower under Zab, might otherwise never learn that the era has begun.
/// - Any replica repeats the announcement to the members until it knows a decided entry of the new
///   era, because it may be the only replica that knows that the stop-sign is decided. A replica
///   that is not a member of the new era never learns of such an entry, so it keeps repeating.
public final class EraAnnouncer {
  /// The replica whose era is announced.
  public interface ReplicaAccess extends ReplicaMessage.Sender {
    Era era();

    Status status();

    /// Whether the replica may announce its era: the era's start is durable in the journal, and the
    /// node does not keep the replica from taking part in its group.
    boolean mayAnnounce();
  }

  private final ReplicaAccess replica;
  private final Self self;
  private long repeatAt = Long.MIN_VALUE;

  public EraAnnouncer(ReplicaAccess replica, Self self) {
    this.replica = replica;
    this.self = self;
  }

  public void tell(ReplicaId other) {
    if (replica.mayAnnounce() && !other.equals(self.id())) {
      var era = replica.era();
      replica.send(other, new ReplicaMessage.InEra(era.number(), era.base()));
    }
  }

  /// Announces the present era to its members, and to the members of the previous era.
  public void tellAll(Era before) {
    var members = new TreeSet<>(before.members());
    members.addAll(replica.era().members());
    members.forEach(this::tell);
  }

  public void tick(long now) {
    if (now < nextDeadline()) {
      return;
    }
    repeatAt = now + self.timing().electionNanos() / 2;
    var era = replica.era();
    var status = replica.status();
    if (status.decided() <= era.base() || status.leadership().isLedBy(self.id())) {
      era.members().stream().filter(member -> !hasEntered(member, status, era)).forEach(this::tell);
    }
  }

  private static boolean hasEntered(ReplicaId member, Status status, Era era) {
    return status.peers().stream()
        .anyMatch(peer -> peer.id().equals(member) && peer.matched() > era.base());
  }

  public long nextDeadline() {
    boolean isFirst = replica.era().number() == 1 && self.id().era() == 1;
    return isFirst || !replica.mayAnnounce() ? Long.MAX_VALUE : repeatAt;
  }
}
