package io.quorate.store.etcd.query;

/// The memory that a response may still use. It is charged before data is read. Once it is
/// exceeded, the whole response is too large.
public final class ResponseBudget {
  private long bytesLeft;
  private final boolean isCut;

  public ResponseBudget(long bytes) {
    this(bytes, false);
  }

  /// @param isCut whether a response that exceeds the budget is cut to its revision, and
  ///   `succeeded` of a transaction. Otherwise an error replaces it
  public ResponseBudget(long bytes, boolean isCut) {
    this.bytesLeft = bytes;
    this.isCut = isCut;
  }

  public boolean isCut() {
    return isCut;
  }

  /// @return false if the budget is exceeded
  public boolean take(long bytes) {
    bytesLeft -= bytes;
    return bytesLeft >= 0;
  }

  /// The response cannot be completed within the budget.
  public void exceed() {
    bytesLeft = -1;
  }

  long bytesLeft() {
    return bytesLeft;
  }

  public boolean isExceeded() {
    return bytesLeft < 0;
  }
}
