package io.quorate.cli.admin.move;

import io.quorate.api.errors.Failure;
import io.quorate.cli.options.Access;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.process.Logging;
import io.quorate.server.config.UsageException;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.following.Following.Phase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// A command that calls both sides. After a failure, it names the system that serves.
abstract class MoveStep extends ClusterCommand {
  @Mixin SourceOptions source = new SourceOptions();

  /// The options of the commands that keep data on disk.
  static final class SpoolOption {
    @Option(
        names = "--spool-dir",
        paramLabel = "DIR",
        description =
            "Holds etcd's snapshot, and the changes that Quorate has not taken yet (default:"
                + " ${DEFAULT-VALUE}).")
    Path directory = Path.of("/var/tmp");

    /// Fails before the work begins if the directory is not usable.
    Path checked() {
      try (var _ = Spool.newFile(directory)) {
        return directory;
      } catch (IOException e) {
        throw new UsageException(
            "cannot use %s: %s; choose another --spool-dir"
                .formatted(directory, FileErrors.reason(directory, e)));
      }
    }
  }

  /// @return the exit code
  abstract int run(Target target, Notes notes);

  @Override
  public final Integer call() {
    Logging.silenceClient();
    var group = cluster.groupName();
    if (!GroupEntry.isName(group)) {
      throw new UsageException(Failures.withoutProgram(Failure.INVALID_GROUP_NAME.text()));
    }
    var given = cluster.access();
    // The group default gets the users of etcd, and their new passwords.
    var logins =
        group.equals(GroupEntry.DEFAULT)
            ? Stream.concat(given.logins().stream(), source.logins().stream()).toList()
            : given.logins();
    try (var target =
        new Target(group, new Access(given.endpoints(), given.tls(), logins, given.timeout()))) {
      try {
        return run(target, new Notes(output::note));
      } catch (MoveException e) {
        output.note("quorate: " + e.getMessage() + remedy(e));
        output.note(
            e.is(Failure.GROUP_NOT_FOUND)
                ? "Quorate does not serve. If quorate move undo has deleted the group, etcd does."
                : Serving.describe(target));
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
    if (failure.isTransient() && !failure.isAnswer()) {
      return ". Check that it runs, that this is its client port, and the options for TLS.";
    }
    return failure.is(Failure.DIVERGED, Failure.PART_OUT_OF_ORDER)
        ? ". Was etcd restored? Follow it with a new group or cluster."
        : "";
  }

  /// The state of the target must be loaded.
  Etcd connectToEtcd(Target target) {
    var followed = target.state().source();
    return new Etcd(source.access(cluster.access(), followed.endpoints()), followed.cluster());
  }

  /// Fails unless the group has a complete copy.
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
