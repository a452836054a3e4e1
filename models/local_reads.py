"""Local reads: a replica that answers alone has each write that any replica has ever applied.

There are two replicas, and replica 0 reads. The log is a write, a stop-sign and a write, and each
of its two eras has its own delay. Time passes in ticks, and clocks are exact. A replica may
restart, or install the other's image.

Consensus is taken as right: a replica may learn at any time that the next entry is decided. A
barrier gets the lowest index that read_index.py allows, which is the highest one that any replica
knew as decided when the barrier began.
"""

import sys
from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum
from typing import NamedTuple

from search import check

WRITES = (1, 3)
STOP_SIGN = 2
LAST_INDEX = 3
MAX_AGE = 2  # no delay is longer, so greater ages need no states of their own
READER, OTHER = 0, 1


class Mistake(Enum):
    FROM_ARRIVAL = "the delay counts from the arrival of an entry, not from its decision"
    OTHER_AT_ONCE = "only the reader's replica waits"
    RESTART_AT_ONCE = "a restart applies decided entries without the delay"
    STOP_SIGN_AT_ONCE = "a stop-sign is applied without the delay"
    APPLIER_NEWEST_ERA = "the applier takes the delay of the newest decided era"
    READER_NEWEST_ERA = "the reader takes the delay of the newest decided era"
    AGE_FROM_ANSWER = "the age of a barrier counts from its answer"
    NO_MARKS = "a read index misses what only the other replica knows"


class Delays(NamedTuple):
    first_era: int
    second_era: int

    def of_entry(self, index: int) -> int:
        return self.first_era if index <= STOP_SIGN else self.second_era


class Replica(NamedTuple):
    applied: int = 0
    waiting: tuple[int, ...] = ()  # for each unapplied entry, the ticks since it was decided here

    @property
    def decided(self) -> int:
        return self.applied + len(self.waiting)


class Barrier(NamedTuple):
    age: int
    read_index: int


class State(NamedTuple):
    replicas: tuple[Replica, ...] = (Replica(), Replica())
    shown: int = 0  # the last write that any replica has ever applied
    barrier: Barrier | None = None  # the barrier that is under way
    current: int | None = None  # the age of the latest barrier whose index is applied

    def with_replica(self, n: int, replica: Replica) -> State:
        return self._replace(
            replicas=(*self.replicas[:n], replica, *self.replicas[n + 1 :]),
            shown=max([self.shown, *(write for write in WRITES if write <= replica.applied)]),
        )


Steps = Iterator[tuple[str, State]]


def older(age: int) -> int:
    return min(age + 1, MAX_AGE)


def tick(state: State) -> State:
    return State(
        tuple(Replica(each.applied, tuple(map(older, each.waiting))) for each in state.replicas),
        state.shown,
        state.barrier and Barrier(older(state.barrier.age), state.barrier.read_index),
        None if state.current is None else older(state.current),
    )


@dataclass(frozen=True)
class LocalReads:
    delays: Delays
    mistake: Mistake | None

    def start(self) -> State:
        return State()

    def steps(self, state: State) -> Steps:
        yield "a tick passes", tick(state)
        for n in (READER, OTHER):
            yield from self.progress(state, n)
            yield from self.restarts(state, n)
        yield from self.barriers(state)

    def progress(self, state: State, n: int) -> Steps:
        replica = state.replicas[n]
        applied, waiting = replica
        if replica.decided < LAST_INDEX:
            age = MAX_AGE if self.mistake is Mistake.FROM_ARRIVAL else 0
            after = Replica(applied, (*waiting, age))
            yield f"n{n} decides {after.decided}", state.with_replica(n, after)
        if waiting and waiting[0] >= self.wait(n, replica):
            after = Replica(applied + 1, waiting[1:])
            yield f"n{n} applies {after.applied}", state.with_replica(n, after)
        if (image := state.replicas[1 - n].applied) > applied:
            after = Replica(image, waiting[image - applied :])
            yield f"n{n} installs an image at {image}", state.with_replica(n, after)

    def wait(self, n: int, replica: Replica) -> int:
        """Returns the ticks for which the replica holds its next entry back."""
        match self.mistake:
            case Mistake.OTHER_AT_ONCE if n == OTHER:
                return 0
            case Mistake.STOP_SIGN_AT_ONCE if replica.applied + 1 == STOP_SIGN:
                return 0
            case Mistake.APPLIER_NEWEST_ERA:
                return self.delays.of_entry(replica.decided + 1)
            case _:
                return self.delays.of_entry(replica.applied + 1)

    def restarts(self, state: State, n: int) -> Steps:
        """A restart loses the barriers, and the state that was not flushed."""
        replica = state.replicas[n]
        age = MAX_AGE if self.mistake is Mistake.RESTART_AT_ONCE else 0
        if n == READER:
            state = state._replace(barrier=None, current=None)
        for flushed in range(replica.applied + 1):
            after = Replica(flushed, (age,) * (replica.decided - flushed))
            yield f"n{n} restarts at {flushed}", state.with_replica(n, after)

    def barriers(self, state: State) -> Steps:
        reader, other = state.replicas
        index = max(reader.decided, 0 if self.mistake is Mistake.NO_MARKS else other.decided)
        yield f"a barrier begins, with index {index}", state._replace(barrier=Barrier(0, index))
        if state.barrier and reader.applied >= state.barrier.read_index:
            age = 0 if self.mistake is Mistake.AGE_FROM_ANSWER else state.barrier.age
            yield "the barrier ends", state._replace(barrier=None, current=age)

    def violation(self, state: State) -> str | None:
        reader = state.replicas[READER]
        last = reader.decided if self.mistake is Mistake.READER_NEWEST_ERA else reader.applied
        is_local = state.current is not None and state.current < self.delays.of_entry(last + 1)
        if is_local and reader.applied < state.shown:
            return f"a local read misses write {state.shown}"
        return None


SAME, TURNED_OFF, TURNED_ON, RAISED = Delays(2, 2), Delays(2, 0), Delays(0, 2), Delays(1, 2)
CASES = (SAME, TURNED_OFF, TURNED_ON, RAISED)
MISTAKES = dict.fromkeys(Mistake, SAME) | {
    Mistake.STOP_SIGN_AT_ONCE: TURNED_OFF,
    Mistake.APPLIER_NEWEST_ERA: TURNED_OFF,
    Mistake.READER_NEWEST_ERA: TURNED_ON,
}

if __name__ == "__main__":
    sys.exit(check(LocalReads, CASES, MISTAKES.items()))
