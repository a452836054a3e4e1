package io.quorate.node.messages;

import static io.quorate.node.CodecChecks.comesBack;
import static io.quorate.node.CodecChecks.refuseOthers;
import static io.quorate.node.CodecChecks.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.consensus.BatchId;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.peers.KnownGroups;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupMessageTest {
  private static final BatchId BATCH = new BatchId(new ReplicaId(-7, 1), 8, 900);

  private static final List<GroupMessage> MESSAGES =
      Stream.<GroupMessage>concat(
              Stream.of(
                  new GroupMessage.Forward(new Payload.Batch(BATCH, Bytes.utf8("some commands"))),
                  new GroupMessage.AskBarrier(Long.MAX_VALUE),
                  new GroupMessage.BarrierReady(300, 1_000_000),
                  new GroupMessage.BarrierLost(0),
                  new GroupMessage.AskLessor(7, true, -3, Bytes.EMPTY),
                  new GroupMessage.AskLessor(7, true, -3, Bytes.utf8("an authority")),
                  new GroupMessage.LessorAnswer(8, LeaseState.OUTDATED),
                  new GroupMessage.LessorAnswer(8, LeaseState.DENIED),
                  new GroupMessage.AskLessor(0, false, Long.MIN_VALUE, Bytes.EMPTY),
                  new GroupMessage.LessorAnswer(300, new LeaseState(9_000_000_000L, -1)),
                  new GroupMessage.LessorAnswer(1, LeaseState.GONE),
                  new GroupMessage.NoLessor(5),
                  new GroupMessage.AskReport(6),
                  new GroupMessage.AskTransfer(-5),
                  new GroupMessage.AskPositions(7),
                  new GroupMessage.AskActivity(8),
                  new GroupMessage.Awaiting(1_007),
                  new GroupMessage.Leading(12, 340),
                  new GroupMessage.Existing(new KnownGroups(5, new TreeSet<>(List.of(1, 4)))),
                  new GroupMessage.DiskState(true, 2_500_000_000L, 3 << 20, true),
                  new GroupMessage.Verdicts(
                      new TreeSet<>(List.of(-7L, 9L)),
                      new TreeMap<>(Map.of(1, 70_000L, 300, 0L)),
                      new TreeSet<>(List.of(2, 999))),
                  new GroupMessage.AskRejoin(),
                  new GroupMessage.LacksRoom(),
                  new GroupMessage.LacksMemory(),
                  new GroupMessage.CutOff(7, -3),
                  new GroupMessage.AskTerm(7),
                  new GroupMessage.Term(7, 2, 1_025, -1),
                  new GroupMessage.Probe(-5, true),
                  new GroupMessage.ProbeReturned(-5),
                  new GroupMessage.RoundTrips(new TreeMap<>(Map.of(-7L, 30_000_000L, 9L, 0L))),
                  new GroupMessage.AskOrdered(BATCH),
                  new GroupMessage.NotOrdered(BATCH),
                  new GroupMessage.Activity(8, Bytes.utf8("a report")),
                  new GroupMessage.Positions(
                      7,
                      new NodeProgress(
                          new TreeMap<>(Map.of(1L, 300L, 9L, 0L)), Bytes.utf8("recent"))),
                  new GroupMessage.Report(
                      6,
                      new NodeReport(
                          1,
                          2,
                          3,
                          new NodeReport.Space(
                              9, 8, 7, new TreeMap<>(Map.of(2, 6L)), new TreeMap<>(Map.of(3, 5L))),
                          true,
                          List.of(-7L, 9L))),
                  new GroupMessage.Delays(1, 300, new TreeMap<>(Map.of(-7L, 5_000_000_000L))),
                  new GroupMessage.KeepLeaders(600_000_000_000L),
                  new GroupMessage.Ping()),
              Arrays.stream(Refusal.values())
                  .map(why -> new GroupMessage.ForwardRefused(BATCH, why)))
          .toList();

  @Test
  void writtenValuesAreReadBack() throws Exception {
    for (var message : MESSAGES) {
      comesBack(GroupMessage.CODEC, message);
    }
  }

  @Test
  void invalidBytesAreRefused() {
    refuseOthers(GroupMessage.CODEC, MESSAGES);
  }

  @Test
  void unknownKindIsNamed() {
    refused(GroupMessage.CODEC, Bytes.of(new byte[] {99}), "unknown kind of group message: 99");
    var refusal =
        GroupMessage.CODEC
            .encode(new GroupMessage.ForwardRefused(BATCH, Refusal.NOT_LEADER))
            .toArray();
    refusal[refusal.length - 1] = 5;
    refused(GroupMessage.CODEC, Bytes.of(refusal), "unknown refusal: 5");
  }

  /// The expected bytes are those that the previous release sends.
  @Test
  void authorityHasNoLengthOnTheWire() {
    var nobody = GroupMessage.CODEC.encode(new GroupMessage.AskLessor(7, true, 0, Bytes.EMPTY));
    assertThat(nobody.toArray()).containsExactly(6, 7, 1, 0, 0, 0, 0, 0, 0, 0, 0);
    var user = new GroupMessage.AskLessor(7, true, 0, Bytes.of(new byte[] {19, 4, 1, 0}));
    assertThat(GroupMessage.CODEC.encode(user).toArray())
        .containsExactly(15, 7, 1, 0, 0, 0, 0, 0, 0, 0, 0, 19, 4, 1, 0);
  }
}
