package io.quorate.bench.scenes;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.quorate.api.CompactionRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.SnapshotRequest;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.bench.load.Batches;
import io.quorate.bench.load.Call;
import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.Generator;
import io.quorate.bench.load.PacedCalls;
import io.quorate.bench.load.RangeReads;
import io.quorate.bench.load.RoundRobin;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Usage;
import io.quorate.client.QuorateClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/// Fills a store with pods of 15 kB, and sends it the writes of 5,000 Kubernetes nodes. Then it
/// lists and saves the store, restarts and replaces a node, and overwrites all data. Bytes, CPU
/// time and memory are those of one node.
public final class LargeStore implements AutoCloseable {
  private static final String GROUP = "large";
  private static final int POD_BYTES = 15_000;
  private static final int LEASE_BYTES = 500;
  private static final int LEASES = 5_000;
  private static final int WRITES_PER_SECOND = 600;

  /// The ratio of all writes to the writes of pods: one write in this many updates a pod, and the
  /// rest renew leases.
  private static final int WRITES_PER_POD = 6;

  /// The time between compactions: a fifth of the period that Kubernetes uses. If the writes last
  /// less than two periods, half of their time is used instead.
  private static final Duration COMPACTION_PERIOD = Duration.ofMinutes(1);

  private static final int OVERWRITES = 3;

  /// The number of compactions while all data are overwritten. Each follows an equal share of the
  /// puts.
  private static final int COMPACTIONS_PER_OVERWRITE = 20;

  private final Contender contender;
  private final Table table;
  private final Pattern selection;
  private final String name;
  private final boolean hasGroup;
  private final Dataset pods;
  private final Dataset leases = new Dataset("/registry/leases/", LEASES, LEASE_BYTES);
  private final RoundRobin connections;
  private final Channel channel;

  /// Prepares a store with pods of the given total size.
  ///
  /// @param selection selects the parts of the scene whose names contain a match
  /// @param hasGroup whether the data are in another group than `default`
  public LargeStore(
      Contender contender, Table table, Pattern selection, int megabytes, boolean hasGroup)
      throws IOException, InterruptedException {
    this.contender = contender;
    this.table = table;
    this.selection = selection;
    this.hasGroup = hasGroup;
    this.name = String.format(Locale.ROOT, "%,d MB of pods, ", megabytes);
    this.pods = new Dataset(Math.toIntExact(megabytes * 1_000_000L / POD_BYTES), POD_BYTES);
    contender.awaitSync();
    if (hasGroup) {
      try (var client = QuorateClient.builder().endpoints(contender.addresses()).build()) {
        client.groups().create(GROUP);
      }
    }
    this.connections = new RoundRobin(contender.addresses());
    this.channel = inGroup(connections);
  }

  private Channel inGroup(Channel plain) {
    return hasGroup ? GroupLoad.inGroup(plain, GROUP) : plain;
  }

  /// Fills the store, and runs the selected parts of the scene.
  ///
  /// @param time how long the simulated writes of Kubernetes last
  public void measure(Duration time) throws Exception {
    double seconds =
        Batches.of(POD_BYTES).write(channel, pods.keys, (_, count) -> pods.putMany(count));
    report("filling: MB per second", dataBytes() / 1e6 / seconds);
    if (isSelected("writes")) {
      writes(time);
    }
    report("memory: own MB", Usage.ownBytes(pid()) / 1e6);
    if (isSelected("list")) {
      long start = System.nanoTime();
      new RangeReads(channel, pods.keys).listInPages(() -> false);
      report("list of all: seconds", (System.nanoTime() - start) / 1e9);
    }
    if (isSelected("snapshot")) {
      snapshot();
    }
    if (isSelected("replacement") && contender.hosts().size() > 1) {
      report(
          "replacement of a node: seconds",
          new MemberChanges(contender, table, 0, 0).idleReplacement());
    }
    if (isSelected("overwriting")) {
      overwrite();
    }
    if (isSelected("restart")) {
      var restart = Restart.measure(contender, inGroup(contender.channel(0)), pods);
      report("restart: seconds until a count", restart.countSeconds());
    }
  }

  private void writes(Duration time) throws Exception {
    var events = new AtomicLong();
    watch(events);
    long read = Usage.readBytes(pid());
    long cpu = Usage.of(pid()).cpuMicros();
    var period = Collections.min(List.of(COMPACTION_PERIOD, time.dividedBy(2)));
    PacedCalls.Lap lap;
    var compactions = new ArrayList<CompletableFuture<?>>();
    try (var calls = new PacedCalls(WRITES_PER_SECOND, this::write)) {
      var left = time;
      for (long last = revision(); left.compareTo(period) > 0; left = left.minus(period)) {
        Thread.sleep(period);
        long next = revision();
        compactions.add(compaction(last).send(channel));
        last = next;
      }
      Thread.sleep(left);
      lap = calls.lap();
    }
    report("writes: p50 ms", lap.p50Millis());
    report("writes: p99 ms", lap.p99Millis());
    report("writes: failed", lap.failures());
    report("writes: GB read meanwhile", (Usage.readBytes(pid()) - read) / 1e9);
    report("writes: CPU seconds", (Usage.of(pid()).cpuMicros() - cpu) / 1e6);
    compactions.forEach(CompletableFuture::join);
    var goesOn = Generator.during(COMPACTION_PERIOD);
    while (events.get() < lap.calls() - lap.failures() && goesOn.test(0)) {
      Thread.sleep(100);
    }
    report(
        "writes: missing events",
        (double) Math.max(0, lap.calls() - lap.failures() - events.get()));
  }

  private Generator.Request write(int number) {
    var call = (number % WRITES_PER_POD == 0 ? pods : leases).putRandom(1);
    return () -> call.send(channel);
  }

  /// Watches pods and leases with their previous values, as kube-apiserver does.
  private void watch(AtomicLong events) {
    var all =
        WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("/registry/"))
            .setRangeEnd(ByteString.copyFromUtf8("/registry0"))
            .setStartRevision(revision() + 1)
            .setPrevKv(true);
    WatchGrpc.newStub(channel)
        .watch(
            new StreamObserver<>() {
              @Override
              public void onNext(WatchResponse response) {
                events.addAndGet(response.getEventsCount());
              }

              @Override
              public void onError(Throwable e) {} // the events of a failed watch count as missing

              @Override
              public void onCompleted() {}
            })
        .onNext(WatchRequest.newBuilder().setCreateRequest(all).build());
  }

  private long revision() {
    return KVGrpc.newBlockingStub(channel)
        .range(Dataset.range(0, 1).build())
        .getHeader()
        .getRevision();
  }

  private static Call<?, ?> compaction(long revision) {
    return new Call<>(
        KVGrpc.getCompactMethod(), CompactionRequest.newBuilder().setRevision(revision).build());
  }

  private void snapshot() {
    long start = System.nanoTime();
    var chunks =
        MaintenanceGrpc.newBlockingStub(inGroup(contender.channel(0)))
            .snapshot(SnapshotRequest.getDefaultInstance());
    long bytes = 0;
    while (chunks.hasNext()) {
      bytes += chunks.next().getBlob().size();
    }
    Dataset.expect("bytes that the snapshot lacks", 0, Math.max(0, dataBytes() - bytes));
    report("snapshot: seconds", (System.nanoTime() - start) / 1e9);
  }

  /// Overwrites the data several times, and measures the disk usage. The keys are chosen at random,
  /// so the data in each file of a store become obsolete only gradually.
  private void overwrite() throws Exception {
    long written = Usage.writtenBytes(pid());
    int part = pods.keys / COMPACTIONS_PER_OVERWRITE;
    for (int pass = 1; pass <= OVERWRITES; pass++) {
      long most = 0;
      for (int i = 0; i < COMPACTIONS_PER_OVERWRITE; i++) {
        Batches.of(POD_BYTES).write(channel, part, (_, count) -> pods.putRandom(count));
        compaction(revision()).send(channel).get();
        most = Math.max(most, Usage.diskBytes(contender.host(0).data()));
      }
      report(
          "overwriting: most disk in pass %s, times the data".formatted(pass),
          (double) most / (double) dataBytes());
    }
    report(
        "overwriting: bytes written for each byte put",
        (double) (Usage.writtenBytes(pid()) - written) / (double) (OVERWRITES * dataBytes()));
  }

  private long dataBytes() {
    return (long) pods.keys * POD_BYTES;
  }

  private long pid() {
    return contender.pids()[0];
  }

  private boolean isSelected(String part) {
    return selection.matcher(name + part).find();
  }

  private void report(String row, double value) {
    table.report(name + row, contender.system, value);
  }

  @Override
  public void close() {
    connections.close();
  }
}
