"""Comparing what residents were told with what the database holds."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

GOAL = 30  # seconds without writes


@dataclass(frozen=True)
class Receipt:
    """An acknowledged report. `sent` and `answered` are the times of the try that succeeded."""

    words: str
    number: str
    sent: float
    answered: float


@dataclass(frozen=True)
class Stored:
    """A report in the database, and whether its photo came back whole."""

    words: str
    number: str
    photo_readable: bool


def measure_pause(receipts: Iterable[Receipt], killed: float) -> float | None:
    """Seconds to the first receipt of a request sent after the kill; an answer that was under way proves nothing."""
    return min((receipt.answered - killed for receipt in receipts if receipt.sent > killed), default=None)


@dataclass(frozen=True)
class Outcome:
    acknowledged: int
    lost: int
    doubled: int
    photos: int
    pauses: dict[str, float | None]
    verified: bool

    @property
    def held(self) -> bool:
        """Whether the trial passed. The length of a pause does not count: it depends on the computer's other load."""
        is_data_intact = not self.lost and not self.doubled and 0 < self.acknowledged == self.photos
        return is_data_intact and None not in self.pauses.values() and self.verified

    def describe(self) -> str:
        lines = [
            f"acknowledged writes: {self.acknowledged}",
            f"acknowledged writes lost: {self.lost} (must be 0)",
            f"doubled: {self.doubled} (must be 0)",
            f"photos readable: {self.photos} of {self.acknowledged}",
        ]
        for event, pause in self.pauses.items():
            seconds = "never" if pause is None else f"{pause:.1f}"
            lines.append(f"seconds until writes work again, {event}: {seconds} (goal {GOAL})")

        lines.append(f"mulin verify: {'nothing wrong' if self.verified else 'FAILED'}")
        lines.append("It held." if self.held else "It did NOT hold.")
        return "\n".join(lines)


def count(receipts: Sequence[Receipt], stored: Sequence[Stored], *, kills: dict[str, float], verified: bool) -> Outcome:
    """A report counts as kept only under the number on its receipt: a new primary may give a lost number out again."""
    readable = {(report.words, report.number): report.photo_readable for report in stored}
    return Outcome(
        acknowledged=len(receipts),
        lost=sum((receipt.words, receipt.number) not in readable for receipt in receipts),
        doubled=sum(times - 1 for times in Counter(report.words for report in stored).values()),
        photos=sum(readable.get((receipt.words, receipt.number), False) for receipt in receipts),
        pauses={event: measure_pause(receipts, moment) for event, moment in kills.items()},
        verified=verified,
    )
