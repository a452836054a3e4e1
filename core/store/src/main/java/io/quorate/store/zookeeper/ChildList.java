package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;

/// The children of a znode. The list holds in each state in which the znode has this `pzxid`.
///
/// @param names as a reply has them
public record ChildList(Bytes parent, long pzxid, Bytes names) {}
