package io.quorate.client;

import io.quorate.api.quorate.PrefixSize;
import io.quorate.api.quorate.PrefixesResponse;
import java.util.List;

/// The key prefixes that take the most space in a group, as one replica has measured it. Each list
/// begins with the largest prefix, and has prefixes of any depth, so one entry may contain another.
///
/// @param total all keys with the prefix that was asked for
/// @param byBytes the prefixes, ordered by the sum of live data and history
/// @param byKeys the prefixes, ordered by their number of keys. Only prefixes with several keys are
///   listed
/// @param isTree whether the prefixes are paths, and the keys are znodes
/// @param sizeInUse the size of the whole group, to which its quota applies
/// @param sizeOnDisk the size of the whole replica's files
public record PrefixSizes(
    Size total,
    List<Size> byBytes,
    List<Size> byKeys,
    boolean isTree,
    long sizeInUse,
    long sizeOnDisk) {

  /// The size of the keys with one prefix. Each version of a key counts with its key, its value and
  /// about 64 bytes, before compression.
  ///
  /// @param prefix ends with the separator, unless it is a whole key or the start of long keys
  /// @param oldVersions the superseded versions and deletes that no compaction has removed yet
  /// @param historyBytes the size of the old versions
  public record Size(
      ByteSequence prefix, long keys, long liveBytes, long oldVersions, long historyBytes) {
    private static Size of(PrefixSize size) {
      return new Size(
          Wire.bytes(size.getPrefix()),
          size.getKeys(),
          size.getLiveBytes(),
          size.getOldVersions(),
          size.getHistoryBytes());
    }
  }

  static PrefixSizes of(PrefixesResponse response) {
    return new PrefixSizes(
        Size.of(response.getTotal()),
        response.getByBytesList().stream().map(Size::of).toList(),
        response.getByKeysList().stream().map(Size::of).toList(),
        response.getIsTree(),
        response.getSizeInUse(),
        response.getSizeOnDisk());
  }
}
