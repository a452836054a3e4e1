package io.quorate.node;

import io.quorate.journal.DiskException;

/// Thrown when the data directory belongs to another node or cluster than the one that is starting.
public final class ForeignDiskException extends DiskException {
  private static final long serialVersionUID = 1;

  ForeignDiskException(String message) {
    super(message);
  }
}
