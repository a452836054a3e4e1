package io.quorate.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bench.systems.Contender.Product;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PublishedPageTest {
  private static final String PAGE =
      """
      # Benchmarks

      ## Puts

      Before.

      | old |
      | --- |

      After.
      """;

  private static final String LAYOUT =
      """
      A description.

      ## Puts
      | | Quorate | etcd | ratio |
      cells: {range quorate *} | {median better-etcd *} | {ratio better-etcd *}
      puts per $ = warm: puts: per second
      a put, ms = put: ms
      """;

  private final Table run = new Table();

  @TempDir Path docs;

  @BeforeEach
  void writeFiles() throws IOException {
    for (double rate : new double[] {9_000, 12_000, 10_000}) {
      run.in(Column.WARM).add("puts: per second", Product.QUORATE, rate);
    }
    run.in(Column.WARM).add("puts: per second", Product.ETCD, 1_000);
    run.in(Column.WARM).add("puts: per second", Product.ETCD_MLOCK, 2_000);
    run.add("put: ms", Product.QUORATE, 0.5);
    run.add("put: ms", Product.ETCD, 1.24);
    run.add("put: ms", Product.ETCD_MLOCK, 3);
    writeData("rows.tsv", run);
    writeLayout(LAYOUT);
    Files.writeString(page(), PAGE);
  }

  @Test
  void thePublishedTablesMatchTheirData() throws IOException {
    var manual = Path.of("../docs");
    assertThat(manual.resolve("BENCHMARKS.md"))
        .as("run bench/run --tables, and change tables only in docs/benchmarks/tables.txt")
        .hasContent(new PublishedPage(manual).updatedText());
  }

  @Test
  void onlyTheTablesChange() throws IOException {
    new PublishedPage(docs).update();
    assertThat(page())
        .hasContent(
            PAGE.replace(
                "| old |\n| --- |\n",
                """
                | | Quorate | etcd | ratio |
                | --- | ---: | ---: | ---: |
                | puts per $ | 10,000 (9,000–12,000) | 2,000 | 5.0 |
                | a put, ms | 0.50 | 1.2 | 2.48 |
                """));
  }

  @Test
  void aMissingRowIsReported() throws IOException {
    writeData("rows.tsv", run.filter(sample -> sample.system() != Product.QUORATE));
    assertRejected("## Puts", "rows.tsv has no \"warm: puts: per second\" of quorate");
  }

  @Test
  void aTableNeverMixesRuns() throws IOException {
    writeData("rows.tsv", run.filter(sample -> sample.column() == Column.WARM));
    writeData("other.tsv", run.filter(sample -> sample.column() == Column.NONE));
    assertRejected("rows.tsv has no \"put: ms\"", "other.tsv has no \"warm: puts: per second\"");

    writeData("other.tsv", run);
    new PublishedPage(docs).update();
    assertThat(page()).content().contains("10,000");
  }

  @Test
  void twoRunsOfOneTableAreAmbiguous() throws IOException {
    writeData("old.tsv", run);
    assertRejected("old.tsv", "rows.tsv", "obsolete");
  }

  @Test
  void eachTableHasOneLayout() throws IOException {
    writeLayout(LAYOUT + LAYOUT.substring(LAYOUT.indexOf('#')));
    assertRejected("\"## Puts\" has two layouts");

    writeLayout(LAYOUT);
    Files.writeString(page(), PAGE + "\n| by hand |\n");
    assertRejected("\"## Puts\" has no layout");
    Files.writeString(page(), "## Puts\n");
    assertRejected("no table under [## Puts]");
  }

  @Test
  void mistakesInTheLayoutAreReported() throws IOException {
    assertRejectedWith("{range quorate", "{mean quorate", "must have median, range or ratio");
    assertRejectedWith("{range quorate", "{range consul", "unknown system");
    assertRejectedWith("ms = put", "ms: put", "must be TITLE = ROW");
    assertRejectedWith(" ratio |", "", "a cell for each column");
    assertRejectedWith("cells: ", "", "needs the column titles");
    assertRejectedWith("better-etcd *}\n", "better-etcd *\n", "has an unmatched brace");
  }

  private void assertRejectedWith(String correct, String mistake, String message)
      throws IOException {
    writeLayout(LAYOUT.replace(correct, mistake));
    assertRejected(message);
  }

  private void assertRejected(String... message) throws IOException {
    var before = Files.readString(page());
    assertThatThrownBy(() -> new PublishedPage(docs).update())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(message);
    assertThat(page()).hasContent(before);
  }

  private Path page() {
    return docs.resolve("BENCHMARKS.md");
  }

  private void writeData(String name, Table table) throws IOException {
    Sample.write(table.samples(), docs.resolve("benchmarks").resolve(name));
  }

  private void writeLayout(String text) throws IOException {
    Files.writeString(docs.resolve("benchmarks/tables.txt"), text);
  }
}
