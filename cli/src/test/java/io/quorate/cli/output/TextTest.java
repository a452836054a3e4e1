package io.quorate.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.data.LeaseId;
import io.quorate.client.ByteSequence;
import io.quorate.client.KeyValue;
import java.util.List;
import org.junit.jupiter.api.Test;

class TextTest {
  private static final ByteSequence BINARY = ByteSequence.of(new byte[] {(byte) 0xff, 0, 1});

  @Test
  void binaryValuesAreShownInBase64() {
    assertThat(Text.plain(ByteSequence.of("grüße 𝒏\n"))).isEqualTo("grüße 𝒏\n");
    assertThat(Text.plain(ByteSequence.EMPTY)).isEmpty();
    assertThat(Text.plain(BINARY)).isEqualTo("base64:/wAB");
  }

  @Test
  void cellsAreEscapedToOneLine() {
    assertThat(Text.cell(ByteSequence.of("a\tb\r\nc\u001b[2J"))).isEqualTo("a\\tb\\r\\nc\\x1b[2J");
  }

  @Test
  void jsonUsesOtherNamesForBinaryFields() {
    assertThat(Json.of(new KeyValue(BINARY, ByteSequence.of("<\"é\">"), 2, 3, 1, 0xabcL)))
        .hasToString(
            "{\"keyBase64\":\"/wAB\",\"value\":\"<\\\"é\\\">\",\"createRevision\":2,"
                + "\"modRevision\":3,\"version\":1,\"lease\":\"abc\"}");
  }

  @Test
  void idsAreUnsigned() {
    assertThat(Text.id(-1)).isEqualTo("ffffffffffffffff");
    assertThat(LeaseId.parse("ffffffffffffffff")).isEqualTo(-1);
  }

  @Test
  void keyCannotReverseOrBreakItsRow() {
    var key = new String(new int[] {'a', 0x202e, 0x2028, 0x2066, 'b'}, 0, 5);

    assertThat(Text.cell(ByteSequence.of(key)))
        .isEqualTo(String.join("\\", "a", "u202e", "u2028", "u2066b"));
  }

  @Test
  void printedCellLeadsBackToItsBytes() {
    for (var bytes :
        List.of(
            ByteSequence.of(new byte[] {-1, 0}),
            ByteSequence.of("a\n\t\0$1\u202e"),
            ByteSequence.of("C:\\dir"))) {
      assertThat(Text.ofCell(Text.cell(bytes))).contains(bytes);
    }
    assertThat(Text.ofCell("base64:dGV4dA==")).as("text is printed as it is").isEmpty();
    assertThat(Text.ofCell("base64:!")).isEmpty();
  }
}
