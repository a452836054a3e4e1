package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.HexFormat;
import java.util.List;

/// The keys of a tree.
///
/// | key | value |
/// | --- | --- |
/// | `quorate/zookeeper` | marks the tree |
/// | `/a/b` | the data of a znode |
/// | `stat/a//b`, and `stat` for the root | its [Znode] |
/// | `session/ID`, with 16 hexadecimal digits | a [TreeSession] |
/// | `sweep/a/b` | marks a container, or a znode with a TTL |
///
/// No path has two slashes in a row. So the children of `/a` are the keys with the prefix
/// `stat/a//`, and its descendants those with `stat/a/`.
public final class TreeKeys {

  /// The data keys of all znodes.
  static final KeyRange DATA = withPrefix(ZnodePaths.ROOT);

  static final KeyRange SESSIONS = withPrefix(Bytes.utf8("session/"));

  private static final Bytes STAT = Bytes.utf8("stat");
  private static final Bytes SWEEP = Bytes.utf8("sweep");

  /// The prefixes (heads) that precede the path in the keys of a znode: one each for its data key,
  /// its stat key and its sweep key.
  public static final List<Bytes> HEADS = List.of(Bytes.EMPTY, STAT, SWEEP);

  private TreeKeys() {}

  /// Returns the path or prefix under which the size of a key is counted. A znode's stat key is
  /// counted under its parent's prefix, such as `/a/`, because it does not sort next to the other
  /// keys of its znode.
  ///
  /// @param rest a key without the leading bytes that mark its kind: see [#HEADS]
  public static Bytes countedFor(Bytes rest) {
    int slash = ZnodePaths.lastSlash(rest);
    return slash > 0 && rest.at(slash - 1) == '/' ? rest.slice(0, slash) : rest;
  }

  /// Returns the stat key of a path. Different paths are guaranteed to have different keys only if
  /// the paths are valid.
  public static Bytes stat(Bytes path) {
    int slash = ZnodePaths.lastSlash(path);
    if (slash < 0 || path.equals(ZnodePaths.ROOT)) {
      return STAT;
    }
    var key = new WireWriter(STAT.length() + path.length() + 1);
    key.raw(STAT);
    key.raw(path.slice(0, slash + 1));
    key.raw(path.from(slash));
    return Bytes.of(key.array());
  }

  /// Returns the range of the stat keys of a znode's children. Each of these keys is the start of
  /// the range, followed by the child's name.
  static KeyRange children(Bytes path) {
    return withPrefix(descendants(path).from().concat(ZnodePaths.ROOT));
  }

  /// The stat keys of all znodes below a path.
  static KeyRange descendants(Bytes path) {
    var prefix = STAT.concat(path);
    return withPrefix(path.equals(ZnodePaths.ROOT) ? prefix : prefix.concat(ZnodePaths.ROOT));
  }

  public static Bytes session(long id) {
    return Bytes.utf8("session/" + HexFormat.of().toHexDigits(id));
  }

  public static Bytes sweep(Bytes path) {
    return SWEEP.concat(path);
  }

  /// Returns the range of the sweep keys (which mark containers and znodes with a TTL), starting at
  /// the key of `path`.
  static KeyRange sweepFrom(Bytes path) {
    return new KeyRange(sweep(path), sweep(ZnodePaths.ROOT).endOfPrefix(), false);
  }

  static Bytes pathOfSweep(Bytes key) {
    return key.from(SWEEP.length());
  }

  private static KeyRange withPrefix(Bytes prefix) {
    return new KeyRange(prefix, prefix.endOfPrefix(), false);
  }
}
