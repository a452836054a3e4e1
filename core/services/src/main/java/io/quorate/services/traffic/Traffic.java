package io.quorate.services.traffic;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.AccountTree;
import io.quorate.node.DurationHistogram;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.cluster.directory.GroupDirectory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Counts what clients do at this node. It always has totals for each group. Users, addresses and
/// key prefixes are counted only while a call of `Top` takes a sample.
public final class Traffic {
  /// What the clients of a group have done since the node's start.
  public static final class Totals {
    private final Load load = new Load();
    private final DurationHistogram latency = new DurationHistogram(500_000, 15);

    public long requestBytes() {
      return load.requestBytes;
    }

    public long responseBytes() {
      return load.responseBytes;
    }

    public long refusals() {
      return load.refusals;
    }

    public long conflicts() {
      return load.conflicts;
    }

    public DurationHistogram latency() {
      return latency;
    }
  }

  /// Counts the calls, bytes and latencies of one caller.
  public final class Meter {
    private final Totals totals;
    private final String group;
    private final String user;
    private final String address;

    private Meter(String group, String user, String address) {
      this.totals = totalsOf(group);
      this.group = group;
      this.user = user;
      this.address = address;
    }

    public void count(int calls, long requestBytes, long responseBytes, boolean isRefused) {
      totals.load.add(calls, requestBytes, responseBytes, isRefused);

      if (sample != null) {
        for (var load : sample.ofCaller(group, user, address)) {
          load.add(calls, requestBytes, responseBytes, isRefused);
        }
      }
    }

    public void time(long nanos) {
      totals.latency.record(nanos);
    }
  }

  private final Supplier<GroupDirectory> directory;
  private final Map<String, Totals> byGroup = new LinkedHashMap<>();

  /// The sample into which users, addresses and key prefixes are counted; null unless a call of
  /// `Top` is under way.
  private @Nullable Sample sample;

  public Traffic(Supplier<GroupDirectory> directory) {
    this.directory = directory;
  }

  /// Whether an error says that a rate limit or an overload has turned the call away.
  public static boolean isRefusal(@Nullable RpcError error) {
    return error != null
        && (error.is(Failure.TOO_MANY_REQUESTS) || error.is(Failure.TOO_MUCH_UNREAD));
  }

  /// Returns a meter that counts the traffic of one caller.
  ///
  /// @param group the group of the caller's account
  public Meter meter(String group, String user, String address) {
    return new Meter(group, user, address);
  }

  /// Returns the traffic totals of a group, and creates them if needed.
  ///
  /// @param group the name of an existing group, or [AccountTree#STRANGERS]
  public Totals totalsOf(String group) {
    var totals = byGroup.get(group);

    if (totals == null) {
      if (byGroup.size() > 2 * directory.get().groups().size() + 2) {
        byGroup.keySet().removeIf(name -> !name.equals(AccountTree.STRANGERS) && !exists(name));
      }
      totals = new Totals();
      byGroup.put(group, totals);
    }
    return totals;
  }

  private boolean exists(String group) {
    return directory.get().numberOf(group).isPresent();
  }

  public boolean isSampling() {
    return sample != null;
  }

  void sampleInto(@Nullable Sample next) {
    sample = next;
  }

  /// Counts the traffic of an allowed request under one key in each group that it uses: the first
  /// key that it writes there or, if it writes none, the first that it reads.
  public void countKeys(
      Caller caller,
      List<Demand.Use> uses,
      long requestBytes,
      long responseBytes,
      boolean isRefused) {
    for (var use : uses) {
      var keys = use.written().isEmpty() ? use.read() : use.written();
      var group = directory.get().resolve(use.group(), caller.home());

      if (!keys.isEmpty() && exists(group)) {
        int parts = uses.size();
        countKey(
            group, keys.getFirst().from(), requestBytes / parts, responseBytes / parts, isRefused);
      }
    }
  }

  /// Counts a transaction that a conflict in a group has aborted.
  ///
  /// @param key empty if it is unknown
  public void countConflict(String group, Bytes key) {
    totalsOf(group).load.conflicts++;
    if (sample != null) {
      sample.ofGroup(group).conflicts++;
      if (!key.isEmpty()) {
        sample.ofKey(group, key).conflicts++;
      }
    }
  }

  public void countKey(
      String group, Bytes key, long requestBytes, long responseBytes, boolean isRefused) {
    if (sample != null) {
      sample.ofKey(group, key).add(1, requestBytes, responseBytes, isRefused);
    }
  }
}
