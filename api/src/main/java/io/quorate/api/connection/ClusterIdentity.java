package io.quorate.api.connection;

import com.google.protobuf.ByteString;
import io.quorate.api.ResponseHeader;
import java.util.Map;
import java.util.TreeMap;

/// Detects from the headers of responses that a different cluster is answering than before.
///
/// The cluster id is not enough, because the same token and URLs give the same cluster id and node
/// ids. So a header also names the disks of some members. Within one cluster, a node id has only
/// one disk. The headers of etcd name no disks.
public final class ClusterIdentity {
  public enum Match {
    SAME,

    /// The response header names only members that are not known yet, so it is unclear whether the
    /// same cluster answers. The known members may all have been replaced.
    UNCLEAR,

    /// The cluster was restored or founded again, with the same id.
    OTHER_DISKS,

    /// The data have been migrated: a group of Quorate now answers in place of the etcd that
    /// answered before, and continues its history.
    MOVED,

    OTHER_ID
  }

  /// The disk id of each member that the cluster's response headers have named.
  private final Map<Integer, Integer> disks = new TreeMap<>();

  private ByteString lastDisks = ByteString.EMPTY;

  /// The cluster id, or 0 until a node has answered.
  private long id;

  public long id() {
    return id;
  }

  public Match observe(ResponseHeader header) {
    long former = id;
    id = header.getClusterId() == 0 ? former : header.getClusterId();
    boolean isOtherId = former != 0 && former != id;
    if (!isOtherId && (header.getDisks().isEmpty() || header.getDisks().equals(lastDisks))) {
      return Match.SAME;
    }
    lastDisks = header.getDisks();
    var named = decode(lastDisks);
    var ifOtherId = header.getFormerClusterId() == former ? Match.MOVED : Match.OTHER_ID;
    var verdict = isOtherId ? ifOtherId : compare(named);
    if (verdict == Match.OTHER_ID || verdict == Match.OTHER_DISKS) {
      disks.clear();
    }
    named.forEach(disks::putIfAbsent);
    return verdict;
  }

  /// Compares the members' disks that a header names with the known ones. One equal disk is enough
  /// for a match. Not all need be equal, because a node that has just joined may still know a
  /// member by a disk that was wiped since.
  private Match compare(Map<Integer, Integer> named) {
    if (disks.isEmpty() || named.entrySet().stream().anyMatch(disks.entrySet()::contains)) {
      return Match.SAME;
    }
    return named.keySet().stream().anyMatch(disks::containsKey) ? Match.OTHER_DISKS : Match.UNCLEAR;
  }

  private static Map<Integer, Integer> decode(ByteString encoded) {
    var named = new TreeMap<Integer, Integer>();
    for (var ints = encoded.asReadOnlyByteBuffer().asIntBuffer(); ints.remaining() >= 2; ) {
      named.put(ints.get(), ints.get());
    }
    return named;
  }
}
