"""Exact voting thresholds, stored as two integers and never as a float."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Share:
    """A fractional threshold, such as two thirds, that must be reached or, if `strictly`, exceeded.

    >>> Share(2, 3).least(21), Share(1, 2, strictly=True).least(14)
    (14, 8)
    """

    of: int
    out_of: int
    strictly: bool = False

    def __post_init__(self) -> None:
        is_fraction = 0 < self.of <= self.out_of
        asks_more_than_all = self.strictly and self.of == self.out_of
        if not is_fraction or asks_more_than_all:
            message = f"{self.of}/{self.out_of} is no share that people can reach"
            raise ValueError(message)

    def reached(self, n: int, total: int) -> bool:
        """Return whether `n` out of `total` meets the threshold; a total of zero never does.

        >>> Share(4, 5).reached(79, 100), Share(4, 5).reached(80, 100), Share(4, 5, strictly=True).reached(80, 100)
        (False, True, False)
        """
        if total <= 0:
            return False
        scaled_count = n * self.out_of
        scaled_threshold = self.of * total
        if self.strictly:
            return scaled_count > scaled_threshold
        return scaled_count >= scaled_threshold

    def least(self, total: int) -> int:
        """Return the smallest count out of `total` that meets the threshold, or 1 if the total is zero.

        >>> Share(1, 3).least(40), Share(1, 2, strictly=True).least(15), Share(1, 2, strictly=True).least(0)
        (14, 8, 1)
        """
        if total <= 0:
            return 1
        scaled_threshold = self.of * total
        if self.strictly:
            return scaled_threshold // self.out_of + 1
        return -(-scaled_threshold // self.out_of)  # rounded up
