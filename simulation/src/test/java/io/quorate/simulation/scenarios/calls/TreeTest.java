package io.quorate.simulation.scenarios.calls;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Node;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.SlowCalls;
import io.quorate.services.zookeeper.TreeService;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.workloads.ServedCall;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.World;
import io.quorate.simulation.zookeeper.TreeClient;
import io.quorate.simulation.zookeeper.TreeHistory;
import io.quorate.simulation.zookeeper.TreeRequest;
import io.quorate.simulation.zookeeper.TreeWorkload;
import io.quorate.store.CommandObserver;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.state.apply.CommandTable;
import io.quorate.store.zookeeper.TreeCommand;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.ConnectRequest;
import io.quorate.store.zookeeper.wire.ErrorCode;
import io.quorate.store.zookeeper.wire.Frames;
import io.quorate.store.zookeeper.wire.Jute;
import io.quorate.store.zookeeper.wire.OpCode;
import io.quorate.store.zookeeper.wire.Operation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Clients of ZooKeeper in scripted situations. [TreeHistory] checks each of their replies and
/// events, so most tests only assert that their situation has occurred.
class TreeTest {
  private static final int TREE = 2;

  private final ChangeScenario scenario = new ChangeScenario(3, Raft.PROTOCOL);
  private final World world = scenario.world;
  private final TreeHistory history = new TreeHistory(world.coverage(), true);
  private final Draw draw = new Draw(1);
  private final Site leader = scenario.site(1);
  private final Site follower = scenario.site(2);

  private void start() {
    var groups = new LinkedHashMap<String, String>();
    groups.put(GroupEntry.DEFAULT, "raft");
    groups.put(TreeWorkload.GROUP, "raft");
    scenario.cluster.found(groups);
    TreeWorkload.follow(scenario.cluster, history);
    scenario.lead(leader, TREE);
    scenario.lead(leader, Node.DEFAULT_GROUP);
  }

  private TreeClient clientAt(Site site) {
    var client = new TreeClient(scenario.cluster, draw.split(), history, () -> site.host);
    scenario.until("it has a session", client::isConnected);
    return client;
  }

  private void call(TreeClient client, TreeRequest request) {
    client.send(request);
    scenario.until("it is answered", client::isIdle);
  }

  private static TreeRequest.Write create(String path) {
    return new TreeRequest.Create(path, "", Operation.Create.PERSISTENT);
  }

  private static TreeRequest set(String path, int bytes) {
    return new TreeRequest.SetData(path, "x".repeat(bytes), Operation.ANY_VERSION);
  }

  private static TreeRequest watch(String path) {
    return new TreeRequest.Read(OpCode.EXISTS, path, true);
  }

  private static TreeRequest list(String path) {
    return new TreeRequest.Read(OpCode.GET_CHILDREN_WITH_STAT, path, false);
  }

  private KvStore store() {
    return scenario.cluster.machines.of(leader.host, TREE);
  }

  private void cutOffFollower() {
    for (var other : List.of(leader, scenario.site(3))) {
      scenario.cut(follower, other);
      scenario.cut(other, follower);
    }
  }

  @Test
  void slowStepsAreLogged() {
    var lines = new ArrayList<String>();
    scenario.cluster.machines.logSlowCalls(
        new SlowCalls.Thresholds(300 * MILLISECOND, 100 * MILLISECOND),
        (_, line) -> lines.add(line));
    start();
    var client = clientAt(follower);
    lines.clear();
    call(client, create("/a"));
    world.run(SECOND);
    follower.host.hangStorage(200 * MILLISECOND);
    call(client, list("/a"));
    world.run(SECOND);
    cutOffFollower();
    client.send(set("/a", 10));
    world.run(400 * MILLISECOND);
    client.disconnect();
    world.run(100 * MILLISECOND);

    assertThat(lines)
        .satisfiesExactly(
            line -> assertThat(line).contains("ZooKeeper/GetChildren", "(reading ", "key \"/a\""),
            line -> assertThat(line).contains("ZooKeeper/SetData", "(consensus ", "CANCELLED"));
  }

  @Test
  void writeOfAnOldConnectionHasNoEffect() {
    start();
    var client = clientAt(follower);
    cutOffFollower();
    client.send(create("/late"));
    world.run(100 * MILLISECOND);
    client.disconnect();
    client.use(leader.host);
    scenario.until("it has reconnected", client::isIdle);
    long revision = store().revision();

    world.network().heal();
    world.run(3 * SECOND);

    assertThat(store().revision()).isEqualTo(revision);
  }

  /// The abandoned write races against the client's next reconnect, so one attempt may miss it.
  @Test
  void writeBehindAnAbandonedReconnectHasNoEffect() {
    start();
    var client = clientAt(follower);
    client.beEager();
    long session = client.session();
    for (int attempt = 0; attempt < 10; attempt++) {
      client.use(follower.host);
      client.reconnect(SECOND);
      client.send(create("/late"));
      client.holdRequests(SECOND + 100 * MILLISECOND); // the end of the connection follows
      client.use(leader.host);
      client.reconnect(0);
      scenario.until("it has reconnected", client::isIdle);

      world.run(3 * SECOND);
      scenario.until("it is connected", client::isIdle);
    }

    assertThat(world.coverage().counts())
        .doesNotContainKey("write behind an abandoned reconnect applied");
    int answered = client.answered();
    call(client, create("/late"));
    assertThat(client.answered()).isEqualTo(answered + 1);
    assertThat(client.session()).isEqualTo(session);
  }

  @Test
  void clientThatHasMissedAReplyIsServedOnItsNextConnection() {
    start();
    var client = clientAt(follower);
    client.beEager();
    var password = client.password();
    for (int i = 1; i <= 3; i++) {
      client.reconnect(0);
      client.holdResponses(SECOND);
      world.run(100 * MILLISECOND);
      int answered = client.answered();

      client.reconnect(0);
      call(client, create("/n" + i));

      assertThat(client.answered()).as("its watches and its write").isEqualTo(answered + 2);
      assertThat(client.password()).isEqualTo(password);
    }
  }

  @Test
  void writeBehindTheLatestReconnectTakesEffect() {
    start();
    var client = clientAt(follower);
    client.beEager();
    for (int i = 1; i <= 3; i++) {
      client.reconnect(0);
      call(client, create("/n" + i));

      // Each connection also sets the watches again.
      assertThat(client.answered()).isEqualTo(2 * i);
    }
  }

  @Test
  void sessionEndsAlthoughItsClientDoesNotWaitForTheReplies() {
    start();
    history.end();
    var connection = new RawConnection(follower.host);
    long revision = store().revision();

    connection.send(
        create("/last").frame(1).concat(new TreeRequest.Empty(OpCode.CLOSE_SESSION).frame(2)));
    follower.host.onLoop(connection.call::onHalfClose);
    world.run(SECOND);

    assertThat(store().leases().ttls()).isEmpty();
    assertThat(store().revision()).isEqualTo(revision + 2);
  }

  @Test
  void historyDoesNotFillTheQuota() {
    scenario.cluster.machines.quota(200_000);
    start();
    history.end();
    var connection = new RawConnection(follower.host);
    connection.call(create("/a"));

    for (int i = 0; i < 100; i++) {
      assertThat(connection.call(set("/a", 20_000))).as("write %s", i).isZero();
    }
    assertThat(store().alarms().raised()).isEmpty();
  }

  @Test
  void slowClockOfAFollowerDoesNotShortenATtl() {
    start();
    history.end();
    follower.host.clock().shiftWallClock(-600 * SECOND);
    var connection = new RawConnection(follower.host);
    var out = new WireWriter();
    int frame = Frames.begin(out);
    out.u32(1);
    out.u32(OpCode.CREATE_TTL);
    Jute.write(Bytes.utf8("/brief"), out);
    Jute.write(null, out);
    Acl.CODEC.write(Acl.OPEN, out);
    out.u32(Operation.Create.WITH_TTL);
    out.u64(10_000);
    Frames.end(out, frame);
    connection.exchange(out.toBytes());

    world.run(8 * SECOND);
    assertThat(connection.call(watch("/brief"))).isZero();
    world.run(4 * SECOND);
    assertThat(connection.call(watch("/brief"))).isEqualTo(ErrorCode.NO_NODE.number());
  }

  @Test
  void nodeThatCannotRenewFallsSilentBeforeTheSessionExpires() {
    start();
    var client = clientAt(follower);
    long session = client.session();
    world.network().showLags(false); // or the leader would hand over, and save the session
    scenario.cut(follower, leader);

    scenario.until("the session expires", () -> !store().leases().ttls().containsKey(session));

    assertThat(client.isConnected()).isFalse();
  }

  @Test
  void idleSessionOutlivesItsLeader() {
    start();
    var client = clientAt(follower);
    long session = client.session();
    leader.host.switchOff();

    world.run(20 * SECOND);

    assertThat(client.session()).isEqualTo(session);
    assertThat(world.coverage().counts())
        .doesNotContainKey("session of a tree continued on a new connection");
  }

  @Test
  void pipelinedRequestsKeepTheirOrder() {
    start();
    var client = clientAt(follower);
    for (int i = 0; i < 100; i++) {
      client.send(create("/n" + i));
      client.send(new TreeRequest.Read(OpCode.GET_DATA, "/n" + i, false));
    }

    scenario.until("all are answered", client::isIdle);

    assertThat(client.answered()).isEqualTo(200);
  }

  @Test
  void watchFiresAlthoughAnImageHidesItsChange() {
    start();
    var watcher = clientAt(follower);
    var writer = clientAt(leader);
    call(watcher, watch("/a"));
    cutOffFollower();
    call(writer, create("/a"));
    for (int i = 0; i < 60; i++) {
      call(writer, set("/a", 20_000));
    }

    world.network().heal();
    scenario.until(
        "the follower has caught up",
        () -> scenario.cluster.machines.of(follower.host, TREE).revision() >= store().revision());
    call(watcher, watch("/b"));
    world.run(SECOND);

    assertThat(scenario.cluster.checker.coverage().keySet())
        .anyMatch(each -> each.contains("image installed"));
    assertThat(watcher.notified()).isEqualTo(1);
  }

  @Test
  void eventsKeepTheirPlaceWhileAWorkerReads() {
    start();
    var watcher = clientAt(leader);
    var writers = List.of(clientAt(leader), clientAt(leader), clientAt(follower));
    for (int i = 0; i < 600; i++) {
      var path = "/n" + i % 3;
      writers.get(i % 3).send(i % 2 == 0 ? create(path) : new TreeRequest.Delete(path));
      watcher.send(new TreeRequest.Read(OpCode.GET_CHILDREN_WITH_STAT, "/", true));
      watcher.ping();
      world.run(draw.below(MILLISECOND));
    }

    scenario.until("all are answered", watcher::isIdle);

    assertThat(watcher.notified()).isGreaterThan(50);
  }

  @Test
  void repeatedListFollowsEachChange() {
    start();
    var reader = clientAt(leader);
    var writer = clientAt(leader);
    for (var write :
        List.of(
            create("/a"),
            create("/a/x"),
            create("/a/y"),
            new TreeRequest.Delete("/a/x"),
            new TreeRequest.Delete("/a/y"),
            new TreeRequest.Delete("/a"),
            create("/a"))) {
      call(writer, write);
      call(reader, list("/a"));
      call(reader, list("/a"));
    }

    assertThat(reader.answered()).isEqualTo(14);
  }

  @Test
  void repliesOfANewConnectionHideNoMissedEvent() {
    start();
    var watcher = clientAt(follower);
    var writer = clientAt(leader);
    call(watcher, watch("/a"));
    watcher.freeze(SECOND);
    call(writer, create("/a"));
    scenario.until("it has reconnected", watcher::isConnected);
    follower.host.hangStorage(200 * MILLISECOND);
    watcher.ping();

    scenario.until("its watches are set", watcher::isIdle);

    assertThat(watcher.notified()).isEqualTo(1);
  }

  @Test
  void clientThatOnlyPingsLosesItsConnection() {
    start();
    history.end();
    var connection = new RawConnection(leader.host);
    connection.call.stopReading();

    for (int second = 0; second < 45 && connection.whyClosed.isEmpty(); second++) {
      connection.send(new TreeRequest.Empty(OpCode.PING).frame(-2));
      world.run(SECOND);
    }

    assertThat(connection.whyClosed).contains("does not read");
  }

  @Test
  void treeKeepsLittleHistory() {
    start();
    call(clientAt(leader), create("/a"));
    long revision = store().revision();

    world.run(22 * SECOND);

    assertThat(store().compacted()).isGreaterThanOrEqualTo(revision);
  }

  @Test
  void fullTreeRecoversWithoutAnOperator() {
    scenario.cluster.machines.quota(100_000);
    start();
    history.end(); // the model knows no alarms
    var connection = new RawConnection(follower.host);
    int created = 0;
    while (connection.call(new TreeRequest.Create("/n" + created, "x".repeat(5_000), 0)) == 0) {
      created++;
    }
    assertThat(store().alarms().raised()).hasSize(1);

    var later = new RawConnection(leader.host);
    assertThat(later.call(set("/n0", 1))).isEqualTo(ErrorCode.QUOTA_EXCEEDED.number());
    for (int i = 0; i < created; i++) {
      assertThat(later.call(new TreeRequest.Delete("/n" + i))).isZero();
    }
    scenario.until("the alarm is disarmed", () -> store().alarms().raised().isEmpty());

    assertThat(new RawConnection(leader.host).call(create("/a"))).isZero();
  }

  @Test
  void clientWithTooManyWatchesLosesOnlyItsOwnConnection() {
    start();
    history.end();
    var greedy = new RawConnection(leader.host);
    var modest = new RawConnection(leader.host);
    var name = "/" + "n".repeat(500_000);
    int watches = 0;
    while (greedy.call(new TreeRequest.AddWatch(name + watches, false)) == 0) {
      watches++;
      assertThat(modest.call(watch("/n" + watches))).isEqualTo(ErrorCode.NO_NODE.number());
    }

    assertThat(greedy.whyClosed).contains("watches take up too much memory");
    long workingBytes = SimulatedStores.CLIENT_BYTES / 8 * 7;
    assertThat(500_000L * watches).isBetween(workingBytes / 2, workingBytes * 3 / 4);
    assertThat(modest.call(new TreeRequest.AddWatch(name, false))).isZero();
  }

  /// A session without pings and checks.
  private final class RawConnection {
    private static final int CLOSED = 1;

    private final SimulatedHost host;
    private final List<Bytes> replies = new ArrayList<>();
    private final ServedCall call;
    private String whyClosed = "";

    RawConnection(SimulatedHost host) {
      this.host = host;
      this.call =
          new ServedCall(
              TreeService.CONNECT.getFullMethodName(),
              Rpc.Metadata.NONE.in(TreeWorkload.GROUP),
              replies::add,
              status -> whyClosed = status.toString());
      var out = new WireWriter();
      new ConnectRequest(0, 40_000, 0, Bytes.EMPTY, false).write(out);
      exchange(out.toBytes());
    }

    void send(Bytes frame) {
      host.onLoop(() -> call.onRequest(scenario.cluster.machines.services(host), frame));
    }

    private void exchange(Bytes frame) {
      replies.clear();
      send(frame);
      scenario.until("it is answered", () -> !replies.isEmpty() || !whyClosed.isEmpty());
    }

    /// Returns the error of the reply.
    int call(TreeRequest request) {
      exchange(request.frame(1));
      return replies.isEmpty() ? CLOSED : ByteBuffer.wrap(replies.getFirst().toArray()).getInt(16);
    }
  }

  private AtomicInteger countCommands() {
    var commands = new AtomicInteger();
    store()
        .observeCommands(
            new CommandObserver() {
              @Override
              public void onCommandStart(Bytes command) {
                commands.addAndGet(CommandTable.actionOf(command) instanceof TreeCommand ? 1 : 0);
              }

              @Override
              public void onCommandEnd(Outcome outcome) {}

              @Override
              public void onDelete() {}
            });

    return commands;
  }

  /// @return the number of commands that 50 writes and reads in turns have taken
  private long commandsOfWritesAndReadsInTurns(int bytesRead) {
    start();
    var client = clientAt(follower);
    call(client, create("/a"));
    call(client, create("/b"));
    call(client, set("/b", bytesRead));
    var commands = countCommands();
    int before = client.answered();
    for (int i = 0; i < 50; i++) {
      client.send(set("/a", i));
      client.send(new TreeRequest.Read(OpCode.GET_DATA, i % 2 == 0 ? "/a" : "/b", false));
    }
    scenario.until("all are answered", client::isIdle);
    assertThat(client.answered() - before).isEqualTo(100);
    return commands.get();
  }

  @Test
  void readsBetweenWritesShareTheirCommand() {
    assertThat(commandsOfWritesAndReadsInTurns(10)).isLessThan(5);
  }

  /// Half of the watches are fired by the next write of the same command.
  @Test
  void readsThatSetWatchesShareTheCommandOfTheWritesAroundThem() {
    start();
    var client = clientAt(follower);
    var commands = countCommands();
    int before = client.answered();

    for (int i = 0; i < 20; i++) {
      client.send(create("/w" + i));
      client.send(watch("/w" + (i + 1)));
      client.send(new TreeRequest.Read(OpCode.GET_DATA, "/w" + i, true));
      client.send(new TreeRequest.Read(OpCode.GET_DATA, "/none" + i, true));
      client.send(set("/w" + i / 2, 1));
    }
    scenario.until("all are answered", client::isIdle);
    assertThat(client.answered() - before).isEqualTo(100);
    assertThat(commands.get()).isLessThan(5);

    var other = clientAt(follower);
    for (int i = 0; i < 20; i++) {
      call(other, set("/w" + i, 2));
      call(other, create("/none" + i));
    }
    call(client, new TreeRequest.Sync());
    call(client, list("/"));
  }

  @Test
  void commandEndsBeforeItsReadsReturnTooMuch() {
    assertThat(commandsOfWritesAndReadsInTurns(100_000)).isBetween(9L, 30L);
  }
}
