package io.quorate.cli.admin.move;

import io.grpc.MethodDescriptor;
import io.quorate.cli.options.Access;
import io.quorate.client.shell.Addresses;
import io.quorate.server.config.UsageException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// The given endpoints of one side. Work goes to the member that has answered last, and to the
/// others if it fails. So all work must be safe to repeat.
final class Members implements AutoCloseable {
  /// Outlasts an election, and the restart of a member.
  static final Duration PATIENCE = Duration.ofSeconds(20);

  /// The pause after all members have failed.
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final String side;
  private final List<Connection> connections;
  private volatile int current;

  /// Until then, a failure is more likely a wrong option than a fault, and is reported at once.
  private volatile boolean hasAnswered;

  /// @param side its name in messages
  Members(String side, Access access, Map<String, String> headers) {
    this.side = side;
    this.connections =
        urls(access).stream().map(url -> new Connection(url, access, headers)).toList();
  }

  private static List<String> urls(Access access) {
    try {
      return Addresses.parse(access.endpoints(), access.tls().areGiven()).stream()
          .map(address -> address.startsWith("https://") ? address : "http://" + address)
          .toList();
    } catch (IllegalArgumentException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }

  List<String> urls() {
    return connections.stream().map(Connection::url).toList();
  }

  List<Connection> all() {
    return connections;
  }

  <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    return atOne(member -> member.call(method, request));
  }

  /// Does all of some work at one member.
  <T> T atOne(Function<Connection, T> work) {
    long start = System.nanoTime();
    for (int attempt = 1; ; attempt++) {
      int index = current;
      try {
        var result = work.apply(connections.get(index));
        hasAnswered = true;
        return result;
      } catch (MoveException e) {
        if (!e.isTransient() || Thread.currentThread().isInterrupted()) {
          throw e.at(side);
        }
        current = (index + 1) % connections.size();
        hasAnswered |= e.isAnswer();
        if (attempt % connections.size() == 0) {
          if (!hasAnswered || System.nanoTime() - start > PATIENCE.toNanos()) {
            throw e.at(side);
          }
          MoveException.sleep(PAUSE);
        }
      }
    }
  }

  @Override
  public void close() {
    connections.forEach(Connection::close);
  }
}
