package io.quorate.store.etcd.request;

import io.quorate.base.Bytes;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A write of a transaction that adds to the number under a key. Numbers are stored as decimal
/// text.
///
/// In a request, an addition is a put with `ignore_value` whose value is a number. Earlier versions
/// refuse such a put, so none of them can commit a transaction without its additions.
public record Addition(Bytes key, long amount) {
  /// The maximum length of a number's text, which may have a sign and leading zeros.
  private static final int MAX_LENGTH = 64;

  /// Allows only ASCII digits, because the other digits that Java accepts depend on its version.
  private static final Pattern NUMBER = Pattern.compile("[+-]?[0-9]+");

  /// Returns the addition that an operation stands for; null if it is none.
  public static @Nullable Addition of(Request.Op op) {
    if (op instanceof Request.Put put && put.ignoreValue()) {
      var amount = parse(put.value());
      return amount.isPresent() ? new Addition(put.key(), amount.getAsLong()) : null;
    }
    return null;
  }

  /// Returns the 64-bit integer in a value; empty if the value holds none.
  public static OptionalLong parse(Bytes value) {
    if (value.length() > MAX_LENGTH || !NUMBER.matcher(value.toUtf8()).matches()) {
      return OptionalLong.empty();
    }
    try {
      return OptionalLong.of(Long.parseLong(value.toUtf8()));
    } catch (NumberFormatException e) {
      return OptionalLong.empty();
    }
  }
}
