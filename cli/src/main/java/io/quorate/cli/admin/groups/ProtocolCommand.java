package io.quorate.cli.admin.groups;

import com.google.gson.JsonObject;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.options.CommandGroup;
import io.quorate.cli.options.ProtocolNames;
import io.quorate.cli.output.Failures;
import io.quorate.client.ProtocolSwitch;
import io.quorate.client.QuorateException;
import io.quorate.client.SwitchResult;
import io.quorate.consensus.Era;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "protocol",
    description = "Changes the consensus protocol of a running group, or its options.",
    subcommands = ProtocolCommand.Switch.class)
public final class ProtocolCommand extends CommandGroup {
  @Command(
      name = "switch",
      description = {
        "Switches one group to a protocol, and waits until it uses it.",
        "Watches, leases, locks, sessions and open transactions continue. Options that you leave"
            + " out stay as they are. To change only options, specify the current protocol."
      },
      exitCodeList = {"0:the group uses the protocol and the options", "1:failed", "2:wrong usage"})
  static final class Switch extends ClusterCommand {
    private static final Duration MAX_LEASE = Duration.ofMillis(Era.Options.MAX_LEASE_MILLIS);

    @Parameters(
        index = "0",
        paramLabel = "PROTOCOL",
        completionCandidates = ProtocolNames.class,
        description = "One of ${COMPLETION-CANDIDATES}.")
    String protocol = "";

    @Option(
        names = "--leader-lease",
        paramLabel = "MS",
        description = "Time in which the leader reads without asking others; 0: none (raft only).")
    @Nullable String leaderLease;

    @Option(
        names = "--clock-drift",
        paramLabel = "PPM",
        description = "Largest drift of clocks that leader leases allow for.")
    @Nullable Integer clockDrift;

    @Option(
        names = "--electing-quorum",
        paramLabel = "N",
        description = "Votes that elect a leader; 0: a majority.")
    @Nullable Integer electingQuorum;

    @Option(
        names = "--deciding-quorum",
        paramLabel = "N",
        description = "Nodes that decide a write; 0: a majority.")
    @Nullable Integer decidingQuorum;

    @Option(
        names = "--leaderless-reads",
        arity = "0..1",
        paramLabel = "true|false",
        description =
            "For a linearizable read, a node asks the nearest quorum instead of a leader that is"
                + " far or silent (paxos only).")
    @Nullable Boolean leaderlessReads;

    @Mixin LocalReadsOption localReads = new LocalReadsOption();

    @Override
    public Integer call() {
      var target = target();
      var group = cluster.groupName();
      try (var client = cluster.connectToDefaultGroup()) {
        print(group, client.groups().switchProtocol(group, target));
        return 0;
      } catch (QuorateException.Unknown e) {
        return Failures.unfinished(e, output);
      }
    }

    private ProtocolSwitch target() {
      var target = ProtocolSwitch.to(ProtocolNames.parse(protocol));
      if (leaderLease != null) {
        target =
            target.leaderLease(
                MillisOption.parse("leader-lease", leaderLease, "a time", MAX_LEASE));
      }
      if (clockDrift != null) {
        target = target.clockDrift(clockDrift);
      }
      if (electingQuorum != null) {
        target = target.electingQuorum(electingQuorum);
      }
      if (decidingQuorum != null) {
        target = target.decidingQuorum(decidingQuorum);
      }
      target = localReads.delay().map(target::localReads).orElse(target);
      return leaderlessReads == null ? target : target.leaderlessReads(leaderlessReads);
    }

    private void print(String group, SwitchResult result) {
      if (output.isJson()) {
        var object = new JsonObject();
        object.addProperty("group", group);
        object.addProperty("protocol", result.protocol());
        object.addProperty("options", result.options());
        object.addProperty("era", result.era());
        object.addProperty("changed", result.changed());
        output.json(object);
      } else {
        output.line(
            "group %s %s %s%s"
                .formatted(
                    group,
                    result.changed() ? "now uses" : "already uses",
                    result.protocol(),
                    result.options().isEmpty() ? "" : " (" + result.options() + ")"));
      }
    }
  }
}
