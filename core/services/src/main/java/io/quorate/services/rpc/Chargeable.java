package io.quorate.services.rpc;

/// The end of a call that keeps responses until the client reads them.
public interface Chargeable {
  /// Names the caller's home, against whose share of memory the responses count. It comes before
  /// the first response.
  default void chargeTo(int group) {}
}
