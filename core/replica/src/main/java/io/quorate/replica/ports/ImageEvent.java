package io.quorate.replica.ports;

import io.quorate.consensus.ReplicaId;

/// An event in the transfer of an image to this replica, for the operator's log.
public sealed interface ImageEvent {
  /// Why a replica takes an image instead of entries.
  enum Need {
    /// The replica needs an image because it has just been added, and has no state.
    EMPTY,
    /// The replica needs an image because the member that it has asked no longer has the missing
    /// entries.
    ENTRIES_GONE,
    /// The replica takes an image because its disk is full, and the image takes less space than the
    /// entries would.
    DISK_FULL
  }

  /// The transfer of an image has begun.
  ///
  /// @param bytes the size of the image as its sender estimates it; 0 if it is unknown
  record Begun(ReplicaId from, long bytes, Need need) implements ImageEvent {}

  /// The image has replaced the state.
  record Installed(long bytes, long nanos) implements ImageEvent {}

  /// The image was dropped before its end. The replica asks again if it still lacks entries.
  record Dropped(String why) implements ImageEvent {}

  /// The replica no longer asks for the image that did not fit.
  record NotNeeded() implements ImageEvent {}

  /// The image does not fit on the disk. The replica asks again later.
  ///
  /// @param missingBytes the further free space with which it would fit
  /// @param fitsAlone whether it would fit if the replica's present state were deleted first
  record NoRoom(long bytes, long missingBytes, boolean fitsAlone) implements ImageEvent {}
}
