package io.quorate.store.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.commit.TransactionCommands.Decide;
import io.quorate.store.etcd.commit.TransactionCommands.Prepare;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.etcd.session.SessionCommands;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ActionTest {
  private static List<Integer> numbersOf(Predicate<CommandType> which) {
    return CommandTable.types().stream()
        .filter(which)
        .map(type -> (int) Command.of(type, Bytes.EMPTY).encode().at(0))
        .toList();
  }

  @Test
  void releasedTypesKeepTheirChecks() {
    assertThat(numbersOf(type -> type.is(Action.Writing.class)))
        .containsExactly(1, 2, 3, 6, 9, 36, 37, 38, 39, 40, 43);
    assertThat(numbersOf(type -> type.is(Action.OfPart.class))).containsExactly(21, 22, 55);
    assertThat(numbersOf(type -> !type.mayComeFromClients()))
        .containsExactly(
            7, 9, 13, 16, 17, 18, 23, 24, 27, 31, 33, 34, 35, 40, 41, 44, 45, 46, 47, 48, 50, 52,
            53, 54, 56, 57, 58);
  }

  /// A further direct subtype of `Action` would silently be exempt from the pause of writes during
  /// a backup.
  @Test
  void everyActionHasAKind() {
    assertThat(Action.class.getPermittedSubclasses())
        .containsExactlyInAnyOrder(
            Action.Writing.class, Action.OfPart.class, Action.Naming.class, Action.Loading.class);
  }

  @ParameterizedTest
  @MethodSource("io.quorate.store.state.apply.CommandTable#types")
  void anyRequestIsOfTheDeclaredKindOrMalformed(CommandType type) {
    var random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      var request = new byte[random.nextInt(48)];
      for (int at = 0; at < request.length; at++) {
        request[at] = (byte) random.nextInt(random.nextInt(4) == 0 ? 256 : 3);
      }
      var action = CommandTable.actionOf(Command.of(type, Bytes.of(request)).encode());
      assertThat(action.equals(Action.NONE) || type.is(action.getClass())).isTrue();
    }
  }

  @Test
  void unknownTypeIsMalformed() {
    var command = Bytes.of(new byte[] {(byte) 255, 0, 0, 0, 0});
    assertThat(CommandTable.typeOf(command)).isEmpty();
    assertThat(CommandTable.requestOf(command)).isNull();
  }

  private static RequestOp.Builder put(long lease) {
    return RequestOp.newBuilder().setRequestPut(StoreHarness.putOf("k", "v").setLease(lease));
  }

  private static Set<Long> leasesOf(CommandType type, Bytes request) {
    return Command.of(type, request).action().namedLeases();
  }

  @Test
  void leasesOfAllBranchesAreNamed() throws MalformedException {
    var nested = RequestOp.newBuilder().setRequestTxn(TxnRequest.newBuilder().addFailure(put(8)));
    var txn = TxnRequest.newBuilder().addSuccess(put(0)).addSuccess(put(7)).addFailure(nested);
    var writes = Bytes.of(txn.build().toByteArray());
    var part = TransactionPart.of(List.of(), writes);
    var prepare = Prepare.CODEC.encode(new Prepare(new TransactionId(1, 1, 1), 0, part));
    var decide = Decide.CODEC.encode(new Decide(1, part, List.of()));
    assertThat(leasesOf(KeyCommands.TXN, writes)).containsExactly(7L, 8L);
    assertThat(leasesOf(TransactionCommands.PREPARE, prepare)).containsExactly(7L, 8L);
    assertThat(leasesOf(TransactionCommands.DECIDE, decide)).containsExactly(7L, 8L);
  }

  @Test
  void revocationAndSessionNameTheirLease() {
    var revoke = LeaseRevokeRequest.newBuilder().setID(7).build();
    var open = new WireWriter();
    open.u64(8);
    assertThat(leasesOf(LeaseCommands.REVOKE, Bytes.of(revoke.toByteArray()))).containsExactly(7L);
    assertThat(leasesOf(SessionCommands.OPEN, open.toBytes())).containsExactly(8L);
  }
}
