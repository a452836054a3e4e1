package io.quorate.store.state.snapshot;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/// The format of a snapshot file, which etcd's clients can save as well (etcd-M13, M14):
///
/// 1. magic number and format version, 4 bytes each
/// 2. parts, each with its length in 4 bytes: first a [Head], then the pieces of an image
///    ([ImageFormat])
/// 3. 4 zero bytes, and more up to a multiple of 512 bytes
/// 4. SHA-256 of everything before, 32 bytes
public final class SnapshotFormat {
  public static final int MAGIC = 0x51_53_4e_50;
  public static final int VERSION = 1;

  /// The maximum length of a part of a snapshot file. It leaves room for the largest possible
  /// value.
  public static final int MAX_PART = 1 << 30;

  public static final int BLOCK = 512;
  public static final int TRAILER = 32;

  /// Describes a snapshot.
  ///
  /// @param cluster id of the cluster in which it was taken
  /// @param newest the newest revision
  /// @param compacted the compacted revision; -1 if nothing was compacted
  /// @param protection the access control that protected the group. It is recorded from
  ///   [FeatureLevel#REVISION_FLOOR] on
  public record Head(long cluster, long newest, long compacted, Protection protection) {
    /// The [Protection] values. The index of each is its code in a snapshot file.
    private static final List<Protection> PROTECTIONS =
        List.of(Protection.NONE, Protection.LOGIN, Protection.CERTIFICATE);

    public Head(long cluster, long newest, long compacted) {
      this(cluster, newest, compacted, Protection.NONE);
    }

    public Head(long cluster, Protection protection, ImageFormat.Head image) {
      this(
          cluster,
          image.revisions().newest(),
          image.revisions().compacted(),
          FeatureLevel.REVISION_FLOOR.isReachedAt(image.featureLevel())
              ? protection
              : Protection.NONE);
    }

    public static final Codec<Head> CODEC =
        Codec.of(
            (head, out) -> {
              out.u64(head.cluster);
              out.varint(head.newest);
              out.varint(head.compacted);
              if (head.protection != Protection.NONE) {
                out.u8(PROTECTIONS.indexOf(head.protection));
              }
            },
            in -> new Head(in.u64(), in.count(), in.varint(), readProtection(in)));

    private static Protection readProtection(WireReader in) throws MalformedException {
      int code = in.remaining() > 0 ? in.u8() : 0;
      if (code >= PROTECTIONS.size()) {
        throw new MalformedException("its head names the unknown protection " + code);
      }
      return PROTECTIONS.get(code);
    }
  }

  private SnapshotFormat() {}

  /// The start of a file, up to the first piece.
  static Bytes beginning(Head head) {
    var out = new WireWriter();
    out.u32(MAGIC);
    out.u32(VERSION);
    var encoded = Head.CODEC.encode(head);
    out.u32(encoded.length());
    out.raw(encoded);
    return out.toBytes();
  }

  /// Reads the head from the first bytes of a file.
  public static Head headOf(Bytes beginning) throws MalformedException {
    var in = new WireReader(beginning);
    SnapshotReader.checkBeginning(in.u32(), in.u32());
    return Head.CODEC.decode(in.raw(in.u32()));
  }

  /// Returns the zero bytes that follow the last part: the end marker and the padding.
  ///
  /// @param before the length of the file before these bytes
  static Bytes end(long before) {
    long rest = (before + 4) % BLOCK;
    return Bytes.of(new byte[4 + (int) (rest == 0 ? 0 : BLOCK - rest)]);
  }

  public static MessageDigest digest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
