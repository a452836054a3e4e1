package io.quorate.client;

/// The result of an [Operation].
public sealed interface OperationResult permits PutResult, Found, DeleteResult, TransactionResult {}
