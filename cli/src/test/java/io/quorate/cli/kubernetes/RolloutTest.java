package io.quorate.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests which pods a rollout deletes. `ChartRepairIT` runs a rollout on a real Kubernetes.
class RolloutTest {
  private static final String READY = "conditions: [{type: Ready, status: 'True'}]";

  private final List<Resource> pods = new ArrayList<>();
  private final List<String> deleted = new ArrayList<>();
  private String status = "observedGeneration: 2, updateRevision: new, updatedReplicas: 2";

  private final Rollout rollout =
      new Rollout(
          new Rollout.Api() {
            @Override
            public Resource workload(String path) {
              return parse(
                  "{metadata: {generation: 2}, spec: {replicas: 2, selector: {matchLabels: {a: b}}}, status: {%s}}"
                      .formatted(status));
            }

            @Override
            public List<Resource> pods(String selector) {
              assertThat(selector).isEqualTo("a=b");
              return pods;
            }

            @Override
            public void deletePod(String name, String uid) {
              deleted.add(name);
            }
          },
          "statefulsets/q",
          _ -> {});

  private static Resource parse(String json) {
    return new Resource(JsonParser.parseString(json));
  }

  private void addPod(String name, String revision, String podStatus) {
    pods.add(
        parse(
            "{metadata: {name: %1$s, uid: %1$s, labels: {controller-revision-hash: %2$s}}, status: {%3$s}}"
                .formatted(name, revision, podStatus)));
  }

  private static String crashing(int restarts) {
    return """
    containerStatuses: [{restartCount: %s, state: {waiting: {reason: CrashLoopBackOff}},
      lastState: {terminated: {message: "wrong flag"}}}]
    """
        .formatted(restarts);
  }

  @Test
  void onlyPodsThatAreBothOutdatedAndUnreadyAreReplaced() throws Exception {
    addPod("serving", "old", READY);
    addPod("failed", "old", "");
    addPod("starting", "new", "");
    assertThat(rollout.step()).get().asString().contains("starting is not ready");
    assertThat(deleted).containsExactly("failed");
  }

  @Test
  void outdatedStatusDecidesNothing() throws Exception {
    status = "observedGeneration: 1, updateRevision: old, updatedReplicas: 2";
    addPod("a", "old", READY);
    addPod("b", "new", "");
    assertThat(rollout.step()).isPresent();
    assertThat(deleted).isEmpty();
  }

  @Test
  void crashingPodGetsOneMoreTry() throws Exception {
    addPod("earlier", "new", crashing(9));
    rollout.step();
    pods.clear();
    addPod("successor", "new", crashing(2));
    assertThat(rollout.step()).isPresent();
    pods.clear();
    addPod("successor", "new", crashing(3));
    assertThatThrownBy(rollout::step).hasMessage("the pod successor keeps crashing: wrong flag");
    assertThat(deleted).containsExactly("earlier");
  }

  /// The pod of a Deployment cannot be recognized by a revision, and often exists before the first
  /// step of the rollout.
  @Test
  void earlierPodOfADeploymentThatKeepsCrashingFails() throws Exception {
    status = "observedGeneration: 2, updatedReplicas: 2";
    addPod("archive", "any", crashing(4));
    assertThat(rollout.step()).isPresent();
    pods.clear();
    addPod(
        "archive",
        "any",
        crashing(7)
            .replace(
                "waiting: {reason: CrashLoopBackOff}", "terminated: {exitCode: 1, message: full}"));
    assertThatThrownBy(rollout::step).hasMessage("the pod archive keeps crashing: full");
  }

  @Test
  void podFailsOnlyWhenItsInitContainerHasEnded() throws Exception {
    rollout.step();
    var waiting = "containerStatuses: [{state: {waiting: {reason: PodInitializing}}}], ";
    addPod(
        "a", "new", waiting + "initContainerStatuses: [{restartCount: 3, state: {running: {}}}]");
    assertThat(rollout.step()).isPresent();
    pods.clear();
    addPod("a", "new", waiting + crashing(3).replace("containerStatuses", "initContainerStatuses"));
    assertThatThrownBy(rollout::step).hasMessage("the pod a keeps crashing: wrong flag");
  }

  @Test
  void rolloutIsCompleteWhenAllPodsAreUpdatedAndReady() throws Exception {
    addPod("a", "new", READY);
    assertThat(rollout.step()).isPresent();
    addPod("b", "new", READY);
    assertThat(rollout.step()).isEmpty();
    status = "observedGeneration: 2, updateRevision: newer, updatedReplicas: 0";
    assertThat(rollout.step()).contains("0 of 2 pods have the new settings");
  }

  @Test
  void endedPodsOfADeploymentDoNotCount() throws Exception {
    status = "observedGeneration: 2, updatedReplicas: 2";
    addPod("a", "any", READY);
    addPod("evicted", "any", "phase: Failed");
    addPod("shut-down", "any", "phase: Succeeded");
    assertThat(rollout.step()).get().asString().doesNotContain("evicted", "shut-down");
    addPod("b", "any", READY);
    assertThat(rollout.step()).isEmpty();
  }

  @Test
  void oneReadyPodWithTheNewSettingsHasServed() throws Exception {
    addPod("a", "old", READY);
    addPod(
        "b",
        "new",
        "conditions: [{reason: Unschedulable, message: 'none did match pod anti-affinity"
            + " rules.'}]");
    assertThat(rollout.step()).get().asString().contains("b is without a host", "antiAffinity=");
    assertThat(rollout.hasServed()).isFalse();
    addPod("c", "new", READY);
    assertThat(rollout.step()).isPresent();
    assertThat(rollout.hasServed()).isTrue();
  }

  @Test
  void podThatAnOutdatedOneHasKeptOffItsHostIsReplacedOnce() throws Exception {
    addPod("a", "old", READY);
    addPod(
        "b",
        "new",
        "conditions: [{reason: Unschedulable, message: 'existing pods anti-affinity'}]");
    rollout.step();
    assertThat(deleted).isEmpty();
    pods.removeFirst();
    rollout.step();
    rollout.step();
    assertThat(deleted).containsExactly("b");
  }
}
