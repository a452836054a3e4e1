package io.quorate.simulation.zookeeper;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.workloads.Workload;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.World;
import io.quorate.store.zookeeper.wire.OpCode;
import io.quorate.store.zookeeper.wire.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// A workload in which three ZooKeeper clients work on a few znodes. Their connections stall and
/// break, and the clients pause for longer than their sessions last.
public final class TreeWorkload implements Workload {
  public static final String GROUP = "tree";

  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;
  private static final long STEP = 50 * MILLISECOND;
  private static final long PATIENCE = 60 * SECOND;
  private static final int CLIENTS = 3;
  private static final List<String> PATHS =
      List.of("/a", "/a", "/b", "/a/x", "/a/y", "/b/x", "/a/x/z");
  private static final List<Integer> READS =
      List.of(OpCode.EXISTS, OpCode.GET_DATA, OpCode.GET_CHILDREN_WITH_STAT);

  private final SimulatedCluster cluster;
  private final World world;
  private final Draw draw;
  private final TreeHistory history;
  private final List<TreeClient> clients = new ArrayList<>();
  private int values;

  /// Creates the workload.
  ///
  /// @param hasSoundClocks false if a node's clock jumps during the run
  public TreeWorkload(SimulatedCluster cluster, Draw draw, boolean hasSoundClocks) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.draw = draw;
    this.history = new TreeHistory(world.coverage(), hasSoundClocks);
  }

  /// Makes `history` record the commands that the replicas of the group [#GROUP] apply. No client
  /// may have used that group yet.
  public static void follow(SimulatedCluster cluster, TreeHistory history) {
    cluster.machines.forEachStore(cluster.numberOf(GROUP), history::follow);
  }

  @Override
  public void prepare() {
    follow(cluster, history);
  }

  @Override
  public void begin(long until) {
    while (clients.size() < CLIENTS) {
      clients.add(newClient());
      if (clients.size() % 2 == 0) {
        clients.getLast().beEager();
      }
    }
    long gap = (long) draw.magnitude(5 * MILLISECOND, 60 * MILLISECOND);
    long faultGap = (long) draw.magnitude(150 * MILLISECOND, 3 * SECOND);
    var timeline = world.timeline();
    timeline.repeat(timeline.now(), until, () -> draw.delay(gap), () -> act(draw.pick(clients)));
    timeline.repeat(
        timeline.now(),
        until,
        () -> draw.delay(faultGap),
        () -> {
          if (timeline.now() < until) {
            // the timeline runs a repeated event once more after the fault phase, when no fault may
            // be injected
            strike(draw.pick(clients));
          }
        });
  }

  private TreeClient newClient() {
    return new TreeClient(cluster, draw.split(), history, () -> draw.pick(world.hosts()));
  }

  /// Sends a few requests without waiting for replies.
  private void act(TreeClient client) {
    for (int left = draw.chance(0.6) ? 1 : 1 + draw.below(6); left > 0; left--) {
      int choice = draw.below(100);
      if (choice < 42) {
        client.send(write());
      } else if (choice < 48) {
        client.send(
            new TreeRequest.Multi(Stream.generate(this::write).limit(2 + draw.below(3)).toList()));
      } else if (choice < 54) {
        client.send(new TreeRequest.Sync());
      } else if (choice < 60) {
        client.ping();
      } else if (choice == 60 && draw.chance(0.5)) {
        client.send(new TreeRequest.AddWatch(draw.pick(PATHS), draw.chance(0.5)));
      } else {
        client.send(
            new TreeRequest.Read(
                draw.pick(READS), draw.chance(0.1) ? "/" : path(), draw.chance(0.6)));
      }
    }
  }

  private TreeRequest.Write write() {
    // Some values are long enough to be stored in value files.
    var data = "v" + ++values + (draw.chance(0.2) ? "-".repeat(40) : "");
    int choice = draw.below(10);
    if (choice < 4) {
      boolean hasRoom = history.newest().paths().size() < 15;
      int mode =
          draw.chance(0.4) || !hasRoom
              ? Operation.Create.PERSISTENT
              : draw.below(Operation.Create.CONTAINER + 1);
      return new TreeRequest.Create(draw.pick(PATHS), data, mode);
    }
    return choice < 7
        ? new TreeRequest.Delete(path())
        : new TreeRequest.SetData(
            path(), data, draw.chance(0.7) ? Operation.ANY_VERSION : draw.below(3));
  }

  /// Draws a path. Some are taken from the existing znodes, so that znodes with sequential names
  /// are used too.
  private String path() {
    var existing = draw.pick(history.newest().paths());
    return existing.equals("/") || draw.chance(0.5) ? draw.pick(PATHS) : existing;
  }

  private void strike(TreeClient client) {
    switch (draw.below(12)) {
      case 0 -> client.freeze(draw.between(SECOND, 9 * SECOND));
      case 1 -> client.send(new TreeRequest.Empty(OpCode.CLOSE_SESSION));
      case 2, 3 -> client.holdResponses(draw.below(SECOND));
      case 4, 5 -> client.holdRequests(draw.below(4 * SECOND));
      case 6, 7, 8 -> {
        // The requests are held back, so that they may arrive after the client has reconnected.
        client.holdRequests(draw.below(300 * MILLISECOND));
        act(client);
        client.disconnect();
      }
      case 9, 10 -> {
        // This fault delays one reconnect request so that it reaches the cluster after the client's
        // next reconnect request. The close of the delayed connection arrives later still.
        long delay = draw.below(500 * MILLISECOND);
        client.reconnect(delay);
        act(client);
        client.holdRequests(delay + draw.below(300 * MILLISECOND));
        client.disconnect();
      }
      default -> client.disconnect();
    }
  }

  @Override
  public void finish() {
    clients.forEach(this::writeAfterAMissedReply);
    clients.forEach(this::readAll);
    clients.forEach(TreeClient::die);
    var last = newClient();
    await("the end of the dead sessions", () -> last.isConnected() && sessionsAre(1));
    await("the sweep", () -> history.newest().paths().stream().noneMatch(history.newest()::isDue));
    // All ephemeral znodes are now gone from the model, and the real tree must equal the model.
    readAll(last);
    last.send(new TreeRequest.Empty(OpCode.CLOSE_SESSION));
    last.die();
    await("the end of the last session", () -> sessionsAre(0));
    history.end();
  }

  /// Checks that a client's write is answered although the client never reads the reply to one
  /// reconnect, and begins each later connection with that write (ZK5).
  private void writeAfterAMissedReply(TreeClient client) {
    await("a connection", client::isIdle);
    client.reconnect(0);
    client.holdResponses(SECOND);
    world.run(STEP);
    client.insistOn(write());
    client.reconnect(0);
    check(
        world.runUntil(() -> !client.insists(), STEP, PATIENCE),
        "ZK5",
        "the cluster is healed, but the write of a client that reconnects is never answered");
  }

  private boolean sessionsAre(int count) {
    return cluster.stores(GROUP).stream().allMatch(store -> store.leases().ttls().size() == count);
  }

  /// Reads all znodes. The replies also prove that the client has got all its events, because
  /// events precede the changed data.
  private void readAll(TreeClient client) {
    for (int attempt = 0; attempt < 10; attempt++) {
      await("a connection", client::isIdle);
      var paths = history.newest().paths();
      int expected = client.answered() + 1 + 2 * paths.size();
      client.send(new TreeRequest.Sync());
      for (var path : paths) {
        client.send(new TreeRequest.Read(OpCode.GET_DATA, path, false));
        client.send(new TreeRequest.Read(OpCode.GET_CHILDREN_WITH_STAT, path, false));
      }
      await("its replies", client::isIdle);
      if (client.answered() >= expected) {
        return;
      }
    }
    throw new ViolationException(
        "ZK4", "the cluster is healed, but a tree keeps closing connections");
  }

  private void await(String what, BooleanSupplier isDone) {
    check(
        world.runUntil(isDone, STEP, PATIENCE),
        "ZK4",
        "the cluster is healed, but a tree still waits for %s",
        what);
  }

  @Override
  public Counts counts() {
    return new Counts(
        clients.stream().mapToInt(TreeClient::answered).sum(),
        clients.stream().mapToInt(TreeClient::unknown).sum(),
        0,
        0);
  }
}
