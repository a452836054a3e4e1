package io.quorate.system.backup;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import io.quorate.client.GroupOptions;
import io.quorate.client.Put;
import io.quorate.system.Cluster;
import io.quorate.system.Homes;
import io.quorate.system.Page;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The manual's command joins the audit logs with the archive.
class AuditIT {
  @TempDir Path home;

  /// The groups have one replica each, on different nodes. So some calls are forwarded, and the
  /// transaction has a participant on another node.
  @Test
  void eachChangeInTheArchiveHasItsAuthor() throws Exception {
    var logs = Files.createDirectory(home.resolve("audit"));
    try (var cluster = Cluster.of(2, "audit", "--audit-level=writes", "--bcrypt-cost=4")) {
      for (int node = 1; node <= 2; node++) {
        cluster.addFlag(node, "--audit-log=" + logs.resolve("n" + node));
        cluster.addFlag(node, "--zone=z" + node);
      }
      Homes.create(cluster.startAll());
      try (var root = Homes.connect(cluster, "root")) {
        root.groups().create("orders", "", GroupOptions.NONE.replicas(1).zones("z1"));
        root.groups().create("stock", "", GroupOptions.NONE.replicas(1).zones("z2"));
        var orders = root.inGroup("orders");
        orders.put("other", "");

        try (var backup =
            new RunningBackup(home.resolve("archive"), cluster, "--user=root:" + Homes.PASSWORD)) {
          backup.awaitMark();
          orders.only(0).put("order/numbered", "");
          orders.only(1).writingPlainly().put("order/forwarded", "");
          orders.get("order/numbered");
          orders.delete("order/missing");
          orders.delete("order/numbered");
          root.atomically(transaction -> {
            transaction.in("orders").put("order/both", "");
            transaction.in("stock").put("order/both", "");
            return 0;
          });
          long revoked = orders.leases().grant(Duration.ofMinutes(5)).id();
          orders.put(Put.of("order/revoked", "").lease(revoked));
          orders.leases().revoke(revoked);
          long expiring = orders.leases().grant(Duration.ofSeconds(3)).id();
          orders.put(Put.of("order/expired", "").lease(expiring));
          await().atMost(PATIENCE).until(() -> orders.get("order/expired").isEmpty());
          var lock = orders.lock("door");
          assertThat(lock.tryLock()).isTrue();
          lock.unlock();
          backup.awaitMark();
        }
      }
    }

    var command = Page.SECURITY.block("backup changes").replace("/backups/archive", "archive");
    assertThat(changes(command))
        .containsExactly(
            "order/numbered put root KV/Put",
            "order/forwarded put root KV/Put",
            "order/numbered delete root KV/DeleteRange",
            "order/both put root Transactions/Commit",
            "order/revoked put root KV/Put",
            "order/revoked delete root Lease/LeaseRevoke",
            "order/expired put root KV/Put",
            "order/expired delete  Node/LeaseExpire");
    assertThat(changes(command.replace("=orders", "=stock")))
        .containsExactly("order/both put root Transactions/Commit");
    assertThat(changes(command.replace("order/", "quorate/lock/")))
        .hasSize(2)
        .allMatch(change -> change.contains(" root "));

    var lines = Files.readString(logs.resolve("n1")) + Files.readString(logs.resolve("n2"));
    assertThat(lines)
        .contains("KV/DeleteRange\",\"outcome\":\"OK\"}", "Auth/Authenticate")
        .doesNotContain("KV/Range", "order/");
  }

  private List<String> changes(String command) throws Exception {
    var launcher = "quorate() { %s \"$@\"; }\n".formatted(String.join(" ", Cluster.quorate()));
    var script = launcher + command.replaceAll("archive|audit/", home + "/$0");
    return Cluster.run(List.of("bash", "-e", "-o", "pipefail", "-c", script))
        .success()
        .lines()
        .map(line -> JsonParser.parseString(line).getAsJsonObject())
        .map(change ->
            List.of("key", "type", "user", "call").stream()
                .map(field -> change.has(field) ? change.get(field).getAsString() : "?")
                .map(text -> text.replaceFirst(".*\\.", ""))
                .collect(Collectors.joining(" ")))
        .toList();
  }
}
