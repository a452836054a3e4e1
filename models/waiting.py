"""Waiting: votes and reservations that wait for locks never deadlock, even without timeouts.

Each group has one key, which a transaction reads or writes. The first step chooses the transactions
of a run from all that the case allows. A transaction reserves some of its keys in the order of the
groups, and then asks all groups for their votes. Nothing fails, and nothing but a lock causes a no.
"""

import sys
from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum, IntEnum, auto
from itertools import combinations, combinations_with_replacement, product
from typing import NamedTuple

from search import check
from tuples import put


class Mistake(Enum):
    NOBODY_WAITS = "a vote that meets a lock in its last group is a no"
    WAITS_EVERYWHERE = "a vote waits in any of its groups"
    WAITS_FOR_RESERVED = "a vote also waits for the locks of a reserved transaction"
    RESERVED_GIVES_UP = "the votes of a reserved transaction wait only as others do"
    PARTLY_RESERVED_WAITS = "a transaction waits everywhere although it has reserved only some keys"
    RESERVATIONS_OVERLAP = "a reservation does not wait for another one"
    RESERVES_IN_ANY_ORDER = "a transaction reserves in its groups in any order"


class Limit(Enum):
    THREE_GROUPS = "limit: two transactions of three groups can abort each other"


class Case(NamedTuple):
    groups: int
    transactions: int
    width: int  # the number of groups in a transaction
    reads: bool  # whether a transaction may have keys that it only reads
    partly: bool  # whether a transaction may reserve only some of its keys


class Transaction(NamedTuple):
    groups: tuple[int, ...]
    writes: tuple[int, ...]
    reserves: tuple[int, ...]

    @property
    def is_reserved(self) -> bool:
        return self.reserves == self.groups

    def __str__(self) -> str:
        return "uses {}, writes {}, reserves {}".format(*map(list, self))


class Part(IntEnum):
    NEW = auto()
    RESERVING = auto()  # it holds the reservation, and waits for an earlier prepared write
    RESERVED = auto()
    PREPARED = auto()
    ENDED = auto()


class Progress(NamedTuple):
    parts: tuple[Part, ...]  # for each group
    commits: bool | None = None  # None until the votes have decided


class State(NamedTuple):
    transactions: tuple[Transaction, ...] = ()
    progress: tuple[Progress, ...] = ()

    def with_part(self, t: int, g: int, part: Part) -> State:
        own = self.progress[t]
        after = Progress(put(own.parts, g, part), own.commits)
        return State(self.transactions, put(self.progress, t, after))

    def deciding(self, t: int, *, commits: bool) -> State:
        after = Progress(self.progress[t].parts, commits)
        return State(self.transactions, put(self.progress, t, after))

    def others(self, t: int, g: int, *parts: Part) -> list[int]:
        return [o for o, each in enumerate(self.progress) if o != t and each.parts[g] in parts]


Steps = Iterator[tuple[str, State]]


def subsets(items: tuple[int, ...]) -> list[tuple[int, ...]]:
    return [subset for size in range(len(items) + 1) for subset in combinations(items, size)]


@dataclass(frozen=True)
class Waiting:
    case: Case
    change: Mistake | Limit | None

    def start(self) -> State:
        return State()

    def kinds(self) -> Iterator[Transaction]:
        for groups in combinations(range(self.case.groups), self.case.width):
            writes = subsets(groups)[1:] if self.case.reads else [groups]
            reserves = subsets(groups) if self.case.partly else [(), groups]
            for each in product(writes, reserves):
                yield Transaction(groups, *each)

    def steps(self, state: State) -> Steps:
        if not state.transactions:
            fresh = (Progress((Part.NEW,) * self.case.groups),) * self.case.transactions
            for chosen in combinations_with_replacement(self.kinds(), self.case.transactions):
                # If there are more groups than a transaction uses, the transactions form a ring.
                is_ring = len({each.groups for each in chosen}) == len(chosen)
                if is_ring or self.case.width == self.case.groups:
                    step = "; ".join(f"T{t} {own}" for t, own in enumerate(chosen))
                    yield step, State(chosen, fresh)
        for t in range(len(state.transactions)):
            yield from self.steps_of(state, t, is_certain=False)

    def steps_of(self, state: State, t: int, *, is_certain: bool) -> Steps:
        """With `is_certain`, leaves out each no in place of which the vote may also wait."""
        own, (parts, commits) = state.transactions[t], state.progress[t]
        if commits is not None:
            for g in own.groups:
                if parts[g] is not Part.ENDED:
                    yield f"T{t} ends in g{g}", state.with_part(t, g, Part.ENDED)
        if left := [g for g in own.reserves if parts[g] in (Part.NEW, Part.RESERVING)]:
            for g in left if self.change is Mistake.RESERVES_IN_ANY_ORDER else left[:1]:
                yield from self.reserve(state, t, g)
        else:
            for g in own.groups:  # a vote that is under way may still arrive after a no
                if parts[g] in (Part.NEW, Part.RESERVED):
                    yield from self.vote(state, t, g, is_certain=is_certain)

    def reserve(self, state: State, t: int, g: int) -> Steps:
        is_new = state.progress[t].parts[g] is Part.NEW
        is_taken = state.others(t, g, Part.RESERVING, Part.RESERVED)
        if is_new and is_taken and self.change is not Mistake.RESERVATIONS_OVERLAP:
            return
        if not any(g in state.transactions[o].writes for o in state.others(t, g, Part.PREPARED)):
            yield f"T{t} has reserved g{g}", state.with_part(t, g, Part.RESERVED)
        elif is_new:
            yield f"T{t} reserves g{g}, and waits", state.with_part(t, g, Part.RESERVING)

    def vote(self, state: State, t: int, g: int, *, is_certain: bool) -> Steps:
        own = state.transactions[t]
        if g in own.writes:
            owners = state.others(t, g, Part.RESERVING, Part.RESERVED, Part.PREPARED)
        else:
            prepared = state.others(t, g, Part.PREPARED)
            owners = [o for o in prepared if g in state.transactions[o].writes]
        if not owners:
            after = state.with_part(t, g, Part.PREPARED)
            if all(after.progress[t].parts[each] is Part.PREPARED for each in own.groups):
                after = after.deciding(t, commits=True)
            yield f"g{g} votes yes on T{t}", after
            return
        # A group looks at only one of several owners, and it may be any of them.
        waits = [self.waits(state, own, g, owner) for owner in owners]
        if not (any(waits) if is_certain else all(waits)):
            after = state.with_part(t, g, Part.ENDED).deciding(t, commits=False)
            yield f"g{g} votes no on T{t}", after

    def waits(self, state: State, own: Transaction, g: int, owner: int) -> bool:
        if own.is_reserved and self.change is not Mistake.RESERVED_GIVES_UP:
            return True
        if own.reserves and self.change is Mistake.PARTLY_RESERVED_WAITS:
            return True
        if g != own.groups[-1] and self.change is not Mistake.WAITS_EVERYWHERE:
            return False
        is_prepared = state.progress[owner].parts[g] is Part.PREPARED
        if not is_prepared or state.transactions[owner].is_reserved:
            return self.change is Mistake.WAITS_FOR_RESERVED
        return self.change is not Mistake.NOBODY_WAITS

    def violation(self, state: State) -> str | None:
        outcomes = [each.commits for each in state.progress]
        for t, own in enumerate(state.transactions):
            if own.is_reserved and outcomes[t] is False:
                return f"T{t} is aborted, although it has reserved all its keys"
        steps = (self.steps_of(state, t, is_certain=True) for t in range(len(outcomes)))
        if None in outcomes and not any(map(any, steps)):
            return "the transactions wait for each other"
        has_winner = self.case.width == 2 or self.change is Limit.THREE_GROUPS
        if has_winner and not self.case.partly and set(outcomes) == {False}:
            return "all transactions have aborted each other"
        return None


PAIRS = Case(groups=2, transactions=2, width=2, reads=True, partly=True)
WRITERS = Case(groups=2, transactions=2, width=2, reads=False, partly=False)
TRIPLES = Case(groups=2, transactions=3, width=2, reads=True, partly=True)
RING = Case(groups=3, transactions=3, width=2, reads=True, partly=False)
WIDE = Case(groups=3, transactions=2, width=3, reads=True, partly=False)
CASES = (WRITERS, PAIRS, TRIPLES, RING, WIDE)
CHANGES: dict[Mistake | Limit, Case] = dict.fromkeys(Mistake, PAIRS)
CHANGES |= {Mistake.NOBODY_WAITS: WRITERS, Limit.THREE_GROUPS: WIDE}

if __name__ == "__main__":
    sys.exit(check(Waiting, CASES, CHANGES.items()))
