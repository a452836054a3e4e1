package io.quorate.system.pages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.system.Cluster;
import io.quorate.system.Homes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// An operator finds a tenant's load with `quorate top` and the console, and limits it.
class TopIT {
  private final AtomicBoolean isOver = new AtomicBoolean();

  private Thread write(QuorateClient client, String key) {
    return Thread.ofPlatform()
        .daemon()
        .start(() -> {
          while (!isOver.get()) {
            try {
              client.put(key, "x".repeat(500));
            } catch (QuorateException e) {
              // A refusal is part of the load.
            }
          }
        });
  }

  private static Cluster.Ran run(Cluster cluster, String user, String command) throws Exception {
    var words = new ArrayList<>(List.of(command.split(" ")));
    words.add("--user=%s:%s".formatted(user, Homes.PASSWORD));
    return cluster.command(words.toArray(String[]::new));
  }

  @Test
  void rootSeesAndLimitsALoadAndAnOwnerSeesOnlyItsOwn() throws Exception {
    try (var cluster = Cluster.of(1, "top", "--bcrypt-cost=4").startAll()) {
      Homes.create(cluster, "ann", "bob");
      var set = run(cluster, "root", "group set home-ann --max-calls 20 --max-write-bytes 1MiB");
      set.success();
      assertThat(set.err()).contains("20 calls/s, 1.0 MiB/s of writes");
      run(cluster, "root", "group set home-bob --max-calls 10").success();

      try (var ann = Homes.connect(cluster, "ann");
          var bob = Homes.connect(cluster, "bob")) {
        var writers = List.of(write(ann, "<b>\u001b[2J/x"), write(bob, "payroll/x"));
        var table = run(cluster, "root", "top").success();
        assertThat(table)
            .containsPattern(
                "(?m)^ *([1-3]?[1-9]|[1-4][01]) .*home-ann +ann$") // the rate, plus saved credit
            .contains("127.0.0.1", "payroll/", "<b>")
            .doesNotContain("\u001b");
        assertThat(run(cluster, "ann", "top -o json").success())
            .contains("\"user\":\"ann\"")
            .doesNotContain("bob", "payroll");
        assertThat(run(cluster, "ann", "top --group home-bob").err()).contains("denied");
        lookAtTheConsole(cluster);
        isOver.set(true);
        for (var writer : writers) {
          writer.join();
        }
      } finally {
        isOver.set(true);
      }
      assertThat(run(cluster, "root", "group set home-ann --max-write-bytes 0").exit())
          .isEqualTo(2);
      run(cluster, "root", "group set home-ann --max-calls none --max-write-bytes none").success();
      assertThat(run(cluster, "root", "group list").success())
          .contains("10 calls/s")
          .doesNotContain("20 calls/s", "of writes");
    }
  }

  private static void lookAtTheConsole(Cluster cluster) throws Exception {
    try (var browser = Browser.start()) {
      var page = new ConsolePage(browser, "http://" + cluster.endpoint(1));
      page.open("load");
      browser.type("#name", "root");
      browser.type("#password", Homes.PASSWORD);
      browser.press("Enter");
      page.awaitRow("#load-prefix", "<b>\\x1b[2J/", "home-ann");
      page.awaitRow("#load-user", "bob", "home-bob");
      page.looksRight("load");
      assertThat(browser.problems()).isEmpty();
    }
  }
}
