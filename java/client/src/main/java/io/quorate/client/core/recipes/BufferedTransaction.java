package io.quorate.client.core.recipes;

import com.google.protobuf.ByteString;
import io.quorate.api.Compare;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeResponse;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.CommitResponse;
import io.quorate.api.quorate.GroupPart;
import io.quorate.api.quorate.ReserveRequest;
import io.quorate.api.quorate.ReservedPart;
import io.quorate.api.quorate.ReservedRange;
import io.quorate.api.quorate.ResolveTransactionRequest;
import io.quorate.api.quorate.SeenRange;
import io.quorate.api.quorate.TransactionsGrpc;
import io.quorate.client.core.CallError;
import io.quorate.client.core.ClientCore;
import io.quorate.client.core.Done;
import io.quorate.client.core.History;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.NumberedWrite;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.Task;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One attempt of a transaction in one group or several. It remembers its reads and buffers its
/// writes until the commit. Methods without a [Task] touch no state of the client, so the program's
/// thread may call them.
public final class BufferedTransaction {
  /// The most reads that are checked by the comparisons of an ordinary etcd transaction, which may
  /// have at most 128 operations.
  private static final int MAX_COMPARISONS = 100;

  /// What the transaction has read and will write in a group.
  private static final class Part {
    final Map<Keys, RangeResponse> reads = new LinkedHashMap<>();
    final Map<ByteString, RequestOp> writes = new LinkedHashMap<>();

    /// The revision of the first read in this group, at which all later reads are made too; 0
    /// before the first read.
    long revision;

    /// The number of the group from which the reads came; 0 for the group `default`.
    int number;

    /// The group's `History` at the first read. If the group's data have been replaced since then,
    /// the commit reports a conflict.
    @Nullable History history;

    GroupPart encode(String group) {
      var part =
          GroupPart.newBuilder().setGroup(group).setNumber(number).addAllWrites(writes.values());
      reads.forEach((keys, found) ->
          part.addReads(
              SeenRange.newBuilder()
                  .setKey(keys.key())
                  .setRangeEnd(keys.end())
                  .setCount(found.getCount())
                  .setRevision(revision)));
      return part.build();
    }

    /// Builds the request that reserves all keys that the transaction has read or would have
    /// written in this group, so that no other client changes them during its next attempt.
    ReservedPart reservation(String group) {
      var all = new LinkedHashSet<>(reads.keySet());
      writes.keySet().forEach(key -> all.add(Keys.single(key)));
      var part = ReservedPart.newBuilder().setGroup(group);
      all.forEach(keys ->
          part.addRanges(ReservedRange.newBuilder().setKey(keys.key()).setRangeEnd(keys.end())));
      return part.build();
    }
  }

  /// A reservation of keys that this transaction holds in some groups.
  ///
  /// @param number the session's sequence number, which the commit will use
  private record Reservation(NumberedWrite number, List<String> groups) {}

  /// The transaction's reads and writes in each group, by the name of the group. The first group
  /// decides the transaction.
  private final NavigableMap<String, Part> parts = new TreeMap<>();

  private @Nullable Reservation reservation;

  private Part part(String group) {
    return parts.computeIfAbsent(group, name -> new Part());
  }

  /// Reads keys in the task's group. The result lacks the transaction's own [#writes].
  public Promise<RangeResponse> read(Task task, Keys keys) {
    var group = task.view().group();
    var earlier = parts.get(group);
    var known = earlier == null ? null : earlier.reads.get(keys);
    if (known != null) {
      return Promise.of(known);
    }
    return KeyValueCalls.range(
            task, keys.range().setRevision(earlier == null ? 0 : earlier.revision).build())
        .map(found -> {
          var part = part(group);
          if (part.revision == 0) {
            part.revision = found.getHeader().getRevision();
            part.number = found.getHeader().getGroup();
            part.history = task.group().history();
          }
          part.reads.put(keys, found);
          return found;
        });
  }

  /// Buffers a write until the commit.
  ///
  /// @param write a put or a delete of the key
  public void write(String group, ByteString key, RequestOp write) {
    part(group).writes.put(key, write);
  }

  /// The last write of each key in a group.
  public Map<ByteString, RequestOp> writes(String group) {
    var part = parts.get(group);
    return part == null ? Collections.emptyMap() : Collections.unmodifiableMap(part.writes);
  }

  /// Reserves the keys of an earlier attempt, so that no other client changes them meanwhile. If
  /// that fails, the transaction runs without a reservation.
  Promise<Done> reserve(Task task, BufferedTransaction earlier) {
    if (earlier.parts.isEmpty() || !task.core().mayHave(ClientCore.Service.TRANSACTIONS)) {
      return Promise.done();
    }
    var request = ReserveRequest.newBuilder();
    earlier.parts.forEach((group, part) -> request.addParts(part.reservation(group)));
    var deciding = task.inGroup(earlier.parts.firstKey());
    return NumberedWrite.begin(deciding)
        .then(numbered -> {
          if (numbered.isEmpty()) {
            return Promise.done();
          }
          var number = numbered.get();
          var reserved =
              number.call(deciding, TransactionsGrpc.getReserveMethod(), request.build()).start();
          reserved.handle(
              response ->
                  reservation = new Reservation(number, List.copyOf(earlier.parts.keySet())),
              why -> number.end()); // the cluster itself releases whatever was reserved
          return reserved.ended();
        });
  }

  public boolean hasReservation() {
    return reservation != null;
  }

  /// Releases the reserved keys of a transaction that was not committed. If that fails, the cluster
  /// releases them after two seconds.
  public Promise<Done> release(Task task) {
    var held = reservation;
    reservation = null;
    if (held == null) {
      return Promise.done();
    }
    var request = ResolveTransactionRequest.newBuilder().setId(held.number.transactionId()).build();
    var released = task.read(TransactionsGrpc.getResolveMethod(), request).ended();
    released.whenEnded(held.number::end);
    return released;
  }

  /// Drops the writes, and returns whether the reads are consistent with each other.
  public Promise<Boolean> confirmReads(Task task) {
    parts.values().forEach(each -> each.writes.clear());
    parts.values().removeIf(each -> each.reads.isEmpty());
    return release(task).then(done -> commit(task));
  }

  /// Commits the transaction.
  ///
  /// @return false if it was not committed because of a conflict
  public Promise<Boolean> commit(Task task) {
    for (var each : parts.entrySet()) {
      var history = each.getValue().history;
      if (history != null && !history.equals(task.core().group(each.getKey()).history())) {
        return Promise.of(false);
      }
    }
    if (reservation != null) {
      return commitReserved(task, reservation);
    } else if (parts.size() > 1) {
      return commitAcross(task);
    }
    return parts.isEmpty()
        ? Promise.of(true)
        : commitWithin(task.inGroup(parts.firstKey()), parts.firstEntry().getValue());
  }

  /// Commits a transaction within one group. In the group `default`, that is an ordinary
  /// transaction of etcd's API, unless it has read ranges or many keys.
  private Promise<Boolean> commitWithin(Task task, Part only) {
    var core = task.core();
    if (only.writes.isEmpty()) {
      // All reads saw one revision, but two cases still need a check by the cluster. A transaction
      // across groups may have been about to change the keys of the later reads, and a read at a
      // weaker level may be stale.
      var level = task.view().level();
      boolean isLinearizable = level == null || level.name().equals(ReadLevel.LINEARIZABLE.name());
      return (only.reads.size() <= 1 && isLinearizable)
              || !core.mayHave(ClientCore.Service.TRANSACTIONS)
          ? Promise.of(true)
          : commitAcross(task)
              .recover(why ->
                  core.learnsMissing(ClientCore.Service.TRANSACTIONS, why)
                      ? Promise.of(true)
                      : Promise.failed(why));
    } else if (only.number != 0
        || only.reads.size() > MAX_COMPARISONS
        || only.reads.keySet().stream().anyMatch(keys -> !keys.end().isEmpty())) {
      return commitAcross(task);
    }
    var request = TxnRequest.newBuilder().addAllSuccess(only.writes.values());
    only.reads.forEach((keys, found) ->
        request.addCompare(
            Compare.newBuilder()
                .setKey(keys.key())
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(found.getKvsCount() == 0 ? 0 : found.getKvs(0).getModRevision())));
    return KeyValueCalls.write(
            task, KVGrpc.getTxnMethod(), request.build(), NumberedWrite.Needs.SUMMARY)
        .then(response -> Promise.of(response.getSucceeded()), BufferedTransaction::unconfirmed);
  }

  /// Commits a transaction that has reserved keys. The commit also releases them, so it needs a
  /// part for each group with a reservation.
  private Promise<Boolean> commitReserved(Task task, Reservation held) {
    var all = new TreeMap<>(parts);
    held.groups.forEach(group -> all.putIfAbsent(group, new Part()));
    if (!all.firstKey().equals(held.groups.get(0))) {
      // The reservation was made with a different group as the transaction's coordinator, so the
      // keys must be reserved again.
      return Promise.of(false);
    }
    var request = request(all);
    var response =
        held.number.send(
            task.inGroup(all.firstKey()),
            TransactionsGrpc.getCommitMethod(),
            request,
            NumberedWrite.Needs.SUMMARY);
    return outcome(task, request, response)
        .then(isCommitted -> {
          reservation = null;
          held.number.end();
          // The commit is tried again without the reservation of its keys. The reservation may have
          // expired while a slow function ran, although the function's reads are still up to date.
          return isCommitted || parts.isEmpty() ? Promise.of(isCommitted) : commitAcross(task);
        });
  }

  private Promise<Boolean> commitAcross(Task task) {
    var request = request(parts);
    var deciding = task.inGroup(parts.firstKey());
    var method = TransactionsGrpc.getCommitMethod();
    boolean isReadOnly = parts.values().stream().allMatch(each -> each.writes.isEmpty());
    return outcome(
        task,
        request,
        isReadOnly
            ? deciding.read(method, request)
            : NumberedWrite.once(deciding, method, request, NumberedWrite.Needs.SUMMARY));
  }

  private static CommitRequest request(Map<String, Part> used) {
    var request = CommitRequest.newBuilder();
    used.forEach((group, part) -> request.addParts(part.encode(group)));
    return request.build();
  }

  private static Promise<Boolean> outcome(
      Task task, CommitRequest request, Promise<CommitResponse> answer) {
    return answer.then(
        response -> {
          for (int i = 0; i < response.getRevisionsCount(); i++) {
            task.core()
                .group(request.getParts(i).getGroup())
                .history()
                .onSeen(response.getRevisions(i));
          }
          return Promise.of(response.getCommitted());
        },
        BufferedTransaction::unconfirmed);
  }

  /// Reports the effect of a failed commit as unknown even if its request was applied, because
  /// applying the request may have ended in a conflict instead of a commit.
  private static Promise<Boolean> unconfirmed(CallError why) {
    return Promise.failed(
        why.effect() == CallError.Effect.APPLIED ? why.with(CallError.Effect.UNKNOWN) : why);
  }
}
