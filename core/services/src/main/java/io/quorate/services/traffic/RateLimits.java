package io.quorate.services.traffic;

import io.quorate.api.errors.Failure;
import io.quorate.base.accounts.Charge;
import io.quorate.node.Node;
import io.quorate.services.rpc.CallTimer.Phase;
import io.quorate.services.rpc.Verdict;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.Rates;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Applies the rate limits ([Rates]) of all groups. Only the node that serves a call counts it
/// against the limits.
public final class RateLimits {
  private static final long LONGEST_WAIT_NANOS = 1_000_000_000;

  /// What a call or a step counts towards the limits of one group.
  public record Cost(String group, int calls, long writtenBytes) {}

  /// The two limits have a queue each, so that reads never wait behind large writes.
  private record Throttles(Throttle calls, Throttle bytes) {
    void set(Rates rates) {
      calls.setRate(rates.calls());
      bytes.setRate(rates.writeBytes());
    }
  }

  private record Payment(Throttle throttle, long amount) {}

  private final Node<?> node;
  private final Supplier<GroupDirectory> directory;

  /// The throttles of each group that has a limit, by the group's name.
  private Map<String, Throttles> limits = new TreeMap<>();

  private GroupDirectory followed = GroupDirectory.EMPTY;

  public RateLimits(Node<?> node, Supplier<GroupDirectory> directory) {
    this.node = node;
    this.directory = directory;
  }

  /// Whether no group has a limit.
  public boolean isEmpty() {
    follow();
    return limits.isEmpty();
  }

  public Rates of(String group) {
    var own = isEmpty() ? null : limits.get(group);
    return own == null ? Rates.NONE : new Rates(own.calls.rate(), own.bytes.rate());
  }

  // Comparing references is enough, because each change of the directory creates a new object.
  @SuppressWarnings("ReferenceEquality")
  private void follow() {
    if (directory.get() == followed) {
      return;
    }
    followed = directory.get();
    var before = new TreeMap<>(limits);
    limits = new TreeMap<>();
    followed
        .limits()
        .forEach((number, own) -> {
          var name = own.rates().equals(Rates.NONE) ? null : followed.nameOf(number);
          if (name != null) {
            var kept = before.remove(name);
            var throttles = kept == null ? new Throttles(newThrottle(), newThrottle()) : kept;
            throttles.set(own.rates());
            limits.put(name, throttles);
          }
        });
    before.values().forEach(lifted -> lifted.set(Rates.NONE));
  }

  private Throttle newThrottle() {
    return new Throttle(node, this::follow);
  }

  /// Counts a call against the limits of its groups. Beyond a limit, it waits for up to a second.
  public Verdict admit(List<Cost> costs, Charge charge) {
    follow();
    var due = new ArrayList<Payment>();
    for (var cost : costs) {
      var own = limits.get(cost.group);
      if (own != null) {
        due.add(new Payment(own.calls, cost.calls));
        due.add(new Payment(own.bytes, cost.writtenBytes));
      }
    }
    return pay(due, charge);
  }

  private static Verdict pay(List<Payment> due, Charge charge) {
    for (int i = 0; i < due.size(); i++) {
      var next = due.get(i);
      if (!next.throttle.passes(next.amount)) {
        var rest = due.subList(i + 1, due.size());
        return new Verdict.Wait(
            Phase.QUEUE,
            LONGEST_WAIT_NANOS,
            Failure.TOO_MANY_REQUESTS,
            call -> next.throttle.await(call, charge, next.amount, () -> pay(rest, charge)));
      }
    }
    return Verdict.PASS;
  }
}
