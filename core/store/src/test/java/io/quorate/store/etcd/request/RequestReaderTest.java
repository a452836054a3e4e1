package io.quorate.store.etcd.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.UnknownFieldSet;
import io.quorate.api.CompactionRequest;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.store.StoreHarness;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// The request reader must agree with the generated classes.
public class RequestReaderTest {
  private static Bytes bytes(ByteString bytes) {
    return Bytes.of(bytes.toByteArray());
  }

  static Request.Range expected(RangeRequest request) {
    return new Request.Range(
        bytes(request.getKey()),
        bytes(request.getRangeEnd()),
        request.getLimit(),
        request.getRevision(),
        switch (request.getSortOrder()) {
          case NONE -> Request.SortOrder.NONE;
          case ASCEND -> Request.SortOrder.ASCEND;
          case DESCEND -> Request.SortOrder.DESCEND;
          case UNRECOGNIZED -> Request.SortOrder.UNKNOWN;
        },
        switch (request.getSortTarget()) {
          case KEY -> Request.SortTarget.KEY;
          case VERSION -> Request.SortTarget.VERSION;
          case CREATE -> Request.SortTarget.CREATE;
          case MOD -> Request.SortTarget.MOD;
          case VALUE -> Request.SortTarget.VALUE;
          case UNRECOGNIZED -> Request.SortTarget.UNKNOWN;
        },
        request.getSerializable(),
        request.getKeysOnly(),
        request.getCountOnly(),
        request.getMinModRevision(),
        request.getMaxModRevision(),
        request.getMinCreateRevision(),
        request.getMaxCreateRevision());
  }

  static Request.Put expected(PutRequest request) {
    return new Request.Put(
        bytes(request.getKey()),
        bytes(request.getValue()),
        request.getLease(),
        request.getPrevKv(),
        request.getIgnoreValue(),
        request.getIgnoreLease());
  }

  static Request.DeleteRange expected(DeleteRangeRequest request) {
    return new Request.DeleteRange(
        bytes(request.getKey()), bytes(request.getRangeEnd()), request.getPrevKv());
  }

  private static Request.Op expected(RequestOp op) {
    return switch (op.getRequestCase()) {
      case REQUEST_RANGE -> expected(op.getRequestRange());
      case REQUEST_PUT -> expected(op.getRequestPut());
      case REQUEST_DELETE_RANGE -> expected(op.getRequestDeleteRange());
      case REQUEST_TXN -> expected(op.getRequestTxn());
      case REQUEST_NOT_SET -> new Request.Nothing();
    };
  }

  static Request.Txn expected(TxnRequest request) {
    return new Request.Txn(
        request.getCompareList().stream().map(RequestReaderTest::expected).toList(),
        request.getSuccessList().stream().map(RequestReaderTest::expected).toList(),
        request.getFailureList().stream().map(RequestReaderTest::expected).toList());
  }

  private static Compare expected(io.quorate.api.Compare compare) {
    var value = Bytes.EMPTY;
    long number = 0;
    switch (compare.getTarget()) {
      case VERSION -> number = compare.getVersion();
      case CREATE -> number = compare.getCreateRevision();
      case MOD -> number = compare.getModRevision();
      case LEASE -> number = compare.getLease();
      case VALUE -> value = bytes(compare.getValue());
      case UNRECOGNIZED -> {}
    }
    return new Compare(
        switch (compare.getResult()) {
          case EQUAL -> Compare.Result.EQUAL;
          case GREATER -> Compare.Result.GREATER;
          case LESS -> Compare.Result.LESS;
          case NOT_EQUAL -> Compare.Result.NOT_EQUAL;
          case UNRECOGNIZED -> Compare.Result.UNKNOWN;
        },
        switch (compare.getTarget()) {
          case VERSION -> Compare.Target.VERSION;
          case CREATE -> Compare.Target.CREATE;
          case MOD -> Compare.Target.MOD;
          case VALUE -> Compare.Target.VALUE;
          case LEASE -> Compare.Target.LEASE;
          case UNRECOGNIZED -> Compare.Target.UNKNOWN;
        },
        bytes(compare.getKey()),
        bytes(compare.getRangeEnd()),
        number,
        value);
  }

  @Test
  void readsLikeTheGeneratedClasses() throws Exception {
    var draw = new DrawnRequests(new Random(1));
    for (int i = 0; i < 5_000; i++) {
      var range = draw.range(100);
      assertThat(Request.Range.read(Bytes.of(range.toByteArray()))).isEqualTo(expected(range));
      var put = draw.put();
      assertThat(Request.Put.read(Bytes.of(put.toByteArray()))).isEqualTo(expected(put));
      var delete = draw.delete();
      assertThat(Request.DeleteRange.read(Bytes.of(delete.toByteArray())))
          .isEqualTo(expected(delete));
      var txn = draw.txn(100);
      assertThat(Request.Txn.read(Bytes.of(txn.toByteArray()))).isEqualTo(expected(txn));
    }
    var compaction = CompactionRequest.newBuilder().setRevision(-3).setPhysical(true).build();
    assertThat(Request.Compact.read(Bytes.of(compaction.toByteArray())))
        .isEqualTo(new Request.Compact(-3, true));
  }

  @Test
  void readsDamagedBytesLikeTheGeneratedClasses() throws Exception {
    var random = new Random(2);
    var draw = new DrawnRequests(random);
    int agreed = 0;
    int refused = 0;
    for (int i = 0; i < 100_000; i++) {
      var bytes =
          DrawnRequests.mutated(random, draw.txn(100).toByteArray(), draw.put().toByteArray());
      TxnRequest generated;
      try {
        // Uses a message without a generated class, because generated classes merge the first and
        // last part of an operation across one of another kind.
        generated =
            TxnRequest.parseFrom(
                DynamicMessage.parseFrom(TxnRequest.getDescriptor(), bytes).toByteArray());
      } catch (IOException e) {
        continue;
      }
      try {
        assertThat(Request.Txn.read(Bytes.of(bytes))).isEqualTo(expected(generated));
        agreed++;
      } catch (MalformedException e) {
        // The generated classes end a varint at its tenth byte even if its continuation bit is set.
        refused++;
      }
    }
    assertThat(agreed).isGreaterThan(10_000);
    assertThat(refused).isLessThan(agreed / 500);
  }

  @Test
  void repeatedFieldsAreMergedAndTheLastOperationWins() throws Exception {
    var first = RequestOp.newBuilder().setRequestPut(StoreHarness.putOf("a", "1")).build();
    var second = RequestOp.newBuilder().setRequestPut(StoreHarness.putOf("", "2")).build();
    var other = RequestOp.newBuilder().setRequestRange(StoreHarness.rangeOf("r", "")).build();
    var both = RequestOp.newBuilder().setRequestPut(StoreHarness.putOf("a", "2")).build();

    assertThat(read(first, second)).isEqualTo(expected(both));
    assertThat(read(first, other)).isEqualTo(expected(other));
    assertThat(read(other, first, second)).isEqualTo(expected(both));
    assertThat(read(first, other, second)).isEqualTo(expected(second));
  }

  /// An operation that is encoded in several parts.
  private static Request.Op read(RequestOp... parts) throws Exception {
    var joined = ByteString.EMPTY;
    for (var part : parts) {
      joined = joined.concat(part.toByteString());
    }
    return Request.Txn.read(bytes(field(2, joined))).success().getFirst();
  }

  @Test
  void nestingOfTransactionsIsLimited() throws Exception {
    var deep = nested(127);
    assertThat(Request.Txn.read(deep).success()).hasSize(1);
    assertThatExceptionOfType(MalformedException.class)
        .isThrownBy(() -> Request.Txn.read(nested(128)));
    assertThatExceptionOfType(MalformedException.class)
        .isThrownBy(() -> Request.Txn.read(nested(20_000)));
  }

  /// Each level of the nested transaction is encoded in two parts. A parser that copied each part
  /// would need 100 times the request's size.
  @Test
  void requestIsReadWithoutCopies() throws Exception {
    var value = new byte[1 << 20];
    var put = RequestOp.newBuilder().setRequestPut(StoreHarness.putOf("k", ""));
    put.getRequestPutBuilder().setValue(ByteString.copyFrom(value));
    var inner = field(2, put.build().toByteString());
    for (int i = 0; i < 100; i++) {
      inner = field(2, field(4, ByteString.EMPTY).concat(field(4, inner)));
    }
    var request = bytes(inner);
    Request.Op op = Request.Txn.read(request);
    while (op instanceof Request.Txn txn) {
      op = txn.success().getFirst();
    }
    assertThat(((Request.Put) op).value().array()).isSameAs(request.array());
  }

  private static Bytes nested(int depth) {
    var inner = ByteString.EMPTY;
    for (int i = 0; i < depth; i++) {
      var op = field(4, inner);
      inner = field(2, op);
    }
    return bytes(inner);
  }

  private static ByteString field(int number, ByteString content) {
    return UnknownFieldSet.newBuilder()
        .addField(number, UnknownFieldSet.Field.newBuilder().addLengthDelimited(content).build())
        .build()
        .toByteString();
  }
}
