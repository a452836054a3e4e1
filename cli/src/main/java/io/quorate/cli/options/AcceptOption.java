package io.quorate.cli.options;

import io.quorate.base.Risk;
import io.quorate.cli.output.Output;
import io.quorate.server.config.UsageException;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// The option with which the operator accepts a [Risk].
public final class AcceptOption {
  @Option(
      names = "--accept",
      split = ",",
      paramLabel = "RISK",
      description =
          "Continue although the step widens access or may lose data. The refusal names the risk."
              + " Can be repeated.")
  public List<Risk> risks = List.of();

  public static Risk parse(String name) {
    for (var risk : Risk.values()) {
      if (risk.toString().equalsIgnoreCase(name)) {
        return risk;
      }
    }
    throw new TypeConversionException(
        "'%s' is not one of the risks %s".formatted(name, List.of(Risk.values())));
  }

  /// Requires that the operator has accepted a risk, and then prints the finding as a warning.
  ///
  /// @throws UsageException if the risk is not accepted
  public void require(Risk risk, String finding, Output output) {
    if (!risks.contains(risk)) {
      throw new UsageException(risk.refusal(finding));
    }
    output.note("Warning: %s.".formatted(finding));
  }
}
