package io.quorate.client.core;

import com.google.protobuf.ByteString;
import io.quorate.api.ResponseHeader;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Recognizes by the headers of responses that another cluster answers.
///
/// The id is not enough, because the same token and URLs give the same id. So a header also names
/// the disks of some members. etcd and versions before 0.4.0 name none.
final class ClusterIdentity {
  /// All disks that this cluster has named.
  private final Set<Integer> disks = new TreeSet<>();

  private ByteString lastDisks = ByteString.EMPTY;

  /// 0 until a node has answered.
  private long id;

  boolean isKnown() {
    return id != 0;
  }

  /// @return the reason if the header comes from another cluster than the earlier ones
  Optional<String> observe(ResponseHeader header) {
    long former = id;
    id = header.getClusterId() == 0 ? former : header.getClusterId();
    if (former != 0 && former != id) {
      disks.clear();
      lastDisks = ByteString.EMPTY;
      learn(header.getDisks());
      return Optional.of(
          "cluster %s has replaced cluster %s"
              .formatted(Long.toHexString(id), Long.toHexString(former)));
    }
    return learn(header.getDisks())
        ? Optional.of("cluster %s was restored or founded again".formatted(Long.toHexString(id)))
        : Optional.empty();
  }

  /// @return whether these disks have replaced all known ones
  private boolean learn(ByteString encoded) {
    if (encoded.isEmpty() || encoded.equals(lastDisks)) {
      return false;
    }
    lastDisks = encoded;
    var named = new TreeSet<Integer>();
    for (var ints = encoded.asReadOnlyByteBuffer().asIntBuffer(); ints.hasRemaining(); ) {
      named.add(ints.get());
    }
    boolean areOthers = !disks.isEmpty() && Collections.disjoint(disks, named);
    if (areOthers) {
      disks.clear();
    }
    disks.addAll(named);
    return areOthers;
  }
}
