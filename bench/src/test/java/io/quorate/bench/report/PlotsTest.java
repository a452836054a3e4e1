package io.quorate.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bench.report.RatioPlot.Bar;
import io.quorate.bench.report.RatioPlot.Line;
import io.quorate.bench.systems.Contender.Product;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlotsTest {
  private Table table = new Table().in(Column.WARM);

  private void add(String row, double quorate, double etcd) {
    table.add(row, Product.QUORATE, quorate);
    table.add(row, Product.ETCD, etcd);
  }

  @Test
  void highRatesAndShortTimesAreBetter() {
    add("list: ms", 8, 2);
    add("gets: per second", 8, 2);
    add("gets" + Rows.CPU, 1, 1);
    table = table.inRound(2);
    add("gets: per second", 4, 2);
    assertThat(RatioPlot.bars(table))
        .containsExactly(
            new Bar(new Line("list: ms", Product.ETCD), Column.WARM, 8, 2, 0.25, List.of(0.25)),
            new Bar(
                new Line("gets: per second", Product.ETCD),
                Column.WARM,
                6,
                2,
                3,
                List.of(4.0, 2.0)));
  }

  @Test
  void eachSceneGetsItsPlots() {
    var reads = "Java client, reads: per second";
    add(reads, 8, 2);
    table.add(reads, Product.ZOOKEEPER, 16);
    assertThat(Plots.of(table)).containsOnlyKeys("clients.svg");
    assertThat(Plots.of(table).values().toString()).contains("etcd and ZooKeeper", "4.00", "0.50");
    add("list: ms", 8, 2);
    add(Report.COUNT_OF_RANGE + "5 keys: ms", 1, 2);
    assertThat(Plots.of(table)).containsOnlyKeys("ratios.svg", "clients.svg", "counts.svg");
  }

  @Test
  void anAxisIsLogarithmicAndIncludesAllValues() {
    var axis = new LogAxis(List.of(0.3, 11.0), 100, 300);
    assertThat(axis.ticks())
        .map(BigDecimal::toPlainString)
        .containsExactly("0.2", "0.5", "1", "2", "5", "10", "20");
    assertThat(axis.position(2)).isBetween(199.9, 200.1);
  }

  @Test
  void plotsNeedBothSystems() {
    table.add("list: ms", Product.QUORATE, 1);
    table.add(Report.COUNT_OF_RANGE + "5 keys: ms", Product.QUORATE, 1);
    assertThatThrownBy(() -> Plots.of(table)).hasMessageContaining("with both");
    assertThatThrownBy(() -> Plots.counts(table, Column.WARM)).hasMessageContaining("with both");
  }

  @Test
  void aDataFileKeepsAllMeasurements(@TempDir Path directory) throws IOException {
    add("list 1,000 keys: ms", 1.125, 2);
    table = table.inRound(2);
    add("list 1,000 keys: ms", 3, 4_000);
    var file = directory.resolve("new/rows.tsv");
    Sample.write(table.samples(), file);
    var read = Table.of(Sample.read(file));
    assertThat(read.samples()).isEqualTo(table.samples());
  }

  @Test
  void aWrongLineOfADataFileIsNamed(@TempDir Path directory) throws IOException {
    var file = directory.resolve("rows.tsv");
    for (var line :
        List.of(
            "a\twarm\tetcd\t1",
            "a\thot\tetcd\t1\t2",
            "a\twarm\tother\t1\t2",
            "a\twarm\tetcd\t1\tNaN")) {
      Files.write(file, List.of("row\tcolumn\tsystem\tround\tvalue", line));
      assertThatThrownBy(() -> Sample.read(file)).hasMessageContaining("line 2");
    }
  }
}
