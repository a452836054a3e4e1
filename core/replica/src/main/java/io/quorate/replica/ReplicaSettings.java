package io.quorate.replica;

import io.quorate.consensus.Protocol;
import io.quorate.consensus.Self;
import java.util.function.Function;

/// The settings that are fixed for the life of a replica.
///
/// @param group the group's number, in journal and messages
/// @param self the consensus machine's own identity and settings
/// @param protocols finds a protocol by its name
/// @param snapshotBytes the state machine is made durable after this many journaled bytes, which
///   bounds how much a start replays
/// @param isDefault whether the group holds the directory: it never sleeps, and catches up first
public record ReplicaSettings(
    int group,
    Self self,
    Function<String, Protocol> protocols,
    long snapshotBytes,
    boolean isDefault) {}
