package io.quorate.services.commit;

import io.quorate.api.TxnRequest;
import io.quorate.api.connection.Headers;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.CommitResponse;
import io.quorate.api.quorate.GroupPart;
import io.quorate.api.quorate.ReserveRequest;
import io.quorate.api.quorate.ReserveResponse;
import io.quorate.api.quorate.ReservedPart;
import io.quorate.api.quorate.TransactionsGrpc;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.node.CallFailure;
import io.quorate.services.commit.TransactionCommit.Share;
import io.quorate.services.contention.Hold;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.services.etcd.GroupServices;
import io.quorate.services.etcd.ServedGroup;
import io.quorate.services.groups.GroupKeeper;
import io.quorate.services.groups.GroupRouting;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.services.rpc.SessionId;
import io.quorate.store.command.Command;
import io.quorate.store.command.TransactionCommands.Reserve;
import io.quorate.store.commit.Footprint;
import io.quorate.store.commit.SeenRange;
import io.quorate.store.commit.TransactionPart;
import io.quorate.store.request.Code;
import io.quorate.store.request.Failure;
import io.quorate.store.request.KeyRange;
import io.quorate.store.request.Outcome;
import io.quorate.store.request.TransactionId;
import io.quorate.store.request.Validation;
import io.quorate.store.request.WriteLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Takes transactions across groups. It serves the whole cluster.
public final class TransactionService {
  public static final MethodTable<TransactionService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  TransactionsGrpc.getCommitMethod(),
                  Scope.CLUSTER,
                  call -> TransactionAccess.toCommit(call.metadata(), call.request()))
              .auditGroups(TransactionAccess::groupsOf)
              .needsReplicas(
                  request -> request.getPartsList().stream().map(GroupPart::getGroup).toList())
              .unaryWithBytes(TransactionService::commit),
          ApiMethod.of(
                  TransactionsGrpc.getReserveMethod(),
                  Scope.CLUSTER,
                  call -> TransactionAccess.toReserve(call.request()))
              .auditGroups(TransactionAccess::groupsOf)
              .needsReplicas(
                  request -> request.getPartsList().stream().map(ReservedPart::getGroup).toList())
              .unaryWithBytes(TransactionService::reserve));

  private final ServedGroup served;
  private final GroupKeeper groups;
  private final TransactionLatencies latencies;
  private final EtcdServices.Settings settings;

  /// @param served that of the group `default`
  public TransactionService(
      ServedGroup served,
      GroupKeeper groups,
      TransactionLatencies latencies,
      EtcdServices.Settings settings) {
    this.latencies = latencies;
    this.served = served;
    this.groups = groups;
    this.settings = settings;
  }

  static void refuse(String why, Rpc.Reply reply) {
    reply.fail(Code.INVALID_ARGUMENT.number(), "quorate: " + why);
  }

  // Commit

  private void commit(Rpc.Metadata metadata, CommitRequest sent, Bytes bytes, Rpc.Reply reply) {
    var request = TransactionAccess.resolved(sent, metadata.caller(), served.store().groups());
    var tooLarge = Validation.checkSize(bytes.length(), settings.maxRequestBytes());
    if (tooLarge != null) {
      reply.fail(tooLarge);
      return;
    }
    collect(
        request.getPartsList(),
        GroupPart::getGroup,
        (part, group) -> {
          var read = partOf(part, reply);
          return read == null ? null : new Share(group, read);
        },
        reply,
        shares -> begin(request, metadata, shares, reply));
  }

  /// What a transaction does in a group.
  private interface Reader<P, T> {
    /// Returns null and fails the call if the part is not valid.
    @Nullable T read(P part, GroupServices group);
  }

  /// Finds the groups of all parts, and reads the parts in the order of the groups' names.
  private <P, T> void collect(
      List<P> parts,
      Function<P, String> nameOf,
      Reader<P, T> reader,
      Rpc.Reply reply,
      Consumer<List<T>> then) {
    var byName = new TreeMap<String, P>();
    for (var part : parts) {
      if (byName.put(nameOf.apply(part), part) != null) {
        refuse("group %s has two parts".formatted(nameOf.apply(part)), reply);
        return;
      }
    }
    if (byName.isEmpty()) {
      refuse("the transaction is empty", reply);
    } else {
      collect(byName, new ArrayList<>(), reader, reply, then);
    }
  }

  private <P, T> void collect(
      NavigableMap<String, P> left,
      List<T> found,
      Reader<P, T> reader,
      Rpc.Reply reply,
      Consumer<List<T>> then) {
    while (!left.isEmpty()) {
      var name = left.firstKey();
      var group = groups.named(name);
      if (group == null) {
        whenOpen(name, reply, () -> collect(left, found, reader, reply, then));
        return;
      }
      var part = reader.read(left.pollFirstEntry().getValue(), group);
      if (part == null) {
        return;
      }
      found.add(part);
    }
    then.accept(found);
  }

  /// Continues in a later turn, if a group exists that this node has not opened yet.
  private void whenOpen(String name, Rpc.Reply reply, Runnable then) {
    groups.find(
        name,
        why -> reply.fail(why),
        group -> {
          if (group == null) {
            // Another code than for the session, which this call has reached.
            reply.fail(Code.FAILED_PRECONDITION.number(), GroupRouting.unknown(name).text());
          } else {
            then.run();
          }
        });
  }

  /// Returns null and fails the call if the part is not valid.
  private @Nullable TransactionPart partOf(GroupPart part, Rpc.Reply reply) {
    if (part.getReadsCount() > WriteLimits.MAX_READ_KEYS) {
      reply.fail(Failure.TOO_MANY_READ_KEYS);
      return null;
    }
    var reads = new ArrayList<SeenRange>();
    for (var each : part.getReadsList()) {
      reads.add(
          new SeenRange(
              Bytes.of(each.getKey().toByteArray()),
              Bytes.of(each.getRangeEnd().toByteArray()),
              Math.max(0, each.getCount()),
              Math.max(0, each.getRevision())));
    }
    var writes = TxnRequest.newBuilder().addAllSuccess(part.getWritesList()).build();
    try {
      var read = TransactionPart.of(reads, Bytes.of(writes.toByteArray()));
      var invalid = read.check(settings.maxTxnOps());
      if (invalid == null) {
        return read;
      }
      reply.fail(invalid);
    } catch (MalformedException e) {
      reply.fail(Failure.MALFORMED_REQUEST);
    }
    return null;
  }

  /// @param shares in the order of the groups' names, so that of two transactions over the same two
  ///   groups one always commits
  private void begin(
      CommitRequest request, Rpc.Metadata metadata, List<Share> shares, Rpc.Reply reply) {
    var answer = new Answer(request, shares, reply);
    boolean isGone = request.getPartsList().stream().anyMatch(this::hasReadAnotherGroup);
    if (metadata.sequence() == null && shares.stream().allMatch(each -> each.part().isReadOnly())) {
      if (isGone) {
        answer.onConflict();
      } else {
        ReadConfirmation.begin(shares, reply::isCancelled, answer);
      }
      return;
    }
    for (var share : shares) {
      if (!share.group().quota().admits(share.part().writes(), reply)) {
        return;
      }
    }
    admit(
        metadata,
        shares.stream().map(Share::group).toList(),
        reply,
        sequence -> {
          var commit = new TransactionCommit(metadata.caller(), sequence, shares, answer);
          if (isGone) {
            commit.giveUp();
          } else {
            commit.begin();
          }
        });
  }

  /// Whether the group was deleted after the reads, and created again with the same name.
  private boolean hasReadAnotherGroup(GroupPart part) {
    var group = groups.named(part.getGroup());
    return part.getNumber() != 0 && group != null && group.number() != part.getNumber();
  }

  /// Continues if the session of the call can decide a transaction over these groups.
  ///
  /// @param all in the order of their names
  private void admit(
      Rpc.Metadata metadata,
      List<GroupServices> all,
      Rpc.Reply reply,
      Consumer<SessionId.Sequence> then) {
    var sequence = metadata.sequence();
    var coordinator = all.getFirst();
    if (sequence == null) {
      refuse("a transaction that writes needs the metadata " + Headers.SESSION, reply);
    } else if (sequence.session().cluster() == served.node().members().cluster()
        && sequence.session().group() != coordinator.number()) {
      if (!groups.exists((int) sequence.session().group())) {
        reply.fail(Failure.SESSION_ENDED); // its group is deleted
        return;
      }
      refuse(
          "the session must belong to group %s, whose name comes first"
              .formatted(coordinator.name()),
          reply);
    } else if (sequence.number() - sequence.acknowledged() > WriteLimits.MAX_UNACKNOWLEDGED) {
      reply.fail(Failure.TOO_MANY_UNACKNOWLEDGED);
    } else {
      var sessions = coordinator.served().sessions();
      var call = coordinator.served().replyTo(reply);
      Runnable begin =
          () -> {
            var full = lackOfRoom(metadata.caller(), sequence, all);
            if (full == null) {
              whenSupported(all, reply, () -> then.accept(sequence));
            } else {
              reply.fail(full);
            }
          };
      sessions.admit(
          sequence.session(),
          call,
          () -> sessions.requireOwner(metadata.caller(), sequence.session().number(), call, begin));
    }
  }

  /// Why a transaction must not lock more keys or store its outcome now; null if it may.
  private static @Nullable Failure lackOfRoom(
      Caller caller, SessionId.Sequence sequence, List<GroupServices> all) {
    if (!all.getFirst().served().sessions().hasRoom(caller, sequence)) {
      return Failure.TOO_MANY_ANSWERS;
    }
    boolean isFull = all.stream().anyMatch(group -> group.store().transactions().isFull());
    return isFull ? Failure.TOO_MANY_TRANSACTIONS : null;
  }

  private void whenSupported(List<GroupServices> all, Rpc.Reply reply, Runnable then) {
    var behind =
        all.stream()
            .filter(each -> !FeatureLevel.TRANSACTIONS.isReachedAt(each.store().featureLevel()))
            .toList();
    if (behind.isEmpty()) {
      then.run();
      return;
    }
    var next = behind.getFirst().served();
    next.whenSupported(
        FeatureLevel.TRANSACTIONS,
        Failure.NO_TRANSACTIONS_YET,
        next.replyTo(reply),
        () -> whenSupported(behind, reply, then));
  }

  private final class Answer implements TransactionCommit.Result {
    private final CommitRequest request;
    private final List<Share> shares;
    private final Rpc.Reply reply;
    private final long start = served.node().now();

    Answer(CommitRequest request, List<Share> shares, Rpc.Reply reply) {
      this.request = request;
      this.shares = shares;
      this.reply = reply;
    }

    private ServedGroup coordinator() {
      return shares.getFirst().group().served();
    }

    @Override
    public void onCommitted(Map<Integer, Long> revisions) {
      latencies.onEnd(true, served.node().now() - start);
      var byGroup = new TreeMap<String, Long>();
      for (var share : shares) {
        byGroup.put(share.group().name(), revisions.getOrDefault(share.group().number(), 0L));
      }
      var response =
          CommitResponse.newBuilder()
              .setHeader(coordinator().header(byGroup.firstEntry().getValue()))
              .setCommitted(true);
      request
          .getPartsList()
          .forEach(part -> response.addRevisions(byGroup.getOrDefault(part.getGroup(), 0L)));
      reply.complete(response);
    }

    @Override
    public void onConflict() {
      latencies.onEnd(false, served.node().now() - start);
      var header = coordinator().header(coordinator().store().revision());
      reply.complete(CommitResponse.newBuilder().setHeader(header));
    }

    @Override
    public void onRefused(Outcome outcome) {
      coordinator().answer(outcome, reply);
    }

    @Override
    public void onFailure(CallFailure why) {
      reply.fail(why);
    }
  }

  // Reservations

  private record Reservation(GroupServices group, List<KeyRange> ranges) {}

  private void reserve(
      Rpc.Metadata metadata, ReserveRequest request, Bytes bytes, Rpc.Reply reply) {
    var tooLarge = Validation.checkSize(bytes.length(), settings.maxRequestBytes());
    if (tooLarge != null) {
      reply.fail(tooLarge);
      return;
    }
    // A transaction reserves what it will read and write.
    long most = (long) WriteLimits.MAX_READ_KEYS + settings.maxTxnOps();
    if (request.getPartsList().stream().anyMatch(part -> part.getRangesCount() > most)) {
      reply.fail(Failure.TOO_MANY_READ_KEYS);
      return;
    }
    collect(
        request.getPartsList(),
        part -> served.store().groups().resolve(part.getGroup(), metadata.caller().home()),
        (part, group) ->
            new Reservation(
                group,
                part.getRangesList().stream()
                    .map(each ->
                        KeyRange.of(
                            Bytes.of(each.getKey().toByteArray()),
                            Bytes.of(each.getRangeEnd().toByteArray())))
                    // A user who only reads must not hold up writers.
                    .filter(metadata.caller().permit().rights().writable(group.number())::covers)
                    .toList()),
        reply,
        all ->
            admit(
                metadata,
                all.stream().map(Reservation::group).toList(),
                reply,
                sequence -> {
                  var id =
                      new TransactionId(
                          all.getFirst().group.number(),
                          sequence.session().number(),
                          sequence.number());
                  Hold.afterAll(
                      earlierThan(id, all),
                      () -> reserve(metadata.caller(), id, sequence.acknowledged(), all, reply));
                }));
  }

  /// What a reservation has to wait for. A repeated call does not wait, because claims may be
  /// waiting for its locks.
  private static List<Hold> earlierThan(TransactionId id, List<Reservation> all) {
    var earlier = new ArrayList<Hold>();
    if (all.getFirst().group.store().transactions().holding(id) == null) {
      earlier.addAll(all.getFirst().group.notices().pauses());
      for (var each : all) {
        earlier.addAll(each.group.notices().claimsOn(() -> Footprint.writing(each.ranges)));
      }
    }
    return earlier;
  }

  /// Reserves in the order of the groups' names, so that transactions cannot deadlock.
  private void reserve(
      Caller caller, TransactionId id, long acknowledged, List<Reservation> left, Rpc.Reply reply) {
    if (left.isEmpty()) {
      var response =
          ReserveResponse.newBuilder().setHeader(served.header(served.store().revision())).build();
      reply.complete(Bytes.of(response.toByteArray()));
      return;
    }
    var next = left.getFirst();
    var command =
        Command.of(
            Command.Type.TXN_RESERVE,
            Reserve.CODEC.encode(new Reserve(id, acknowledged, next.ranges)));
    next.group
        .served()
        .propose(
            caller,
            command,
            ServedGroup.replyTo(
                reply,
                outcome -> {
                  if (outcome instanceof Outcome.Done) {
                    reserve(caller, id, acknowledged, left.subList(1, left.size()), reply);
                  } else {
                    next.group.served().answer(outcome, reply);
                  }
                }));
  }
}
