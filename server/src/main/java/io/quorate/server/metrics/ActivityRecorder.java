package io.quorate.server.metrics;

import io.quorate.api.quorate.NodeActivity;
import io.quorate.base.Bytes;
import io.quorate.node.DurationHistogram;
import io.quorate.replica.ports.Worker;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.Version;
import io.quorate.server.rpc.RpcCounters;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Records the recent requests and the resources of a node, for `Groups/Activity`. It only reads
/// the counters of the client ports, so it adds nothing to a request. Used on the node's loop.
public final class ActivityRecorder {
  private static final int INTERVAL_SECONDS = 2;
  private static final String KEY_VALUE_SERVICE = "etcdserverpb.KV";
  private static final Set<String> READS = Set.of("Range");
  private static final Set<String> WRITES = Set.of("Put", "DeleteRange", "Txn");

  private final ServerConfig config;
  private final RpcCounters calls;
  private final Worker background;
  private final long started = System.nanoTime();
  private final RequestHistory history =
      new RequestHistory(
          new RequestHistory.Reading(started, RpcCounters.newTimes(), RpcCounters.newTimes()));

  /// The latest measurement of memory and disk. The background worker writes it.
  private volatile NodeActivity resources = NodeActivity.getDefaultInstance();

  private boolean isMeasuring;

  /// Creates the recorder for a node.
  ///
  /// @param background the worker that queries the operating system, because a failing disk may not
  ///   answer
  public ActivityRecorder(ServerConfig config, RpcCounters calls, Worker background) {
    this.config = config;
    this.calls = calls;
    this.background = background;
  }

  /// Starts recording, which continues until the loop ends. Called once all API methods have their
  /// counters.
  public void startOn(ScheduledExecutorService loop) {
    loop.execute(this::measureResources);
    var _ =
        loop.scheduleWithFixedDelay(
            this::sample, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
  }

  private void sample() {
    var reads = times(READS).plus(calls.treeReads());
    var writes = times(WRITES).plus(calls.treeWrites());
    history.add(new RequestHistory.Reading(System.nanoTime(), reads, writes));
    measureResources();
  }

  private DurationHistogram times(Set<String> methods) {
    return calls.methods().stream()
        .filter(each -> each.service().equals(KEY_VALUE_SERVICE) && methods.contains(each.name()))
        .map(RpcMetrics::together)
        .reduce(RpcCounters.newTimes(), DurationHistogram::plus);
  }

  private void measureResources() {
    if (!isMeasuring) {
      isMeasuring = true;
      background.run(() -> resources = readResources(), () -> isMeasuring = false);
    }
  }

  private NodeActivity readResources() {
    var directory = config.dataDir().toFile();
    var runtime = Runtime.getRuntime();
    return NodeActivity.newBuilder()
        .setResidentBytes(ProcessFacts.residentBytes())
        .setHeapBytes(runtime.totalMemory() - runtime.freeMemory())
        .setMaxHeapBytes(runtime.maxMemory())
        .setDiskFreeBytes(directory.getUsableSpace())
        .setDiskBytes(directory.getTotalSpace())
        .build();
  }

  /// Returns the recent requests and the resources of the node as an encoded [NodeActivity].
  public Bytes report() {
    long now = System.nanoTime();
    return Bytes.of(
        resources.toBuilder()
            .setVersion(Version.QUORATE)
            .setUptimeMillis(TimeUnit.NANOSECONDS.toMillis(now - started))
            .addAllSamples(history.samples(now))
            .build()
            .toByteArray());
  }
}
