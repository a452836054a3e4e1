package io.quorate.cli.data;

import io.quorate.cli.options.TypedText;
import io.quorate.cli.output.Terminal;
import io.quorate.client.ByteSequence;
import io.quorate.client.Comparison;
import io.quorate.client.Operation;
import io.quorate.client.Transaction;
import io.quorate.server.config.UsageException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/// Parses transactions in the syntax of `etcdctl txn`: comparisons such as `value("key") = "text"`,
/// and the operations put, get and del.
final class TxnScript {
  // This pattern for a quoted string uses possessive quantifiers, because backtracking would need a
  // stack frame per character.
  private static final String QUOTED = "\"(?:[^\"\\\\]++|\\\\.)*+\"";
  private static final Pattern COMPARISON =
      Pattern.compile(
          "\\s*(\\w+)\\s*\\(\\s*(%s)\\s*\\)\\s*(=|!=|<|>)\\s*(%s|[0-9a-fA-F]+)\\s*"
              .formatted(QUOTED, QUOTED));
  private static final Pattern WORD =
      Pattern.compile("%s|'[^']*'|[^\\s'\"][^\\s]*".formatted(QUOTED));

  private static final Pattern ESCAPE =
      Pattern.compile(
          "\\\\(?:(?<octal>[0-3]?[0-7]{1,2})|x(?<byte>\\p{XDigit}{2})"
              + "|u(?<high>[dD][89abAB]\\p{XDigit}{2})\\\\u(?<low>[dD][c-fC-F]\\p{XDigit}{2})"
              + "|u(?<short>\\p{XDigit}{4})|U(?<long>\\p{XDigit}{8})|(?<letter>.))",
          Pattern.DOTALL);

  /// The letters of the simple escapes. [#MEANT] has their characters at the same positions.
  private static final String ESCAPED = "abfnrtvs\\\"'/";

  private static final String MEANT = "\u0007\b\f\n\r\t\u000b \\\"'/";

  private TxnScript() {}

  /// Reads the three parts of a script, each ended by an empty line: comparisons, operations if
  /// they hold, operations if not. The input may end after any part.
  ///
  /// @param prompt receives the title of each part before it is read
  /// @throws UsageException with the number of an invalid line, or of text after the last part
  static Transaction read(InputStream in, Consumer<String> prompt) throws IOException {
    var lines = new Lines(in);
    prompt.accept("compares:");
    var when = lines.part(TxnScript::comparison);
    prompt.accept("success requests (get, put, del):");
    var then = lines.part(TxnScript::operation);
    prompt.accept("failure requests (get, put, del):");
    var otherwise = lines.part(TxnScript::operation);
    lines.requireEnd();
    return new Transaction(when, then, otherwise);
  }

  private static final class Lines {
    private final InputStream in;
    private final BufferedReader text;
    private int number;

    Lines(InputStream in) {
      this.in = in;
      this.text = Terminal.textOf(in);
    }

    /// Parses the lines up to the next empty one.
    <T> List<T> part(Function<String, T> form) throws IOException {
      var all = new ArrayList<T>();
      for (var line = next(); line != null && !line.isBlank(); line = next()) {
        try {
          all.add(form.apply(line));
        } catch (UsageException e) {
          throw new UsageException("line %s: %s".formatted(number, e.getMessage()));
        }
      }
      return all;
    }

    /// Fails if text follows the script's third part. It checks only the input that is already
    /// available, so that it does not block on a terminal or an open pipe.
    void requireEnd() throws IOException {
      while (text.ready() || in.available() > 0) {
        var line = next();
        if (line != null && !line.isBlank()) {
          throw new UsageException(
              "line %s: unexpected \"%s\" after the third part. An empty line ends a part: remove extra empty lines"
                  .formatted(number, line.strip()));
        }
      }
    }

    /// Returns the next line of the script, or null at the end of the input.
    private @Nullable String next() throws IOException {
      number++;
      try {
        return text.readLine();
      } catch (CharacterCodingException e) {
        throw new UsageException("the script is not valid text: save it as UTF-8");
      }
    }
  }

  static Comparison comparison(String text) {
    var parts = COMPARISON.matcher(text);
    if (!parts.matches()) {
      throw new UsageException(
          "\"%s\" is not a comparison: write value(\"KEY\") = \"TEXT\", or version, create, mod or lease"
                  .formatted(text.strip())
              + " with =, !=, < or > and a number");
    }
    var key = TypedText.bytes(unquoted(parts.group(2)));
    var relation =
        switch (parts.group(3)) {
          case "=" -> Comparison.Relation.EQUAL;
          case "!=" -> Comparison.Relation.NOT_EQUAL;
          case "<" -> Comparison.Relation.LESS;
          default -> Comparison.Relation.GREATER;
        };
    var operand = unquoted(parts.group(4));
    return switch (parts.group(1)) {
      case "val", "value" -> new Comparison.OfValue(key, relation, TypedText.bytes(operand));
      case "ver", "version" -> number(key, Comparison.Field.VERSION, relation, operand);
      case "c", "create" -> number(key, Comparison.Field.CREATE_REVISION, relation, operand);
      case "m", "mod" -> number(key, Comparison.Field.MOD_REVISION, relation, operand);
      case "lease" ->
          new Comparison.OfNumber(key, Comparison.Field.LEASE, relation, lease(operand));
      default ->
          throw new UsageException(
              "unknown field \"%s\": use value, version, create, mod or lease"
                  .formatted(parts.group(1)));
    };
  }

  private static Comparison number(
      ByteSequence key, Comparison.Field field, Comparison.Relation relation, String operand) {
    try {
      return new Comparison.OfNumber(key, field, relation, Long.parseLong(operand));
    } catch (NumberFormatException e) {
      throw new UsageException("\"%s\" is not a number".formatted(operand));
    }
  }

  private static long lease(String operand) {
    try {
      return LeaseId.parse(operand);
    } catch (CommandLine.TypeConversionException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }

  static Operation operation(String text) {
    var words = words(text);
    var name = words.isEmpty() ? "" : words.getFirst();
    var arguments = words.stream().skip(1).toArray(String[]::new);
    return switch (name) {
      case "put" -> parsed(new PutOptions(), arguments).operation();
      case "get" -> parsed(new GetOptions(), arguments).operation();
      case "del" -> parsed(new DelOptions(), arguments).operation();
      default ->
          throw new UsageException(
              "unknown operation \"%s\": use put KEY VALUE, get KEY or del KEY".formatted(name));
    };
  }

  private static <T> T parsed(T options, String[] arguments) {
    try {
      var parser = new CommandLine(options);
      parser.setCaseInsensitiveEnumValuesAllowed(true);
      parser.setExpandAtFiles(false);
      parser.parseArgs(arguments);
      return options;
    } catch (CommandLine.ParameterException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }

  /// Splits words like a shell. Escapes are decoded within double quotes, not within single quotes.
  static List<String> words(String text) {
    var words = new ArrayList<String>();
    var word = WORD.matcher(text);
    int end = 0;
    while (word.find()) {
      if (!text.substring(end, word.start()).isBlank()) {
        break;
      }
      words.add(unquoted(word.group()));
      end = word.end();
    }
    if (!text.substring(end).isBlank()) {
      throw new UsageException("missing closing quote in: " + text.strip());
    }
    return words;
  }

  private static String unquoted(String word) {
    if (word.startsWith("'")) {
      return word.substring(1, word.length() - 1);
    }
    return word.startsWith("\"") ? unescaped(word.substring(1, word.length() - 1)) : word;
  }

  private static String unescaped(String text) {
    var escape = ESCAPE.matcher(text);
    var plain = new StringBuilder();
    int end = 0;
    while (escape.find()) {
      plain.append(text, end, escape.start());
      end = escape.end();
      append(plain, escape);
    }
    return plain.append(text, end, text.length()).toString();
  }

  /// Decodes Go's escapes, as etcdctl does, and also JSON's `\/` and surrogate pairs, and Java's
  /// `\s` and short octal numbers.
  private static void append(StringBuilder plain, Matcher escape) {
    if (escape.group("octal") != null) {
      plain.append(TypedText.ofByte(Integer.parseInt(escape.group("octal"), 8)));
    } else if (escape.group("byte") != null) {
      plain.append(TypedText.ofByte(Integer.parseInt(escape.group("byte"), 16)));
    } else if (escape.group("high") != null) {
      plain.append((char) Integer.parseInt(escape.group("high"), 16));
      plain.append((char) Integer.parseInt(escape.group("low"), 16));
    } else if (escape.group("short") != null) {
      appendCodePoint(plain, escape, escape.group("short"));
    } else if (escape.group("long") != null) {
      appendCodePoint(plain, escape, escape.group("long"));
    } else {
      int known = ESCAPED.indexOf(escape.group("letter"));
      if (known < 0) {
        throw unknown(escape);
      }
      plain.append(MEANT.charAt(known));
    }
  }

  private static void appendCodePoint(StringBuilder plain, Matcher escape, String digits) {
    long codePoint = Long.parseLong(digits, 16);
    if (codePoint > Character.MAX_CODE_POINT
        || (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE)) {
      throw unknown(escape);
    }
    plain.appendCodePoint((int) codePoint);
  }

  private static UsageException unknown(Matcher escape) {
    return new UsageException(
        "unknown escape %s: use \\\\ \\\" \\n \\r \\t, \\u00f6 for a character, or \\x41 or \\101 for a byte"
            .formatted(escape.group()));
  }
}
