package io.quorate.cli;

import java.util.List;

/// Runs the most frequent commands in one process, so that the AOT cache contains what they load.
/// `packaging/build` calls it.
final class Training {
  private static final List<String> COMMANDS =
      List.of("put trained yes", "get trained", "get trained --prefix -o json", "del trained");

  private Training() {}

  /// Runs the training commands against a node.
  ///
  /// @param arguments the address of a node
  public static void main(String[] arguments) {
    int exit = 0;
    for (var command : COMMANDS) {
      exit |= Main.run((command + " --endpoints " + arguments[0]).split(" "));
    }
    System.exit(exit);
  }
}
