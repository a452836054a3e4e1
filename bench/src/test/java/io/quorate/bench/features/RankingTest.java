package io.quorate.bench.features;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RankingTest {
  private final Ranking ranking = new Ranking();

  private void add(String title, Row.Kind kind, double smallMillis, double largeMillis) {
    var row = new Row("gRPC", title, kind, () -> {});
    ranking.add(row, new Data(1_000, 200, false), smallMillis, 10);
    ranking.add(row, new Data(10_000, 200, false), largeMillis, 100);
  }

  @Test
  void listsTheWorstRowFirstAndMarksSteepCosts() {
    add("linear list", Row.Kind.SCAN, 5, 50);
    add("quadratic list", Row.Kind.SCAN, 5, 500);
    add("get that scans", Row.Kind.CONSTANT, 2, 20);

    assertThat(ranking.markdown().lines())
        .contains("| gRPC | 6 | 2.00 | 2.00 | 0.20 | 1 |")
        .filteredOn(line -> line.contains("fresh"))
        .satisfiesExactly(
            line -> assertThat(line).contains("quadratic list", "grows faster", "| 0.20 |"),
            line -> assertThat(line).contains("linear list").doesNotContain("grows faster"),
            line -> assertThat(line).contains("get that scans", "grows faster"));
  }
}
