package io.quorate.services.auth;

import io.quorate.api.errors.Failure;
import io.quorate.node.Scheduler;
import io.quorate.node.requests.CallFailure;
import io.quorate.services.rpc.Credentials;
import io.quorate.services.rpc.Rpc;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.function.Consumer;

/// Slows down the guessing of passwords, without locking a user out.
///
/// The attempts of a [Source] are spaced by a delay that grows until one of them succeeds. Other
/// sources are not affected. An attacker may also share the source of the real user, as behind a
/// proxy. So if a source has ever logged in, each of its attempts waits only for its own delay, and
/// does not queue behind other attempts.
final class LoginDelays {
  /// The maximum number of sources that are remembered. It applies separately to sources with
  /// attempts and to sources with a successful login.
  static final int MAX_SOURCES = 10_000;

  private static final int FREE_ATTEMPTS = 3;

  /// The longest delay of a login attempt. It is only a second, because `etcdctl` gives a login
  /// only two seconds.
  private static final long LONGEST_NANOS = 1_000_000_000;

  private static final int DOUBLINGS = 3;
  private static final long FORGET_NANOS = 15 * 60 * 1_000_000_000L;
  private static final int MAX_WAITING = 256;
  private static final long MAX_WAIT_NANOS = 10 * LONGEST_NANOS;
  private static final int MAX_NAME_LENGTH = 64;

  /// The origin of login attempts, together with the user name that they try.
  ///
  /// @param name the beginning of the user name, followed by the hash code of the whole name
  /// @param certificate the hash code of the common name
  record Source(String name, String address, int certificate) {
    static Source of(String name, Credentials credentials) {
      return new Source(
          name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)) + name.hashCode(),
          credentials.address(),
          Objects.hash(credentials.commonName(), credentials.tenantUser()));
    }
  }

  private record Attempt(Rpc.Reply reply, Runnable check, long arrival) {}

  /// The login attempts of one [Source] since its last successful login.
  private static final class History {
    final ArrayDeque<Attempt> waiting = new ArrayDeque<>(0);
    long begun;
    long failed;
    long lastAt;
  }

  private final Scheduler node;
  private final Consumer<String> log;

  // In both collections, the least recently used source comes first.
  private final LinkedHashMap<Source, History> histories = new LinkedHashMap<>();
  private final LinkedHashSet<Source> successful = new LinkedHashSet<>();

  private long failures;

  LoginDelays(Scheduler node, Consumer<String> log) {
    this.node = node;
    this.log = log;
  }

  long failures() {
    return failures;
  }

  private static long delayAfter(long attempts) {
    return attempts < FREE_ATTEMPTS
        ? 0
        : LONGEST_NANOS >> Math.max(0, FREE_ATTEMPTS + DOUBLINGS - attempts);
  }

  private History historyOf(Source source) {
    var history = histories.get(source);

    if (history == null || node.now() - history.lastAt > FORGET_NANOS) {
      history = new History();
      history.lastAt = node.now();
    }
    histories.putLast(source, history);

    if (histories.size() > MAX_SOURCES) {
      histories.pollFirstEntry();
    }
    return history;
  }

  /// Runs the check of a password when its delay is over. The delay comes before the check, because
  /// a guesser would not wait for a late refusal.
  ///
  /// @param reply is failed if too many attempts are waiting, if this attempt's turn does not come
  ///   in time, or if the call is cancelled
  void admit(Source source, Rpc.Reply reply, Runnable check) {
    var history = historyOf(source);
    boolean isKnown = successful.contains(source);
    long delay = isKnown ? delayAfter(history.failed) : delayLeft(history);

    if (delay == 0 && (isKnown || history.waiting.isEmpty())) {
      begin(history, check);
    } else if (isKnown) {
      node.after(delay, () -> begin(history, check));
    } else {
      await(history, new Attempt(reply, check, node.now()));
    }
  }

  private long delayLeft(History history) {
    return Math.max(0, history.lastAt + delayAfter(history.begun) - node.now());
  }

  private void begin(History history, Runnable check) {
    history.begun++;
    history.lastAt = node.now();
    check.run();
  }

  private void await(History history, Attempt attempt) {
    if (history.waiting.isEmpty()) {
      node.after(delayLeft(history), () -> beginNewest(history));
    }
    history.waiting.addLast(attempt);

    if (history.waiting.size() > MAX_WAITING) {
      history.waiting.removeFirst().reply.fail(Failure.TOO_MANY_REQUESTS);
    }
    attempt.reply.whenCancelled(() -> {
      if (history.waiting.remove(attempt)) {
        attempt.reply.fail(CallFailure.STOPPED);
      }
    });
  }

  /// Begins the next waiting login attempt of a source, once its delay is over. The newest attempt
  /// goes first, so that a user need not wait for all guesses of an attacker.
  private void beginNewest(History history) {
    // A timer that was set before a cancellation may fire while the delay is still running. It does
    // nothing, because a newer timer exists then.
    if (!history.waiting.isEmpty() && delayLeft(history) == 0) {
      begin(history, history.waiting.removeLast().check);

      while (!history.waiting.isEmpty()
          && node.now() - history.waiting.getFirst().arrival > MAX_WAIT_NANOS) {
        history.waiting.removeFirst().reply.fail(Failure.TOO_MANY_REQUESTS);
      }
      if (!history.waiting.isEmpty()) {
        node.after(delayLeft(history), () -> beginNewest(history));
      }
    }
  }

  void onFailure(Source source) {
    failures++;

    if (++historyOf(source).failed == FREE_ATTEMPTS + DOUBLINGS) {
      log.accept(
          "%s logins in a row from \"%s\" have failed for one name, so its next ones are delayed: the audit log has the user"
              .formatted(FREE_ATTEMPTS + DOUBLINGS, source.address));
    }
  }

  void onSuccess(Source source) {
    successful.addLast(source);

    if (successful.size() > MAX_SOURCES) {
      successful.removeFirst();
    }
    var history = histories.remove(source);

    while (history != null && !history.waiting.isEmpty()) {
      history.waiting.removeFirst().check.run();
    }
  }
}
