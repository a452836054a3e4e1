"""Lost groups: a forced deletion or a recovery leaves one attempt whole.

There are three participants, and group 0 is the coordinator. A lost group answers nothing, but one
replica survives with a prefix of its log. The group may get its quorum back until it is deleted,
which ends a command that concerns it. Commands run one after the other, and may fail at any step.

A message may arrive late and repeatedly, and an answer may be used at any later time. Each `Limit`
drops one of these assumptions, or demands more:

- When a command begins, the driver is dead, and no END(commit) is under way. Answers that a lost
  group gave before are not used any more. No further group is lost during the command.
- A survivor does not lag behind a commit that another group has forgotten.
- A recovered group must agree with the others only if each survivor has its group's yes, and no
  lost group has returned since the first command began.
"""

import sys
from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum, IntEnum, auto
from itertools import chain
from typing import NamedTuple

from search import check
from tuples import put

COORDINATOR = 0
PARTICIPANTS = (0, 1, 2)
ALL_PARTICIPANTS = 0b111


class Mistake(Enum):
    NO_WITNESS = "the survivor's commit is not handed to `default`"
    WITNESS_YIELDS_TO_NO = "`default` does not record a commit over a no"
    WITNESS_IGNORES_SILENCE = "`default` forgets a commit although a group is silent"
    DELETED_HOLDS = "a deleted group counts as holding the prepare"
    KEPT_WITHOUT_WITNESS = "a recovery does not hand the commit that it has found to `default`"
    DELETED_IS_NO = "a resolver aborts as soon as `default` has no commit for a deleted group"
    OLD_ANSWERS = "a resolver aborts with answers from before it learned of the deletion"
    DEFAULT_VOTES_TWICE = "the yes of `default` also counts for a deleted group"
    NO_COORDINATOR = "a recovery commits after all yes, although the coordinator has no quorum"
    SURVIVORS_UNASKED = "a recovery does not ask the survivors of other lost groups"
    DEFAULT_UNASKED = "a recovery asks `default` only in place of a deleted group"
    RECOVERY_WITHDRAWS = "a recovery that reaches no commit aborts in the coordinator"


class Limit(Enum):
    EARLY_ANSWER = "limit: the end of a lost group can drop a commit that was answered early"
    LATE_COMMIT = "limit: it can split a transaction whose driver or resolver still sends commits"
    OLD_SURVIVOR = "limit: a survivor that lags behind a forgotten commit loses its part"
    RETURN = "limit: a group that returns can bring a commit that a recovered group has dropped"


class Case(NamedTuple):
    losses: int
    default: int = 3  # the number of the group `default`, which may be a participant
    deletes: bool = True  # if not, no command gets to its deletion, and nothing is assumed


class Record(IntEnum):
    NONE = auto()
    PREPARED = auto()
    COMMITTED = auto()
    NO = auto()


class Health(IntEnum):
    UP = auto()
    LOST = auto()
    DELETED = auto()
    RECOVERED = auto()  # deleted, and replaced by a new group with the data of its survivor


class Driver(IntEnum):
    VOTING = auto()
    WITHDRAWING = auto()
    GONE = auto()


class Replica(NamedTuple):
    record: Record = Record.NONE
    voted_yes: bool = False
    has_writes: bool = False

    def prefixes(self) -> set[Replica]:
        """Returns what a replica may hold that lags behind this one."""
        earlier = {Replica(), self}
        if self.voted_yes:
            earlier.add(Replica(Record.PREPARED, voted_yes=True))
        if self.has_writes:
            earlier.add(Replica(Record.COMMITTED, voted_yes=True, has_writes=True))
        return earlier


class Group(NamedTuple):
    health: Health = Health.UP
    log: Replica = Replica()  # the state after the whole log
    survivor: Replica = Replica()

    @property
    def exists(self) -> bool:
        return self.health in (Health.UP, Health.LOST)


class Command(NamedTuple):
    group: int
    recovers: bool  # if not, it deletes by force
    unasked: int = 0  # the groups that its resolution has yet to ask, as bits
    all_yes: bool = False
    commits: bool = False  # whether it has found or reached a commit
    has_witness: bool = False


class State(NamedTuple):
    groups: tuple[Group, ...]
    driver: Driver = Driver.VOTING
    command: Command | None = None
    # What the driver and the resolvers may know, and so which messages may be under way.
    yes: int = 0  # the groups whose yes is known, as bits
    polled: int = 0  # the groups that have answered without a commit since the last deletion
    certain: bool = False
    aborting: bool = False
    # What has happened.
    ever_lost: int = 0  # as bits
    is_answered: bool = False
    is_forgotten: bool = False
    had_command: bool = False
    is_excused: bool = False  # a recovered group need not agree with the others

    def with_group(self, g: int, group: Group) -> State:
        return self._replace(groups=put(self.groups, g, group))

    def those(self, *healths: Health) -> list[int]:
        return [g for g, group in enumerate(self.groups) if group.health in healths]

    def has_record(self, record: Record) -> bool:
        return any(each.health is Health.UP and each.log.record is record for each in self.groups)

    def has_deleted(self) -> bool:
        return not all(group.exists for group in self.groups)

    def recording(self, g: int, record: Record) -> State:
        """Returns the state after a group has made a record, which anybody may then hear of."""
        group = self.groups[g]
        old = group.log
        log = Replica(
            record,
            old.voted_yes or record is Record.PREPARED,
            old.has_writes or (old.record is Record.PREPARED and record is Record.COMMITTED),
        )
        return self.with_group(g, group._replace(log=log)).heard(g)

    def heard(self, g: int) -> State:
        match self.groups[g].log.record:
            case Record.PREPARED:
                return self._replace(yes=self.yes | 1 << g)
            case Record.COMMITTED:
                return self._replace(certain=True)
            case Record.NO if g in PARTICIPANTS:
                return self._replace(aborting=True)
            case _:
                return self

    def after_poll(self, g: int) -> State:
        return self.recording(g, Record.NO) if self.groups[g].log.record is Record.NONE else self


Steps = Iterator[tuple[str, State]]


def bits(groups: list[int]) -> int:
    return sum(1 << g for g in groups)


@dataclass(frozen=True)
class LostGroups:
    case: Case
    change: Mistake | Limit | None

    def start(self) -> State:
        return State((Group(),) * max(len(PARTICIPANTS), self.case.default + 1))

    def name(self, g: int) -> str:
        return "default" if g == self.case.default else f"g{g}"

    def steps(self, state: State) -> Steps:
        if state.driver is Driver.VOTING:
            yield "the driver misses a vote", state._replace(driver=Driver.WITHDRAWING)
            if state.yes == ALL_PARTICIPANTS:
                after = state._replace(driver=Driver.GONE, is_answered=True, certain=True)
                yield 'the driver answers "committed"', after
        for g in state.those(Health.UP):
            for step, after in self.entries(state, g):
                yield f"{self.name(g)} {step}", after
        yield from self.resolutions(state)
        yield from self.losses(state)
        if state.command:
            yield from self.command_steps(state, state.command)
            yield "the command fails", state._replace(command=None)
        else:
            yield from self.commands(state)

    def entries(self, state: State, g: int) -> Steps:
        record = state.groups[g].log.record
        if record is Record.NONE and g in PARTICIPANTS:
            yield "votes yes", state.recording(g, Record.PREPARED)
            yield "votes no", state.recording(g, Record.NO)
        elif record is Record.PREPARED:
            if state.certain:
                yield "applies a certain commit", state.recording(g, Record.COMMITTED)
            if g == COORDINATOR and self.known_yes(state) == ALL_PARTICIPANTS:
                yield "applies a deciding commit", state.recording(g, Record.COMMITTED)
            if state.aborting or (g == COORDINATOR and state.driver is Driver.WITHDRAWING):
                yield "applies an abort", state.recording(g, Record.NO)
        elif record is Record.COMMITTED and not self.is_needed(state, g):
            yield "forgets the commit", state.recording(g, Record.NO)._replace(is_forgotten=True)

    def known_yes(self, state: State) -> int:
        if self.change is Mistake.DEFAULT_VOTES_TWICE and state.yes & 1 << self.case.default:
            return state.yes | bits(state.those(Health.DELETED, Health.RECOVERED))
        return state.yes

    def is_needed(self, state: State, g: int) -> bool:
        """Whether the group keeps its commit: an existing group holds the prepare, or is silent."""
        is_hasty = self.change is Mistake.WITNESS_IGNORES_SILENCE and g == self.case.default
        if state.those(Health.LOST) and not is_hasty:
            return True
        if self.change is Mistake.DELETED_HOLDS and state.has_deleted():
            return True
        return state.has_record(Record.PREPARED)

    def resolutions(self, state: State) -> Steps:
        """A resolver that meets a deleted group asks `default` and the others, one by one."""
        is_missing = state.has_deleted()
        if state.aborting or not (is_missing or self.change is Mistake.OLD_ANSWERS):
            return
        for g in state.those(Health.UP):
            if state.groups[g].log.record is not Record.COMMITTED:
                after = state.after_poll(g)._replace(polled=state.polled | 1 << g)
                yield f"a resolver polls {self.name(g)}, and finds no commit", after
        needed = bits(state.those(Health.UP, Health.LOST))
        if self.change is Mistake.DELETED_IS_NO:
            needed = 1 << self.case.default
        if is_missing and state.polled & needed == needed:
            after = state._replace(aborting=True, polled=0)
            yield "the resolver takes the deleted group for a no", after

    def losses(self, state: State) -> Steps:
        for g in state.those(Health.LOST):
            command = None if state.command and state.command.group == g else state.command
            is_excused = state.is_excused or (state.had_command and self.change is not Limit.RETURN)
            after = state.with_group(g, Group(log=state.groups[g].log)).heard(g)
            yield f"g{g} returns", after._replace(command=command, is_excused=is_excused)
        if state.ever_lost.bit_count() == self.case.losses or state.command:
            return
        # Groups 1 and 2 are alike, so it is enough to lose them in this order.
        for g in (COORDINATOR, 2 if state.ever_lost & 1 << 1 else 1):
            if state.ever_lost & 1 << g or g == self.case.default:
                continue
            log = state.groups[g].log
            for survivor in sorted(log.prefixes()):
                is_old = state.is_forgotten and log.has_writes and not survivor.has_writes
                if is_old and self.change is not Limit.OLD_SURVIVOR:
                    continue
                after = state.with_group(g, Group(Health.LOST, log, survivor))._replace(
                    ever_lost=state.ever_lost | 1 << g,
                    is_excused=state.is_excused or log.voted_yes != survivor.voted_yes,
                )
                yield f"g{g} is lost, and its survivor has {survivor.record.name}", after

    def commands(self, state: State) -> Steps:
        lost = state.those(Health.LOST)
        if lost and self.case.deletes and self.change is not Limit.LATE_COMMIT:
            state = state._replace(
                driver=Driver.GONE,
                yes=state.yes & ~bits(lost),
                certain=state.has_record(Record.COMMITTED),
            )
        for g in lost:
            record = state.groups[g].survivor.record
            command = Command(g, recovers=False, commits=record is Record.COMMITTED)
            after = state._replace(command=command, had_command=True)
            yield f"the forced deletion of g{g} begins", after
            if record is Record.PREPARED:
                unasked = ALL_PARTICIPANTS & ~(1 << g)
                if self.change is not Mistake.DEFAULT_UNASKED:
                    unasked |= 1 << self.case.default
                command = command._replace(unasked=unasked, all_yes=True)
            after = after._replace(command=command._replace(recovers=True))
            yield f"the recovery of g{g} begins", after

    def command_steps(self, state: State, command: Command) -> Steps:
        if command.unasked:
            for g in range(len(state.groups)):
                if command.unasked & 1 << g:
                    yield f"the recovery asks {self.name(g)}", self.ask(state, command, g)
        elif command.all_yes and not command.commits:
            yield "the recovery has all yes, and tries to commit", self.decide(state, command)
        elif command.commits and not command.has_witness and self.hands_over(state, command):
            after = self.witness(state)._replace(command=command._replace(has_witness=True))
            yield "the command hands the commit to default", after
        else:
            yield from self.withdrawals(state, command)
            if self.case.deletes:
                yield self.deletion(state, command)

    def ask(self, state: State, command: Command, g: int) -> State:
        group = state.groups[g]
        if group.health is Health.LOST:
            is_asked = self.change is not Mistake.SURVIVORS_UNASKED
            record = group.survivor.record if is_asked else Record.NONE
        else:
            asked = g if group.exists else self.case.default
            state = state.after_poll(asked)
            record = state.groups[asked].log.record
        is_yes = record is Record.PREPARED and group.exists
        return state._replace(
            command=command._replace(
                unasked=command.unasked & ~(1 << g),
                all_yes=command.all_yes and (is_yes or g not in PARTICIPANTS),
                commits=command.commits or record is Record.COMMITTED,
            )
        )

    def decide(self, state: State, command: Command) -> State:
        coordinator = state.groups[COORDINATOR]
        if coordinator.health is Health.UP:
            state = state._replace(yes=ALL_PARTICIPANTS)  # the deciding commit may come again
            commits = coordinator.log.record in (Record.PREPARED, Record.COMMITTED)
            state = state.recording(COORDINATOR, Record.COMMITTED) if commits else state
        else:
            commits = self.change is Mistake.NO_COORDINATOR
        return state._replace(command=command._replace(all_yes=False, commits=commits))

    def hands_over(self, state: State, command: Command) -> bool:
        if state.groups[command.group].survivor.record is Record.COMMITTED:
            return self.change is not Mistake.NO_WITNESS
        return self.change is not Mistake.KEPT_WITHOUT_WITNESS

    def witness(self, state: State) -> State:
        has_no = state.groups[self.case.default].log.record is Record.NO
        if has_no and self.change is Mistake.WITNESS_YIELDS_TO_NO:
            return state
        return state.recording(self.case.default, Record.COMMITTED)

    def withdrawals(self, state: State, command: Command) -> Steps:
        if self.change is Mistake.RECOVERY_WITHDRAWS and command.recovers and not command.commits:
            coordinator = state.groups[COORDINATOR]
            if coordinator.health is Health.UP and coordinator.log.record is Record.PREPARED:
                yield "the recovery aborts in g0", state.recording(COORDINATOR, Record.NO)

    def deletion(self, state: State, command: Command) -> tuple[str, State]:
        g = command.group
        voted_yes, survivor = state.groups[g].log.voted_yes, state.groups[g].survivor
        keeps = command.recovers and (survivor.has_writes or command.commits)
        health = Health.RECOVERED if command.recovers else Health.DELETED
        polled = state.polled & ~(1 << self.case.default)  # it is asked in place of the group
        after = state.with_group(g, Group(health, Replica(Record.NO, voted_yes, keeps)))._replace(
            command=None, polled=polled if self.change is Mistake.OLD_ANSWERS else 0
        )
        outcome = f", and replaced {'with' if keeps else 'without'} its part"
        return f"g{g} is deleted{outcome if command.recovers else ''}", after

    def violation(self, state: State) -> str | None:
        return self.split(state) or self.leftover(state)

    def leftover(self, state: State) -> str | None:
        is_left = state.has_record(Record.PREPARED) or state.has_record(Record.COMMITTED)
        if not is_left or state.those(Health.LOST):
            return None
        steps = chain(*(self.entries(state, g) for g in state.those(Health.UP)))
        if all(after == state for _, after in chain(steps, self.resolutions(state))):
            return "no group is silent, but a prepare or the record of a commit stays for ever"
        return None

    def split(self, state: State) -> str | None:
        counted = [
            (g, group.log)
            for g, group in enumerate(state.groups[: len(PARTICIPANTS)])
            if self.counts(state, group)
        ]
        is_promised = state.is_answered and (
            not state.has_deleted() or self.change is Limit.EARLY_ANSWER
        )
        if not is_promised and not any(log.has_writes for _, log in counted):
            return None
        for g, log in counted:
            if not log.has_writes and log.record is not Record.PREPARED:
                return f"the transaction is committed, but {self.name(g)} has lost its part"
        if not all(state.groups[g].log.voted_yes for g in PARTICIPANTS):
            return "the transaction is committed without a yes from each group"
        return None

    def counts(self, state: State, group: Group) -> bool:
        """Whether the group must agree with the others. A lost one must once it returns."""
        if group.health is Health.RECOVERED:
            return not state.is_excused
        return group.health is Health.UP


ONE_LOST = Case(losses=1)
TWO_LOST = Case(losses=2)
WITH_DEFAULT = Case(losses=2, default=2)
RETURNING = Case(losses=2, deletes=False)
CASES = (ONE_LOST, TWO_LOST, WITH_DEFAULT, RETURNING)
CHANGES: dict[Mistake | Limit, Case] = dict.fromkeys((*Mistake, *Limit), TWO_LOST)
CHANGES |= {
    Mistake.DELETED_HOLDS: ONE_LOST,
    Mistake.DELETED_IS_NO: ONE_LOST,
    Mistake.OLD_ANSWERS: ONE_LOST,
    Limit.EARLY_ANSWER: ONE_LOST,
    Limit.LATE_COMMIT: ONE_LOST,
    Limit.OLD_SURVIVOR: ONE_LOST,
    Limit.RETURN: WITH_DEFAULT,
    Mistake.DEFAULT_VOTES_TWICE: WITH_DEFAULT,
    Mistake.NO_COORDINATOR: RETURNING,
    Mistake.RECOVERY_WITHDRAWS: RETURNING,
}

if __name__ == "__main__":
    sys.exit(check(LostGroups, CASES, CHANGES.items()))
