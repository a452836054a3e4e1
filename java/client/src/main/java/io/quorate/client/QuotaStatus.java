package io.quorate.client;

/// How much of its storage quota a group uses, as the node that answers knows it.
///
/// @param usedBytes the size to which the quota applies
public record QuotaStatus(String group, long usedBytes, long quotaBytes) {}
