package io.quorate.base.accounts;

import static io.quorate.base.accounts.ManualPorts.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccountTreeTest {
  private static final long MIB = 1 << 20;

  private final ManualPorts ports = new ManualPorts();
  private final AccountTree tree = new AccountTree(64 * MIB, 2_000, ports);
  private final List<String> closed = new ArrayList<>();

  /// A call on a new connection.
  private Charge call(String group, String user, String address) {
    var charge = tree.connect(address, () -> closed.add(address)).open(0);
    charge.chargeTo(group, user);
    return charge;
  }

  private static void fill(Charge charge, boolean isUnread) {
    while (charge.hasRoom(10_000)) {
      if (isUnread) {
        charge.addUnread(10_000);
      } else {
        charge.add(10_000);
      }
    }
  }

  @Test
  void loneCallerGetsThreeQuartersOfTheWorkingMemoryAndItsNeighbourHalfOfTheRest() {
    fill(call("a", "ann", "1"), false);
    assertThat(tree.bytes()).isBetween(41 * MIB, 42 * MIB);

    fill(call("b", "bob", "1"), false);
    assertThat(tree.bytes()).isBetween(48 * MIB, 49 * MIB);
  }

  /// An attacker floods the tree with new accounts, one level below the level at which its path
  /// differs from its victim's.
  @ParameterizedTest
  @CsvSource({"a,ann,flood,a,ann,other", "a,ann,%s,a,bob,other", "a,user %s,flood,b,bob,flood"})
  void manySmallAccountsLeaveRoomOnTheLevelAbove(
      String group,
      String user,
      String address,
      String otherGroup,
      String otherUser,
      String otherAddress) {
    for (int i = 0; i < 300; i++) {
      fill(call(group, user.formatted(i), address.formatted(i)), true);
    }
    assertThat(call(otherGroup, otherUser, otherAddress).hasRoom(MIB)).isTrue();
  }

  @Test
  void chargeEndsWithItsLastHolderAndLeavesNoAccount() {
    var client = tree.connect("1", () -> {});
    var charge = client.open(100).retain();
    charge.chargeTo("a", "ann");
    charge.addUnread(1_000);
    client.onClosed();
    charge.release();
    assertThat(tree.bytes()).isEqualTo(1_100);

    charge.release();
    charge.add(-100);
    charge.chargeTo("b", "bob");
    assertThat(tree.bytes()).isZero();
    assertThat(tree.unreadBytes()).isZero();
    assertThat(tree.root().children()).isEmpty();
  }

  @Test
  void unreadResponsesAreKeptUntilMemoryIsShortAndThenOnlyThoseOfSmallAccounts() {
    var frozen = call("a", "ann", "frozen");
    frozen.addUnread(41 * MIB);
    call("b", "bob", "slow").addUnread(MIB / 2);
    ports.run(60 * SECOND);
    assertThat(closed).isEmpty();

    var woken = new ArrayList<String>();
    call("a", "ann", "healthy").hasRoomOrAwaits(12 * MIB, () -> woken.add("healthy"));
    ports.run(2 * SECOND);
    assertThat(closed).containsExactly("frozen");
    assertThat(ports.log)
        .singleElement()
        .asString()
        .contains("the user ann at frozen in the group a");
    assertThat(woken).isEmpty();

    frozen.release();
    ports.run(SECOND / 10);
    assertThat(woken).containsExactly("healthy");
  }

  @Test
  void clientThatReadsIsNotEvicted() {
    var reader = call("a", "ann", "reader");
    fill(reader, true);

    for (int i = 0; i < 10; i++) {
      ports.run(3 * SECOND);
      reader.addUnread(-10_000);
      fill(reader, true);
    }
    assertThat(closed).isEmpty();
  }

  @Test
  void connectionThatReadsIsNotEvictedAlthoughNoResponseCompletes() {
    var reader = call("a", "ann", "reader");

    for (int i = 0; i < 10; i++) {
      fill(reader, true);
      reader.client().onSent(MIB);
      ports.run(3 * SECOND);
    }
    assertThat(closed).isEmpty();

    for (int i = 0; i < 3; i++) {
      fill(reader, true);
      ports.run(3 * SECOND);
    }
    assertThat(closed).containsExactly("reader");
  }

  @Test
  void timeInWhichTheNodeDoesNotReadAConnectionIsNotHeldAgainstIt() {
    var reader = call("a", "ann", "reader");
    fill(reader, true);
    reader.client().addWaiting(100);
    ports.run(10 * SECOND);
    reader.client().addWaiting(-100);

    fill(reader, true);
    ports.run(4 * SECOND);
    assertThat(closed).isEmpty();

    fill(reader, true);
    ports.run(2 * SECOND);
    assertThat(closed).containsExactly("reader");
  }

  /// The client's window updates wait behind its requests, so the node cannot send.
  private void runBehind(Charge reader, int seconds) {
    for (int i = 0; i < seconds; i++) {
      fill(reader, true);
      reader.client().onBehind();
      ports.run(SECOND);
    }
  }

  @Test
  void clientIsJudgedOnlyAfterTheNodeHasCaughtUpWithItsInput() {
    var reader = call("a", "ann", "reader");
    runBehind(reader, 30);

    fill(reader, true);
    ports.run(3 * SECOND);
    assertThat(closed).isEmpty();

    fill(reader, true);
    ports.run(SECOND);
    assertThat(closed).containsExactly("reader");
  }

  @Test
  void clientThatKeepsTheNodeBehindAndNeverReadsIsEvictedAfterAMinute() {
    var flood = call("a", "ann", "flood");
    runBehind(flood, 59);
    assertThat(closed).isEmpty();

    runBehind(flood, 1);
    assertThat(closed).containsExactly("flood");
  }

  @Test
  void clientsGetTimeToReadAfterAPauseOfTheNode() {
    var reader = call("a", "ann", "reader");
    reader.addUnread(20 * MIB);
    var frozen = call("a", "ann", "frozen");
    frozen.addUnread(20 * MIB);
    assertThat(frozen.hasRoom(10 * MIB)).isFalse();

    ports.standStill(10 * SECOND);
    ports.run(SECOND / 2);
    reader.client().onSent(MIB);
    ports.run(SECOND);

    assertThat(closed).containsExactly("frozen");
  }

  @Test
  void memoryBeyondTheLimitEvictsWithoutAnyOtherCall() {
    call("b", "bob", "small").add(MIB);
    call("a", "ann", "large").add(64 * MIB);
    ports.run(SECOND);
    assertThat(closed).containsExactly("large");
  }

  @Test
  void connectionBeyondTheLimitClosesTheIdlestOfTheAccountWithMost() {
    call("b", "bob", "neighbour");
    var first = call("a", "ann", "leak");
    var second = call("a", "ann", "leak");
    for (int i = 3; i < 2_000; i++) {
      call("a", "ann", "leak");
    }
    first.client().open(0);

    call("c", "eve", "new");
    ports.run(SECOND);
    assertThat(closed).containsExactly("leak");
    assertThat(second.client().isEvicted()).isTrue();
    assertThat(tree.root().connections()).isEqualTo(2_000);
  }
}
