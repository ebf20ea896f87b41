"""Coverage of the ten-minute walking circle: who reaches which facilities, the gaps, and who is worst off."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike, NDArray

from mulin.engines.reach.errors import BadQuestion

Ints = NDArray[np.int64]


@dataclass(frozen=True)
class Circle:
    """A coverage table: which homes reach each type of facility in time, and how many people that serves.

    Parameters
    ----------
    served
        (D, C) whether the door reaches the need in time.
    people, total
        (C,) people served per need, and people in all: a share is two integers.
    complete
        People who reach every need.

    """

    served: NDArray[np.bool_]
    people: Ints
    total: int
    complete: int
    weights: Ints

    def gaps(self, need: int) -> list[int]:
        """Return the homes that cannot reach a type of facility in time, those with most residents first."""
        unserved_doors = np.flatnonzero(~self.served[:, need] & (self.weights > 0))
        order = np.lexsort((unserved_doors, -self.weights[unserved_doors]))  # the last key sorts first
        return unserved_doors[order].tolist()

    def worst(self, count: int = 10) -> list[int]:
        """Return the homes with the fewest facility types in reach, those with most residents first among equals."""
        doors = np.flatnonzero(self.weights > 0)
        needs_in_reach = self.served[doors].sum(axis=1)
        order = np.lexsort((doors, -self.weights[doors], needs_in_reach))  # the last key sorts first
        return doors[order[:count]].tolist()  # type: ignore[no-any-return]


def circle(seconds: ArrayLike, weights: ArrayLike, limit_s: int = 600) -> Circle:
    """Compare walking times with a limit and count the people served by each type of facility.

    Parameters
    ----------
    seconds
        (D, C) from `Reach.seconds`, -1 = out of reach.
    weights
        (D,) people behind every door.
    limit_s
        What counts as within reach.

    Raises
    ------
    BadQuestion
        The two do not fit, or a door has fewer than no people.

    Examples
    --------
    >>> found = circle([[60, -1], [500, 700]], [3, 4])
    >>> found.people.tolist(), found.total, found.gaps(1)
    ([7, 0], 7, [1, 0])

    """
    times = np.asarray(seconds)
    people = np.asarray(weights, np.int64)
    if times.ndim != 2 or len(people) != len(times):
        raise BadQuestion(f"步行时间有 {len(times)} 项，人数有 {len(people)} 项，数量不一致")
    if (people < 0).any():
        raise BadQuestion("人数不能为负数")

    served = (times >= 0) & (times <= limit_s)
    total = int(people.sum())
    people_by_need = people @ served  # (D,) @ (D, C): the people at the served doors, summed for each need
    reaches_every_need = served.all(axis=1)
    complete = int(people[reaches_every_need].sum())
    return Circle(served=served, people=people_by_need, total=total, complete=complete, weights=people)
