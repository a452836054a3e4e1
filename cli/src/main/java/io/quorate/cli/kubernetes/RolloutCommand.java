package io.quorate.cli.kubernetes;

import io.quorate.cli.options.BaseCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The command `quorate rollout WORKLOAD…`, with which the jobs of the Helm chart wait until all
/// pods have their new settings and are ready.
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
  /// The pause between two steps, which keeps the load on the Kubernetes API low.
  private static final Duration PAUSE = Duration.ofSeconds(2);

  private static final String FAILED_CALL = "a call of the Kubernetes API has failed: ";

  @Parameters(
      arity = "1..*",
      paramLabel = "WORKLOAD",
      description = "statefulsets/NAME or deployments/NAME.")
  List<String> workloads = new ArrayList<>();

  @Option(
      names = "--certify",
      paramLabel = "SECRET=HOST",
      description = "Fills this secret with a certificate for the peers, unless it has one.")
  Map<String, String> uncertified = new TreeMap<>();

  @Option(
      names = "--record",
      paramLabel = "CONFIGMAP=TEXT",
      description = "Sets the key founded in this ConfigMap as soon as a node is ready.")
  Map<String, String> unrecorded = new TreeMap<>();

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
      write(new ReleaseState(api), rollouts.stream().anyMatch(Rollout::hasServed))
          .ifPresent(waiting::add);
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

  /// Runs one step. A failed call of the API is repeated in the next step, until the job's
  /// deadline.
  private static Optional<String> step(Rollout rollout) throws IOException, InterruptedException {
    try {
      return rollout.step();
    } catch (IOException e) {
      return Optional.of(FAILED_CALL + e);
    } catch (Rollout.FailedException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private Optional<String> write(ReleaseState state, boolean hasServed)
      throws InterruptedException {
    try {
      for (var secret : uncertified.entrySet()) {
        state.certify(secret.getKey(), secret.getValue());
      }
      uncertified.clear();
      if (hasServed) {
        for (var configMap : unrecorded.entrySet()) {
          state.recordFounding(configMap.getKey(), configMap.getValue());
        }
        unrecorded.clear();
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(FAILED_CALL + e);
    }
  }

  private void print(String line) {
    spec.commandLine().getOut().println(line);
    spec.commandLine().getOut().flush();
  }
}
