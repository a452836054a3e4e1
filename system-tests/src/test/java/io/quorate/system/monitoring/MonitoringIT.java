package io.quorate.system.monitoring;

import static io.quorate.test.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorate.server.local.NodeProcess;
import io.quorate.server.net.FreePorts;
import io.quorate.server.tls.CertificateDirectory;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.DebianPrograms;
import io.quorate.system.Suite;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The alert rules and the dashboard, with promtool and with a Prometheus that scrapes real nodes.
class MonitoringIT {
  private static final Path ALERTS = Built.ROOT.resolve("packaging/chart/monitoring/alerts.yaml");
  private static final Path DASHBOARD = ALERTS.resolveSibling("dashboard.json");
  private static final Path CASES = Path.of("src/test/resources/monitoring/alerts-test.yaml");

  private final NodeProcess prometheus = new NodeProcess(Path.of("target", "prometheus.log"));
  private int port;
  @TempDir Path directory = Path.of("");

  @AfterEach
  void stop() {
    prometheus.kill();
  }

  private static List<String> matches(String pattern, Path file) throws IOException {
    var found = Pattern.compile(pattern).matcher(Files.readString(file)).results();
    return found.map(each -> each.group(1)).distinct().toList();
  }

  @Test
  @Tag(Suite.MANUAL)
  void eachAlertPassesItsTestAndIsDocumented() throws Exception {
    var promtool = DebianPrograms.find("promtool", "prometheus").toString();
    Cluster.run(List.of(promtool, "check", "rules", ALERTS.toString())).success();
    Cluster.run(List.of(promtool, "test", "rules", CASES.toString())).success();
    var names = matches("- alert: (\\w+)", ALERTS);
    assertThat(matches("- alertname: (\\w+)", CASES)).hasSameElementsAs(names);
    assertThat(matches("\\| `(Quorate\\w+)`", Built.ROOT.resolve("docs/operations/monitoring.md")))
        .hasSameElementsAs(names);
  }

  @Test
  void queriesFindTheMetricsOfRealNodes() throws Exception {
    try (var cluster = Cluster.of(3, "monitoring", certificateFlags())) {
      var targets = new ArrayList<String>();
      for (int node = 1; node <= cluster.size(); node++) {
        targets.add("127.0.0.1:" + FreePorts.next());
        cluster.addFlag(
            node, "--listen-metrics-urls=https://127.0.0.1:0,http://" + targets.getLast());
      }
      cluster.startAll();
      startPrometheus(targets);
      var selectors = matches("(\\w+\\{job=[^}]*})", ALERTS);
      var queries = dashboardQueries();
      assertThat(selectors).hasSizeGreaterThan(10);
      assertThat(queries).hasSizeGreaterThan(20);
      try (var client = cluster.connect()) {
        client.groups().create("blog");
        eventually(() -> {
          client.put("key", "value");
          for (var selector : selectors) {
            assertThat(values(selector)).as(selector).isNotEmpty();
          }
          for (var query : queries) {
            assertThat(values(query)).as(query).anyMatch(Double::isFinite);
          }
        });
      }
      eventually(() -> assertThat(alerts()).doesNotContain("QuorateNodeDown", "QuorateNoQuorum"));

      cluster.kill(2);
      cluster.kill(3);
      eventually(() ->
          assertThat(alerts())
              .contains("QuorateNodeDown", "QuorateMemberUnreachable", "QuorateNoQuorum")
              .doesNotContain("QuorateClusterDown", "QuorateCertificateExpires"));
    }
  }

  /// A node reports the expiry of a certificate only if it has an https URL.
  private String[] certificateFlags() throws IOException {
    var certs = CertificateDirectory.open(directory.resolve("certs"));
    certs.addNode("node", List.of(), Instant.now().plus(Duration.ofDays(365)));
    return new String[] {
      "--cert-file=" + certs.certificate("node"), "--key-file=" + certs.key("node")
    };
  }

  private void startPrometheus(List<String> targets) throws IOException {
    var config =
        """
        global: {scrape_interval: 1s, evaluation_interval: 1s}
        rule_files: ["%s"]
        scrape_configs: [{job_name: quorate, static_configs: [{targets: ["%s"]}]}]
        """
            .formatted(ALERTS, String.join("\", \"", targets));
    port = FreePorts.next();
    prometheus.start(
        List.of(DebianPrograms.find("prometheus", "prometheus").toString()),
        List.of(
            "--config.file=" + Files.writeString(directory.resolve("prometheus.yaml"), config),
            "--storage.tsdb.path=" + directory.resolve("data"),
            "--web.listen-address=127.0.0.1:" + port));
  }

  /// The queries of all panels and variables, with the values that Grafana would insert.
  private static List<String> dashboardQueries() throws IOException {
    var queries = new ArrayList<String>();
    var dashboard = JsonParser.parseString(Files.readString(DASHBOARD)).getAsJsonObject();
    for (var panel : objects(dashboard, "panels")) {
      if (!panel.get("type").getAsString().equals("row")) {
        objects(panel, "targets").forEach(target -> queries.add(target.get("expr").getAsString()));
      }
    }
    for (var variable : objects(dashboard.getAsJsonObject("templating"), "list")) {
      if (variable.get("type").getAsString().equals("query")) {
        var query = variable.get("query").getAsString();
        queries.add(query.replaceFirst("label_values\\((.*), (\\w+)\\)", "count by ($2) ($1)"));
      }
    }
    return queries.stream()
        .map(each ->
            each.replace("$job", "quorate")
                .replace("$instance", ".*")
                .replace("$__rate_interval", "1m"))
        .toList();
  }

  private static List<JsonObject> objects(JsonObject parent, String field) {
    return parent.getAsJsonArray(field).asList().stream()
        .map(JsonElement::getAsJsonObject)
        .toList();
  }

  private List<JsonObject> query(String query) throws IOException {
    var url =
        "http://127.0.0.1:%s/api/v1/query?query=%s"
            .formatted(port, URLEncoder.encode(query, UTF_8));
    try (var page = URI.create(url).toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
      var answer = JsonParser.parseString(new String(page.readAllBytes(), UTF_8));
      return objects(answer.getAsJsonObject().getAsJsonObject("data"), "result");
    }
  }

  private List<Double> values(String query) throws IOException {
    return query(query).stream()
        .map(series -> series.getAsJsonArray("value").get(1).getAsString())
        .map(text -> Double.valueOf(text.replace("Inf", "Infinity")))
        .toList();
  }

  /// The alerts whose condition holds. They would fire after their waiting time.
  private List<String> alerts() throws IOException {
    return query("ALERTS").stream()
        .map(series -> series.getAsJsonObject("metric").get("alertname").getAsString())
        .toList();
  }

  private static void eventually(ThrowingRunnable check) {
    Awaitility.await()
        .atMost(PATIENCE.multipliedBy(2))
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(check);
  }
}
