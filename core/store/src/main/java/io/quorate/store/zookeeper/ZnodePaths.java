package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.List;

/// The paths of znodes, in UTF-8.
public final class ZnodePaths {
  public static final Bytes ROOT = Bytes.utf8("/");

  private static final Bytes DOT = Bytes.utf8(".");
  private static final Bytes TWO_DOTS = Bytes.utf8("..");

  private ZnodePaths() {}

  /// Whether a znode can have this path, by ZooKeeper's rules.
  public static boolean isValid(Bytes path) {
    if (!path.startsWith(ROOT)) {
      return false;
    }
    boolean isAscii = true;
    int nameStart = 1;
    for (int i = 1; i < path.length(); i++) {
      byte next = path.at(i);
      if (next < 0) {
        isAscii = false;
      } else if (!isAllowed(next) || (next == '/' && !isName(path, nameStart, i))) {
        return false;
      }
      nameStart = next == '/' ? i + 1 : nameStart;
    }
    // Invalid UTF-8 is decoded as U+FFFD, which is not allowed in a path.
    return (path.length() == 1 || isName(path, nameStart, path.length()))
        && (isAscii || path.toUtf8().chars().allMatch(ZnodePaths::isAllowed));
  }

  private static boolean isName(Bytes path, int from, int to) {
    if (to - from > 2) {
      return true;
    }
    var name = path.slice(from, to - from);
    return !name.isEmpty() && !name.equals(DOT) && !name.equals(TWO_DOTS);
  }

  private static boolean isAllowed(int character) {
    return (character > 0x1f && character < 0x7f)
        || (character > 0x9f && character < 0xd800)
        || (character > 0xf8ff && character < 0xfff0);
  }

  /// Whether ZooKeeper would look for the parent of this path at all. It does if the path has a
  /// slash and no zero byte.
  static boolean namesParent(Bytes path) {
    return !hasZeroByte(path) && lastSlash(path) >= 0;
  }

  static boolean hasZeroByte(Bytes path) {
    for (int i = 0; i < path.length(); i++) {
      if (path.at(i) == 0) {
        return true;
      }
    }
    return false;
  }

  /// Returns the parent of a path. The root is its own parent, and also the parent of a path
  /// without a slash.
  public static Bytes parent(Bytes path) {
    int slash = lastSlash(path);
    return slash <= 0 ? ROOT : path.slice(0, slash);
  }

  /// The znodes above a path, from its parent to the root.
  public static List<Bytes> ancestors(Bytes path) {
    var all = new ArrayList<Bytes>();
    for (var below = path; !below.equals(ROOT); below = all.getLast()) {
      all.add(parent(below));
    }
    return all;
  }

  /// Returns the position of the last slash in a path; -1 if there is none.
  static int lastSlash(Bytes path) {
    int at = path.length() - 1;
    while (at >= 0 && path.at(at) != '/') {
      at--;
    }
    return at;
  }
}
