package io.quorate.cli.admin.move;

import io.quorate.api.errors.Failure;
import io.quorate.cli.admin.move.adapters.GrpcNetwork;
import io.quorate.cli.admin.move.adapters.SpoolDirectory;
import io.quorate.cli.admin.move.adapters.SystemClock;
import io.quorate.cli.options.Access;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Text;
import io.quorate.cli.process.Logging;
import io.quorate.client.ByteSequence;
import io.quorate.move.calls.Etcd;
import io.quorate.move.calls.Serving;
import io.quorate.move.calls.Target;
import io.quorate.move.ports.Clock;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.ProgressLog;
import io.quorate.move.ports.Scratch;
import io.quorate.server.config.UsageException;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.following.Following.Phase;
import java.nio.file.Path;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// A command that calls both etcd and Quorate. After a failure, it says which of the two serves the
/// clients.
abstract class MoveStep extends ClusterCommand {
  @Mixin SourceOptions source = new SourceOptions();

  final Clock clock = new SystemClock();

  /// The option `--spool-dir`, for the commands that keep etcd's snapshot and changes on disk.
  static final class SpoolOption {
    @Option(
        names = "--spool-dir",
        paramLabel = "DIR",
        description =
            "Holds etcd's snapshot, and the changes that Quorate has not taken yet (default:"
                + " ${DEFAULT-VALUE}).")
    Path directory = Path.of("/var/tmp");

    Scratch checked(ProgressLog log) {
      var scratch = new SpoolDirectory(directory, log);
      scratch.check();
      return scratch;
    }
  }

  /// Runs this step of the migration against the target group.
  ///
  /// @return the exit code
  abstract int run(Target target, ProgressLog log);

  @Override
  public final Integer call() {
    Logging.silenceClient();
    var group = cluster.groupName();
    if (!GroupEntry.isName(group)) {
      throw new UsageException(Failures.withoutProgram(Failure.INVALID_GROUP_NAME.text()));
    }
    var given = cluster.access();
    // Quorate is also tried with the logins given for etcd, because the group `default` receives
    // etcd's users, including their new passwords.
    var logins =
        group.equals(GroupEntry.DEFAULT)
            ? Stream.concat(given.logins().stream(), source.logins().stream()).toList()
            : given.logins();
    var access = new Access(given.endpoints(), given.tls(), logins, given.timeout());
    var log =
        new ProgressLog(clock, output::note, key -> Text.cell(ByteSequence.of(key.toByteArray())));
    try (var target = new Target(group, GrpcNetwork.settingsOf(access), clock)) {
      try {
        return run(target, log);
      } catch (MoveException e) {
        if (e.kind() == MoveException.Kind.USAGE) {
          throw new UsageException(e.getMessage());
        }
        output.note("quorate: " + e.getMessage() + remedy(e));
        output.note(
            e.is(Failure.GROUP_NOT_FOUND)
                ? "Quorate does not serve. If quorate move undo has deleted the group, etcd does."
                : e.advice().orElse(Serving.describe(target)));
        return Failures.EXIT_CODE;
      }
    }
  }

  private static String remedy(MoveException failure) {
    if (failure.is(
        Failure.USER_EMPTY,
        Failure.PERMISSION_DENIED,
        Failure.AUTH_FAILED,
        Failure.USER_NOT_FOUND)) {
      return ". A move needs the role root on both sides: see --user and --from-user.";
    }
    if (failure.isTransient()
        && !failure.isAnswer()
        && failure.getMessage().matches("\\w+ at http(?!.*check --from).*")) {
      return ". Check that it runs, that this is its client port, and the options for TLS.";
    }
    return failure.is(Failure.DIVERGED, Failure.PART_OUT_OF_ORDER, Failure.FUTURE_REVISION)
        ? ". Was etcd restored? Follow it with a new group or cluster."
        : "";
  }

  /// Connects to the etcd that the group follows. The caller must have loaded the state of the
  /// target.
  Etcd connectToEtcd(Target target) {
    var followed = target.state().source();
    var access = source.access(cluster.access(), followed.endpoints());
    return new Etcd(GrpcNetwork.settingsOf(access), followed.cluster(), clock);
  }

  /// Fails unless the group has a complete copy of an etcd.
  static void requireCopy(Target target) {
    var phase = target.state().phase();
    if (phase == Phase.NONE) {
      throw new MoveException(
          "the group %s follows no etcd: name one that does with --group (see quorate status), or begin with quorate move follow"
              .formatted(target.group()));
    } else if (phase == Phase.COPYING) {
      throw new MoveException(
          "the group %s has no complete copy of an etcd: run quorate move follow%s first"
              .formatted(target.group(), GroupEntry.option(target.group())));
    }
  }
}
