package io.quorate.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.ElectionEvent.Cause;
import io.quorate.consensus.ElectionEvent.HandedOver;
import io.quorate.consensus.ElectionEvent.LeaderChanged;
import io.quorate.consensus.ElectionEvent.Reason;
import io.quorate.consensus.ElectionEvent.VoteRefused;
import io.quorate.consensus.paxos.MultiPaxos;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ElectionEventTest {
  private static final ReplicaId N1 = new ReplicaId(1, 1);
  private static final Path TRANSCRIPTS =
      Path.of("src", "test", "resources", "io", "quorate", "consensus");

  private static String text(Reason reason) {
    return new Cause(reason, N1, 1_234_000_000).describe(ElectionEventTest::name);
  }

  private static String name(ReplicaId member) {
    return "n" + member.node();
  }

  @Test
  void describesLeadersAndRefusals() {
    assertThat(
            new LeaderChanged(new Leadership(N1, 7), Reason.ELECTED.cause())
                .describe(ElectionEventTest::name))
        .isEqualTo("n1 is the leader in term 7: elected by a quorum");
    assertThat(
            new LeaderChanged(
                    new Leadership(null, 6), new Cause(Reason.ELECTION_TIMEOUT, N1, 1_234_000_000))
                .describe(ElectionEventTest::name))
        .isEqualTo("no leader in term 6: no message from leader n1 for 1.2 s");
    assertThat(new VoteRefused(N1, 7, Reason.LOG_BEHIND.cause()).describe(ElectionEventTest::name))
        .isEqualTo("refused to vote for n1 in term 7: its log is not up to date");
    assertThat(
            new VoteRefused(N1, 1026, Reason.LEASE.cause())
                .describe(ElectionEventTest::name, MultiPaxos.PROTOCOL::describeTerm))
        .startsWith("refused to vote for n1 in ballot 1.2: ");
    assertThat(new HandedOver(N1, 3, 12).describe(ElectionEventTest::name))
        .isEqualTo(
            "handing leadership over to n1, which leads fewer groups (3) than this node (12)");
  }

  @ParameterizedTest
  @EnumSource
  void operatorsFindEachReasonInTheDocs(Reason reason) throws IOException {
    var docs = Files.readString(Path.of("..", "..", "docs", "reference", "leader-changes.md"));
    assertThat(docs).contains("\n| `" + text(reason) + "` |");
  }

  /// The protocols report all reasons except `WITHHELD`. The replica reports that one, so no
  /// transcript of a protocol shows it.
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "WITHHELD")
  void aTranscriptShowsEachReason(Reason reason) throws IOException {
    var shown = text(reason).replace("n1", "n[1-9]").replace("1.2", "[0-9.]+");
    try (var files = Files.walk(TRANSCRIPTS)) {
      var lines =
          files
              .filter(file -> file.toString().endsWith(".txt"))
              .flatMap(ElectionEventTest::lines)
              .filter(line -> line.contains(" reports: "))
              .collect(Collectors.toSet());
      assertThat(lines).anyMatch(line -> line.matches(".*: " + shown));
    }
  }

  private static Stream<String> lines(Path file) {
    try {
      return Files.readAllLines(file).stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
