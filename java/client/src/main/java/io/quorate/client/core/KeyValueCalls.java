package io.quorate.client.core;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.DeleteRangeResponse;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.GroupPart;
import java.util.List;
import java.util.stream.Stream;

/// Reads at the consistency level of a task's view, and writes with or without a session.
public final class KeyValueCalls {
  /// A sequential read that has waited for this long checks whether the group's data were replaced.
  /// If they were, the read may be waiting for a revision of the old data.
  private static final long SUSPICIOUS_WAIT = 500 * Loop.MILLISECOND;

  /// The maximum nesting depth of a transaction. Encoding a deeper one could overflow the stack of
  /// the event loop's thread.
  private static final int MAX_DEPTH = 128;

  private KeyValueCalls() {}

  public static Promise<RangeResponse> range(Task task, RangeRequest request) {
    var level = task.view().level();
    return read(
        task,
        KVGrpc.getRangeMethod(),
        level == null
            ? request
            : request.toBuilder().setSerializable(level.equals(ReadLevel.EVENTUAL)).build());
  }

  public static Promise<PutResponse> put(Task task, PutRequest request) {
    return write(task, KVGrpc.getPutMethod(), request);
  }

  public static Promise<DeleteRangeResponse> delete(Task task, DeleteRangeRequest request) {
    return write(task, KVGrpc.getDeleteRangeMethod(), request);
  }

  public static Promise<TxnResponse> txn(Task task, TxnRequest request) {
    if (isDeeperThan(MAX_DEPTH, request)) {
      return Promise.failed(
          CallError.refused(
              Status.INVALID_ARGUMENT,
              "the transaction has more than %s levels: nest it less deeply".formatted(MAX_DEPTH)));
    }
    return writes(request)
        ? write(task, KVGrpc.getTxnMethod(), request)
        : read(task, KVGrpc.getTxnMethod(), request);
  }

  /// Returns a revision that has all completed writes of a range, including the commits that were
  /// answered early. The range stands in a branch that does not run, so the node waits for its
  /// locks without reading its keys.
  static Promise<Long> revisionAfterCommits(Task task, ByteString key, ByteString rangeEnd) {
    var range = RangeRequest.newBuilder().setKey(key).setRangeEnd(rangeEnd).setCountOnly(true);
    var probe = TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestRange(range));
    return task.read(KVGrpc.getTxnMethod(), probe.build())
        .map(response -> response.getHeader().getRevision());
  }

  public static <Q, A> Promise<A> write(Task task, MethodDescriptor<Q, A> method, Q request) {
    return write(task, method, request, NumberedWrite.Needs.WHOLE_ANSWER);
  }

  public static <Q, A> Promise<A> write(
      Task task, MethodDescriptor<Q, A> method, Q request, NumberedWrite.Needs needs) {
    return task.view().writesOnce()
        ? NumberedWrite.once(task, method, request, needs)
        : task.write(method, request);
  }

  /// The groups whose keys a request uses.
  static List<String> groupsOf(Task task, Object request) {
    return request instanceof CommitRequest commit
        ? commit.getPartsList().stream().map(GroupPart::getGroup).toList()
        : List.of(task.view().group());
  }

  private static boolean isDeeperThan(int levels, TxnRequest request) {
    return levels == 0
        || operations(request)
            .anyMatch(
                each -> each.hasRequestTxn() && isDeeperThan(levels - 1, each.getRequestTxn()));
  }

  private static Stream<RequestOp> operations(TxnRequest request) {
    return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream());
  }

  private static boolean writes(TxnRequest request) {
    return operations(request).anyMatch(KeyValueCalls::writes);
  }

  public static boolean writes(RequestOp operation) {
    return operation.hasRequestTxn()
        ? writes(operation.getRequestTxn())
        : !operation.hasRequestRange();
  }

  private static <Q, A> Promise<A> read(Task task, MethodDescriptor<Q, A> method, Q request) {
    var level = task.view().level();
    if (level == null || level.name().equals(ReadLevel.LINEARIZABLE.name())) {
      var call = task.call(Call.Kind.READ, method, request);
      boolean isSerializable = request instanceof RangeRequest range && range.getSerializable();
      call.afterCancellationsIn(isSerializable ? List.of() : groupsOf(task, request));
      return (level == null ? call : call.reading(level)).start();
    } else if (!level.isSequential()) {
      return task.call(Call.Kind.READ, method, request).reading(level).start();
    }
    var group = task.group();
    var history = group.history();
    var attempt = task.child();
    var result = attempt.call(Call.Kind.READ, method, request).reading(level).start();
    attempt.after(
        Math.min(SUSPICIOUS_WAIT, task.view().timeout() / 3), () -> group.verifyHistory(attempt));
    history.onEnd(result, attempt::cancel);
    result.whenEnded(attempt::cancel);
    return result.recover(
        why -> history.equals(group.history()) ? Promise.failed(why) : read(task, method, request));
  }
}
