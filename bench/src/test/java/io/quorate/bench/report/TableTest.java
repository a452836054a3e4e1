package io.quorate.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bench.load.H2load;
import io.quorate.bench.load.Result;
import io.quorate.bench.systems.Contender.Product;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class TableTest {
  @Test
  void aRowHasMediansWithTheirSpreadAndTheRatio() {
    var table = new Table();
    for (double value : new double[] {30, 10, 20}) {
      table.add("puts", Product.QUORATE, value);
    }
    table.add("puts", Product.ETCD, 40);
    assertThat(new Report(table).markdown())
        .isEqualTo(
            """
            |  | Quorate | etcd | Quorate / etcd |
            | --- | ---: | ---: | ---: |
            | puts | 20 (10.00–30) | 40 | 0.50 |
            """);
  }

  @Test
  void columnsStandSideBySideAndClientsHaveATableOfTheirOwn() {
    var table = new Table();
    var writes = "Java client, writes: per second";
    table.in(Column.WARM).add(writes, Product.QUORATE, 600);
    table.in(Column.WARM).add(writes, Product.ZOOKEEPER, 300);
    table.in(Column.WARM).add(writes, Product.ETCD, 200);
    table.in(Column.WARM).add("list: ms", Product.QUORATE, 20);
    table.in(Column.WARM).add("list: ms", Product.ETCD, 40);
    table.in(Column.FIRST).add("list: ms", Product.QUORATE, 80);
    assertThat(new Report(table).markdown())
        .isEqualTo(
            """
            |  | first minutes: Quorate | etcd | ratio | warm: Quorate | etcd | ratio |
            | --- | ---: | ---: | ---: | ---: | ---: | ---: |
            | list: ms | 80 | – | – | 20 | 40 | 2.00 |

            |  | warm: Quorate | etcd | ratio | ZooKeeper | ratio |
            | --- | ---: | ---: | ---: | ---: | ---: |
            | Java client, writes: per second | 600 | 200 | 3.00 | 300 | 2.00 |
            """);
  }

  @Test
  void theMedianOfAnEvenNumberLiesBetween() {
    assertThat(Table.median(List.of(4.0, 1.0, 3.0, 2.0))).isEqualTo(2.5);
  }

  @Test
  void latenciesComeFromTheLog() throws Exception {
    var result = H2load.read(List.of("1\t200\t300", "2\t200\t100", "3\t200\t200"), 0.5);
    assertThat(result).isEqualTo(new Result(3, 6, 200, 300));
    assertThatThrownBy(() -> H2load.read(List.of("1\t500\t300"), 1))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("an answer failed");
  }

  @Test
  void eachRowIsComparedWithTheBetterModeOfEtcd() {
    var table = new Table();
    var systems = List.of(Product.QUORATE, Product.ETCD, Product.ETCD_MLOCK);
    for (var row : List.of("puts: per second", "50 puts per second: p99 ms")) {
      for (int i = 0; i < systems.size(); i++) {
        table.in(Column.WARM).add(row, systems.get(i), 100 << i);
      }
    }

    assertThat(new Report(table).markdown())
        .isEqualTo(
            """
            |  | warm: Quorate | etcd | etcd with mlock | ratio to the better |
            | --- | ---: | ---: | ---: | ---: |
            | puts: per second | 100 | 200 | 400 | 0.25 |
            | 50 puts per second: p99 ms | 100 | 200 | 400 | 2.00 |
            """);
    var plotted = table.withBetterEtcd().in(Column.WARM);
    assertThat(plotted.peers()).containsExactly(Product.ETCD);
    assertThat(plotted.values("puts: per second", Product.ETCD)).containsExactly(400.0);
  }
}
