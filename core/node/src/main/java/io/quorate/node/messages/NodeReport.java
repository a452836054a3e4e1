package io.quorate.node.messages;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a node says about its replicas.
///
/// @param currentGroups the groups whose replica follows its leader
/// @param receivedBytes the bytes of images that it has received since its start
/// @param storedBytes the size of its data, an estimate
/// @param space null only in [#NONE], which is never sent
/// @param isStopping whether it has announced its stop
/// @param missingLinks the members to which it cannot send
public record NodeReport(
    long currentGroups,
    long receivedBytes,
    long storedBytes,
    @Nullable Space space,
    boolean isStopping,
    List<Long> missingLinks) {
  /// A placeholder for the report of a node that is up, but cannot be asked.
  public static final NodeReport NONE = new NodeReport(0, 0, 0, null, false, List.of());

  private static final Codec<List<Long>> NODES =
      Codec.<Long>of((node, out) -> out.u64(node), WireReader::u64).list(Long.BYTES);

  /// A node's disk, in bytes.
  ///
  /// @param room see [io.quorate.replica.ports.DiskRoom#roomBytes]
  /// @param sizes the sizes of its replicas, by group
  /// @param shortages see [io.quorate.replica.catchup.ImageLimits#shortages]
  public record Space(
      long total,
      long free,
      long room,
      SortedMap<Integer, Long> sizes,
      SortedMap<Integer, Long> shortages) {
    public Space {
      sizes = Collections.unmodifiableSortedMap(sizes);
      shortages = Collections.unmodifiableSortedMap(shortages);
    }
  }

  static final Codec<NodeReport> CODEC = Codec.of(NodeReport::write, NodeReport::read);

  private void write(WireWriter out) {
    out.varint(currentGroups);
    out.varint(receivedBytes);
    out.varint(storedBytes);
    var disk = requireNonNull(space);
    out.varint(disk.total);
    out.varint(disk.free);
    out.varint(disk.room);
    write(disk.sizes, out);
    write(disk.shortages, out);
    out.bool(isStopping);
    NODES.write(missingLinks, out);
  }

  static void write(SortedMap<Integer, Long> bytes, WireWriter out) {
    out.varint(bytes.size());
    bytes.forEach((group, size) -> {
      out.varint(group);
      out.varint(size);
    });
  }

  private static NodeReport read(WireReader in) throws MalformedException {
    return new NodeReport(
        in.count(),
        in.count(),
        in.count(),
        new Space(in.count(), in.count(), in.count(), readBytes(in), readBytes(in)),
        in.bool(),
        NODES.read(in));
  }

  static SortedMap<Integer, Long> readBytes(WireReader in) throws MalformedException {
    var bytes = new TreeMap<Integer, Long>();
    for (int left = in.size(2); left > 0; left--) {
      bytes.put((int) in.count(), in.count());
    }
    return bytes;
  }
}
