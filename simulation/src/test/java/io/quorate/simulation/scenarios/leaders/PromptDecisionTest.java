package io.quorate.simulation.scenarios.leaders;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.WatchCancelRequest;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.consensus.Protocol;
import io.quorate.node.Node;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.workloads.WatchCall;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.Trace;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A follower with a watcher or a waiting call learns each decision without the usual delay.
class PromptDecisionTest {
  private static final String PROTOCOLS =
      "io.quorate.simulation.scenarios.fixtures.Scenario#protocols";
  private static final ByteString KEY = ByteString.copyFromUtf8("key0");
  private static final long STEP = MILLISECOND / 20;

  /// The time within which a follower must learn a decision. It is above the delay of the network,
  /// and below the usual delay of a notice of decisions.
  private static final long PROMPT = 3 * MILLISECOND / 2;

  private static final class Trial {
    final ChangeScenario scenario;
    final Site follower;
    Site leader;

    Trial(Protocol protocol) {
      scenario = ChangeScenario.of(3, protocol);
      follower = scenario.site(3);
      leader = scenario.site(1);
      lead(leader);
    }

    void lead(Site site) {
      leader = site;
      scenario.lead(site, Node.DEFAULT_GROUP);
      scenario.world.run(SECOND);
    }

    WatchCall watch() {
      var node = Scenario.nodeOf(follower.host);
      var call =
          new WatchCall(scenario.cluster.caller, Trace.NONE, follower.host, node) {
            @Override
            protected void take(WatchResponse response) {}
          };
      call.open(WatchCreateRequest.newBuilder().setKey(KEY));
      scenario.world.run(SECOND);
      return call;
    }

    private static long decided(Site site) {
      return Scenario.nodeOf(site.host).group().replica().decided();
    }

    /// Returns when the leader has decided the put.
    void put() {
      long before = decided(leader);
      var put = PutRequest.newBuilder().setKey(KEY);
      scenario.calls.call(leader, "default", "etcdserverpb.KV/Put", put, PutResponse.parser());
      assertThat(scenario.world.runUntil(() -> decided(leader) > before, STEP, SECOND)).isTrue();
    }

    void read() {
      var get = RangeRequest.newBuilder().setKey(KEY);
      scenario.calls.call(
          follower, "default", "etcdserverpb.KV/Range", get, RangeResponse.parser());
    }

    /// The time from the leader's decision of a put until the follower knows it.
    long lag(Runnable meanwhile) {
      put();
      meanwhile.run();
      long start = scenario.world.timeline().now();
      scenario.world.runUntil(() -> decided(follower) == decided(leader), STEP, SECOND);
      long lag = scenario.world.timeline().now() - start;
      scenario.world.run(3 * MILLISECOND);
      return lag;
    }

    long lag() {
      return lag(() -> {});
    }
  }

  @ParameterizedTest
  @MethodSource(PROTOCOLS)
  void watcherNeedsNoDelayAlsoAfterAChangeOfLeader(Protocol protocol) {
    var trial = new Trial(protocol);
    assertThat(trial.lag()).isGreaterThan(PROMPT);

    trial.watch();
    assertThat(trial.lag()).isLessThan(PROMPT);

    trial.lead(trial.scenario.site(2));
    assertThat(trial.lag()).isLessThan(PROMPT);
  }

  @ParameterizedTest
  @Variants.OneProtocol
  void requestIsRenewedUntilTheWatchEnds(Protocol protocol) {
    var trial = new Trial(protocol);
    var watch = trial.watch();

    // A request covers 1,000 entries, so without a renewal, the last hundred would be late. A few
    // are late anyway, because the simulated network lets a notice overtake its entry.
    assertThat(LongStream.range(0, 1_100).filter(_ -> trial.lag() >= PROMPT).count())
        .isLessThan(10);

    watch.ask(
        WatchRequest.newBuilder()
            .setCancelRequest(WatchCancelRequest.getDefaultInstance())
            .build());
    for (int i = 0; i < 1_001; i++) {
      trial.put();
    }
    trial.scenario.world.run(SECOND);
    assertThat(trial.lag()).isGreaterThan(PROMPT);
  }

  @ParameterizedTest
  @MethodSource(PROTOCOLS)
  void readAfterAWriteNeedsNoDelay(Protocol protocol) {
    var trial = new Trial(protocol);

    assertThat(trial.lag(trial::read)).isLessThan(PROMPT);
  }
}
