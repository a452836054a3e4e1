package io.quorate.client;

/// Logs failures of background work that no listener of the program takes.
final class Warnings {
  private Warnings() {}

  static void log(String what, QuorateException failure) {
    System.getLogger("io.quorate.client")
        .log(System.Logger.Level.WARNING, what + ": " + failure.getMessage());
  }
}
