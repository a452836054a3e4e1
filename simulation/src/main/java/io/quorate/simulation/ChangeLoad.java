package io.quorate.simulation;

import static io.quorate.simulation.watch.ViolationException.check;

import io.quorate.api.RangeResponse;
import io.quorate.simulation.history.KvHistory;
import io.quorate.simulation.history.RevisionCheck;
import io.quorate.simulation.history.WatchHistory;
import io.quorate.store.command.GroupEntry;
import io.quorate.store.request.Outcome;
import java.util.TreeMap;

/// The clients of a cluster that changes, and the checks of what they observe.
sealed interface ChangeLoad {
  long MILLISECOND = 1_000_000;
  long SECOND = 1_000 * MILLISECOND;

  /// Makes calls from now until a time.
  void begin(long until);

  /// Lets the calls end on the healed cluster, and checks the history.
  void verify();

  /// The number of calls with a known result.
  int answered();

  /// Transactions across all three groups on the real core of the Java client.
  final class Transactions implements ChangeLoad {
    private static final int CLIENTS = 3;

    /// After this time without faults, no lock and no decision may be left.
    private static final long REPAIR = 30 * SECOND;

    private final ChangingCluster cluster;
    private final TransactionClients clients;

    Transactions(ChangingCluster cluster, Draw draw) {
      this.cluster = cluster;
      this.clients =
          new TransactionClients(cluster.world, cluster.caller, draw, ChangingCluster.GROUPS);
    }

    @Override
    public void begin(long until) {
      var first = cluster.sites().getFirst();
      cluster.calls.await(
          cluster.calls.put(first, GroupEntry.DEFAULT, TransactionWorkload.JOB, ""));
      clients.begin(CLIENTS, until);
    }

    @Override
    public void verify() {
      check(
          cluster.world.runUntil(this::isNothingLeft, SECOND / 10, REPAIR),
          "T9",
          "transactions are left: %s",
          cluster.stores().stream().map(store -> store.transactions().holding()).toList());
      var content = new TreeMap<String, RangeResponse>();
      ChangingCluster.GROUPS.forEach(group -> content.put(group, cluster.content(group)));
      clients.verify(content);
    }

    private boolean isNothingLeft() {
      return clients.areOver()
          && cluster.stores().stream().allMatch(store -> store.transactions().isIdle());
    }

    @Override
    public int answered() {
      return clients.committed();
    }
  }

  /// Plain keys, leases, sessions, watches and the Java client's locks in one group.
  final class Keys implements ChangeLoad {
    /// Time for the last locks to be passed on, and for the lease of a forgotten session to expire.
    private static final long LAST_LEASE = 120 * SECOND;

    /// Longer than any request timeout.
    private static final long ANSWERS = 25 * SECOND;

    private final ChangingCluster cluster;
    private final World<Outcome> world;
    private final KvHistory history = new KvHistory();
    private final WatchHistory watched = new WatchHistory();
    private final long gap;
    private final KvClients clients;
    private final LeaseClients leases;
    private final SessionClients sessions;
    private final KvWatchers watchers;
    private final ClientPrograms programs;

    /// @param length the duration of the calls in nanoseconds
    /// @param hasSoundClocks whether no clock of a node jumps
    Keys(ChangingCluster cluster, Draw draw, long length, boolean hasSoundClocks) {
      this.cluster = cluster;
      this.world = cluster.world;
      cluster.machines.setGroup(ChangingCluster.GROUPS.get(draw.below(2)));
      gap = (long) (draw.magnitude(5, 50) * MILLISECOND);
      var requests = new KvRequests(draw.split(), (double) length / gap);
      clients = new KvClients(world, cluster.machines, draw.split(), history, requests, watched);
      var caller = new Caller(clients::rpcs);
      leases = new LeaseClients(world, caller, draw.split(), history);
      sessions = new SessionClients(world, caller, draw.split(), history);
      watchers = new KvWatchers(world, caller, draw.split(), watched);
      programs = new ClientPrograms(world, caller, draw.split(), history, watched, hasSoundClocks);
    }

    @Override
    public void begin(long until) {
      long now = world.timeline().now();
      clients.begin(gap, now, until);
      leases.begin(100 * MILLISECOND, now, until);
      sessions.begin(80 * MILLISECOND, now, until);
      programs.begin(80 * MILLISECOND, now, until);
      watchers.begin();
    }

    @Override
    public void verify() {
      clients.stopRetries();
      watchers.calmDown();
      world.runUntil(
          () -> clients.open() == 0 && leases.areAllGone(cluster.machines) && programs.areOver(),
          SECOND / 10,
          LAST_LEASE);
      clients.readAll();
      sessions.readAll();
      programs.readAll();
      world.runUntil(() -> clients.open() == 0, SECOND / 10, ANSWERS);
      check(clients.open() == 0, "C16", "%d calls have no response", clients.open());
      long revision =
          cluster.machines.of(cluster.sites(Site.Use.MEMBER).getFirst().host).revision();
      check(
          world.runUntil(() -> haveWatchersSeen(revision), SECOND / 2, ANSWERS),
          "W5",
          "a watcher has not seen revision %d",
          revision);
      watched.verify();
      RevisionCheck.verify(history, watched, world.coverage());
      programs.verify();
      leases.verifyAllGone(cluster.machines);
    }

    private boolean haveWatchersSeen(long revision) {
      watchers.askForProgress();
      return !watchers.isAnyBehind(revision);
    }

    @Override
    public int answered() {
      return history.answeredCount();
    }
  }
}
