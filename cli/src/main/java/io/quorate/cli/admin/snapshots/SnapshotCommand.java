package io.quorate.cli.admin.snapshots;

import io.quorate.cli.options.CommandGroup;
import picocli.CommandLine.Command;

@Command(
    name = "snapshot",
    description = "Saves, inspects and restores snapshots, for backups and disaster recovery.",
    subcommands = {
      SnapshotSaveCommand.class,
      SnapshotStatusCommand.class,
      SnapshotRestoreCommand.class
    })
public final class SnapshotCommand extends CommandGroup {}
