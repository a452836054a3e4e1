package io.quorate.simulation.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.settings.Protocols;
import io.quorate.services.rpc.Consistency;
import io.quorate.simulation.faults.Profile;
import io.quorate.simulation.lab.Action.Timed;
import io.quorate.simulation.lab.Recording.Call;
import io.quorate.simulation.lab.Recording.Step;
import io.quorate.simulation.runs.Plan;
import io.quorate.simulation.runs.Simulation;
import io.quorate.simulation.world.Trace;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LabTest {
  private static final Timed PUT = new Timed(150_000, new Action.Put(0, "k", "v"));

  private static Recording run(String protocol, Timed... actions) {
    return Lab.run(new Lab.Setup(Scene.FREE, 1, 3, List.of(actions), 3_000_000), protocol);
  }

  private static List<Step> between(Recording recording, long from, long to) {
    return recording.steps().stream().filter(step -> step.at() >= from && step.at() <= to).toList();
  }

  @ParameterizedTest
  @CsvSource({"raft", "paxos", "zab"})
  void actionChangesOnlyWhatFollowsIt(String protocol) {
    var before = run(protocol, PUT);
    var after = run(protocol, PUT, new Timed(165_000, new Action.Crash(0)));
    assertThat(run(protocol, PUT)).isEqualTo(before);
    assertThat(between(after, 0, 165_000)).isNotEmpty().isEqualTo(between(before, 0, 165_000));
    assertThat(before.calls().getFirst().isOk()).isTrue();
    assertThat(after.calls().getFirst().answer()).contains("outcome unknown");
  }

  @ParameterizedTest
  @CsvSource({"raft, AppendEntries", "paxos, Accept (2a)", "zab, PROPOSE"})
  void droppedMessagesNeverArrive(String protocol, String name) {
    var whole = run(protocol, PUT);
    var sent = whole.packets().stream().filter(each -> each.messages().contains(name)).toList();
    assertThat(sent).hasSize(2);
    var dropped =
        run(
            protocol,
            PUT,
            new Timed(155_000, new Action.Drop(protocol, sent.get(0).id())),
            new Timed(155_001, new Action.Drop(protocol, sent.get(1).id())));
    assertThat(dropped.packets()).filteredOn(Recording.Packet::isLost).hasSize(2);
    assertThat(dropped.calls().getFirst().ends())
        .isGreaterThan(whole.calls().getFirst().ends() + 20_000);
  }

  @Test
  void dropLeavesOtherProtocolsAndLandedMessagesAlone() {
    var whole = run("raft", PUT);
    long first = whole.packets().getFirst().id();
    assertThat(run("raft", PUT, new Timed(0, new Action.Drop("zab", first)))).isEqualTo(whole);
    var late = run("raft", PUT, new Timed(2_000_000, new Action.Drop("raft", first)));
    assertThat(late.packets()).isEqualTo(whole.packets());
    assertThat(late.marks().getFirst().text()).contains("cannot be dropped");
  }

  @Test
  void stoppedNodeRefusesUntilAllIsHealed() {
    var read = new Action.Get(2, "k", Consistency.Level.SEQUENTIAL);
    var recording =
        run(
            "raft",
            new Timed(0, new Action.Crash(2)),
            PUT,
            new Timed(500_000, read),
            new Timed(600_000, new Action.Heal()),
            new Timed(601_000, read));
    assertThat(recording.calls()).map(Call::answer).endsWith("connection refused", "“v”");
  }

  private static Plan shortPlan(long seed, String protocol, Plan.Part... required) {
    return new Plan(
        seed,
        Protocols.named(protocol),
        3,
        Profile.SWARM,
        4_000_000_000L,
        any -> true,
        List.of(required));
  }

  @ParameterizedTest
  @CsvSource({"paxos, 4, TRANSACTIONS", "zab, 7, CHANGES"})
  @Tag("slow")
  void recordingDoesNotChangeTheRunOfASeed(String protocol, long seed, Plan.Part part) {
    var plan = shortPlan(seed, protocol, part);
    var recorder = new Recorder(0, 3_000_000, 20_000);
    assertThat(Simulation.run(plan, Trace.seenBy(recorder)))
        .isEqualTo(Simulation.run(plan, Trace.NONE));
    assertThat(recorder.finish(protocol, "").steps()).isNotEmpty();
  }

  @Tag("slow")
  @Test
  void partsOfASeedFitTogether() {
    var plan = shortPlan(7, "raft");
    var first = Lab.replay(plan, 0, 500);
    assertThat(first.steps()).hasSize(500);
    assertThat(first.to()).isLessThan(first.end());
    long middle = first.steps().get(250).at();
    var second = Lab.replay(plan, middle, 500);
    assertThat(second.to()).isGreaterThan(first.to());
    assertThat(between(second, middle + 1_000, first.to()))
        .map(Step::text)
        .isEqualTo(between(first, middle + 1_000, first.to()).stream().map(Step::text).toList());
    assertThat(second.states().subList(0, second.nodes().size()))
        .allMatch(state -> state.at() == middle);
  }
}
