package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.SnapshotRequest;
import io.quorate.client.ByteSequence;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.system.Cluster;
import io.quorate.system.Homes;
import io.quorate.system.Node;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One owner of [SoakIT]. Each value begins with the number of its write, so a list shows whether
/// an acknowledged write was lost.
final class SoakOwner implements Callable<String>, AutoCloseable {
  enum Habit {
    /// An owner that writes little, and tries another node once a call has failed.
    QUIET,
    COMPACTS_IN_TIME,
    /// An owner that compacts only when its quota refuses a write.
    FILLS_ITS_HOME
  }

  private static final int KEYS = 200;
  private static final List<Integer> SIZES = List.of(200, 8_000, 100_000);
  private static final int WRITES_PER_LIST = 250;

  /// How long the owner stops reading a snapshot. This is longer than a node waits for a reader.
  private static final Duration STALL = Duration.ofSeconds(80);

  private final Cluster cluster;
  private final String name;
  private final Habit habit;
  private final Random random;
  private final QuorateClient client;
  private final Map<String, Long> acknowledged = new HashMap<>();

  private volatile boolean isStopped;
  private @Nullable Node backup;
  private long nextBackup;
  private long writes;
  private int failures;
  private int refusals;
  private int backups;

  SoakOwner(Cluster cluster, String name, Habit habit, Random random) {
    this.cluster = cluster;
    this.name = name;
    this.habit = habit;
    this.random = random;
    this.client = Homes.connect(cluster, name);
    this.nextBackup = System.nanoTime() + random.nextLong(STALL.toNanos());
  }

  void stop() {
    isStopped = true;
  }

  /// @return a summary
  @Override
  public String call() throws InterruptedException {
    while (!isStopped) {
      if (habit == Habit.QUIET) {
        workAtAnyNode();
      } else {
        work();
      }
      Thread.sleep(150);
    }
    assertComplete();
    assertThat(acknowledged).isNotEmpty();
    assertThat(refusals > 0).as("%s met its quota", name).isEqualTo(habit == Habit.FILLS_ITS_HOME);
    return "%s, %s: %d writes, %d failed calls, %d times full, %d stalled backups"
        .formatted(name, habit, writes, failures, refusals, backups);
  }

  private void workAtAnyNode() {
    var errors = new ArrayList<String>();
    int first = random.nextInt(cluster.size());
    for (int attempt = 0; attempt < cluster.size(); attempt++) {
      var atOneNode = client.only((first + attempt) % cluster.size()).within(Duration.ofSeconds(5));
      try {
        var key = write(atOneNode, 200);
        assertThat(numberOf(atOneNode.get(key).orElseThrow())).isEqualTo(writes);
        return;
      } catch (QuorateException e) {
        failures++;
        errors.add(e.getMessage());
      }
    }
    throw new AssertionError("a quiet owner's call has failed at each node: " + errors);
  }

  private void work() {
    try {
      write(client, SIZES.get(random.nextInt(SIZES.size())));
      if (writes % WRITES_PER_LIST == 0) {
        assertComplete();
        if (habit == Habit.COMPACTS_IN_TIME) {
          compact();
        }
      }
    } catch (QuorateException e) {
      if (String.valueOf(e.getMessage()).contains("database space exceeded")) {
        refusals++;
        makeRoom();
      } else {
        failures++;
      }
    }
    if (System.nanoTime() > nextBackup) {
      nextBackup = System.nanoTime() + STALL.toNanos();
      stallBackup();
    }
  }

  /// @return the key
  private String write(QuorateClient at, int bytes) {
    var key = "key" + random.nextInt(KEYS);
    var value = new byte[bytes];
    random.nextBytes(value);
    ByteBuffer.wrap(value).putLong(++writes);
    at.put(Put.of(ByteSequence.of(key), ByteSequence.of(value)));
    acknowledged.put(key, writes);
    return key;
  }

  private static long numberOf(KeyValue stored) {
    return ByteBuffer.wrap(stored.value().toByteArray()).getLong();
  }

  private void assertComplete() {
    var found =
        client.get(Query.of(KeyRange.prefix(ByteSequence.of("key")))).keyValues().stream()
            .collect(Collectors.toMap(each -> each.key().toString(), SoakOwner::numberOf));
    acknowledged.forEach((key, number) ->
        assertThat(found.get(key)).as("%s of %s", key, name).isGreaterThanOrEqualTo(number));
  }

  private void compact() {
    client
        .maintenance()
        .compact(client.get(Query.of(KeyRange.prefix(ByteSequence.of("none")))).revision(), true);
  }

  private void makeRoom() {
    try {
      compact();
      client.maintenance().alarms().forEach(client.maintenance()::disarm);
    } catch (QuorateException e) {
      failures++;
    }
  }

  /// Reads the first part of a snapshot, and then nothing.
  private void stallBackup() {
    endBackup();
    backup = Node.at(cluster.endpoint(1 + random.nextInt(cluster.size())), Node.UNNAMED);
    try {
      var login = AuthenticateRequest.newBuilder().setName(name).setPassword(Homes.PASSWORD);
      var headers = new Metadata();
      headers.put(
          Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
          AuthGrpc.newBlockingStub(backup.channel())
              .withDeadlineAfter(Duration.ofSeconds(5))
              .authenticate(login.build())
              .getToken());
      MaintenanceGrpc.newBlockingStub(backup.channel())
          .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
          .withDeadlineAfter(STALL)
          .snapshot(SnapshotRequest.getDefaultInstance())
          .next();
      backups++;
    } catch (StatusRuntimeException e) {
      failures++;
    }
  }

  private void endBackup() {
    if (backup != null) {
      backup.close();
    }
  }

  @Override
  public void close() {
    endBackup();
    client.close();
  }
}
