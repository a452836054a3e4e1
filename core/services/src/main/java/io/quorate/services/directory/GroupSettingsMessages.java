package io.quorate.services.directory;

import io.quorate.api.errors.WriteLimits;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.store.directory.GroupLimits;
import io.quorate.store.directory.GroupSetup;
import io.quorate.store.directory.Retention;
import java.util.function.LongFunction;

/// Converts between the settings of a group in the API and in the directory.
final class GroupSettingsMessages {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /// A shorter retention would keep the node busy with checks.
  private static final long MIN_RETENTION_MILLIS = 1_000;

  private GroupSettingsMessages() {}

  /// @throws IllegalArgumentException with a message for the client if a value is not valid
  static GroupSetup setupOf(GroupSettings settings) {
    return new GroupSetup(
        settings.hasOwner() ? settings.getOwner() : null,
        settings.hasQuotaBytes() ? Math.max(-1, settings.getQuotaBytes()) : null,
        switch (settings.getRetentionCase()) {
          case RETENTION_MILLIS ->
              retention(settings.getRetentionMillis(), GroupSettingsMessages::time);
          case RETENTION_REVISIONS ->
              retention(settings.getRetentionRevisions(), Retention.Revisions::new);
          case RETENTION_NOT_SET -> null;
        },
        settings.hasReplicas() ? replicas(settings.getReplicas()) : null);
  }

  private static int replicas(int count) {
    if (count < 0 || count > WriteLimits.MAX_REPLICAS) {
      throw new IllegalArgumentException(
          "a group can have at most %s replicas: three or five are usual"
              .formatted(WriteLimits.MAX_REPLICAS));
    }
    return count;
  }

  private static Retention retention(long amount, LongFunction<Retention> ofPositive) {
    return amount < 0
        ? Retention.OF_NODE
        : amount == 0 ? Retention.EVERYTHING : ofPositive.apply(amount);
  }

  private static Retention time(long millis) {
    if (millis < MIN_RETENTION_MILLIS || millis > Long.MAX_VALUE / NANOS_PER_MILLI) {
      throw new IllegalArgumentException("the retention must be from one second to 290 years");
    }
    return new Retention.Time(millis * NANOS_PER_MILLI);
  }

  /// @param owner empty for none
  /// @param limits those that hold on this node
  static GroupSettings.Builder messageOf(String owner, GroupLimits limits) {
    var settings = GroupSettings.newBuilder().setOwner(owner).setQuotaBytes(limits.quotaBytes());
    if (limits.replicas() > 0) {
      settings.setReplicas(limits.replicas());
    }
    return switch (limits.retention()) {
      case Retention.Time(long nanos) ->
          settings.setRetentionMillis(Math.ceilDiv(nanos, NANOS_PER_MILLI));
      case Retention.Revisions(long count) -> settings.setRetentionRevisions(count);
      case Retention.Everything _, Retention.OfNode _ -> settings.setRetentionMillis(0);
    };
  }
}
