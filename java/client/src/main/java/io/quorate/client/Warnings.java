package io.quorate.client;

/// Logs failures of background work for which the program has no listener.
final class Warnings {
  private Warnings() {}

  static void log(String what, QuorateException failure) {
    System.getLogger("io.quorate.client")
        .log(System.Logger.Level.WARNING, what + ": " + failure.getMessage());
  }
}
