package io.quorate.simulation.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The history of the clients' key-value requests and their responses, with the true time of each.
public final class KvHistory {
  static final long NEVER = Long.MAX_VALUE;

  /// One call. Until it is answered or refused, its outcome is unknown: it may take effect at any
  /// time after the call.
  public static final class Call {
    final int number;
    final KvRequest request;

    /// Identifies which process of the node received the call. Each restart after a crash gives a
    /// new number.
    final int run;

    final long call;
    private long end = NEVER;
    private @Nullable KvAnswer answer;
    private boolean refused;
    private boolean isForwarded;
    private AlarmHistory.@Nullable Kind refusedFor;

    private Call(int number, KvRequest request, int life, long call) {
      this.number = number;
      this.request = request;
      this.run = life;
      this.call = call;
    }

    public void onAnswer(long time, KvAnswer what) {
      end = time;
      answer = what;
    }

    /// Records that the call was forwarded, so that the replica of another node has given the
    /// answer.
    public void onForwarded() {
      isForwarded = true;
    }

    boolean isForwarded() {
      return isForwarded;
    }

    /// Records that the call was refused, which means that it never takes effect.
    ///
    /// @param alarm the alarm that caused the refusal, or null
    public void onRefusal(long time, AlarmHistory.@Nullable Kind alarm) {
      end = time;
      refused = true;
      refusedFor = alarm;
    }

    long end() {
      return end;
    }

    @Nullable KvAnswer answer() {
      return answer;
    }

    boolean isRefused() {
      return refused;
    }

    /// The alarm that caused the refusal, or null.
    AlarmHistory.@Nullable Kind refusedFor() {
      return refusedFor;
    }

    /// Whether the call is a write of unknown outcome.
    boolean isUnknownWrite() {
      return answer == null && !refused && request.mayWrite();
    }

    @Override
    public String toString() {
      return "call %s at %s-%s of life %s: %s → %s"
          .formatted(
              number,
              call,
              end == NEVER ? "" : Long.toString(end),
              run,
              request,
              refused ? "refused" : answer)
          .replaceAll("x{8,}", "x…");
    }
  }

  private final List<Call> calls = new ArrayList<>();
  private final List<Long> others = new ArrayList<>();
  private final Set<String> otherKeys = new TreeSet<>();

  /// Records that a call begins, and returns it.
  public Call begin(long time, int life, KvRequest request) {
    var call = new Call(calls.size(), request, life, time);
    calls.add(call);
    return call;
  }

  /// Declares that clients outside this history may write `key` up to `times` times, from the given
  /// time on. No recorded call uses that key.
  public void mayBeWritten(String key, int times, long time) {
    otherKeys.add(key);
    for (int i = 0; i < times; i++) {
      others.add(time);
    }
  }

  boolean isWrittenByOthers(String key) {
    return otherKeys.contains(key);
  }

  List<Long> others() {
    return others;
  }

  public List<Call> calls() {
    return calls;
  }

  public int answeredCount() {
    return (int) calls.stream().filter(call -> call.answer != null).count();
  }

  public int unknownCount() {
    return (int) calls.stream().filter(Call::isUnknownWrite).count();
  }
}
