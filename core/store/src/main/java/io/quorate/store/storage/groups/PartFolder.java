package io.quorate.store.storage.groups;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Folder;
import java.util.HexFormat;
import java.util.List;

/// The files of one group's directory in a shared folder. Their names begin with the prefix of the
/// directory's keys, in hexadecimal.
final class PartFolder implements Folder {
  private final Folder shared;
  private final String start;
  private final Runnable beforeCreation;

  /// Creates the view of one directory's files in the shared folder.
  ///
  /// @param beforeCreation runs before a file is created
  PartFolder(Folder shared, Bytes prefix, Runnable beforeCreation) {
    this.beforeCreation = beforeCreation;
    this.shared = shared;
    this.start = hex(prefix) + "-";
  }

  /// Returns the names of the files in the shared folder whose key prefixes lie from `from`
  /// (inclusive) to `to` (exclusive).
  static List<String> between(Folder shared, Bytes from, Bytes to) {
    return shared.list().stream()
        .filter(name -> name.compareTo(hex(from)) >= 0 && name.compareTo(hex(to)) < 0)
        .toList();
  }

  private static String hex(Bytes bytes) {
    return HexFormat.of().formatHex(bytes.toArray());
  }

  @Override
  public List<String> list() {
    return shared.list().stream()
        .filter(name -> name.startsWith(start))
        .map(name -> name.substring(start.length()))
        .toList();
  }

  @Override
  public String pathOf(String name) {
    return shared.pathOf(start + name);
  }

  @Override
  public long length(String name) {
    return shared.length(start + name);
  }

  @Override
  public void append(String name, long position, Bytes bytes) {
    if (position == 0) {
      beforeCreation.run();
    }
    shared.append(start + name, position, bytes);
  }

  @Override
  public Bytes read(String name, long position, int count) {
    return shared.read(start + name, position, count);
  }

  @Override
  public List<Bytes> readAll(List<Extent> extents) {
    return shared.readAll(
        extents.stream()
            .map(each ->
                new Extent(start + each.name(), each.position(), each.headLength(), each.body()))
            .toList());
  }

  @Override
  public void delete(String name) {
    shared.delete(start + name);
  }
}
