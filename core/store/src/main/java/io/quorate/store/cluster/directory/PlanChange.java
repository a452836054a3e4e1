package io.quorate.store.cluster.directory;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Era;
import io.quorate.store.etcd.command.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;

/// The request of [DirectoryCommands#CHANGE_PLAN]. It needs the feature level
/// [FeatureLevel#CHANGES].

public sealed interface PlanChange {
  /// Creates the cluster's plan, before the first change is made to it. Only the first such command
  /// takes effect.
  ///
  /// @param addresses the present peer URLs of the founders, whose flags may have changed them
  record Begin(Era ofDefault, List<Update> addresses) implements PlanChange {}

  /// Adds a node id to the cluster. The id is a member of no group until a node has joined under
  /// it.
  record Add(long node, List<String> peerUrls, boolean isLearner, int maxLearners)
      implements PlanChange {}

  /// Binds an added node id to the data directory of the first node that asks to join under that
  /// id.
  record Bind(long node, Bytes disk) implements PlanChange {}

  /// Records the disk id of a founder whose directory entry has none, because the cluster's first
  /// leader had not met that founder.
  record PublishDisk(long node, Bytes disk) implements PlanChange {}

  record Promote(long node) implements PlanChange {}

  record Update(long node, List<String> peerUrls) implements PlanChange {}

  /// Marks a node as leaving.
  record Remove(long node) implements PlanChange {}

  /// Marks a node as leaving, and adds a new node id with the same role.
  record Replace(long node, long successor, List<String> peerUrls) implements PlanChange {}

  record Retarget(int group, Target target) implements PlanChange {}

  /// Records the given eras as the confirmed eras of their groups. Each of them has decided an
  /// entry.
  ///
  /// @param eras by the number of their group
  record Confirm(SortedMap<Integer, Era> eras) implements PlanChange {}

  /// A change of the [Topology]. It needs the feature level [FeatureLevel#PLACEMENT].
  sealed interface OfTopology extends PlanChange {}

  /// Sets the zone of a node.
  ///
  /// @param zone the name of the zone; empty for none
  record Locate(long node, String zone) implements OfTopology {}

  record Drain(long node, boolean isDrained) implements OfTopology {}

  /// Moves the voters of groups. A move is skipped if the plan's voters have changed since it was
  /// chosen.
  record Place(List<Move> moves) implements OfTopology {}

  /// A move of one group's voters to the nodes in `next`.
  ///
  /// @param replaced the voters that the plan had when the move was chosen
  record Move(int group, NavigableSet<Long> replaced, NavigableSet<Long> next) {
    static final Codec<Move> CODEC =
        Codec.of(
            (move, out) -> {
              out.u32(move.group);
              Topology.NODES.write(move.replaced, out);
              Topology.NODES.write(move.next, out);
            },
            in -> new Move(in.u32(), Topology.NODES.read(in), Topology.NODES.read(in)));
  }

  /// Returns this change as an encoded command for the log.
  default Bytes command() {
    return Command.ofNode(DirectoryCommands.CHANGE_PLAN, CODEC.encode(this)).encode();
  }

  Codec<PlanChange> CODEC =
      new Codec<>() {
        @Override
        public void write(PlanChange change, WireWriter out) {
          switch (change) {
            case Begin(var ofDefault, var addresses) -> {
              out.u8(1);
              Era.CODEC.write(ofDefault, out);
              out.varint(addresses.size());
              addresses.forEach(each -> writeUpdate(each, out));
            }
            case Add(long node, var peerUrls, boolean isLearner, int maxLearners) -> {
              out.u8(2);
              out.u64(node);
              out.strings(peerUrls);
              out.bool(isLearner);
              out.u32(maxLearners);
            }
            case Bind(long node, var disk) -> {
              out.u8(3);
              out.u64(node);
              out.raw(disk);
            }
            case PublishDisk(long node, var disk) -> {
              out.u8(4);
              out.u64(node);
              out.raw(disk);
            }
            case Promote(long node) -> {
              out.u8(5);
              out.u64(node);
            }
            case Update update -> {
              out.u8(6);
              writeUpdate(update, out);
            }
            case Remove(long node) -> {
              out.u8(7);
              out.u64(node);
            }
            case Replace(long node, long successor, var peerUrls) -> {
              out.u8(8);
              out.u64(node);
              out.u64(successor);
              out.strings(peerUrls);
            }
            case Retarget(int group, var target) -> {
              out.u8(9);
              out.u32(group);
              Target.CODEC.write(target, out);
            }
            case Locate(long node, var zone) -> {
              out.u8(11);
              out.u64(node);
              out.string(zone);
            }
            case Drain(long node, boolean isDrained) -> {
              out.u8(12);
              out.u64(node);
              out.bool(isDrained);
            }
            case Place(var moves) -> {
              out.u8(13);
              out.list(moves, Move.CODEC::write);
            }
            case Confirm(var eras) -> {
              out.u8(10);
              out.varint(eras.size());
              eras.forEach((group, era) -> {
                out.u32(group);
                Era.CODEC.write(era, out);
              });
            }
          }
        }

        private static void writeUpdate(Update update, WireWriter out) {
          out.u64(update.node);
          out.strings(update.peerUrls);
        }

        @Override
        public PlanChange read(WireReader in) throws MalformedException {
          int kind = in.u8();
          return switch (kind) {
            case 1 -> new Begin(Era.CODEC.read(in), readUpdates(in));
            case 2 -> new Add(in.u64(), in.strings(), in.bool(), in.u32());
            case 3 -> new Bind(in.u64(), in.raw(NodeEntry.DISK_LENGTH));
            case 4 -> new PublishDisk(in.u64(), in.raw(NodeEntry.DISK_LENGTH));
            case 5 -> new Promote(in.u64());
            case 6 -> new Update(in.u64(), in.strings());
            case 7 -> new Remove(in.u64());
            case 8 -> new Replace(in.u64(), in.u64(), in.strings());
            case 9 -> new Retarget(in.u32(), Target.CODEC.read(in));
            case 10 -> new Confirm(readEras(in));
            case 11 -> new Locate(in.u64(), in.string());
            case 12 -> new Drain(in.u64(), in.bool());
            case 13 -> new Place(in.list(Integer.BYTES, Move.CODEC::read));
            default -> throw new MalformedException("unknown change of the plan: " + kind);
          };
        }

        private static List<Update> readUpdates(WireReader in) throws MalformedException {
          var updates = new ArrayList<Update>();
          for (int left = in.size(Long.BYTES); left > 0; left--) {
            updates.add(new Update(in.u64(), in.strings()));
          }
          return updates;
        }

        private static SortedMap<Integer, Era> readEras(WireReader in) throws MalformedException {
          var eras = new TreeMap<Integer, Era>();
          for (int left = in.size(Integer.BYTES); left > 0; left--) {
            eras.put(in.u32(), Era.CODEC.read(in));
          }
          return eras;
        }
      };
}
