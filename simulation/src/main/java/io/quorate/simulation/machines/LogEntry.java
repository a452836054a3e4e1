package io.quorate.simulation.machines;

import io.quorate.base.Bytes;
import io.quorate.client.Machine;

/// A command of the log, as the copies have applied it.
///
/// @param command encoded by the subject's codec
public record LogEntry(Bytes command, Machine.Context context) {}
