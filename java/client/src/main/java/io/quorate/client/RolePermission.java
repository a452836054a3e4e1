package io.quorate.client;

/// A permission that a user has through one of its roles.
///
/// @param group `*` for the cluster's role `root`, which has all groups
public record RolePermission(String role, String group, Permission permission) {}
