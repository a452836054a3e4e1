"""What differs between Raft, Multi-Paxos and Zab in read_index.py: elections, and logs."""

from abc import ABC, abstractmethod
from collections.abc import Iterator, Sequence
from itertools import zip_longest
from typing import NamedTuple

NO_OP, STOP_SIGN = "a no-op", "the stop-sign"


class Entry(NamedTuple):
    term: int
    value: str


Log = tuple[Entry, ...]  # the entries of one era; the first has index 1
GAP = Entry(0, NO_OP)
CHOSEN = 99  # Ballot.CHOSEN


class Replica(NamedTuple):
    era: int = 0
    term: int = 1  # the highest term that the replica has promised
    log: Log = ()
    decided: int = 0
    leads: bool = False
    synchronized: int = 1  # Zab's current epoch


def up_to(index: int) -> frozenset[int]:
    """The indexes of a prefix. Index 0 stands for Zab's NEWLEADER."""
    return frozenset(range(index + 1))


def is_ending(log: Log) -> bool:
    return any(entry.value == STOP_SIGN for entry in log)


def last_point(log: Log) -> tuple[int, int]:
    return (log[-1].term if log else 0), len(log)


def merged(log: Log, prefix: Log) -> Log:
    """Later entries stay only if the log holds the prefix."""
    return log if log[: len(prefix)] == prefix else prefix


class Protocol(ABC):
    @abstractmethod
    def first_log(self, candidate: Replica, voters: Sequence[Replica]) -> Log | None:
        """Returns the log with which the candidate leads; None if these voters refuse it."""

    @abstractmethod
    def accept(self, replica: Replica, log: Log, first: int) -> Iterator[Replica]:
        """Yields the replica after each message of a leader that began with `first` entries."""

    @abstractmethod
    def held(self, replica: Replica, log: Log) -> frozenset[int]:
        """Returns the indexes of its leader's log that the replica acknowledges (Standing.held)."""

    def decide(self, replica: Replica, prefix: Log) -> Replica:
        """Returns the replica after it has counted, heard or fetched a decision."""
        log, term = merged(replica.log, prefix), max(replica.term, last_point(prefix)[0])
        leads = replica.leads and log == replica.log and term == replica.term
        return replica._replace(term=term, log=log, decided=len(prefix), leads=leads)


class Raft(Protocol):
    def first_log(self, candidate: Replica, voters: Sequence[Replica]) -> Log | None:
        if any(last_point(voter.log) > last_point(candidate.log) for voter in voters):
            return None
        return (*candidate.log, Entry(candidate.term, NO_OP))

    def accept(self, replica: Replica, log: Log, first: int) -> Iterator[Replica]:
        if log[: replica.decided] == replica.log[: replica.decided]:
            for end in range(replica.decided + 1, len(log) + 1):
                yield replica._replace(log=merged(replica.log, log[:end]))

    def held(self, replica: Replica, log: Log) -> frozenset[int]:
        verified = sum(mine == theirs for mine, theirs in zip(replica.log, log, strict=False))
        return up_to(max(verified, replica.decided))


class Paxos(Protocol):
    def first_log(self, candidate: Replica, voters: Sequence[Replica]) -> Log | None:
        log = candidate.log[: candidate.decided]
        slots = zip_longest(*(voter.log[len(log) :] for voter in voters), fillvalue=GAP)
        for value in [*(max(proposals).value for proposals in slots), NO_OP]:
            if not is_ending(log):
                log += (Entry(candidate.term, value),)
        return log

    def accept(self, replica: Replica, log: Log, first: int) -> Iterator[Replica]:
        for at in range(replica.decided, len(log)):
            if log[at].term == replica.term:
                before = (replica.log + (GAP,) * at)[:at]
                yield replica._replace(log=(*before, log[at], *replica.log[at + 1 :]))

    def held(self, replica: Replica, log: Log) -> frozenset[int]:
        slots = enumerate(replica.log, 1)
        return up_to(replica.decided) | {at for at, entry in slots if entry.term == replica.term}

    def decide(self, replica: Replica, prefix: Log) -> Replica:
        values = [entry.value for entry in prefix]
        agrees = values == [entry.value for entry in replica.log[: len(prefix)]]
        log = (*(Entry(CHOSEN, value) for value in values), *replica.log[len(prefix) :])
        return replica._replace(log=log, decided=len(prefix), leads=replica.leads and agrees)


class Zab(Protocol):
    def first_log(self, candidate: Replica, voters: Sequence[Replica]) -> Log | None:
        own = candidate.synchronized, last_point(candidate.log)
        if any((voter.synchronized, last_point(voter.log)) > own for voter in voters):
            return None
        return candidate.log

    def accept(self, replica: Replica, log: Log, first: int) -> Iterator[Replica]:
        if replica.synchronized == replica.term:
            yield replica._replace(log=log[: len(replica.log) + 1])
        elif log[: replica.decided] == replica.log[: replica.decided]:
            yield replica._replace(log=log[:first])  # TRUNC and DIFF
            yield replica._replace(log=log[:first], synchronized=replica.term)  # and NEWLEADER

    def held(self, replica: Replica, log: Log) -> frozenset[int]:
        return up_to(len(replica.log)) if replica.synchronized == replica.term else frozenset()

    def decide(self, replica: Replica, prefix: Log) -> Replica:
        epoch = max(replica.synchronized, last_point(prefix)[0])
        return super().decide(replica, prefix)._replace(synchronized=epoch)


RAFT, PAXOS, ZAB = Raft(), Paxos(), Zab()
