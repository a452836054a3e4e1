package io.quorate.cli.data;

import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.options.Seconds;
import io.quorate.cli.output.Json;
import io.quorate.cli.process.StopLatch;
import io.quorate.client.Event;
import io.quorate.client.Feed;
import io.quorate.client.FeedListener;
import io.quorate.client.QuorateException;
import io.quorate.client.ReadVersion;
import io.quorate.server.config.UsageException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "feed",
    description = {
      "Prints the changes of several groups in batches of whole transactions, until interrupted.",
      "Each batch ends with a line END and a read version, from which --after resumes. Ignore the"
          + " changes after the last such line."
    },
    exitCodeList = {
      "0:interrupted, or the reader of stdout has gone",
      "1:failed, for example because the read version is compacted",
      "2:wrong usage"
    })
public final class FeedCommand extends ClusterCommand {
  @Mixin KeyRangeOptions keys = new KeyRangeOptions();

  @Option(
      names = "--groups",
      split = ",",
      paramLabel = "NAME",
      description =
          "Print the changes of these groups from now on (default: the group of --group).")
  List<String> groups = List.of();

  @Option(
      names = "--after",
      paramLabel = "VERSION",
      description = "Print the changes of a read version's groups after that version.")
  @Nullable String after;

  @Option(
      names = "--interval",
      paramLabel = "SECONDS",
      defaultValue = "1",
      description = "The pause between two batches (default: ${DEFAULT-VALUE}).")
  double interval;

  @Option(names = "--prev-kv", description = "Print the previous value.")
  boolean previous;

  @Override
  public Integer call() throws InterruptedException {
    Seconds.check("--interval", interval, 0.01);
    if (after != null && !groups.isEmpty()) {
      throw new UsageException("--after names its groups itself: leave out --groups");
    }
    var given = after == null ? null : ReadVersionCommand.parse("after", after);
    var range = keys.range();
    try (var client = cluster.connect()) {
      var latch = new StopLatch();
      var printer = new Printer(latch);
      var start = given == null ? client.readVersion(groups) : given;
      printer.onBatchEnd(start);
      var feed = Feed.of(range, start).every(Duration.ofMillis((long) (1_000 * interval)));
      try (var _ = client.feed(feed.previous(previous), printer)) {
        return latch.await();
      }
    }
  }

  private final class Printer implements FeedListener {
    private final StopLatch latch;

    Printer(StopLatch latch) {
      this.latch = latch;
    }

    @Override
    public void onEvents(String group, List<Event> events) {
      for (var event : events) {
        var object = WatchCommand.json(event);
        object.addProperty("group", group);
        output.result(object, group + "  " + WatchCommand.text(event));
      }
    }

    @Override
    public void onBatchEnd(ReadVersion version) {
      output.result(
          Json.object("type", "end", "readVersion", version.toString()), "END " + version);
      if (output.isClosed()) {
        latch.stop();
      }
    }

    @Override
    public void onInterruption(QuorateException failure) {
      output.note(failure.getMessage() + "; reconnecting");
    }

    @Override
    public void onEnd(QuorateException failure) {
      latch.fail(failure);
    }
  }
}
