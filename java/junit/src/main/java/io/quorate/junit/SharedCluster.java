package io.quorate.junit;

import io.quorate.client.ByteSequence;
import io.quorate.client.Delete;
import io.quorate.client.KeyRange;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.embedded.EmbeddedCluster;
import java.io.UncheckedIOException;
import java.util.List;

/// The embedded cluster that all tests of a run share. This class also undoes what tests have done
/// to the cluster.
final class SharedCluster {
  private static final int NODE = 1;
  private static final String DEFAULT_GROUP = "default";
  private static final String PROTOCOL = "raft";

  private EmbeddedCluster cluster = start();

  private static EmbeddedCluster start() {
    return EmbeddedCluster.builder().protocol(PROTOCOL).start();
  }

  synchronized EmbeddedCluster current() {
    return cluster;
  }

  /// Returns a cluster of one running node that needs no login. It reuses the existing cluster if
  /// possible, because clients may outlive a test.
  synchronized EmbeddedCluster repaired() {
    if (!cluster.nodes().equals(List.of(NODE)) || !(isUsable() || isUsableAfterRestart())) {
      cluster.close();
      cluster = start();
    }
    return cluster;
  }

  private boolean isUsable() {
    try (var client = cluster.connect()) {
      return !client.auth().status().enabled() && client.membership().list().size() == 1;
    } catch (QuorateException e) {
      return false;
    }
  }

  private boolean isUsableAfterRestart() {
    try {
      cluster.restart(NODE);
    } catch (IllegalStateException | UncheckedIOException e) {
      // the restart fails if a test has closed the cluster, or if the cluster's process has ended
      return false;
    }
    return isUsable();
  }

  /// Repairs the cluster, and deletes all that tests have stored.
  synchronized void clear() {
    try (var client = repaired().connect()) {
      client.maintenance().alarms().forEach(client.maintenance()::disarm);
      clearGroups(client);
      client.leases().list().forEach(lease -> revoke(client, lease));
      client.delete(Delete.of(KeyRange.prefix(ByteSequence.EMPTY)));
      client.auth().users().forEach(client.auth()::deleteUser);
      client.auth().roles().forEach(client.auth()::deleteRole);
    }
  }

  private static void clearGroups(QuorateClient client) {
    for (var group : client.groups().list()) {
      if (!group.name().equals(DEFAULT_GROUP)) {
        client.groups().delete(group.name());
      } else if (!group.protocol().equals(PROTOCOL)) {
        client.groups().switchProtocol(DEFAULT_GROUP, PROTOCOL);
      }
    }
  }

  private static void revoke(QuorateClient client, long lease) {
    try {
      client.leases().revoke(lease);
    } catch (QuorateException.Refused e) {
      if (client.leases().list().contains(lease)) {
        // a lease that is gone has just expired, which is no error
        throw e;
      }
    }
  }

  synchronized void close() {
    cluster.close();
  }
}
