package io.quorate.cli.data;

import com.google.gson.JsonObject;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.cli.process.StopLatch;
import io.quorate.client.Event;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Watch;
import io.quorate.client.WatchListener;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "watch",
    description = {
      "Prints the changes of one or more keys until interrupted.",
      "Reconnects when a node fails, without missing a change."
    },
    exitCodeList = {
      "0:interrupted, or the reader of stdout has gone",
      "1:failed, for example because the revision is compacted",
      "2:wrong usage"
    })
public final class WatchCommand extends ClusterCommand {
  @Mixin KeyRangeOptions keys = new KeyRangeOptions();

  @Option(
      names = "--rev",
      paramLabel = "REVISION",
      description = "The first revision to print (default: changes from now on).")
  long revision;

  @Option(names = "--prev-kv", description = "Print the previous value.")
  boolean previous;

  enum Kind {
    PUT,
    DELETE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Option(
      names = "--filter",
      paramLabel = "KIND",
      description = "Omit these changes: ${COMPLETION-CANDIDATES}.")
  @Nullable Kind omitted;

  @Option(
      names = "--progress",
      description = "Print the revision up to which all changes are reported, now and while idle.")
  boolean progress;

  @Override
  public Integer call() throws Exception {
    try (var client = cluster.connect()) {
      return follow(client);
    }
  }

  private int follow(QuorateClient client) throws InterruptedException {
    var latch = new StopLatch();
    var watch =
        Watch.of(keys.range())
            .from(revision)
            .previous(previous)
            .puts(omitted != Kind.PUT)
            .deletions(omitted != Kind.DELETE)
            .progress(progress);
    try (var watcher = client.watch(watch, new Printer(latch))) {
      if (progress) {
        watcher.requestProgress();
      }
      return latch.await();
    }
  }

  private final class Printer implements WatchListener {
    private final StopLatch latch;

    Printer(StopLatch latch) {
      this.latch = latch;
    }

    @Override
    public void onBegin(long from) {
      if (output.isJson()) {
        output.json(object("begin", from));
      } else {
        output.note("watching from revision " + from);
      }
    }

    @Override
    public void onEvents(List<Event> events) {
      events.forEach(event -> {
        if (output.isJson()) {
          output.json(json(event));
        } else {
          output.line(text(event));
        }
      });
      if (output.isClosed()) {
        latch.stop();
      }
    }

    @Override
    public void onProgress(long upTo) {
      output.result(object("progress", upTo), line("PROGRESS", upTo));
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

  private static String line(String kind, long at) {
    return String.format(Locale.ROOT, "%-8s  %8d", kind, at);
  }

  static String text(Event event) {
    var kv = event.keyValue();
    var line =
        new StringBuilder(line(event.kind().name(), kv.modRevision()))
            .append("  ")
            .append(Text.cell(kv.key()));
    if (event.kind() == Event.Kind.PUT) {
      line.append("  ").append(Text.cell(kv.value()));
    }
    var before = event.previous();
    if (before != null) {
      line.append("  (before: ").append(Text.cell(before.value())).append(')');
    }
    return line.toString();
  }

  private static JsonObject object(String type, long revision) {
    return Json.object("type", type, "revision", revision);
  }

  static JsonObject json(Event event) {
    boolean isPut = event.kind() == Event.Kind.PUT;
    var object = object(isPut ? "put" : "delete", event.keyValue().modRevision());
    if (isPut) {
      object.add("keyValue", Json.of(event.keyValue()));
    } else {
      Json.put(object, "key", event.keyValue().key());
    }
    var before = event.previous();
    if (before != null) {
      object.add("previous", Json.of(before));
    }
    return object;
  }
}
