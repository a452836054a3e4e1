package io.quorate.server.auth;

import com.google.gson.stream.JsonWriter;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.FileDisk;
import io.quorate.server.disk.OwnerOnly;
import io.quorate.services.auth.AuthPorts.AuditRecord;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Appends one line of JSON per call to a file, on a thread of its own. A slow or full disk never
/// holds up the node: lines are dropped then, and a later line records how many were dropped.
///
/// The file is opened for each batch, so a rotation only has to rename it.
final class AuditLog implements Consumer<AuditRecord> {
  private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
  static final int MAX_WAITING = 65_536;
  private static final int MAX_TEXT_LENGTH = 256;
  private static final long INTERVAL_MILLIS = 100;
  private static final long CLOSE_MILLIS = 10_000;

  private final Path file;
  private final BlockingQueue<AuditRecord> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
  private final AtomicLong lost = new AtomicLong();
  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread thread =
      Thread.ofPlatform().name("quorate-audit").daemon().unstarted(this::run);
  private boolean isFailing;

  /// Creates the audit log, and checks that its file can be written.
  ///
  /// @throws UsageException if the file cannot be written
  AuditLog(Path file) {
    this.file = file;
    if (Files.isDirectory(file)) {
      throw new UsageException(
          "--audit-log must name a file, but %s is a directory".formatted(file));
    }
    try {
      // Only a regular file is opened as a test, because opening a pipe would wait for its reader.
      if (!Files.exists(file) || Files.isRegularFile(file)) {
        open().close();
      }
    } catch (IOException e) {
      throw new UsageException(
          "cannot write the audit log %s (%s): create its directory, and check the permissions"
              .formatted(file, FileDisk.reason(e)));
    }
  }

  void start() {
    thread.start();
  }

  @Override
  public void accept(AuditRecord call) {
    var cut =
        new AuditRecord(
            call.timeMillis(),
            cut(call.user()),
            cut(call.identities()),
            call.address(),
            cut(call.group()),
            call.call(),
            cut(call.target()),
            call.outcome(),
            call.revision());
    if (!waiting.offer(cut)) {
      lost.incrementAndGet();
    }
  }

  /// Truncates a string of an audit record, because clients choose these strings and could make
  /// them very long.
  private static String cut(String text) {
    return text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH) + "…";
  }

  /// Writes the remaining lines, unless the disk hangs.
  void close() throws InterruptedException {
    closing.countDown();
    if (thread.isAlive()) {
      thread.join(CLOSE_MILLIS);
    }
  }

  private void run() {
    try {
      while (!closing.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
        writeWaiting();
      }
      writeWaiting();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Writer open() throws IOException {
    var options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    var channel = Files.newByteChannel(file, options, OwnerOnly.FILE);
    return new BufferedWriter(
        new OutputStreamWriter(Channels.newOutputStream(channel), StandardCharsets.UTF_8));
  }

  private void writeWaiting() {
    var calls = new ArrayList<AuditRecord>();
    waiting.drainTo(calls);
    long missing = lost.getAndSet(0);
    if (calls.isEmpty() && missing == 0) {
      return;
    }
    try (var out = open()) {
      for (var call : calls) {
        write(call, out);
      }
      if (missing > 0) {
        line(out, Instant.now()).name("lost").value(missing).endObject();
        out.write('\n');
      }
    } catch (IOException e) {
      lost.addAndGet(missing + calls.size());
      if (!isFailing) {
        LOG.error(
            "cannot write the audit log {}, so its lines are lost: {}", file, FileDisk.reason(e));
      }
      isFailing = true;
      return;
    }
    isFailing = false;
  }

  private static JsonWriter line(Writer out, Instant time) throws IOException {
    return new JsonWriter(out).beginObject().name("time").value(time.toString());
  }

  private static void write(AuditRecord call, Writer out) throws IOException {
    var line = line(out, Instant.ofEpochMilli(call.timeMillis()));
    line.name("user").value(call.user());
    if (!call.identities().isEmpty()) {
      line.name("identities").value(call.identities());
    }
    line.name("address").value(call.address());
    line.name("group").value(call.group()).name("call").value(call.call());
    if (!call.target().isEmpty()) {
      line.name("target").value(call.target());
    }
    line.name("outcome").value(call.outcome());
    if (call.revision() != 0) {
      line.name("revision").value(call.revision());
    }
    line.endObject();
    out.write('\n');
  }
}
