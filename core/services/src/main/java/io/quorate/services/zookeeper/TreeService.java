package io.quorate.services.zookeeper;

import static java.util.Objects.requireNonNull;

import io.grpc.MethodDescriptor;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.IgnoredRequests;
import io.quorate.services.rpc.KeyUses;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Reader;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.services.traffic.RateLimits;
import io.quorate.store.cluster.directory.Rates;
import io.quorate.store.cluster.users.Policy;
import io.quorate.store.cluster.users.User;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.zookeeper.TreeChange;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The connections of ZooKeeper's clients to one group on this node.
public final class TreeService {
  /// The streaming method of a connection. Its messages are frames of ZooKeeper's protocol. The
  /// client port does not offer it.
  public static final MethodDescriptor<Bytes, Bytes> CONNECT =
      MethodDescriptor.newBuilder(new Unchanged(), new Unchanged())
          .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
          .setFullMethodName("quorate.v1.Trees/Connect")
          .build();

  /// The range of all keys. It can begin at the zero byte, because no key is empty.
  private static final KeyRange ALL_KEYS = new KeyRange(Bytes.of(new byte[1]), null, false);

  public static final MethodTable<TreeService> METHODS =
      MethodTable.of(
          ApiMethod.of(
              CONNECT,
              Reader.UNREAD,
              Scope.GROUP,
              Effect.SERVES_TREE,
              call -> demand(call.metadata()))
              .limitingItself()
              .timed()
              .stream(TreeService::demand, TreeService::open));

  /// The settings of all trees of a node.
  ///
  /// @param maxTimeoutMillis the longest timeout that a session gets
  /// @param superDigest the digest that passes all ACLs; empty if there is none
  /// @param sweepNanos the interval at which containers and znodes with a TTL are deleted
  /// @param clientBytes the largest reply that clients are expected to take
  public record Settings(
      int maxTimeoutMillis, String superDigest, long sweepNanos, int clientBytes) {
    public static final int MIN_TIMEOUT_MILLIS = 4_000;
  }

  private final ServedGroup services;
  private final RateLimits rates;
  private final Settings settings;
  private final WatchTable watches;
  private final ZnodeCounter znodes;
  private final LargeZnodes largeZnodes;
  private final ChildLists childLists = new ChildLists();

  /// The connections by session. A session has several while its client reconnects.
  private final Map<Long, List<Connection>> connections = new TreeMap<>();

  /// The connections that have got watch events in this turn of the node loop.
  private final Set<Connection> notified = new LinkedHashSet<>();

  private TreeService(ServedGroup services, RateLimits rates, Settings settings) {
    this.rates = rates;
    this.services = services;
    this.settings = settings;
    this.watches = new WatchTable(services.treeCounts());
    this.znodes = new ZnodeCounter(services.store(), services.treeCounts());
    this.largeZnodes = new LargeZnodes(services, settings.clientBytes);
  }

  /// Offers the streaming method for ZooKeeper's connections in a group, and starts the tasks that
  /// the group needs once it is a tree.
  public static void addTo(ServedGroup services, RateLimits rates, Settings settings) {
    var service = new TreeService(services, rates, settings);
    services.offer(METHODS, service);
    services.store().observe(TreeChange.Observer.class, service::onChange);
    services.group().onProgress(service::onProgress);
    services.warnRootOf(service.largeZnodes::warnings);
    service.znodes.addTo(services.tasks());
    new Sweeper(services).addTo(services.tasks(), settings.sweepNanos);
  }

  /// The rights that a connection needs: to read and write all keys of the group. ACLs restrict a
  /// connection further, but etcd's permissions do not know them.
  private static Demand demand(Rpc.Metadata metadata) {
    return usesOf(metadata.groupName()).demand();
  }

  private static KeyUses usesOf(String group) {
    return new KeyUses(group).readAndWrite(ALL_KEYS);
  }

  /// Whether a policy lets a user connect to a group.
  ///
  /// @param name null for a client without a user
  public static boolean admits(Policy policy, @Nullable String name, String group, int number) {
    if (!policy.isEnabled()) {
      return true;
    }
    var user = name == null ? null : policy.user(name);
    return user != null
        && user.home() != User.LOST_HOME
        && usesOf(group).use().isAllowed(policy.rightsOf(user), number);
  }

  private StreamRpc.Requests open(Rpc.Metadata metadata, StreamRpc.Responses responses) {
    if (!services.mayBeTree()) {
      responses.fail(Failure.NOT_A_TREE);
      return IgnoredRequests.INSTANCE;
    }
    return services
        .leaderless()
        .open(
            metadata.requiringLeader(), responses, () -> new Connection(this, metadata, responses));
  }

  ServedGroup services() {
    return services;
  }

  Rates rates() {
    return rates.of(services.name());
  }

  Settings settings() {
    return settings;
  }

  WatchTable watches() {
    return watches;
  }

  ChildLists childLists() {
    return childLists;
  }

  LargeZnodes largeZnodes() {
    return largeZnodes;
  }

  void add(long session, Connection connection) {
    connections.computeIfAbsent(session, _ -> new ArrayList<>(1)).add(connection);
    services.treeCounts().addConnections(1);
    services.group().awaitDecisions();
  }

  void remove(long session, Connection connection) {
    var ofSession = requireNonNull(connections.get(session));
    ofSession.remove(connection);
    if (ofSession.isEmpty()) {
      connections.remove(session);
    }
    notified.remove(connection);
    services.treeCounts().addConnections(-1);
  }

  /// Makes a connection send its events once the current round of the node loop has applied its
  /// entries.
  void flushLater(Connection connection) {
    notified.add(connection);
  }

  private void onChange(TreeChange change) {
    switch (change) {
      case TreeChange.Event event -> {
        znodes.onEvent(event);
        largeZnodes.onEvent(event);
        watches.onEvent(event);
      }
      case TreeChange.Children children -> childLists.onChange(children);
      case TreeChange.Reconnection(long session, long number) ->
          connectionsOf(session).forEach(each -> each.onReconnection(number));
      case TreeChange.SessionEnd(long session) ->
          connectionsOf(session).forEach(Connection::onSessionEnd);
      case TreeChange.Restriction _ -> services.restrictions().onRestriction();
      case TreeChange.Replacement _ -> {
        services.restrictions().onImage();
        znodes.countAgain();
        childLists.clear();
        largeZnodes.clear();
        // All connections are closed after a snapshot was installed. Their clients then set their
        // watches again, and so get the events that the installed snapshot has skipped.
        connections.values().stream()
            .flatMap(List::stream)
            .toList()
            .forEach(each -> each.close(Closing.IMAGE));
      }
    }
  }

  private List<Connection> connectionsOf(long session) {
    return List.copyOf(connections.getOrDefault(session, List.of()));
  }

  private void onProgress() {
    if (!connections.isEmpty()) {
      services.group().awaitDecisions();
      var due = List.copyOf(notified);
      notified.clear();
      due.forEach(Connection::advance);
    }
  }

  private static final class Unchanged implements MethodDescriptor.Marshaller<Bytes> {
    @Override
    public InputStream stream(Bytes frames) {
      return new ByteArrayInputStream(frames.array(), frames.offset(), frames.length());
    }

    @Override
    public Bytes parse(InputStream frames) {
      try {
        return Bytes.of(frames.readAllBytes());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
