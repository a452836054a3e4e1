package io.quorate.bench;

import static io.quorate.bench.Options.DATA;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.quorate.bench.load.H2load;
import io.quorate.bench.network.DistantLinks;
import io.quorate.bench.network.Hosts;
import io.quorate.bench.report.Column;
import io.quorate.bench.report.Table;
import io.quorate.bench.scenes.BackupUpload;
import io.quorate.bench.scenes.BankLoad;
import io.quorate.bench.scenes.Bulk;
import io.quorate.bench.scenes.CalmCluster;
import io.quorate.bench.scenes.ContinuousBackup;
import io.quorate.bench.scenes.GroupLoad;
import io.quorate.bench.scenes.HotCounter;
import io.quorate.bench.scenes.LargeStore;
import io.quorate.bench.scenes.LargeTree;
import io.quorate.bench.scenes.LightLoad;
import io.quorate.bench.scenes.Locks;
import io.quorate.bench.scenes.LoopCost;
import io.quorate.bench.scenes.ManyOwners;
import io.quorate.bench.scenes.MemberChanges;
import io.quorate.bench.scenes.MoveFromEtcd;
import io.quorate.bench.scenes.Neighbours;
import io.quorate.bench.scenes.Overload;
import io.quorate.bench.scenes.PlacedLoad;
import io.quorate.bench.scenes.Regions;
import io.quorate.bench.scenes.RollingRestart;
import io.quorate.bench.scenes.SessionCost;
import io.quorate.bench.scenes.SickLeader;
import io.quorate.bench.scenes.SmallRequests;
import io.quorate.bench.scenes.TransactionLoad;
import io.quorate.bench.scenes.TreeFailOver;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.bench.systems.Locker;
import io.quorate.bench.systems.Security;
import io.quorate.bench.systems.TreeNodes;
import io.quorate.bench.systems.ZooKeeper;
import io.quorate.client.QuorateClient;
import io.quorate.server.disk.Directories;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// One system's part of a benchmark round. It starts the clusters that the scenes need, and runs
/// the scenes.
final class Turn {
  private final Options options;
  private final Set<Scene> scenes;
  private final Product system;
  private final H2load load;
  private final Table table;

  private int elections;

  Turn(Options options, int round, Product system, Table table) throws IOException {
    this.options = options;
    this.scenes = options.scenesOf(round);
    this.system = system;
    this.load = new H2load(DATA);
    this.table = table.inRound(round);
  }

  void run() throws Exception {
    if (system != Product.ZOOKEEPER) {
      play();
    }
    if (scenes.contains(Scene.TREES)
        && Scene.TREES.measures(system)
        && options.selectsAny(List.of(TreeFailOver.ROW))) {
      treeFailOver();
    }
    if (scenes.contains(Scene.ZNODES) && Scene.ZNODES.measures(system)) {
      znodes();
    }
    if (scenes.contains(Scene.LOCKS)) {
      locks();
    }
  }

  void regions(DistantLinks links) throws Exception {
    if (!scenes.contains(Scene.REGIONS)) {
      return;
    }
    var regions = new Regions(links, system, table, options.rows, options.warmUp().dividedBy(3));
    if (system == Product.ZOOKEEPER) {
      try (var servers = new ZooKeeper(DATA, Contender.NODES, Hosts::address)) {
        regions.measure(servers.addresses(), servers.awaitLeader());
      }
      return;
    }
    try (var contender = Contender.onHosts(system, options.withoutQuota(system), DATA)) {
      regions.measure(contender.addresses(), contender.awaitLeader());
    }
    if (options.selectsAny(List.of(Regions.NEW_MEMBER))) {
      try (var contender = Contender.onHosts(system, options.withoutQuota(system), DATA)) {
        regions.newMember(new MemberChanges(contender, table, 1, 1));
      }
    }
  }

  private void bank() throws Exception {
    try (var contender = newCluster();
        var client = QuorateClient.connect(contender.addresses())) {
      contender.awaitLeader();
      var groups = List.of("east", "north", "south", "west");
      groups.forEach(client.groups()::create);
      var bank = new BankLoad(client, groups);
      var time = Duration.ofSeconds(options.secondsOr(10));
      bank.openAccounts();
      bank.payments(time.multipliedBy(2)); // warms up
      bank.measure(table, "bank", system, time);
      HotCounter.measure(client, table, system, time);
    }
  }

  void sickLeaders(DistantLinks links) throws Exception {
    var later = Duration.ofSeconds(options.secondsOr(8));
    var scene = new SickLeader(links, system, table, options.warmUp().dividedBy(6), later);
    for (var fault : SickLeader.Fault.values()) {
      if (!scenes.contains(Scene.SICK) || !options.selectsAny(List.of(fault.title))) {
        continue;
      }
      if (system == Product.ZOOKEEPER) {
        try (var servers = new ZooKeeper(DATA, Contender.NODES, Hosts::address)) {
          scene.measure(fault, servers.addresses(), servers.pids(), servers.awaitLeader());
        }
      } else {
        try (var nodes = Contender.onHosts(system, options.withoutQuota(system), DATA)) {
          scene.measure(fault, nodes.addresses(), nodes.pids(), nodes.awaitLeader());
        }
      }
    }
  }

  void calmClusters(DistantLinks links) throws Exception {
    if (!scenes.contains(Scene.CALM) || system.isEtcd() || system == Product.ZOOKEEPER) {
      return;
    }
    var length = Duration.ofSeconds(options.secondsOr(600));
    for (var layout : CalmCluster.Layout.values()) {
      if (options.selectsAny(List.of(layout.title))) {
        layout.spread(links);
        try (var nodes = Contender.onHosts(system, options.withoutQuota(system), DATA)) {
          new CalmCluster(links, nodes, table).measure(layout, options.warmUp(), length);
        }
      }
    }
    links.setAll(Duration.ZERO, 0);
  }

  /// The number of Quorate's elections during the scene `load`.
  int elections() {
    return elections;
  }

  private void play() throws Exception {

    if (scenes.contains(Scene.LOOPS) && system == Product.QUORATE) {
      loops();
    }
    if (scenes.contains(Scene.LIGHT)) {
      try (var contender = newCluster()) {
        LightLoad.measure(
            contender, table.in(Column.FIRST), Duration.ofSeconds(options.secondsOr(120)));
      }
    }
    if (scenes.contains(Scene.SMALL)) {
      try (var contender = newCluster()) {
        smallRequests(contender, table.in(Column.WARM)).small();
      }
    }
    if (scenes.contains(Scene.LOAD) || scenes.contains(Scene.KILL)) {
      try (var contender = newCluster()) {
        var on = smallRequests(contender, table);
        on.warmUp();
        if (scenes.contains(Scene.LOAD)) {
          long risen = on.load();
          elections += system == Product.QUORATE ? (int) risen : 0;
        }

        if (scenes.contains(Scene.KILL)) {
          on.failOver(4);
        }
      }
    }
    if (scenes.contains(Scene.SESSIONS) && !system.isEtcd()) {
      try (var contender = newCluster()) {
        new SessionCost(
                contender,
                table,
                options.quick ? 15 : 30,
                options.secondsOr(options.quick ? 5 : 20))
            .measure();
      }
    }

    if (scenes.contains(Scene.TRANSACTIONS) && !system.isEtcd()) {
      try (var contender = newCluster()) {
        new TransactionLoad(contender, table, options.quick ? 10 : 20, options.secondsOr(5))
            .measure();
      }
    }
    if (scenes.contains(Scene.BANK) && system == Product.QUORATE) {
      bank();
    }
    if (scenes.contains(Scene.GROUPS) && !system.isEtcd()) {
      try (var contender = newCluster()) {
        new GroupLoad(contender, table, options.quick ? 10 : 20, options.secondsOr(5)).measure();
      }
    }
    if (scenes.contains(Scene.PLACED) && system == Product.QUORATE) {
      try (var contender = newCluster()) {
        new PlacedLoad(contender, table).measure(options.warmUp(), rowTime());
      }
    }
    if (scenes.contains(Scene.ROLLING)) {
      try (var contender = new Contender(system, options.withoutQuota(system), DATA)) {
        new RollingRestart(contender, table).measure(options.warmUp());
      }
    }
    if (scenes.contains(Scene.MEMBERS)) {
      members();
    }
    if (scenes.contains(Scene.SECURITY) && system != Product.BASELINE) {
      security();
    }
    if (scenes.contains(Scene.NEIGHBOURS)) {
      try (var contender = withMemoryOfChart()) {
        new Neighbours(contender, table, options.rows)
            .measure(options.warmUp(), Duration.ofSeconds(options.secondsOr(10)));
      }
    }
    if (scenes.contains(Scene.OVERLOAD)) {
      try (var contender = withMemoryOfChart()) {
        new Overload(contender, table)
            .measure(options.warmUp(), Duration.ofSeconds(options.secondsOr(10)));
      }
    }
    if (scenes.contains(Scene.OWNERS) && system != Product.BASELINE) {
      new ManyOwners(system, options.program(system), table)
          .measure(
              DATA.resolve("owners"),
              options.etcds,
              options.warmUp(),
              Duration.ofSeconds(options.secondsOr(20)));
    }

    if (scenes.contains(Scene.BULK)) {
      bulk();
    }
    if (scenes.contains(Scene.SIZE)) {
      size();
    }
    if (scenes.contains(Scene.BACKUP) && system == Product.QUORATE) {
      backup();
    }
    if (scenes.contains(Scene.MOVE) && system == Product.QUORATE) {
      move();
    }
  }

  private void backup() throws Exception {
    var program = options.withoutQuota(system);
    var lap = Duration.ofSeconds(options.secondsOr(15));
    if (options.selectsAny(List.of(ContinuousBackup.WRITERS))) {
      try (var contender = new Contender(system, program, DATA)) {
        new ContinuousBackup(contender, program.getFirst(), table).writers(options.warmUp(), lap);
      }
    }
    if (options.selectsAny(List.of(BackupUpload.ROWS)) && BackupUpload.hasRclone()) {
      try (var contender = new Contender(system, program, DATA)) {
        new BackupUpload(contender, program.getFirst(), table).run(lap.multipliedBy(2));
      }
    }
    if (options.selectsAny(List.of(ContinuousBackup.IDLE))) {
      try (var contender = new Contender(system, program, DATA)) {
        new ContinuousBackup(contender, program.getFirst(), table).idle(lap);
      }
    }
    if (options.selectsAny(List.of(ContinuousBackup.MEMORY))) {
      try (var contender = new Contender(system, program, DATA, 1, false)) {
        new ContinuousBackup(contender, program.getFirst(), table).memory(options.storeMegabytes());
      }
    }
  }

  private void move() throws Exception {
    var program = options.withoutQuota(system);
    for (int megabytes : List.of(20, 2_000)) {
      if (options.selectsAny(List.of(MoveFromEtcd.rowsOf(megabytes)))) {
        try (var etcd = new Contender(Product.ETCD, options.withoutQuota(Product.ETCD), DATA);
            var quorate = new Contender(system, program, DATA)) {
          new MoveFromEtcd(etcd, quorate, program.getFirst(), table).run(megabytes);
        } finally {
          Directories.delete(DATA.resolve(Product.ETCD.label));
          Directories.delete(DATA.resolve(system.label));
        }
      }
    }
  }

  private void size() throws Exception {
    int megabytes = options.storeMegabytes();
    var contender = new Contender(system, options.withoutQuota(system), DATA, options.nodes, false);
    try (contender;
        var store =
            new LargeStore(
                contender, table, options.rows, megabytes, options.hasGroup && !system.isEtcd())) {
      store.measure(Duration.ofSeconds(options.secondsOr(options.quick ? 30 : 150)));
    } finally {
      Directories.delete(contender.directory()); // frees disk space for the next system
    }
  }

  private void znodes() throws Exception {
    int znodes = options.bulkKeys();
    try (var server =
        system == Product.ZOOKEEPER
            ? ZooKeeper.forZnodes(DATA, znodes)
            : new TreeNodes(options.withoutQuota(system), DATA, 1)) {
      new LargeTree(server, system, table, znodes).measure();
    }
  }

  private Duration rowTime() {
    return Duration.ofSeconds(options.sizes().seconds());
  }

  private void treeFailOver() throws Exception {
    try (var servers = options.newEnsemble(system)) {
      for (int i = 0; i < 4; i++) {
        table.add(TreeFailOver.ROW, system, TreeFailOver.once(servers));
      }
    }
  }

  private void loops() throws Exception {
    for (int count : List.of(0, 2)) {
      var program = options.withoutQuota(system, "--client-loops=" + count);
      for (boolean hasTls : List.of(false, true)) {
        try (var contender = new Contender(system, program, DATA, Contender.NODES, hasTls)) {
          new LoopCost(contender, load, table, count).measure(hasTls, options.warmUp(), rowTime());
        }
      }
    }
  }

  private void bulk() throws Exception {
    var program = options.withoutQuota(system, Bulk.TXN_FLAG);
    int keys = options.bulkKeys();
    if (options.selectsAny(Bulk.deleteRows(keys / 10))) {
      try (var contender = new Contender(system, program, DATA)) {
        new Bulk(contender, table, keys / 10).delete();
      }
    }
    if (options.selectsAny(Bulk.leaseRows(keys / 10))) {
      try (var contender = new Contender(system, program, DATA)) {
        new Bulk(contender, table, keys / 10).endLease();
      }
    }
    if (options.selectsAny(Bulk.restartRows(keys))) {
      try (var contender = new Contender(system, program, DATA, 1, false)) {
        new Bulk(contender, table, keys).restart();
        contender.wipe(0); // frees disk space for the next system
      }
    }
  }

  private void security() throws Exception {
    Map<String, Double> plain;
    try (var contender = newCluster()) {
      var leader = contender.leaderChannel();
      plain = smallRequests(contender, table).putsAndGets(leader, "plain");
    }
    try (var contender =
        new Contender(system, options.program(system), DATA, Contender.NODES, true)) {
      var leader = Security.logIn(contender.leaderChannel());
      var how = "mutual TLS and a user";
      var secure = smallRequests(contender, table).putsAndGets(leader, how);
      plain.forEach((name, rate) ->
          table.add(
              "%s, %s: rate relative to plain".formatted(name, how),
              system,
              requireNonNull(secure.get(name)) / rate));
    }
  }

  /// Measures protocol switches and replacements of nodes. Each measurement has a cluster of its
  /// own, so that all systems replace the same amount of data.
  private void members() throws Exception {
    int warmUp = options.quick ? 10 : 30;
    int rowSeconds = options.secondsOr(options.quick ? 5 : 15);
    var program = new ArrayList<>(options.program(system));
    program.add(MemberChanges.QUOTA_FLAG);
    if (!system.isEtcd() && options.selectsAny(List.of(MemberChanges.SWITCH))) {
      try (var contender = new Contender(system, program, DATA)) {
        new MemberChanges(contender, table, warmUp, rowSeconds).switches();
      }
    }
    int megabytes = options.megabytes > 0 ? options.megabytes : options.quick ? 100 : 1_000;
    if (options.selectsAny(List.of(MemberChanges.replacementName(megabytes)))) {
      try (var contender = new Contender(system, program, DATA)) {
        new MemberChanges(contender, table, warmUp, rowSeconds).replacement(megabytes);
      }
    }
    program.add(Bulk.TXN_FLAG);
    int keys = options.bulkKeys() / 2;
    if (options.selectsAny(List.of(MemberChanges.smallReplacementName(keys)))) {
      try (var contender = new Contender(system, program, DATA)) {
        new MemberChanges(contender, table, 1, rowSeconds).replacementWithSmallKeys(keys);
      }
    }
    int values = options.bulkKeys() / 100 * 8;
    for (boolean isInOtherGroup : List.of(false, true)) {
      if (options.selectsAny(
          List.of(MemberChanges.mediumReplacementName(values, isInOtherGroup)))) {
        try (var contender = new Contender(system, program, DATA)) {
          new MemberChanges(contender, table, 1, rowSeconds)
              .replacementWithMediumValues(values, isInOtherGroup);
        }
      }
    }
  }

  /// Measures locks. The servers get another load first, because locks alone would need minutes to
  /// warm them up.
  private void locks() throws Exception {
    int warmUp = options.quick ? 20 : 40;
    int rowSeconds = options.secondsOr(10);
    if (system == Product.ZOOKEEPER) {
      try (var servers = new ZooKeeper(DATA)) {
        servers.warmUp(options.sizes().warmUp() * 6 + options.sizes().manyKeysWarmUp() * 2);
        new Locks(
                system,
                table,
                warmUp,
                rowSeconds,
                servers.awaitLeader(),
                node -> new Locker.OfCurator(servers.address(node), "bench"))
            .measure();
      }
      return;
    }
    try (var contender = newCluster()) {
      smallRequests(contender, table).warmUp();
      var addresses = contender.addresses();
      new Locks(
              system,
              table,
              warmUp,
              rowSeconds,
              contender.awaitLeader(),
              node ->
                  system.isEtcd()
                      ? new Locker.OfEtcd(addresses.get(node), "bench")
                      : new Locker.OfQuorate(addresses, node, "bench"))
          .measure();
    }
  }

  private SmallRequests smallRequests(Contender contender, Table results) {
    return new SmallRequests(contender, load, results, options.rows, options.sizes());
  }

  /// Starts a cluster whose Quorate nodes size themselves for 2 GiB of memory, as in the Helm
  /// chart. etcd has no such setting.
  private Contender withMemoryOfChart() throws IOException {
    var others = requireNonNullElse(System.getenv("QUORATE_JAVA_OPTS"), "");
    var program = new ArrayList<>(List.of("env", "QUORATE_JAVA_OPTS=-XX:MaxRAM=2g " + others));
    program.addAll(options.withoutQuota(system));
    return new Contender(system, program, DATA);
  }

  private Contender newCluster() throws IOException {
    return new Contender(system, options.program(system), DATA);
  }
}
