"""A read index covers each entry that any replica knew as decided when the read began.

Three voters write, mark, count, elect, catch up and change to an era with another protocol.

Messages are not queued. A Term keeps its proposals, marks and acknowledgements, and a replica may
act on them at any later time, or never. This covers delay, loss, repetition and reordering.

Reads are not steps either. A voter's era and term only grow, so a read has its best chance of being
confirmed if the voters answer at its very beginning. Term.owed is what was known as decided at the
last moment at which enough voters could have confirmed the term. Each index that its leader names
must cover that. So one comparison checks the polls (ReadRoute) and rounds (ReadIndexRounds) of all
readers, including learners, whenever they begin and however late the leader answers.
"""

import sys
from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum
from itertools import combinations
from typing import NamedTuple, TypeVar

from protocols import PAXOS, RAFT, STOP_SIGN, ZAB, Entry, Log, Protocol, Replica, is_ending, up_to
from search import check

T = TypeVar("T")
NODES = range(4)  # in each era, one of the nodes is a learner


class Mistake(Enum):
    NO_MARKS = "a read index ignores the marks"
    LEASE_NO_MARKS = "a read index under a lease ignores the marks"
    BEYOND_MARK = "an origin decides beyond its mark"
    EARLY_INDEX = "a new leader names an index before it has taken over"
    OTHER_ERA = "a poll counts the term of a voter in a later era"
    LEARNER_CONFIRMS = "a learner counts itself in its poll"
    UNCONFIRMED = "a leader confirms a read alone"
    LEADS_AGAIN = "the first leader of an era leads again after a restart"
    BOUND_VOTER = "a voter votes although a lease relies on it"
    LEASE_AFTER_TRANSFER = "a leader keeps its lease when it hands over"
    LEADERLESS_DECIDED = "a leaderless read asks for decided slots, not for accepted ones"
    LEADERLESS_BORDER = "a leaderless read takes the index of a stop-sign"


class Era(NamedTuple):
    protocol: Protocol
    voters: tuple[int, ...] = (0, 1, 2)  # the first voter leads term 1 without an election
    electing: int = 2
    deciding: int = 2
    has_lease: bool = False

    def __str__(self) -> str:
        voters = "".join(map(str, self.voters))
        options = f"{self.electing}/{self.deciding}{' lease' if self.has_lease else ''}"
        return f"{type(self.protocol).__name__}[{voters} {options}]"


class Case(NamedTuple):
    eras: tuple[Era, ...]
    writes: int = 1
    elections: int = 1  # the number of elections in all eras together

    def __str__(self) -> str:
        eras = " to ".join(map(str, self.eras))
        return f"{eras}, writes: {self.writes}, elections: {self.elections}"


class Term(NamedTuple):
    """What was sent in one term of one era, and what its leader keeps in memory."""

    has_begun: bool = False
    is_led: bool = False
    log: Log = ()
    first: int = 0  # the leader has taken over when it has decided this index
    has_taken_over: bool = False
    marks: tuple[int, ...] = ()  # any voter may act as the origin of a mark
    chosen: frozenset[int] = frozenset()  # the indexes that a deciding quorum has acknowledged
    held: frozenset[tuple[int, int]] = frozenset()  # the other acknowledgements: index and voter
    lease: tuple[int, ...] = ()  # the voters on which a valid lease relies
    hands_over: bool = False
    owed: int | None = None  # None while voters can confirm the term: reads owe all decisions

    def without_leader(self) -> Term:
        """Only origins can still count."""
        term = FORGOTTEN._replace(log=self.log, first=self.first, hands_over=self.hands_over)
        if self.marks:
            return term._replace(marks=self.marks, chosen=self.chosen, held=self.held)
        return term

    def acknowledged(self, voter: int, indexes: frozenset[int], quorum: int) -> Term:
        held = self.held | {(index, voter) for index in indexes - self.chosen}
        if held == self.held:
            return self
        votes = [index for index, _ in held]
        chosen = self.chosen | {index for index in votes if votes.count(index) >= quorum}
        still_open = frozenset(each for each in held if each[0] not in chosen)
        return self._replace(chosen=chosen, held=still_open)


class State(NamedTuple):
    replicas: tuple[Replica, ...]
    terms: tuple[tuple[Term, ...], ...]  # by era, from term 1
    known: tuple[str, ...] = ()  # the values that any replica has ever decided, in all eras
    writes: int = 0
    has_diverged: bool = False

    def base(self, era: int) -> int:
        return self.known.index(STOP_SIGN) + 1 if era else 0

    def term_of(self, replica: Replica) -> Term:
        return self.terms[replica.era][replica.term - 1]

    def with_term(self, of: Replica, term: Term) -> State:
        in_era = replaced(self.terms[of.era], of.term - 1, term)
        return self._replace(terms=replaced(self.terms, of.era, in_era))


Steps = Iterator[tuple[str, State]]
FORGOTTEN = Term(has_begun=True, owed=0)
LEFT_BEHIND = Replica(term=0)  # a replica that can only enter the next era


def replaced[T](items: tuple[T, ...], at: int, item: T) -> tuple[T, ...]:
    return (*items[:at], item, *items[at + 1 :])


@dataclass(frozen=True)
class ReadIndex:
    case: Case
    mistake: Mistake | None

    def start(self) -> State:
        state = State((Replica(),) * len(NODES), ((Term(),),) * len(self.case.eras))
        return self.enter(state, self.case.eras[0].voters[0], 0)

    def steps(self, state: State) -> Steps:
        for n, replica in enumerate(state.replicas):
            if all(n not in era.voters for era in self.case.eras):
                continue
            if replica.era == 0 and STOP_SIGN in state.known:
                yield f"n{n} fetches the stop-sign", self.enter(state, n, 1)
            if replica == LEFT_BEHIND:
                continue
            if n not in self.era_of(replica).voters:
                continue  # a learner is never marked, so it knows only what a voter knows
            yield from self.promise(state, n)
            yield from self.learn(state, n)
            yield from self.count(state, n)
            if replica.leads:
                yield from self.propose(state, n)
                yield from self.lease(state, n)
                yield from self.restart(state, n)
            else:
                yield from self.follow(state, n)
                yield from self.win(state, n)

    def era_of(self, replica: Replica) -> Era:
        return self.case.eras[replica.era]

    def update(self, state: State, n: int, replica: Replica) -> State:
        """Changes a replica, and sends its acknowledgements."""
        before, era, term = state.replicas[n], self.era_of(replica), state.term_of(replica)
        state = state._replace(replicas=replaced(state.replicas, n, replica))
        if term.has_begun and n in era.voters and (term.is_led or term.marks):
            held = era.protocol.held(replica, term.log)
            state = state.with_term(replica, term.acknowledged(n, held, era.deciding))
        if before.leads and (not replica.leads or before.era != replica.era):
            state = state.with_term(before, state.term_of(before).without_leader())
        if (before.era, before.term) == (replica.era, replica.term):
            return state
        return self.close_terms(state, before.era)

    def close_terms(self, state: State, era: int) -> State:
        """Sets Term.owed, and forgets the terms that all voters have left."""
        voters = (state.replicas[n] for n in self.case.eras[era].voters)
        oldest = min((voter.era, voter.term) for voter in voters)
        for number, term in enumerate(state.terms[era], 1):
            if (era, number) < oldest:
                state = state.with_term(Replica(era, number), FORGOTTEN)
            elif self.can_confirm(state, era, number):
                if term.owed is not None and self.mistake is Mistake.OTHER_ERA:  # terms decrease
                    state = state.with_term(Replica(era, number), term._replace(owed=None))
            elif term.owed is None:
                state = state.with_term(Replica(era, number), term._replace(owed=len(state.known)))
        return state

    # Eras and elections

    def enter(self, state: State, n: int, number: int) -> State:
        era, replica = self.case.eras[number], Replica(era=number)
        state = self.forget_first_era(self.update(state, n, replica))
        if n == era.voters[0]:
            return self.lead(state, n, era.protocol.first_log(replica, [replica]) or ())
        return state

    def forget_first_era(self, state: State) -> State:
        """Saves states once the ended era has no leader, and too few voters to elect or to read."""
        era = self.case.eras[0]
        left = [state.replicas[n] for n in era.voters if state.replicas[n].era == 0]
        if len(left) >= era.electing or any(each.leads for each in left):
            return state
        terms = (FORGOTTEN,) * len(state.terms[0])
        replicas = tuple(each if each.era else LEFT_BEHIND for each in state.replicas)
        return state._replace(replicas=replicas, terms=replaced(state.terms, 0, terms))

    def lead(self, state: State, n: int, log: Log) -> State:
        replica = state.replicas[n]
        is_zab = self.era_of(replica).protocol is ZAB
        term = state.term_of(replica)._replace(
            has_begun=True,
            is_led=True,
            log=log,
            first=len(log),
            has_taken_over=is_zab and replica.term == 1,
        )
        leader = replica._replace(log=log, leads=True, synchronized=replica.term if is_zab else 1)
        return self.update(state.with_term(replica, term), n, leader)

    def promise(self, state: State, n: int) -> Steps:
        replica = state.replicas[n]
        last = len(state.terms[replica.era])
        may_open = sum(len(terms) - 1 for terms in state.terms) < self.case.elections
        for number in range(replica.term + 1, last + 1 + may_open):
            promised = replica._replace(term=number, leads=False)
            opened = state.with_term(promised, Term()) if number > last else state
            yield f"n{n} enters term {number}", self.update(opened, n, promised)

    def win(self, state: State, n: int) -> Steps:
        replica = state.replicas[n]
        if replica.term == 1 or state.term_of(replica).has_begun:
            return
        era = self.era_of(replica)
        free = [m for m in self.in_term_of(state, replica) if not self.is_bound(state, m)]
        for quorum in combinations(free, era.electing):
            log = era.protocol.first_log(replica, [state.replicas[m] for m in quorum])
            if n in quorum and log is not None:
                yield f"n{n} is elected by {quorum}", self.lead(state, n, log)

    def in_term_of(self, state: State, replica: Replica) -> list[int]:
        voters = ((m, state.replicas[m]) for m in self.era_of(replica).voters)
        return [m for m, each in voters if (each.era, each.term) == (replica.era, replica.term)]

    def restart(self, state: State, n: int) -> Steps:
        """A leader that restarts no longer acts as one, which needs no step. It loses its marks."""
        leader = state.replicas[n]
        if self.mistake is Mistake.LEADS_AGAIN and leader.term == 1:
            term = state.term_of(leader)._replace(marks=())
            yield f"n{n} restarts", state.with_term(leader, term)

    # Leader leases. Clocks are right: a lease ends before its voters are free.

    def lease(self, state: State, n: int) -> Steps:
        leader = state.replicas[n]
        era, term = self.era_of(leader), state.term_of(leader)
        if not era.has_lease or term.hands_over:
            return
        for quorum in combinations(self.in_term_of(state, leader), self.confirming(era)):
            if n in quorum:
                renewed = term._replace(lease=quorum)
                yield f"n{n} gets a lease from {quorum}", state.with_term(leader, renewed)
        yield f"the lease of n{n} ends", state.with_term(leader, term._replace(lease=()))
        kept = term.lease if self.mistake is Mistake.LEASE_AFTER_TRANSFER else ()
        yield (
            f"n{n} hands over",
            state.with_term(leader, term._replace(lease=kept, hands_over=True)),
        )

    def is_bound(self, state: State, n: int) -> bool:
        voter = state.replicas[n]
        terms = state.terms[voter.era]
        is_transfer = terms[voter.term - 2].hands_over
        if is_transfer or self.mistake is Mistake.BOUND_VOTER:
            return False
        return any(n in term.lease for term in terms)

    # Writes

    def propose(self, state: State, n: int) -> Steps:
        leader = state.replicas[n]
        era, term = self.era_of(leader), state.term_of(leader)
        if is_ending(term.log) or (era.protocol is ZAB and not term.has_taken_over):
            return
        if leader.era + 1 < len(self.case.eras):
            yield f"n{n} proposes the stop-sign", self.append(state, n, STOP_SIGN)
        if state.writes < self.case.writes:
            value = f"write {state.writes + 1}"
            state = self.append(state._replace(writes=state.writes + 1), n, value)
            yield f"n{n} proposes {value}", state
            term = state.term_of(leader)
            if term.has_taken_over:
                marked = term._replace(marks=(*term.marks, len(term.log)))
                yield f"n{n} proposes and marks {value}", state.with_term(leader, marked)

    def append(self, state: State, n: int, value: str) -> State:
        leader = state.replicas[n]
        term, entry = state.term_of(leader), Entry(leader.term, value)
        state = state.with_term(leader, term._replace(log=(*term.log, entry)))
        return self.update(state, n, leader._replace(log=(*leader.log, entry)))

    def follow(self, state: State, n: int) -> Steps:
        replica = state.replicas[n]
        term = state.term_of(replica)
        if term.has_begun:
            for after in self.era_of(replica).protocol.accept(replica, term.log, term.first):
                if after != replica:
                    yield f"n{n} accepts in term {replica.term}", self.update(state, n, after)

    def count(self, state: State, n: int) -> Steps:
        """The leader decides, or an origin does (OriginCounting)."""
        replica = state.replicas[n]
        term, protocol = state.term_of(replica), self.era_of(replica).protocol
        for index in self.countable(state, n):
            slots = range(min(replica.decided + 1, index), index + 1)
            if term.chosen.issuperset(slots) and up_to(index) <= protocol.held(replica, term.log):
                after = self.decide(state, n, replica.log[:index], has_counted=True)
                yield f"n{n} counts up to {state.base(replica.era) + index}", after

    def countable(self, state: State, n: int) -> list[int]:
        replica = state.replicas[n]
        term = state.term_of(replica)
        undecided = range(replica.decided + 1, len(term.log) + 1)
        if not replica.leads:
            goes_beyond = term.marks and self.mistake is Mistake.BEYOND_MARK
            return [index for index in undecided if index in term.marks or goes_beyond]
        if term.has_taken_over or self.era_of(replica).protocol is PAXOS:
            return list(undecided)
        return [term.first]

    def learn(self, state: State, n: int) -> Steps:
        """A notice from the leader, or a catch-up from any replica of the era."""
        replica = state.replicas[n]
        for m, source in enumerate(state.replicas):
            if source.era == replica.era and source.decided > replica.decided:
                prefix = source.log[: replica.decided + 1]
                yield f"n{n} learns from n{m}", self.decide(state, n, prefix, has_counted=False)

    def decide(self, state: State, n: int, prefix: Log, *, has_counted: bool) -> State:
        replica = state.replicas[n]
        values = (*state.known[: state.base(replica.era)], *(entry.value for entry in prefix))
        if STOP_SIGN in values and replica.era == 0:
            values = values[: values.index(STOP_SIGN) + 1]
        shorter, longer = sorted((values, state.known), key=len)
        if longer[: len(shorter)] != shorter:
            return state._replace(has_diverged=True)
        state = state._replace(known=longer)
        if is_ending(prefix):
            return self.enter(state, n, 1)
        protocol, term = self.era_of(replica).protocol, state.term_of(replica)
        replica = protocol.decide(replica, prefix)
        if replica.leads and replica.decided >= term.first and (has_counted or protocol is not ZAB):
            state = state.with_term(replica, term._replace(has_taken_over=True))
        return self.update(state, n, replica)

    # Reads

    def confirming(self, era: Era) -> int:
        """Quorum.confirmsRead."""
        if self.mistake is Mistake.UNCONFIRMED:
            return 1
        return len(era.voters) - era.electing + 1

    def can_confirm(self, state: State, era: int, term: int) -> bool:
        """Whether enough voters can name this era and no later term, now or once they enter it."""
        options = self.case.eras[era]
        asked = NODES if self.mistake is Mistake.LEARNER_CONFIRMS else options.voters
        voters = (state.replicas[n] for n in asked)
        ignores_era = self.mistake is Mistake.OTHER_ERA
        answers = ((era if ignores_era else voter.era, voter.term) for voter in voters)
        return sum(answer <= (era, term) for answer in answers) >= self.confirming(options)

    def leader_reads(self, state: State) -> Iterator[tuple[str, int, int]]:
        """Standing.readIndex. Yields who answers, the index, and what it must cover."""
        for n, leader in enumerate(state.replicas):
            term = state.term_of(leader)
            # A round that began before a stop-sign was proposed may end after it. So unlike
            # Standing.readIndex, the model also lets a leader with a stop-sign name an index.
            if leader.leads and (term.has_taken_over or self.mistake is Mistake.EARLY_INDEX):
                base, known = state.base(leader.era), len(state.known)
                decided = base + leader.decided
                marked = max([decided, *(base + index for index in term.marks)])
                index = decided if self.mistake is Mistake.NO_MARKS else marked
                yield f"n{n}", index, known if term.owed is None else term.owed
                if term.lease:
                    index = decided if self.mistake is Mistake.LEASE_NO_MARKS else marked
                    yield f"the lease of n{n}", index, known

    def leaderless_reads(self, state: State) -> Iterator[tuple[str, int, int]]:
        """QuorumReads. An acceptor's last slot only grows, so early answers are the worst."""
        has_ended = STOP_SIGN in state.known
        for number, era in enumerate(self.case.eras[: 1 + has_ended]):
            if era.protocol is not PAXOS:
                continue
            able = [n for n in era.voters if state.replicas[n].era <= number]
            for quorum in combinations(able, era.electing):
                slots = (self.last_slot(state.replicas[n], number) for n in quorum)
                index = state.base(number) + max(slots)
                is_lost = number == 0 and has_ended and index >= state.base(1)
                if not is_lost or self.mistake is Mistake.LEADERLESS_BORDER:
                    yield f"the acceptors {quorum}", index, len(state.known)

    def last_slot(self, acceptor: Replica, era: int) -> int:
        if acceptor.era < era:
            return 0
        return acceptor.decided if self.mistake is Mistake.LEADERLESS_DECIDED else len(acceptor.log)

    def violation(self, state: State) -> str | None:
        if state.has_diverged:
            return "two values are decided at one index"
        for source, index, owed in (*self.leader_reads(state), *self.leaderless_reads(state)):
            if index < owed:
                return f"a read gets index {index} from {source}, but {owed} was decided before"
        return None


RAFT_TO_PAXOS = Case((Era(RAFT), Era(PAXOS)))
PAXOS_TO_ZAB = Case((Era(PAXOS), Era(ZAB, voters=(3, 0, 1))))
ZAB_TO_RAFT = Case((Era(ZAB), Era(RAFT, voters=(1, 2, 0))))
LEASE = Case((Era(RAFT, has_lease=True), Era(ZAB)))
SMALL_ELECTIONS = Case((Era(PAXOS, electing=1, deciding=3),))
SMALL_DECISIONS = Case((Era(ZAB, electing=3, deciding=1), Era(RAFT, electing=3, deciding=1)))
CHANGES = (RAFT_TO_PAXOS, PAXOS_TO_ZAB, ZAB_TO_RAFT)
TWO_WRITES = (
    Case((Era(RAFT),), writes=2),
    Case((Era(PAXOS),), writes=2, elections=0),
    Case((Era(ZAB),), writes=2),
)
TWO_ELECTIONS = (
    Case((Era(RAFT),), writes=0, elections=2),
    Case((Era(ZAB),), elections=2),
)
CASES = (
    *CHANGES,
    LEASE,
    SMALL_ELECTIONS,
    SMALL_DECISIONS,
    *TWO_WRITES,
    *TWO_ELECTIONS,
)
MISTAKES = (
    *((Mistake.NO_MARKS, case) for case in CHANGES),
    *((Mistake.EARLY_INDEX, case) for case in CHANGES),
    (Mistake.BEYOND_MARK, ZAB_TO_RAFT),
    (Mistake.OTHER_ERA, ZAB_TO_RAFT),
    (Mistake.LEARNER_CONFIRMS, RAFT_TO_PAXOS),
    (Mistake.UNCONFIRMED, ZAB_TO_RAFT),
    (Mistake.LEADS_AGAIN, ZAB_TO_RAFT),
    (Mistake.LEASE_NO_MARKS, LEASE),
    (Mistake.BOUND_VOTER, LEASE),
    (Mistake.LEASE_AFTER_TRANSFER, LEASE),
    (Mistake.LEADERLESS_DECIDED, PAXOS_TO_ZAB),
    (Mistake.LEADERLESS_BORDER, PAXOS_TO_ZAB),
)

if __name__ == "__main__":
    sys.exit(check(ReadIndex, CASES, MISTAKES))
