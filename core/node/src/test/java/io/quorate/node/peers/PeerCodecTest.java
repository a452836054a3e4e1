package io.quorate.node.peers;

import static io.quorate.node.CodecChecks.comesBack;
import static io.quorate.node.CodecChecks.refuseOthers;
import static io.quorate.node.CodecChecks.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.journal.DiskId;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Hellos and requests to join are decoded correctly, and invalid bytes are refused with a reason.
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
          "0.9.0",
          "raft",
          26,
          STARTS,
          true,
          new Hello.Situation(
              List.of("http://a:1"),
              true,
              new DiskId(7, 8),
              new KnownGroups(5, new TreeSet<>(List.of(1, 4)))));
  private static final ReplicaId VOTER = new ReplicaId(-7, 1);

  private static final List<Hello.Answer> ANSWERS =
      List.of(
          new Hello.Answer.Welcome(HELLO),
          new Hello.Answer.Refusal("its disk is another"),
          new Hello.Answer.Exclusion(Hello.Answer.Cause.REMOVED, "it was removed"),
          new Hello.Answer.Outdated("a copy"));

  @Test
  void writtenValuesAreReadBack() throws Exception {
    comesBack(Hello.CODEC, HELLO);
    for (var answer : ANSWERS) {
      comesBack(Hello.Answer.CODEC, answer);
    }
  }

  /// Version 0.9.0 writes 0x25 into the unused byte, and skips that byte when it reads.
  @Test
  void helloHasTheBytesOfThePreviousRelease() throws MalformedException {
    var bytes =
        "5148492101ffffffffffffffff0000000000000002000000000000000300000000000000"
            + "04fffffffffffffffb0605302e392e3004726166741a4102000000000000000700ffffff"
            + "fffffffff8ac0201%s010a687474703a2f2f613a31010100000000000000070000000000"
            + "00000800000005020000000100000004";

    assertThat(HexFormat.of().formatHex(Hello.CODEC.encode(HELLO).toArray()))
        .isEqualTo(bytes.replace("%s", "00"));
    assertThat(Hello.CODEC.decode(Bytes.of(HexFormat.of().parseHex(bytes.replace("%s", "25")))))
        .isEqualTo(HELLO);
  }

  @Test
  void invalidBytesAreRefused() {
    refuseOthers(Hello.CODEC, List.of(HELLO));
    refuseOthers(Hello.Answer.CODEC, ANSWERS);
  }

  @Test
  void requestToJoinAndItsAnswersAreReadBack() throws MalformedException {
    var disk = new DiskId(4, -5);
    var join = new Join("n4", List.of("http://a:1", "http://b:2"), disk, 5);
    var era = Era.first("zab", List.of(VOTER));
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
    var first = Era.first("raft", List.of(VOTER)).withOrigin(7);
    var later = first.next("zab", Era.Options.DEFAULT, first.voters(), List.of(), VOTER);
    var hello =
        new Hello(
            1,
            2,
            3,
            new DiskId(4, 5),
            6,
            "",
            Hello.agreementOf(first),
            5,
            STARTS,
            false,
            HELLO.situation());
    assertThat(hello.agreesWith(Hello.agreementOf(later))).isTrue();
    assertThat(hello.agreesWith(Hello.agreementOf(later.withOrigin(8)))).isFalse();
    assertThat(hello.agreesWith(Hello.agreementOf(Era.first("zab", first.voters()).withOrigin(7))))
        .isFalse();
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
  }
}
