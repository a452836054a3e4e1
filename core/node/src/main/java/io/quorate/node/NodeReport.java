package io.quorate.node;

/// What a node says about its replicas.
///
/// @param currentGroups the groups whose replica follows its leader
/// @param receivedBytes the bytes of images that it has received since its start
/// @param storedBytes the size of its data, an estimate
public record NodeReport(long currentGroups, long receivedBytes, long storedBytes) {
  /// Stands for the report of a node that is up, but cannot be asked.
  public static final NodeReport NONE = new NodeReport(0, 0, 0);
}
