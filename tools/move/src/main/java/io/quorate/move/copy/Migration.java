package io.quorate.move.copy;

import io.quorate.move.calls.Etcd;
import io.quorate.move.calls.Target;
import io.quorate.move.ports.Clock;
import io.quorate.move.ports.ProgressLog;
import io.quorate.move.ports.Scratch;

/// The two sides of a move, and the surroundings of the command that works on them.
public record Migration(Etcd etcd, Target target, Scratch scratch, Clock clock, ProgressLog log) {}
