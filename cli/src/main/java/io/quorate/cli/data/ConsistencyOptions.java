package io.quorate.cli.data;

import io.quorate.cli.options.Seconds;
import io.quorate.client.Consistency;
import io.quorate.client.Found;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The consistency level of a read.
final class ConsistencyOptions {
  private static final String BOUNDED = "bounded";

  @Option(
      names = "--consistency",
      paramLabel = "LEVEL",
      description =
          "linearizable, sequential, bounded or eventual; also l and s as in etcdctl (default:"
              + " linearizable).")
  String level = "";

  @Option(
      names = "--max-staleness",
      paramLabel = "SECONDS",
      description = "Maximum age of the state that is read, for the level bounded.")
  @Nullable Double maxStaleness;

  @Option(
      names = "--min-revision",
      paramLabel = "REVISION",
      description =
          "Wait until the node has this revision, for example the revision of an earlier write.")
  long minRevision;

  /// Runs a query at the consistency level that the options choose.
  Found get(QuorateClient client, Query query) throws IOException {
    try {
      return applyTo(client).get(query);
    } catch (QuorateException e) {
      if (minRevision > 0 && e.code().equals("DEADLINE_EXCEEDED")) {
        throw new IOException(
            "no node had revision %s in time: --min-revision may be too high"
                .formatted(minRevision),
            e);
      }
      throw e;
    }
  }

  boolean isChosen() {
    return !level.isEmpty() || maxStaleness != null || minRevision != 0;
  }

  private QuorateClient applyTo(QuorateClient client) {
    return isChosen() ? client.reading(consistency().atLeast(minRevision)) : client;
  }

  private Consistency consistency() {
    var name = level.toLowerCase(Locale.ROOT);
    var staleness = maxStaleness;
    if (staleness != null) {
      Seconds.check("--max-staleness", staleness, 0);
      if (!name.isEmpty() && !name.equals(BOUNDED)) {
        throw new UsageException(
            "--max-staleness cannot be used with --consistency %s, only with bounded"
                .formatted(level));
      }
      return Consistency.maxStaleness(Duration.ofMillis((long) (1_000 * staleness)));
    }
    return switch (name) {
      case "", "l", "linearizable" -> Consistency.linearizable();
      case "sequential" -> Consistency.sequential();
      case BOUNDED ->
          throw new UsageException("--consistency bounded needs --max-staleness SECONDS");
      case "s", "eventual" -> Consistency.eventual();
      default ->
          throw new UsageException(
              "--consistency must be linearizable, sequential, bounded or eventual, not \"%s\""
                  .formatted(level));
    };
  }
}
