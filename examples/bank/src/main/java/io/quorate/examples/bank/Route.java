package io.quorate.examples.bank;

import static java.nio.charset.StandardCharsets.UTF_8;
/// Maps each key of a branch to its group. During a move, the keys up to `lastMoved` are in the
/// group `to`, and the others in the group `from`. Otherwise both groups are the same.

import java.util.Arrays;
import java.util.List;

record Route(String from, String to, String lastMoved) {
  static Route allIn(String group) {
    return new Route(group, group, "");
  }

  /// The groups that have keys of the branch, in the order of these keys.
  List<String> groups() {
    return from.equals(to) ? List.of(to) : List.of(to, from);
  }

  String groupOf(String key) {
    // The store orders keys by their bytes, which differs from the order of Java's strings.
    return Arrays.compareUnsigned(key.getBytes(UTF_8), lastMoved.getBytes(UTF_8)) <= 0 ? to : from;
  }

  String encode() {
    return from + " " + to + " " + lastMoved;
  }

  static Route decode(String stored) {
    var parts = stored.split(" ", 3);
    return new Route(parts[0], parts[1], parts[2]);
  }
}
