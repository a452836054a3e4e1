package io.quorate.bench.scenes;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.errors.Failure;
import io.quorate.bench.load.Batches;
import io.quorate.bench.load.Call;
import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.Writers;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.client.Changes;
import io.quorate.client.Membership;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Measures how [Writers] at the leader fare while the protocol is switched, and while a node is
/// replaced.
public final class MemberChanges {
  /// The server flag that raises the quota, because the data and the writers' history exceed the
  /// default quota.
  public static final String QUOTA_FLAG = "--quota-backend-bytes=" + (8L << 30);

  /// The prefix of the names of the rows of [#switches].
  public static final String SWITCH = "switch of protocol, %s writers: ".formatted(Writers.COUNT);

  /// The protocols to switch to. Starting from Raft, this order covers all six switches between two
  /// protocols.
  private static final List<String> TOUR = List.of("paxos", "zab", "raft", "zab", "paxos", "raft");

  private static final int TOURS = 3;

  /// How long the measurement of a protocol switch continues after the switch is answered. Before
  /// each switch, the writers run undisturbed for the same time.
  private static final Duration SETTLING = Duration.ofMillis(500);

  private static final int VALUE_BYTES = 10_000;
  private static final int SMALL_VALUE_BYTES = 80;
  private static final int MEDIUM_VALUE_BYTES = 500;
  private static final int FEW_WRITERS = 8;
  private static final Duration LIGHT_PACE = Duration.ofMillis(10);
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration PATIENCE = Duration.ofMinutes(15);

  private final Contender contender;
  private final Table table;
  private final Duration warmUp;
  private final Duration row;

  /// The group that holds the data while the replacement of a node is measured, or null for
  /// `default`.
  private @Nullable String group;

  public MemberChanges(Contender contender, Table table, int warmUpSeconds, int seconds) {
    this.contender = contender;
    this.table = table;
    this.warmUp = Duration.ofSeconds(warmUpSeconds);
    this.row = Duration.ofSeconds(seconds);
  }

  private void add(String name, double value) {
    System.err.printf(Locale.ROOT, "  %-70s %,10.2f%n", name, value);
    table.add(name, contender.system, value);
  }

  private QuorateClient connect(int node) {
    return QuorateClient.builder()
        .endpoints(contender.addresses().get(node))
        .retryFor(Duration.ofSeconds(30))
        .build();
  }

  /// Measures the writers during switches of protocol. The first pass through [#TOUR] is a warm-up.
  public void switches() throws Exception {
    int leader = contender.awaitLeader();
    try (var client = connect(leader);
        var writers = new Writers(contender.channel(leader))) {
      for (var protocol : TOUR) {
        client.groups().switchProtocol("default", protocol);
        Thread.sleep(warmUp.dividedBy(TOUR.size()));
      }
      for (int i = 0; i < TOURS * TOUR.size(); i++) {
        var protocol = TOUR.get(i % TOUR.size());
        writers.lap();
        Thread.sleep(SETTLING);
        var before = writers.lap();
        client.groups().switchProtocol("default", protocol);
        Thread.sleep(SETTLING);
        var during = writers.lap();
        System.err.println("  to " + protocol);
        add(SWITCH + "longest pause, ms", during.pauseMillis());
        add(SWITCH + "longest pause just before, ms", before.pauseMillis());
        add(SWITCH + "slowest put, ms", during.slowestMillis());
        add(SWITCH + "failed puts", during.failures());
      }
    }
  }

  /// Returns the prefix of the names of the rows of [#replacement].
  public static String replacementName(int megabytes) {
    return "replacing a node with %s MB, %s writers: ".formatted(megabytes, Writers.COUNT);
  }

  /// Returns the prefix of the names of the rows of [#replacementWithSmallKeys].
  public static String smallReplacementName(int keys) {
    return String.format(Locale.ROOT, "replacing a node with %,d small keys, 1 writer: ", keys);
  }

  /// Returns the prefix of the names of the rows of [#replacementWithMediumValues].
  public static String mediumReplacementName(int keys, boolean isInOtherGroup) {
    return String.format(
        Locale.ROOT,
        "replacing a node with %,d medium values%s, %s writers: ",
        keys,
        isInOtherGroup ? " in another group" : "",
        FEW_WRITERS);
  }

  /// Measures the replacement of a node that holds large values, under full load.
  public void replacement(int megabytes) throws Exception {
    fill(megabytes);
    replacement(replacementName(megabytes), Writers::new);
  }

  /// Measures the replacement of a node that holds large values, under a light load.
  ///
  /// @param whenFilled runs before the node is replaced
  void quietReplacement(String name, int megabytes, Runnable whenFilled) throws Exception {
    fill(megabytes);
    contender.awaitSync();
    whenFilled.run();
    replacement(name, leader -> new Writers(leader, 1, LIGHT_PACE));
  }

  /// Measures the replacement of a node that holds small values, under a light load.
  public void replacementWithSmallKeys(int keys) throws Exception {
    Bulk.fill(
        channel(contender.awaitLeader()), keys, new Dataset(keys, SMALL_VALUE_BYTES)::putInOrder);
    contender.awaitSync();
    replacement(smallReplacementName(keys), leader -> new Writers(leader, 1, LIGHT_PACE));
  }

  /// Measures the replacement of a node whose values are just too small for value files, under a
  /// moderate load.
  ///
  /// @param isInOtherGroup whether Quorate has the data in another group than `default`
  public void replacementWithMediumValues(int keys, boolean isInOtherGroup) throws Exception {
    int leader = contender.awaitLeader();
    if (isInOtherGroup && !contender.system.isEtcd()) {
      group = "large";
      try (var client = connect(leader)) {
        client.groups().create(group);
      }
    }
    Bulk.fill(channel(leader), keys, new Dataset(keys, MEDIUM_VALUE_BYTES)::putInOrder);
    contender.awaitSync();
    replacement(
        mediumReplacementName(keys, isInOtherGroup),
        channel -> new Writers(channel, FEW_WRITERS, Duration.ZERO));
  }

  private Channel channel(int node) {
    var channel = contender.channel(node);
    return group == null ? channel : GroupLoad.inGroup(channel, group);
  }

  /// Kills a follower, deletes its data, and measures its replacement. The measured time runs from
  /// the first command of the replacement until the empty node votes.
  private void replacement(String name, Function<Channel, Writers> load) throws Exception {
    int leader = contender.awaitLeader();
    int victim = (leader + 1) % Contender.NODES;
    long id = contender.status(victim).getHeader().getMemberId();
    try (var client = connect(leader);
        var writers = load.apply(channel(leader))) {
      Thread.sleep(warmUp);
      writers.lap();
      Thread.sleep(row);
      var before = writers.lap();
      contender.wipe(victim);
      writers.lap();
      replace(client.membership(), victim, id);
      var during = writers.lap();

      countAllKeys(victim);
      add(name + "seconds until it votes", during.seconds());
      add(
          name + "seconds until it has counted all keys",
          during.seconds() + writers.lap().seconds());
      add(name + "puts per second before", before.perSecond());
      add(name + "puts per second meanwhile", during.perSecond());
      add(name + "share of the earlier rate", during.perSecond() / before.perSecond());
      add(name + "failed puts", during.failures());
    }
  }

  /// Counts all keys at a new node, retrying until it answers. The call waits for a connection,
  /// because the channel may remember that the node was down. A member of etcd refuses the call
  /// until it has applied its own promotion.
  private void countAllKeys(int node) throws InterruptedException {
    var zero = ByteString.copyFrom(new byte[1]);
    var all = RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).setCountOnly(true).build();
    contender.channel(node).resetConnectBackoff();
    var stub = KVGrpc.newBlockingStub(channel(node)).withWaitForReady().withDeadlineAfter(PATIENCE);
    while (true) {
      try {
        stub.range(all);
        return;
      } catch (StatusRuntimeException e) {
        if (!Failure.NOT_FOR_LEARNER.text().equals(e.getStatus().getDescription())) {
          throw e;
        }
        Thread.sleep(10);
      }
    }
  }

  /// Fills the store with the given amount of data. The values are random, so that no system can
  /// compress them.
  private void fill(int megabytes) throws Exception {
    var leader = contender.leaderChannel();
    var random = new SplittableRandom(42);
    int keys = Math.toIntExact(megabytes * 1_000_000L / VALUE_BYTES);
    Batches.of(VALUE_BYTES).write(leader, keys, (first, count) -> puts(first, count, random));
  }

  private static Call<?, ?> puts(int first, int count, SplittableRandom random) {
    var request = TxnRequest.newBuilder();
    var value = new byte[VALUE_BYTES];
    for (int number = first; number < first + count; number++) {
      random.nextBytes(value);
      var put =
          PutRequest.newBuilder()
              .setKey(Dataset.key("data/", number))
              .setValue(ByteString.copyFrom(value));
      request.addSuccess(RequestOp.newBuilder().setRequestPut(put));
    }
    return new Call<>(KVGrpc.getTxnMethod(), request.build());
  }

  /// Replaces a follower while no client writes.
  ///
  /// @return the seconds until the empty node votes in all groups, and has answered a count
  double idleReplacement() throws Exception {
    int leader = contender.awaitLeader();
    int victim = (leader + 1) % Contender.NODES;
    long id = contender.status(victim).getHeader().getMemberId();
    try (var client = connect(leader)) {
      contender.wipe(victim);
      long start = System.nanoTime();
      replace(client.membership(), victim, id);
      countAllKeys(victim);
      return (System.nanoTime() - start) / 1e9;
    }
  }

  private void replace(Membership membership, int node, long id) throws Exception {
    if (contender.system.isEtcd()) {
      replaceInEtcd(membership, node, id);
    } else {
      replaceInQuorate(membership, node, id);
    }
  }

  private void replaceInQuorate(Membership membership, int node, long id) throws Exception {
    long added = membership.replace(Long.toHexString(id)).newNodeId();
    contender.join(node);
    await(() ->
        membership
            .changes()
            .node(added)
            .filter(each -> each.stage() == Changes.Stage.MEMBER)
            .isPresent());
  }

  /// Replaces a member by etcd's procedure, which adds a learner first. A new voter would count in
  /// the quorum before it has the data.
  private void replaceInEtcd(Membership membership, int node, long id) throws Exception {
    membership.remove(id);
    long added = membership.addLearner(List.of(contender.peerUrl(node))).nodeId();
    contender.join(node);
    await(() -> tryToPromote(membership, added));
  }

  /// Tries to promote a learner of etcd, and returns whether it is now a voter. etcd refuses while
  /// the learner lags, and times out while the leader is busy. A promotion that timed out can still
  /// take effect, so the member list decides after a failure.
  private static boolean tryToPromote(Membership membership, long learner) {
    try {
      membership.promote(learner);
      return true;
    } catch (QuorateException.Refused | QuorateException.Unknown e) {
      return membership.list().stream()
          .anyMatch(member -> member.nodeId() == learner && !member.isLearner());
    }
  }

  private void await(BooleanSupplier votes) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (!votes.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException(
            "the new node of %s has no vote after %s minutes"
                .formatted(contender.system.label, PATIENCE.toMinutes()));
      }
      Thread.sleep(POLL);
    }
  }
}
