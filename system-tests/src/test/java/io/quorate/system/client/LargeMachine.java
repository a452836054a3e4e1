package io.quorate.system.client;

import io.grpc.Context;
import io.quorate.client.Codec;
import io.quorate.client.KeyRange;
import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.Replicated;
import io.quorate.system.Cluster;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/// A state of 256 MiB, and a program with a copy of it. Its arguments are a role and the endpoints.
final class LargeMachine implements Machine<byte[], Integer> {
  private static final MachineType<LargeMachine, byte[], Integer> TYPE =
      MachineType.of("large", LargeMachine::new, Codec.BYTES);

  private static final int BLOCKS = 4_096;
  private static final int BLOCK_BYTES = 64 << 10;

  private final List<byte[]> blocks = new ArrayList<>();
  private boolean isLoaded;
  private long saveMillis;

  /// Fills the state at the first command. Later commands change nothing.
  @Override
  public Integer apply(byte[] command, Context context) {
    var random = new Random(context.time().toEpochMilli());
    while (blocks.size() < BLOCKS) {
      blocks.add(new byte[BLOCK_BYTES]);
      random.nextBytes(blocks.getLast());
    }
    return blocks.size();
  }

  @Override
  public void save(DataOutputStream out) throws IOException {
    long start = System.nanoTime();
    for (var block : blocks) {
      out.write(block);
    }
    saveMillis = millisSince(start);
  }

  @Override
  public void load(DataInputStream in) throws IOException {
    isLoaded = true;
    while (blocks.size() < BLOCKS) {
      blocks.add(new byte[BLOCK_BYTES]);
      in.readFully(blocks.getLast());
    }
  }

  private long checksum() {
    var sum = new CRC32C();
    blocks.forEach(sum::update);
    return sum.getValue();
  }

  /// @return what the program has printed
  static String run(String role, String endpoints) throws Exception {
    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var command =
        new ProcessBuilder(
            java,
            "-Xmx320m",
            "-XX:+UseG1GC",
            "-XX:MaxDirectMemorySize=64m",
            LargeMachine.class.getName(),
            role,
            endpoints);
    command.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    return Cluster.run(command, Duration.ofMinutes(5)).success();
  }

  private static long millisSince(long start) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
  }

  private static long count(QuorateClient client, String prefix) {
    var query = Query.of(KeyRange.prefix("quorate/machine/" + prefix)).part(Query.Part.COUNT);
    return client.inGroup("large").get(query).count();
  }

  private static boolean hasSnapshot(QuorateClient client) {
    return client.inGroup("large").get("quorate/machine/head").orElseThrow().version() > 1;
  }

  public static void main(String[] arguments) throws InterruptedException {
    long start = System.nanoTime();
    try (var client =
            QuorateClient.builder().endpoints(arguments[1]).timeout(Duration.ofMinutes(1)).build();
        var copy = client.replicate("large", TYPE)) {
      switch (arguments[0]) {
        case "save" -> save(client, copy);
        case "go-on" -> goOn(client, copy);
        default -> {
          long millis = millisSince(start);
          System.out.println(copy.read(LargeMachine::checksum));
          System.out.printf(
              "ready after %s ms, loaded a snapshot: %s%n", millis, copy.read(it -> it.isLoaded));
        }
      }
    }
  }

  private static void save(QuorateClient client, Replicated<LargeMachine, byte[], Integer> copy)
      throws InterruptedException {
    while (count(client, "copies/") < 2) {
      Thread.sleep(20);
    }
    for (int i = 0; i < 9; i++) {
      copy.apply(new byte[500_000]); // the log outgrows 4 MiB
    }
    long start = System.nanoTime();
    while (!hasSnapshot(client)) {
      Thread.sleep(20);
    }
    long millis = millisSince(start);
    System.out.println(copy.read(LargeMachine::checksum));
    System.out.printf(
        "saved in %s ms, stored after %s ms%n", copy.read(it -> it.saveMillis), millis);
  }

  /// Applies commands while the other copy saves and stores its snapshot.
  private static void goOn(QuorateClient client, Replicated<LargeMachine, byte[], Integer> copy)
      throws InterruptedException {
    while (copy.position() < 9) {
      Thread.sleep(20);
    }
    var times = new ArrayList<Long>();
    while (!hasSnapshot(client)) {
      long start = System.nanoTime();
      copy.apply(new byte[1]);
      times.add(millisSince(start));
    }
    Collections.sort(times);
    System.out.printf(
        "answers meanwhile: %s, median %s ms, slowest %s ms%n",
        times.size(), times.get(times.size() / 2), times.getLast());
  }
}
