package io.quorate.simulation.scenarios.following;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.AlarmRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.WatchRequest;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.MoveStepRequest;
import io.quorate.base.Bytes;
import io.quorate.simulation.scenarios.fixtures.AuthFixture;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedDisk.Loss;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.store.cluster.following.FeedPart;
import io.quorate.store.cluster.following.Following;
import io.quorate.store.cluster.following.Following.Phase;
import io.quorate.store.cluster.following.PhaseChange;
import io.quorate.store.cluster.following.Position;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.cluster.restore.LoadPart.KeyChange;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.compaction.CompactionCommands;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.storage.mvcc.Version;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The nodes' part in a move from etcd. The test plays `quorate move`.
class FollowingTest extends AuthFixture {
  private static final String MOVE = "quorate.v1.EtcdMove/";
  private static final Following.Source SOURCE =
      new Following.Source(7, List.of("http://etcd:2379"), List.of(), 0);
  private static final long LEASE = 9;
  private static final int GROUP = Scenario.FIRST_GROUP;

  private final Client client = anonymous.in(OTHER);
  private long token;

  private static String errorOf(Failure failure) {
    return failure.code().number() + " " + failure.text();
  }

  private String step(String method, Bytes step) {
    return client.tries(
        MOVE + method, MoveStepRequest.newBuilder().setStep(ByteString.copyFrom(step.toArray())));
  }

  private String tryPhase(long from, Phase phase, long revision) {
    return step(
        "ChangePhase",
        PhaseChange.CODEC.encode(new PhaseChange(from, from + 1, phase, SOURCE, revision)));
  }

  private void enter(long revision, Phase... phases) {
    for (var phase : phases) {
      assertThat(tryPhase(token++, phase, revision)).isEqualTo(ALLOWED);
    }
  }

  private static KeyChange created(String key, long revision, int sub) {
    return new KeyChange(
        new Version(revision, sub, revision, 1, LEASE), Bytes.utf8(key), Bytes.utf8("v"));
  }

  private String feed(Position from, Position to, KeyChange... changes) {
    return step(
        "Feed",
        FeedPart.CODEC.encode(
            new FeedPart(
                token,
                from,
                List.of(changes),
                to,
                List.of(new LoadPart.Lease(LEASE, 5)),
                0,
                to.revision())));
  }

  /// Takes the group through the copy phase of a move into the following phase. The group then has
  /// the key `a` at revision 5.
  private void follow() {
    enter(0, Phase.COPYING);
    assertThat(feed(Position.START, Position.endOf(5), created("a", 5, 0))).isEqualTo(ALLOWED);
    enter(0, Phase.FOLLOWING);
  }

  private void open(long revision) {
    enter(revision, Phase.PAUSED, Phase.STOPPING, Phase.OPEN);
    world.run(SECOND);
  }

  private List<String> keys() {
    return client.get(MOVE + "Range", range("a", "z"), RangeResponse.parser()).getKvsList().stream()
        .map(kv -> kv.getKey().toStringUtf8() + kv.getModRevision())
        .toList();
  }

  @Test
  void alarmsOfAFollowingGroupCanBeNumberedAndSettled() {
    follow();
    var session = anonymous.adminSession(OTHER);
    var disarm = AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE);

    assertThat(client.numbered(session, 1).tries("etcdserverpb.Maintenance/Alarm", disarm))
        .isEqualTo(ALLOWED);
    assertThat(anonymous.settles(OTHER, session, 2)).isEqualTo(ALLOWED);
    assertThat(client.numbered(session, 2).tries("etcdserverpb.Maintenance/Alarm", disarm))
        .isEqualTo(errorOf(Failure.GIVEN_UP));
  }

  @Test
  void partsTakeEffectOnceAndMaySplitARevision() {
    follow();

    for (int repetition = 0; repetition < 2; repetition++) {
      assertThat(feed(Position.endOf(5), new Position(6, 0), created("b", 6, 0)))
          .isEqualTo(ALLOWED);
    }
    assertThat(
            feed(
                Position.endOf(5),
                Position.endOf(7),
                created("b", 6, 0),
                created("c", 6, 1),
                created("d", 7, 0)))
        .isEqualTo(ALLOWED);

    assertThat(keys()).containsExactly("a5", "b6", "c6", "d7");
  }

  @Test
  void gapsAreRefused() {
    follow();
    feed(Position.endOf(5), new Position(6, 0), created("b", 6, 0));

    var outOfOrder = errorOf(Failure.PART_OUT_OF_ORDER);
    assertThat(feed(Position.endOf(6), Position.endOf(7), created("d", 7, 0)))
        .isEqualTo(outOfOrder);
    assertThat(feed(new Position(6, 0), Position.endOf(8), created("d", 8, 0)))
        .isEqualTo(outOfOrder);
    assertThat(feed(new Position(6, 0), Position.endOf(6), created("d", 6, 2)))
        .isEqualTo(outOfOrder);
    assertThat(feed(new Position(6, 0), Position.endOf(7))).isEqualTo(outOfOrder);
    assertThat(feed(new Position(6, 0), Position.endOf(7), created("a", 7, 0)))
        .isEqualTo(errorOf(Failure.DIVERGED));
    enter(0, Phase.PAUSED);
    assertThat(tryPhase(token, Phase.STOPPING, 6)).isEqualTo(errorOf(Failure.PARTS_MISSING));
    assertThat(keys()).containsExactly("a5", "b6");
  }

  @Test
  void overtakenCommandHasNoEffect() {
    follow();
    enter(5, Phase.PAUSED, Phase.STOPPING);
    long ofCutOver = token;
    token += 10;
    assertThat(
            step(
                "ChangePhase",
                PhaseChange.CODEC.encode(
                    new PhaseChange(ofCutOver, token, Phase.FOLLOWING, SOURCE, 0))))
        .isEqualTo(ALLOWED);
    enter(5, Phase.PAUSED, Phase.STOPPING);

    assertThat(tryPhase(ofCutOver, Phase.OPEN, 5)).isEqualTo(errorOf(Failure.OVERTAKEN));
    enter(5, Phase.OPEN);
    assertThat(tryPhase(token, Phase.FOLLOWING, 5)).isEqualTo(errorOf(Failure.WRONG_STATE));
    assertThat(feed(Position.endOf(5), Position.endOf(6), created("b", 6, 0)))
        .isEqualTo(errorOf(Failure.WRONG_STATE));
  }

  @Test
  void writtenGroupCannotFollow() {
    client.puts("a");

    assertThat(tryPhase(0, Phase.COPYING, 0)).isEqualTo(errorOf(Failure.NOT_NEW));
  }

  @Test
  void clientsAreRefusedAlsoIfTheirCommandsAreInTheLog() {
    follow();
    var closed = errorOf(Failure.FOLLOWING);

    assertThat(
            List.of(
                client.puts("b"),
                client.reads("a", ""),
                client.watch("a", "").outcome(),
                client.renews(LEASE)))
        .containsOnly(closed);
    var group = Scenario.nodeOf(world.host(0)).groups().getLast();
    var put = Command.ofNode(KeyCommands.PUT, Bytes.of(put("b").build().toByteArray()));
    world
        .host(0)
        .onLoop(() -> {
          group.propose(put.encode(), Scenario.NOBODY_WAITS);
          group.propose(CompactionCommands.ofNode(5), Scenario.NOBODY_WAITS);
        });
    world.run(SECOND);

    assertThat(keys()).containsExactly("a5");
    assertThat(scenario.store(world.host(0), GROUP).compacted()).isEqualTo(-1);
  }

  @Test
  void leaseGetsItsFullTimeWhenTheGroupOpensAndWatchesContinue() {
    follow();
    world.run(20 * SECOND);
    open(5);
    var watch = client.watch("a", "z");
    world.run(2 * SECOND);
    assertThat(keys()).containsExactly("a5");

    world.run(4 * SECOND);

    assertThat(keys()).isEmpty();
    assertThat(watch.eventKeys()).containsExactly("a");
  }

  @Test
  void watchFromAnOldRevisionGetsTheCopiedHistory() {
    follow();
    open(5);
    var request = WatchRequest.newBuilder();
    request.getCreateRequestBuilder().setKey(ByteString.copyFromUtf8("a")).setStartRevision(2);

    assertThat(client.open("etcdserverpb.Watch/Watch", request).eventKeys()).containsExactly("a");
  }

  @Test
  void stateSurvivesACrashOfAllNodes() {
    follow();
    feed(Position.endOf(5), new Position(6, 0), created("b", 6, 0));

    world.hosts().forEach(host -> host.crash(Loss.EVERYTHING));
    world.hosts().forEach(SimulatedHost::start);
    world.run(10 * SECOND);

    assertThat(client.puts("x")).isEqualTo(errorOf(Failure.FOLLOWING));
    assertThat(feed(new Position(6, 0), Position.endOf(6), created("c", 6, 1))).isEqualTo(ALLOWED);
    open(6);
    assertThat(client.puts("d")).isEqualTo(ALLOWED);
    assertThat(keys()).containsExactly("a5", "b6", "c6", "d7");
  }
}
