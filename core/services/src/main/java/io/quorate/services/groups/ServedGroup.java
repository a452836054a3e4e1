package io.quorate.services.groups;

import com.google.protobuf.ByteString;
import io.quorate.api.ResponseHeader;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Era;
import io.quorate.node.Group;
import io.quorate.node.GroupTasks;
import io.quorate.node.Node;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.services.contention.LockWaits;
import io.quorate.services.contention.Notices;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.space.Quota;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.etcd.command.Authority;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.Validation;
import io.quorate.store.state.snapshot.Protection;
import io.quorate.store.state.snapshot.StoreSnapshot;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// One group on this node, as its services use it: proposes the commands of callers, waits for
/// barriers, and encodes answers with the group's header.
public final class ServedGroup {
  private static final int CLUSTER_ID_TAG = 1 << 3;
  private static final int MEMBER_ID_TAG = 2 << 3;
  private static final int REVISION_TAG = 3 << 3;
  private static final int TERM_TAG = 4 << 3;
  private static final int DISKS_TAG = 14 << 3 | 2;
  private static final int GROUP_TAG = 15 << 3;
  private static final int FORMER_CLUSTER_TAG = 16 << 3;
  private static final int LOCAL_READS_TAG = 17 << 3;
  private static final int HEADER_TAG = 1 << 3 | 2;

  /// The maximum number of decided entries that wait to be applied. Beyond it, new requests are
  /// refused (etcd-14).
  private static final long MAX_UNAPPLIED = 5_000;

  private final Node<Outcome> node;
  private final String name;
  private final Group<Outcome> group;
  private final KvStore store;
  private final int maxRequestBytes;
  private final SessionService sessions = new SessionService(this);
  private final LockWaits locks;
  private final OldestDiskIds disks;
  private final LeaderMoves leaderMoves;
  private final GroupTasks tasks;
  private final RpcMethods rpcs = new RpcMethods();
  private final Quota quota;
  private final ReplicatedMemory memory;
  private final LeaderlessStreams leaderless;
  private final FollowingGate following;
  private final Availability availability;
  private final TreeRestrictions restrictions;
  private final GroupLoad load = new GroupLoad();
  private final GroupLoad localReads = new GroupLoad();
  private final GroupLoad waitingReads = new GroupLoad();
  private final TreeCounts treeCounts = new TreeCounts();
  private final CheckProgress checkProgress = new CheckProgress();
  private Supplier<List<String>> warningsForRoot = List::of;
  private Supplier<Protection> protection = () -> Protection.NONE;
  private long termsBefore;

  /// Creates the view of a group that the services of this node use.
  ///
  /// @param maxRequestBytes maximum size of a command
  public ServedGroup(
      Node<Outcome> node,
      String name,
      Group<Outcome> group,
      KvStore store,
      LockWaits locks,
      ReplicatedMemory memory,
      long quotaBytes,
      int maxRequestBytes) {
    this.node = node;
    this.name = name;
    this.group = group;
    this.store = store;
    this.maxRequestBytes = maxRequestBytes;
    this.locks = locks;
    this.memory = memory;
    var floor = new FloorGate(this);
    this.availability = new Availability(node, group, store, floor);
    this.leaderMoves = new LeaderMoves(node, group);
    this.disks = new OldestDiskIds(node);
    this.tasks = new GroupTasks(node, group);
    this.quota = new Quota(node, name, group, store, quotaBytes, maxRequestBytes);
    this.leaderless = new LeaderlessStreams(node, group);
    this.restrictions = new TreeRestrictions(store);
    this.following = new FollowingGate(node, store);
    group.onProgress(following::onProgress);
    floor.addTo(tasks);
  }

  public Node<Outcome> node() {
    return node;
  }

  public String name() {
    return name;
  }

  public Group<Outcome> group() {
    return group;
  }

  public CheckProgress checkProgress() {
    return checkProgress;
  }

  /// Writes a line about this group to the node's log.
  public void log(String text) {
    node.log(GroupEntry.logLine(name, text));
  }

  /// Sets the warnings that `status` shows only to `root`, because they name keys of the group.
  public void warnRootOf(Supplier<List<String>> warnings) {
    warningsForRoot = warnings;
  }

  public List<String> warningsForRoot() {
    return warningsForRoot.get();
  }

  /// Sets the supplier of the access control that protects this group, which the group's snapshots
  /// must record.
  public void protectBy(Supplier<Protection> source) {
    protection = source;
  }

  /// Takes a snapshot for a backup. See [KvStore#snapshot].
  public void snapshot(Consumer<StoreSnapshot> then) {
    store.snapshot(node.members().cluster(), protection.get(), UnaryOperator.identity(), then);
  }

  public SessionService sessions() {
    return sessions;
  }

  public LeaderMoves leaderMoves() {
    return leaderMoves;
  }

  public GroupTasks tasks() {
    return tasks;
  }

  public LockWaits locks() {
    return locks;
  }

  public KvStore store() {
    return store;
  }

  /// Returns the registry of the group's open streams. It ends those that require a leader when no
  /// leader has been known for some time.
  public LeaderlessStreams leaderless() {
    return leaderless;
  }

  public int number() {
    return group.number();
  }

  /// The options of the present era.
  public Era.Options options() {
    return group.replica().era().options();
  }

  public Notices notices() {
    return locks.notices();
  }

  public GroupLoad load() {
    return load;
  }

  /// The counter of reads that this replica has begun without a barrier, thanks to local reads.
  public GroupLoad localReads() {
    return localReads;
  }

  /// The reads that had to wait for a barrier although the group has local reads.
  public GroupLoad waitingReads() {
    return waitingReads;
  }

  /// Whether the group is a tree, or may become one with the first session. A restored tree is
  /// recognized as a tree only once its feature level has risen.
  public boolean mayBeTree() {
    return number() != Node.DEFAULT_GROUP
        && (store().kind() == GroupKind.TREE
            || store().revision() == 1
            || !FeatureLevel.TREES.isReachedAt(store().featureLevel()));
  }

  public TreeRestrictions restrictions() {
    return restrictions;
  }

  public TreeCounts treeCounts() {
    return treeCounts;
  }

  /// Whether this node has memory for more replicated state of a kind in this group.
  public boolean mayGrow(ReplicatedMemory.Kind kind) {
    return memory.allows(this, kind);
  }

  public Quota quota() {
    return quota;
  }

  /// Raises the terms that clients see above all terms of the groups that this group has replaced.
  /// `eras` is the number of eras that those replaced groups have had.
  public void continueTermsAfter(int eras) {
    termsBefore = (long) eras << Integer.SIZE;
  }

  /// The term that clients see. It never falls for a client that knows the group only by its name,
  /// even if a restore replaces the group.
  public long term() {
    return termsBefore + group.leadership().term();
  }

  /// Encodes a response with a current header.
  public Bytes response(long revision, Bytes body) {
    return headerField(revision).concat(body);
  }

  private Bytes headerField(long revision) {
    var header = new WireWriter(80);
    field(header, CLUSTER_ID_TAG, node.members().cluster());
    field(header, MEMBER_ID_TAG, node.id());
    field(header, REVISION_TAG, revision);
    field(header, TERM_TAG, term());
    field(header, DISKS_TAG, disks.encoded());
    field(header, GROUP_TAG, shownNumber());
    field(header, FORMER_CLUSTER_TAG, formerCluster());
    field(header, LOCAL_READS_TAG, options().localReadsMillis());
    var out = new WireWriter(header.length() + 2);
    out.u8(HEADER_TAG);
    out.varint(header.length());
    out.raw(header.array(), 0, header.length());
    return Bytes.of(out.array(), 0, out.length());
  }

  private static void field(WireWriter out, int tag, long value) {
    if (value != 0) {
      out.varint(tag);
      out.varint(value);
    }
  }

  private static void field(WireWriter out, int tag, Bytes value) {
    out.u8(tag);
    out.varint(value.length());
    out.raw(value);
  }

  /// A header for responses that use generated classes.
  ///
  /// @param revision 0 for a header without a revision
  public ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(node.members().cluster())
        .setMemberId(node.id())
        .setRevision(revision)
        .setRaftTerm(term())
        .setDisks(ByteString.copyFrom(disks.encoded().asByteBuffer()))
        .setGroup(shownNumber())
        .setFormerClusterId(formerCluster())
        .setLocalReadsMillis(options().localReadsMillis())
        .build();
  }

  /// The id of the etcd that the group has followed; 0 if there is none.
  private long formerCluster() {
    return store().following().source().cluster();
  }

  /// The group's number in headers. The number of the default group is left out, as in etcd.
  private int shownNumber() {
    return group().number() == Node.DEFAULT_GROUP ? 0 : group().number();
  }

  /// Lets clients call the methods of a service.
  public <S> void offer(MethodTable<S> methods, S service) {
    methods.rows().forEach(row -> row.binder().bind(service, rpcs));
  }

  public Availability availability() {
    return availability;
  }

  public FollowingGate following() {
    return following;
  }

  /// The methods that this group offers to clients. They check neither rights nor [Availability].
  public RpcMethods rpcs() {
    return rpcs;
  }

  public void answer(Outcome outcome, Rpc.Reply reply) {
    switch (outcome) {
      case Outcome.Done(long revision, Bytes body, _) ->
          reply.complete(headerField(revision), body);
      case Outcome.Failed(var why) -> reply.fail(why);
      case Outcome.Settled(var answer, boolean isCut) -> {
        if (answer instanceof Outcome.Failed) {
          reply.metadata(Headers.SETTLED, "true");
        }
        if (isCut) {
          reply.metadata(Headers.CUT, "true");
        }
        answer(answer, reply);
      }
      case Outcome.Locked _ -> reply.fail(Failure.LOCKED);
    }
  }

  /// Proposes a client's request, unless it is too large (etcd-12) or an alarm forbids it.
  ///
  /// @param bytes the encoded request
  public void propose(
      CommandType type,
      Rpc.Metadata metadata,
      Request request,
      Bytes bytes,
      Callback<Outcome> call) {
    var sequence = metadata.sequence();
    if (sequence == null) {
      propose(metadata.caller(), Command.of(type, bytes), request, call);
    } else {
      var caller = metadata.caller();
      var command = SessionService.command(type, sequence, bytes);
      Consumer<Callback<Outcome>> propose = counted -> propose(caller, command, request, counted);
      sessions.admit(
          sequence.session(),
          call,
          () -> sessions.answerBudget().admit(caller, sequence, false, call, propose));
    }
  }

  private void propose(Caller caller, Command command, Request request, Callback<Outcome> call) {
    var tooLarge = Validation.checkSize(command.lengthWithoutUser(), maxRequestBytes);
    if (tooLarge != null) {
      call.onResult(new Outcome.Failed(tooLarge));
    } else if (store.alarms().refusal(request) == null) {
      propose(caller, command, call);
    } else {
      // The alarm is checked again after a barrier, because it may already have been disarmed at
      // another node.
      afterBarrier(
          call,
          () -> {
            var refusal = store.alarms().refusal(request);
            if (refusal == null) {
              propose(caller, command, call);
            } else {
              call.onResult(new Outcome.Failed(refusal));
            }
          });
    }
  }

  /// Proposes a command, unless too many decided entries wait to be applied (etcd-14). If it meets
  /// a lock of a transaction across groups, it is proposed again after that transaction.
  public void propose(Caller caller, Command command, Callback<Outcome> call) {
    availability.whenLeaderIsUsable(
        call,
        () -> {
          if (group.replica().backlog() > MAX_UNAPPLIED) {
            call.onFailure(CallFailure.TOO_MANY_REQUESTS);
          } else {
            authorize(
                caller,
                command,
                call,
                encoded -> locks.propose(encoded, caller, audited(caller, call)));
          }
        });
  }

  private Callback<Outcome> audited(Caller caller, Callback<Outcome> call) {
    return !caller.audit().isOn()
        ? call
        : Callback.of(
            outcome -> {
              caller.audit().onChange(name, outcome.changedAt());
              call.onResult(outcome);
            },
            call::onFailure);
  }

  /// Encodes a command with the authority of its caller.
  ///
  /// The command is refused if the caller's rights were checked against an older policy than this
  /// node has. That is why a new group needs no minimum version at first: any node that serves the
  /// group has at least the policy from the time of the group's creation.
  ///
  /// @param call gets the failure if the command must not be proposed
  public void authorize(
      Caller caller, Command command, Callback<Outcome> call, Consumer<Bytes> then) {
    var authority = caller.authority(group.number(), command);
    if (isUsable(caller, authority, call)) {
      then.accept(command.by(authority).encode());
    }
  }

  /// Whether a command may be proposed with the given authority. If it may not, the call is failed
  /// with the reason.
  public static boolean isUsable(Caller caller, Authority authority, Callback<Outcome> call) {
    if (caller.isOutdated()) {
      call.onResult(new Outcome.Failed(Failure.POLICY_CHANGED));
      return false;
    } else if (authority.isTooLarge()) {
      call.onResult(new Outcome.Failed(Failure.TOO_MANY_WRITABLE_RANGES));
      return false;
    }
    return true;
  }

  /// Returns a callback that answers a call with the result of its command.
  public Callback<Outcome> replyTo(Rpc.Reply reply) {
    return replyTo(reply, outcome -> answer(outcome, reply));
  }

  /// Returns a callback that passes the result of a command to `then`, and fails the call if the
  /// command fails.
  public static Callback<Outcome> replyTo(Rpc.Reply reply, Consumer<Outcome> then) {
    return new Callback<>() {
      @Override
      public void onResult(Outcome outcome) {
        then.accept(outcome);
      }

      @Override
      public void onFailure(CallFailure why) {
        reply.fail(why);
      }
    };
  }

  /// Like [#afterBarrier], for a client's linearizable read. With local reads, it usually continues
  /// at once.
  public void whenReadable(Callback<Outcome> call, Runnable read) {
    if (!options().hasLocalReads() || group.awaitsDefault()) {
      afterBarrier(call, read);
      return;
    }
    availability.whenLeaderIsUsable(
        call,
        () -> {
          boolean isLocal = group.readLocally(Callback.of(_ -> read.run(), call::onFailure));
          (isLocal ? localReads : waitingReads).onCall(node.now());
        });
  }

  /// Runs `then` after a read barrier, that is, when this node has applied everything that was
  /// completed before this call. If the barrier fails, the call fails.
  public void afterBarrier(Rpc.Reply reply, Runnable then) {
    afterBarrier(replyTo(reply), then);
  }

  public void afterBarrier(Callback<Outcome> call, Runnable then) {
    availability.whenLeaderIsUsable(
        call, () -> group.barrier(Callback.of(_ -> then.run(), call::onFailure)));
  }
}
