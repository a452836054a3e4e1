package io.quorate.services.directory;

import io.quorate.api.errors.WriteLimits;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.api.quorate.ZoneNames;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.directory.GroupLimits;
import io.quorate.store.cluster.directory.GroupSetup;
import io.quorate.store.cluster.directory.Rates;
import io.quorate.store.cluster.directory.Retention;
import io.quorate.store.cluster.directory.Topology;
import io.quorate.store.cluster.directory.Zoning;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Converts between the settings of a group in the API and in the directory.
public final class GroupSettingsMessages {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /// The shortest allowed retention of history. A shorter retention would keep the node busy with
  /// checks.
  private static final long MIN_RETENTION_MILLIS = 1_000;

  private GroupSettingsMessages() {}

  /// Converts the settings of a group from the API's message to a `GroupSetup` for the directory.
  ///
  /// @param present the retention that the group has, or would get without this request
  /// @param level the cluster's feature level
  /// @throws IllegalArgumentException with a message for the client if a value is not valid
  static GroupSetup setupOf(GroupSettings settings, Retention present, long level) {
    var rates =
        new Rates(
            settings.hasMaxCalls() ? Math.max(0, settings.getMaxCalls()) : -1,
            settings.hasMaxWriteBytes() ? Math.max(0, settings.getMaxWriteBytes()) : -1);
    return new GroupSetup(
        settings.hasOwner() ? settings.getOwner() : null,
        settings.hasQuotaBytes() ? Math.max(-1, settings.getQuotaBytes()) : null,
        retentionOf(settings, present, level),
        settings.hasReplicas() ? replicas(settings.getReplicas()) : null,
        new Zoning.Change(
            settings.hasZones() ? zones(settings.getZones()) : null,
            settings.hasLearnerZones() ? zones(settings.getLearnerZones()) : null,
            settings.hasLeaderZone() ? zone(settings.getLeaderZone()) : null),
        rates);
  }

  private static List<String> zones(ZoneNames list) {
    var names = list.getNamesList().stream().map(GroupSettingsMessages::zone).distinct().toList();
    if (names.contains("") || names.size() > WriteLimits.MAX_REPLICAS) {
      throw new IllegalArgumentException(
          "a list of zones can have at most %s names, none of them empty"
              .formatted(WriteLimits.MAX_REPLICAS));
    }
    return names;
  }

  private static String zone(String text) {
    var name = text.strip();
    if (!Topology.isZone(name)) {
      throw new IllegalArgumentException(
          "the name of a zone has at most 63 characters, and no control characters");
    }
    return name;
  }

  /// Checks the zoning that a group would have.
  ///
  /// @throws IllegalArgumentException with a message for the client if it contradicts itself
  static void check(Zoning zoning, String group) {
    if (!zoning.leader().isEmpty() && !zoning.allowsVoterIn(zoning.leader())) {
      throw new IllegalArgumentException(
          "the leader zone %s is not among the zones of the voters, %s: change one of the two"
              .formatted(zoning.leader(), String.join(", ", zoning.voters())));
    } else if (group.equals(GroupEntry.DEFAULT) && !zoning.learners().isEmpty()) {
      throw new IllegalArgumentException(
          "the group default needs no learner zones, because each node has a replica of it");
    }
  }

  private static int replicas(int count) {
    if (count < 0 || count > WriteLimits.MAX_REPLICAS) {
      throw new IllegalArgumentException(
          "a group can have at most %s replicas: three or five are usual"
              .formatted(WriteLimits.MAX_REPLICAS));
    }
    return count;
  }

  /// Returns the retention that a request sets; null if it sets none.
  private static @Nullable Retention retentionOf(
      GroupSettings settings, Retention present, long level) {
    boolean refusesFitting = settings.hasFitsHistory() && !settings.getFitsHistory();
    var unset = refusesFitting ? Retention.OF_NODE : Retention.ofNewGroup(level);
    return switch (settings.getRetentionCase()) {
      case RETENTION_MILLIS ->
          retention(settings.getRetentionMillis(), unset, GroupSettingsMessages::time);
      case RETENTION_REVISIONS ->
          retention(settings.getRetentionRevisions(), unset, Retention.Revisions::new);
      case RETENTION_NOT_SET ->
          settings.hasFitsHistory() && present instanceof Retention.LeftToNode ? unset : null;
    };
  }

  private static Retention retention(
      long amount, Retention unset, LongFunction<Retention> ofPositive) {
    return amount < 0 ? unset : amount == 0 ? Retention.EVERYTHING : ofPositive.apply(amount);
  }

  private static Retention time(long millis) {
    if (millis < MIN_RETENTION_MILLIS || millis > Long.MAX_VALUE / NANOS_PER_MILLI) {
      throw new IllegalArgumentException("the retention must be from one second to 290 years");
    }
    return new Retention.Time(millis * NANOS_PER_MILLI);
  }

  /// Fills in the zone settings that a request for a new group leaves out, from the zoning of the
  /// group that the new group replaces.
  public static void inherit(Zoning zoning, CreateGroupRequest.Builder request) {
    if (!zoning.equals(Zoning.NONE)) {
      addMissing(zoning, request.getSettingsBuilder());
    }
  }

  private static void addMissing(Zoning zoning, GroupSettings.Builder settings) {
    if (!settings.hasZones() && !zoning.voters().isEmpty()) {
      settings.setZones(ZoneNames.newBuilder().addAllNames(zoning.voters()));
    }
    if (!settings.hasLearnerZones() && !zoning.learners().isEmpty()) {
      settings.setLearnerZones(ZoneNames.newBuilder().addAllNames(zoning.learners()));
    }
    if (!settings.hasLeaderZone() && !zoning.leader().isEmpty()) {
      settings.setLeaderZone(zoning.leader());
    }
  }

  /// Converts the owner and the limits of a group to the API's message.
  ///
  /// @param owner the group's owner; empty for none
  /// @param limits the limits that are in effect on this node
  static GroupSettings.Builder messageOf(String owner, GroupLimits limits) {
    var settings = GroupSettings.newBuilder().setOwner(owner).setQuotaBytes(limits.quotaBytes());
    if (limits.voters() > 0) {
      settings.setReplicas(limits.voters());
    }
    if (!limits.rates().equals(Rates.NONE)) {
      settings.setMaxCalls(limits.rates().calls()).setMaxWriteBytes(limits.rates().writeBytes());
    }
    addMissing(limits.zoning(), settings);
    return switch (limits.retention()) {
      case Retention.Time(long nanos) ->
          settings.setRetentionMillis(Math.ceilDiv(nanos, NANOS_PER_MILLI));
      case Retention.Revisions(long count) -> settings.setRetentionRevisions(count);
      case Retention.Everything _, Retention.OfNode _ -> settings.setRetentionMillis(0);
      case Retention.Fitting _ -> settings.setRetentionMillis(0).setFitsHistory(true);
    };
  }
}
