package io.quorate.client.core.cache;

import com.google.protobuf.ByteString;

/// The key in the store that shows an open change of the source. While it exists, no client stores
/// a value for the keys of that change.
///
/// The key has no lease, because no time limit can tell a dead client from one that is cut off and
/// still changes the source.
///
/// @param revision the create revision of the key
public record ChangeHold(ByteString key, long revision) {}
