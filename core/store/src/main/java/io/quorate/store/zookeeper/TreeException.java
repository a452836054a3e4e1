package io.quorate.store.zookeeper;

import io.quorate.store.zookeeper.wire.ErrorCode;

/// Signals that a request fails with one of ZooKeeper's error codes. Such failures are frequent, so
/// the exception has no stack trace.
public final class TreeException extends Exception {
  private static final long serialVersionUID = 1;

  private final ErrorCode error;

  TreeException(ErrorCode error) {
    super(error.name(), null, false, false);
    this.error = error;
  }

  ErrorCode error() {
    return error;
  }

  static void check(boolean condition, ErrorCode otherwise) throws TreeException {
    if (!condition) {
      throw new TreeException(otherwise);
    }
  }
}
