package io.quorate.services.backup;

import com.google.protobuf.UnsafeByteOperations;
import io.quorate.api.quorate.ReadLogRequest;
import io.quorate.api.quorate.ReadLogResponse;
import io.quorate.api.quorate.ReadLogResponse.Result;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Payload;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.node.requests.CallFailure;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.NodeApi;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// Builds the answer to one call of [LogService], with which a continuous backup reads a group's
/// log.
final class LogRead {
  private static final int MAX_BYTES = 4 << 20;

  private final ServedGroup ofDefault;
  private final Group<Outcome> group;
  private final KvStore store;
  private final OlderEntries older;
  private final ReadLogRequest request;
  private final Rpc.Reply reply;
  private final ReadLogResponse.Builder response = ReadLogResponse.newBuilder();
  private final List<Entry> entries = new ArrayList<>();
  private long bytesLeft;

  /// The bytes that are reserved for the log entries in the caller's memory account, until the
  /// entries are charged to that account as the response.
  private long reservedBytes;

  LogRead(
      ServedGroup ofDefault,
      Group<Outcome> group,
      KvStore store,
      OlderEntries older,
      ReadLogRequest request,
      Rpc.Reply reply) {
    this.ofDefault = ofDefault;
    this.group = group;
    this.store = store;
    this.older = older;
    this.request = request;
    this.reply = reply;
    this.bytesLeft = Math.clamp(Integer.toUnsignedLong(request.getMaxBytes()), 1, MAX_BYTES);
  }

  /// Fails the call if the replica is stopped or unavailable. A replica that is cut off must not
  /// answer, because its group would look idle.
  ///
  /// @return whether the call has failed
  boolean refuseIfUnfit() {
    var refusal = group.isStopped() ? CallFailure.NO_REPLICA : group.fitness().refusal();
    if (refusal != null) {
      reply.fail(refusal);
    }
    return refusal != null;
  }

  /// Answers the call with the entries that the replica has applied by now, once the caller's
  /// account has room for them.
  void answer() {
    long needed = request.hasAfter() ? bytesLeft : 0;

    if (reply.isCancelled()) {
      reply.fail(RpcError.CANCELLED);
    } else if (reply.charge().hasRoomOrAwaits(needed, this::answer)) {
      reservedBytes = needed;
      reply.charge().add(needed);
      read();
    }
  }

  private void read() {
    if (refuseIfUnfit()) {
      return;
    }
    var replica = group.replica();
    describeState(replica.applied());
    long after = request.getAfter();
    if (!request.hasAfter()) {
      response.setLast(replica.applied());
      complete(Result.READ);
    } else if (after > replica.applied()) {
      complete(Result.OTHER_LOG);
    } else if (request.getChecksum() != 0 && replica.holdsEntry(after)) {
      replica.readApplied(after, 1, this::compare);
    } else if (request.getChecksum() != 0
        && after < replica.applied()
        && !replica.holdsEntry(after + 1)) {
      older.read(
          new NodeApi.EntriesRequest(group.number(), after, 1), found -> compare(found.entries()));
    } else {
      readNext();
    }
  }

  private void describeState(long applied) {
    response
        .setLast(request.getAfter())
        .setChecksum(request.getChecksum())
        .setApplied(applied)
        .setRevision(store.isWithinEntry() ? 0 : store.revision())
        .setFeatureLevel(store.featureLevel());
    if (group.number() == Node.DEFAULT_GROUP) {
      var directory = store.groups();
      directory.withReplicas().forEach(entry -> response.addGroups(entry.number()));
      response
          .setLastGroup(directory.lastNumber())
          .setRestoring(!directory.restores().pending().isEmpty());
    }
  }

  /// Checks by a checksum that the caller's last entry is from the same log, and then reads the
  /// entries after it.
  ///
  /// @param known this replica's entry at the index of the caller's last entry; empty if the
  ///   journal no longer has that entry, or is rewriting it
  private void compare(List<Entry> known) {
    if (!known.isEmpty() && checksumOf(known.getFirst()) != request.getChecksum()) {
      complete(Result.OTHER_LOG);
    } else {
      readNext();
    }
  }

  private void readNext() {
    if (refuseIfUnfit()) {
      return;
    }
    long next = response.getLast() + 1;
    if (next > response.getApplied() || bytesLeft <= 0) {
      complete(Result.READ);
    } else if (group.replica().holdsEntry(next)) {
      group.replica().readApplied(next, (int) bytesLeft, this::add);
    } else if (entries.isEmpty()) {
      older.read(new NodeApi.EntriesRequest(group.number(), next, (int) bytesLeft), this::addOlder);
    } else {
      complete(Result.READ);
    }
  }

  private void addOlder(OlderEntries.Found found) {
    if (!found.entries().isEmpty()) {
      add(found.entries());
    } else if (!found.haveAllAnswered()
        && older.isWorthWaiting(group.number(), response.getLast() + 1)) {
      reply.fail(
          RpcError.outOfService(
              "it lacks the next entries, and waits for a node that may have them"));
    } else {
      complete(Result.GONE);
    }
  }

  /// Adds entries to the response. Entries that were applied during the call are left out, so that
  /// in most responses the reported revision is the one after the response's last entry.
  private void add(List<Entry> read) {
    for (var entry : read) {
      if (entry.index() <= response.getApplied()) {
        entries.add(entry);
        bytesLeft -= entry.size();
        response.setLast(entry.index());
      }
    }
    if (read.isEmpty()) {
      complete(Result.READ);
    } else {
      readNext();
    }
  }

  private void complete(Result result) {
    reply.charge().add(-reservedBytes);
    if (!entries.isEmpty()) {
      var out = new WireWriter((int) Entry.size(entries));
      Entry.LIST_CODEC.write(entries, out);
      response
          .setEntries(UnsafeByteOperations.unsafeWrap(out.array(), 0, out.length()))
          .setChecksum(checksumOf(entries.getLast()));
    }
    reply.complete(response.setHeader(ofDefault.header(0)).setResult(result));
  }

  /// The checksum of an entry, which is never 0. It leaves out the term, because the term is not
  /// part of the replicated state.
  private static int checksumOf(Entry entry) {
    var checksum = new CRC32C();
    checksum.update(Payload.CODEC.encode(entry.payload()).asByteBuffer());
    return (int) Math.max(1, checksum.getValue());
  }
}
