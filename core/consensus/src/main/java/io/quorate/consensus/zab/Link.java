package io.quorate.consensus.zab;

import io.quorate.base.Codec;

/// Identifies a connection of a follower to a leader. Links are never reused, so messages on an
/// older link never count.
///
/// Zab needs FIFO channels without loss (DSN 2011, section III-B), which the network does not
/// guarantee. So a leader numbers its messages on a link from 1. A follower that misses a number
/// opens another link and is synchronized again. A follower's own messages need no order: each
/// acknowledgement covers all earlier ones, and is repeated if the leader asks.
///
/// @param incarnation the follower's incarnation
/// @param number 1, 2, 3 … within that incarnation
record Link(long incarnation, long number) implements Comparable<Link> {
  /// The link of a leader to itself.
  static final Link SELF = new Link(0, 0);

  static final Codec<Link> CODEC =
      Codec.of(
          (link, out) -> {
            out.varint(link.incarnation);
            out.varint(link.number);
          },
          in -> new Link(in.count(), in.count()));

  @Override
  public int compareTo(Link other) {
    int byIncarnation = Long.compare(incarnation, other.incarnation);
    return byIncarnation != 0 ? byIncarnation : Long.compare(number, other.number);
  }

  @Override
  public String toString() {
    return incarnation + "/" + number;
  }
}
