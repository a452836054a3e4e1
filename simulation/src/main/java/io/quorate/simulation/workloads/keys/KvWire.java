package io.quorate.simulation.workloads.keys;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.quorate.api.CompactionResponse;
import io.quorate.api.Compare;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.DeleteRangeResponse;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.RequestOp;
import io.quorate.api.ResponseOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.history.KvAnswer;
import io.quorate.simulation.history.KvAnswer.OfDelete;
import io.quorate.simulation.history.KvAnswer.OfPut;
import io.quorate.simulation.history.KvAnswer.OfRange;
import io.quorate.simulation.history.KvAnswer.Result;
import io.quorate.simulation.history.KvRequest;
import io.quorate.simulation.history.KvRequest.Condition;
import io.quorate.simulation.history.KvRequest.Delete;
import io.quorate.simulation.history.KvRequest.Found;
import io.quorate.simulation.history.KvRequest.Keys;
import io.quorate.simulation.history.KvRequest.Put;
import io.quorate.simulation.history.KvRequest.Range;
import io.quorate.simulation.history.KvRequest.Step;
import io.quorate.simulation.history.KvRequest.Target;
import java.util.ArrayList;
import java.util.List;

/// Converts the workload's requests to etcd's messages, and etcd's responses back. A single
/// operation without a condition uses the simple method instead of a transaction.
public final class KvWire {
  private KvWire() {}

  private static boolean isPlain(KvRequest request) {
    return request.conditions().isEmpty()
        && request.success().size() == 1
        && request.failure().isEmpty();
  }

  public static String method(KvRequest request) {
    if (!isPlain(request)) {
      return "Txn";
    }
    return switch (request.success().getFirst()) {
      case Put put -> "Put";
      case Delete delete -> "DeleteRange";
      case Range range -> "Range";
    };
  }

  public static MessageLite message(KvRequest request) {
    if (!isPlain(request)) {
      var txn = TxnRequest.newBuilder();
      request.conditions().forEach(condition -> txn.addCompare(compare(condition)));
      request.success().forEach(step -> txn.addSuccess(op(step, isSerializable(request))));
      request.failure().forEach(step -> txn.addFailure(op(step, isSerializable(request))));
      return txn.build();
    }
    return switch (request.success().getFirst()) {
      case Put put -> message(put);
      case Delete delete -> message(delete);
      case Range range -> message(range, isSerializable(request));
    };
  }

  /// Whether etcd's field `serializable` is set.
  private static boolean isSerializable(KvRequest request) {
    return request.consistency().level() == Consistency.Level.EVENTUAL;
  }

  /// Returns the gRPC metadata that carry the consistency level of a request. The levels that etcd
  /// also has need no metadata.
  static Rpc.Metadata metadata(KvRequest request) {
    var consistency = request.consistency();
    return consistency.equals(Consistency.LINEARIZABLE) || consistency.equals(Consistency.EVENTUAL)
        ? Rpc.Metadata.NONE
        : new Rpc.Metadata(false, consistency);
  }

  private static RequestOp op(Step step, boolean serializable) {
    return switch (step) {
      case Put put -> RequestOp.newBuilder().setRequestPut(message(put)).build();
      case Delete delete -> RequestOp.newBuilder().setRequestDeleteRange(message(delete)).build();
      case Range range ->
          RequestOp.newBuilder().setRequestRange(message(range, serializable)).build();
    };
  }

  private static Compare compare(Condition condition) {
    var compare = Compare.newBuilder().setKey(bytes(condition.key()));
    var expected = condition.expected();
    if (expected == null) {
      // To require that the key is missing, the comparison uses 0, which is both the mod revision
      // and the create revision of a missing key.
      return condition.target() == Target.REVISION
          ? compare.setTarget(Compare.CompareTarget.MOD).setModRevision(0).build()
          : compare.setTarget(Compare.CompareTarget.CREATE).setCreateRevision(0).build();
    }
    return condition.target() == Target.REVISION
        ? compare.setTarget(Compare.CompareTarget.MOD).setModRevision(expected.revision()).build()
        : compare.setTarget(Compare.CompareTarget.VALUE).setValue(bytes(expected.value())).build();
  }

  private static PutRequest message(Put put) {
    return PutRequest.newBuilder()
        .setKey(bytes(put.key()))
        .setValue(bytes(put.value()))
        .setPrevKv(put.previous())
        .build();
  }

  private static DeleteRangeRequest message(Delete delete) {
    return DeleteRangeRequest.newBuilder()
        .setKey(bytes(delete.keys().from()))
        .setRangeEnd(end(delete.keys()))
        .setPrevKv(delete.previous())
        .build();
  }

  private static RangeRequest message(Range range, boolean serializable) {
    return RangeRequest.newBuilder()
        .setKey(bytes(range.keys().from()))
        .setRangeEnd(end(range.keys()))
        .setLimit(range.limit())
        .setRevision(range.at())
        .setSerializable(serializable)
        .build();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static ByteString end(Keys keys) {
    return keys.to() == null ? ByteString.EMPTY : bytes(keys.to());
  }

  public static KvAnswer answer(KvRequest request, Bytes response)
      throws InvalidProtocolBufferException {
    var buffer = response.asByteBuffer();
    if (isPlain(request)) {
      return switch (request.success().getFirst()) {
        case Put put -> {
          var answer = PutResponse.parseFrom(buffer);
          yield KvAnswer.of(answer.getHeader().getRevision(), result(answer));
        }
        case Delete delete -> {
          var answer = DeleteRangeResponse.parseFrom(buffer);
          yield KvAnswer.of(answer.getHeader().getRevision(), result(delete, answer));
        }
        case Range range -> {
          var answer = RangeResponse.parseFrom(buffer);
          yield KvAnswer.of(answer.getHeader().getRevision(), result(answer));
        }
      };
    }
    var answer = TxnResponse.parseFrom(buffer);
    var steps = request.branch(answer.getSucceeded());
    ViolationException.check(
        steps.size() == answer.getResponsesCount(),
        "C5",
        "%d answers to %s",
        answer.getResponsesCount(),
        request);
    var results = new ArrayList<Result>();
    for (int i = 0; i < steps.size(); i++) {
      results.add(result(steps.get(i), answer.getResponses(i)));
    }
    return new KvAnswer(answer.getHeader().getRevision(), answer.getSucceeded(), results);
  }

  /// Returns the id of the node whose replica has served a response. This works for any type of
  /// response, because each begins with the header.
  static long servingNode(Bytes response) throws InvalidProtocolBufferException {
    return CompactionResponse.parseFrom(response.asByteBuffer()).getHeader().getMemberId();
  }

  private static Result result(Step step, ResponseOp response) {
    return switch (step) {
      case Put put -> result(response.getResponsePut());
      case Delete delete -> result(delete, response.getResponseDeleteRange());
      case Range range -> result(response.getResponseRange());
    };
  }

  private static OfPut result(PutResponse answer) {
    return new OfPut(answer.hasPrevKv() ? found(answer.getPrevKv()) : null);
  }

  private static OfDelete result(Delete delete, DeleteRangeResponse answer) {
    return new OfDelete(
        answer.getDeleted(), delete.previous() ? found(answer.getPrevKvsList()) : null);
  }

  private static OfRange result(RangeResponse answer) {
    return new OfRange(found(answer.getKvsList()), answer.getCount(), answer.getMore());
  }

  private static List<Found> found(List<KeyValue> kvs) {
    return kvs.stream().map(KvWire::found).toList();
  }

  private static Found found(KeyValue kv) {
    return new Found(kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8(), kv.getModRevision());
  }
}
