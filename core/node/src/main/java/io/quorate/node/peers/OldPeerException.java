package io.quorate.node.peers;

import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;

/// Thrown if another node runs a version from before the previous release. The message has the
/// advice for the operator.
final class OldPeerException extends MalformedException {
  private static final long serialVersionUID = 1;

  private OldPeerException(String message) {
    super(message);
  }

  /// Throws if another node's version is too old for a rolling upgrade.
  ///
  /// @param node names the other node and its version, as the subject of a sentence
  /// @param understands the highest feature level that it supports
  static void check(String node, long understands) throws OldPeerException {
    if (understands < FeatureLevel.OLDEST_PEER) {
      throw new OldPeerException(
          ("%1$s is too old for a rolling upgrade, which needs version %2$s or later on all nodes:"
                  + " upgrade the cluster to %2$s first, or stop all nodes and upgrade them at"
                  + " once")
              .formatted(node, FeatureLevel.OLDEST_PEER_RELEASE));
    }
  }
}
