package io.quorate.client;

import io.quorate.api.quorate.ClientLoad;
import io.quorate.api.quorate.TopResponse;
import java.util.List;

/// The groups, users, addresses and key prefixes that caused the load of all nodes during one
/// second. Each list has the 50 heaviest, in descending order.
///
/// @param missingNodes the names of the nodes whose load is not included
public record ClusterLoad(
    List<Row> groups,
    List<Row> users,
    List<Row> addresses,
    List<Row> prefixes,
    List<String> missingNodes) {
  /// The load from one group, user, address or key prefix.
  ///
  /// @param name the user, the address or the key prefix; empty for a group, and if it is unknown
  /// @param calls the number of calls, including the refused ones
  /// @param refusals the calls that a rate limit or an overload has turned away
  /// @param heldBytes the memory that the nodes hold for these clients; 0 for a prefix
  /// @param conflicts the transactions that a conflict has aborted; 0 for a user and an address
  public record Row(
      String group,
      ByteSequence name,
      long calls,
      long requestBytes,
      long responseBytes,
      long refusals,
      long heldBytes,
      long conflicts) {}

  static ClusterLoad of(TopResponse response) {
    return new ClusterLoad(
        rows(response.getGroupsList()),
        rows(response.getUsersList()),
        rows(response.getAddressesList()),
        rows(response.getPrefixesList()),
        List.copyOf(response.getMissingNodesList()));
  }

  private static List<Row> rows(List<ClientLoad> loads) {
    return loads.stream()
        .map(each ->
            new Row(
                each.getGroup(),
                ByteSequence.of(each.getName().toByteArray()),
                each.getCalls(),
                each.getRequestBytes(),
                each.getResponseBytes(),
                each.getRefusals(),
                each.getHeldBytes(),
                each.getConflicts()))
        .toList();
  }
}
