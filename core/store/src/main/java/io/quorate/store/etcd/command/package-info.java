/// What all commands have in common.
///
/// A [Subject] is one part of the state. Its package holds its records, its commands, the code that
/// applies them, and its queries. It reaches storage and other subjects through the [ApplyContext].
///
/// A [Command] keeps its request encoded, so a node passes a client's bytes on unchanged. Its
/// [CommandType] leads to the decoder and the handler.
@NullMarked
package io.quorate.store.etcd.command;

import org.jspecify.annotations.NullMarked;
