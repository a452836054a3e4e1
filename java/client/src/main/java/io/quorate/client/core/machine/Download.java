package io.quorate.client.core.machine;

import com.google.protobuf.ByteString;
import io.quorate.api.KVGrpc;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.recipes.Keys;
import java.util.zip.CRC32C;

/// Copies a snapshot to a temporary file, one chunk at a time. The machine loads it only if its
/// checksum is right.
final class Download {
  private final Task task;
  private final Runner<?, ?, ?> runner;
  private final Head.Stored stored;
  private final CopyThread.TemporaryFile file;
  private final CRC32C checksum = new CRC32C();
  private final Promise<Done> complete = new Promise<>();

  private Download(
      Task task, Runner<?, ?, ?> runner, Head.Stored stored, CopyThread.TemporaryFile file) {
    this.task = task;
    this.runner = runner;
    this.stored = stored;
    this.file = file;
  }

  /// Starts to download a snapshot. The download fails with `OUT_OF_RANGE` if this snapshot has
  /// been compacted because of later ones.
  ///
  /// @return the file, which the caller deletes
  static Promise<CopyThread.TemporaryFile> begin(
      Task task, Runner<?, ?, ?> runner, Head.Stored stored) {
    return runner
        .newFile()
        .then(file -> {
          var download = new Download(task, runner, stored, file);
          download.fetch(0);
          download.complete.handle(done -> {}, why -> runner.delete(file));
          return download.complete.map(done -> file);
        });
  }

  private void fetch(int number) {
    var head = stored.head();
    if (number < head.content().chunks()) {
      var key = MachineKeys.chunk(head.place().bundles(), head.content().writer(), number);
      var request = Keys.single(key).range().setRevision(stored.modified()).build();
      task.read(KVGrpc.getRangeMethod(), request)
          .then(response ->
              response.getKvsCount() == 0
                  ? Promise.<Done>failed(damaged("lacks chunk " + number))
                  : append(response.getKvs(0).getValue()))
          .handle(done -> fetch(number + 1), complete::fail);
    } else if (checksum.getValue() == head.content().checksum()) {
      complete.complete(Done.DONE);
    } else {
      complete.fail(damaged("has a wrong checksum"));
    }
  }

  private Promise<Done> append(ByteString chunk) {
    checksum.update(chunk.asReadOnlyByteBuffer());
    return runner.attempt(
        "write its snapshot to a temporary file",
        () -> {
          chunk.writeTo(file.output());
          return Done.DONE;
        });
  }

  private CallError damaged(String how) {
    return Stops.lost(
        "the snapshot of command %s %s".formatted(stored.head().place().position(), how));
  }
}
