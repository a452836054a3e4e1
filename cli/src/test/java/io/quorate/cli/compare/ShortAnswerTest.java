package io.quorate.cli.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.compare.ShortAnswer.Reason;
import io.quorate.simulation.experiment.Partition;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShortAnswerTest {
  private static final List<Double> LOW = List.of(10.0, 11.0, 12.0, 13.0);
  private static final List<Double> HIGH = List.of(20.0, 21.0, 22.0, 23.0);

  @Test
  void strengthOfOneIsTheWeaknessOfTheOther() {
    var verdicts = ShortAnswer.of(new MadeUp().metric(Measure.PUTS_BUSY, 3, LOW, HIGH).figures());

    assertThat(verdicts)
        .containsExactly(
            new ShortAnswer(
                MadeUp.ONE,
                List.of(),
                List.of(
                    new Reason(
                        "It serves 10 puts/s fewer under load (compared with %s, at 3 nodes)."
                            .formatted(MadeUp.OTHER),
                        21.5 / 11.5)),
                false),
            new ShortAnswer(
                MadeUp.OTHER,
                List.of(
                    new Reason(
                        "It serves 10 puts/s more under load (compared with %s, at 3 nodes)."
                            .formatted(MadeUp.ONE),
                        21.5 / 11.5)),
                List.of(),
                false));
  }

  @Test
  void onlyWhatAllClusterSizesShowCounts() {
    var figures =
        new MadeUp()
            .metric(Measure.TAKEOVER_HOST, 3, LOW, HIGH)
            .metric(Measure.TAKEOVER_HOST, 5, HIGH, LOW)
            .metric(Measure.PUTS_BUSY, 3, LOW, LOW)
            .metric(Measure.CODE_SIZE, 0, LOW, HIGH)
            .figures();
    assertThat(ShortAnswer.of(figures))
        .allSatisfy(verdict -> {
          assertThat(verdict.strengths()).isEmpty();
          assertThat(verdict.weaknesses()).isEmpty();
          assertThat(verdict.paragraphs())
              .singleElement()
              .extracting(ShortAnswer.Paragraph::lead)
              .asString()
              .endsWith("neither clearly ahead nor clearly behind.");
        });
  }

  @Test
  void writesThatDoNotResumeComeFirst() {
    var figures =
        new MadeUp()
            .metric(Measure.PUTS_BUSY, 3, LOW, HIGH)
            .partition(Partition.LEADER_ISOLATED, 5, 10, 10)
            .partition(Partition.STALE_STAR, 5, 10, 3)
            .partition(Partition.CHAIN, 7, 0, 0) // has no majority
            .figures();
    var verdicts = ShortAnswer.of(figures);
    assertThat(verdicts.get(0).strengths())
        .extracting(Reason::sentence)
        .containsExactly("It alone kept writing in all 2 partial partitions (5 nodes).");
    assertThat(verdicts.get(1).weaknesses())
        .extracting(Reason::sentence)
        .containsExactly("It stopped writing in 1 of 2 partial partitions (5 nodes).");
  }

  @Test
  void oneRunOfAPartitionCounts() {
    var one = Samples.of(List.of(1.0));
    var made = new MadeUp().figures();
    var partitions =
        List.of(
            new PartitionFigure(Partition.STALE_STAR, 5, MadeUp.ONE, 1, 1, one, one, one, one),
            new PartitionFigure(Partition.STALE_STAR, 5, MadeUp.OTHER, 1, 0, one, one, one, one));
    var verdicts =
        ShortAnswer.of(new Figures(made.setting(), made.protocols(), List.of(), partitions, null));
    assertThat(verdicts.get(1).paragraphs())
        .containsExactly(
            new ShortAnswer.Paragraph(
                "Avoid %s if this matters to you:".formatted(MadeUp.OTHER),
                List.of(
                    "It stopped writing in 1 of 1 partial partitions (5 nodes; too few samples: 1"
                        + " of each).")));
  }

  @Test
  void eachClusterSizeHasItsOwnFigure() {
    var figures =
        new MadeUp()
            .metric(Measure.TAKEOVER_HOST, 3, LOW, List.of(40.0, 41.0, 42.0, 43.0))
            .metric(Measure.TAKEOVER_HOST, 5, LOW, HIGH)
            .figures();
    assertThat(ShortAnswer.of(figures).getFirst().strengths().getFirst().sentence())
        .contains("30 ms sooner")
        .endsWith("at 3 nodes; with 5 nodes, 10 ms sooner than %s).".formatted(MadeUp.OTHER));
  }

  @Test
  void tooFewSamplesAreNoTie() {
    var figures = new MadeUp().metric(Measure.PUTS_BUSY, 3, List.of(1.0), List.of(9.0)).figures();
    assertThat(ShortAnswer.of(figures).getFirst().paragraphs().getFirst().lead())
        .contains("too few samples");
    assertThat(ShortAnswer.remarks(figures).getFirst())
        .contains("too few samples", Measure.Part.REAL.title());
  }

  @Test
  void shortPauseInAPartitionIsAStrength() {
    var brief = Samples.of(List.of(920.0));
    var lengthy = Samples.of(List.of(3_050.0));
    var made = new MadeUp().figures();
    var partitions =
        List.of(
            new PartitionFigure(Partition.STAR, 5, MadeUp.ONE, 1, 1, brief, brief, brief, brief),
            new PartitionFigure(
                Partition.STAR, 5, MadeUp.OTHER, 1, 1, lengthy, brief, brief, brief));
    var verdicts =
        ShortAnswer.of(new Figures(made.setting(), made.protocols(), List.of(), partitions, null));
    assertThat(verdicts.get(0).strengths().getFirst().sentence())
        .contains("0.92 s", "of 5 nodes", "3.05 s with " + MadeUp.OTHER, "too few samples: 1");
    assertThat(verdicts.get(1).strengths()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "TAKEOVER_HOST, 10, 33, 23 ms sooner",
    "DELAYS_AT_LEADER, 3, 2, 1 one-way delay later",
    "BYTES_ALONE, 100, 400, 300 bytes fewer",
    "GETS, 2000, 1999, 1 gets/s more",
  })
  void differencesHaveUnits(Measure measure, double figure, double other, String text) {
    assertThat(measure.difference(figure, other)).isEqualTo(text);
  }
}
