package io.quorate.simulation.history;

import io.quorate.simulation.history.KvAnswer.OfDelete;
import io.quorate.simulation.history.KvAnswer.OfPut;
import io.quorate.simulation.history.KvAnswer.OfRange;
import io.quorate.simulation.history.KvHistory.Call;
import io.quorate.simulation.history.KvRequest.Found;
import io.quorate.simulation.history.KvRequest.Put;
import io.quorate.simulation.history.KvRequest.Range;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The effect of a call on one key, as an operation on a register. It does not use revisions.
///
/// @param end [KvHistory#NEVER] if the outcome is unknown; then the operation may never happen
/// @param sees the value that the register held, or null if unknown
/// @param seesNot a value that the register did not hold, or null if unknown
/// @param writes the new value, or null if unchanged
public record RegisterOp(
    Call by,
    long call,
    long end,
    @Nullable String sees,
    @Nullable String seesNot,
    @Nullable String writes) {
  /// The content of an empty register. No client writes it.
  static final String NOTHING = "";

  boolean isOptional() {
    return end == KvHistory.NEVER;
  }

  /// Whether the operation shows what the register held.
  boolean observes() {
    return sees != null || seesNot != null;
  }

  RegisterOp endingAt(long time) {
    return new RegisterOp(by, call, time, sees, seesNot, writes);
  }

  boolean fits(String value) {
    return (sees == null || sees.equals(value)) && (seesNot == null || !seesNot.equals(value));
  }

  /// The operations on a key in the order of their calls.
  ///
  /// @return null if a call writes the key in a transaction with others, or is no register
  ///   operation
  public static @Nullable List<RegisterOp> on(String key, List<Call> calls) {
    var ops = new ArrayList<RegisterOp>();
    for (var call : calls) {
      if (call.isRefused() || !touches(call, key)) {
        continue;
      }
      if (call.request.mayWrite()) {
        if (!isSingle(call.request, key)) {
          return null;
        }
        ops.add(writing(call));
      } else if (!call.request.mayBeStale()) {
        var op = reading(call, key);
        if (op != null) {
          ops.add(op);
        }
      }
    }
    return ops;
  }

  private static boolean touches(Call call, String key) {
    return call.request.steps().anyMatch(step -> step.keys().contains(key));
  }

  /// Whether a request is an operation on the register of one key: a put, a deletion, or a
  /// conditional put that reads the key if its condition fails.
  private static boolean isSingle(KvRequest request, String key) {
    return request.steps().allMatch(step -> step.keys().isOne() && step.keys().contains(key))
        && request.conditions().stream().allMatch(condition -> condition.key().equals(key))
        && request.conditions().size() <= 1
        && request.success().size() == 1
        && (request.conditions().isEmpty() || request.success().getFirst() instanceof Put)
        && request.failure().stream().allMatch(step -> step instanceof Range)
        && request.failure().size() <= 1;
  }

  private static RegisterOp writing(Call call) {
    var step = call.request.success().getFirst();
    String writes = step instanceof Put put ? put.value() : NOTHING;
    String expected =
        call.request.conditions().isEmpty()
            ? null
            : text(call.request.conditions().getFirst().expected());
    var answer = call.answer();
    if (answer == null) {
      return new RegisterOp(call, call.call, KvHistory.NEVER, expected, null, writes);
    }
    var result = answer.results().isEmpty() ? null : answer.results().getFirst();
    if (!answer.succeeded()) {
      String sees = result instanceof OfRange range ? found(range) : null;
      return new RegisterOp(call, call.call, call.end(), sees, expected, null);
    }
    if (result instanceof OfDelete(long count, var previous)) {
      if (count == 0) {
        return new RegisterOp(call, call.call, call.end(), NOTHING, null, null);
      }
      String sees = previous == null ? null : text(previous.getFirst());
      return new RegisterOp(call, call.call, call.end(), sees, NOTHING, NOTHING);
    }
    boolean tells = expected == null && step instanceof Put put && put.previous();
    String sees = tells && result instanceof OfPut(var previous) ? text(previous) : expected;
    return new RegisterOp(call, call.call, call.end(), sees, null, writes);
  }

  private static @Nullable RegisterOp reading(Call call, String key) {
    var answer = call.answer();
    if (answer == null || call.request.conditions().size() > 0) {
      return null;
    }
    for (int i = 0; i < answer.results().size(); i++) {
      if (call.request.success().get(i) instanceof Range(var keys, int limit, long at)
          && keys.contains(key)
          && at == 0) {
        var result = (OfRange) answer.results().get(i);
        var found =
            result.kvs().stream().filter(kv -> kv.key().equals(key)).findFirst().orElse(null);
        boolean cut =
            result.more()
                && (result.kvs().isEmpty() || result.kvs().getLast().key().compareTo(key) < 0);
        return cut ? null : new RegisterOp(call, call.call, call.end(), text(found), null, null);
      }
    }
    return null;
  }

  private static String found(OfRange result) {
    return result.kvs().isEmpty() ? NOTHING : result.kvs().getFirst().value();
  }

  private static String text(@Nullable Found found) {
    return found == null ? NOTHING : found.value();
  }
}
