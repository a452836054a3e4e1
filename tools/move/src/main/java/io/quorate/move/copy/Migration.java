package io.quorate.move.copy;

import io.quorate.move.calls.Etcd;
import io.quorate.move.calls.Target;
import io.quorate.move.ports.Clock;
import io.quorate.move.ports.ProgressLog;
import io.quorate.move.ports.Scratch;

/// The two sides of a move, together with the scratch space, the clock and the log of the command
/// that works on them.
public record Migration(Etcd etcd, Target target, Scratch scratch, Clock clock, ProgressLog log) {}
