/// Calls between nodes. Frames may be lost, repeated and reordered, but a forwarded put must take
/// effect at most once. So this package builds connections on them, as TCP does on packets.
///
/// | class | task |
/// | --- | --- |
/// | [PeerCalls] | keeps one connection to each called node, and one from each caller |
/// | [CallChannel] | numbers, repeats and orders the segments of its calls |
/// | [Call] | the messages of one call, in both directions |
/// | [Segment] | the format on the wire |
@NullMarked
package io.quorate.node.calls;

import org.jspecify.annotations.NullMarked;
