package io.quorate.store.storage.mvcc;

import io.quorate.base.Codec;
import io.quorate.base.WireWriter;

/// The count and total sizes of some versions, or the difference between two such totals.
///
/// @param count the number of the versions
/// @param countedBytes the sum of [Version#countedBytes]
/// @param listedBytes the length of their changes in a snapshot file. Each has its revision, its
///   position and its size as varints, and the encoded `mvccpb.KeyValue`
public record VersionSum(long count, long countedBytes, long listedBytes) {
  public static final VersionSum NONE = new VersionSum(0, 0, 0);

  static final Codec<VersionSum> CODEC =
      Codec.of(
          (sum, out) -> {
            out.varint(sum.count);
            out.varint(sum.countedBytes);
            out.varint(sum.listedBytes);
          },
          in -> new VersionSum(in.count(), in.count(), in.count()));

  public static VersionSum of(Version version) {
    return new VersionSum(
        1, version.countedBytes(), listedBytes(version.mod(), version.sub(), version.size()));
  }

  /// The length of one change in a snapshot file.
  public static long listedBytes(long mod, int sub, int size) {
    return (long) size
        + WireWriter.varintLength(mod)
        + WireWriter.varintLength(sub)
        + WireWriter.varintLength(size);
  }

  public VersionSum plus(VersionSum other) {
    return new VersionSum(
        count + other.count, countedBytes + other.countedBytes, listedBytes + other.listedBytes);
  }

  public VersionSum minus(VersionSum other) {
    return plus(other.negated());
  }

  public VersionSum negated() {
    return new VersionSum(-count, -countedBytes, -listedBytes);
  }
}
