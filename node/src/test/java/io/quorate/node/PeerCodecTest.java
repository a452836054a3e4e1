package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.consensus.BatchId;
import io.quorate.consensus.Era;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import io.quorate.journal.DiskId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Messages between nodes are decoded correctly, and invalid bytes are refused with a reason.
class PeerCodecTest {
  private static final List<StartHistory.Start> STARTS =
      List.of(new StartHistory.Start(7, 0), new StartHistory.Start(-8, 300));
  private static final Hello HELLO =
      new Hello(
          -1,
          2,
          3,
          new DiskId(4, -5),
          6,
          "0.1.0",
          "raft",
          2,
          STARTS,
          true,
          10,
          new Hello.Situation(List.of("http://a:1"), true, new DiskId(7, 8)));
  private static final BatchId BATCH = new BatchId(new ReplicaId(-7, 1), 8, 900);

  private static final List<Hello.Answer> ANSWERS =
      List.of(
          new Hello.Answer.Welcome(HELLO),
          new Hello.Answer.Refusal("its disk is another"),
          new Hello.Answer.Exclusion(Hello.Answer.Cause.REMOVED, "it was removed"),
          new Hello.Answer.Outdated("a copy"));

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
                  new GroupMessage.Positions(7, new TreeMap<>(Map.of(1L, 300L, 9L, 0L))),
                  new GroupMessage.Report(6, new NodeReport(1, 2, 3)),
                  new GroupMessage.AskHash(-1),
                  new GroupMessage.HashAnswer(new StateHash(300, -1, -7)),
                  new GroupMessage.KeepLeaders(600_000_000_000L),
                  new GroupMessage.Ping()),
              Arrays.stream(Refusal.values())
                  .map(why -> new GroupMessage.ForwardRefused(BATCH, why)))
          .toList();

  private static <T> void comesBack(Codec<T> codec, T value) throws MalformedException {
    assertThat(codec.decode(codec.encode(value))).isEqualTo(value);
  }

  @Test
  void writtenValuesAreReadBack() throws Exception {
    comesBack(Hello.CODEC, HELLO);
    for (var answer : ANSWERS) {
      comesBack(Hello.Answer.CODEC, answer);
    }
    for (var message : MESSAGES) {
      comesBack(GroupMessage.CODEC, message);
    }
  }

  /// Has the form of version 0.1.0, without later fields. These bytes are those of version 0.3.0.
  @Test
  void authorityHasNoLengthOnTheWire() {
    var nobody = GroupMessage.CODEC.encode(new GroupMessage.AskLessor(7, true, 0, Bytes.EMPTY));
    assertThat(nobody.toArray()).containsExactly(6, 7, 1, 0, 0, 0, 0, 0, 0, 0, 0);
    var user = new GroupMessage.AskLessor(7, true, 0, Bytes.of(new byte[] {19, 4, 1, 0}));
    assertThat(GroupMessage.CODEC.encode(user).toArray())
        .containsExactly(15, 7, 1, 0, 0, 0, 0, 0, 0, 0, 0, 19, 4, 1, 0);
  }

  @Test
  void helloOfVersion010HasNoStarts() throws Exception {
    var old =
        new Hello(-1, 2, 3, new DiskId(4, -5), 6, "0.1.0", "raft", 2, List.of(), false, 8, null);
    var bytes = Hello.CODEC.encode(old);
    assertThat(bytes.at(bytes.length() - 1)).as("the length of what is added").isZero();
    comesBack(Hello.CODEC, old);
  }

  @Test
  void invalidBytesAreRefused() {
    refuseOthers(Hello.CODEC, List.of(HELLO));
    refuseOthers(Hello.Answer.CODEC, ANSWERS);
    refuseOthers(GroupMessage.CODEC, MESSAGES);
  }

  @Test
  void requestToJoinAndItsAnswersAreReadBack() throws MalformedException {
    var disk = new DiskId(4, -5);
    var join = new Join("n4", List.of("http://a:1", "http://b:2"), disk, 5);
    var era = Era.first("zab", List.of(BATCH.origin()));
    List<Join.Answer> answers =
        List.of(
            new Join.NotYet("wait"),
            new Join.Accepted(
                -7, disk, Members.of("token", Map.of("n1", List.of("http://c:3"))), era));
    comesBack(Join.CODEC, join);
    for (var answer : answers) {
      comesBack(Join.ANSWER_CODEC, answer);
    }
    refuseOthers(Join.CODEC, List.of(join));
    refuseOthers(Join.ANSWER_CODEC, answers);
    assertThat(Join.isJoin(Hello.CODEC.encode(HELLO))).isFalse();
  }

  @Test
  void onlyTheOriginMustAgreeAfterTheFirstEra() {
    var first = Era.first("raft", List.of(BATCH.origin())).withOrigin(7);
    var later = first.next("zab", Era.Options.DEFAULT, first.voters(), List.of(), BATCH.origin());
    var hello =
        new Hello(
            1, 2, 3, new DiskId(4, 5), 6, "", Hello.agreementOf(first), 5, STARTS, false, 14, null);
    assertThat(hello.agreesWith(Hello.agreementOf(later))).isTrue();
    assertThat(hello.agreesWith(Hello.agreementOf(later.withOrigin(8)))).isFalse();
    assertThat(hello.agreesWith(Hello.agreementOf(Era.first("zab", first.voters()).withOrigin(7))))
        .isFalse();
  }

  /// Every value that can be decoded is equal after encoding it again. `-Dfuzz.seconds=60`
  /// continues for that time with each codec.
  private static <T> void refuseOthers(Codec<T> codec, List<? extends T> values) {
    var random = new Random(1);
    long end = System.nanoTime() + Long.getLong("fuzz.seconds", 0) * 1_000_000_000;
    for (int i = 0; i < 50_000 || System.nanoTime() < end; i++) {
      var bytes = codec.encode(values.get(random.nextInt(values.size()))).toArray();
      for (int j = random.nextInt(4); j > 0; j--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      try {
        comesBack(codec, codec.decode(Bytes.of(bytes, 0, random.nextInt(bytes.length + 1))));
      } catch (MalformedException e) {
        assertThat(e.getMessage()).isNotBlank();
      }
    }
  }

  private static void refused(Codec<?> codec, Bytes bytes, String sentence) {
    assertThatThrownBy(() -> codec.decode(bytes))
        .isInstanceOf(MalformedException.class)
        .hasMessage(sentence);
  }

  @Test
  void helloFromANonNodeIsRefused() {
    refused(Hello.CODEC, Bytes.utf8("GET / HTTP/1.1"), "it is not from a Quorate node");
    refused(Hello.CODEC, Bytes.EMPTY, "ends 4 bytes too early");
  }

  @Test
  void otherProtocolVersionIsNamed() {
    var bytes = Hello.CODEC.encode(HELLO).toArray();
    bytes[4] = 2;
    refused(
        Hello.CODEC,
        Bytes.of(bytes),
        "it has version 2 of the peer protocol, but this node supports only version 1: run the same"
            + " release of Quorate on both");
  }

  @Test
  void unknownKindIsNamed() {
    refused(Hello.Answer.CODEC, Bytes.of(new byte[] {5}), "unknown kind of answer to a hello: 5");
    refused(GroupMessage.CODEC, Bytes.of(new byte[] {99}), "unknown kind of group message: 99");
    var refusal =
        GroupMessage.CODEC
            .encode(new GroupMessage.ForwardRefused(BATCH, Refusal.NOT_LEADER))
            .toArray();
    refusal[refusal.length - 1] = 5;
    refused(GroupMessage.CODEC, Bytes.of(refusal), "unknown refusal: 5");
  }
}
