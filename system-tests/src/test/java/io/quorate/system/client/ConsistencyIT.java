package io.quorate.system.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ByteSequence;
import io.quorate.client.Consistency;
import io.quorate.client.KeyRange;
import io.quorate.client.Put;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests reads at each consistency level, with and without a quorum.
class ConsistencyIT {
  private static final ByteSequence KEY = ByteSequence.of("key");
  private static final Query QUERY = Query.of(KeyRange.single(KEY));

  private static Ran get(String endpoint, String... options) throws Exception {
    var command = Cluster.quorate("get", "key", "--endpoints=" + endpoint, "--timeout=3");
    command.addAll(List.of(options));
    return Cluster.run(command);
  }

  @Test
  void weakerLevelsNeedNoQuorum() throws Exception {
    try (var cluster = Cluster.of(3, "consistency").startAll();
        var client = QuorateClient.connect(List.of(cluster.endpoint(1)))) {
      long revision = client.put(Put.of(KEY, ByteSequence.of("value"))).revision();
      for (var level :
          List.of(
              "linearizable", "sequential", "eventual", "l", "s", "bounded --max-staleness=9")) {
        var options = ("--consistency=" + level).split(" ", -1);
        var ran = get(cluster.endpoint(2), options);
        boolean isLinearizable = level.startsWith("l");
        assertThat(ran.err()).as(level).isEmpty();
        assertThat(ran.out())
            .as(level)
            .matches(value -> value.equals("value") || (!isLinearizable && value.isEmpty()));
      }
      assertThat(get(cluster.endpoint(2), "--min-revision=" + revision).out()).isEqualTo("value");
      for (var wrong :
          List.of("--consistency=strong", "--max-staleness=-1", "--max-staleness=NaN")) {
        assertThat(get(cluster.endpoint(2), wrong).exit()).as(wrong).isEqualTo(2);
      }
      var early = get(cluster.endpoint(2), "--min-revision=" + (revision + 1_000));
      assertThat(early.exit()).isEqualTo(1);
      assertThat(early.err()).contains("--min-revision may be too high");

      cluster.kill(2);
      cluster.kill(3);
      var patient = client.within(Duration.ofSeconds(2));
      assertThat(patient.reading(Consistency.eventual()).get(QUERY).count()).isEqualTo(1);
      assertThat(patient.reading(Consistency.sequential()).get(QUERY).count()).isEqualTo(1);
      assertThat(patient.reading(Consistency.maxStaleness(Duration.ofHours(1))).get(QUERY).count())
          .isEqualTo(1);
      for (var level :
          List.of(
              Consistency.linearizable(),
              Consistency.maxStaleness(Duration.ZERO),
              Consistency.eventual().atLeast(revision + 1))) {
        assertThatThrownBy(() -> patient.reading(level).get(QUERY))
            .as("%s", level)
            .isInstanceOf(QuorateException.class);
      }
    }
  }
}
