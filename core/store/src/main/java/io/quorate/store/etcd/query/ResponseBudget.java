package io.quorate.store.etcd.query;

/// The memory that a response may still use. It is charged before data is read. Once it is
/// exceeded, the whole response is too large.
public final class ResponseBudget {
  private long bytesLeft;
  private final boolean isCut;
  private long takenBytes;
  private long peakBytes;

  public ResponseBudget(long bytes) {
    this(bytes, false);
  }

  /// Creates a budget of the given size.
  ///
  /// @param isCut whether a response that exceeds the budget is cut down to its revision and, for a
  ///   transaction, the field `succeeded`. Otherwise an error replaces it
  public ResponseBudget(long bytes, boolean isCut) {
    this.bytesLeft = bytes;
    this.isCut = isCut;
  }

  public boolean isCut() {
    return isCut;
  }

  /// Charges bytes of the response to this budget.
  ///
  /// @return false if the budget is exceeded
  public boolean take(long bytes) {
    bytesLeft -= bytes;
    takenBytes += bytes;
    return bytesLeft >= 0;
  }

  /// Marks the budget as exceeded.
  public void exceed() {
    bytesLeft = -1;
  }

  long bytesLeft() {
    return bytesLeft;
  }

  /// Notes memory that the request holds beside its response, such as keys that it sorts.
  public void noteHeld(long bytes) {
    peakBytes = Math.max(peakBytes, bytes);
  }

  /// An estimate of the most memory that the request has held so far.
  public long heldBytes() {
    return takenBytes + peakBytes;
  }

  public boolean isExceeded() {
    return bytesLeft < 0;
  }
}
