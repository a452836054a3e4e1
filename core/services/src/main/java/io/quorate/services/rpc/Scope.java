package io.quorate.services.rpc;

/// Who serves a method, and which group its calls concern.
public enum Scope {
  /// The group that the call's metadata name serves the call.
  GROUP,
  /// As with [#GROUP], the call is served by the group that its metadata name. But a node that is
  /// out of service still answers such a call, in the group `default`.
  DIAGNOSTIC,
  /// The group `default` serves the call, whichever group the metadata name.
  CLUSTER,
  /// As with [#CLUSTER], the group `default` serves the call, but the call is about the group that
  /// its metadata name.
  ABOUT_GROUP;

  /// Whether the metadata choose the group that serves a call.
  public boolean isRouted() {
    return switch (this) {
      case GROUP, DIAGNOSTIC -> true;
      case CLUSTER, ABOUT_GROUP -> false;
    };
  }
}
