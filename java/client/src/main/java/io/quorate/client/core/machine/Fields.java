package io.quorate.client.core.machine;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.Map;

/// The text format for the values of a machine's [Head] and of its copies' keys. It is text so that
/// operators can read it. Each line has a name, a space and a value.
final class Fields {
  private final Map<String, String> values = new LinkedHashMap<>();

  static Fields of(ByteString text) {
    var fields = new Fields();
    text.toStringUtf8()
        .lines()
        .map(line -> line.split(" ", 2))
        .filter(words -> words.length == 2)
        .forEach(words -> fields.with(words[0], words[1]));
    return fields;
  }

  Fields with(String name, Object value) {
    values.put(name, value.toString());
    return this;
  }

  /// Returns the value of the line with the given name, or an empty string if there is no such
  /// line.
  String text(String name) {
    return values.getOrDefault(name, "");
  }

  /// Parses the value of the line with the given name as a `long`.
  ///
  /// @throws NumberFormatException if the line is missing, or has no number
  long number(String name) {
    return Long.parseLong(text(name));
  }

  /// Parses the value of a line as an `int`.
  int count(String name) {
    return Integer.parseInt(text(name));
  }

  ByteString encode() {
    var text = new StringBuilder();
    values.forEach((name, value) -> text.append(name).append(' ').append(value).append('\n'));
    return ByteString.copyFromUtf8(text.toString());
  }
}
