package io.quorate.consensus.zab;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.shared.BacklogDeadline;
import io.quorate.consensus.zab.ZabMessage.Notification;
import io.quorate.consensus.zab.ZabMessage.State;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Phase 0: fast leader election (Medeiros, section 4.2).
///
/// Members exchange notifications. Each votes for the best candidate that it knows, by
/// (currentEpoch, last zxid, id), and announces each change of its vote. A candidate with the votes
/// of a quorum leads, unless a better one appears within a short time. Safety does not depend on
/// this phase but on [Discovery].
///
/// The papers assume connections that work in both directions or not at all. Two additional rules
/// tolerate other failures:
///
/// - A candidate must have been heard in this round, and must say that it *reaches* a quorum. So no
///   member votes for a candidate that cannot receive messages or reaches too few members, however
///   recent its history.
/// - A member follows a candidate only after that candidate says that it leads. The member does not
///   check the quorum; the leader steps down if it loses it.
///
/// Members that follow or lead only answer notifications, and do not change their role. So they are
/// not disturbed by a member that has restarted, or that is the only one to have lost the leader.
/// Such a member finds the leader through their answers.
final class FastLeaderElection implements ZabRole {
  private static final long NEVER = Long.MAX_VALUE;

  private final Zab zab;

  /// The target of a leadership transfer, which wins the election among candidates with equally
  /// recent histories. The former leader announces this preference, and then the target announces
  /// it too.
  private @Nullable ReplicaId preferred;

  /// The latest notifications of the other voters that are in the election, in the current round.
  private final Map<ReplicaId, Notification> notifications = new TreeMap<>();

  /// The voters heard in this round, including those that follow or lead, and this member.
  private final Set<ReplicaId> present = new TreeSet<>();

  private @Nullable ReplicaId vote;

  /// The connection id with which this member will follow the candidate that it votes for.
  private @Nullable Link link;

  /// The members that will follow this member if it leads.
  private final Map<ReplicaId, ZabMessage.CEpoch> followers = new TreeMap<>();

  /// The voters whose election notifications this member has not answered yet.
  private final Set<ReplicaId> unanswered = new TreeSet<>();

  /// The last election notification that was sent to all voters.
  private @Nullable Notification lastSent;

  private long roundBegan;
  private BacklogDeadline roundEnds;
  private long tellAt;
  private long tellDelay;
  private long decideAt = NEVER;

  FastLeaderElection(Zab zab, @Nullable ReplicaId preferred) {
    this.zab = zab;
    this.preferred = preferred;
    this.roundEnds = zab.deadlineIn(0);
  }

  void begin() {
    beginRound(zab.round() + 1);
  }

  private void beginRound(long round) {
    long election = zab.self.timing().electionNanos();
    zab.round(round);
    notifications.clear();
    followers.clear();
    present.clear();
    present.add(zab.self.id());
    vote = null;
    link = null;
    lastSent = null;
    tellAt = zab.now();
    decideAt = NEVER;
    roundBegan = zab.now();
    roundEnds = zab.deadlineIn(election + zab.self.random().nextLong(election / 2));
    reconsider();
  }

  @Override
  public void onNotification(ReplicaId from, Notification notification, Effects out) {
    if (!zab.era.voters().contains(from)) {
      return;
    }
    if (notification.state() == State.LEADING) {
      var known = from.equals(vote) ? link : null;
      zab.follow(from, notification.round(), known == null ? zab.nextLink() : known, out);
      return;
    }
    if (notification.state() == State.LOOKING) {
      if (notification.round() < zab.round()) {
        unanswered.add(from);
        return;
      }
      if (notification.round() > zab.round()) {
        beginRound(notification.round());
      }
      if (zab.self.id().equals(notification.preferred())) {
        preferred = zab.self.id();
      }
      if (notifications.put(from, notification) == null) {
        // The sender gets an answer, because it may have missed the last notification that went to
        // all voters.
        unanswered.add(from);
      }
    }
    present.add(from);
    reconsider();
  }

  /// Keeps a CEPOCH that was sent together with a vote, in case this member becomes the leader.
  void onCEpoch(ReplicaId from, ZabMessage.CEpoch question) {
    followers.put(from, question);
  }

  /// Discards the election notification of a peer whose connection has broken.
  void onLinkLost(ReplicaId peer) {
    notifications.remove(peer);
    present.remove(peer);
    reconsider();
  }

  /// Whether this member can be a candidate. An impaired member says that it reaches no quorum.
  private boolean reaches() {
    return zab.isVoter() && !zab.isImpaired() && zab.quorum.elects(present::contains);
  }

  private Notification notification() {
    return new Notification(
        State.LOOKING,
        zab.round(),
        zab.epochs.current(),
        zab.history.last(),
        preferred,
        reaches(),
        vote);
  }

  void reconsider() {
    var best = best();
    if (best == null ? vote != null : !best.equals(vote)) {
      vote = best;
      link = null;
      decideAt = NEVER;
    }
    if (!zab.self.id().equals(vote) || !zab.quorum.elects(this::votesForMe)) {
      decideAt = NEVER;
    } else if (nobodyElseMayCome()) {
      decideAt = zab.now();
    } else if (decideAt == NEVER) {
      decideAt = zab.now() + zab.self.timing().heartbeatNanos() / 5 + waitForPreferred();
    }
  }

  /// The extra time to wait for the preferred candidate. The target of a transfer may be farther
  /// away than a quorum is. Its notification must still be able to arrive, or the nearer members
  /// would elect one of themselves.
  private long waitForPreferred() {
    return Stream.concat(Stream.of(notification()), notifications.values().stream())
        .map(Notification::preferred)
        .filter(Objects::nonNull)
        .filter(target -> !target.equals(zab.self.id()) && !notifications.containsKey(target))
        .mapToLong(zab.self.links()::underWayNanos)
        .max()
        .orElse(0);
  }

  /// Returns the best candidate whose history is at least as recent as this member's.
  private @Nullable ReplicaId best() {
    if (!zab.isVoter()) {
      return null;
    }
    var mine = notification();
    var best = mine;
    ReplicaId bestId = mine.reaches() ? zab.self.id() : null;
    for (var other : notifications.entrySet()) {
      var candidate = other.getValue();
      if (candidate.reaches() && !isNewer(mine, candidate)) {
        if (bestId == null || isBetter(candidate, other.getKey(), best, bestId)) {
          best = candidate;
          bestId = other.getKey();
        }
      }
    }
    return bestId;
  }

  private static boolean isNewer(Notification one, Notification other) {
    return Histories.isNewer(one.currentEpoch(), one.last(), other.currentEpoch(), other.last());
  }

  private static boolean isBetter(
      Notification one, ReplicaId id, Notification other, ReplicaId otherId) {
    if (isNewer(one, other) || isNewer(other, one)) {
      return isNewer(one, other);
    }
    boolean preferred = id.equals(one.preferred());
    boolean otherPreferred = otherId.equals(other.preferred());
    return preferred != otherPreferred ? preferred : id.compareTo(otherId) > 0;
  }

  /// Whether all voters take part in this round and reach a quorum, so that no better candidate can
  /// appear.
  private boolean nobodyElseMayCome() {
    return notifications.size() == zab.era.voters().size() - 1
        && notifications.values().stream().allMatch(Notification::reaches);
  }

  private boolean votesForMe(ReplicaId voter) {
    if (voter.equals(zab.self.id())) {
      return voter.equals(vote);
    }
    var notification = notifications.get(voter);
    return notification != null && zab.self.id().equals(notification.vote());
  }

  @Override
  public void tick(Effects out) {
    if (zab.now() >= decideAt) {
      followers.keySet().removeIf(voter -> !votesForMe(voter));
      zab.lead(followers, out);
    } else if (zab.isVoter() && roundEnds.hasPassed(zab.now())) {
      // This election round has elected no leader, so a new one begins. Members may have stopped,
      // or connections may be broken.
      beginRound(zab.round() + 1);
    }
  }

  @Override
  public void flush(Effects out) {
    var present = notification();
    boolean repeats = present.equals(lastSent);
    if (repeats && zab.now() < tellAt) {
      unanswered.forEach(voter -> out.send(voter, present));
      unanswered.clear();
      return;
    }
    unanswered.clear();
    tellDelay =
        repeats
            ? Math.min(2 * tellDelay, zab.self.timing().electionNanos())
            : zab.self.timing().heartbeatNanos();
    tellAt = zab.now() + tellDelay;
    lastSent = present;
    for (var voter : zab.era.voters()) {
      if (!voter.equals(zab.self.id())) {
        out.send(voter, present);
      }
    }
    followSoon(out);
  }

  /// Sends CEPOCH together with the vote if the other members are far away. This saves a round
  /// trip, because the candidate can choose an epoch as soon as it leads.
  private void followSoon(Effects out) {
    boolean isFar = zab.now() - roundBegan >= zab.self.timing().heartbeatNanos();
    if (isFar && vote != null && !vote.equals(zab.self.id())) {
      link = link == null ? zab.nextLink() : link;
      out.send(vote, new ZabMessage.CEpoch(link, zab.epochs.accepted()));
    }
  }

  @Override
  public long nextDeadline() {
    long deadline = Math.min(decideAt, tellAt);
    return zab.isVoter() ? Math.min(deadline, roundEnds.nextCheck()) : deadline;
  }

  @Override
  public Phase phase() {
    return Phase.ELECTION;
  }

  @Override
  public @Nullable ReplicaId establishedLeader() {
    return null;
  }
}
