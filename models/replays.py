"""Checks the logs of one attempt: each prefix as a replica, and each set of them as a replay."""

from enum import IntEnum, auto
from functools import cache
from itertools import product

from vote_cases import Change, Mistake


class Entry(IntEnum):
    PUT = auto()
    PREPARE = auto()
    COMMIT = auto()
    ABORT = auto()
    FORGET = auto()


type Log = tuple[Entry, ...]


@cache
def violation_in(logs: tuple[Log, ...], is_answered: bool, change: Change | None) -> str | None:
    if is_answered and any(misses_commit(log, change) for log in logs):
        return "a sequential read misses the client's own commit"
    for parts in product(*map(prefixes, logs)):
        if not can_stop_at(parts, change):
            continue
        outcomes = replay(parts, change)
        if len(outcomes) > 1:
            return "a replay has a part of the transaction"
        # A withdrawal after the replay's end does not count: the client had not heard of it yet.
        if outcomes == {True} and any(Entry.ABORT in part for part in parts):
            return "a replay commits an aborted transaction"
        if outcomes == {False} and is_answered and parts == logs:
            return "a replay of the whole logs lacks an answered commit"
    return None


def prefixes(log: Log) -> list[Log]:
    return [log[:end] for end in range(len(log) + 1)]


def revision(log: Log) -> int:
    return log.count(Entry.PUT) + log.count(Entry.COMMIT)


def misses_commit(log: Log, change: Change | None) -> bool:
    """Whether a replica answers without the commit, at the least revision of the early answer."""
    least = revision(log[: log.index(Entry.PREPARE)]) + (change is not Mistake.REVISION_OF_VOTE)
    return any(
        revision(replica) >= least
        and Entry.COMMIT not in replica
        and (Entry.PREPARE not in replica or change is Mistake.SEQUENTIAL_SKIPS_LOCKS)
        for replica in prefixes(log)
    )


def can_stop_at(parts: tuple[Log, ...], change: Change | None) -> bool:
    """Whether each entry has its causes in all groups."""

    def follows(effect: Entry, cause: Entry) -> bool:
        return all(effect not in part for part in parts) or all(cause in part for part in parts)

    commit_waits = change is Mistake.REPLAY_COMMITS_EARLY or follows(Entry.COMMIT, Entry.PREPARE)
    forget_waits = change is Mistake.REPLAY_FORGETS_EARLY or follows(Entry.FORGET, Entry.COMMIT)
    return commit_waits and forget_waits


def replay(parts: tuple[Log, ...], change: Change | None) -> set[bool]:
    """Ends the prepares that are left, and returns whether each group then has the writes."""
    held = [
        Entry.PREPARE in part and {Entry.COMMIT, Entry.ABORT}.isdisjoint(part) for part in parts
    ]
    has_record = any(Entry.COMMIT in part and Entry.FORGET not in part for part in parts)
    commits = has_record or (all(held) and change is not Mistake.REPLAY_IGNORES_VOTES)
    return {
        Entry.COMMIT in part or (holds and commits) for part, holds in zip(parts, held, strict=True)
    }
