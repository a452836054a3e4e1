package io.quorate.client.core.recipes;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.api.Compare;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.TxnRequest;
import io.quorate.api.errors.Failure;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.CommitResponse;
import io.quorate.api.quorate.ConflictPlace;
import io.quorate.api.quorate.ReserveRequest;
import io.quorate.api.quorate.ResolveTransactionRequest;
import io.quorate.api.quorate.TransactionsGrpc;
import io.quorate.client.core.CallError;
import io.quorate.client.core.ClientCore;
import io.quorate.client.core.CommitTurns;
import io.quorate.client.core.Done;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.NumberedWrite;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.Task;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One attempt of a transaction in one group or several. It remembers its reads and buffers its
/// writes until the commit. Methods without a [Task] touch no state of the client, so the program's
/// thread may call them.
public final class BufferedTransaction {
  /// The most reads that are checked by the comparisons of an ordinary etcd transaction, which may
  /// have at most 128 operations.
  private static final int MAX_COMPARISONS = 100;

  /// How an attempt reads.
  ///
  /// @param level the level of the first read in each group; null for the level of the task
  /// @param version the read version for some of the groups, by their names
  /// @param deadline the time at which all calls of the attempt end
  /// @param mayRepeatAtVersion whether reads that are too many to confirm count as a conflict,
  ///   because the next attempt reads at a read version
  record Plan(
      @Nullable ReadLevel level,
      Map<String, GroupVersion> version,
      long deadline,
      boolean mayRepeatAtVersion) {}

  /// The result of a read, before the transaction's own writes are applied to it.
  public static final class Read {
    private final BufferedPart part;
    private final BufferedPart.Page page;
    private final long limit;
    private final boolean isDescending;

    private Read(BufferedPart part, BufferedPart.Page page, long limit, boolean isDescending) {
      this.part = part;
      this.page = page;
      this.limit = limit;
      this.isDescending = isDescending;
    }

    /// The keys as the transaction sees them. It runs on the program's thread, because it throws if
    /// the transaction has added to a key that holds no number, or beyond the range of `long`.
    public List<KeyValue> keyValues() {
      var found = part.writes.applyTo(page.covered(), page.stored());
      return (isDescending ? found.descendingMap() : found)
          .values().stream().limit(limit > 0 ? limit : Long.MAX_VALUE).toList();
    }
  }

  /// A reservation of keys that this transaction holds in some groups.
  ///
  /// @param number the session's sequence number, which the commit will use
  private record Reservation(NumberedWrite number, List<String> groups) {}

  private final Plan plan;
  private final Map<String, BufferedPart> allParts = new TreeMap<>();
  private final Map<String, Long> revisions = new TreeMap<>();
  private boolean hasWeakRead;
  private @Nullable Reservation reservation;

  /// Null unless this attempt follows a conflict of one that wrote. It stays set after it has
  /// ended.
  private CommitTurns.@Nullable Retry turn;

  private CommitResponse answer = CommitResponse.getDefaultInstance();

  /// Begins a transaction that its program commits itself.
  public BufferedTransaction() {
    this(new Plan(null, Collections.emptyMap(), Long.MAX_VALUE, false));
  }

  BufferedTransaction(Plan plan) {
    this.plan = plan;
  }

  private BufferedPart part(String group) {
    return allParts.computeIfAbsent(group, name -> new BufferedPart(plan.version.get(name)));
  }

  /// The parts that have reads or writes, by the name of their group. The first group decides the
  /// transaction.
  private NavigableMap<String, BufferedPart> parts() {
    var used = new TreeMap<>(allParts);
    used.values().removeIf(each -> !each.isUsed());
    return used;
  }

  Set<String> groups() {
    return parts().keySet();
  }

  public boolean hasReads() {
    return allParts.values().stream().anyMatch(each -> !each.reads.isEmpty());
  }

  boolean hasWrites() {
    return allParts.values().stream().anyMatch(each -> !each.writes.isEmpty());
  }

  /// Waits until the client has room for a further attempt with the groups of an earlier one.
  Promise<Done> awaitTurn(Task task, BufferedTransaction earlier) {
    var coordinator = task.core().group(earlier.parts().firstKey());
    return coordinator
        .commits()
        .awaitRetry(task)
        .map(given -> {
          turn = given;
          return Done.DONE;
        });
  }

  private void endTurn(boolean wentWell) {
    if (turn != null) {
      turn.end(wentWell);
    }
  }

  private Task limited(Task task) {
    return task.until(Math.min(task.deadline(), plan.deadline));
  }

  /// Reads keys in the task's group. Several reads may run at a time.
  ///
  /// @param limit the number of keys after which the read stops; 0 for no limit
  public Promise<Read> read(Task task, Keys keys, long limit, boolean isDescending) {
    // Without the service for transactions, no call could confirm a stale read.
    boolean followsPlan =
        plan.level != null && task.core().mayHave(ClientCore.Service.TRANSACTIONS);
    var level = followsPlan ? plan.level : task.view().level();
    hasWeakRead |= level != null && !level.name().equals(ReadLevel.LINEARIZABLE.name());
    var part = part(task.view().group());
    return part.read(limited(task).with(task.view().reading(level)), keys, limit, isDescending)
        .map(page -> new Read(part, page, limit, isDescending));
  }

  public void put(String group, PutRequest put) {
    part(group).writes.put(put);
  }

  public void delete(String group, Keys keys) {
    part(group).writes.delete(keys);
  }

  /// Adds to the number under a key, without reading it.
  public void add(String group, ByteString key, long amount) {
    part(group).writes.add(key, amount);
  }

  /// The revision of the commit in each group that has writes; empty unless it has committed, and
  /// after an early answer.
  public Map<String, Long> revisions() {
    return Collections.unmodifiableMap(revisions);
  }

  /// The results of the additions of a committed transaction in one group.
  public List<Long> sums() {
    return answer.getSumsList();
  }

  /// Where the commit has met a conflict; empty if it has met none, or if the place is unknown.
  public Optional<ConflictPlace> conflict() {
    return answer.hasConflict() ? Optional.of(answer.getConflict()) : Optional.empty();
  }

  /// Reserves the keys of an earlier attempt, so that no other client changes them meanwhile. If
  /// that fails, the transaction runs without a reservation.
  Promise<Done> reserve(Task task, BufferedTransaction earlier) {
    var wanted = earlier.parts();
    if (wanted.isEmpty() || !task.core().mayHave(ClientCore.Service.TRANSACTIONS)) {
      return Promise.done();
    }
    var request = ReserveRequest.newBuilder();
    wanted.forEach((group, part) -> request.addParts(part.reservation(group)));
    var deciding = limited(task).inGroup(wanted.firstKey());
    return NumberedWrite.begin(deciding)
        .then(numbered -> {
          if (numbered.isEmpty()) {
            return Promise.done();
          }
          var number = numbered.get();
          var reserved =
              number.call(deciding, TransactionsGrpc.getReserveMethod(), request.build()).start();
          reserved.handle(
              response -> reservation = new Reservation(number, List.copyOf(wanted.keySet())),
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
    endTurn(true);
    var held = reservation;
    reservation = null;
    if (held == null) {
      return Promise.done();
    }
    var request = ResolveTransactionRequest.newBuilder().setId(held.number.transactionId()).build();
    var released = limited(task).read(TransactionsGrpc.getResolveMethod(), request).ended();
    released.whenEnded(held.number::end);
    return released;
  }

  /// Ends the transaction without its writes, and returns whether its reads have seen one moment
  /// since its beginning.
  public Promise<Boolean> confirmReads(Task task) {
    return release(task)
        .then(done -> isOutdated(task) ? Promise.of(false) : confirm(limited(task)));
  }

  private boolean isOutdated(Task task) {
    return allParts.entrySet().stream()
        .anyMatch(each -> each.getValue().isOutdated(task.core().group(each.getKey())));
  }

  private Promise<Boolean> confirm(Task task) {
    var read = parts();
    read.values().removeIf(each -> each.reads.isEmpty());
    var core = task.core();
    if (plan.version.keySet().containsAll(read.keySet())) {
      return Promise.of(true);
    }
    // All reads of one group saw one revision, but two cases still need a check by the cluster. A
    // transaction across groups may have been about to change the keys of the later reads, and a
    // read at a weaker level may be stale.
    boolean isInOneGroup = read.size() == 1;
    boolean isOneRead = read.firstEntry().getValue().reads.size() == 1;
    if (isInOneGroup
        && ((isOneRead && !hasWeakRead) || !core.mayHave(ClientCore.Service.TRANSACTIONS))) {
      return Promise.of(true);
    }
    var parts = CommitRequest.newBuilder();
    read.forEach((group, part) -> parts.addParts(part.encodeReads(group)));
    var request = parts.build();
    var call =
        task.inGroup(read.firstKey())
            .readAfterCancellations(
                List.copyOf(read.keySet()), TransactionsGrpc.getCommitMethod(), request);
    return outcome(task, request, call.start())
        .recover(why -> {
          if (isInOneGroup && core.learnsMissing(ClientCore.Service.TRANSACTIONS, why)) {
            return Promise.of(true);
          }
          boolean repeats = plan.mayRepeatAtVersion && !hasWrites() && isTooLarge(why);
          return repeats ? Promise.of(false) : Promise.failed(why);
        });
  }

  private static boolean isTooLarge(CallError why) {
    return why.reason() == Failure.TOO_MANY_READ_KEYS
        || why.reason() == Failure.REQUEST_TOO_LARGE
        || (why.is(Status.Code.RESOURCE_EXHAUSTED) && !why.isTransient());
  }

  /// Commits the transaction.
  ///
  /// @return false if it was not committed because of a conflict
  public Promise<Boolean> commit(Task caller) {
    if (!hasWrites()) {
      return confirmReads(caller);
    } else if (isOutdated(caller)) {
      return Promise.of(false);
    }
    var parts = parts();
    var task = limited(caller).inGroup(parts.firstKey());
    var held = reservation;
    Supplier<Promise<Boolean>> commit =
        () -> {
          if (held != null) {
            return commitReserved(task, held);
          }
          return parts.size() > 1
              ? commitAcross(task)
              : commitWithin(task, parts.firstEntry().getValue());
        };
    var turns = task.group().commits();
    var result = turn == null ? turns.run(task, commit) : turns.runAtOnce(task, commit);
    result.handle(this::endTurn, why -> endTurn(true));
    return result;
  }

  /// Commits a transaction within one group. It is sent as an ordinary transaction of etcd's API if
  /// it cannot conflict, if the server is an etcd, or if the view writes without sessions.
  /// Otherwise it takes Quorate's own call, which explains and counts conflicts.
  private Promise<Boolean> commitWithin(Task task, BufferedPart only) {
    var core = task.core();
    if (only.number() != 0
        || !only.writes.arePlain()
        || only.reads.size() > MAX_COMPARISONS
        || !only.reads.keySet().stream().allMatch(Keys::isSingle)) {
      return commitAcross(task);
    } else if (only.reads.isEmpty()
        || !task.view().writesOnce()
        || !core.mayHave(ClientCore.Service.TRANSACTIONS)) {
      return compareAndWrite(task, only);
    }
    return commitAcross(task)
        .recover(why ->
            why.effect() == CallError.Effect.NONE
                    && core.learnsMissing(ClientCore.Service.TRANSACTIONS, why)
                ? compareAndWrite(task, only)
                : Promise.failed(why));
  }

  private Promise<Boolean> compareAndWrite(Task task, BufferedPart only) {
    var request = TxnRequest.newBuilder().addAllSuccess(only.writes.operations());
    only.reads.forEach((keys, stored) ->
        request.addCompare(
            Compare.newBuilder()
                .setKey(keys.key())
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(stored.isEmpty() ? 0 : stored.get(0).getModRevision())));
    return KeyValueCalls.write(
            task, KVGrpc.getTxnMethod(), request.build(), NumberedWrite.Needs.SUMMARY)
        .recover(BufferedTransaction::unconfirmed)
        .map(response -> {
          if (response.getSucceeded()) {
            revisions.put(task.view().group(), response.getHeader().getRevision());
          }
          return response.getSucceeded();
        });
  }

  /// Commits a transaction that has reserved keys. The commit also releases them, so it needs a
  /// part for each group with a reservation.
  private Promise<Boolean> commitReserved(Task task, Reservation held) {
    var all = parts();
    held.groups.forEach(group -> all.putIfAbsent(group, new BufferedPart(null)));
    if (!all.firstKey().equals(held.groups.get(0))) {
      // The reservation was made with a different group as the transaction's coordinator, so the
      // keys must be reserved again.
      return Promise.of(false);
    }
    var request = request(task, all);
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
          return isCommitted ? Promise.of(true) : commit(task);
        });
  }

  private Promise<Boolean> commitAcross(Task task) {
    var request = request(task, parts());
    var method = TransactionsGrpc.getCommitMethod();
    return outcome(
        task, request, NumberedWrite.once(task, method, request, NumberedWrite.Needs.SUMMARY));
  }

  private static CommitRequest request(Task task, Map<String, BufferedPart> used) {
    var request = CommitRequest.newBuilder().setEarly(task.view().commitsEarly());
    used.forEach((group, part) ->
        request.addParts(part.encodeReads(group).addAllWrites(part.writes.operations())));
    return request.build();
  }

  private Promise<Boolean> outcome(
      Task task, CommitRequest request, Promise<CommitResponse> result) {
    return result
        .recover(BufferedTransaction::unconfirmed)
        .map(response -> {
          answer = response;
          for (int i = 0; i < response.getRevisionsCount(); i++) {
            var part = request.getParts(i);
            task.core().group(part.getGroup()).history().onSeen(response.getRevisions(i));
            if (part.getWritesCount() > 0) {
              revisions.put(part.getGroup(), response.getRevisions(i));
            }
          }
          for (int i = 0; i < response.getLeastRevisionsCount(); i++) {
            var history = task.core().group(request.getParts(i).getGroup()).history();
            history.onEarlyCommit(response.getLeastRevisions(i));
          }
          return response.getCommitted();
        });
  }

  /// Reports the effect of a failed commit as unknown even if its request was applied, because
  /// applying the request may have ended in a conflict instead of a commit.
  private static <T> Promise<T> unconfirmed(CallError why) {
    return Promise.failed(
        why.effect() == CallError.Effect.APPLIED ? why.with(CallError.Effect.UNKNOWN) : why);
  }
}
