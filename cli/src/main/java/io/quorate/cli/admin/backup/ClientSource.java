package io.quorate.cli.admin.backup;

import io.quorate.api.quorate.ReadLogRequest;
import io.quorate.api.quorate.ReadLogResponse;
import io.quorate.archive.write.BaseWriter;
import io.quorate.archive.write.Source;
import io.quorate.base.Bytes;
import io.quorate.cli.output.Failures;
import io.quorate.client.BackupSink;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Snapshot;
import io.quorate.client.SnapshotSink;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;

/// Calls the cluster for the archiver. Each call blocks a thread of its own.
final class ClientSource implements Source {
  private static final Set<String> WRONG_LOGIN =
      Set.of("UNAUTHENTICATED", "PERMISSION_DENIED", "INVALID_ARGUMENT");

  private final QuorateClient client;
  private final ArchiveLoop loop;
  private volatile boolean wasAnswered;

  ClientSource(QuorateClient client, ArchiveLoop loop) {
    this.client = client;
    this.loop = loop;
  }

  @Override
  public int nodes() {
    return client.currentAddresses().size();
  }

  @Override
  public void read(
      OptionalInt node,
      ReadLogRequest request,
      Consumer<ReadLogResponse> then,
      Consumer<String> failed) {
    Thread.startVirtualThread(() -> {
      try {
        var response =
            ReadLogResponse.parseFrom(
                client.maintenance().readLog(ByteBuffer.wrap(request.toByteArray()), node));
        wasAnswered = true;
        loop.after(0, () -> then.accept(response));
      } catch (IOException | RuntimeException e) {
        onFailure(e, failed);
      }
    });
  }

  @Override
  public void save(BaseWriter writer, Runnable then, Consumer<String> failed) {
    Thread.ofPlatform()
        .name("quorate-base")
        .daemon()
        .start(() -> {
          try {
            client.maintenance().backup(new Sink(writer));
            writer.finish();
            loop.after(0, then);
          } catch (IOException | RuntimeException e) {
            onFailure(e, failed);
          }
        });
  }

  /// Handles a failed call: it either ends the command, or reports the failure for a retry. A login
  /// that has never worked is a wrong setting, which ends the command. A login that fails only
  /// later is retried, because it may be repaired in the cluster.
  private void onFailure(Exception e, Consumer<String> failed) {
    switch (e) {
      case QuorateException refused when !wasAnswered && WRONG_LOGIN.contains(refused.code()) ->
          loop.end(refused);
      case QuorateException refused when !wasAnswered && isEtcd(refused) ->
          loop.end(
              new UsageException("--endpoints must name nodes of Quorate, but an etcd answers"));
      case QuorateException refused ->
          loop.after(0, () -> failed.accept(Failures.withoutProgram(Failures.describe(refused))));
      case IOException unwritten ->
          loop.after(0, () -> failed.accept(String.valueOf(unwritten.getMessage())));
      default -> loop.end(e);
    }
  }

  /// Whether an etcd has answered. The status code alone does not show that, because gRPC reports
  /// the 404 of a proxy with the same code.
  private static boolean isEtcd(QuorateException failure) {
    return failure.code().equals("UNIMPLEMENTED")
        && String.valueOf(failure.getMessage()).contains("unknown service");
  }

  private record Sink(BaseWriter writer) implements BackupSink {
    @Override
    public SnapshotSink begin(String group) {
      return (piece, _) -> writer.add(Bytes.of(piece));
    }

    @Override
    public void end(String group, Snapshot snapshot) throws IOException {
      writer.endSnapshot(group);
    }
  }
}
