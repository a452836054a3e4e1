"""The commit by votes: transactions are whole, take effect once, and are strictly serializable.

Each group is one log, and its replication is taken as right. It votes once on an attempt, and the
client is answered as soon as all votes are yes. A no without a conflict stands for quotas,
permissions, a raised floor and the poll of a resolver.

An attempt has one driver, which may die at any point, or withdraw the coordinator's vote. Each
answer that a group has ever given may be used at any later time. That covers lost, late and
repeated messages, and any number of resolvers. A forgotten attempt is refused for ever, which
forgetting.py justifies.
"""

import sys
from collections.abc import Iterator
from dataclasses import dataclass

from histories import Operation, is_serializable
from replays import Entry, violation_in
from search import check
from tuples import put
from vote_cases import CASES, CHANGES, Case, Change, Extra, Limit, Mistake, Protocol
from vote_state import APPLIED, NO, YES, Client, Driver, Outcome, Record, State, Vote

Steps = Iterator[tuple[str, State]]


@dataclass(frozen=True)
class Votes:
    case: Case
    change: Change | None

    def start(self) -> State:
        groups, attempts = len(self.case.groups), len(self.case.attempts)
        return State(
            votes=((Vote(),) * groups,) * attempts,
            drivers=(Driver.VOTING,) * attempts,
            clients=(Client(),) * len(self.case.transactions),
            plain=(None,) * len(self.case.plain),
            applied=((),) * groups,
            logs=((),) * groups if Extra.LOGS in self.case.extras else (),
        )

    @property
    def has_faults(self) -> bool:
        return Extra.FAULTS in self.case.extras

    def steps(self, state: State) -> Steps:
        for t in range(len(state.clients)):
            yield from self.client_steps(state, t)
        for a, (t, protocol) in enumerate(self.case.attempts):
            operation = state.clients[t].operation
            if operation and len(operation.reads) == len(self.case.transactions[t].reads):
                steps = self.by_votes if protocol is Protocol.VOTES else self.in_two_phases
                for step, after in steps(state, a, t):
                    yield f"T{t}, attempt {a}: {step}", after
        yield from self.plain_steps(state)
        if Extra.DELETION in self.case.extras and state.deleted is None:
            for g in range(len(self.case.groups)):
                if not self.is_busy(state, g) or self.change is Mistake.DELETES_BUSY_GROUP:
                    yield f"g{g} is deleted", state._replace(deleted=g)

    # Keys and locks

    def version(self, state: State, key: str) -> int:
        return sum(key in self.case.writes[op] for op in state.applied[self.case.group_of[key]])

    def holders_of(self, state: State, g: int, t: int) -> list[int]:
        return [a for a in state.holders(g) if self.case.attempts[a][0] == t]

    def is_busy(self, state: State, g: int) -> bool:
        return any(votes[g].record in (Record.PREPARED, Record.COMMITTED) for votes in state.votes)

    def is_locked(self, state: State, key: str, *, for_write: bool) -> bool:
        meets_reads = for_write and self.change is not Mistake.NO_READ_LOCKS
        for a in state.holders(self.case.group_of[key]):
            owner = self.case.transactions[self.case.attempts[a][0]]
            if key in owner.writes or (meets_reads and key in owner.reads):
                return True
        return False

    def can_prepare(self, state: State, t: int, g: int) -> bool:
        own, keys = self.case.transactions[t], self.case.groups[g]
        operation = state.clients[t].operation
        return (
            operation is not None
            and not self.holders_of(state, g, t)
            and all(
                self.version(state, key) == seen for key, seen in operation.reads if key in keys
            )
            and not any(
                self.is_locked(state, key, for_write=key in own.writes)
                for key in own.reads + own.writes
                if key in keys
            )
        )

    # Clients

    def client_steps(self, state: State, t: int) -> Steps:
        client, keys = state.clients[t], self.case.transactions[t].reads
        coordinator, operation = self.case.used[t][0], client.operation
        if operation is None:
            yield f"T{t} begins", state.with_client(t, Client(Operation(state.answered())))
        elif len(operation.reads) < len(keys):
            # The read ignores locks, as a read of an explicit revision does.
            key = keys[len(operation.reads)]
            reads = (*operation.reads, (key, self.version(state, key)))
            after = state.with_client(t, Client(Operation(operation.before, reads)))
            yield f"T{t} reads {key}", after
        elif self.has_faults and not client.has_ended and state.deleted != coordinator:
            after = state.with_client(t, client._replace(has_ended=True))
            yield f"the session of T{t} ends or moves on", after
            is_locked = self.holders_of(state, coordinator, t)
            if not client.stored and (not is_locked or self.change is Mistake.SETTLE_SKIPS_LOCK):
                yield f"T{t} is settled", state.storing(t, Outcome.ABORTED)
            if client.stored and not client.told:
                yield f"the session answers T{t}", state.telling(t, client.stored)

    def plain_steps(self, state: State) -> Steps:
        for p, (key, writes) in enumerate(self.case.plain):
            skips = Mistake.WRITES_SKIP_LOCKS if writes else Mistake.READS_SKIP_LOCKS
            waits = self.is_locked(state, key, for_write=writes) and self.change is not skips
            if state.plain[p] or waits:
                continue
            reads = () if writes else ((key, self.version(state, key)),)
            after = state._replace(plain=put(state.plain, p, Operation(state.answered(), reads)))
            if writes:
                g = self.case.group_of[key]
                after = after.applying(g, len(state.clients) + p).logging(g, Entry.PUT)
            yield f"a client {'writes' if writes else 'reads'} {key}", after

    # The commit by votes

    def by_votes(self, state: State, a: int, t: int) -> Steps:
        used = self.case.used[t]
        yield from self.driver_steps(state, a, t)
        for g in used[:-1] if Extra.SILENCE in self.case.extras else used:
            if g == state.deleted:
                continue
            match state.votes[a][g].record:
                case Record.NONE:
                    yield from self.vote(state, a, t, g)
                case Record.PREPARED:
                    yield from self.end(state, a, t, g)
                case _ if self.has_faults:
                    yield from self.forget(state, a, t, g)

    def has_all_yes(self, state: State, a: int, t: int) -> bool:
        return all(state.votes[a][g].said & YES for g in self.case.used[t])

    def has_no(self, state: State, a: int, t: int) -> bool:
        """A deleted group counts as a no once all others have answered without a commit."""
        used = self.case.used[t]
        if any(state.votes[a][g].said & NO for g in used):
            return True
        others = (state.votes[a][g].said for g in used if g != state.deleted)
        return state.deleted in used and all(said & YES for said in others)

    def driver_steps(self, state: State, a: int, t: int) -> Steps:
        has_no = self.has_no(state, a, t)
        if has_no and not state.clients[t].told and self.change is Mistake.ABORT_FROM_VOTE:
            yield 'the driver answers "aborted"', state.telling(t, Outcome.ABORTED)
        if state.drivers[a] is not Driver.VOTING:
            return
        has_first_yes = state.votes[a][self.case.used[t][0]].said & YES
        if self.has_all_yes(state, a, t) or (has_first_yes and self.change is Mistake.FIRST_YES):
            after = state.with_driver(a, Driver.COMMITTING).telling(t, Outcome.COMMITTED)
            yield 'the driver answers "committed"', after
        if has_no:
            return
        may_miss = self.has_faults or Extra.SILENCE in self.case.extras
        if may_miss and self.change is not Mistake.NO_WITHDRAWAL:
            yield "the driver misses a vote", state.with_driver(a, Driver.WITHDRAWING)
        if self.has_faults or self.change is Limit.SILENT_AND_DEAD:
            yield "the driver dies", state.with_driver(a, Driver.DEAD)

    def vote(self, state: State, a: int, t: int, g: int) -> Steps:
        client = state.clients[t]
        asks_session = g == self.case.used[t][0] and self.change is not Mistake.SESSION_IGNORED
        is_closed = asks_session and (client.stored or client.has_ended)
        is_possible = not is_closed and self.can_prepare(state, t, g)
        if is_possible:
            after = state.with_vote(a, g, Record.PREPARED, YES).logging(g, Entry.PREPARE)
            yield f"g{g} votes yes", after
        if not is_possible or self.has_faults:
            record = Record.NONE if self.change is Mistake.NO_IS_NOT_FINAL else Record.NO
            yield f"g{g} votes no", state.with_vote(a, g, record, NO)

    def end(self, state: State, a: int, t: int, g: int) -> Steps:
        driver, is_coordinator = state.drivers[a], g == self.case.used[t][0]
        is_certain = driver is Driver.COMMITTING or any(v.said & APPLIED for v in state.votes[a])
        decides = is_coordinator or self.change is Mistake.RESOLVES_ANYWHERE
        if is_certain or (decides and self.has_all_yes(state, a, t)):
            after = state.with_vote(a, g, Record.COMMITTED, APPLIED).applying(g, t)
            after = after.storing(t, Outcome.COMMITTED) if is_coordinator else after
            yield f"g{g} commits", after.logging(g, Entry.COMMIT)
        withdraws = is_coordinator or self.change is Mistake.WITHDRAWS_ANYWHERE
        if self.has_no(state, a, t) or (withdraws and driver is Driver.WITHDRAWING):
            yield f"g{g} aborts", state.with_vote(a, g, Record.NO, NO).logging(g, Entry.ABORT)

    def forget(self, state: State, a: int, t: int, g: int) -> Steps:
        is_commit = state.votes[a][g].record is Record.COMMITTED
        # Each other group has voted yes, so an old answer that it holds no prepare is safe.
        others = (state.votes[a][o].record for o in self.case.used[t] if o != state.deleted)
        is_needed = is_commit and Record.PREPARED in others
        if is_needed and self.change is not Mistake.FORGETS_COMMIT_EARLY:
            return
        if self.change is Mistake.NO_FLOOR:
            yield f"g{g} forgets", state.with_vote(a, g, Record.NONE)
        elif is_commit:
            yield f"g{g} forgets", state.with_vote(a, g, Record.NO, NO).logging(g, Entry.FORGET)

    # The commit of version 0.9.0, for two groups

    def in_two_phases(self, state: State, a: int, t: int) -> Steps:
        """Prepares in the second group, decides in the first, and finishes in the second."""
        (first, second), client = self.case.used[t], state.clients[t]
        decision, prepare = state.votes[a][first], state.votes[a][second]
        holders = self.holders_of(state, second, t)
        is_closed = client.stored or client.has_ended
        if prepare.record is Record.NONE and self.can_prepare(state, t, second):
            yield f"g{second} prepares", state.with_vote(a, second, Record.PREPARED, YES)
        elif (
            prepare.record is Record.NONE and holders and self.change is Mistake.OLD_ADOPTS_PREPARE
        ):
            yield f"g{second} adopts the other prepare", state.with_vote(a, second, Record.NO, YES)
        if prepare.said & YES and not is_closed and self.can_prepare(state, t, first):
            after = state.with_vote(a, first, Record.NO, APPLIED).applying(first, t)
            yield f"g{first} decides to commit", after.storing(t, Outcome.COMMITTED)
        if decision.said & APPLIED:
            if prepare.record is Record.PREPARED:
                after = state.with_vote(a, second, Record.NO).applying(second, t)
                yield f"g{second} commits", after
        elif is_closed:
            for held in holders:
                if held == a or self.change is Mistake.FINISH_ENDS_ANY_ATTEMPT:
                    after = state.with_vote(held, second, Record.NO, NO)
                    yield f"its abort ends attempt {held} in g{second}", after

    # The invariant

    def violation(self, state: State) -> str | None:
        for t in range(len(state.clients)):
            if violation := self.broken_transaction(state, t):
                return violation
        is_answered = state.clients[0].told is Outcome.COMMITTED
        if state.logs and (violation := violation_in(state.logs, is_answered, self.change)):
            return violation
        return self.broken_history(state) or self.leftover(state)

    def broken_transaction(self, state: State, t: int) -> str | None:
        counts = {g: state.applied[g].count(t) for g in self.case.used[t] if g != state.deleted}
        most, told = max(counts.values()), state.clients[t].told
        if most > 1:
            return f"T{t} took effect twice"
        if most and told is Outcome.ABORTED:
            return f'T{t} took effect, but its client heard "aborted"'
        for g, count in counts.items():
            if (most or told is Outcome.COMMITTED) and not (count or self.holders_of(state, g, t)):
                return f"T{t} is committed, but g{g} has lost its part"
        return None

    def broken_history(self, state: State) -> str | None:
        """Looks only at states in which each committed transaction is applied in all its groups."""
        operations = {len(state.clients) + p: each for p, each in enumerate(state.plain) if each}
        for t, client in enumerate(state.clients):
            has_writes = [t in state.applied[g] for g in self.case.used[t]]
            if client.operation and all(has_writes):
                operations[t] = client.operation
            elif any(has_writes) or client.told is Outcome.COMMITTED:
                return None
        if len(operations) < 2:
            return None
        writers = {
            key: [op for op in state.applied[g] if key in self.case.writes[op]]
            for key, g in self.case.group_of.items()
        }
        if not is_serializable(operations, writers):
            return "the history is not strictly serializable"
        if self.change is Limit.REVISION_ORDER:
            revisions = {f"revision of g{g}": order for g, order in enumerate(state.applied)}
            if not is_serializable(operations, writers | revisions):
                return "the order of the revisions contradicts real time"
        return None

    def leftover(self, state: State) -> str | None:
        left = (Record.PREPARED, Record.COMMITTED) if self.has_faults else (Record.PREPARED,)
        groups = [g for g in range(len(self.case.groups)) if g != state.deleted]
        is_left = any(votes[g].record in left for votes in state.votes for g in groups)
        if is_left and all(after == state for _, after in self.steps(state)):
            return "no step is left, but a group still has a prepare or the record of a commit"
        return None


if __name__ == "__main__":
    sys.exit(check(Votes, CASES, CHANGES.items()))
