package io.quorate.bench.scenes;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.StatusRuntimeException;
import io.quorate.api.KVGrpc;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.PutRequest;
import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.Generator;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.server.local.NodeProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// Measures a migration from three members of etcd to three Quorate nodes that take over the same
/// ports, while a client writes.
public final class MoveFromEtcd {
  private static final int VALUE_BYTES = 20_000;
  private static final int PUTS_TOGETHER = 50;
  private static final int LEASES = 5_000;
  private static final int LEASE_SECONDS = 3_600;

  /// The pause before each write. After a failure, the client makes a new channel, so that the
  /// measured gap does not include gRPC's pauses between attempts to connect.
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(20);

  private final Contender etcd;
  private final Contender quorate;
  private final String program;
  private final Table table;
  private volatile boolean isWriting = true;
  private volatile long longestGap;

  /// Prepares the migration from one running cluster to the other.
  ///
  /// @param program the launcher `quorate`
  public MoveFromEtcd(Contender etcd, Contender quorate, String program, Table table) {
    this.etcd = etcd;
    this.quorate = quorate;
    this.program = program;
    this.table = table;
  }

  /// Returns the prefix of the names of the rows for a store of the given size.
  public static String rowsOf(int megabytes) {
    return "move, %s MB: ".formatted(megabytes);
  }

  public void run(int megabytes) throws Exception {
    for (int node = 0; node < Contender.NODES; node++) {
      quorate.kill(node);
      quorate.start(node, "--take-over-client-urls=http://" + etcd.addresses().get(node));
    }
    fill(megabytes);
    quorate.awaitSync();
    var follow = new NodeProcess(quorate.directory().resolve("follow.log"));
    var writer = Thread.ofPlatform().daemon().start(this::write);
    try {
      long start = System.nanoTime();
      follow.start(command("follow"), List.of("--from=" + String.join(",", etcd.addresses())));
      while (!follow.log().contains("follows etcd")) {
        if (!follow.isAlive()) {
          throw new IllegalStateException("the move has ended: " + follow.log());
        }
        Thread.sleep(100);
      }
      table.report(
          rowsOf(megabytes) + "seconds for the first copy",
          quorate.system,
          (System.nanoTime() - start) / 1e9);
      long pauseMillis = cutOver();
      Thread.sleep(Duration.ofSeconds(3));
      table.report(
          rowsOf(megabytes) + "pause as the command counts it, ms",
          quorate.system,
          (double) pauseMillis);
    } finally {
      isWriting = false;
      writer.join();
      follow.kill();
    }
    table.report(
        rowsOf(megabytes) + "longest time without a write, ms", quorate.system, longestGap / 1e6);
  }

  private void fill(int megabytes) throws Exception {
    var channel = etcd.channel(etcd.awaitLeader());
    var data = new Dataset(Math.toIntExact(megabytes * 1_000_000L / VALUE_BYTES), VALUE_BYTES);
    new Generator(4)
        .call(
            channel,
            sent -> (sent + 1) * PUTS_TOGETHER <= data.keys,
            sent -> data.putInOrder(sent * PUTS_TOGETHER, PUTS_TOGETHER));
    var leases = LeaseGrpc.newBlockingStub(channel);
    for (int i = 0; i < LEASES; i++) {
      var _ = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build());
    }
  }

  private List<String> command(String step) {
    return new ArrayList<>(
        List.of(program, "move", step, "--endpoints=" + String.join(",", quorate.addresses())));
  }

  private long cutOver() throws IOException, InterruptedException {
    var line = command("cut-over");
    line.add("--output=json");
    line.add(
        LongStream.of(etcd.pids())
            .mapToObj(String::valueOf)
            .collect(Collectors.joining(" ", "--stop=kill -9 ", "")));
    longestGap = 0;
    var process = new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    var out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    Dataset.expect("the exit code of the cut-over", 0, process.waitFor());
    return JsonParser.parseString(out).getAsJsonObject().get("pauseMillis").getAsLong();
  }

  private void write() {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("probe")).build();
    long written = System.nanoTime();
    while (isWriting) {
      var channel =
          Grpc.newChannelBuilder(etcd.addresses().getFirst(), InsecureChannelCredentials.create())
              .build();
      try {
        while (isWriting) {
          LockSupport.parkNanos(WRITE_INTERVAL.toNanos());
          var _ = KVGrpc.newBlockingStub(channel).withDeadlineAfter(Duration.ofSeconds(5)).put(put);
          longestGap = Math.max(longestGap, System.nanoTime() - written);
          written = System.nanoTime();
        }
      } catch (StatusRuntimeException e) {
        longestGap = Math.max(longestGap, System.nanoTime() - written);
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
