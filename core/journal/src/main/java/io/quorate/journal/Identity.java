package io.quorate.journal;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The owner of a data directory. Written when the directory is created. It changes only when an
/// empty node joins a running cluster.
///
/// @param disk the directory's own id
/// @param node the node that owns the data
/// @param cluster the cluster that the node belongs to
public record Identity(DiskId disk, long node, long cluster) {
  /// The name of the identity file. A data directory that contains this file is initialised.
  public static final String FILE = "identity";

  private static final String UNFINISHED = "identity.new";
  private static final int MAGIC = 0x5141_4944;
  private static final int VERSION = 1;

  /// The identity of the directory, or null if the directory is new or its creation was
  /// interrupted.
  ///
  /// @throws DamageException if the identity is unreadable or missing
  public static @Nullable Identity read(Disk disk) throws DamageException {
    List<String> files = disk.list("");
    if (!files.contains(FILE)) {
      if (!disk.list(Segments.DIRECTORY).isEmpty() && !files.contains(UNFINISHED)) {
        throw new DamageException(FILE, 0, "the file is missing, although there is a journal");
      }
      return null;
    }
    try (var file = disk.open(FILE)) {
      var bytes = new byte[(int) Math.min(file.length(), 1024)];
      file.read(0, bytes, 0, bytes.length);
      return decode(Bytes.of(bytes));
    } catch (MalformedException e) {
      throw new DamageException(FILE, 0, e.getMessage());
    }
  }

  /// Creates identity and empty journal in a new directory, durably.
  ///
  /// The identity file gets its final name last, so a directory with an identity once had a
  /// journal. If the journal is missing, the directory is damaged and must not start anew under the
  /// same disk id.
  public static Identity create(
      Disk disk, long node, long cluster, RandomGenerator random, Journal.Options options) {
    var identity = new Identity(DiskId.random(random), node, cluster);
    identity.writeUnfinished(disk);
    disk.forceDirectory("");
    for (var leftOver : disk.list(Segments.DIRECTORY)) {
      disk.delete(Segments.DIRECTORY + "/" + leftOver);
    }
    Segments.createFirst(disk, identity.disk.bytes(), options.segmentBytes());
    disk.rename(UNFINISHED, FILE);
    disk.forceDirectory("");
    return identity;
  }

  /// Gives the directory to another node or cluster, atomically and durably. Only allowed if its
  /// node has never taken part in a group.
  public Identity reassign(Disk files, long toNode, long toCluster) {
    var next = new Identity(disk, toNode, toCluster);
    next.writeUnfinished(files);
    files.rename(UNFINISHED, FILE);
    files.forceDirectory("");
    return next;
  }

  private void writeUnfinished(Disk files) {
    var bytes = encode();
    try (var file = files.open(UNFINISHED)) {
      file.write(0, bytes.array(), bytes.offset(), bytes.length());
      file.force();
    }
  }

  private Bytes encode() {
    var out = new WireWriter();
    out.u32(MAGIC);
    out.u32(VERSION);
    DiskId.CODEC.write(disk, out);
    out.u64(node);
    out.u64(cluster);
    out.u32(checksum(out.toBytes()));
    return out.toBytes();
  }

  private static Identity decode(Bytes bytes) throws MalformedException {
    var in = new WireReader(bytes);
    if (in.u32() != MAGIC) {
      throw new MalformedException("not an identity file of Quorate");
    }
    int version = in.u32();
    if (version != VERSION) {
      throw new FormatException(FILE, version, VERSION);
    }
    var identity = new Identity(DiskId.CODEC.read(in), in.u64(), in.u64());
    int covered = bytes.length() - in.remaining();
    if (in.u32() != checksum(bytes.slice(0, covered))) {
      throw new MalformedException("its checksum is wrong");
    }
    in.expectEnd();
    return identity;
  }

  private static int checksum(Bytes bytes) {
    var crc = new CRC32C();
    crc.update(bytes.array(), bytes.offset(), bytes.length());
    return (int) crc.getValue();
  }
}
