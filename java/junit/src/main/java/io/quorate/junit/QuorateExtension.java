package io.quorate.junit;

import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// Gives tests a cluster of one node in memory, by a parameter of type [QuorateClient] or
/// [EmbeddedCluster]. It works with JUnit 5 and 6.
///
/// All test classes of a run share the cluster. Each test begins without keys, leases, users,
/// roles, alarms and groups other than `default`. So tests must not run at the same time.
///
/// Each test has a client of its own, which is closed after it. The client of a constructor or of a
/// `@BeforeAll` method is closed after the class.
///
/// - Before each test, a stopped node is started again, and the group `default` is switched back to
///   Raft.
/// - If a test enables authentication, changes the members or closes the cluster, the next test
///   gets a new cluster with a different address.
public final class QuorateExtension implements BeforeEachCallback, ParameterResolver {
  private static final Namespace NAMESPACE = Namespace.create(QuorateExtension.class);

  /// A value in JUnit's store, which JUnit closes together with its context. It also implements
  /// `CloseableResource`, because JUnit ignores [AutoCloseable] before 5.13.
  @SuppressWarnings("deprecation")
  private record Stored(Object value, Runnable end)
      implements AutoCloseable, ExtensionContext.Store.CloseableResource {
    @Override
    public void close() {
      end.run();
    }
  }

  /// Returns a value from JUnit's store, and creates the value if it is missing. This helper exists
  /// because the store's own method for that has different names in JUnit 5 and 6.
  private static synchronized Object stored(
      ExtensionContext context, Object key, Supplier<Stored> create) {
    var store = context.getStore(NAMESPACE);
    var stored = store.get(key, Stored.class);
    if (stored == null) {
      stored = create.get();
      store.put(key, stored);
    }
    return stored.value;
  }

  private static SharedCluster shared(ExtensionContext context) {
    return (SharedCluster)
        stored(
            context.getRoot(),
            SharedCluster.class,
            () -> {
              var shared = new SharedCluster();
              return new Stored(shared, shared::close);
            });
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    shared(context).clear();
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    var type = parameter.getParameter().getType();
    return type == QuorateClient.class || type == EmbeddedCluster.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    var shared = shared(context);
    // Constructors and @BeforeAll methods run before beforeEach has repaired the cluster, so it is
    // repaired here for them.
    var cluster = context.getTestMethod().isPresent() ? shared.current() : shared.repaired();
    if (parameter.getParameter().getType() == EmbeddedCluster.class) {
      return cluster;
    }
    // The key includes the id of the context, because a store also returns the values of its
    // parents.
    return stored(
        context,
        List.of(context.getUniqueId(), cluster),
        () -> {
          var client = cluster.connect();
          return new Stored(client, client::close);
        });
  }
}
