package io.quorate.simulation.scenarios.client;

import static io.quorate.client.core.Loop.MILLISECOND;
import static io.quorate.client.core.Loop.SECOND;
import static io.quorate.simulation.workloads.keys.ClientProgram.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmType;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.SessionsGrpc;
import io.quorate.api.quorate.SettleRequest;
import io.quorate.api.quorate.SettleResponse;
import io.quorate.api.quorate.TransactionsGrpc;
import io.quorate.client.core.CallError.Effect;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.NumberedWrite;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.View;
import io.quorate.services.rpc.SessionId;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.scenarios.fixtures.ClientScenario;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.store.etcd.session.Sessions;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// With default settings, a write of the Java client takes effect once, and never after it has
/// failed.
class LateWriteTest extends ClientScenario {
  private static final View VIEW = View.DEFAULT;

  private String value() {
    return get(other, VIEW, "order").getKvs(0).getValue().toStringUtf8();
  }

  @Test
  void writeToAPausedNodeSucceedsElsewhereAndNeverAgain() {
    result(put(client, VIEW, "order", "open"));
    first.pause(3 * SECOND);
    result(put(client, VIEW, "order", "paid"));
    result(put(other, VIEW, "order", "cancelled"));
    run(8 * SECOND);
    assertThat(value()).isEqualTo("cancelled");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void laterCallFinishesTheCancellationOfAnUnknownWrite(boolean isRead) {
    result(put(client, VIEW, "order", "open"));
    first.pause(2 * SECOND);
    var lost = put(client, VIEW.only(0).within(SECOND / 2), "order", "paid");
    client.later(
        10 * MILLISECOND,
        () ->
            scenario.world.hosts().stream()
                .filter(host -> !host.equals(first))
                .forEach(host -> client.network().silence(host, Fault.Way.IN, 700 * MILLISECOND)));
    assertThat(failure(lost).effect()).isEqualTo(Effect.UNKNOWN);
    run(300 * MILLISECOND);

    if (isRead) {
      assertThat(get(client, VIEW.only(1), "order").getKvs(0).getVersion()).isOne();
    } else {
      result(put(client, VIEW.only(1).writingOnce(false), "other", ""));
    }
    run(8 * SECOND);
    assertThat(value()).isEqualTo("open");
  }

  @Test
  void callThatWaitsInVainForACancellationHasNoEffect() {
    result(put(client, VIEW, "order", "open"));
    scenario.world.hosts().forEach(scenario::cutOff);
    assertThat(failure(put(client, VIEW.within(SECOND), "order", "paid")).effect())
        .isEqualTo(Effect.UNKNOWN);
    assertThat(failure(put(client, VIEW.within(SECOND), "order", "sent")).effect())
        .isEqualTo(Effect.NONE);
    assertThat(get(client, VIEW.reading(ReadLevel.EVENTUAL), "order").getCount()).isOne();

    scenario.world.hosts().forEach(scenario::reconnect);
    run(8 * SECOND);
    assertThat(value()).isIn("open", "paid");
    result(put(client, VIEW, "order", "cancelled"));
  }

  @Test
  void moreWritesThanAllSessionsHoldTakeEffectOnceOnOneLease() {
    var writes = IntStream.range(0, 3_000).mapToObj(_ -> put(client, VIEW, "order", "")).toList();
    writes.forEach(this::result);
    assertThat(get(other, VIEW, "order").getKvs(0).getVersion()).isEqualTo(3_000);
    assertThat(leases(VIEW)).hasSize(1);
    var sessions = scenario.store(first).subject(Sessions.class);
    assertThat(sessions.ofLease(leases(VIEW).getFirst())).hasSizeGreaterThan(1);
    run(7 * SECOND);
    assertThat(sessions.answerBytes()).isLessThan(Sessions.LARGEST_ANSWER);
  }

  @Test
  void onlyAClientThatWritesHasALease() {
    get(client, VIEW, "order");
    assertThat(leases(VIEW)).isEmpty();

    result(put(client, VIEW, "order", "open"));
    var lease = leases(VIEW);
    for (int i = 0; i < 4; i++) {
      run(25 * SECOND);
      result(put(client, VIEW, "order", "open"));
    }
    assertThat(leases(VIEW)).hasSize(1).isEqualTo(lease);

    run(61 * SECOND);
    assertThat(leases(VIEW)).isEmpty();
    result(put(client, VIEW, "order", "paid"));
  }

  /// A refused commit must be settled in its session. Otherwise a copy of the request could still
  /// take effect at a node that has room.
  @Test
  void refusedCommitIsSettled() {
    raiseNoSpace();
    var sessions = scenario.store(first).subject(Sessions.class);
    var put = PutRequest.newBuilder().setKey(bytes("order")).setValue(bytes("paid"));
    var commit = CommitRequest.newBuilder();
    commit.addPartsBuilder().setGroup("default").addWritesBuilder().setRequestPut(put);

    var refusal =
        failure(
            client.call(
                VIEW,
                task ->
                    NumberedWrite.once(
                        task,
                        TransactionsGrpc.getCommitMethod(),
                        commit.build(),
                        NumberedWrite.Needs.SUMMARY)));

    assertThat(refusal.reason()).isEqualTo(Failure.NO_SPACE);
    assertThat(refusal.effect()).isEqualTo(Effect.NONE);
    run(100 * MILLISECOND);
    assertThat(sessions.answerBytes()).as("the stored cancellation").isPositive();
  }

  private void raiseNoSpace() {
    var alarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setAlarm(AlarmType.NOSPACE)
            .setMemberID(1)
            .build();
    result(other.call(VIEW, task -> task.write(MaintenanceGrpc.getAlarmMethod(), alarm)));
  }

  @Test
  void fullGroupOpensASessionForADelete() {
    result(put(other, VIEW.writingOnce(false), "order", "open"));
    raiseNoSpace();

    var refusal = failure(put(client, VIEW, "order", "paid"));
    assertThat(refusal.reason()).isEqualTo(Failure.NO_SPACE);
    assertThat(refusal.effect()).isEqualTo(Effect.NONE);
    var delete = DeleteRangeRequest.newBuilder().setKey(bytes("order")).build();
    assertThat(result(client.call(VIEW, task -> KeyValueCalls.delete(task, delete))).getDeleted())
        .isOne();
    assertThat(leases(VIEW)).hasSize(1);
  }

  /// A new cluster with the same token repeats the cluster id and the position of a session.
  @Test
  void sessionWithAnotherSaltIsRefusedAtEachNodeAndAfterARestart() {
    var open = OpenSessionRequest.newBuilder().setTtl(600).build();
    var own =
        SessionId.parse(
            result(client.call(VIEW, task -> task.write(SessionsGrpc.getOpenMethod(), open)))
                .getSession());
    long cluster = get(client, VIEW, "order").getHeader().getClusterId();
    assertThat(own.origin()).isNotEqualTo(cluster);

    first.onLoop(() -> scenario.store(first).makeDurable(() -> {}));
    run(SECOND);
    first.crash(SimulatedDisk.Loss.NOTHING);
    first.start();
    run(3 * SECOND);

    for (int node = 0; node < 3; node++) {
      for (long origin : new long[] {cluster, own.origin() ^ 1}) {
        var foreign = new SessionId(origin, own.group(), own.number());
        assertThat(failure(settle(node, foreign)).reason()).isEqualTo(Failure.FOREIGN_SESSION);
      }
      assertThat(result(settle(node, own)).getTookEffect()).isFalse();
    }
  }

  private Promise<SettleResponse> settle(int node, SessionId session) {
    var request = SettleRequest.newBuilder().setSession(session.toString()).setSequence(1).build();
    return client.call(
        VIEW.only(node), task -> task.write(SessionsGrpc.getSettleMethod(), request));
  }
}
