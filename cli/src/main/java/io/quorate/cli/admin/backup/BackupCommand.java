package io.quorate.cli.admin.backup;

import io.quorate.cli.options.CommandGroup;
import picocli.CommandLine.Command;

@Command(
    name = "backup",
    description = "Runs a continuous backup of all writes, for point-in-time recovery.",
    subcommands = {
      BackupRunCommand.class,
      BackupBaseCommand.class,
      BackupListCommand.class,
      BackupChangesCommand.class,
      BackupExtractCommand.class,
      BackupVerifyCommand.class
    })
public final class BackupCommand extends CommandGroup {}
