package io.quorate.simulation.scenarios.client;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.KVGrpc;
import io.quorate.api.MemberListRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.client.core.View;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.scenarios.fixtures.ClientScenario;
import io.quorate.simulation.workloads.clients.ClientNetwork;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The Java client leaves a node that is silent or slow.
class ClientSickNodeTest extends ClientScenario {

  private int sentPuts;
  private int probes;

  @BeforeEach
  void learnTheUsualTime() {
    writeFor(3);
    client
        .network()
        .tap(
            new ClientNetwork.Tap() {
              @Override
              public void onRequest(Object request, Rpc.Metadata metadata) {
                sentPuts += request instanceof PutRequest ? 1 : 0;
                probes += request instanceof MemberListRequest ? 1 : 0;
              }
            });
  }

  private long timeOfPut(String key) {
    long start = now();
    result(put(client, View.DEFAULT, key, ""));
    return now() - start;
  }

  /// @return the longest put of the last second
  private long writeFor(int seconds) {
    long longest = 0;
    for (long end = now() + seconds * SECOND; now() < end; run(70 * MILLISECOND)) {
      long took = timeOfPut("key");
      longest = now() < end - SECOND ? 0 : Math.max(longest, took);
    }
    return longest;
  }

  @Test
  void writeAtASilentNodeGoesToTheNextAndTakesEffectOnce() {
    client.network().silence(first, Fault.Way.OUT, 5 * SECOND);

    assertThat(timeOfPut("once")).isBetween(150 * MILLISECOND, 200 * MILLISECOND);

    assertThat(sentPuts).isEqualTo(2);
    run(6 * SECOND);
    assertThat(get(other, View.DEFAULT, "once").getKvs(0).getVersion()).isOne();
  }

  @Test
  void nodeThatAnswersOtherCallsIsNotSilent() {
    var local =
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).setSerializable(true);
    scenario.leader().pause(600 * MILLISECOND);
    var put = put(client, View.DEFAULT, "key", "");

    while (!put.hasEnded()) {
      result(client.call(View.DEFAULT, task -> task.read(KVGrpc.getRangeMethod(), local.build())));
      run(50 * MILLISECOND);
    }

    assertThat(sentPuts).isOne();
  }

  @Test
  void leavesANodeThatHasBecomeSlow() {
    first.throttle(100 * MILLISECOND);

    assertThat(writeFor(1)).isGreaterThan(30 * MILLISECOND);
    assertThat(writeFor(6)).isLessThan(10 * MILLISECOND);
  }

  @Test
  void stopsComparingIfAllNodesStaySlow() {
    scenario.world.hosts().forEach(host -> host.slowFlushes(40 * MILLISECOND));
    writeFor(25);
    assertThat(probes).isPositive();

    probes = 0;
    writeFor(10);

    assertThat(probes).isZero();
  }
}
