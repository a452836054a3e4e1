package io.quorate.client;

import io.quorate.api.quorate.GroupSettings;
import java.time.Duration;

/// The owner, the limits and the replicas of a group, for [Groups#create] and [Groups#configure].
/// What is not set stays as the group has it. The object is immutable.
public final class GroupOptions {
  /// Sets nothing.
  public static final GroupOptions NONE = new GroupOptions(GroupSettings.newBuilder());

  final GroupSettings settings;

  private GroupOptions(GroupSettings.Builder settings) {
    this.settings = settings.build();
  }

  /// Makes the group the home of a user without roles. For that user, `default` means this group.
  ///
  /// @param user empty for no owner
  public GroupOptions owner(String user) {
    return new GroupOptions(settings.toBuilder().setOwner(user));
  }

  /// The size from which the group refuses puts.
  ///
  /// @param bytes negative for no quota; 0 for that of each node's flags
  public GroupOptions quota(long bytes) {
    return new GroupOptions(settings.toBuilder().setQuotaBytes(bytes));
  }

  /// The number of voters. The cluster chooses their nodes, and spreads them over the zones. A
  /// smaller cluster has a voter on each node.
  ///
  /// @param count at most 9; 0 for the voters of `default`
  public GroupOptions replicas(int count) {
    if (count < 0) {
      throw new IllegalArgumentException("the number of replicas must not be negative: " + count);
    }
    return new GroupOptions(settings.toBuilder().setReplicas(count));
  }

  /// Compacts older history automatically.
  ///
  /// @param age at least a second; zero keeps all history
  public GroupOptions retain(Duration age) {
    if (age.isNegative()) {
      throw new IllegalArgumentException("the retention must not be negative: " + age);
    }
    long millis = age.isZero() ? 0 : Math.max(1, age.toMillis());
    return new GroupOptions(settings.toBuilder().setRetentionMillis(millis));
  }

  /// Compacts all but the latest revisions automatically.
  ///
  /// @param count 0 keeps all history
  public GroupOptions retainRevisions(long count) {
    if (count < 0) {
      throw new IllegalArgumentException("the retention must not be negative: " + count);
    }
    return new GroupOptions(settings.toBuilder().setRetentionRevisions(count));
  }

  /// Compacts as the flags of each node say.
  public GroupOptions retainByFlags() {
    return new GroupOptions(settings.toBuilder().setRetentionMillis(-1));
  }
}
