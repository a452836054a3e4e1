package io.quorate.system.commands;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonParser;
import io.quorate.cli.compare.Choice;
import io.quorate.cli.compare.Recommendation;
import io.quorate.client.QuorateClient;
import io.quorate.simulation.experiment.ReadOption;
import io.quorate.system.Cluster;
import io.quorate.system.PrivateNetwork;
import io.quorate.system.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Follows the recommendation of `quorate compare` with real processes over distant links. [#main]
/// runs on the private network.
class RecommendationIT {
  private static final List<String> REGIONS = List.of("eu", "us-east", "asia");
  private static final int CALLS = 7;

  /// How much slower than predicted a call may be, because disks and processing add to the
  /// simulated time. This margin and the one for faster calls are together less than the 20 ms by
  /// which the round trips differ, so a call that takes another route fails the test.
  private static final double MAX_SLOWER_MILLIS = 14;

  private static final double MAX_FASTER_MILLIS = 5;

  @Test
  void realGroupsTakeThePredictedTimes(@TempDir Path directory) throws Exception {
    var json = directory.resolve("figures.json");
    var compare =
        Cluster.quorate(
            "compare",
            "--simulated-only",
            "--nodes=3",
            "--seeds=1",
            "--round-trips=us-east:asia=70,eu:us-east=30,asia:eu=50",
            "--clients=us-east=70,asia=30",
            "--writes=5",
            "--output=" + directory.resolve("page.html"),
            "--json=" + json);
    var out = Cluster.run(new ProcessBuilder(compare), Duration.ofMinutes(5)).success();
    var best = choices(json).getFirst();
    assertThat(best.reads()).isEqualTo(ReadOption.LOCAL);
    assertThat(out.lines().map(String::strip)).containsSequence(best.commands());

    var ran = PrivateNetwork.run(Duration.ofMinutes(8), RecommendationIT.class, json.toString());
    assertThat(ran.exit()).as("%s%s", ran.out(), ran.err()).isZero();
    System.out.print(ran.out());
  }

  private static List<Choice> choices(Path json) throws Exception {
    var figures = JsonParser.parseString(Files.readString(json)).getAsJsonObject();
    return new Gson().fromJson(figures.get("recommendation"), Recommendation.class).choices();
  }

  public static void main(String[] arguments) {
    try {
      PrivateNetwork.spreadOverRegions();
      follow(choices(Path.of(arguments[0])));
      System.exit(0);
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      System.exit(1); // clients may still be running
    }
  }

  /// Creates the recommended group, and then the best ones that need a second command.
  private static void follow(List<Choice> choices) throws Exception {
    try (var cluster = Cluster.of(3, "recommendation", Suite.DEFAULT_TIMEOUT)) {
      for (int node = 1; node <= 3; node++) {
        cluster.addFlag(node, "--zone=" + REGIONS.get(node - 1));
      }
      cluster.onPrivateNetwork().startAll();
      for (var reads : List.of(ReadOption.LOCAL, ReadOption.LEASE, ReadOption.LEADERLESS)) {
        var choice = choices.stream().filter(each -> each.reads() == reads).findFirst().get();
        for (var command : choice.commands()) {
          System.out.println(command);
          cluster.command(command.substring("quorate ".length()).split(" ", -1)).success();
        }
        choice.times().forEach(times -> awaitTimes(cluster, times));
        cluster.command("group", "delete", "app").success();
      }
    }
  }

  /// Waits until reads and writes take the predicted times. It measures repeatedly, because the
  /// leader may not be in its zone yet, and other work on the host may interfere.
  private static void awaitTimes(Cluster cluster, Choice.Times predicted) {
    var endpoint = cluster.endpoint(1 + REGIONS.indexOf(predicted.region()));
    try (var node = QuorateClient.connect(endpoint).within(PATIENCE)) {
      var group = node.inGroup("app");
      Awaitility.await()
          .atMost(PATIENCE)
          .pollInSameThread()
          .untilAsserted(() -> {
            double write = medianMillis(() -> group.put("key", "value"));
            double read = medianMillis(() -> group.get("key"));
            System.out.printf("%s: real read %.1f, write %.1f%n", predicted, read, write);
            assertThat(List.of(read - predicted.read(), write - predicted.write()))
                .allMatch(more -> more >= -MAX_FASTER_MILLIS && more <= MAX_SLOWER_MILLIS);
          });
    }
  }

  private static double medianMillis(Runnable call) {
    var millis = new double[CALLS];
    for (int i = 0; i < CALLS; i++) {
      long start = System.nanoTime();
      call.run();
      millis[i] = (System.nanoTime() - start) / 1e6;
    }
    Arrays.sort(millis);
    return millis[CALLS / 2];
  }
}
