package io.quorate.cli.admin.backup;

import io.quorate.cli.options.CommandGroup;
import picocli.CommandLine.Command;

@Command(
    name = "backup",
    description = "Archives all writes continuously, and restores any moment from the archive.",
    subcommands = {
      BackupRunCommand.class,
      BackupBaseCommand.class,
      BackupListCommand.class,
      BackupChangesCommand.class,
      BackupExtractCommand.class,
      BackupVerifyCommand.class
    })
public final class BackupCommand extends CommandGroup {}
