"""Breadth-first search of a model's states, and the report that all models share."""

import gc
from collections import deque
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from enum import Enum
from typing import NamedTuple, Protocol, TypeVar

S = TypeVar("S", bound=Hashable)
C = TypeVar("C")
M = TypeVar("M", bound=Enum)


class Model(Protocol[S]):
    """A finite state machine with an invariant."""

    def start(self) -> S:
        """Returns the initial state."""

    def steps(self, state: S) -> Iterator[tuple[str, S]]:
        """Yields each possible step: its description, and the state after it."""

    def violation(self, state: S) -> str | None:
        """Says how the state breaks the invariant, if it does."""


class Result(NamedTuple):
    states: int
    counterexample: list[str]  # a shortest path and its violation; empty if the invariant holds


def explore[S: Hashable](model: Model[S]) -> Result:
    """Visits all reachable states, or stops at the first violation."""
    parents: dict[S, S | None] = {model.start(): None}
    queue = deque(parents)
    while queue:
        state = queue.popleft()
        if violation := model.violation(state):
            return Result(len(parents), [*path_to(state, model, parents), violation])
        for _, successor in model.steps(state):
            if successor not in parents:
                parents[successor] = state
                queue.append(successor)
    return Result(len(parents), [])


def path_to[S: Hashable](state: S, model: Model[S], parents: dict[S, S | None]) -> list[str]:
    path = []
    while (parent := parents[state]) is not None:
        path.append(next(step for step, after in model.steps(parent) if after == state))
        state = parent
    return path[::-1]


def check[C, M: Enum, S: Hashable](
    model: Callable[[C, M | None], Model[S]],
    cases: Sequence[C],
    mistakes: Iterable[tuple[M, C]],
) -> int:
    """Returns the exit code: 0 if all cases hold, and each mistake breaks its case."""
    gc.disable()  # states have no cycles, and the collector would scan them again and again
    failures = 0
    for case in cases:
        states, path = explore(model(case, None))
        report(f"{'BROKEN' if path else 'holds'}: {case}, {states:,} states", path)
        failures += bool(path)
    for mistake, case in mistakes:
        if case not in cases:
            raise ValueError(f"{mistake.name} needs a case that holds without it, not {case}")
        _, path = explore(model(case, mistake))
        report(f"{'found' if path else 'NOT FOUND'}: {mistake.value} ({case})", path)
        failures += not path
    return 1 if failures else 0


def report(verdict: str, path: list[str]) -> None:
    print(verdict, *path, sep="\n    ", flush=True)
