package io.quorate.store.storage;

/// A large delete whose history does not fit on the disk. It has taken effect, and its keys stay
/// hidden.
///
/// @param revision the revision of the delete
/// @param missingBytes how much more free space the delete needs to continue
public record DeleteWait(long revision, long missingBytes) {}
