package io.quorate.node.messages;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.consensus.BatchId;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Standing;
import io.quorate.node.peers.FailureDetector;
import io.quorate.node.peers.KnownGroups;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Messages between nodes about a group of which both have a replica: proposals, read barriers and
/// lease requests on their way to the leader, and requests about leaders.
public sealed interface GroupMessage {
  /// A message that concerns the whole node rather than one group. It travels only in the group
  /// `default`.
  sealed interface OfNode extends GroupMessage {}

  /// Asks the leader to order a batch. The batch may be sent again under the same id, and takes
  /// effect once.
  record Forward(Payload.Batch batch) implements GroupMessage {}

  /// Tells the sender of a forwarded batch that the batch was not added to the log, and why.
  record ForwardRefused(BatchId id, Refusal why) implements GroupMessage {}

  /// Asks the leader for a read index.
  ///
  /// @param number echoed by the answer
  record AskBarrier(long number) implements GroupMessage {}

  record BarrierReady(long number, long index) implements GroupMessage {}

  record BarrierLost(long number) implements GroupMessage {}

  /// Asks the lessor, the node that tracks the expiry of leases, about a lease.
  ///
  /// @param number echoed by the answer
  /// @param renew whether the lease's whole TTL begins again
  /// @param authority see `Group.askLessor`; it fills the rest of the message
  record AskLessor(long number, boolean renew, long lease, Bytes authority)
      implements GroupMessage {}

  record LessorAnswer(long number, LeaseState state) implements GroupMessage {}

  /// Answers a request about a lease: the node that was asked is not the lessor, or not yet.
  record NoLessor(long number) implements GroupMessage {}

  /// Asks all nodes not to hand over any leadership merely to balance the leaders, for the given
  /// time. Sent in the group `default`, for all groups.
  record KeepLeaders(long nanos) implements GroupMessage {}

  /// Wakes the receiver's replica. In the group `default`, it is the heartbeat of a node: see
  /// [FailureDetector].
  record Ping() implements GroupMessage {}

  /// Asks a node about its replicas. Sent in the group `default`.
  ///
  /// @param number echoed by the answer
  record AskReport(long number) implements OfQuestions {}

  record Report(long number, NodeReport report) implements OfQuestions {}

  /// Asks the leader to transfer its leadership to the voter on the given node.
  record AskTransfer(long node) implements GroupMessage {}

  /// Asks a node how much its replicas have applied. Sent in the group `default`.
  ///
  /// @param number echoed by the answer
  record AskPositions(long number) implements OfQuestions {}

  record Positions(long number, NodeProgress progress) implements OfQuestions {}

  /// Asks a node about its resources and recent requests. Sent in the group `default`.
  ///
  /// @param number echoed by the answer
  record AskActivity(long number) implements OfQuestions {}

  /// The answer to [AskActivity].
  ///
  /// @param report the node's resources and recent requests, in a format that the services define
  record Activity(long number, Bytes report) implements OfQuestions {}

  /// How many groups the sender leads, and their load. Sent in the group `default`.
  ///
  /// @param load the requests per second that it handles as a leader
  record Leading(long groups, long load) implements OfNode {}

  /// Tells a node that was down which groups are deleted. Sent in the group `default`.
  record Existing(KnownGroups groups) implements OfNode {}

  /// The state of the sender's disk. Sent in the group `default`.
  ///
  /// @param isFull whether only its reserve is left
  /// @param delayNanos how long it has recently taken to answer; 0 unless that was long
  /// @param missingBytes how much free space a full disk needs to have its whole reserve again
  /// @param isOutOfService whether the node has stopped following `default`
  record DiskState(boolean isFull, long delayNanos, long missingBytes, boolean isOutOfService)
      implements OfNode {
    public static final DiskState SOUND = new DiskState(false, 0, 0, false);
  }

  /// The sender's decisions about full disks in the groups that it leads: see `FullDisks`. Sent in
  /// the group `default`.
  ///
  /// @param full the nodes whose disks the sender has counted as full
  /// @param sparing the groups that continue without these nodes, by number, each with its size
  /// @param refusing the numbers of the groups that must not grow
  record Verdicts(
      SortedSet<Long> full, SortedMap<Integer, Long> sparing, SortedSet<Integer> refusing)
      implements OfNode {}

  /// Asks the leader to remove the sender from the group, because the sender's disk cannot hold an
  /// image beside its present state. The membership plan then adds the sender again, with an empty
  /// replica.
  record AskRejoin() implements GroupMessage {}

  /// Reports that the sender's disk has no room for the image that its replica needs. The message
  /// is sent repeatedly.
  record LacksRoom() implements GroupMessage {}

  /// Reports that the group's replicated state has used up its share of the sender's memory. The
  /// message is sent repeatedly.
  record LacksMemory() implements GroupMessage {}

  /// Asks the leader to announce each newly decided entry at once, up to the log index `upTo`.
  record Awaiting(long upTo) implements GroupMessage {}

  /// The messages with which nodes measure their links and report on them; `PeerLinks` handles
  /// them. Sent in the group `default`.
  sealed interface OfLinks extends OfNode {}

  /// Measures the backlog of the links (see `Backlogs`), and tests a host that may be silent.
  ///
  /// @param sentAt by the sender's clock
  /// @param isReceiving whether the probe's sender is currently receiving data from the node that
  ///   it probes
  record Probe(long sentAt, boolean isReceiving) implements OfLinks {}

  record ProbeReturned(long sentAt) implements OfLinks {}

  /// Reports that a follower has found the host of its leader silent: see `CutLinks`.
  record CutOff(long follower, long leader) implements OfLinks {}

  /// The sender's round-trip times to the other nodes, by node. They form its row of the table in
  /// `Distances`.
  record RoundTrips(SortedMap<Long, Long> nanos) implements OfLinks {}

  /// The sender's recent delays: see `Lags`.
  ///
  /// @param loopNanos how late its loop runs
  /// @param links the lag of its links, by node
  record Delays(long loopNanos, long flushNanos, SortedMap<Long, Long> links) implements OfLinks {
    public static final Delays NONE = new Delays(0, 0, Collections.emptySortedMap());
  }

  /// Asks the leader whether a batch has arrived. The leader answers only if it lacks the batch.
  record AskOrdered(BatchId id) implements GroupMessage {}

  record NotOrdered(BatchId id) implements GroupMessage {}

  /// Asks a voter for its term, on behalf of a reading node that is far from the leader. If the
  /// voter is the leader, it also answers with a read index: see `ReadRoute`.
  ///
  /// @param number echoed by the answer
  record AskTerm(long number) implements GroupMessage {}

  /// A voter's answer to [AskTerm].
  ///
  /// @param term see [Standing#term]
  /// @param readIndex see [Standing#readIndex]
  record Term(long number, long era, long term, long readIndex) implements GroupMessage {}

  /// The number of the message's type on the wire. A new kind must wait for a feature level,
  /// because a node drops the link on which it gets an unknown one. The numbers 9, 10 and 22 must
  /// not be reused.
  default int kind() {
    return switch (this) {
      case Forward _ -> 1;
      case ForwardRefused _ -> 2;
      case AskBarrier _ -> 3;
      case BarrierReady _ -> 4;
      case BarrierLost _ -> 5;
      case AskLessor request -> request.authority.length() == 0 ? 6 : 15;
      case LessorAnswer answer -> answer.state.refusal() == null ? 7 : 16;
      case NoLessor _ -> 8;
      case KeepLeaders _ -> 11;
      case Ping _ -> 12;
      case AskReport _ -> 13;
      case Report _ -> 14;
      case AskTransfer _ -> 17;
      case AskPositions _ -> 18;
      case Positions _ -> 19;
      case AskActivity _ -> 20;
      case Activity _ -> 21;
      case Leading _ -> 23;
      case Existing _ -> 24;
      case DiskState _ -> 25;
      case Awaiting _ -> 26;
      case Verdicts _ -> 27;
      case AskRejoin _ -> 28;
      case Probe _ -> 29;
      case ProbeReturned _ -> 30;
      case RoundTrips _ -> 31;
      case AskOrdered _ -> 32;
      case NotOrdered _ -> 33;
      case AskTerm _ -> 34;
      case Term _ -> 35;
      case LacksRoom _ -> 36;
      case Delays _ -> 37;
      case LacksMemory _ -> 38;
      case CutOff _ -> 39;
    };
  }

  Codec<GroupMessage> CODEC =
      new Codec<>() {
        @Override
        public void write(GroupMessage message, WireWriter out) {
          out.u8(message.kind());
          switch (message) {
            case Forward(var batch) -> {
              BatchId.CODEC.write(batch.id(), out);
              out.bytes(batch.commands());
            }
            case ForwardRefused(var id, var why) -> {
              BatchId.CODEC.write(id, out);
              out.u8(number(why));
            }
            case AskBarrier(long number) -> out.varint(number);
            case BarrierReady(long number, long index) -> {
              out.varint(number);
              out.varint(index);
            }
            case BarrierLost(long number) -> out.varint(number);
            case AskLessor(long number, boolean renew, long lease, var authority) -> {
              out.varint(number);
              out.bool(renew);
              out.u64(lease);
              out.raw(authority);
            }
            case LessorAnswer(long number, var state) when state.refusal() != null -> {
              out.varint(number);
              out.bool(state.refusal() == LeaseState.Refusal.POLICY_CHANGED);
            }
            case LessorAnswer(long number, var state) -> {
              out.varint(number);
              out.varint(state.ttlSeconds());
              out.u64(state.remainingNanos());
            }
            case NoLessor(long number) -> out.varint(number);
            case KeepLeaders(long nanos) -> out.varint(nanos);
            case Ping _, AskRejoin _, LacksRoom _, LacksMemory _ -> {}
            case AskReport(long number) -> out.varint(number);
            case Report(long number, var report) -> {
              out.varint(number);
              NodeReport.CODEC.write(report, out);
            }
            case AskTransfer(long node) -> out.u64(node);
            case AskActivity(long number) -> out.varint(number);
            case Leading(long groups, long load) -> {
              out.varint(groups);
              out.varint(load);
            }
            case Existing(var groups) -> KnownGroups.CODEC.write(groups, out);
            case DiskState state -> {
              out.bool(state.isFull);
              out.varint(state.delayNanos);
              out.varint(state.missingBytes);
              out.bool(state.isOutOfService);
            }
            case Verdicts(var full, var sparing, var refusing) -> {
              out.varint(full.size());
              full.forEach(out::u64);
              NodeReport.write(sparing, out);
              out.varint(refusing.size());
              refusing.forEach(out::varint);
            }
            case Activity(long number, var report) -> {
              out.varint(number);
              out.bytes(report);
            }
            case Awaiting(long upTo) -> out.varint(upTo);
            case Probe(long sentAt, boolean isReceiving) -> {
              out.u64(sentAt);
              out.bool(isReceiving);
            }
            case ProbeReturned(long sentAt) -> out.u64(sentAt);
            case CutOff(long follower, long leader) -> {
              out.u64(follower);
              out.u64(leader);
            }
            case RoundTrips(var nanos) -> writeByNode(nanos, out);
            case Delays(long loopNanos, long flushNanos, var links) -> {
              out.varint(loopNanos);
              out.varint(flushNanos);
              writeByNode(links, out);
            }
            case AskTerm(long number) -> out.varint(number);
            case Term(long number, long era, long term, long readIndex) -> {
              out.varint(number);
              out.varint(era);
              out.varint(term);
              out.varint(readIndex + 1);
            }
            case AskOrdered(var id) -> BatchId.CODEC.write(id, out);
            case NotOrdered(var id) -> BatchId.CODEC.write(id, out);
            case AskPositions(long number) -> out.varint(number);
            case Positions(long number, NodeProgress(var applied, var recent)) -> {
              out.varint(number);
              out.varint(applied.size());
              applied.forEach((group, index) -> {
                out.varint(group);
                out.varint(index);
              });
              out.bytes(recent);
            }
          }
        }

        @Override
        public GroupMessage read(WireReader in) throws MalformedException {
          int kind = in.u8();
          return switch (kind) {
            case 1 -> new Forward(new Payload.Batch(BatchId.CODEC.read(in), in.bytes()));
            case 2 -> new ForwardRefused(BatchId.CODEC.read(in), refusal(in.u8()));
            case 3 -> new AskBarrier(in.count());
            case 4 -> new BarrierReady(in.count(), in.count());
            case 5 -> new BarrierLost(in.count());
            case 6 -> new AskLessor(in.count(), in.bool(), in.u64(), Bytes.EMPTY);
            case 7 -> new LessorAnswer(in.count(), new LeaseState(in.count(), in.u64()));
            case 8 -> new NoLessor(in.count());
            case 11 -> new KeepLeaders(in.count());
            case 12 -> new Ping();
            case 13 -> new AskReport(in.count());
            case 14 -> new Report(in.count(), NodeReport.CODEC.read(in));
            case 15 ->
                new AskLessor(in.count(), in.bool(), in.u64(), in.raw(Math.max(1, in.remaining())));
            case 16 ->
                new LessorAnswer(in.count(), in.bool() ? LeaseState.OUTDATED : LeaseState.DENIED);
            case 17 -> new AskTransfer(in.u64());
            case 18 -> new AskPositions(in.count());
            case 19 -> new Positions(in.count(), progress(in));
            case 20 -> new AskActivity(in.count());
            case 21 -> new Activity(in.count(), in.bytes());
            case 23 -> new Leading(in.count(), in.varint());
            case 24 -> new Existing(KnownGroups.CODEC.read(in));
            case 25 -> new DiskState(in.bool(), in.count(), in.count(), in.bool());
            case 26 -> new Awaiting(in.count());
            case 27 -> verdicts(in);
            case 28 -> new AskRejoin();
            case 29 -> new Probe(in.u64(), in.bool());
            case 30 -> new ProbeReturned(in.u64());
            case 31 -> new RoundTrips(readByNode(in));
            case 32 -> new AskOrdered(BatchId.CODEC.read(in));
            case 33 -> new NotOrdered(BatchId.CODEC.read(in));
            case 34 -> new AskTerm(in.count());
            case 35 -> new Term(in.count(), in.count(), in.count(), in.count() - 1);
            case 36 -> new LacksRoom();
            case 37 -> new Delays(in.count(), in.count(), readByNode(in));
            case 38 -> new LacksMemory();
            case 39 -> new CutOff(in.u64(), in.u64());
            default -> throw new MalformedException("unknown kind of group message: " + kind);
          };
        }

        private static void writeByNode(SortedMap<Long, Long> times, WireWriter out) {
          out.varint(times.size());
          times.forEach((node, nanos) -> {
            out.u64(node);
            out.varint(nanos);
          });
        }

        private static SortedMap<Long, Long> readByNode(WireReader in) throws MalformedException {
          var nanos = new TreeMap<Long, Long>();
          for (long left = in.count(); left > 0; left--) {
            nanos.put(in.u64(), in.count());
          }
          return nanos;
        }

        private static Verdicts verdicts(WireReader in) throws MalformedException {
          var full = new TreeSet<>(in.list(Long.BYTES, WireReader::u64));
          var sparing = NodeReport.readBytes(in);
          return new Verdicts(full, sparing, new TreeSet<>(in.list(1, each -> (int) each.count())));
        }

        private static NodeProgress progress(WireReader in) throws MalformedException {
          var applied = new TreeMap<Long, Long>();
          for (long left = in.count(); left > 0; left--) {
            applied.put(in.count(), in.count());
          }
          return new NodeProgress(applied, in.bytes());
        }

        private static int number(Refusal why) {
          return switch (why) {
            case NOT_LEADER -> 1;
            case TRANSFERRING -> 2;
            case FULL -> 3;
            case ENDING -> 4;
          };
        }

        private static Refusal refusal(int number) throws MalformedException {
          return switch (number) {
            case 1 -> Refusal.NOT_LEADER;
            case 2 -> Refusal.TRANSFERRING;
            case 3 -> Refusal.FULL;
            case 4 -> Refusal.ENDING;
            default -> throw new MalformedException("unknown refusal: " + number);
          };
        }
      };

  /// Sends messages about a group to other nodes.
  interface Sender {
    /// Sends a message, which may be lost.
    void send(ReplicaId to, GroupMessage message);
  }

  /// A message that asks a member about its state, or that answers such a question.
  sealed interface OfQuestions extends GroupMessage {}
}
