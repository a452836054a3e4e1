package io.quorate.server.pacing;

/// The flow control of one request, by which a transport makes its client wait. Used on the
/// connection's loop.
public interface Flow {
  Flow UNCONTROLLED = _ -> {};

  void setHeldBack(boolean isHeldBack);
}
