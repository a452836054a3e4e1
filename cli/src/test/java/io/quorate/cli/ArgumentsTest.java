package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.options.TypedText;
import io.quorate.client.ByteSequence;
import io.quorate.server.config.UsageException;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ArgumentsTest {
  private static final byte[] LATIN = "köse".getBytes(StandardCharsets.ISO_8859_1);

  private static byte[] commandLine(byte[]... words) {
    var all = new ByteArrayOutputStream();
    for (var word : words) {
      all.writeBytes(word);
      all.write(0);
    }
    return all.toByteArray();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /// A command line as the JVM decodes it in the locale C, where the non-ASCII bytes of a UTF-8 and
  /// of a Latin-1 argument are lost.
  private static final String[] LOST = {"put", "k\ufffd\ufffdse", "k\ufffdse"};

  @Test
  void argumentsKeepTheirBytesInAnyLocale() {
    var typed =
        Arguments.asTyped(LOST, commandLine(utf8("java"), utf8("put"), utf8("käse"), LATIN));
    assertThat(typed[0]).isEqualTo("put");
    assertThat(TypedText.bytes(typed[1])).isEqualTo(ByteSequence.of("käse"));
    assertThat(TypedText.bytes(typed[2])).isEqualTo(ByteSequence.of(LATIN));
  }

  /// Keys that an older version garbled can still be typed.
  @Test
  void typedReplacementCharacterIsKept() {
    String[] decoded = {"k\ufffdse"};
    assertThat(Arguments.asTyped(decoded, commandLine(utf8("k\ufffdse")))).isEqualTo(decoded);
  }

  @Test
  void argumentsThatTheJvmCannotDecodeAreRefused() {
    assertThatThrownBy(() -> Arguments.asTyped(LOST, commandLine(utf8("java"), utf8("@file"))))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("LC_ALL=C.UTF-8");
    assertThatThrownBy(
            () -> Arguments.asTyped(LOST, commandLine(utf8("a"), utf8("b"), utf8("c"), utf8("d"))))
        .isInstanceOf(UsageException.class);
  }
}
