package io.quorate.client;

/// Whether a cluster requires users.
///
/// @param revision rises with each change of a user or a role
public record AuthStatus(boolean enabled, long revision) {}
