"""The state of votes.py."""

from enum import IntEnum, auto
from typing import NamedTuple

from histories import Operation
from replays import Entry, Log
from tuples import put

YES, NO, APPLIED = 1, 2, 4  # what a group has ever answered, as bits


class Record(IntEnum):
    NONE = auto()
    PREPARED = auto()
    COMMITTED = auto()
    NO = auto()  # or forgotten, and below the floor


class Outcome(IntEnum):
    OPEN = 0
    COMMITTED = 1
    ABORTED = 2


class Driver(IntEnum):
    VOTING = auto()
    COMMITTING = auto()
    WITHDRAWING = auto()
    DEAD = auto()


class Vote(NamedTuple):
    record: Record = Record.NONE
    said: int = 0


class Client(NamedTuple):
    operation: Operation | None = None  # None until the transaction begins
    stored: Outcome = Outcome.OPEN  # the answer in its session
    has_ended: bool = False  # its session has ended, or moved past the number
    told: Outcome = Outcome.OPEN


class State(NamedTuple):
    votes: tuple[tuple[Vote, ...], ...]  # for each attempt and group
    drivers: tuple[Driver, ...]  # for each attempt
    clients: tuple[Client, ...]  # for each transaction
    plain: tuple[Operation | None, ...]  # None until it is answered
    applied: tuple[tuple[int, ...], ...]  # for each group, the operations in their order
    logs: tuple[Log, ...]  # empty unless the case needs them
    deleted: int | None = None

    def answered(self) -> tuple[int, ...]:
        """The operations whose clients have their answers."""
        flags = [each.told is Outcome.COMMITTED for each in self.clients]
        flags += [each is not None for each in self.plain]
        return tuple(op for op, flag in enumerate(flags) if flag)

    def holders(self, g: int) -> list[int]:
        """The attempts that are prepared in a group."""
        return [a for a, votes in enumerate(self.votes) if votes[g].record is Record.PREPARED]

    def with_vote(self, a: int, g: int, record: Record, answer: int = 0) -> State:
        vote = Vote(record, self.votes[a][g].said | answer)
        return self._replace(votes=put(self.votes, a, put(self.votes[a], g, vote)))

    def with_driver(self, a: int, driver: Driver) -> State:
        return self._replace(drivers=put(self.drivers, a, driver))

    def with_client(self, t: int, client: Client) -> State:
        return self._replace(clients=put(self.clients, t, client))

    def telling(self, t: int, outcome: Outcome) -> State:
        return self.with_client(t, self.clients[t]._replace(told=outcome))

    def storing(self, t: int, outcome: Outcome) -> State:
        """The first answer for a number stays."""
        client = self.clients[t]
        return self.with_client(t, client._replace(stored=client.stored or outcome))

    def applying(self, g: int, op: int) -> State:
        return self._replace(applied=put(self.applied, g, (*self.applied[g], op)))

    def logging(self, g: int, entry: Entry) -> State:
        return self._replace(logs=put(self.logs, g, (*self.logs[g], entry))) if self.logs else self
