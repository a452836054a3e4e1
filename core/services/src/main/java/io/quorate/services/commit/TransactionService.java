package io.quorate.services.commit;

import com.google.protobuf.ByteString;
import io.quorate.api.TxnRequest;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.CommitResponse;
import io.quorate.api.quorate.ConflictPlace;
import io.quorate.api.quorate.GroupPart;
import io.quorate.api.quorate.ReserveRequest;
import io.quorate.api.quorate.ReserveResponse;
import io.quorate.api.quorate.ReservedPart;
import io.quorate.api.quorate.TransactionsGrpc;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Countdown;
import io.quorate.services.commit.TransactionCommit.Share;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.Step;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.CallTimer.Phase;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Scope;
import io.quorate.services.rpc.SessionId;
import io.quorate.services.traffic.Traffic;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.PartCheck;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.commit.TransactionCommands.Reserve;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.SeenRange;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.etcd.request.Validation;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Serves the calls that reserve keys for transactions across groups, and commit them. One instance
/// serves the whole cluster.
public final class TransactionService {
  public static final MethodTable<TransactionService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  TransactionsGrpc.getCommitMethod(),
                  Scope.CLUSTER,
                  Effect.TRANSACTS,
                  call -> TransactionAccess.toCommit(call.metadata(), call.request()))
              .auditGroups(TransactionAccess::groupsOf)
              .needsReplica((request, numberOf) ->
                  numberOf.apply(coordinatorOf(request.getPartsList(), GroupPart::getGroup)))
              .timed()
              .unaryWithBytes(TransactionService::commit),
          ApiMethod.of(
                  TransactionsGrpc.getReserveMethod(),
                  Scope.CLUSTER,
                  Effect.WRITES_DATA,
                  call -> TransactionAccess.toReserve(call.request()))
              .auditGroups(TransactionAccess::groupsOf)
              .needsReplica((request, numberOf) ->
                  numberOf.apply(coordinatorOf(request.getPartsList(), ReservedPart::getGroup)))
              .unaryWithBytes(TransactionService::reserve));

  private final ServedGroup served;
  private final GroupRegistry groups;
  private final Participants participants;
  private final TransactionLatencies latencies;
  private final Traffic traffic;
  private final EtcdServices.Settings settings;

  /// Creates the service for transactions across groups.
  ///
  /// @param served the group `default`
  public TransactionService(
      ServedGroup served,
      GroupRegistry groups,
      Participants participants,
      TransactionLatencies latencies,
      Traffic traffic,
      EtcdServices.Settings settings) {
    this.latencies = latencies;
    this.traffic = traffic;
    this.served = served;
    this.groups = groups;
    this.participants = participants;
    this.settings = settings;
  }

  /// The coordinator of a transaction, which is the group whose name sorts first. A node with a
  /// replica of that group drives the transaction.
  private static <P> String coordinatorOf(List<P> parts, Function<P, String> nameOf) {
    return parts.stream().map(nameOf).sorted().findFirst().orElse("");
  }

  static void refuse(String why, Rpc.Reply reply) {
    reply.fail(Failure.INVALID_REQUEST, "quorate: " + why);
  }

  // The methods below serve the call that commits a transaction.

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

  /// Reads the part of a request that says what a transaction does in one group.
  private interface Reader<P, T> {
    /// Converts one group's part of a request. Returns null and fails the call if the part is not
    /// valid.
    @Nullable T read(P part, Participant group);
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
      var group = participants.named(name, reply::isCancelled);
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

  /// Looks for a group that this node has not opened yet. Runs `then` in a later turn of the node
  /// loop if the group exists, and otherwise fails the call.
  private void whenOpen(String name, Rpc.Reply reply, Runnable then) {
    groups.find(
        name,
        why -> {
          if (why == CallFailure.NO_REPLICA
              && participants.named(name, reply::isCancelled) != null) {
            then.run();
          } else {
            reply.fail(why);
          }
        },
        group -> {
          if (group == null) {
            reply.fail(Failure.PARTICIPANT_NOT_FOUND, RpcError.unknownGroup(name).text());
          } else {
            then.run();
          }
        });
  }

  /// Converts one group's part of a commit request to a `TransactionPart`. Returns null and fails
  /// the call if the part is not valid.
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

  /// Begins to commit a transaction whose parts have been validated.
  ///
  /// @param shares the groups' shares, sorted by the names of the groups, so that if two
  ///   transactions over the same two groups conflict, one of them always commits
  private void begin(
      CommitRequest request, Rpc.Metadata metadata, List<Share> shares, Rpc.Reply reply) {
    var coordinator = coordinator(shares.getFirst().group(), reply);
    if (coordinator == null) {
      return;
    }
    metadata.caller().timer().enter(Phase.COMMIT);
    var answer = new Answer(metadata.caller(), request, coordinator, shares, reply);
    boolean isGone = request.getPartsList().stream().anyMatch(this::hasReadAnotherGroup);
    if (metadata.sequence() == null && shares.stream().allMatch(each -> each.part().isReadOnly())) {
      if (isGone) {
        answer.onConflict();
      } else {
        ReadConfirmation.begin(shares, answer);
      }
      return;
    }
    admit(
        metadata,
        coordinator,
        reply,
        sequence -> {
          var commit =
              new TransactionCommit(metadata.caller(), sequence, coordinator, shares, answer);
          if (isGone) {
            commit.abort();
          } else {
            commit.begin(then -> inspect(commit.id, shares, reply, then));
          }
        });
  }

  /// The coordinator's replica on this node. Returns null and fails the call if that replica has
  /// moved away since the call was routed.
  private static @Nullable ServedGroup coordinator(Participant first, Rpc.Reply reply) {
    if (first instanceof LocalParticipant local) {
      return local.group();
    }
    reply.fail(CallFailure.NO_REPLICA);
    return null;
  }

  private static TransactionId idOf(ServedGroup coordinator, SessionId.Sequence sequence) {
    return new TransactionId(coordinator.number(), sequence.session().number(), sequence.number());
  }

  /// Checks that all groups have room for their parts of a transaction, and then calls `then`.
  /// Otherwise the first refusal fails the call.
  ///
  /// @param then takes the answer of each group, by the number of the group
  private static void inspect(
      TransactionId id,
      List<Share> shares,
      Rpc.Reply reply,
      Consumer<Map<Integer, Step.Inspected>> then) {
    var holds = new TreeMap<Integer, Step.Inspected>();
    var refusals = new ArrayList<RpcError>();
    Countdown.forAll(
        shares,
        (share, done) -> {
          var refusal =
              Rpc.Reply.of(
                  _ -> {},
                  error -> {
                    refusals.add(error);
                    done.run();
                  });
          share
              .group()
              .inspect(
                  id,
                  share.part(),
                  refusal,
                  held -> {
                    holds.put(share.group().number(), held);
                    done.run();
                  });
        },
        () -> {
          if (refusals.isEmpty()) {
            then.accept(holds);
          } else {
            reply.fail(refusals.getFirst());
          }
        });
  }

  /// Whether the group of a part was deleted after the transaction read from it, and was then
  /// created again with the same name.
  private boolean hasReadAnotherGroup(GroupPart part) {
    var number = groups.numberOf(part.getGroup());
    return part.getNumber() != 0 && number.isPresent() && number.getAsInt() != part.getNumber();
  }

  /// Checks that the call's session is able to decide a transaction and to store its outcome, and
  /// calls `then` only in that case.
  private void admit(
      Rpc.Metadata metadata,
      ServedGroup coordinator,
      Rpc.Reply reply,
      Consumer<SessionId.Sequence> then) {
    var sequence = metadata.sequence();

    if (sequence == null) {
      refuse("a transaction that writes needs the metadata " + Headers.SESSION, reply);
    } else if (sequence.session().mayBeOf(served.node().members().cluster())
        && sequence.session().group() != coordinator.number()) {
      if (!groups.exists((int) sequence.session().group())) {
        reply.fail(Failure.SESSION_ENDED); // the session's group is deleted
        return;
      }
      refuse(
          "the session must belong to group %s, whose name comes first"
              .formatted(coordinator.name()),
          reply);
    } else if (sequence.number() - sequence.acknowledged() > WriteLimits.MAX_UNACKNOWLEDGED) {
      reply.fail(Failure.TOO_MANY_UNACKNOWLEDGED);
    } else {
      var sessions = coordinator.sessions();
      var call = coordinator.replyTo(reply);
      Runnable begin =
          () -> {
            if (sessions.hasRoom(metadata.caller(), sequence)) {
              then.accept(sequence);
            } else {
              reply.fail(Failure.TOO_MANY_ANSWERS);
            }
          };
      sessions.admit(
          sequence.session(),
          call,
          () -> sessions.requireOwner(metadata.caller(), sequence.session().number(), call, begin));
    }
  }

  private final class Answer implements TransactionCommit.Result {
    private final Caller caller;
    private final ConflictSearch conflicts = new ConflictSearch();
    private final CommitRequest request;
    private final ServedGroup coordinator;
    private final List<Share> shares;
    private final Rpc.Reply reply;
    private final long start = served.node().now();

    Answer(
        Caller caller,
        CommitRequest request,
        ServedGroup coordinator,
        List<Share> shares,
        Rpc.Reply reply) {
      this.caller = caller;
      this.coordinator = coordinator;
      this.request = request;
      this.shares = shares;
      this.reply = reply;
    }

    @Override
    public ConflictSearch conflicts() {
      return conflicts;
    }

    @Override
    public Runnable timeStep(Participant group) {
      long begun = served.node().now();
      return () -> caller.timer().onStep(group.name(), served.node().now() - begun);
    }

    /// The audit log names the revisions of each change, which an early answer does not know.
    @Override
    public boolean acceptsEarlyAnswer() {
      return request.getEarly() && !caller.audit().isOn();
    }

    @Override
    public void onDurable(Map<Integer, Long> leastRevisions) {
      reply.complete(
          committed(coordinator.store().revision())
              .addAllLeastRevisions(inRequestOrder(leastRevisions)));
    }

    private CommitResponse.Builder committed(long revision) {
      latencies.onEnd(true, served.node().now() - start);
      return CommitResponse.newBuilder().setHeader(coordinator.header(revision)).setCommitted(true);
    }

    private List<Long> inRequestOrder(Map<Integer, Long> byNumber) {
      var byName = new TreeMap<String, Long>();
      for (var share : shares) {
        byName.put(share.group().name(), byNumber.getOrDefault(share.group().number(), 0L));
      }
      return request.getPartsList().stream()
          .map(part -> byName.getOrDefault(part.getGroup(), 0L))
          .toList();
    }

    @Override
    public void onCommitted(Map<Integer, Long> revisions, Bytes sums) {
      var response =
          committed(revisions.getOrDefault(coordinator.number(), 0L))
              .addAllRevisions(inRequestOrder(revisions));
      try {
        reply.complete(
            sums.isEmpty() ? response : response.addAllSums(PartCheck.SUMS.decode(sums)));
      } catch (MalformedException e) {
        refuse("the session has used this number for another write", reply);
      }
    }

    @Override
    public void onConflict() {
      latencies.onEnd(false, served.node().now() - start);
      conflicts.whenEnded(place -> {
        var header = coordinator.header(coordinator.store().revision());
        var response = CommitResponse.newBuilder().setHeader(header);
        if (place == null) {
          traffic.countConflict(coordinator.name(), Bytes.EMPTY);
        } else {
          traffic.countConflict(place.group().name(), place.key());
          response.setConflict(shown(place));
        }
        reply.complete(response);
      });
    }

    private ConflictPlace.Builder shown(ConflictSearch.Place place) {
      var shown = ConflictPlace.newBuilder().setGroup(place.group().name());
      var readable = caller.permit().rights().readable(place.group().number());
      return readable.contains(place.key()) && !caller.isOutdated()
          ? shown.setKey(ByteString.copyFrom(place.key().asByteBuffer()))
          : shown;
    }

    @Override
    public void onRefused(Outcome outcome) {
      coordinator.answer(outcome, reply);
    }

    @Override
    public void onFailure(CallFailure why) {
      reply.fail(why);
    }
  }

  // The methods below serve the call that reserves keys for a transaction.

  private record Reservation(Participant group, List<KeyRange> ranges) {}

  private void reserve(
      Rpc.Metadata metadata, ReserveRequest request, Bytes bytes, Rpc.Reply reply) {
    var tooLarge = Validation.checkSize(bytes.length(), settings.maxRequestBytes());
    if (tooLarge != null) {
      reply.fail(tooLarge);
      return;
    }
    // The limit on ranges is the sum of the limits on reads and on operations, because a
    // transaction reserves both what it will read and what it will write.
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
                    // Only keys that the user may write are reserved, because a user who only reads
                    // must not hold up writers.
                    .filter(metadata.caller().permit().rights().writable(group.number())::covers)
                    .toList()),
        reply,
        all -> beginReservation(metadata, all, reply));
  }

  private void beginReservation(Rpc.Metadata metadata, List<Reservation> all, Rpc.Reply reply) {
    var coordinator = coordinator(all.getFirst().group, reply);
    if (coordinator == null) {
      return;
    }
    var shares = all.stream().map(each -> new Share(each.group, TransactionPart.EMPTY)).toList();
    admit(
        metadata,
        coordinator,
        reply,
        sequence -> {
          var id = idOf(coordinator, sequence);
          Runnable reserving =
              () -> reserve(metadata.caller(), id, sequence.acknowledged(), all, reply);
          inspect(id, shares, reply, _ -> awaitEarlier(coordinator, id, all, reserving));
        });
  }

  /// Before keys are reserved, waits for earlier requests that have claimed them, and for the
  /// pauses of their groups. A repeated call does not wait, because the claiming requests may be
  /// waiting for the locks that it already holds.
  private static void awaitEarlier(
      ServedGroup coordinator, TransactionId id, List<Reservation> all, Runnable then) {
    if (coordinator.store().transactions().holding(id) != null) {
      then.run();
      return;
    }
    Countdown.forAll(
        all, (each, done) -> each.group.awaitClaims(Footprint.writing(each.ranges), done), then);
  }

  /// Reserves a transaction's keys one group at a time, in the order of the groups' names, so that
  /// transactions cannot deadlock.
  private void reserve(
      Caller caller, TransactionId id, long acknowledged, List<Reservation> left, Rpc.Reply reply) {
    if (left.isEmpty()) {
      reply.complete(
          ReserveResponse.newBuilder().setHeader(served.header(served.store().revision())));
      return;
    }
    var next = left.getFirst();
    var command =
        Command.of(
            TransactionCommands.RESERVE,
            Reserve.CODEC.encode(new Reserve(id, acknowledged, next.ranges)));
    var call =
        ServedGroup.replyTo(
            reply,
            outcome -> {
              if (outcome instanceof Outcome.Done) {
                reserve(caller, id, acknowledged, left.subList(1, left.size()), reply);
              } else {
                served.answer(outcome, reply);
              }
            });
    next.group.authorize(
        caller, command, call, encoded -> next.group.take(new Step.ProposeUnlocked(encoded), call));
  }
}
