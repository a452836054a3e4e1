package io.quorate.services.auth;

import io.quorate.base.FeatureLevel;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.Caller;
import io.quorate.store.cluster.users.RevokedCertificates;
import io.quorate.store.cluster.users.UserCommands;
import io.quorate.store.etcd.command.Command;

/// Exchanges revoked certificates between this node and the group `default`. So they also reach a
/// node that was down while a revocation list was installed, or that has joined later.
final class SharedRevocations {
  private static final long INTERVAL_NANOS = 1_000_000_000;
  private static final int MAX_PER_COMMAND = 2_000;

  private final ServedGroup served;
  private final AuthPorts.Revocations own;

  /// The number of the cluster's revocations when this node last adopted them.
  private int adopted;

  private SharedRevocations(ServedGroup served, AuthPorts.Revocations own) {
    this.served = served;
    this.own = own;
  }

  /// Starts the exchange with `served`, which is the group `default`.
  static void start(ServedGroup served, AuthPorts.Revocations own) {
    var shared = new SharedRevocations(served, own);
    shared.adopt();
    served.group().onProgress(shared::adopt);
    shared.publishLater();
  }

  private void adopt() {
    var stored = served.store().policy().revoked().all();
    if (stored.size() != adopted) {
      adopted = stored.size();
      own.addAll(stored);
    }
  }

  private void publishLater() {
    served.node().after(served.group(), INTERVAL_NANOS, this::publish);
  }

  private void publish() {
    var stored = served.store().policy().revoked();
    if (own.size() <= stored.all().size()
        || stored.isFull()
        || !FeatureLevel.REVOCATIONS.isReachedAt(served.store().featureLevel())) {
      publishLater();
      return;
    }
    var missing = own.lines().filter(line -> !stored.all().contains(line)).limit(MAX_PER_COMMAND);
    served.propose(
        Caller.NODE,
        Command.of(
            UserCommands.ADD_REVOCATIONS, RevokedCertificates.CODEC.encode(missing.toList())),
        Callback.of(_ -> publishLater(), _ -> publishLater()));
  }
}
