package io.quorate.simulation.machines;

import io.quorate.base.Bytes;
import io.quorate.client.Machine;

/// A command of the log, as the copies have applied it.
///
/// @param command the command, encoded by the codec of the machine under test
public record LogEntry(Bytes command, Machine.Context context) {}
