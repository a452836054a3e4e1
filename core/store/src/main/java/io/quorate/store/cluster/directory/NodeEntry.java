package io.quorate.store.cluster.directory;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import java.util.List;

/// A node in the cluster's directory: its identity and addresses. Which nodes vote is not defined
/// here but by the era.
///
/// @param disk the id of the node's data directory, 16 bytes, or [#NO_DISK]
/// @param name its configured name; empty until the node has published it
/// @param clientUrls where clients reach it, each perhaps with a group as its path; empty until the
///   node has published them
/// @param version its software version; empty until the node has published it
/// @param understands the highest feature level that it supports
public record NodeEntry(
    long id,
    Bytes disk,
    String name,
    List<String> peerUrls,
    List<String> clientUrls,
    String version,
    long understands) {
  public static final int DISK_LENGTH = 16;

  /// The placeholder for the disk id of a node whose data directory is not known.
  public static final Bytes NO_DISK = Bytes.of(new byte[DISK_LENGTH]);

  public NodeEntry {
    if (disk.length() != DISK_LENGTH) {
      throw new IllegalArgumentException(
          "a disk id must have %s bytes, not %s".formatted(DISK_LENGTH, disk.length()));
    }
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }

  /// The client URLs that name no group.
  public List<String> ordinaryUrls() {
    return urlsOf("");
  }

  /// Returns the client URLs whose path names the given group, with that path removed.
  public List<String> urlsOf(String group) {
    return clientUrls.stream()
        .filter(url -> groupOf(url).equals(group))
        .map(url -> group.isEmpty() ? url : url.substring(0, url.lastIndexOf('/')))
        .toList();
  }

  /// The group that a URL's path names; empty if there is none. The URL of a Unix socket names no
  /// group, because its path is the socket's file.
  private static String groupOf(String url) {
    int slash = url.lastIndexOf('/');
    return url.startsWith("http") && slash > "https:/".length() ? url.substring(slash + 1) : "";
  }

  public boolean hasDisk() {
    return !disk.equals(NO_DISK);
  }

  public NodeEntry withDisk(Bytes bound) {
    return new NodeEntry(id, bound, name, peerUrls, clientUrls, version, understands);
  }

  public NodeEntry withPeerUrls(List<String> urls) {
    return new NodeEntry(id, disk, name, urls, clientUrls, version, understands);
  }

  public static final Codec<NodeEntry> CODEC =
      Codec.of(
          (entry, out) -> {
            out.u64(entry.id);
            out.raw(entry.disk);
            out.string(entry.name);
            out.strings(entry.peerUrls);
            out.strings(entry.clientUrls);
            out.string(entry.version);
            out.varint(entry.understands);
          },
          in ->
              new NodeEntry(
                  in.u64(),
                  in.raw(DISK_LENGTH),
                  in.string(),
                  in.strings(),
                  in.strings(),
                  in.string(),
                  in.count()));

  /// The codec of a list of nodes, which is the request of [DirectoryCommands#CREATE].
  public static final Codec<List<NodeEntry>> LIST_CODEC = CODEC.list(1);
}
