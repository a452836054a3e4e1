package io.quorate.server.net;

import io.netty.resolver.DefaultNameResolver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Resolves host names with the system's resolver, each on a thread of its own, because a silent
/// DNS server would block longer than an election takes.
///
/// A lookup cannot be cancelled. After a timeout the caller gets an error, and a later request for
/// the same name joins the running lookup.
final class Lookups extends DefaultNameResolver {
  private final long patienceMillis;

  /// Running lookups by name. Used on the loop.
  private final Map<String, Promise<List<InetAddress>>> underWay = new HashMap<>();

  /// Creates a resolver whose lookups time out after `patienceMillis`.
  ///
  /// @param loop the loop of the callers
  Lookups(EventExecutor loop, long patienceMillis) {
    super(loop);
    this.patienceMillis = patienceMillis;
  }

  @Override
  protected void doResolveAll(String name, Promise<List<InetAddress>> answer) {
    var lookup = underWay.get(name);
    if (lookup == null) {
      lookup = begin(name);
      underWay.put(name, lookup);
    }
    var running = lookup;
    running.addListener(done -> {
      if (running.isSuccess()
          ? answer.trySuccess(running.getNow())
          : answer.tryFailure(running.cause())) {
        underWay.remove(name, running);
      }
    });
    var silence =
        new UnknownHostException("%s: no answer within %s ms".formatted(name, patienceMillis));
    var end =
        executor()
            .schedule(() -> answer.tryFailure(silence), patienceMillis, TimeUnit.MILLISECONDS);
    answer.addListener(done -> end.cancel(false));
  }

  private Promise<List<InetAddress>> begin(String name) {
    Promise<List<InetAddress>> lookup = executor().newPromise();
    Thread.ofPlatform()
        .daemon()
        .name("quorate-lookup-" + name)
        .start(() -> {
          try {
            super.doResolveAll(name, lookup);
          } catch (Exception e) {
            lookup.setFailure(e);
          }
        });
    return lookup;
  }
}
