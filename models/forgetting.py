"""Forgetting: one attempt is whole and takes effect once, although its groups forget their votes.

There are two groups, and group 0 is the coordinator. Each message that was ever sent may arrive at
any later time, and any number of times. Each answer that a group has ever given may be used at any
later time, by the driver or by any number of resolvers. A driver that dies just takes no more step.

The client sends its call only once, and so takes the answer "ended" for "no effect".
"""

import sys
from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum, IntEnum, auto
from typing import NamedTuple

from search import check
from tuples import put

COORDINATOR = 0
GROUPS = (0, 1)

# What a group has ever answered, as bits. FIRST_NO is a no that comes from the check of a vote, and
# not from a record or the floor. It alone proves that the group has never voted yes.
YES, NO, FIRST_NO, APPLIED = 1, 2, 4, 8


class Mistake(Enum):
    FLOOR_NOT_RAISED = "a group drops its noes, but does not raise its floor"
    DROPS_ABOVE_FLOOR = "a group also drops the no just above its floor"
    COMMIT_LEAVES_NO_NO = "the record of a commit is dropped without becoming a no"
    SINCE_READ_AGAIN = "the driver reads `since` again for a repeated vote"
    POLL_LEAVES_NO_NO = "a poll or an abort that finds no record leaves none"
    REFUSAL_IS_NO = "the driver takes a vote that the store never saw for a no"
    DECIDING_RECORDS = "a deciding commit that finds no prepare is recorded"
    ENDED_ALWAYS = 'the driver always passes "ended" on'
    ENDED_AFTER_ANY_NO = 'the driver passes "ended" on after any no of the coordinator'
    SESSION_BEFORE_FLOOR = "the coordinator checks the session before the floor"
    ENDED_SKIPS_LOCK = "a command of an ended session does not wait for the prepare of its number"


class Case(NamedTuple):
    # For each group, the last index of its log. A group with 0 counts no index, and keeps each no.
    last_index: tuple[int, int]
    sessions: bool  # whether the session may end, and its number be settled


class Record(IntEnum):
    NONE = auto()
    PREPARED = auto()
    COMMITTED = auto()
    NO = auto()


class Driver(IntEnum):
    READING = auto()
    VOTING = auto()
    COMMITTING = auto()
    WITHDRAWING = auto()
    ABORTING = auto()


class Group(NamedTuple):
    applied: int = 0  # the index of the last applied entry
    floor: int = 0
    record: Record = Record.NONE
    no_index: int = 0  # of the entry that made the no
    writes: int = 0  # how often the writes were applied
    said: int = 0


class State(NamedTuple):
    groups: tuple[Group, ...] = (Group(), Group())
    since: tuple[int, ...] = ()
    driver: Driver = Driver.READING
    has_ended: bool = False  # the session has ended, or moved past the number
    is_settled: bool = False  # the session has an answer for the number
    promise: str | None = None  # an answer after which the writes must never be applied


Steps = Iterator[tuple[str, State]]


@dataclass(frozen=True)
class Forgetting:
    case: Case
    mistake: Mistake | None

    def start(self) -> State:
        return State()

    def steps(self, state: State) -> Steps:
        yield from self.driver_steps(state)
        for g, group in enumerate(state.groups):
            last = self.case.last_index[g]
            if last and group.applied == last:
                continue
            # An entry that changes nothing else stands for the other writes to the group.
            group = group._replace(applied=group.applied + bool(last))
            for step, after in self.entries(state, g, group):
                yield f"g{g} {step}", state._replace(groups=put(state.groups, g, after))
        if self.case.sessions and state.driver is not Driver.READING:
            yield from self.session_steps(state)

    def driver_steps(self, state: State) -> Steps:
        if state.driver is Driver.READING and len(state.since) == len(GROUPS):
            yield "the driver sends the votes", state._replace(driver=Driver.VOTING)
        elif state.driver is Driver.READING:
            g = len(state.since)
            for index in range(state.groups[g].applied + 1):
                after = state._replace(since=(*state.since, index))
                yield f"the driver reads since = {index} at a replica of g{g}", after
        elif state.driver is Driver.VOTING:
            if all(group.said & YES for group in state.groups):
                after = state._replace(driver=Driver.COMMITTING)
                yield 'the driver answers "committed"', after
            yield "the driver misses a vote", state._replace(driver=Driver.WITHDRAWING)
            then = Driver.ABORTING if self.mistake is Mistake.REFUSAL_IS_NO else Driver.WITHDRAWING
            yield "a new policy of users refuses a copy of a vote", state._replace(driver=then)

    def entries(self, state: State, g: int, group: Group) -> Iterator[tuple[str, Group]]:
        """Yields each entry that the group may apply next, and the group after it."""
        if self.case.last_index[g]:
            yield "applies another entry", group
            for floor in range(group.floor, group.applied):
                yield f"forgets its noes up to {floor}", self.forget_votes(group, floor)
        if state.driver is Driver.READING:
            return
        yield from self.votes(state, g, group)
        yield "is polled", self.poll(group)
        yield from self.ends(state, g, group)
        if group.record is Record.COMMITTED and state.groups[1 - g].record is not Record.PREPARED:
            if self.mistake is Mistake.COMMIT_LEAVES_NO_NO:
                yield "forgets the commit", group._replace(record=Record.NONE)
            else:
                yield "forgets the commit", refuse(group, NO)

    def votes(self, state: State, g: int, group: Group) -> Iterator[tuple[str, Group]]:
        if group.record is not Record.NONE:
            return  # the record gives the answer, which is in `said` already
        reads_again = self.mistake is Mistake.SINCE_READ_AGAIN
        since = state.groups[g].applied if reads_again else state.since[g]
        is_closed = g == COORDINATOR and (state.has_ended or state.is_settled or group.writes > 0)
        if since < group.floor and not (is_closed and self.mistake is Mistake.SESSION_BEFORE_FLOOR):
            yield "votes no, because of its floor", refuse(group, NO)
        elif is_closed:
            yield "votes no, because of the session", refuse(group, NO | FIRST_NO)
        else:
            yield "votes yes", group._replace(record=Record.PREPARED, said=group.said | YES)
            yield "votes no", refuse(group, NO | FIRST_NO)

    def poll(self, group: Group) -> Group:
        if group.record is not Record.NONE:
            return group
        if self.mistake is Mistake.POLL_LEAVES_NO_NO:
            return group._replace(said=group.said | NO)
        return refuse(group, NO)

    def ends(self, state: State, g: int, group: Group) -> Iterator[tuple[str, Group]]:
        first, second = state.groups
        said, is_prepared = first.said | second.said, group.record is Record.PREPARED
        if state.driver is Driver.COMMITTING or said & APPLIED:
            yield "applies a certain commit", commit(group)
        if g == COORDINATOR and first.said & second.said & YES:
            records = is_prepared or self.mistake is Mistake.DECIDING_RECORDS
            after = commit(group) if records else group
            if after.record is not Record.COMMITTED:
                after = after._replace(said=after.said | NO)
            yield "applies a deciding commit", after
        withdraws = state.driver is Driver.WITHDRAWING and g == COORDINATOR
        if said & NO or withdraws or state.driver is Driver.ABORTING:
            yield "applies an abort", refuse(group, NO) if is_prepared else self.poll(group)

    def forget_votes(self, group: Group, floor: int) -> Group:
        reach = floor + (self.mistake is Mistake.DROPS_ABOVE_FLOOR)
        if group.record is Record.NO and group.no_index <= reach:
            group = group._replace(record=Record.NONE, no_index=0)
        return group if self.mistake is Mistake.FLOOR_NOT_RAISED else group._replace(floor=floor)

    def session_steps(self, state: State) -> Steps:
        """The number may be settled at any time. The driver does so after a no or a withdrawal."""
        coordinator = state.groups[COORDINATOR]
        is_locked = coordinator.record is Record.PREPARED
        if not state.has_ended:
            yield "the session ends", state._replace(has_ended=True)
            if not is_locked and not coordinator.writes:
                after = state._replace(is_settled=True, promise='the session answered "aborted"')
                yield "the number is settled", after
        elif not is_locked or self.mistake is Mistake.ENDED_SKIPS_LOCK:
            if not coordinator.writes:
                after = state._replace(promise='the session had answered "ended" before')
                yield 'the session answers "ended"', after
            if state.driver is not Driver.COMMITTING and self.passes_ended_on(coordinator):
                after = state._replace(promise='its client heard "no effect"')
                yield 'the session answers "ended", and the driver passes that on', after

    def passes_ended_on(self, coordinator: Group) -> bool:
        proof = NO if self.mistake is Mistake.ENDED_AFTER_ANY_NO else FIRST_NO
        return bool(coordinator.said & proof) or self.mistake is Mistake.ENDED_ALWAYS

    def violation(self, state: State) -> str | None:
        is_applied = any(group.writes for group in state.groups)
        is_committed = state.driver is Driver.COMMITTING or any(
            group.said & APPLIED for group in state.groups
        )
        if is_applied and state.promise:
            return f"the transaction took effect, but {state.promise}"
        for g, group in enumerate(state.groups):
            if group.writes > 1:
                return f"g{g} has applied the writes twice"
            if is_committed and not group.writes and group.record is not Record.PREPARED:
                return f"the transaction is committed, but g{g} has lost its part"
        return None


def refuse(group: Group, answer: int) -> Group:
    return group._replace(record=Record.NO, no_index=group.applied, said=group.said | answer)


def commit(group: Group) -> Group:
    """Records the commit, even over a no. Only a prepare has writes to apply."""
    writes = group.writes + (group.record is Record.PREPARED)
    return group._replace(
        record=Record.COMMITTED, no_index=0, writes=writes, said=group.said | APPLIED
    )


IN_COORDINATOR = Case(last_index=(7, 0), sessions=True)
IN_OTHER = Case(last_index=(0, 7), sessions=False)
IN_BOTH = Case(last_index=(4, 4), sessions=False)
CASES = (IN_COORDINATOR, IN_OTHER, IN_BOTH)
MISTAKES = dict.fromkeys(Mistake, IN_OTHER) | {
    Mistake.ENDED_ALWAYS: IN_COORDINATOR,
    Mistake.ENDED_AFTER_ANY_NO: IN_COORDINATOR,
    Mistake.SESSION_BEFORE_FLOOR: IN_COORDINATOR,
    Mistake.ENDED_SKIPS_LOCK: IN_COORDINATOR,
}

if __name__ == "__main__":
    sys.exit(check(Forgetting, CASES, MISTAKES.items()))
