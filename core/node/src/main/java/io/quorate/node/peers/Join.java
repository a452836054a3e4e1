package io.quorate.node.peers;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Era;
import io.quorate.journal.DiskId;
import java.util.List;
import java.util.TreeMap;

/// The request of an empty node to join a running cluster. It is sent in place of a [Hello].
///
/// @param disk the id of its data directory
/// @param understands the highest feature level that it supports
public record Join(String name, List<String> peerUrls, DiskId disk, long understands) {
  private static final int MAGIC = 0x51_4a_4e_21;

  /// Answers the join requests that reach a node.
  public interface Handler {
    /// Answers a join request. The joining node repeats its request until it is accepted, so the
    /// answer need not wait for anything.
    Answer onJoin(Join join);

    /// Whether a node needs an operator's command to join, even with `--auto-join`.
    default boolean distrustsPeers() {
      return false;
    }
  }

  public sealed interface Answer {}

  /// The answer that the node has joined: a confirmed era of the group `default` names it as a
  /// member.
  ///
  /// @param node its id
  /// @param members some nodes of the cluster; the replicated directory in `default` lists all of
  ///   them
  public record Accepted(long node, DiskId disk, Members members, Era era) implements Answer {}

  /// The answer that the node cannot join yet.
  ///
  /// @param reason what is missing, and what the operator can do
  public record NotYet(String reason) implements Answer {}

  static boolean isJoin(Bytes bytes) {
    try {
      return new WireReader(bytes).u32() == MAGIC;
    } catch (MalformedException e) {
      return false;
    }
  }

  public static final Codec<Join> CODEC =
      Codec.of(
          (join, out) -> {
            out.u32(MAGIC);
            out.string(join.name);
            out.strings(join.peerUrls);
            DiskId.CODEC.write(join.disk, out);
            out.varint(join.understands);
          },
          in -> {
            if (in.u32() != MAGIC) {
              throw new MalformedException("it is not a request to join");
            }
            return new Join(in.string(), in.strings(), DiskId.CODEC.read(in), in.count());
          });

  /// The codec of answers. Their kinds differ from those of [Hello.Answer], with which a node
  /// refuses an invalid request.
  public static final Codec<Answer> ANSWER_CODEC =
      new Codec<>() {
        @Override
        public void write(Answer answer, WireWriter out) {
          switch (answer) {
            case Accepted(long node, var disk, var members, var era) -> {
              out.u8(16);
              out.u64(node);
              DiskId.CODEC.write(disk, out);
              out.u64(members.cluster());
              out.varint(members.nodes().size());
              for (var member : members.nodes().values()) {
                out.u64(member.id());
                out.string(member.name());
                out.strings(member.peerUrls());
              }
              Era.CODEC.write(era, out);
            }
            case NotYet(var reason) -> {
              out.u8(17);
              out.string(reason);
            }
          }
        }

        @Override
        public Answer read(WireReader in) throws MalformedException {
          int kind = in.u8();
          return switch (kind) {
            case 16 ->
                new Accepted(in.u64(), DiskId.CODEC.read(in), members(in), Era.CODEC.read(in));
            case 17 -> new NotYet(in.string());
            default ->
                throw new MalformedException(
                    "unknown kind of answer to a request to join: " + kind);
          };
        }

        private static Members members(WireReader in) throws MalformedException {
          long cluster = in.u64();
          var nodes = new TreeMap<Long, Members.Member>(Long::compareUnsigned);
          for (int left = in.size(Long.BYTES); left > 0; left--) {
            var member = new Members.Member(in.u64(), in.string(), in.strings());
            nodes.put(member.id(), member);
          }
          return new Members(cluster, nodes);
        }
      };
}
