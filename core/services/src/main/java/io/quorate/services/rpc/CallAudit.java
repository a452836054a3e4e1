package io.quorate.services.rpc;

import java.util.List;

/// What a service reports about one call for the audit log.
public interface CallAudit {
  /// An audit that records nothing. It is used on a node without an audit log, and for the node's
  /// own calls.
  CallAudit NONE = new CallAudit() {};

  default boolean isOn() {
    return false;
  }

  /// Reports that a command of the call was applied.
  ///
  /// @param revision the revision at which the command has changed keys; 0 if it has changed none
  default void onChange(String group, long revision) {}

  /// Reports that a request of a ZooKeeper client has ended.
  ///
  /// @param identities whom the client claims to be in ZooKeeper's own schemes
  /// @param revision as in [#onChange]
  default void onTreeRequest(
      String operation, boolean isRead, List<String> identities, String outcome, long revision) {}
}
