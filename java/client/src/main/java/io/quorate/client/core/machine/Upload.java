package io.quorate.client.core.machine;

import com.google.protobuf.ByteString;
import io.quorate.api.Compare;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutResponse;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.client.core.Call;
import io.quorate.client.core.Done;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import java.io.InputStream;
import java.util.zip.CRC32C;

/// Stores a snapshot, one chunk at a time. Then one transaction points the machine's [Head] at the
/// snapshot, and deletes all older chunks. Until then no copy uses the snapshot, so an abandoned
/// attempt does no harm.
final class Upload {
  private final Task task;
  private final Runner<?, ?, ?> runner;
  private final Head.Stored base;
  private final Place place;
  private final long writer;
  private final int chunkBytes;
  private final CRC32C checksum = new CRC32C();
  private final Promise<Done> uploaded = new Promise<>();
  private int chunks;
  private long bytes;

  /// Prepares the upload of one snapshot.
  ///
  /// @param base any stored [Head] of the machine, which need not be the latest
  /// @param place the position in the log after the last bundle that the [Runner] has received
  Upload(
      Task task,
      Runner<?, ?, ?> runner,
      Head.Stored base,
      Place place,
      long writer,
      int chunkBytes) {
    this.task = task;
    this.runner = runner;
    this.base = base;
    this.place = place;
    this.writer = writer;
    this.chunkBytes = chunkBytes;
  }

  Promise<Done> begin() {
    return runner
        .save()
        .then(file -> {
          uploaded.whenEnded(() -> runner.delete(file));
          runner.attempt("read its snapshot", file::input).handle(this::sendNext, uploaded::fail);
          return uploaded;
        })
        .then(done -> publish(), why -> deleteChunks().ended().then(done -> Promise.failed(why)));
  }

  private void sendNext(InputStream in) {
    runner
        .attempt("read its snapshot", () -> ByteString.copyFrom(in.readNBytes(chunkBytes)))
        .handle(
            chunk -> {
              if (chunk.isEmpty()) {
                uploaded.complete(Done.DONE);
              } else {
                send(chunk).handle(stored -> sendNext(in), uploaded::fail);
              }
            },
            uploaded::fail);
  }

  private Promise<PutResponse> send(ByteString chunk) {
    checksum.update(chunk.asReadOnlyByteBuffer());
    bytes += chunk.size();
    var put = MachineKeys.put(MachineKeys.chunk(place.bundles(), writer, chunks++), chunk);
    return task.call(Call.Kind.IDEMPOTENT_WRITE, KVGrpc.getPutMethod(), put).start();
  }

  /// Points the machine's [Head] at this snapshot, unless the head already names one that is at
  /// least as recent. That check is needed because a later snapshot may have deleted this one's
  /// chunks.
  private Promise<Done> publish() {
    return Head.read(task, base.created())
        .then(current -> {
          long included = current.head().place().bundles();
          if (included >= place.bundles()) {
            return included == place.bundles() ? Promise.done() : deleteChunks();
          }
          return task.call(Call.Kind.IDEMPOTENT_WRITE, KVGrpc.getTxnMethod(), replacing(current))
              .start()
              .then(response -> response.getSucceeded() ? Promise.done() : publish());
        });
  }

  private TxnRequest replacing(Head.Stored current) {
    var content = new Head.Content(writer, chunks, bytes, checksum.getValue());
    var head = new Head(current.head().place().revision(), current.head().type(), place, content);
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(MachineKeys.HEAD)
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(current.modified()))
        .addSuccess(
            RequestOp.newBuilder().setRequestPut(MachineKeys.put(MachineKeys.HEAD, head.encode())))
        .addSuccess(
            RequestOp.newBuilder()
                .setRequestDeleteRange(MachineKeys.chunksBetween(0, place.bundles())))
        .build();
  }

  private Promise<Done> deleteChunks() {
    var own = MachineKeys.chunksBetween(place.bundles(), place.bundles() + 1);
    return task.call(Call.Kind.IDEMPOTENT_WRITE, KVGrpc.getDeleteRangeMethod(), own)
        .start()
        .map(deleted -> Done.DONE);
  }
}
