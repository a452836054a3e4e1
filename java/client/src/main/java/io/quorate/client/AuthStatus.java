package io.quorate.client;

/// Whether authentication is enabled in a cluster.
///
/// @param revision rises with each change of a user or a role
public record AuthStatus(boolean enabled, long revision) {}
