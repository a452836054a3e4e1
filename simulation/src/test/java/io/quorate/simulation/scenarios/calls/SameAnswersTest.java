package io.quorate.simulation.scenarios.calls;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.Bytes;
import io.quorate.consensus.Protocol;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.simulation.history.KvAnswer;
import io.quorate.simulation.history.KvRequest;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.workloads.keys.KvRequests;
import io.quorate.simulation.workloads.keys.KvWire;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedHost;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sequential clients get the same responses, including revisions, with every protocol.
@Tag("slow")
class SameAnswersTest {
  private static final int CALLS = 400;

  /// A client that sends random requests to random nodes, based on earlier responses.
  private static final class Client {
    private final Scenario scenario;
    private final Draw draw;
    private final KvRequests requests;
    private final List<String> answers = new ArrayList<>();
    private KvAnswer seen = new KvAnswer(0, true, List.of());

    Client(Protocol protocol, long seed) {
      scenario = Scenario.ofThree(protocol);
      scenario.beginServing();
      draw = new Draw(seed);
      requests = new KvRequests(draw.split(), CALLS);
    }

    List<String> askAll() {
      for (int i = 0; i < CALLS; i++) {
        var request = next();
        var answer = ask(scenario.world.host(draw.below(3)), request);
        requests.onRevision(answer.revision());
        answers.add("%s: %s".formatted(request, answer));
      }
      return answers;
    }

    private KvRequest next() {
      var key = requests.sharedKey();
      return switch (draw.below(8)) {
        case 0, 1 -> KvRequest.of(requests.put(key));
        case 2 -> requests.get(key);
        case 3 -> requests.ranged();
        case 4 -> requests.readOld();
        case 5 -> KvRequest.of(requests.delete(key));
        case 6 -> requests.deleteSome();
        default -> {
          seen = ask(scenario.world.host(draw.below(3)), requests.readShared());
          yield requests.transaction(seen);
        }
      };
    }

    private KvAnswer ask(SimulatedHost host, KvRequest request) {
      var answers = new ArrayList<KvAnswer>();
      scenario.call(
          host,
          "etcdserverpb.KV/" + KvWire.method(request),
          KvWire.message(request),
          new Rpc.Reply() {
            @Override
            public void complete(Bytes response) {
              try {
                answers.add(KvWire.answer(request, response));
              } catch (InvalidProtocolBufferException e) {
                throw new AssertionError(e);
              }
            }

            @Override
            public void fail(RpcError why) {
              throw new AssertionError(why.text());
            }
          });
      for (int i = 0; answers.isEmpty() && i < 1_000; i++) {
        scenario.world.run(MILLISECOND);
      }
      // Lets all nodes apply the write, because the next request may be a stale read.
      scenario.world.run(20 * MILLISECOND);
      assertThat(answers).as("answers to %s", request).hasSize(1);
      return answers.getFirst();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void allProtocolsGiveTheSameResponses(long seed) {
    var protocols = Scenario.protocols();
    var first = new Client(protocols.getFirst(), seed).askAll();
    for (var other : protocols.subList(1, protocols.size())) {
      assertThat(new Client(other, seed).askAll()).as(other.name()).isEqualTo(first);
    }
  }

  @Test
  void otherSeedDrawsOtherRequests() {
    var protocol = Scenario.protocols().getFirst();
    assertThat(new Client(protocol, 1).askAll()).isNotEqualTo(new Client(protocol, 2).askAll());
  }
}
