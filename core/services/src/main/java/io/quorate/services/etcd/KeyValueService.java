package io.quorate.services.etcd;

import io.quorate.api.KVGrpc;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.EtcdMoveGrpc;
import io.quorate.base.Bytes;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.CallTimer;
import io.quorate.services.rpc.CallTimer.Phase;
import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.services.space.Quota;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.compaction.CompactionCommands;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.Validation;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// etcd's `KV`: validates requests, proposes writes, and reads with the requested consistency.
final class KeyValueService {
  static final MethodTable<KeyValueService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  KVGrpc.getRangeMethod(),
                  Request.Range::read,
                  Scope.GROUP,
                  Effect.READS_DATA,
                  Right.KEYS)
              .at("kv/range")
              .unary(KeyValueService::range),
          ApiMethod.of(
                  EtcdMoveGrpc.getRangeMethod(),
                  Request.Range::read,
                  Scope.GROUP,
                  Effect.INSPECTS_DATA,
                  Right.ROOT_READS)
              .whileFollowing()
              .unary(KeyValueService::range),
          ApiMethod.of(
                  KVGrpc.getPutMethod(),
                  Request.Put::read,
                  Scope.GROUP,
                  Effect.WRITES_DATA,
                  Right.KEYS)
              .at("kv/put")
              .unaryWithBytes(KeyValueService::put),
          ApiMethod.of(
                  KVGrpc.getDeleteRangeMethod(),
                  Request.DeleteRange::read,
                  Scope.GROUP,
                  Effect.WRITES_DATA,
                  Right.KEYS)
              .at("kv/deleterange")
              .unaryWithBytes(KeyValueService::deleteRange),
          ApiMethod.of(
                  KVGrpc.getTxnMethod(),
                  Request.Txn::read,
                  Scope.GROUP,
                  Effect.TRANSACTS,
                  Right.KEYS)
              .at("kv/txn")
              .unaryWithBytes(KeyValueService::txn),
          ApiMethod.of(
                  KVGrpc.getCompactMethod(),
                  Request.Compact::read,
                  Scope.GROUP,
                  Effect.WRITES_DATA,
                  Right.OWNER)
              .at("kv/compaction")
              .untimedIf(Request.Compact::physical)
              .unaryWithBytes(KeyValueService::compact));

  private final ServedGroup served;
  private final ConsistentReads reads;
  private final Quota quota;
  private final int maxTxnOps;
  private final ReadLatencies times;

  KeyValueService(
      ServedGroup served, ConsistentReads reads, Quota quota, int maxTxnOps, ReadLatencies times) {
    this.served = served;
    this.reads = reads;
    this.quota = quota;
    this.times = times;
    this.maxTxnOps = maxTxnOps;
  }

  /// Checks the quota of a write, validates it and proposes it, in etcd's order (etcd-8).
  private void write(
      CommandType type, Rpc.Metadata metadata, Request request, Bytes bytes, Rpc.Reply reply) {
    quota.admit(
        request,
        reply,
        () -> {
          if (isValid(request, reply)) {
            quota.propose(
                request,
                served.replyTo(reply),
                call -> served.propose(type, metadata, request, bytes, call));
          }
        });
  }

  /// Fails the call if its request is not valid.
  private boolean isValid(Request request, Rpc.Reply reply) {
    var invalid = Validation.check(request, maxTxnOps);
    if (invalid != null) {
      reply.fail(invalid);
    }
    return invalid == null;
  }

  private void put(Rpc.Metadata metadata, Request.Put put, Bytes bytes, Rpc.Reply reply) {
    write(KeyCommands.PUT, metadata, put, bytes, reply);
  }

  private void deleteRange(
      Rpc.Metadata metadata, Request.DeleteRange delete, Bytes bytes, Rpc.Reply reply) {
    write(KeyCommands.DELETE_RANGE, metadata, delete, bytes, reply);
  }

  private void txn(Rpc.Metadata metadata, Request.Txn txn, Bytes bytes, Rpc.Reply reply) {
    if (!txn.isReadOnly()) {
      write(KeyCommands.TXN, metadata, txn, bytes, reply);
    } else if (isValid(txn, reply)) {
      metadata.caller().timer().enter(Phase.READ_INDEX);
      reads.begin(
          metadata.consistency(),
          txn.isSerializable(),
          reply,
          () ->
              read(
                  metadata,
                  txn.isSerializable(),
                  keysOf(txn),
                  then -> served.store().reads().read(txn, reply, then),
                  reply));
    }
  }

  private void range(Rpc.Metadata metadata, Request.Range range, Rpc.Reply reply) {
    if (isValid(range, reply)) {
      metadata.caller().timer().enter(Phase.READ_INDEX);
      reads.begin(
          metadata.consistency(),
          range.serializable(),
          reply,
          () ->
              read(
                  metadata,
                  range.serializable(),
                  range.revision() > 0 ? List.of() : List.of(range.keys()),
                  then -> served.store().reads().range(range, reply, then),
                  reply));
    }
  }

  /// The keys that a read-only transaction reads at the newest revision.
  private static List<KeyRange> keysOf(Request.Txn txn) {
    var keys = new ArrayList<KeyRange>();
    txn.compares().forEach(each -> keys.add(each.keys()));
    for (var branch : List.of(txn.success(), txn.failure())) {
      for (var op : branch) {
        if (op instanceof Request.Range range && range.revision() <= 0) {
          keys.add(range.keys());
        }
      }
    }
    return keys;
  }

  /// Runs a read. Unless the read has eventual consistency, it waits for the locks on its keys,
  /// because only eventual reads may see a part of a transaction across groups.
  ///
  /// @param keys the keys that are read at the newest revision
  private void read(
      Rpc.Metadata metadata,
      boolean serializable,
      List<KeyRange> keys,
      Consumer<Consumer<Outcome>> read,
      Rpc.Reply reply) {
    var timer = metadata.caller().timer();
    var answer = timed(timer, reply);
    if (keys.isEmpty() || Consistency.isEventual(metadata.consistency(), serializable)) {
      read.accept(answer);
    } else {
      served.locks().read(keys, read, timer, answer);
    }
  }

  /// Returns a callback that answers the call, and records the time that has passed since this
  /// method was called.
  private Consumer<Outcome> timed(CallTimer timer, Rpc.Reply reply) {
    long start = served.node().now();
    timer.enterAt(Phase.READING, start);
    return outcome -> {
      long end = served.node().now();
      timer.enterAt(Phase.OTHER, end);
      times.onRead(outcome, end - start);
      served.answer(outcome, reply);
    };
  }

  private void compact(
      Rpc.Metadata metadata, Request.Compact compact, Bytes bytes, Rpc.Reply reply) {
    if (!isValid(compact, reply)) {
      return;
    }
    var answer = served.replyTo(reply);
    served.propose(
        CompactionCommands.COMPACT,
        metadata,
        compact,
        bytes,
        new Callback<>() {
          @Override
          public void onResult(Outcome outcome) {
            if (compact.physical() && isCompacted(outcome)) {
              served
                  .store()
                  .disk()
                  .whenPurged(served.store().compacted(), () -> answer.onResult(outcome));
            } else {
              answer.onResult(outcome);
            }
          }

          @Override
          public void onFailure(CallFailure why) {
            answer.onFailure(why);
          }
        });
  }

  /// Whether the outcome of a compaction shows that the requested revision is compacted, by this
  /// request or by an earlier one (etcd-92).
  private static boolean isCompacted(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done _ -> true;
      case Outcome.Failed(var why) -> why == Failure.COMPACTED;
      case Outcome.Settled(var answer, _) -> isCompacted(answer);
      case Outcome.Locked _ -> false;
    };
  }
}
