package io.quorate.store.etcd.commit;

import static io.quorate.store.StoreHarness.putOf;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands.Decide;
import io.quorate.store.etcd.commit.TransactionCommands.Prepare;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.etcd.session.SessionCommands;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SurvivingDecisionsTest {
  private static final int COORDINATOR = 1;
  private static final int PARTICIPANT = 2;

  private final StoreHarness coordinator = new StoreHarness();
  private final StoreHarness participant = new StoreHarness();
  private final long session;

  SurvivingDecisionsTest() throws MalformedException {
    coordinator.grant(1, 60);
    var lease = new WireWriter();
    lease.u64(1);
    session = position(coordinator, Command.of(SessionCommands.OPEN, lease.toBytes()));
  }

  private static long position(StoreHarness store, Command command) throws MalformedException {
    return new WireReader(store.entry(List.of(command.encode())).getFirst().body()).u64();
  }

  private static TransactionPart writing(String key) throws MalformedException {
    var put = RequestOp.newBuilder().setRequestPut(putOf(key, "new"));
    var txn = TxnRequest.newBuilder().addSuccess(put).build();
    return TransactionPart.of(List.of(), Bytes.of(txn.toByteArray()));
  }

  private long prepare(long number, String key) throws MalformedException {
    var prepare = new Prepare(new TransactionId(COORDINATOR, session, number), 0, writing(key));
    return position(
        participant, Command.of(TransactionCommands.PREPARE, Prepare.CODEC.encode(prepare)));
  }

  private void decide(long number, int group, long position) throws MalformedException {
    var decide =
        new Decide(COORDINATOR, writing("own"), List.of(new PreparedGroup(group, position)));
    var request = Decide.CODEC.encode(decide);
    coordinator.entry(
        List.of(new Command(TransactionCommands.DECIDE, session, number, 0, request).encode()));
    assertThat(coordinator.store.transactions().decisions()).isNotEmpty();
  }

  /// @return the participant's keys afterwards
  private List<String> finish(Map<Integer, Transactions> all) throws Exception {
    for (var ending : requireNonNull(SurvivingDecisions.endings(all).get(PARTICIPANT))) {
      participant.entry(List.of(ending.command().encode()));
    }
    assertThat(participant.store.transactions().isIdle()).isTrue();
    return participant.range("a", "z").range().getKvsList().stream()
        .map(each -> each.getKey().toStringUtf8())
        .toList();
  }

  private List<String> finish() throws Exception {
    return finish(
        Map.of(
            COORDINATOR,
            coordinator.store.transactions(),
            PARTICIPANT,
            participant.store.transactions()));
  }

  @Test
  void onlyPreparesWithADecisionAreCommitted() throws Exception {
    prepare(1, "a");
    decide(2, PARTICIPANT, prepare(2, "b"));
    prepare(3, "c");
    assertThat(finish()).containsExactly("b");
  }

  /// A late copy of the request has prepared the transaction again.
  @Test
  void prepareAtAnotherPositionIsDropped() throws Exception {
    decide(1, PARTICIPANT, prepare(1, "a") - 1);
    assertThat(finish()).isEmpty();
  }

  @Test
  void samePositionInAnotherGroupDoesNotCount() throws Exception {
    decide(1, PARTICIPANT + 1, prepare(1, "a"));
    assertThat(finish()).isEmpty();
  }

  @Test
  void prepareOfADeletedCoordinatorIsDropped() throws Exception {
    prepare(1, "a");
    assertThat(finish(Map.of(PARTICIPANT, participant.store.transactions()))).isEmpty();
  }
}
