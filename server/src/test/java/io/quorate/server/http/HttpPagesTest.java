package io.quorate.server.http;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the responses to health probes (etcd-H1 to H5).
class HttpPagesTest {
  private static final class Node implements Health {
    boolean leader = true;
    boolean begun = true;
    boolean learner;
    boolean lacksVotes;
    List<String> alarms = List.of();
    @Nullable String outOfService;
    @Nullable String linearizable;
    @Nullable String local;
    @Nullable String rollout;
    int rolloutChecks;
    Executor surveys = Runnable::run;

    @Override
    public boolean hasLeader() {
      return leader;
    }

    @Override
    public boolean hasBegun() {
      return begun;
    }

    @Override
    public boolean isLearner() {
      return learner;
    }

    @Override
    public boolean lacksVotes() {
      return lacksVotes;
    }

    @Override
    public List<String> alarms() {
      return alarms;
    }

    @Override
    public @Nullable String outOfService() {
      return outOfService;
    }

    @Override
    public void checkRollout(Result result) {
      rolloutChecks++;
      surveys.execute(() -> result.onResult(rollout));
    }

    @Override
    public void checkSize(int nodes, Result result) {
      surveys.execute(() -> result.onResult(nodes > 3 ? "too small" : null));
    }

    @Override
    public void read(boolean isLinearizable, Result result) {
      result.onResult(isLinearizable ? linearizable : local);
    }
  }

  private final Node node = new Node();
  private final HealthCounts counts = new HealthCounts();
  private final HttpPages toWatch = HttpPages.toWatch(node, counts, () -> "metrics", Runnable::run);
  private final HttpPages all = toWatch.withVersion(node, "0.1.0", "3.7.0");

  private static HttpPages.Reader readerInto(List<HttpPages.Answer> answers) {
    return new HttpPages.Reader() {
      @Override
      public void answer(HttpPages.Answer answer) {
        answers.add(answer);
      }

      @Override
      public void take(Runnable step) {
        step.run();
      }
    };
  }

  private HttpPages.Answer get(String url) {
    var query = new QueryStringDecoder(url);
    var answers = new ArrayList<HttpPages.Answer>();
    requireNonNull(all.at(query.path()), url).show(query.parameters(), readerInto(answers));
    assertThat(answers).hasSize(1);
    return answers.getFirst();
  }

  @Test
  void metricsAreWrittenOnceInEachIterationOfTheLoop() {
    var texts = new AtomicInteger();
    var later = new ArrayList<Runnable>();
    var pages =
        HttpPages.toWatch(node, counts, () -> "text " + texts.incrementAndGet(), later::add);
    var page = requireNonNull(pages.at("/metrics"));

    for (var expected : List.of("text 1", "text 2")) {
      var answers = new ArrayList<HttpPages.Answer>();
      for (int i = 0; i < 100; i++) {
        page.show(Map.of(), readerInto(answers));
      }
      later.removeFirst().run();

      assertThat(later).isEmpty();
      var body = answers.getFirst().body();
      assertThat(body.toStringUtf8()).isEqualTo(expected);
      assertThat(answers).hasSize(100).allSatisfy(each -> assertThat(each.body()).isSameAs(body));
    }
  }

  private void says(String url, int status, String body) {
    var answer = get(url);
    assertThat(answer.body().toStringUtf8()).as(url).isEqualTo(body);
    assertThat(answer.status().code()).as(url).isEqualTo(status);
  }

  private void isHealthy(String url) {
    says(url, 200, "{\"health\":\"true\",\"reason\":\"\"}");
  }

  private void isUnhealthy(String url, String reason) {
    says(url, 503, "{\"health\":\"false\",\"reason\":\"%s\"}\n".formatted(reason));
  }

  @ParameterizedTest
  @ValueSource(strings = {"rollout", "nodes"})
  void concurrentRequestsShareOneSurveyOfTheCluster(String check) {
    var surveys = new ArrayList<Runnable>();
    node.surveys = surveys::add;
    var page = requireNonNull(all.at("/readyz"));

    for (int round = 0; round < 2; round++) {
      var answers = new ArrayList<HttpPages.Answer>();
      for (int i = 0; i < 100; i++) {
        page.show(Map.of(check, List.of("3")), readerInto(answers));
      }
      assertThat(answers).isEmpty();
      surveys.removeFirst().run();

      assertThat(surveys).isEmpty();
      assertThat(answers).hasSize(100).allMatch(each -> each.status().code() == 200);
    }
  }

  @Test
  void requestForAnotherNumberOfNodesGetsItsOwnSurvey() {
    node.surveys = _ -> {};
    requireNonNull(all.at("/readyz"))
        .show(Map.of("nodes", List.of("3")), readerInto(new ArrayList<>()));
    node.surveys = Runnable::run;

    assertThat(get("/readyz?nodes=5").status().code()).isEqualTo(503);
  }

  @Test
  void checksOfTheClusterRunOnlyOnRequest() {
    node.rollout = "n2 is down";
    says("/readyz", 200, "ok\n");
    says("/readyz?nodes=3", 200, "ok\n");
    assertThat(get("/readyz?rollout").body().toStringUtf8())
        .endsWith("[-]rollout failed: n2 is down\n");
    assertThat(get("/readyz?nodes=5").body().toStringUtf8())
        .endsWith("[-]nodes failed: too small\n");
    assertThat(get("/readyz?nodes=three").body().toStringUtf8()).contains("give a number");
    assertThat(get("/readyz?nodes=65").body().toStringUtf8()).contains("up to 64");
    node.linearizable = "etcdserver: request timed out";
    assertThat(get("/readyz?rollout").status().code()).isEqualTo(503);
    assertThat(node.rolloutChecks).as("not without a quorum").isOne();
  }

  // /health

  @Test
  void nodeIsHealthyIfReadsSucceed() {
    isHealthy("/health");
    isHealthy("/health?serializable=true");
    node.linearizable = "etcdserver: request timed out";
    isUnhealthy("/health", "RANGE ERROR:etcdserver: request timed out");
    isUnhealthy("/health?serializable=false", "RANGE ERROR:etcdserver: request timed out");
    isHealthy("/health?serializable=true");
    assertThat(counts.healthy()).isEqualTo(3);
    assertThat(counts.unhealthy()).isEqualTo(2);
  }

  @Test
  void withoutALeaderOnlySerializableChecksSucceed() {
    node.leader = false;
    isUnhealthy("/health", "RAFT NO LEADER");
    isHealthy("/health?serializable=true");
  }

  @Test
  void alarmFailsTheCheckUnlessExcluded() {
    node.alarms = List.of("NOSPACE", "CORRUPT");
    isUnhealthy("/health", "ALARM NOSPACE");
    isUnhealthy("/health?exclude=NOSPACE&serializable=true", "ALARM CORRUPT");
    isHealthy("/health?exclude=NOSPACE&exclude=CORRUPT");
  }

  @Test
  void nodeOutOfServiceGivesTheReason() {
    node.outOfService = "\"journal\" is damaged";
    isUnhealthy("/health", "OUT OF SERVICE: 'journal' is damaged");
  }

  // /livez, /readyz

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/livez",
        "/livez/serializable_read",
        "/readyz",
        "/readyz?exclude=linearizable_read&exclude=nothing",
        "/readyz/data_corruption",
        "/readyz/serializable_read",
        "/readyz/linearizable_read",
        "/readyz/non_learner",
      })
  void healthyNodeIsOk(String url) {
    says(url, 200, "ok\n");
  }

  @Test
  void verboseListsAllChecks() {
    says("/livez?verbose", 200, "[+]serializable_read ok\nok\n");
    says(
        "/readyz?verbose=0&exclude=data_corruption",
        200,
        "[+]serializable_read ok\n[+]linearizable_read ok\n[+]non_learner ok\nok\n");
  }

  @Test
  void failureListsAllChecks() {
    node.linearizable = "etcdserver: request timed out";
    node.learner = true;
    node.alarms = List.of("NOSPACE", "CORRUPT");
    says(
        "/readyz",
        503,
        """
        [-]data_corruption failed: alarm activated: CORRUPT
        [+]serializable_read ok
        [-]linearizable_read failed: etcdserver: request timed out
        [-]non_learner failed: not supported for learner
        """);
    says("/readyz/non_learner", 503, "[-]non_learner failed: not supported for learner\n");
    says("/livez", 200, "ok\n");
    node.alarms = List.of("NOSPACE");
    says("/readyz?exclude=linearizable_read&exclude=non_learner", 200, "ok\n");
  }

  @Test
  void newNodeIsNotReadyBeforeItHasAllVotes() {
    node.lacksVotes = true;
    says(
        "/readyz/non_learner",
        503,
        "[-]non_learner failed: this node does not vote in all groups\n");
    says("/livez", 200, "ok\n");
  }

  @Test
  void checkResultsAreCounted() {
    get("/readyz");
    node.local = "broken";
    get("/readyz?exclude=non_learner");
    var probes = new ArrayList<String>();
    counts.forEachCheck((page, name, successes, errors, good) ->
        probes.add("%s %s %d %d %s".formatted(page, name, successes, errors, good)));
    assertThat(probes)
        .containsExactly(
            "livez serializable_read 0 0 false",
            "readyz data_corruption 2 0 true",
            "readyz linearizable_read 2 0 true",
            "readyz non_learner 1 0 true",
            "readyz serializable_read 1 1 false");
  }

  // Other pages

  @Test
  void clusterVersionIsKnownAfterTheFirstEraBegins() {
    says(
        "/version",
        200,
        "{\"etcdserver\":\"3.7.0\",\"etcdcluster\":\"3.7.0\",\"storage\":\"3.7.0\",\"quorate\":\"0.1.0\"}");
    node.begun = false;
    says(
        "/version",
        200,
        "{\"etcdserver\":\"3.7.0\",\"etcdcluster\":\"not_decided\",\"storage\":\"unknown\",\"quorate\":\"0.1.0\"}");
  }

  @Test
  void metricsListenerServesOnlyHealthAndMetrics() {
    assertThat(toWatch.at("/version")).isNull();
    for (var path : List.of("/metrics", "/health", "/livez", "/readyz", "/readyz/non_learner")) {
      assertThat(toWatch.at(path)).as(path).isNotNull();
    }
    says("/metrics", 200, "metrics");
  }
}
