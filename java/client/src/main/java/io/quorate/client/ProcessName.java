package io.quorate.client;

import java.net.InetAddress;
import java.net.UnknownHostException;

/// What the commands show for a lock or a copy of this program: host and process.
final class ProcessName {
  /// Looked up once, because finding the name of the host can take seconds.
  static final String THIS = find();

  private ProcessName() {}

  private static String find() {
    String host;
    try {
      host = InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      host = "unknown";
    }
    return host + " " + ProcessHandle.current().pid();
  }
}
