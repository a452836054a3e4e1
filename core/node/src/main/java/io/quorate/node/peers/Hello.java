package io.quorate.node.peers;

import io.quorate.base.Codec;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Era;
import io.quorate.journal.DiskId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The first message on a link: who connects, and to whom. The answer has the same form.
///
/// @param to the node that the sender expects
/// @param disk the id of the sender's data directory
/// @param incarnation the sender's latest start
/// @param version the sender's software version, which is only shown to people
/// @param agreement the protocol and options that the sender's group uses, or will use. See
///   [io.quorate.consensus.Era#agreement]
/// @param understands the highest feature level that the sender supports
/// @param starts the sender's latest starts
/// @param replaces in a welcome: whether the sender knew another disk of the welcomed node before
public record Hello(
    long cluster,
    long from,
    long to,
    DiskId disk,
    long incarnation,
    String version,
    String agreement,
    long understands,
    List<StartHistory.Start> starts,
    boolean replaces,
    Situation situation) {
  /// The sender's view of the members.
  ///
  /// @param peerUrls the sender's own addresses, so that a node that has never heard of it can
  ///   connect
  /// @param hasBegun whether it belongs to a running cluster
  /// @param receiverDisk the disk id that the sender's list of the cluster's nodes records for the
  ///   receiver; null if it records none
  record Situation(
      List<String> peerUrls, boolean hasBegun, @Nullable DiskId receiverDisk, KnownGroups groups) {
    /// The placeholder for a hello that reports no [Situation]. Versions before 0.3.0 do not say
    /// whether they have data, so [FoundingGuard] must assume that they do.
    static final Situation UNTOLD = new Situation(List.of(), true, null, KnownGroups.NONE);
  }

  /// The prefix of a hello's `agreement`, in place of the protocol and options, once the group is
  /// past its first era.
  private static final String CHANGED = "a changed protocol";

  private static final String ORIGIN = " from snapshot ";

  private static final int MAGIC = 0x51_48_49_21;

  /// The version of the protocol between nodes. It is incremented only for a change after which old
  /// and new nodes can no longer communicate.
  private static final int PROTOCOL = 1;

  static final Codec<Hello> CODEC =
      new Codec<>() {
        @Override
        public void write(Hello hello, WireWriter out) {
          out.u32(MAGIC);
          out.varint(PROTOCOL);
          out.u64(hello.cluster);
          out.u64(hello.from);
          out.u64(hello.to);
          DiskId.CODEC.write(hello.disk, out);
          out.varint(hello.incarnation);
          out.string(hello.version);
          out.string(hello.agreement);
          out.varint(hello.understands);
          var rest = new WireWriter();
          StartHistory.Start.LIST.write(hello.starts, rest);
          rest.bool(hello.replaces);
          rest.u8(0); // an unused byte, which the previous release expects
          var situation = hello.situation;
          rest.strings(situation.peerUrls);
          rest.bool(situation.hasBegun);
          rest.bool(situation.receiverDisk != null);
          if (situation.receiverDisk != null) {
            DiskId.CODEC.write(situation.receiverDisk, rest);
          }
          if (!situation.groups.equals(KnownGroups.NONE)) {
            KnownGroups.CODEC.write(situation.groups, rest);
          }
          out.bytes(rest.toBytes());
        }

        @Override
        public Hello read(WireReader in) throws MalformedException {
          if (in.u32() != MAGIC) {
            throw new MalformedException("it is not from a Quorate node");
          }
          long protocol = in.count();
          if (protocol != PROTOCOL) {
            throw new MalformedException(
                "it has version %s of the peer protocol, but this node supports only version %s: run the same release of Quorate on both"
                    .formatted(protocol, PROTOCOL));
          }
          long cluster = in.u64();
          long from = in.u64();
          long to = in.u64();
          var disk = DiskId.CODEC.read(in);
          long incarnation = in.count();
          var version = in.string();
          var agreement = in.string();
          long understands = in.count();
          var rest = new WireReader(in.bytes());
          boolean isOld = understands < FeatureLevel.OLDEST_PEER;
          boolean isEmpty = isOld && rest.remaining() == 0;
          var starts = isEmpty ? List.<StartHistory.Start>of() : StartHistory.Start.LIST.read(rest);
          boolean replaces = !isEmpty && rest.bool();
          if (!isOld || rest.remaining() > 0) {
            rest.u8(); // the unused byte
          }
          var situation =
              isOld && rest.remaining() == 0
                  ? Situation.UNTOLD
                  : new Situation(
                      rest.strings(),
                      rest.bool(),
                      rest.bool() ? DiskId.CODEC.read(rest) : null,
                      rest.remaining() == 0 ? KnownGroups.NONE : KnownGroups.CODEC.read(rest));
          return new Hello(
              cluster,
              from,
              to,
              disk,
              incarnation,
              version,
              agreement,
              understands,
              starts,
              replaces,
              situation);
        }
      };

  void requireRecentVersion() throws OldPeerException {
    OldPeerException.check("node %x with version %s".formatted(from, version), understands);
  }

  /// Whether the sender says that it belongs to a running cluster.
  boolean hasBegun() {
    return situation.hasBegun();
  }

  /// Whether the sender's data come from a snapshot.
  boolean isRestored() {
    return !originOf(agreement).isEmpty();
  }

  /// The sender's addresses.
  List<String> peerUrls() {
    return situation.peerUrls();
  }

  KnownGroups groups() {
    return situation.groups();
  }

  /// Returns the history of the sender's latest process starts.
  StartHistory history() {
    return new StartHistory(incarnation, starts);
  }

  /// Returns the `agreement` text (protocol, options and origin) that a node in the given era puts
  /// in its hellos. Protocol and options must match only in the first era, which each founder takes
  /// from its own flags. Later eras come from the log.
  static String agreementOf(Era era) {
    return era.number() == 1 ? era.agreement() : CHANGED + originOf(era.agreement());
  }

  boolean agreesWith(String own) {
    boolean isChanged = own.startsWith(CHANGED) || agreement.startsWith(CHANGED);
    return isChanged ? originOf(own).equals(originOf(agreement)) : own.equals(agreement);
  }

  private static String originOf(String agreement) {
    int at = agreement.indexOf(ORIGIN);
    return at < 0 ? "" : agreement.substring(at);
  }

  /// The answer to a hello.
  public sealed interface Answer {
    /// The answer that admits the connecting node. That node's disk id is durable in the journal of
    /// the answering node.
    record Welcome(Hello hello) implements Answer {}

    /// The answer that refuses the connecting node.
    ///
    /// @param reason a sentence for the operator of the refused node
    record Refusal(String reason) implements Answer {}

    /// The answer that the connecting node's data directory is an outdated copy, so that the node
    /// must not take part in the cluster.
    ///
    /// @param reason a sentence for the operator of the refused node
    record Outdated(String reason) implements Answer {}

    /// A refusal with a machine-readable cause, on which the refused node acts.
    ///
    /// @param reason a sentence for the operator of the refused node
    record Exclusion(Cause cause, String reason) implements Answer {}

    /// The cause of an exclusion. The names of the constants are sent between nodes, so they must
    /// never change.
    enum Cause {
      /// The refusing node belongs to a running cluster with another cluster id.
      OTHER_CLUSTER,

      /// The id of the refused node belongs to another data directory.
      OTHER_DISK,

      REMOVED,

      /// The refusing node is empty, and has not yet joined as the node that the hello expects.
      NOT_JOINED,

      /// The refused node belongs to an old cluster that `--force-new-cluster` has replaced. See
      /// [Retirement].
      RETIRED
    }

    Codec<Answer> CODEC =
        new Codec<>() {
          @Override
          public void write(Answer answer, WireWriter out) {
            switch (answer) {
              case Welcome(var hello) -> {
                out.u8(1);
                Hello.CODEC.write(hello, out);
              }
              case Refusal(var reason) -> {
                out.u8(2);
                out.string(reason);
              }
              case Exclusion(var cause, var reason) -> {
                out.u8(4);
                out.string(cause.name());
                out.string(reason);
              }
              case Outdated(var reason) -> {
                out.u8(3);
                out.string(reason);
              }
            }
          }

          @Override
          public Answer read(WireReader in) throws MalformedException {
            int kind = in.u8();
            return switch (kind) {
              case 1 -> new Welcome(Hello.CODEC.read(in));
              case 2 -> new Refusal(in.string());
              case 3 -> new Outdated(in.string());
              case 4 -> exclusion(in.string(), in.string());
              default -> throw new MalformedException("unknown kind of answer to a hello: " + kind);
            };
          }

          // An exclusion whose cause is unknown, because a later version has added it, is decoded
          // as a plain refusal.
          private static Answer exclusion(String cause, String reason) {
            for (var known : Cause.values()) {
              if (known.name().equals(cause)) {
                return new Exclusion(known, reason);
              }
            }
            return new Refusal(reason);
          }
        };
  }
}
