package io.quorate.server.http;

import com.google.common.base.Suppliers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// The page `/metrics`. The requests of one iteration of the node loop share one text, because
/// writing the metrics of many groups takes the loop milliseconds. Otherwise a client with many
/// connections could keep the loop from its sockets for seconds.
final class MetricsPage implements HttpPages.Page {
  private static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private final Supplier<String> metrics;
  private final Executor nextIteration;
  private final List<HttpPages.Reader> waiting = new ArrayList<>();

  MetricsPage(Supplier<String> metrics, Executor nextIteration) {
    this.metrics = metrics;
    this.nextIteration = nextIteration;
  }

  @Override
  public void show(Map<String, List<String>> query, HttpPages.Reader reader) {
    waiting.add(reader);
    if (waiting.size() == 1) {
      nextIteration.execute(this::answerAll);
    }
  }

  private void answerAll() {
    var readers = List.copyOf(waiting);
    waiting.clear();
    // The metrics text is produced inside `reader.take`, so that an exception fails only the
    // waiting requests and not the node.
    var answer = Suppliers.memoize(() -> HttpPages.Answer.ok(TYPE, metrics.get()));
    for (var reader : readers) {
      reader.take(() -> reader.answer(answer.get()));
    }
  }
}
