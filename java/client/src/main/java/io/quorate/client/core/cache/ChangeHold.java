package io.quorate.client.core.cache;

import com.google.protobuf.ByteString;
import io.quorate.client.core.History;
import org.jspecify.annotations.Nullable;

/// The key in the store that shows an open change of the source. While it exists, no client stores
/// a value for the keys of that change.
///
/// The hold has no lease, because it must vanish only together with an eviction. Otherwise a load
/// that began during the change could be stored after it. A second key, on the [ChangeLease], shows
/// that the owner is alive. When that key is gone, any client ends the change.
///
/// @param key the cache key; null for all keys
/// @param name the hold's key in the store
/// @param revision the create revision of the hold
/// @param lease the id of the [ChangeLease]; 0 if the change never ends by itself
/// @param wasUnchanged whether no other change of the key has ended since the owner began to read
///   the source
public record ChangeHold(
    @Nullable String key,
    ByteString name,
    History history,
    long revision,
    long lease,
    boolean wasUnchanged) {}
