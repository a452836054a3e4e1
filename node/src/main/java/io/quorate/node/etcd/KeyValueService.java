package io.quorate.node.etcd;

import io.quorate.base.Bytes;
import io.quorate.node.CallFailure;
import io.quorate.node.Callback;
import io.quorate.node.rpc.Consistency;
import io.quorate.node.rpc.Rpc;
import io.quorate.store.command.Command;
import io.quorate.store.request.Failure;
import io.quorate.store.request.KeyRange;
import io.quorate.store.request.Outcome;
import io.quorate.store.request.Request;
import io.quorate.store.request.Validation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// etcd's `KV`: validates requests, proposes writes, and reads with the requested consistency.
final class KeyValueService {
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

  void addTo(Map<String, Rpc> rpcs) {
    rpcs.put("etcdserverpb.KV/Range", this::range);
    rpcs.put("etcdserverpb.KV/Put", this::put);
    rpcs.put("etcdserverpb.KV/DeleteRange", this::deleteRange);
    rpcs.put("etcdserverpb.KV/Txn", this::txn);
    rpcs.put("etcdserverpb.KV/Compact", this::compact);
  }

  /// Decodes and validates a request. Returns null and fails the call if it is not admitted
  /// (etcd-8).
  private <T extends Request> @Nullable T admit(
      Rpc.Metadata metadata, Bytes bytes, ServedGroup.Reader<T> reader, Rpc.Reply reply) {
    var request = served.admit(metadata, bytes, reader, reply);
    if (request == null || !quota.admits(request, reply)) {
      return null;
    }
    var invalid = Validation.check(request, maxTxnOps);
    if (invalid != null) {
      reply.fail(invalid);
      return null;
    }
    return request;
  }

  private void put(Rpc.Metadata metadata, Bytes bytes, Rpc.Reply reply) {
    var put = admit(metadata, bytes, Request.Put::read, reply);
    if (put != null) {
      propose(Command.Type.PUT, metadata, put, bytes, reply);
    }
  }

  private void deleteRange(Rpc.Metadata metadata, Bytes bytes, Rpc.Reply reply) {
    var delete = admit(metadata, bytes, Request.DeleteRange::read, reply);
    if (delete != null) {
      propose(Command.Type.DELETE_RANGE, metadata, delete, bytes, reply);
    }
  }

  private void txn(Rpc.Metadata metadata, Bytes bytes, Rpc.Reply reply) {
    var txn = admit(metadata, bytes, Request.Txn::read, reply);
    if (txn == null) {
      return;
    }
    if (!txn.isReadOnly()) {
      propose(Command.Type.TXN, metadata, txn, bytes, reply);
    } else {
      reads.begin(
          metadata.consistency(),
          txn.isSerializable(),
          reply,
          () ->
              read(
                  metadata.consistency(),
                  txn.isSerializable(),
                  keysOf(txn),
                  then -> served.store().read(txn, reply::isCancelled, then),
                  reply));
    }
  }

  private void range(Rpc.Metadata metadata, Bytes bytes, Rpc.Reply reply) {
    var range = admit(metadata, bytes, Request.Range::read, reply);
    if (range != null) {
      reads.begin(
          metadata.consistency(),
          range.serializable(),
          reply,
          () ->
              read(
                  metadata.consistency(),
                  range.serializable(),
                  range.revision() > 0 ? List.of() : List.of(range.keys()),
                  then -> served.store().range(range, reply::isCancelled, then),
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

  /// Only eventual reads may see a part of a transaction across groups.
  ///
  /// @param keys those that are read at the newest revision
  private void read(
      @Nullable Consistency chosen,
      boolean serializable,
      List<KeyRange> keys,
      Consumer<Consumer<Outcome>> read,
      Rpc.Reply reply) {
    var answer = timed(reply);
    if (keys.isEmpty() || Consistency.isEventual(chosen, serializable)) {
      read.accept(answer);
    } else {
      served.locks().read(keys, read, answer);
    }
  }

  /// Answers the call and records the latency from now on.
  private Consumer<Outcome> timed(Rpc.Reply reply) {
    long start = served.node().now();
    return outcome -> {
      times.onRead(outcome, served.node().now() - start);
      served.answer(outcome, reply);
    };
  }

  private void compact(Rpc.Metadata metadata, Bytes bytes, Rpc.Reply reply) {
    var compact = admit(metadata, bytes, Request.Compact::read, reply);
    if (compact == null) {
      return;
    }
    var answer = served.replyTo(reply);
    served.propose(
        Command.Type.COMPACT,
        metadata,
        compact,
        bytes,
        new Callback<>() {
          @Override
          public void onResult(Outcome outcome) {
            if (compact.physical() && isCompacted(outcome)) {
              served.store().whenPurged(served.store().compacted(), () -> answer.onResult(outcome));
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

  /// Whether the revision is compacted, now or earlier (etcd-92).
  private static boolean isCompacted(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done _ -> true;
      case Outcome.Failed(var why) -> why == Failure.COMPACTED;
      case Outcome.Settled(var answer, _) -> isCompacted(answer);
      case Outcome.Locked _ -> false;
    };
  }

  private void propose(
      Command.Type type, Rpc.Metadata metadata, Request request, Bytes bytes, Rpc.Reply reply) {
    served.propose(type, metadata, request, bytes, served.replyTo(reply));
  }
}
