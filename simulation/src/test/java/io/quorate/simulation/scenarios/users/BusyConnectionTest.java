package io.quorate.simulation.scenarios.users;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.AccountTree;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Client;
import io.quorate.base.accounts.Prices;
import io.quorate.consensus.raft.Raft;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedStores;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// One connection sends many calls at once, while another group has taken the common memory.
class BusyConnectionTest {
  private static final String OK = "ok";
  private static final long COMMON_BYTES = SimulatedStores.CLIENT_BYTES / 8 * 7 / 4 * 3;
  private static final ByteString KEY = ByteString.copyFromUtf8("key");
  private static final RangeRequest GET = RangeRequest.newBuilder().setKey(KEY).build();
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(new byte[50_000])).build();

  private final ChangeScenario scenario = new ChangeScenario(1, Raft.PROTOCOL);
  private final SimulatedHost host;
  private final AccountTree accounts;
  private final List<String> answers = new ArrayList<>();
  private final List<Charge> unread = new ArrayList<>();
  private final List<Boolean> pauses = new ArrayList<>();
  private Client connection;
  private boolean isClosed;
  private long timeoutNanos = Charge.NEVER;

  BusyConnectionTest() {
    var groups = new LinkedHashMap<String, String>();
    List.of("default", "flood", "busy").forEach(name -> groups.put(name, "raft"));
    scenario.cluster.found(groups, Map.of());
    host = scenario.cluster.members().getFirst();
    scenario.world.run(SECOND);
    accounts = scenario.cluster.machines.accounts(host);

    run(() -> {
      connection = accounts.connect("busy", () -> answers.add("evicted"));
      connection.pauseBy(pauses::add);
      call("KV/Put", PUT);
    });
    run(() -> {
      read();
      var flood = accounts.connect("flood", () -> {}).open(0);
      flood.chargeTo("flood", "");
      flood.add(COMMON_BYTES - accounts.bytes());
    });
    answers.clear();
  }

  /// Counts memory as the gRPC transport does. A response stays unread until [#read].
  private final class Call implements Rpc.Reply, StreamRpc.Responses {
    private final Charge charge = connection.open(Prices.CALL_BYTES);

    Call() {
      charge.setTimeout(timeoutNanos);
    }

    @Override
    public Charge charge() {
      return charge;
    }

    @Override
    public void complete(Bytes response) {
      if (charge.hasRoom(response.length())) {
        charge.addUnread(response.length());
        unread.add(charge);
        answers.add(OK);
      } else {
        fail(Failure.TOO_MUCH_UNREAD);
      }
    }

    @Override
    public void complete() {}

    @Override
    public void fail(RpcError why) {
      answers.add(why.text());
      charge.release();
    }

    @Override
    public void whenCancelled(Runnable action) {}

    @Override
    public boolean isCancelled() {
      return isClosed;
    }

    @Override
    public void requestNext() {}

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(Bytes response) {}
  }

  private void call(String method, MessageLite request) {
    var services = scenario.cluster.machines.services(host);
    var metadata = Rpc.Metadata.NONE.in("busy");
    var unary = services.unary().get("etcdserverpb." + method);

    if (unary == null) {
      services.streams().get("etcdserverpb." + method).open(metadata, new Call());
    } else {
      unary.call(metadata, Bytes.of(request.toByteArray()), new Call());
    }
  }

  private void read() {
    unread.forEach(Charge::release);
    unread.clear();
  }

  private void run(Runnable action) {
    host.onLoop(action);
    scenario.world.run(SECOND / 10);
  }

  private void burst(int calls, String method, MessageLite request) {
    run(() -> Collections.nCopies(calls, request).forEach(each -> call(method, each)));
  }

  /// The responses take three times the group's share, and a put arrives while they wait.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readsWaitForAClientThatTakesItsResponses(boolean isTransaction) {
    var txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(GET));
    burst(60, isTransaction ? "KV/Txn" : "KV/Range", isTransaction ? txn.build() : GET);
    assertThat(answers).hasSizeBetween(1, 20);
    burst(1, "KV/Put", PUT);

    for (int i = 0; i < 20; i++) {
      run(this::read);
      assertThat(accounts.bytes()).isLessThan(SimulatedStores.CLIENT_BYTES / 8 * 7);
    }
    assertThat(answers).hasSize(61).containsOnly(OK);
    assertThat(accounts.bytes()).isEqualTo(COMMON_BYTES);
  }

  @Test
  void readsFailAfterTenSecondsIfTheClientTakesNoResponse() {
    burst(60, "KV/Range", GET);
    scenario.world.run(9 * SECOND);
    assertThat(answers).containsOnly(OK);

    scenario.world.run(3 * SECOND);
    assertThat(answers).hasSize(60).containsOnly(OK, Failure.TOO_MUCH_UNREAD.text());
    run(this::read);
    assertThat(accounts.bytes()).isEqualTo(COMMON_BYTES);
  }

  @Test
  void readsWaitLongerForAClientThatReadsSlowly() {
    burst(60, "KV/Range", GET);
    for (int i = 0; i < 20; i++) {
      scenario.world.run(3 * SECOND);
      run(() -> connection.onSent(50_000));
      run(this::read);
    }
    assertThat(answers).hasSize(60).containsOnly(OK);
  }

  @Test
  void writeWithALargeResponseIsNeverRepeated() {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("other"));
    var txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestRange(GET))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put));

    burst(60, "KV/Txn", txn.build());
    assertThat(answers).hasSize(60).contains(Failure.TOO_MUCH_UNREAD.text());
  }

  @ParameterizedTest
  @ValueSource(strings = {"KV/Range", "Watch/Watch"})
  void connectionIsPausedWhileItsRefusedCallsTakeTheirTurns(String method) {
    run(() -> connection.add(SimulatedStores.CLIENT_BYTES / 8));
    burst(2_000, method, GET);

    assertThat(answers)
        .hasSize(2_000 - accounts.waitingCalls())
        .hasSizeGreaterThan(1_500)
        .containsOnly(Failure.TOO_MANY_REQUESTS.text());
    assertThat(pauses).containsExactly(true, false);
  }

  /// A pause would also stop the requests that have room, and the renewals of the connection.
  @Test
  void callsThatWaitForRoomDoNotPauseTheirConnection() {
    run(() -> connection.add(SimulatedStores.CLIENT_BYTES / 8));
    burst(100, "KV/Range", RangeRequest.newBuilder().setKey(KEY).setKeysOnly(true).build());
    assertThat(accounts.waitingCalls()).isEqualTo(100);
    assertThat(pauses).isEmpty();

    run(() -> connection.add(-SimulatedStores.CLIENT_BYTES / 8));

    assertThat(answers).hasSize(100).containsOnly(OK);
  }

  @Test
  void callThatWaitsForRoomGivesUpWhenItCanNoLongerFinish() {
    run(() -> connection.add(SimulatedStores.CLIENT_BYTES / 8));
    timeoutNanos = 4 * SECOND;
    burst(1, "KV/Put", PUT);
    scenario.world.run(SECOND + SECOND / 2);
    assertThat(answers).isEmpty();

    scenario.world.run(SECOND / 2);

    assertThat(answers).containsExactly(Failure.TOO_MANY_REQUESTS.text());
    assertThat(accounts.waitingCalls()).isZero();
  }

  @Test
  void closedConnectionLeavesNoDebt() {
    run(() -> {
      connection.add(SimulatedStores.CLIENT_BYTES / 8);
      Collections.nCopies(2_000, GET).forEach(each -> call("KV/Range", each));
      connection.onClosed();
      isClosed = true;
    });

    assertThat(accounts.root().children()).hasSize(1);
  }
}
