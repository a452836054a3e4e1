"""The cases of votes.py, and the mistakes and limits that must break them."""

from dataclasses import dataclass
from enum import Enum, auto
from functools import cached_property
from typing import NamedTuple


class Mistake(Enum):
    FIRST_YES = 'the client hears "committed" after the yes of the coordinator alone'
    NO_IS_NOT_FINAL = "a group does not remember that it has voted no, or was polled first"
    NO_FLOOR = "a group votes again on an attempt that it has forgotten"
    FORGETS_COMMIT_EARLY = "a group forgets a commit while another group holds the prepare"
    NO_WITHDRAWAL = "a driver that misses a vote does not withdraw that of the coordinator"
    WITHDRAWS_ANYWHERE = "the other groups abort before the withdrawal took effect"
    RESOLVES_ANYWHERE = "a resolver commits in another group before the coordinator"
    SETTLE_SKIPS_LOCK = "a command with the number of a prepared transaction does not wait"
    SESSION_IGNORED = "the coordinator votes yes although the number is settled or passed"
    ABORT_FROM_VOTE = 'the client hears "aborted" after a no, and not from its session'
    FINISH_ENDS_ANY_ATTEMPT = "a finish of 0.9.0 also ends the prepare of another attempt"
    OLD_ADOPTS_PREPARE = "a prepare of 0.9.0 takes a new prepare for its own"
    READS_SKIP_LOCKS = "a linearizable read does not wait for a prepared write"
    WRITES_SKIP_LOCKS = "a plain write does not wait for a lock"
    NO_READ_LOCKS = "a prepare does not lock what was read"
    DELETES_BUSY_GROUP = "a group is deleted although it has a prepare or the record of a commit"
    REVISION_OF_VOTE = "an early answer has the revision of the prepare, and not one more"
    SEQUENTIAL_SKIPS_LOCKS = "a sequential read does not wait for a prepared write"
    REPLAY_COMMITS_EARLY = "a replay commits before all prepares"
    REPLAY_FORGETS_EARLY = "a replay forgets before all commits"
    REPLAY_IGNORES_VOTES = "a replay does not end by committing what all groups have prepared"


class Limit(Enum):
    SILENT_AND_DEAD = "limit: locks stay if a group is silent and the driver dies"
    REVISION_ORDER = "limit: a put after an early answer can get a lower revision than the commit"


type Change = Mistake | Limit


class Extra(Enum):
    """The steps that only some cases have."""

    FAULTS = auto()  # noes without a conflict, dead drivers, withdrawals, sessions, forgetting
    SILENCE = auto()  # the last group never answers
    DELETION = auto()  # of any one group, without force
    LOGS = auto()  # lagging replicas, and the replay of an archive


class Protocol(Enum):
    VOTES = auto()
    TWO_PHASES = auto()  # the commit of version 0.9.0


class Transaction(NamedTuple):
    """Each key is a letter."""

    reads: str = ""
    writes: str = ""
    attempts: tuple[Protocol, ...] = (Protocol.VOTES,)


class Plain(NamedTuple):
    """A put or a linearizable read, as etcd's clients make them."""

    key: str
    writes: bool


@dataclass(frozen=True)
class Case:
    """Its operations are numbered: first the transactions, and then the plain ones."""

    name: str
    groups: tuple[str, ...]  # the keys of each group
    transactions: tuple[Transaction, ...]
    plain: tuple[Plain, ...] = ()
    extras: tuple[Extra, ...] = ()

    def __str__(self) -> str:
        return self.name

    @cached_property
    def group_of(self) -> dict[str, int]:
        return {key: g for g, keys in enumerate(self.groups) for key in keys}

    @cached_property
    def attempts(self) -> list[tuple[int, Protocol]]:
        """The transaction and the protocol of each attempt."""
        return [(t, each) for t, own in enumerate(self.transactions) for each in own.attempts]

    @cached_property
    def used(self) -> list[list[int]]:
        """The groups of each transaction, with its coordinator first."""
        keys = (each.reads + each.writes for each in self.transactions)
        return [sorted({self.group_of[key] for key in own}) for own in keys]

    @cached_property
    def writes(self) -> list[str]:
        """The keys that each operation writes."""
        plain = [each.key if each.writes else "" for each in self.plain]
        return [each.writes for each in self.transactions] + plain


TWO, THREE, FAULTS = ("x", "y"), ("x", "y", "z"), (Extra.FAULTS,)
WRITES_TWO, WRITES_THREE = (Transaction(writes="xy"),), (Transaction(writes="xyz"),)
PUT_W, PUT_Y = Plain("w", writes=True), Plain("y", writes=True)
GET_X, GET_Y = Plain("x", writes=False), Plain("y", writes=False)


def repeated(protocol: Protocol) -> tuple[Transaction]:
    """A call that is repeated at a second node."""
    return (Transaction(writes="xy", attempts=(Protocol.VOTES, protocol)),)


LATE = Case("late messages", TWO, WRITES_TWO, (PUT_Y,), FAULTS)
TWO_DRIVERS = Case("two drivers", TWO, repeated(Protocol.VOTES), extras=FAULTS)
UPGRADE = Case("an upgrade", TWO, repeated(Protocol.TWO_PHASES), extras=FAULTS)
ETCD = Case("etcd's clients", TWO, (Transaction("y", "xy"),), (PUT_Y, GET_X, GET_Y))
SKEW = Case("write skew", TWO, (Transaction("y", "x"), Transaction("x", "y")), extras=FAULTS)
SILENT = Case("a silent group", THREE, WRITES_THREE, extras=(Extra.SILENCE,))
DELETED = Case("a deleted group", THREE, WRITES_THREE, extras=(*FAULTS, Extra.DELETION))
REPLICAS = Case("replicas and archive", ("wx", "y"), WRITES_TWO, (PUT_W,), (*FAULTS, Extra.LOGS))
CASES = (LATE, TWO_DRIVERS, UPGRADE, ETCD, SKEW, SILENT, DELETED, REPLICAS)

CHANGES: dict[Change, Case] = dict.fromkeys(Mistake, LATE)
CHANGES |= {
    Mistake.NO_WITHDRAWAL: SILENT,
    Mistake.SESSION_IGNORED: TWO_DRIVERS,
    Mistake.ABORT_FROM_VOTE: TWO_DRIVERS,
    Mistake.FINISH_ENDS_ANY_ATTEMPT: UPGRADE,
    Mistake.OLD_ADOPTS_PREPARE: UPGRADE,
    Mistake.READS_SKIP_LOCKS: ETCD,
    Mistake.WRITES_SKIP_LOCKS: ETCD,
    Mistake.NO_READ_LOCKS: SKEW,
    Mistake.DELETES_BUSY_GROUP: DELETED,
    Mistake.REVISION_OF_VOTE: REPLICAS,
    Mistake.SEQUENTIAL_SKIPS_LOCKS: REPLICAS,
    Mistake.REPLAY_COMMITS_EARLY: REPLICAS,
    Mistake.REPLAY_FORGETS_EARLY: REPLICAS,
    Mistake.REPLAY_IGNORES_VOTES: REPLICAS,
    Limit.SILENT_AND_DEAD: SILENT,
    Limit.REVISION_ORDER: REPLICAS,
}
