package io.quorate.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.api.quorate.BeginRestoreRequest;
import io.quorate.api.quorate.BeginRestoreResponse;
import io.quorate.api.quorate.ContinueRestoreRequest;
import io.quorate.api.quorate.EndRestoreRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.RestoreResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GroupRestoreTest {
  private static final Instant NODE_TIME = Instant.parse("2040-01-01T00:00:00Z");

  /// A fake service that accepts the one-byte parts of a restore in their order. It delays each
  /// part so that a later one can overtake it, until that has happened once.
  private static final class Service extends GroupsGrpc.GroupsImplBase {
    /// A client whose window is full sends no later part, so a held part needs a time limit.
    private static final Executor SOON = CompletableFuture.delayedExecutor(200, MILLISECONDS);

    private final List<Integer> stored = new ArrayList<>();
    private final Status failureOfLast;
    private @Nullable Runnable held;
    private boolean wasOvertaken;
    private int storedAtFinish = -1;

    Service(Status failureOfLast) {
      this.failureOfLast = failureOfLast;
    }

    @Override
    public void beginRestore(
        BeginRestoreRequest request, StreamObserver<BeginRestoreResponse> answer) {
      answer.onNext(
          BeginRestoreResponse.newBuilder().setWallMillis(NODE_TIME.toEpochMilli()).build());
      answer.onCompleted();
    }

    @Override
    public synchronized void continueRestore(
        ContinueRestoreRequest request, StreamObserver<RestoreResponse> answer) {
      int part = request.getPart().byteAt(0);
      if (part == stored.size() && !wasOvertaken) {
        held = () -> store(part, answer);
        SOON.execute(this::release);
      } else {
        store(part, answer);
        release();
      }
    }

    private synchronized void release() {
      if (held != null) {
        held.run();
        held = null;
      }
    }

    private void store(int part, StreamObserver<RestoreResponse> answer) {
      if (part != stored.size()) {
        wasOvertaken = true;
        answer.onError(Status.INVALID_ARGUMENT.asException());
      } else if (part == 19 && !failureOfLast.isOk()) {
        answer.onError(failureOfLast.asException());
      } else {
        stored.add(part);
        answer.onNext(RestoreResponse.getDefaultInstance());
        answer.onCompleted();
      }
    }

    @Override
    public synchronized void finishRestore(
        EndRestoreRequest request, StreamObserver<RestoreResponse> answer) {
      storedAtFinish = stored.size();
      answer.onNext(RestoreResponse.getDefaultInstance());
      answer.onCompleted();
    }
  }

  private static void restore(Service service) throws IOException {
    try (var fake = new Fake(service)) {
      var restore =
          fake.client.writingPlainly().groups().beginRestore("copy", "", GroupOptions.NONE, false);
      for (byte part = 0; part < 20; part++) {
        restore.sendAhead(ByteBuffer.wrap(new byte[] {part}));
      }
      restore.finish();
    }
  }

  @Test
  void timeIsThatOfTheNode() throws Exception {
    try (var fake = new Fake(new Service(Status.OK))) {
      var restore =
          fake.client.writingPlainly().groups().beginRestore("copy", "", GroupOptions.NONE, false);
      assertThat(restore.clusterTime()).isBetween(NODE_TIME, NODE_TIME.plus(Duration.ofDays(1)));
    }
  }

  @Test
  void partThatHasOvertakenIsSentAgain() throws Exception {
    var service = new Service(Status.OK);
    restore(service);
    assertThat(service.wasOvertaken).isTrue();
    assertThat(service.storedAtFinish).isEqualTo(20);
  }

  @Test
  void failureOfTheLastPartPreventsTheFinish() {
    var service = new Service(Status.PERMISSION_DENIED);
    assertThatThrownBy(() -> restore(service)).isInstanceOf(QuorateException.class);
    assertThat(service.storedAtFinish).isNegative();
  }
}
