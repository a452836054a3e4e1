package io.quorate.client.core;

import com.google.protobuf.ByteString;
import io.quorate.api.Compare;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.DeleteRangeResponse;
import io.quorate.api.LeaseTimeToLiveResponse;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.RequestOp;
import io.quorate.api.ResponseOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.api.mvcc.Event;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.api.quorate.AwaitRequest;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.CommitResponse;
import io.quorate.api.quorate.EnterRequest;
import io.quorate.api.quorate.QueueRange;
import io.quorate.api.quorate.ReserveRequest;

/// Adds a prefix to all keys in requests, and removes it from those in responses.
public final class Namespace {
  /// The range end with which etcd marks a range that has no upper limit.
  private static final ByteString NO_LIMIT = ByteString.copyFrom(new byte[1]);

  private final ByteString prefix;
  private final ByteString end;

  /// Creates the namespace of a key prefix.
  ///
  /// @param prefix the prefix, which must not be empty
  /// @param end the end of the range of keys with this prefix
  public Namespace(ByteString prefix, ByteString end) {
    this.prefix = prefix;
    this.end = end;
  }

  public ByteString prefix() {
    return prefix;
  }

  <Q> Q addTo(Q request) {
    return sameType(request, onRequest(request));
  }

  <A> A removeFrom(A response) {
    return sameType(response, onResponse(response));
  }

  @SuppressWarnings("unchecked")
  private static <T> T sameType(T original, Object changed) {
    return (T) original.getClass().cast(changed);
  }

  private ByteString outside(ByteString key) {
    return prefix.concat(key);
  }

  /// Adds the namespace's prefix to a key. An empty key stays empty, so that the server refuses it
  /// as it does without a namespace.
  private ByteString key(ByteString key) {
    return key.isEmpty() ? key : outside(key);
  }

  private ByteString rangeEnd(ByteString rangeEnd) {
    return rangeEnd.isEmpty() ? rangeEnd : rangeEnd.equals(NO_LIMIT) ? end : outside(rangeEnd);
  }

  private Object onRequest(Object request) {
    if (request instanceof RangeRequest range) {
      return range(range);
    } else if (request instanceof PutRequest put) {
      return put(put);
    } else if (request instanceof DeleteRangeRequest delete) {
      return delete(delete);
    } else if (request instanceof TxnRequest transaction) {
      return transaction(transaction);
    } else if (request instanceof EnterRequest enter) {
      return enter.toBuilder()
          .setKey(outside(enter.getKey()))
          .setRange(queue(enter.getRange()))
          .build();
    } else if (request instanceof AwaitRequest await) {
      return await.toBuilder()
          .setKey(outside(await.getKey()))
          .setRange(queue(await.getRange()))
          .build();
    } else if (request instanceof WatchRequest watch && watch.hasCreateRequest()) {
      var create = watch.getCreateRequest();
      return watch.toBuilder()
          .setCreateRequest(
              create.toBuilder()
                  .setKey(outside(create.getKey()))
                  .setRangeEnd(rangeEnd(create.getRangeEnd())))
          .build();
    }
    if (request instanceof CommitRequest commit) {
      return commit(commit);
    } else if (request instanceof ReserveRequest reserve) {
      return reserve(reserve);
    }
    return request;
  }

  private ReserveRequest reserve(ReserveRequest reserve) {
    var changed = reserve.toBuilder().clearParts();
    for (var part : reserve.getPartsList()) {
      var inside = part.toBuilder().clearRanges();
      for (var range : part.getRangesList()) {
        inside.addRanges(
            range.toBuilder()
                .setKey(outside(range.getKey()))
                .setRangeEnd(rangeEnd(range.getRangeEnd())));
      }
      changed.addParts(inside);
    }
    return changed.build();
  }

  private CommitRequest commit(CommitRequest commit) {
    var changed = commit.toBuilder().clearParts();
    for (var part : commit.getPartsList()) {
      var inside = part.toBuilder().clearReads().clearWrites();
      for (var read : part.getReadsList()) {
        inside.addReads(
            read.toBuilder()
                .setKey(outside(read.getKey()))
                .setRangeEnd(rangeEnd(read.getRangeEnd())));
      }
      part.getWritesList().forEach(each -> inside.addWrites(operation(each)));
      changed.addParts(inside);
    }
    return changed.build();
  }

  private QueueRange queue(QueueRange range) {
    return QueueRange.newBuilder()
        .setKey(outside(range.getKey()))
        .setRangeEnd(rangeEnd(range.getRangeEnd()))
        .build();
  }

  private RangeRequest range(RangeRequest range) {
    return range.toBuilder()
        .setKey(key(range.getKey()))
        .setRangeEnd(rangeEnd(range.getRangeEnd()))
        .build();
  }

  private PutRequest put(PutRequest put) {
    return put.toBuilder().setKey(key(put.getKey())).build();
  }

  private DeleteRangeRequest delete(DeleteRangeRequest delete) {
    return delete.toBuilder()
        .setKey(key(delete.getKey()))
        .setRangeEnd(rangeEnd(delete.getRangeEnd()))
        .build();
  }

  private TxnRequest transaction(TxnRequest transaction) {
    var changed = TxnRequest.newBuilder();
    for (var compare : transaction.getCompareList()) {
      changed.addCompare(
          Compare.newBuilder(compare)
              .setKey(outside(compare.getKey()))
              .setRangeEnd(rangeEnd(compare.getRangeEnd())));
    }
    transaction.getSuccessList().forEach(each -> changed.addSuccess(operation(each)));
    transaction.getFailureList().forEach(each -> changed.addFailure(operation(each)));
    return changed.build();
  }

  private RequestOp operation(RequestOp operation) {
    var changed = RequestOp.newBuilder();
    switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> changed.setRequestRange(range(operation.getRequestRange()));
      case REQUEST_PUT -> changed.setRequestPut(put(operation.getRequestPut()));
      case REQUEST_DELETE_RANGE ->
          changed.setRequestDeleteRange(delete(operation.getRequestDeleteRange()));
      case REQUEST_TXN -> changed.setRequestTxn(transaction(operation.getRequestTxn()));
      case REQUEST_NOT_SET -> {}
    }
    return changed.build();
  }

  private Object onResponse(Object response) {
    if (response instanceof RangeResponse range) {
      return range(range);
    } else if (response instanceof PutResponse put) {
      return put(put);
    } else if (response instanceof DeleteRangeResponse delete) {
      return delete(delete);
    } else if (response instanceof TxnResponse transaction) {
      return transaction(transaction);
    } else if (response instanceof WatchResponse watch) {
      return watch(watch);
    } else if (response instanceof LeaseTimeToLiveResponse lease) {
      return lease(lease);
    } else if (response instanceof CommitResponse commit && commit.hasConflict()) {
      var key = commit.getConflict().getKey();
      return commit.toBuilder()
          .setConflict(
              commit.getConflict().toBuilder()
                  .setKey(key.startsWith(prefix) ? key.substring(prefix.size()) : ByteString.EMPTY))
          .build();
    }
    return response;
  }

  private KeyValue inside(KeyValue keyValue) {
    return keyValue.toBuilder().setKey(keyValue.getKey().substring(prefix.size())).build();
  }

  private RangeResponse range(RangeResponse range) {
    var changed = range.toBuilder().clearKvs();
    range.getKvsList().forEach(each -> changed.addKvs(inside(each)));
    return changed.build();
  }

  private PutResponse put(PutResponse put) {
    return put.hasPrevKv() ? put.toBuilder().setPrevKv(inside(put.getPrevKv())).build() : put;
  }

  private DeleteRangeResponse delete(DeleteRangeResponse delete) {
    var changed = delete.toBuilder().clearPrevKvs();
    delete.getPrevKvsList().forEach(each -> changed.addPrevKvs(inside(each)));
    return changed.build();
  }

  private TxnResponse transaction(TxnResponse transaction) {
    var changed = transaction.toBuilder().clearResponses();
    transaction.getResponsesList().forEach(each -> changed.addResponses(result(each)));
    return changed.build();
  }

  private ResponseOp result(ResponseOp result) {
    var changed = ResponseOp.newBuilder();
    switch (result.getResponseCase()) {
      case RESPONSE_RANGE -> changed.setResponseRange(range(result.getResponseRange()));
      case RESPONSE_PUT -> changed.setResponsePut(put(result.getResponsePut()));
      case RESPONSE_DELETE_RANGE ->
          changed.setResponseDeleteRange(delete(result.getResponseDeleteRange()));
      case RESPONSE_TXN -> changed.setResponseTxn(transaction(result.getResponseTxn()));
      case RESPONSE_NOT_SET -> {}
    }
    return changed.build();
  }

  private WatchResponse watch(WatchResponse watch) {
    var changed = watch.toBuilder().clearEvents();
    for (var event : watch.getEventsList()) {
      var one = Event.newBuilder(event).setKv(inside(event.getKv()));
      if (event.hasPrevKv()) {
        one.setPrevKv(inside(event.getPrevKv()));
      }
      changed.addEvents(one);
    }
    return changed.build();
  }

  /// Removes the prefix from the keys of a lease, and hides the keys that the lease has outside of
  /// the namespace.
  private LeaseTimeToLiveResponse lease(LeaseTimeToLiveResponse lease) {
    var changed = lease.toBuilder().clearKeys();
    lease.getKeysList().stream()
        .filter(each -> each.startsWith(prefix))
        .forEach(each -> changed.addKeys(each.substring(prefix.size())));
    return changed.build();
  }
}
