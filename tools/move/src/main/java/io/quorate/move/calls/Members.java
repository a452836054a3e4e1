package io.quorate.move.calls;

import io.grpc.MethodDescriptor;
import io.quorate.api.errors.Failure;
import io.quorate.move.ports.Clock;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Url;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/// The members of one side of a move, which is either etcd or Quorate. Work goes to the member that
/// answered most recently, and to the other members if that one fails. So all work must be safe to
/// repeat. Two threads may use this class.
public final class Members implements AutoCloseable {
  /// How long failed work is retried. This time is longer than an election, and the restart of a
  /// member.
  public static final Duration PATIENCE = Duration.ofSeconds(20);

  /// The pause before the next attempt, after a call has failed at all members.
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final Side side;
  private final Map<String, String> headers;
  private final Clock clock;
  private final Changes changes = new Changes(this);
  private volatile List<MemberClient> connections = List.of();
  private volatile int current;
  private volatile long lastOutage;

  /// Whether any member has ever answered. Until then, a failure is more likely a wrong option than
  /// a fault, and is reported at once.
  private volatile boolean hasAnswered;

  /// Creates the clients for the members that the operator has named.
  ///
  /// @param headers the metadata of each call
  Members(Side side, Map<String, String> headers, Clock clock) {
    this.side = side;
    this.headers = headers;
    this.clock = clock;
    useAlso(List.of());
  }

  public Side side() {
    return side;
  }

  /// Sets the discovered members, which are tried after those that the operator has named. They
  /// replace those of the previous call of this method.
  void useAlso(List<Url> found) {
    var before = connections;
    connections =
        Stream.concat(side.settings.urls().stream(), found.stream())
            .distinct()
            .map(url ->
                before.stream()
                    .filter(each -> each.url().equals(url))
                    .findFirst()
                    .orElseGet(() -> side.connect(url, headers)))
            .toList();
    before.stream().filter(each -> !connections.contains(each)).forEach(MemberClient::close);
  }

  public List<String> urls() {
    return connections.stream().map(each -> each.url().toString()).toList();
  }

  List<MemberClient> all() {
    return connections;
  }

  /// The last time, on the monotonic clock, at which a call failed because no member of this side
  /// answered.
  long lastOutage() {
    return lastOutage;
  }

  /// Makes the next call start at a different member.
  public void skip() {
    current = (current + 1) % connections.size();
  }

  public <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    return atOne(member -> member.call(method, request));
  }

  /// Changes users, roles or groups of Quorate, so that the change never takes effect after a later
  /// one. Only one thread may call this method.
  <Q> void change(MethodDescriptor<Q, ?> method, Q request) {
    changes.make(method, request);
  }

  /// Runs a piece of work entirely at one member. If it fails there with a transient error or a
  /// refused login or permission, the whole work is repeated at the next member. Any other failure
  /// is thrown at once.
  public <T> T atOne(Function<MemberClient, T> work) {
    var name = side.isEtcd ? "etcd" : "Quorate";
    for (long start = clock.nanos(); ; clock.sleep(PAUSE)) {
      var all = connections;
      var failures = new ArrayList<MoveException>();
      for (int first = current; failures.size() < all.size(); ) {
        int index = (first + failures.size()) % all.size();
        try {
          var result = work.apply(all.get(index));
          current = index;
          hasAnswered = true;
          return result;
        } catch (MoveException e) {
          if (!e.isTransient() && !refusesLogin(e)) {
            throw e.at(name);
          }
          failures.add(e);
        }
      }
      var worst = mostTelling(failures);
      if (!worst.isAnswer()) {
        lastOutage = clock.nanos();
      }
      hasAnswered |= worst.isAnswer() && !worst.is(Failure.UNKNOWN_METHOD);
      if (!worst.isTransient() || !hasAnswered || clock.hasPassed(PATIENCE, start)) {
        throw worst.at(name);
      }
    }
  }

  /// Whether a member has refused the login. The other members are still tried, because another
  /// cluster may have got the address of a former member.
  private static boolean refusesLogin(MoveException e) {
    return e.is(Failure.AUTH_FAILED, Failure.PERMISSION_DENIED, Failure.USER_EMPTY);
  }

  /// Picks the failure to report. It prefers an answer to silence, and a transient error to a
  /// refused login.
  private static MoveException mostTelling(List<MoveException> failures) {
    return Collections.max(
        failures,
        Comparator.comparing(MoveException::isAnswer)
            .thenComparing(each -> each.isTransient() && !isLasting(each)));
  }

  /// Whether a failure shows that this member will not serve the call any time soon. Such a failure
  /// says little about the other members.
  private static boolean isLasting(MoveException e) {
    return e.is(Failure.NOT_FOR_LEARNER, Failure.UNKNOWN_METHOD);
  }

  @Override
  public void close() {
    connections.forEach(MemberClient::close);
  }
}
