"""Checks that a history of transactions and plain operations is strictly serializable."""

from collections.abc import Mapping, Sequence
from graphlib import CycleError, TopologicalSorter
from itertools import pairwise
from typing import NamedTuple


class Operation(NamedTuple):
    before: tuple[int, ...]  # the operations that were answered before it began
    reads: tuple[tuple[str, int], ...] = ()  # each key, and the number of its writes that were seen


def is_serializable(
    operations: Mapping[int, Operation], writers: Mapping[str, Sequence[int]]
) -> bool:
    """Whether one order agrees with real time, the reads, and the order of each key's writers."""
    order = TopologicalSorter({op: each.before for op, each in operations.items()})
    for versions in writers.values():
        for earlier, later in pairwise(versions):
            order.add(later, earlier)
    for op, each in operations.items():
        for key, seen in each.reads:
            versions = writers[key]
            if seen > 0 and versions[seen - 1] != op:
                order.add(op, versions[seen - 1])
            if seen < len(versions) and versions[seen] != op:
                order.add(versions[seen], op)
    try:
        order.prepare()
    except CycleError:
        return False
    return True
