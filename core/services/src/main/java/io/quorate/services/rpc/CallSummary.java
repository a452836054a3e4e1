package io.quorate.services.rpc;

import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What the log says about a slow call. A summary never contains a stored value, a password or a
/// token.
///
/// @param users the names of the caller; empty if none is known
/// @param address the caller's address; empty if it is unknown
/// @param error null if the call has succeeded
public record CallSummary(
    String method,
    List<String> users,
    String address,
    List<String> groups,
    List<KeyRange> keys,
    long requestBytes,
    long responseBytes,
    @Nullable RpcError error) {
  private static final int MAX_LISTED = 3;

  /// Describes the call in one short line, whatever the client has sent. The text of an error is
  /// left out, because it may quote the request.
  String describe() {
    var parts = new StringJoiner(", ");
    list(users, user -> "user " + quote(Bytes.utf8(user)), parts);
    if (!address.isEmpty()) {
      parts.add("address " + address);
    }
    list(groups, group -> "group " + quote(Bytes.utf8(group)), parts);
    list(keys, CallSummary::describe, parts);
    parts.add("request %s bytes".formatted(requestBytes));
    parts.add(
        error == null
            ? "response %s bytes".formatted(responseBytes)
            : "error " + (error.reason() == null ? error.code().name() : error.reason().name()));
    return parts.toString();
  }

  private static String describe(KeyRange range) {
    var from = quote(range.from());
    var to = range.to();
    if (range.isSingle()) {
      return "key " + from;
    } else if (to == null) {
      return "keys from " + from;
    }
    return Objects.equals(to, range.from().endOfPrefix())
        ? "prefix " + from
        : "keys from %s to %s".formatted(from, quote(to));
  }

  private static <T> void list(List<T> all, Function<T, String> text, StringJoiner parts) {
    var items = all.stream().distinct().toList();
    if (!items.isEmpty()) {
      var first = items.stream().limit(MAX_LISTED).map(text).collect(Collectors.joining(", "));
      int more = items.size() - MAX_LISTED;
      parts.add(more > 0 ? "%s and %s more".formatted(first, more) : first);
    }
  }

  private static String quote(Bytes text) {
    return '"' + text.toString().replace("\"", "\\x22") + '"';
  }
}
