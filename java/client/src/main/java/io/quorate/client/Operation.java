package io.quorate.client;

/// An operation within a transaction.
public sealed interface Operation permits Put, Query, Delete, Transaction {}
