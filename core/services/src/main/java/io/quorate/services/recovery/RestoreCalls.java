package io.quorate.services.recovery;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.quorate.api.errors.Code;
import io.quorate.api.quorate.BeginRestoreRequest;
import io.quorate.api.quorate.BeginRestoreResponse;
import io.quorate.api.quorate.ContinueRestoreRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.EndRestoreRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.base.Bytes;
import io.quorate.base.InvariantException;
import io.quorate.node.Scheduler;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.RpcMethods;
import java.util.Objects;
import java.util.function.Consumer;

/// Makes the calls of one restore as `quorate group restore` does, with the operator's credentials.
/// So they are checked, audited and forwarded like the calls of that command.
final class RestoreCalls {
  private static final int ATTEMPTS = 10;
  private static final long PAUSE_NANOS = 500_000_000;

  private final Scheduler node;
  private final RpcMethods clientApi;
  private final Rpc.Metadata metadata;

  /// The metadata of the last call, which replaces the group. It carries the recovery's place in
  /// its session, so that a cancelled recovery has no effect.
  private final Rpc.Metadata numbered;

  private final Consumer<RpcError> failed;

  /// The id of the restore; 0 until it has begun.
  private int id;

  private boolean isCancelled;

  /// Prepares the calls of one restore, with the credentials of the recovery.
  ///
  /// @param failed takes the error of any call

  RestoreCalls(
      Scheduler node, RpcMethods clientApi, Rpc.Metadata ofRecovery, Consumer<RpcError> failed) {
    this.node = node;
    this.clientApi = clientApi;
    this.metadata = Rpc.Metadata.NONE.with(ofRecovery.credentials());
    this.numbered =
        new Rpc.Metadata(false, null, ofRecovery.sequence(), null).with(ofRecovery.credentials());
    this.failed = failed;
  }

  /// Begins the restore. If a retry begins a second restore, the cluster cancels the unused one.
  ///
  /// @param recovered the number of the group that is replaced
  void begin(String name, int recovered, Runnable then) {
    var request =
        BeginRestoreRequest.newBuilder()
            .setGroup(CreateGroupRequest.newBuilder().setName(name))
            .setReplace(true)
            .setRecoveredGroup(recovered);
    call(
        GroupsGrpc.getBeginRestoreMethod(),
        request.build(),
        ATTEMPTS,
        answer -> {
          try {
            id = BeginRestoreResponse.parseFrom(answer.asByteBuffer()).getId();
          } catch (InvalidProtocolBufferException e) {
            throw new InvariantException(
                "this node has given an unreadable answer: " + e.getMessage());
          }
          then.run();
        });
  }

  void send(Bytes part, Runnable then) {
    var request =
        ContinueRestoreRequest.newBuilder()
            .setId(id)
            .setPart(ByteString.copyFrom(part.asByteBuffer()));
    call(GroupsGrpc.getContinueRestoreMethod(), request.build(), ATTEMPTS, _ -> then.run());
  }

  void finish(Runnable then) {
    call(GroupsGrpc.getFinishRestoreMethod(), ending(), ATTEMPTS, _ -> then.run());
  }

  /// Cancels the restore. No callback follows. If the cancellation fails, the restore times out.
  void cancel() {
    isCancelled = true;
    if (id != 0) {
      callOnce(GroupsGrpc.getCancelRestoreMethod(), ending(), Rpc.Reply.of(_ -> {}, _ -> {}));
    }
  }

  private EndRestoreRequest ending() {
    return EndRestoreRequest.newBuilder().setId(id).build();
  }

  private <Q extends MessageLite> void call(
      MethodDescriptor<Q, ?> method, Q request, int attempts, Consumer<Bytes> then) {
    Consumer<RpcError> onError =
        why -> {
          if (why.code() == Code.UNAVAILABLE && attempts > 1) {
            later(PAUSE_NANOS, () -> call(method, request, attempts - 1, then));
          } else {
            later(0, () -> failed.accept(why));
          }
        };
    callOnce(method, request, Rpc.Reply.of(answer -> later(0, () -> then.accept(answer)), onError));
  }

  private void later(long nanos, Runnable action) {
    node.after(
        nanos,
        () -> {
          if (!isCancelled) {
            action.run();
          }
        });
  }

  private <Q extends MessageLite> void callOnce(
      MethodDescriptor<Q, ?> method, Q request, Rpc.Reply reply) {
    Objects.requireNonNull(clientApi.unary().get(method.getFullMethodName()))
        .call(
            method.equals(GroupsGrpc.getFinishRestoreMethod()) ? numbered : metadata,
            Bytes.of(request.toByteArray()),
            reply);
  }
}
