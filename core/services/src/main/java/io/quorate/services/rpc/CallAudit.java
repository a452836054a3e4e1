package io.quorate.services.rpc;

import java.util.List;

/// What a service reports about one call for the audit log.
public interface CallAudit {
  /// For a node without an audit log, and for the node's own calls.
  CallAudit NONE = new CallAudit() {};

  default boolean isOn() {
    return false;
  }

  /// A command of the call was applied.
  ///
  /// @param revision the revision at which it has changed keys; 0 if it has changed none
  default void onChange(String group, long revision) {}

  /// A request of a ZooKeeper client has ended.
  ///
  /// @param identities whom the client claims to be in ZooKeeper's own schemes
  /// @param revision as in [#onChange]
  default void onTreeRequest(
      String operation, boolean isRead, List<String> identities, String outcome, long revision) {}
}
