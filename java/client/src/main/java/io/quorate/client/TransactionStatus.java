package io.quorate.client;

import java.util.List;
import java.util.Map;

/// A transaction across groups that is not finished.
///
/// @param coordinator the group that decides it; empty if it is deleted
/// @param isCommitted whether it is decided to commit, as far as the answering node knows
/// @param locked for each group that has locked keys for it, some of the keys that it will write
public record TransactionStatus(
    String id, String coordinator, boolean isCommitted, Map<String, List<ByteSequence>> locked) {}
