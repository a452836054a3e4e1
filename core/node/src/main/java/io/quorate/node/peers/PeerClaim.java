package io.quorate.node.peers;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import java.util.List;
import java.util.Optional;

/// Who the sender of the first frame on a link says it is. A transport with certificates checks
/// this before the node sees the frame.
///
/// @param isJoin whether it asks to join, and so has no id
/// @param peerUrls the sender's own addresses
public record PeerClaim(boolean isJoin, long node, List<String> peerUrls) {
  /// Reads the claim in a frame. The result is empty if the frame is neither a hello nor a request
  /// to join. The node refuses such a frame.
  public static Optional<PeerClaim> of(Bytes frame) {
    try {
      if (Join.isJoin(frame)) {
        return Optional.of(new PeerClaim(true, 0, Join.CODEC.decode(frame).peerUrls()));
      }
      var hello = Hello.CODEC.decode(frame);
      return Optional.of(new PeerClaim(false, hello.from(), hello.peerUrls()));
    } catch (MalformedException e) {
      return Optional.empty();
    }
  }

  /// Returns the encoded answer that refuses the sender of the claim.
  ///
  /// @param reason a sentence for the operator of the refused node
  public Bytes refusal(String reason) {
    return isJoin
        ? Join.ANSWER_CODEC.encode(new Join.NotYet(reason))
        : Hello.Answer.CODEC.encode(new Hello.Answer.Refusal(reason));
  }
}
