package io.quorate.client;

import java.net.InetAddress;
import java.net.UnknownHostException;

/// The host and process of this program. The `quorate` command shows them for its locks and its
/// copies of machines.
final class ProcessName {
  /// The host name and the process id of this program. They are looked up only once, because
  /// finding the name of the host can take seconds.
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
