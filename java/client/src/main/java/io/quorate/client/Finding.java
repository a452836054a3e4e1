package io.quorate.client;

import io.quorate.api.quorate.Remedy;
import java.util.List;

/// Something that is wrong with the cluster, as a node judges it. The texts are for people, and may
/// change.
///
/// @param what a sentence
/// @param remedy what the caller can do about it
/// @param commands the calls of `quorate` that the remedy refers to
/// @param isOfNode whether the node reports this about itself, and not about the cluster
public record Finding(
    Severity severity, String what, String remedy, List<String> commands, boolean isOfNode) {
  public enum Severity {
    /// Nothing has failed yet.
    WARNING,
    /// A part has failed, and the cluster works without it.
    FAILURE,
    /// Clients are refused, or an alarm is raised.
    OUTAGE
  }

  public Finding {
    commands = List.copyOf(commands);
  }

  static Finding of(io.quorate.api.quorate.Finding message) {
    return new Finding(
        switch (message.getSeverity()) {
          case WARNING -> Severity.WARNING;
          case FAILURE -> Severity.FAILURE;
          default -> Severity.OUTAGE;
        },
        message.getWhat(),
        message.getRemedy(),
        message.getCommandsList().stream().map(Finding::lineOf).toList(),
        message.getIsOfNode());
  }

  private static String lineOf(Remedy command) {
    var option = command.getGroup().isEmpty() ? "" : " --group " + command.getGroup();
    return "quorate " + String.join(" ", command.getWordsList()) + option;
  }
}
