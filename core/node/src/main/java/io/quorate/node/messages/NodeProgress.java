package io.quorate.node.messages;

import io.quorate.base.Bytes;
import java.util.SortedMap;

/// What a node tells the others for an overview of the cluster.
///
/// @param applied the applied index of each replica, by the number of its group
/// @param recent its recent work, in a format of the services
public record NodeProgress(SortedMap<Long, Long> applied, Bytes recent) {}
