package io.quorate.server.http;

import com.google.common.primitives.Ints;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.api.errors.WriteLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// `/livez` and `/readyz`: named checks, each with a path of its own (etcd-H3, H4).
final class ReadyPages {
  private interface Check {
    /// Runs this health check, and reports null for success or else an error message.
    void run(Health.Result result);
  }

  // The names of the `/readyz` checks that run only if the query names them. Earlier versions
  // ignore these names.
  private static final String ROLLOUT = "rollout";
  private static final String NODES = "nodes";

  private record Finding(String name, @Nullable String error) {}

  private final Map<String, Check> alive = new LinkedHashMap<>();
  private final Map<String, Check> ready = new LinkedHashMap<>();

  /// The latest run of each shared check. It completes with the error message, if any.
  private final Map<String, CompletableFuture<Optional<String>>> latestRuns = new HashMap<>();

  private final Health health;
  private final HealthCounts counts;

  ReadyPages(Health health, HealthCounts counts) {
    this.health = health;
    this.counts = counts;
    Check undamaged =
        result -> {
          var out = health.outOfService();
          boolean corrupt = health.alarms().contains(Health.CORRUPT);
          result.onResult(out == null && corrupt ? "alarm activated: " + Health.CORRUPT : out);
        };
    Check local = result -> health.read(false, result);
    alive.put("serializable_read", local);
    ready.put("data_corruption", undamaged);
    ready.put("serializable_read", local);
    ready.put("linearizable_read", result -> health.read(true, result));
    ready.put("non_learner", result -> result.onResult(whyNoVoter(health)));
  }

  /// The reason why this node is not a full voter, or null. A rollout must not stop the next node
  /// before a new node votes in all its groups.
  private static @Nullable String whyNoVoter(Health health) {
    if (health.lacksVotes()) {
      return "this node does not vote in all groups";
    }
    return health.isLearner() ? "not supported for learner" : null;
  }

  void addTo(Map<String, HttpPages.Page> pages) {
    add("livez", alive, pages);
    pages.put("/livez", (query, reader) -> show("livez", alive, query, reader));
    add("readyz", ready, pages);
    pages.put("/readyz", (query, reader) -> show("readyz", readyChecks(query), query, reader));
  }

  private Map<String, Check> readyChecks(Map<String, List<String>> query) {
    var checks = new LinkedHashMap<>(ready);
    if (query.containsKey(ROLLOUT)) {
      checks.put(ROLLOUT, shared(ROLLOUT, health::checkRollout));
    }
    for (var nodes : query.getOrDefault(NODES, List.of())) {
      checks.put(NODES, sizeCheck(Ints.tryParse(nodes)));
    }
    return checks;
  }

  private Check sizeCheck(@Nullable Integer nodes) {
    if (nodes == null || nodes < 0 || nodes > WriteLimits.MAX_NODES) {
      return result ->
          result.onResult(
              "give a number up to %s, as in /readyz?nodes=3".formatted(WriteLimits.MAX_NODES));
    }
    return shared(NODES + nodes, result -> health.checkSize(nodes, result));
  }

  /// Wraps a check so that a request waits for the result of a run that is already under way,
  /// instead of starting another. These checks make all nodes examine all their groups, so a client
  /// with many connections could otherwise keep the whole cluster busy.
  private Check shared(String key, Check check) {
    return result -> {
      var run = latestRuns.get(key);
      // If the node is out of service, the check is started again even while an earlier run is
      // under way, because that run may never end.
      if (run == null || run.isDone() || health.outOfService() != null) {
        var started = new CompletableFuture<Optional<String>>();
        check.run(error -> started.complete(Optional.ofNullable(error)));
        latestRuns.put(key, started);
        run = started;
      }
      var _ = run.thenAccept(error -> result.onResult(error.orElse(null)));
    };
  }

  /// Adds a page at `/PAGE/NAME` for each of the given health checks.
  private void add(String page, Map<String, Check> checks, Map<String, HttpPages.Page> pages) {
    checks.forEach((name, check) -> {
      counts.known(page, name);
      pages.put(
          "/" + page + "/" + name,
          (query, reader) -> show(page, Map.of(name, check), query, reader));
    });
  }

  private void show(
      String page,
      Map<String, Check> checks,
      Map<String, List<String>> query,
      HttpPages.Reader reader) {
    var selected = new LinkedHashMap<>(checks);
    selected.keySet().removeAll(query.getOrDefault("exclude", List.of()));
    boolean verbose = query.containsKey("verbose");
    runNext(
        selected.entrySet().iterator(),
        new ArrayList<>(),
        reader,
        results -> {
          results.forEach(result -> counts.check(page, result.name, result.error == null));
          reader.answer(answer(results, verbose));
        });
  }

  /// Runs the checks sequentially. A check may answer at once or later.
  private static void runNext(
      Iterator<Map.Entry<String, Check>> selected,
      List<Finding> results,
      HttpPages.Reader reader,
      Consumer<List<Finding>> done) {
    if (!selected.hasNext()) {
      done.accept(results);
      return;
    }
    var next = selected.next();
    if (next.getKey().equals(ROLLOUT) && results.stream().anyMatch(each -> each.error != null)) {
      // The check whether a rolling restart may continue (the rollout check) is skipped if another
      // check has failed. Once the rollout check has passed it always passes, so it must not pass
      // while the node has no quorum.
      runNext(selected, results, reader, done);
      return;
    }
    next.getValue()
        .run(error ->
            reader.take(() -> {
              results.add(new Finding(next.getKey(), error));
              runNext(selected, results, reader, done);
            }));
  }

  private static HttpPages.Answer answer(List<Finding> results, boolean verbose) {
    boolean good = results.stream().allMatch(result -> result.error == null);
    var text = new StringBuilder();
    if (!good || verbose) {
      for (var result : results) {
        text.append(
            result.error == null
                ? "[+]%s ok\n".formatted(result.name)
                : "[-]%s failed: %s\n".formatted(result.name, result.error));
      }
    }
    if (good) {
      text.append("ok\n");
    }
    return new HttpPages.Answer(
        good ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
        HttpPages.TEXT,
        text.toString());
  }
}
