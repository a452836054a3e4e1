package io.quorate.simulation.scenarios.leases;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.api.CompactionRequest;
import io.quorate.api.CompactionResponse;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.DeleteRangeResponse;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.quorate.AwaitRequest;
import io.quorate.api.quorate.EnterRequest;
import io.quorate.api.quorate.PlaceResponse;
import io.quorate.api.quorate.QueueRange;
import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the service `Queues` with complete nodes.
class QueueServiceTest {
  private static final long LONG_WAIT = 60_000;

  private final Scenario scenario = Scenario.ofThree(Raft.PROTOCOL);
  private final World world = scenario.world;

  @BeforeEach
  void begin() {
    scenario.begin();
    scenario.serve();
    var grant = LeaseGrantRequest.newBuilder().setID(1).setTTL(600).build();
    done(call("etcdserverpb.Lease/LeaseGrant", grant, LeaseGrantResponse.parser()));
  }

  private <T> T done(PendingCall<T> call) {
    scenario.until(call::isAnswered, 20 * SECOND);
    return call.response();
  }

  private <T> PendingCall<T> call(String method, MessageLite request, Parser<T> parser) {
    return PendingCall.of(scenario, scenario.leader(), method, request, parser);
  }

  private static ByteString key(String key) {
    return ByteString.copyFromUtf8("q/" + key);
  }

  /// Returns the range of all keys below `q/` if `end` is empty, and otherwise of the keys before
  /// `end`.
  private static QueueRange range(String end) {
    return QueueRange.newBuilder()
        .setKey(key(""))
        .setRangeEnd(end.isEmpty() ? ByteString.copyFromUtf8("q0") : key(end))
        .build();
  }

  private PlaceResponse enter(SimulatedHost at, String key, String rangeEnd) {
    return done(enter(at, key, rangeEnd, 0));
  }

  private PendingCall<PlaceResponse> enter(
      SimulatedHost at, String key, String rangeEnd, long millis) {
    var request =
        EnterRequest.newBuilder()
            .setKey(key(key))
            .setLease(1)
            .setRange(range(rangeEnd))
            .setWaitMillis(millis)
            .build();
    return PendingCall.of(scenario, at, "quorate.v1.Queues/Enter", request, PlaceResponse.parser());
  }

  private PendingCall<PlaceResponse> await(
      SimulatedHost at, String key, long created, long millis) {
    var request =
        AwaitRequest.newBuilder()
            .setKey(key(key))
            .setCreated(created)
            .setRange(range(""))
            .setWaitMillis(millis)
            .build();
    return PendingCall.of(scenario, at, "quorate.v1.Queues/Await", request, PlaceResponse.parser());
  }

  private PendingCall<DeleteRangeResponse> delete(String key) {
    var request = DeleteRangeRequest.newBuilder().setKey(key(key)).build();
    return call("etcdserverpb.KV/DeleteRange", request, DeleteRangeResponse.parser());
  }

  private void waits(PendingCall<?> call) {
    world.run(SECOND);
    assertThat(call.isAnswered()).isFalse();
  }

  @Test
  void keysBecomeFirstInTheirOrder() {
    var a = enter(scenario.leader(), "a", "");
    assertThat(a.getFirst()).isTrue();
    assertThat(a.getCreated()).isEqualTo(a.getHeader().getRevision());
    var b = enter(scenario.follower(), "b", "");
    var c = enter(scenario.follower(), "c", "");
    assertThat(b.getFirst()).isFalse();
    var second = await(scenario.follower(), "b", b.getCreated(), LONG_WAIT);
    var third = await(scenario.leader(), "c", c.getCreated(), LONG_WAIT);
    waits(second);
    done(delete("a"));
    assertThat(done(second).getFirst()).isTrue();
    waits(third);
    done(delete("b"));
    assertThat(done(third).getFirst()).isTrue();
  }

  @Test
  void keyWaitsWithinTheCallThatCreatesIt() {
    enter(scenario.leader(), "a", "");
    var second = enter(scenario.follower(), "b", "", LONG_WAIT);
    waits(second);
    var third = enter(scenario.follower(), "c", "", 500);
    var place = done(third);
    assertThat(place.getFirst()).isFalse();
    assertThat(place.getCreated()).isPositive();
    done(delete("a"));
    assertThat(done(second).getFirst()).isTrue();
  }

  @Test
  void waitingCallHearsThatItsKeyIsGone() {
    enter(scenario.leader(), "a", "");
    var call = enter(scenario.follower(), "b", "", LONG_WAIT);
    waits(call);
    done(delete("b"));
    assertThat(done(call).getCreated()).isZero();
  }

  /// A node stops following a queue that no call uses, and reads it again later.
  @Test
  void queueIsReadAgainAfterAnIdleTime() {
    enter(scenario.leader(), "a", "");
    world.run(30 * SECOND);
    done(delete("a"));
    enter(scenario.follower(), "b", "");
    var call = enter(scenario.leader(), "c", "", LONG_WAIT);
    waits(call);
    done(delete("b"));
    assertThat(done(call).getFirst()).isTrue();
  }

  @Test
  void keyKeepsItsPlaceWhenTheCallIsRepeated() {
    enter(scenario.leader(), "a", "");
    var b = enter(scenario.leader(), "b", "");
    var again = enter(scenario.follower(), "b", "");
    assertThat(again.getCreated()).isEqualTo(b.getCreated());
    assertThat(again.getFirst()).isFalse();
  }

  @Test
  void keyWaitsOnlyForItsRange() {
    enter(scenario.leader(), "read-1", "");
    assertThat(enter(scenario.leader(), "read-2", "read-").getFirst()).isTrue();
    assertThat(enter(scenario.leader(), "a", "").getFirst()).isFalse();
  }

  @Test
  void answersWhenTheTimeIsOver() {
    enter(scenario.leader(), "a", "");
    long created = enter(scenario.leader(), "b", "").getCreated();
    var call = await(scenario.follower(), "b", created, 500);
    world.run(400 * MILLISECOND);
    assertThat(call.isAnswered()).isFalse();
    var place = done(call);
    assertThat(place.getFirst()).isFalse();
    assertThat(place.getCreated()).isEqualTo(created);
  }

  @Test
  void missingKeyHasNoPlace() {
    enter(scenario.leader(), "a", "");
    long created = enter(scenario.leader(), "b", "").getCreated();
    done(delete("b"));
    world.run(SECOND);
    assertThat(done(await(scenario.follower(), "b", created, LONG_WAIT)).getCreated()).isZero();
    enter(scenario.leader(), "b", "");
    world.run(SECOND);
    assertThat(done(await(scenario.follower(), "b", created, LONG_WAIT)).getCreated())
        .as("another key with the same name")
        .isZero();
  }

  /// The waiter's predecessor key is deleted at any moment around the read of the queue and the
  /// start of the watch, and its deletion is compacted.
  @Test
  void noDeletionIsMissed() {
    for (int i = 0; i < 60; i++) {
      enter(scenario.leader(), "a", "");
      long created = enter(scenario.leader(), "b", "").getCreated();
      var call = await(scenario.follower(), "b", created, LONG_WAIT);
      world.run(i * MILLISECOND / 20);
      var deletion = delete("a");
      if (i % 3 > 0) {
        world.run((i % 3) * MILLISECOND / 4);
        long revision = scenario.storeOf(scenario.leader()).revision();
        var compaction = CompactionRequest.newBuilder().setRevision(revision).build();
        call("etcdserverpb.KV/Compact", compaction, CompactionResponse.parser());
      }
      done(deletion);
      long start = world.timeline().now();
      assertThat(done(call).getFirst()).isTrue();
      assertThat(world.timeline().now() - start).as("without a timeout").isLessThan(SECOND);
      done(delete("b"));
    }
  }

  /// A node that is cut off must fail a waiting call. Otherwise its client would not learn that it
  /// has become the first in the queue.
  @Test
  void nodeThatIsCutOffDoesNotAnswer() {
    enter(scenario.leader(), "a", "");
    var alone = scenario.follower();
    long created = enter(alone, "b", "").getCreated();
    var call = await(alone, "b", created, 2_000);
    scenario.cutOff(alone);
    scenario.until(call::isAnswered, 30 * SECOND);
    assertThat(call.error()).startsWith("14 ");
  }

  @Test
  void cancelledClientKeepsItsKey() {
    enter(scenario.leader(), "a", "");
    long created = enter(scenario.leader(), "b", "").getCreated();
    var call = await(scenario.follower(), "b", created, LONG_WAIT);
    waits(call);
    call.cancel();
    scenario.until(call::isAnswered, SECOND);
    done(delete("a"));
    assertThat(done(await(scenario.leader(), "b", created, LONG_WAIT)).getFirst()).isTrue();
  }
}
