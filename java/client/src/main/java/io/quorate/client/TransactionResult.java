package io.quorate.client;

import java.util.List;

/// The result of a transaction.
///
/// @param succeeded whether all conditions held, so that the operations in `then` were run
/// @param results the results of the operations that were run, in their order
/// @param revision the store's revision after the transaction
public record TransactionResult(boolean succeeded, List<OperationResult> results, long revision)
    implements OperationResult {}
