package io.quorate.cli.admin.backup;

import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.upload.Bucket;
import io.quorate.archive.upload.Upload;
import io.quorate.archive.write.Archiver;
import io.quorate.archive.write.Status;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the upload of `quorate backup run` on two threads, and repeats what fails.
final class Uploader {
  /// The time between the beginnings of two uploads of the log, and the pause after a failure.
  private static final long PERIOD_MILLIS = 5_000;

  private static final long FINISH_MILLIS = 3_000;
  private static final long COMPARE_MILLIS = 60_000;
  private static final long WARNING_MILLIS = 60_000;

  private interface Step {
    /// Runs one step of the upload.
    ///
    /// @return whether the next step may follow without a pause
    boolean run() throws IOException;
  }

  private final Bucket bucket;
  private final long retentionMillis;
  private final Supplier<Status> status;
  private final ArchiveLoop loop;
  private final AtomicLong failures = new AtomicLong();
  private volatile @Nullable Upload upload;

  /// The newest moment that can be restored from the bucket.
  private volatile Status.@Nullable End uploaded;

  private volatile long nextWarningAt = Long.MIN_VALUE;
  private long nextComparisonAt;

  Uploader(Bucket bucket, long retentionMillis, Supplier<Status> status, ArchiveLoop loop) {
    this.bucket = bucket;
    this.retentionMillis = retentionMillis;
    this.status = status;
    this.loop = loop;
    this.nextComparisonAt = loop.elapsed() + COMPARE_MILLIS;
  }

  void start() {
    Thread.ofPlatform().name("quorate-upload-log").daemon().start(() -> repeat(this::sendLog));
    Thread.ofPlatform().name("quorate-upload-rest").daemon().start(() -> repeat(this::sendRest));
  }

  private void repeat(Step step) {
    try {
      while (true) {
        long begun = loop.elapsed();
        try {
          if (!step.run()) {
            Thread.sleep(Math.max(0, begun + PERIOD_MILLIS - loop.elapsed()));
          }
        } catch (IOException | ArchiveException e) {
          onFailure(String.valueOf(e.getMessage()));
          Thread.sleep(PERIOD_MILLIS);
        }
      }
    } catch (InterruptedException | RuntimeException e) {
      loop.end(e);
    }
  }

  private void onFailure(String why) {
    failures.incrementAndGet();
    if (loop.elapsed() >= nextWarningAt) {
      nextWarningAt = loop.elapsed() + WARNING_MILLIS;
      loop.warn(
          "the upload has failed, and is repeated in %s s: %s"
              .formatted(PERIOD_MILLIS / 1_000, why));
    }
  }

  /// Uploads the last restore points when the command stops, but waits only briefly for that
  /// upload.
  void finish() throws InterruptedException {
    var last = new FutureTask<>(this::sendLog);
    Thread.ofPlatform().daemon().start(last);
    try {
      last.get(FINISH_MILLIS, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      loop.warn(
          "the newest restore points are not uploaded. The next start of the command uploads them");
    }
    // The rclone child processes are ended, because an upload that outlived this command could
    // overwrite a newer upload by the next command.
    ProcessHandle.current().children().forEach(ProcessHandle::destroy);
  }

  private synchronized boolean sendLog() throws IOException {
    var end = status.get().end();
    if (end == null) {
      return false;
    }
    var open = upload;
    if (open == null || !open.isOf(end.archive())) {
      uploaded = null;
      long fileMillis = Archiver.Limits.UPLOADED.fileMillis();
      open = new Upload(end.archive(), bucket, retentionMillis, fileMillis, loop::info);
      upload = open;
    }
    if (open.sendLog(end)) {
      if (uploaded == null) {
        loop.info("the archive %s can be restored from the bucket".formatted(end.archive().id()));
      }
      uploaded = end;
    }
    return false;
  }

  private boolean sendRest() throws IOException {
    var open = upload;
    if (open != null && loop.elapsed() >= nextComparisonAt) {
      open.compareWithBucket();
      nextComparisonAt = loop.elapsed() + COMPARE_MILLIS;
    }
    return open != null && open.sendRest();
  }

  Status.@Nullable End uploaded() {
    return uploaded;
  }

  long failures() {
    return failures.get();
  }
}
