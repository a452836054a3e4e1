package io.quorate.store.storage;

/// A large delete whose history does not fit on the disk. It has taken effect, and its keys stay
/// hidden.
///
/// @param revision the revision of the delete
/// @param missingBytes the further free space with which it would continue
public record DeleteWait(long revision, long missingBytes) {}
