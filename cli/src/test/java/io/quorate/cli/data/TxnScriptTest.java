package io.quorate.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ByteSequence;
import io.quorate.client.Comparison;
import io.quorate.client.Delete;
import io.quorate.client.KeyRange;
import io.quorate.client.Put;
import io.quorate.client.Query;
import io.quorate.client.Transaction;
import io.quorate.server.config.UsageException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TxnScriptTest {
  @TempDir Path directory = Path.of("");

  private static ByteSequence bytes(String text) {
    return ByteSequence.of(text);
  }

  private static Put put(String key, String value) {
    return Put.of(bytes(key), bytes(value));
  }

  private static Transaction read(String script) throws IOException {
    return read(script.getBytes(StandardCharsets.UTF_8));
  }

  private static Transaction read(byte[] script) throws IOException {
    return TxnScript.read(new ByteArrayInputStream(script), part -> {});
  }

  @Test
  void emptyLinesSeparateParts() throws IOException {
    assertThat(
            read(
                """
                value("a") = "1"
                version("b") > "2"

                put a 2
                get a

                del a
                """))
        .isEqualTo(
            new Transaction(
                List.of(
                    new Comparison.OfValue(bytes("a"), Comparison.Relation.EQUAL, bytes("1")),
                    new Comparison.OfNumber(
                        bytes("b"), Comparison.Field.VERSION, Comparison.Relation.GREATER, 2)),
                List.of(put("a", "2"), Query.of(KeyRange.single(bytes("a")))),
                List.of(Delete.of(KeyRange.single(bytes("a"))))));
  }

  @Test
  void partsMayBeEmptyOrMissing() throws IOException {
    assertThat(read("")).isEqualTo(new Transaction(List.of(), List.of(), List.of()));
    assertThat(read("\nput a 1\n"))
        .isEqualTo(new Transaction(List.of(), List.of(put("a", "1")), List.of()));
    assertThat(read("\n\nput a 1"))
        .isEqualTo(new Transaction(List.of(), List.of(), List.of(put("a", "1"))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "ver(\"k\") = \"1\" | VERSION | EQUAL | 1",
        "version(\"k\") != \"1\" | VERSION | NOT_EQUAL | 1",
        "c(\"k\") < \"7\" | CREATE_REVISION | LESS | 7",
        "create(\"k\") > \"7\" | CREATE_REVISION | GREATER | 7",
        "m(\"k\")=\"7\" | MOD_REVISION | EQUAL | 7",
        " mod ( \"k\" ) = 7 | MOD_REVISION | EQUAL | 7",
        "lease(\"k\") = \"7b\" | LEASE | EQUAL | 123",
      })
  void comparisonsUseEtcdctlsFieldNames(
      String text, Comparison.Field field, Comparison.Relation relation, long number) {
    assertThat(TxnScript.comparison(text))
        .isEqualTo(new Comparison.OfNumber(bytes("k"), field, relation, number));
  }

  @Test
  void quotedTextMayContainAnything() {
    assertThat(TxnScript.comparison("val(\"a \\\"b\\\" (c)\") < \"x\\ny = z\""))
        .isEqualTo(
            new Comparison.OfValue(
                bytes("a \"b\" (c)"), Comparison.Relation.LESS, bytes("x\ny = z")));
    assertThat(TxnScript.operation("put \"a key\" 'it\\n is \"so\"'"))
        .isEqualTo(put("a key", "it\\n is \"so\""));
    assertThat(TxnScript.operation("put a it's")).isEqualTo(put("a", "it's"));
  }

  @Test
  void operationsAcceptTheOptionsOfTheirCommands() {
    assertThat(TxnScript.operation("put k v --lease=7b --prev-kv"))
        .isEqualTo(put("k", "v").lease(123).previous(true));
    assertThat(TxnScript.operation("get k --prefix --limit 3 --order DESCEND --sort-by=modify"))
        .isEqualTo(
            Query.of(KeyRange.prefix(bytes("k"))).limit(3).sorted(Query.Sort.MOD_REVISION, true));
    assertThat(TxnScript.operation("del a b --prev-kv"))
        .isEqualTo(Delete.of(KeyRange.between(bytes("a"), bytes("b"))).previous(true));
  }

  @Test
  void atSignDoesNotReadAFile() throws IOException {
    var file = directory.resolve("alice");
    Files.writeString(file, "secret");
    assertThat(TxnScript.operation("put user @" + file)).isEqualTo(put("user", "@" + file));
  }

  @Test
  void quotedTextMayBeLong() {
    var text = "x\\n\\\"y".repeat(20_000);
    var meant = "x\n\"y".repeat(20_000);
    assertThat(TxnScript.operation("put k \"%s\"".formatted(text))).isEqualTo(put("k", meant));
    assertThat(TxnScript.comparison("value(\"%s\") = \"%s\"".formatted(text, text)))
        .isEqualTo(new Comparison.OfValue(bytes(meant), Comparison.Relation.EQUAL, bytes(meant)));
    assertThatThrownBy(() -> TxnScript.operation("put k \"" + text))
        .isInstanceOf(UsageException.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "value(k) = \"1\"",
        "value(\"k\") == \"1\"",
        "value(\"k\") =",
        "size(\"k\") = \"1\"",
        "mod(\"k\") = \"many\"",
        "lease(\"k\") = \"xyz\"",
        "value(\"\\q\") = \"1\""
      })
  void invalidComparisonIsRefused(String text) {
    assertThatThrownBy(() -> TxnScript.comparison(text)).isInstanceOf(UsageException.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "watch k",
        "put k",
        "put k v w",
        "put k \"v",
        "put k v --lease zz",
        "get k --limit many",
        "get k --endpoints x",
        "get a b --prefix"
      })
  void invalidOperationIsRefused(String text) {
    assertThatThrownBy(() -> TxnScript.operation(text)).isInstanceOf(UsageException.class);
  }

  @Test
  void errorNamesItsLine() {
    assertThatThrownBy(() -> read("mod(\"k\") = \"0\"\n\nput k 1\nptu k 2\n"))
        .hasMessageContaining("line 4: unknown operation \"ptu\"")
        .hasMessageContaining("put KEY VALUE");
  }

  @Test
  void textAfterTheThirdPartIsRefused() {
    assertThatThrownBy(
            () -> read("version(\"job\") = \"0\"\n\n\nput job started\n\n\nput job-refused yes\n"))
        .isInstanceOf(UsageException.class)
        .hasMessageStartingWith("line 7: unexpected \"put job-refused yes\" after the third part");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void byteOrderMarkIsIgnored(String charset) throws IOException {
    var script = "\ufeffversion(\"käse\") = \"0\"\r\n\r\nput käse brie\r\n\r\n";
    assertThat(read(script.getBytes(Charset.forName(charset))))
        .isEqualTo(
            new Transaction(
                List.of(
                    new Comparison.OfNumber(
                        bytes("käse"), Comparison.Field.VERSION, Comparison.Relation.EQUAL, 0)),
                List.of(put("käse", "brie")),
                List.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void allLineEndingsAreAccepted(String end) throws IOException {
    assertThat(read("version(\"k\") = \"0\"\n\nput k 1\nput l 2\n\n\n".replace("\n", end)).then())
        .containsExactly(put("k", "1"), put("l", "2"));
  }

  @Test
  void scriptMustBeUtf8() {
    var script = "version(\"job\") = \"0\"\n\nput job müller\n";
    assertThatThrownBy(() -> read(script.getBytes(StandardCharsets.ISO_8859_1)))
        .isInstanceOf(UsageException.class)
        .hasMessage("the script is not valid text: save it as UTF-8");
  }

  @ParameterizedTest
  @CsvSource({
    "\\u00f6, ö",
    "\\ud83d\\ude00, 😀",
    "\\U0001F600, 😀",
    "\\xc3\\xb6, ö",
    "\\303\\266, ö",
    "\\x41\\101\\/\\\", AA/\"",
    "\\\\u00f6, \\u00f6",
  })
  void escapesAreThoseOfGoAndJson(String text, String meant) {
    assertThat(TxnScript.operation("put k \"%s\"".formatted(text))).isEqualTo(put("k", meant));
  }

  @Test
  void escapesCanEncodeAnyByte() {
    assertThat(TxnScript.operation("put k \"\\xff\\x00\""))
        .isEqualTo(Put.of(bytes("k"), ByteSequence.of(new byte[] {-1, 0})));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\\ud83d", "\\ude00", "\\u12", "\\xg1", "\\UFFFFFFFF", "\\q"})
  void unknownEscapeIsRefused(String text) {
    assertThatThrownBy(() -> TxnScript.operation("put k \"%s\"".formatted(text)))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("unknown escape");
  }
}
