package io.quorate.cli.kubernetes;

import io.quorate.cli.options.BaseCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `quorate rollout WORKLOAD…`.
@Command(
    name = "rollout",
    hidden = true,
    description = {
      "Waits until all pods have their new settings and are ready. It replaces the failed pods of a"
          + " StatefulSet, because they would block its rollout.",
      "The jobs of the Helm chart run this command, with their service account."
    },
    exitCodeList = {"0:all pods are ready", "1:a new pod keeps crashing", "2:wrong usage"})
public final class RolloutCommand extends BaseCommand {
  /// Keeps the load on the Kubernetes API low.
  private static final Duration PAUSE = Duration.ofSeconds(2);

  @Parameters(
      arity = "1..*",
      paramLabel = "WORKLOAD",
      description = "statefulsets/NAME or deployments/NAME.")
  List<String> workloads = new ArrayList<>();

  @Override
  public Integer call() throws Exception {
    var api = new KubernetesApi();
    var rollouts = workloads.stream().map(each -> new Rollout(api, each, this::print)).toList();
    var last = "";
    while (true) {
      var waiting = new ArrayList<String>();
      for (var rollout : rollouts) {
        step(rollout).ifPresent(waiting::add);
      }
      var state = String.join("; ", waiting);
      if (state.isEmpty()) {
        print("All pods have their new settings, and are ready.");
        return 0;
      } else if (!state.equals(last)) {
        print("Waiting: %s.".formatted(state));
        last = state;
      }
      Thread.sleep(PAUSE);
    }
  }

  /// A failed call is repeated in the next step. The job's deadline ends the attempts.
  private static Optional<String> step(Rollout rollout) throws IOException, InterruptedException {
    try {
      return rollout.step();
    } catch (IOException e) {
      return Optional.of("a call of the Kubernetes API has failed: " + e);
    } catch (Rollout.FailedException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void print(String line) {
    spec.commandLine().getOut().println(line);
    spec.commandLine().getOut().flush();
  }
}
