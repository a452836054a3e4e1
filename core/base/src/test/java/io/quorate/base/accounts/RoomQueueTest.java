package io.quorate.base.accounts;

import static io.quorate.base.accounts.ManualPorts.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The tree has 8 MiB for waiting calls, and any account may use 42 MiB of the rest.
class RoomQueueTest {
  private static final long MIB = 1 << 20;
  private static final long SOON = SECOND / 10;

  private final ManualPorts ports = new ManualPorts();
  private final AccountTree tree = new AccountTree(64 * MIB, 2_000, ports);
  private final List<String> closed = new ArrayList<>();
  private final List<String> admitted = new ArrayList<>();
  private final List<String> refused = new ArrayList<>();

  private final class Caller {
    private final Client client;
    private final String group;

    Caller(String group) {
      this.client = tree.connect(group, () -> closed.add(group));
      this.group = group;
    }

    Charge hold(long bytes) {
      var charge = client.open(bytes);
      charge.chargeTo(group, "");
      return charge;
    }

    Charge await(String name, Need need, long more, long heldBytes) {
      var charge = hold(heldBytes);
      assertThat(charge.takeRoom(need, more)).as(name).isFalse();
      charge.awaitRoom(need, more, heldBytes, hasRoom -> (hasRoom ? admitted : refused).add(name));
      return charge;
    }
  }

  @Test
  void callsOfAConnectionGetRoomInTheirOrder() {
    var loader = new Caller("a");
    var running = loader.hold(40 * MIB);
    for (int i = 0; i < 5; i++) {
      loader.await("put " + i, Need.ARRIVAL, 2 * MIB, 1_000);
    }

    running.add(-4 * MIB);
    ports.run(SOON);

    assertThat(admitted).containsExactly("put 0", "put 1");
    assertThat(tree.waitingCalls()).isEqualTo(3);
    assertThat(tree.bytes()).isBetween(40 * MIB, 41 * MIB);
  }

  @Test
  void accountThatHoldsLeastGoesFirst() {
    var loader = new Caller("a");
    var running = loader.hold(40 * MIB);
    loader.await("loader", Need.ARRIVAL, 10 * MIB, 0);
    new Caller("b").await("neighbour", Need.ARRIVAL, 10 * MIB, 0);

    running.add(-10 * MIB);
    ports.run(SOON);

    assertThat(admitted).containsExactly("neighbour");
  }

  @Test
  void smallRequestsDoNotStarveALargeResponse() {
    var loader = new Caller("a");
    var running = loader.hold(40 * MIB);
    new Caller("b").await("list", Need.RESPONSE, 20 * MIB, 0);
    running.add(-10 * MIB);
    ports.run(SOON);

    loader.await("put", Need.ARRIVAL, 2 * MIB, 0);
    assertThat(loader.hold(0).takeRoom(Need.PRESENT, 0)).as("a small call").isTrue();
    running.add(-10 * MIB);
    ports.run(SOON);

    assertThat(admitted).containsExactly("list");
  }

  @Test
  void smallResponseDoesNotWaitBehindALargeOne() {
    var reader = new Caller("a");
    reader.hold(30 * MIB);
    reader.await("list", Need.RESPONSE, 20 * MIB, 0);
    ports.run(SOON);

    assertThat(reader.hold(0).takeRoom(Need.RESPONSE, 10_000)).isTrue();
    assertThat(reader.hold(0).takeRoom(Need.RESPONSE, MIB)).isFalse();
  }

  @Test
  void requestThatIsInMemoryGoesBeforeThoseThatAreHeldBack() {
    var loader = new Caller("a");
    var running = loader.hold(43 * MIB);
    loader.await("held back", Need.ARRIVAL, 2 * MIB, 0);
    loader.await("renewal", Need.PRESENT, 0, 5_000);

    running.add(-2 * MIB);
    ports.run(SOON);

    assertThat(admitted).containsExactly("renewal");
  }

  @Test
  void fullQueueTurnsAwayTheAccountThatHasMostOfIt() {
    var loader = new Caller("a");
    loader.hold(40 * MIB);
    for (int i = 0; i < 9; i++) {
      loader.await("put " + i, Need.ARRIVAL, 2 * MIB, MIB);
    }
    ports.run(0);
    assertThat(refused).containsExactly("put 8");

    new Caller("b").await("neighbour", Need.ARRIVAL, 10 * MIB, MIB);
    ports.run(0);

    assertThat(refused).containsExactly("put 8", "put 7");
  }

  @Test
  void waitingCallsTakeNoRoomFromASmallAccount() {
    var loader = new Caller("a");
    loader.hold(40 * MIB);
    for (int i = 0; i < 8; i++) {
      loader.await("put " + i, Need.ARRIVAL, 2 * MIB, MIB);
    }

    assertThat(new Caller("b").hold(0).takeRoom(Need.RESPONSE, 6 * MIB)).isTrue();
    assertThat(tree.bytes()).isLessThan(tree.limit());
  }

  @Test
  void callsBehindALeakAreRefusedAfterTenSecondsAndThenAtOnce() {
    var leaking = new Caller("a");
    leaking.hold(43 * MIB);
    leaking.await("first", Need.PRESENT, 0, 5_000);
    ports.run(9 * SECOND);
    assertThat(refused).isEmpty();
    ports.run(SECOND + SOON);

    leaking.await("second", Need.PRESENT, 0, 5_000);
    ports.run(0);

    assertThat(refused).containsExactly("first", "second");
    assertThat(closed).isEmpty();
    assertThat(ports.log).singleElement().asString().contains("calls are refused", "the group a");
  }

  @Test
  void callsWaitAsLongAsRequestsArriveOrResponsesAreRead() {
    var slow = new Caller("a");
    var upload = slow.hold(40 * MIB);
    slow.await("put", Need.ARRIVAL, 20 * MIB, 0);
    for (int i = 0; i < 60; i++) {
      upload.onProgress();
      ports.run(SECOND);
    }
    upload.add(-40 * MIB);
    upload.addUnread(40 * MIB);
    for (int i = 0; i < 60; i++) {
      slow.client.onSent(MIB);
      ports.run(SECOND);
    }
    assertThat(refused).isEmpty();

    upload.release();
    ports.run(SOON);

    assertThat(admitted).containsExactly("put");
    assertThat(closed).isEmpty();
  }

  @Test
  void smallAccountEvictsTheLargestOnlyIfItsMemoryStandsStill() {
    var stalled = new Caller("a").hold(46 * MIB);
    new Caller("a").await("small", Need.PRESENT, 0, 5_000);
    for (int i = 0; i < 10; i++) {
      stalled.onProgress();
      ports.run(SECOND / 2);
    }
    assertThat(closed).isEmpty();

    ports.run(2 * SECOND);

    assertThat(closed).containsExactly("a");
    assertThat(stalled.client().isEvicted()).isTrue();
  }

  @Test
  void callThatEndsLeavesTheQueue() {
    var loader = new Caller("a");
    var running = loader.hold(40 * MIB);
    loader.await("cancelled", Need.ARRIVAL, 2 * MIB, MIB).release();

    running.release();
    ports.run(20 * SECOND);

    assertThat(admitted).isEmpty();
    assertThat(refused).isEmpty();
    assertThat(tree.waitingCalls()).isZero();
    assertThat(tree.root().waitingBytes()).isZero();
  }

  @Test
  void responseUsesTheRoomThatItHasTaken() {
    var reader = new Caller("a");
    var list = reader.hold(0);
    assertThat(list.takeRoom(Need.RESPONSE, 30 * MIB)).isTrue();
    reader.hold(20 * MIB);

    assertThat(list.hasRoom(30 * MIB)).isTrue();
    list.addUnread(30 * MIB);

    assertThat(tree.bytes()).isBetween(50 * MIB, 51 * MIB);
    assertThat(list.hasRoom(MIB)).isFalse();
  }
}
