package io.quorate.cli.admin.groups;

import io.quorate.api.errors.WriteLimits;
import io.quorate.cli.admin.move.adapters.TenantCalls;
import io.quorate.cli.options.ClusterOptions;
import io.quorate.cli.output.Output;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.ByteSequence;
import io.quorate.client.Changes;
import io.quorate.client.GroupOptions;
import io.quorate.client.GroupUsage;
import io.quorate.client.GroupZones;
import io.quorate.client.Placement;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.move.ports.MoveException;
import io.quorate.server.config.AutoCompaction;
import io.quorate.server.config.Quantities;
import io.quorate.server.config.UsageException;
import io.quorate.store.cluster.directory.GroupEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that set the owner, the replicas, the zones and the limits of a group.
public final class GroupSettingOptions {
  private static final long SMALL_QUOTA = 64 << 10;
  private static final String BY_FLAGS = "default";

  @Option(
      names = "--owner",
      paramLabel = "USER",
      description =
          "Makes the group a tenant. Its owner, a user without roles, administers it as a separate"
              + " etcd. \"\" for none.")
  @Nullable String owner;

  @Option(
      names = "--replicas",
      paramLabel = "N|default",
      description =
          "The number of voters, usually 3 or 5. The cluster chooses their nodes. \"default\" for"
              + " the voters of the group default.")
  @Nullable String replicas;

  @Option(
      names = "--zones",
      paramLabel = "ZONE,...",
      description =
          "Keep the voters in these zones, so that its data stay there. The group has three voters"
              + " unless --replicas says otherwise. A further zone * allows other zones while these"
              + " lack nodes. \"\" for all zones.")
  @Nullable String zones;

  @Option(
      names = "--learner-zones",
      paramLabel = "ZONE,...",
      description =
          "Give each of these zones a learner, which serves weak reads and local reads there. The"
              + " group has three voters unless --replicas says otherwise. \"\" for none.")
  @Nullable String learnerZones;

  @Option(
      names = "--leader-zone",
      paramLabel = "ZONE",
      description = "Move the leader to this zone whenever a voter there is up. \"\" for any zone.")
  @Nullable String leaderZone;

  @Mixin LocalReadsOption localReads = new LocalReadsOption();

  @Option(
      names = "--quota",
      paramLabel = "SIZE",
      description =
          "The size from which puts are rejected, such as 512MiB. \"none\" for no limit,"
              + " \"default\" for the quota in the nodes' flags.")
  @Nullable String quota;

  @Option(
      names = "--max-calls",
      paramLabel = "N|none",
      description =
          "The calls per second that each node serves for the group. Further calls wait for up to a"
              + " second, and are then refused. Renewals of leases do not count.")
  @Nullable String maxCalls;

  @Option(
      names = "--max-write-bytes",
      paramLabel = "SIZE|none",
      description = "The same for the bytes that clients write per second, such as 1MiB.")
  @Nullable String maxWriteBytes;

  @Option(
      names = "--auto-compaction-retention",
      paramLabel = "TIME|N",
      description =
          "The history to keep: a duration such as 30m, a number of hours, or a number of"
              + " revisions. 0 for all. \"default\" for the retention in the nodes' flags, or else"
              + " as much as fits into the quota.")
  @Nullable String retention;

  @Option(
      names = "--auto-compaction-mode",
      paramLabel = "periodic|revision",
      description = "Whether the retention is a time or a number of revisions (default: periodic).")
  @Nullable String mode;

  boolean isEmpty() {
    return localReads.text == null && hasNoSettings();
  }

  /// Whether applying these options takes two calls, one for local reads and one for the other
  /// settings. The first call may then succeed although the second fails.
  boolean takesTwoSteps() {
    return localReads.text != null && !hasNoSettings();
  }

  private boolean hasNoSettings() {
    return Stream.of(
            owner,
            replicas,
            zones,
            learnerZones,
            leaderZone,
            quota,
            retention,
            mode,
            maxCalls,
            maxWriteBytes)
        .allMatch(Objects::isNull);
  }

  /// Prints warnings and the resulting limits, after the options have been applied to a group.
  void explain(QuorateClient client, String name, Output output) {
    int count = replicas == null ? 0 : count(replicas.strip());
    if (count > 0) {
      replicaWarnings(name, count, undrainedVoters(client)).forEach(output::note);
    }
    zoneWarnings(client, name).forEach(output::note);
    showLimits(client, name, output);
    showRates(client, name, output);
    localReads.delay().map(LocalReadsOption::describe).ifPresent(output::note);
  }

  /// Lists the tenant's existing users, because a new owner must learn who else can use the group.
  void listInherited(ClusterOptions cluster, String name, Output output) {
    try {
      var tenant = owner == null ? null : new TenantCalls(cluster, name).read();
      if (tenant != null && !tenant.users().isEmpty()) {
        output.note(
            "The owner now manages these users, who keep their access: %s."
                .formatted(Text.cell(ByteSequence.of(String.join(", ", tenant.userNames())))));
      }
    } catch (MoveException e) {
      output.note("To see the users that the owner now manages, run quorate user list.");
    }
  }

  /// Returns warnings about zone settings of the group that the cluster's nodes cannot satisfy. A
  /// zone with too few nodes is no error, because it may get its nodes later.
  private List<String> zoneWarnings(QuorateClient client, String name) {
    if (Stream.of(replicas, zones, learnerZones, leaderZone).allMatch(Objects::isNull)) {
      return List.of();
    }
    try {
      var wanted = client.groups().zones().get(name);
      if (wanted == null) {
        return List.of();
      }
      var placement = client.membership().placement();
      return zoneWarnings(
          wanted,
          placement.group(name).map(Placement.Group::replicas).orElse(0),
          placement.nodes().stream().map(Placement.Node::zone).toList(),
          replicas != null && count(replicas.strip()) == 0);
    } catch (QuorateException e) {
      return List.of(); // the change has taken effect, so a failed query only costs the warning
    }
  }

  /// Returns warnings about zone settings that the cluster's nodes cannot satisfy.
  ///
  /// @param voters the group's number of voters; 0 if it has the voters of `default`
  /// @param ofNodes the zone of each node
  /// @param wantsDefault whether the command has asked for the voters of `default`
  static List<String> zoneWarnings(
      GroupZones wanted, int voters, List<String> ofNodes, boolean wantsDefault) {
    var known = new TreeSet<>(ofNodes);
    known.remove("");
    var hint =
        known.isEmpty()
            ? "Start the nodes with --zone NAME."
            : "The zones are: %s. Separate several with commas."
                .formatted(String.join(", ", known));
    var warnings = new ArrayList<String>();
    Stream.of(wanted.zones(), wanted.learnerZones(), List.of(wanted.leaderZone()))
        .flatMap(List::stream)
        .filter(zone -> !zone.isEmpty() && !zone.equals("*") && !known.contains(zone))
        .distinct()
        .forEach(
            zone -> warnings.add("Warning: no node is in zone \"%s\". %s".formatted(zone, hint)));
    long inside = ofNodes.stream().filter(wanted.zones()::contains).count();
    if (inside > 0 && inside < Math.min(voters, ofNodes.size())) {
      warnings.add(
          "Warning: the zones have nodes for only %s of the %s voters. Add nodes there, or lower --replicas. A new voter goes to another zone only if --zones contains *."
              .formatted(inside, voters));
    }
    if (wantsDefault && voters > 0) {
      warnings.add(
          "Warning: the group keeps %s voters of its own, because it has zones. To end that, add --zones \"\" --learner-zones \"\"."
              .formatted(voters));
    }
    return warnings;
  }

  private static String[] names(String list) {
    return Arrays.stream(list.split(","))
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .toArray(String[]::new);
  }

  private static long undrainedVoters(QuorateClient client) {
    try {
      var placement = client.membership().placement();
      return placement.changes().nodes().stream()
          .map(Changes.Node::member)
          .filter(member ->
              !member.isLearner()
                  && placement.node(member.nodeId()).filter(Placement.Node::isDrained).isEmpty())
          .count();
    } catch (QuorateException e) {
      // the change has taken effect, so a failed query only costs the warning
      return Long.MAX_VALUE;
    }
  }

  public static List<String> replicaWarnings(String name, int count, long nodes) {
    var lines = new ArrayList<String>();
    if (count < 3) {
      lines.add(
          "Warning: with fewer than three replicas, the failure of one node can stop %s."
              .formatted(name.equals(GroupEntry.DEFAULT) ? "the whole cluster" : "the group"));
    }
    if (count > nodes) {
      lines.add(
          "Warning: only %s of the %s replicas have a node. Add nodes for the others."
              .formatted(nodes, count));
    }
    return lines;
  }

  /// Shows the limits that a group has now, if the options have changed any. A forgotten unit or
  /// mode is then easy to see.
  private void showLimits(QuorateClient client, String name, Output output) {
    if (quota == null && retention == null) {
      return;
    }
    try {
      limitsOf(client, name).ifPresent(output::note);
    } catch (QuorateException e) {
      output.note("To see the limits, run quorate group list.");
    }
  }

  private void showRates(QuorateClient client, String name, Output output) {
    if (maxCalls == null && maxWriteBytes == null) {
      return;
    }
    try {
      output.note(ratesOf(client, name));
    } catch (QuorateException e) {
      output.note("To see the rate limits, run quorate group list.");
    }
  }

  /// Describes the quota and the history of a group; empty if there is no such group.
  static Optional<String> limitsOf(QuorateClient client, String name) {
    var sizes = client.groups().sizesInUse();
    var fitting = client.groups().fittingHistory();
    return client.groups().listUsage().stream()
        .filter(usage -> usage.status().name().equals(name))
        .map(usage -> describe(usage, fitting, sizes.getOrDefault(name, 0L)))
        .findAny();
  }

  static String ratesOf(QuorateClient client, String name) {
    var rates = client.groups().rates().get(name);
    return "Rate limits at each node: %s."
        .formatted(rates == null ? "none" : GroupListCommand.describe(rates));
  }

  private static String describe(GroupUsage usage, Set<String> fitting, long size) {
    var limits =
        "Quota: %s. History: %s."
            .formatted(GroupListCommand.quota(usage), GroupListCommand.history(usage, fitting));
    if (usage.quotaBytes() > 0 && size >= usage.quotaBytes()) {
      return "%s Warning: the group has %s, so it will refuse puts."
          .formatted(limits, Table.bytes(size));
    }
    if (usage.quotaBytes() > 0 && usage.quotaBytes() < SMALL_QUOTA) {
      return limits + " Warning: this quota is very small. A number without a unit counts bytes.";
    }
    var group = usage.status();
    return group.alarms().stream().anyMatch(alarm -> alarm.type().equals("NOSPACE"))
        ? "%s The alarm NOSPACE is still raised. To end it, run quorate alarm disarm%s."
            .formatted(limits, GroupEntry.option(group.name()))
        : limits;
  }

  /// Converts the values on the command line to the client's options for a group.
  ///
  /// @throws UsageException if a value is not valid
  GroupOptions parse() {
    var options = localReads.delay().map(GroupOptions.NONE::localReads).orElse(GroupOptions.NONE);
    if (owner != null) {
      options = options.owner(owner);
    }
    if (replicas != null) {
      options = options.replicas(count(replicas.strip()));
    }
    if (zones != null) {
      options = options.zones(names(zones));
    }
    if (learnerZones != null) {
      options = options.learnerZones(names(learnerZones));
    }
    if (leaderZone != null) {
      if (names(leaderZone).length > 1) {
        throw UsageException.mustBe("leader-zone", "the name of one zone", leaderZone);
      }
      options = options.leaderZone(leaderZone.strip());
    }
    if (quota != null) {
      options = options.quota(bytes(quota.strip()));
    }
    if (maxCalls != null) {
      var text = maxCalls.strip();
      if (!text.matches("(?i)none|[1-9][0-9]{0,17}")) {
        throw UsageException.mustBe("max-calls", "a whole number of calls above 0, or none", text);
      }
      options = options.maxCalls(text.equalsIgnoreCase("none") ? 0 : Long.parseLong(text));
    }
    if (maxWriteBytes != null) {
      var text = maxWriteBytes.strip();
      options =
          options.maxWriteBytes(
              text.equalsIgnoreCase("none")
                  ? 0
                  : Quantities.bytes("max-write-bytes", text, 1, Long.MAX_VALUE));
    }
    if (retention == null && mode != null) {
      throw new UsageException("--auto-compaction-mode needs --auto-compaction-retention");
    }
    return retention == null ? options : retaining(options, retention.strip());
  }

  private static int count(String text) {
    if (text.equalsIgnoreCase("default")) {
      return 0;
    }
    int count = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
    if (count < 1 || count > WriteLimits.MAX_REPLICAS) {
      throw UsageException.mustBe(
          "replicas",
          "a number from 1 to %s, or default".formatted(WriteLimits.MAX_REPLICAS),
          text);
    }
    return count;
  }

  private static long bytes(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "none" -> -1;
      case BY_FLAGS -> 0;
      default -> {
        if (text.matches("[^0-9.+].*|0*|.*,.*|[0-9.]+[eE][0-9+]+")) {
          throw UsageException.mustBe("quota", "a size such as 512MiB, none or default", text);
        }
        yield Quantities.bytes("quota", text, 1, Long.MAX_VALUE);
      }
    };
  }

  private GroupOptions retaining(GroupOptions options, String text) {
    if (text.equalsIgnoreCase(BY_FLAGS)) {
      return options.retainByFlags();
    }
    var unit = mode == null ? AutoCompaction.Mode.PERIODIC : AutoCompaction.Mode.parse(mode);
    return switch (AutoCompaction.parse(unit, text)) {
      case AutoCompaction.Auto _ -> options.retainByFlags();
      case AutoCompaction.Off _ -> options.retain(Duration.ZERO);
      case AutoCompaction.Periodic(var age) -> options.retain(age);
      case AutoCompaction.Revisions(long count) -> options.retainRevisions(count);
    };
  }
}
