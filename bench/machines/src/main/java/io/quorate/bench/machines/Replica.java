package io.quorate.bench.machines;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The process of one replica. It answers each line of its standard input with one line, and exits
/// when the input ends.
final class Replica {
  private Replica() {}

  /// Starts the replica, and answers requests until the input ends.
  ///
  /// @param arguments the product, Quorate's protocol, and the components of a [Place]
  public static void main(String[] arguments) {
    var answers = System.out;
    System.setOut(System.err); // keeps libraries' output out of the answers
    try {
      var place =
          new Place(
              Integer.parseInt(arguments[2]),
              Integer.parseInt(arguments[3]),
              Path.of(arguments[4]));
      var counter = Product.valueOf(arguments[0]).start(place, arguments[1]);
      var requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String line; (line = requests.readLine()) != null; ) {
        answers.println(answer(counter, List.of(line.split(" "))));
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      System.getLogger("replica").log(System.Logger.Level.ERROR, "the replica has failed", e);
    }
    Runtime.getRuntime().halt(0);
  }

  private static Object answer(Counter counter, List<String> words) throws InterruptedException {
    return switch (words.getFirst()) {
      case "leads" -> counter.leads();
      case "value" -> counter.value();
      case "load" -> load(counter, Integer.parseInt(words.get(1)), Duration.parse(words.get(2)));
      default -> throw new IllegalArgumentException("unknown request " + words);
    };
  }

  /// Increments the counter for the given time, with one thread that keeps `inFlight` commands in
  /// flight.
  ///
  /// @return the number of answers, and the nanoseconds until the last one
  private static String load(Counter counter, int inFlight, Duration length)
      throws InterruptedException {
    var free = new Semaphore(inFlight);
    var failure = new AtomicReference<@Nullable Throwable>();
    long count = 0;
    long start = System.nanoTime();
    for (; System.nanoTime() - start < length.toNanos() && failure.get() == null; count++) {
      free.acquire();
      var _ =
          counter
              .increment()
              .whenComplete((_, why) -> {
                if (why != null) {
                  failure.set(why);
                }
                free.release();
              });
    }
    free.acquire(inFlight);
    if (failure.get() != null) {
      throw new IllegalStateException("a command has failed", failure.get());
    }
    return count + " " + (System.nanoTime() - start);
  }
}
