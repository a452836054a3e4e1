package io.quorate.spring.test;

import io.quorate.client.ByteSequence;
import io.quorate.client.Delete;
import io.quorate.client.GroupStatus;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.embedded.EmbeddedCluster;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The node of one application context. This class undoes what tests have done to the node, but
/// keeps what the running application needs: its groups, its machines, its leases and its places in
/// elections.
final class TestNode {
  static final String BEAN = "quorateTestNode";

  private static final int NODE = 1;
  private static final String DEFAULT_GROUP = "default";
  private static final KeyRange COPIES = KeyRange.prefix("quorate/machine/copies/");
  private static final String LOG = "quorate/machine/log";

  private final EmbeddedCluster cluster;
  private final String group;
  private final KeyRange elections;

  /// The groups that existed before the first test, or null until the first test begins.
  private @Nullable List<String> keptGroups;

  /// For each running machine, keyed by its group, the revision that its log had when the test
  /// began.
  private Map<String, Long> machines = Map.of();

  /// Wraps the embedded cluster of an application context.
  ///
  /// @param group the group of the application's client; blank for `default`
  /// @param namespace the namespace of that client
  TestNode(EmbeddedCluster cluster, String group, String namespace) {
    this.cluster = cluster;
    this.group = group.isBlank() ? DEFAULT_GROUP : group.strip();
    this.elections = KeyRange.prefix(namespace + "quorate/election/");
  }

  /// Creates the group of the application's client.
  void createGroup() {
    if (!group.equals(DEFAULT_GROUP)) {
      try (var client = cluster.connect()) {
        client.groups().create(group);
      }
    }
  }

  synchronized void clear() {
    try (var client = cluster.connect()) {
      var existing = client.groups().list().stream().map(GroupStatus::name).toList();
      var kept = keptGroups == null ? existing : keptGroups;
      keptGroups = kept;
      client.maintenance().alarms().forEach(client.maintenance()::disarm);
      existing.stream().filter(each -> !kept.contains(each)).forEach(client.groups()::delete);
      kept.stream().filter(each -> !existing.contains(each)).forEach(client.groups()::create);
      machines = runningMachines(client);
      kept.stream()
          .filter(each -> !machines.containsKey(each))
          .forEach(each -> deleteKeys(client.inGroup(each)));
      client.auth().users().forEach(client.auth()::deleteUser);
      client.auth().roles().forEach(client.auth()::deleteRole);
    }
  }

  private static Map<String, Long> runningMachines(QuorateClient client) {
    var revisions = new HashMap<String, Long>();
    for (var each : client.groups().list()) {
      var inGroup = client.inGroup(each.name());
      if (!inGroup.get(Query.of(COPIES)).keyValues().isEmpty()) {
        revisions.put(each.name(), inGroup.get(LOG).map(KeyValue::modRevision).orElse(0L));
      }
    }
    return revisions;
  }

  private void deleteKeys(QuorateClient client) {
    client
        .txn()
        .then(
            Delete.of(KeyRange.between(ByteSequence.EMPTY, elections.key())),
            Delete.of(KeyRange.from(elections.end())))
        .commit();
  }

  /// Starts the node again if a test has stopped it.
  ///
  /// @return whether the cluster is one running node that needs no login, and no running machine
  ///   has changed. A changed machine needs a new context, because only that gives the application
  ///   a copy in its initial state
  synchronized boolean repair() {
    return cluster.nodes().equals(List.of(NODE))
        && (isUsable() || (restart() && isUsable()))
        && areMachinesUnchanged();
  }

  private boolean areMachinesUnchanged() {
    try (var client = cluster.connect()) {
      return runningMachines(client).equals(machines);
    }
  }

  private boolean isUsable() {
    try (var client = cluster.connect()) {
      return !client.auth().status().enabled() && client.membership().list().size() == 1;
    } catch (QuorateException e) {
      return false;
    }
  }

  private boolean restart() {
    try {
      cluster.restart(NODE);
      return true;
    } catch (IllegalStateException | UncheckedIOException e) {
      return false; // a test has closed the cluster, or its process has ended
    }
  }
}
