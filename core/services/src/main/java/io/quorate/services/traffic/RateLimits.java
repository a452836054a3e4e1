package io.quorate.services.traffic;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.CallTimer.Phase;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.KeyUses;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.Rates;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Applies the rate limits ([Rates]) of all groups. Only the node that serves a call counts it
/// against the limits.
public final class RateLimits {
  private final Node<?> node;
  private final Supplier<GroupDirectory> directory;
  private final int maxTxnOps;

  /// The rate limit of each group that has one, by the group's name.
  private Map<String, RateLimit> limits = new TreeMap<>();

  private GroupDirectory followed = GroupDirectory.EMPTY;

  public RateLimits(Node<?> node, Supplier<GroupDirectory> directory, int maxTxnOps) {
    this.node = node;
    this.directory = directory;
    this.maxTxnOps = maxTxnOps;
  }

  public static boolean applyTo(ApiMethod<?> method) {
    return method.effect().isRated() && method.effect() != Effect.SERVES_TREE;
  }

  /// Returns the rate limit of the group with this name; null if it has none.
  public @Nullable RateLimit of(String group) {
    follow();
    return limits.get(group);
  }

  /// Returns the rate limit of the group that a caller means by a name; null if that group has
  /// none. For a tenant's user, `default` means the tenant's own group.
  public @Nullable RateLimit of(String named, Caller caller) {
    follow();
    return limits.isEmpty() ? null : limits.get(followed.resolve(named, caller.home()));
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
            var limit = kept == null ? new RateLimit(node, this::follow) : kept;
            limit.set(own.rates());
            limits.put(name, limit);
          }
        });
    before.values().forEach(lifted -> lifted.set(Rates.NONE));
  }

  /// Wraps the unary methods so that they obey the rate limits. The requests of streams are counted
  /// by the authorizer instead.
  ///
  /// @param own the methods as this node serves them itself
  public RpcMethods protect(RpcMethods own, Function<String, ApiMethod<?>> declared) {
    return own.map(
        declared, (method, rpc) -> applyTo(method) ? unary(method, rpc) : rpc, (_, rpc) -> rpc);
  }

  private Rpc unary(ApiMethod<?> method, Rpc rpc) {
    return (metadata, request, reply) -> {
      follow();
      boolean isRouted = method.scope().isRouted();

      if (isRouted ? of(metadata.groupName(), metadata.caller()) == null : limits.isEmpty()) {
        rpc.call(metadata, request, reply);
        return;
      }
      var uses = method.demand(metadata, request, maxTxnOps).uses();
      if (isRouted && uses.isEmpty()) {
        uses = List.of(new KeyUses(metadata.groupName()).use());
      }
      new LimitedCall(rpc, metadata, request, reply, uses).bill(0);
    };
  }

  /// Counts one call against the rate limits of its groups. A transaction across groups counts as a
  /// call in each group, and its bytes are divided among the groups that it writes.
  private final class LimitedCall {
    private final Rpc rpc;
    private final Rpc.Metadata metadata;
    private final Bytes request;
    private final Rpc.Reply reply;
    private final List<Demand.Use> uses;
    private final long writes;

    LimitedCall(
        Rpc rpc, Rpc.Metadata metadata, Bytes request, Rpc.Reply reply, List<Demand.Use> uses) {
      this.rpc = rpc;
      this.metadata = metadata;
      this.request = request;
      this.reply = reply;
      this.uses = uses;
      this.writes = uses.stream().filter(use -> !use.written().isEmpty()).count();
    }

    void bill(int first) {
      var caller = metadata.caller();

      for (int i = first; i < uses.size(); i++) {
        int next = i + 1;
        var limit = of(uses.get(i).group(), caller);
        long bytes = uses.get(i).written().isEmpty() ? 0 : request.length() / writes;

        if (limit != null
            && !limit.admits(caller.charge(), 1, bytes, () -> resume(next), this::refuse)) {
          caller.timer().enter(Phase.QUEUE);
          return;
        }
      }
      rpc.call(metadata, request, reply);
    }

    private void resume(int next) {
      metadata.caller().timer().enter(Phase.OTHER);

      if (reply.isCancelled()) {
        refuse();
      } else {
        bill(next);
      }
    }

    private void refuse() {
      reply.fail(Failure.TOO_MANY_REQUESTS);
    }
  }
}
