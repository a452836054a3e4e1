package io.quorate.client;

import io.quorate.api.quorate.GroupSettings;
import io.quorate.api.quorate.ZoneNames;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/// The owner, the limits, the replicas, the zones and the local reads of a group, for
/// [Groups#create] and [Groups#configure]. A setting that is not given keeps the group's current
/// value. The object is immutable.
public final class GroupOptions {
  /// The options that change no setting of a group.
  public static final GroupOptions NONE =
      new GroupOptions(GroupSettings.getDefaultInstance(), OptionalInt.empty());

  final GroupSettings settings;
  final OptionalInt localReadsMillis;

  private GroupOptions(GroupSettings settings, OptionalInt localReadsMillis) {
    this.settings = settings;
    this.localReadsMillis = localReadsMillis;
  }

  private GroupOptions with(GroupSettings.Builder changed) {
    return new GroupOptions(changed.build(), localReadsMillis);
  }

  /// Lets each replica serve linearizable reads without a round trip. In return, each write takes
  /// longer by the delay. The clocks of all nodes must run within 1 % of true time, but they need
  /// not be synchronized. The group `default` cannot have local reads.
  ///
  /// @param delay at most 500 ms; zero for no local reads. [Groups#localReads] suggests one
  public GroupOptions localReads(Duration delay) {
    return new GroupOptions(settings, OptionalInt.of(ProtocolSwitch.delayMillis(delay)));
  }

  /// Makes a user without roles the owner of the group. For that user, the group name `default`
  /// then means this group.
  ///
  /// @param user empty for no owner
  public GroupOptions owner(String user) {
    return with(settings.toBuilder().setOwner(user));
  }

  /// Sets the group's quota, which is the size at which it begins to refuse puts.
  ///
  /// @param bytes negative for no quota; 0 for the quota of each node's flags
  public GroupOptions quota(long bytes) {
    return with(settings.toBuilder().setQuotaBytes(bytes));
  }

  /// Limits the calls per second that each node serves for the group. Further calls wait for up to
  /// a second, and are then refused. Renewals of leases and events of watches do not count.
  ///
  /// @param perSecond 0 for no limit
  public GroupOptions maxCalls(long perSecond) {
    return with(settings.toBuilder().setMaxCalls(rate(perSecond)));
  }

  /// Limits the bytes of write requests per second, in the same way as [#maxCalls] limits calls.
  public GroupOptions maxWriteBytes(long perSecond) {
    return with(settings.toBuilder().setMaxWriteBytes(rate(perSecond)));
  }

  private static long rate(long perSecond) {
    if (perSecond < 0) {
      throw new IllegalArgumentException("a rate must not be negative: " + perSecond);
    }
    return perSecond;
  }

  /// Sets the number of the group's voters. The cluster chooses their nodes, and spreads them over
  /// the zones. If the cluster has fewer nodes than that, each node gets a voter.
  ///
  /// @param count at most 9; 0 to use the same voters as the group `default`
  public GroupOptions replicas(int count) {
    if (count < 0) {
      throw new IllegalArgumentException("the number of replicas must not be negative: " + count);
    }
    return with(settings.toBuilder().setReplicas(count));
  }

  /// Keeps the voters in these zones, so that writes stay there. The group has three voters, unless
  /// [#replicas] says otherwise. If the zones have too few nodes, the group waits for more nodes,
  /// unless one of the names is `*`.
  ///
  /// @param names none for all zones
  public GroupOptions zones(String... names) {
    return with(settings.toBuilder().setZones(listOf(names)));
  }

  /// Gives the group a learner in each of these zones that has no voter. The learner serves weak
  /// reads and local reads there. The group has three voters, unless [#replicas] says otherwise.
  ///
  /// @param names none for no learners
  public GroupOptions learnerZones(String... names) {
    return with(settings.toBuilder().setLearnerZones(listOf(names)));
  }

  private static ZoneNames.Builder listOf(String... names) {
    return ZoneNames.newBuilder().addAllNames(List.of(names));
  }

  /// Moves the leader to this zone whenever a voter there is up.
  ///
  /// @param name empty for any zone
  public GroupOptions leaderZone(String name) {
    return with(settings.toBuilder().setLeaderZone(name));
  }

  static boolean namesZones(GroupSettings settings) {
    return settings.hasZones() || settings.hasLearnerZones() || settings.hasLeaderZone();
  }

  /// Compacts older history automatically.
  ///
  /// @param age at least a second; zero keeps all history
  public GroupOptions retain(Duration age) {
    if (age.isNegative()) {
      throw new IllegalArgumentException("the retention must not be negative: " + age);
    }
    long millis = age.isZero() ? 0 : Math.max(1, age.toMillis());
    return with(settings.toBuilder().setRetentionMillis(millis));
  }

  /// Compacts all but the latest revisions automatically.
  ///
  /// @param count 0 keeps all history
  public GroupOptions retainRevisions(long count) {
    if (count < 0) {
      throw new IllegalArgumentException("the retention must not be negative: " + count);
    }
    return with(settings.toBuilder().setRetentionRevisions(count));
  }

  /// Sets what happens near the quota if neither the group nor the nodes' flags set a retention.
  ///
  /// @param fits true to compact the oldest history, as a new group does; false to keep all history
  ///   and refuse writes, as etcd does
  public GroupOptions fitHistory(boolean fits) {
    return with(settings.toBuilder().setFitsHistory(fits));
  }

  /// Makes the group compact its history according to the command-line flags of each node. If they
  /// set no retention, the group keeps as much history as fits into its quota.
  public GroupOptions retainByFlags() {
    return with(settings.toBuilder().setRetentionMillis(-1));
  }
}
