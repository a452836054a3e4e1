package io.quorate.cli.kubernetes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Follows the rollout of a StatefulSet or a Deployment, and replaces the pods that block it.
///
/// A StatefulSet replaces the next pod only when the previous one is ready, and a node is ready
/// only with a quorum. So if most pods fail, the first new pod would wait forever for pods that
/// still have the old, broken settings.
final class Rollout {
  /// The calls of the Kubernetes API that following a rollout needs.
  interface Api {
    /// Reads a StatefulSet or a Deployment.
    ///
    /// @param path its kind and name, such as `statefulsets/quorate`
    Resource workload(String path) throws IOException, InterruptedException;

    List<Resource> pods(String selector) throws IOException, InterruptedException;

    /// Deletes a pod. The call fails if the pod with this name has another uid by now.
    void deletePod(String name, String uid) throws IOException, InterruptedException;
  }

  /// Thrown if a pod keeps crashing with the new settings.
  static final class FailedException extends Exception {
    private static final long serialVersionUID = 1;

    FailedException(String message) {
      super(message);
    }
  }

  /// A pod counts as crashing for good after this many restarts. With fewer, the cause may pass by
  /// itself, as when Kubernetes updates a secret late.
  private static final int MAX_RESTARTS = 3;

  private static final Set<String> BACKOFFS = Set.of("CrashLoopBackOff", "ImagePullBackOff");

  private static final Set<String> ENDED = Set.of("Failed", "Succeeded");

  private final Api api;
  private final String path;
  private final Consumer<String> log;

  /// The restart count of each pod that existed at the first step, by its uid. These restarts do
  /// not count, because their cause may be gone.
  private final Map<String, Long> earlierPods = new HashMap<>();

  /// The names of the pods that were deleted to make the scheduler try to place them again. That is
  /// done only once for each pod.
  private final Set<String> rescheduled = new HashSet<>();

  private boolean hasBegun;
  private boolean hasServed;

  /// Prepares to follow the rollout of one workload.
  ///
  /// @param path the kind and name of the workload, as in [Api#workload]
  Rollout(Api api, String path, Consumer<String> log) {
    this.api = api;
    this.path = path;
    this.log = log;
  }

  /// Looks at the pods once, and deletes those that need a replacement.
  ///
  /// @return what the rollout waits for; empty if it is complete
  Optional<String> step() throws IOException, InterruptedException, FailedException {
    var workload = api.workload(path);
    if (workload.number("status.observedGeneration") < workload.number("metadata.generation")) {
      return Optional.of("Kubernetes has not seen the change of %s yet".formatted(path));
    }
    var selector =
        workload.at("spec.selector.matchLabels").getAsJsonObject().entrySet().stream()
            .map(label -> label.getKey() + "=" + label.getValue().getAsString())
            .collect(Collectors.joining(","));
    var revision = workload.text("status.updateRevision");
    // Pods of a Deployment that have ended are left out, because an evicted one stays listed beside
    // its successor. A StatefulSet deletes such a pod.
    var pods =
        api.pods(selector).stream()
            .filter(pod -> !revision.isEmpty() || !ENDED.contains(pod.text("status.phase")))
            .toList();
    if (!hasBegun) {
      hasBegun = true;
      pods.forEach(pod -> earlierPods.put(pod.text("metadata.uid"), restartsOf(pod)));
    }
    boolean areAllNew = pods.stream().allMatch(pod -> hasRevision(pod, revision));
    var waiting = new ArrayList<String>();
    for (var pod : pods) {
      if (!pod.text("metadata.deletionTimestamp").isEmpty()) {
        waiting.add(pod.text("metadata.name") + " is stopping");
      } else if (!isReady(pod)) {
        waiting.add(handleUnready(pod, revision, areAllNew));
      } else if (hasRevision(pod, revision)) {
        hasServed = true;
      }
    }
    long wanted = workload.number("spec.replicas");
    long updated = workload.number("status.updatedReplicas");
    if (updated < wanted || pods.size() != wanted) {
      waiting.add("%s of %s pods have the new settings".formatted(updated, wanted));
    }
    return waiting.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", waiting));
  }

  /// Whether a step has seen a ready pod of a StatefulSet with the new settings.
  boolean hasServed() {
    return hasServed;
  }

  private static boolean hasRevision(Resource pod, String revision) {
    return pod.text("metadata.labels.controller-revision-hash").equals(revision);
  }

  private static boolean isReady(Resource pod) {
    return pod.list("status.conditions").stream()
        .anyMatch(each -> each.text("type").equals("Ready") && each.text("status").equals("True"));
  }

  /// Examines a pod that is not ready, and replaces it if that may help the rollout.
  ///
  /// @param revision the revision that pods should have; empty for a Deployment, which replaces
  ///   outdated pods itself
  /// @return the state of the pod, for people
  private String handleUnready(Resource pod, String revision, boolean areAllNew)
      throws IOException, InterruptedException, FailedException {
    var name = pod.text("metadata.name");
    var uid = pod.text("metadata.uid");
    var failing = containersOf(pod).filter(container -> !reasonOf(container).isEmpty()).findFirst();
    var reason = failing.map(Rollout::reasonOf).orElseGet(() -> whyUnready(pod));
    boolean isOutdated = !hasRevision(pod, revision);
    // If a secret or the image was repaired in place, a pod in its backoff may take five minutes to
    // try again, so it is replaced.
    boolean mayBeRepaired = earlierPods.containsKey(uid) && BACKOFFS.contains(reason);
    // An outdated pod may have kept this one off a host by its anti-affinity. The scheduler takes
    // five minutes to notice that the outdated pod has gone, so this pod is replaced.
    boolean mayFitNow =
        areAllNew && reason.contains("existing pods anti-affinity") && rescheduled.add(name);
    if (!revision.isEmpty() && (isOutdated || mayBeRepaired || mayFitNow)) {
      log.accept("Replacing the pod %s: %s.".formatted(name, reason));
      api.deletePod(name, uid);
    } else if (reason.equals("CrashLoopBackOff")
        && restartsOf(pod) - earlierPods.getOrDefault(uid, 0L) >= MAX_RESTARTS) {
      throw new FailedException(
          "the pod %s keeps crashing: %s".formatted(name, lastWordsOf(failing.orElseThrow())));
    }
    return "%s is %s".formatted(name, failing.isPresent() ? "in " + reason : reason);
  }

  private static String whyUnready(Resource pod) {
    return pod.list("status.conditions").stream()
        .filter(each -> each.text("reason").equals("Unschedulable"))
        .map(each -> each.text("message"))
        .map(why ->
            "without a host (%s%s)"
                .formatted(
                    why,
                    why.contains("match pod anti-affinity")
                        ? " With antiAffinity=preferred, nodes may share a host."
                        : ""))
        .findFirst()
        .orElse("not ready");
  }

  private static Stream<Resource> containersOf(Resource pod) {
    return Stream.of("status.initContainerStatuses", "status.containerStatuses")
        .flatMap(field -> pod.list(field).stream());
  }

  private static long restartsOf(Resource pod) {
    return containersOf(pod).mapToLong(container -> container.number("restartCount")).sum();
  }

  private static String lastWordsOf(Resource container) {
    var present = container.text("state.terminated.message");
    return (present.isEmpty() ? container.text("lastState.terminated.message") : present).strip();
  }

  /// Returns the reason why a container does not run. A failed exit counts as `CrashLoopBackOff`,
  /// because during a long backoff Kubernetes may show only the container's last exit.
  private static String reasonOf(Resource container) {
    return container.number("state.terminated.exitCode") == 0
        ? container.text("state.waiting.reason")
        : "CrashLoopBackOff";
  }
}
