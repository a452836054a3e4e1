package io.quorate.api.connection;

/// How a node recognizes Quorate's client before the first call.
///
/// A node that is out of service closes the connections of etcd's clients, because they would send
/// it their share of the calls. Quorate's client repeats a refused call elsewhere, and shows the
/// reason, so it may connect.
///
/// A proxy that reads HTTP/2 sends settings of its own. So the HTTP/2 setting that identifies the
/// client also shows that no such proxy is in between.
public final class ClientMark {
  /// The client's value of HTTP/2's `SETTINGS_MAX_HEADER_LIST_SIZE`: "QR" in ASCII. The settings
  /// are all that a gRPC client sends before it counts a connection as ready.
  public static final int HEADER_LIST_BYTES = 0x5152;

  private ClientMark() {}
}
