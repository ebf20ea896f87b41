"""Comparing what residents were told with what the database holds."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

GOAL = 30  # seconds without writes

Link = tuple[int, str]  # the number and the hash of an entry of the register


@dataclass(frozen=True)
class Receipt:
    """An acknowledged report, with the photo that must come back. The times are those of the try that succeeded."""

    words: str
    number: str
    photo: bytes
    sent: float
    answered: float


@dataclass(frozen=True)
class Stored:
    """A report in the database, and the photo that its sender gets back."""

    words: str
    number: str
    photo: bytes


def measure_pause(receipts: Iterable[Receipt], since: float) -> float | None:
    """Seconds to the first receipt of a request sent after a fault; an answer that was under way proves nothing."""
    return min((receipt.answered - since for receipt in receipts if receipt.sent > since), default=None)


def find_forks(seen: Iterable[Link], registers: Sequence[Sequence[Link]]) -> list[int]:
    """The numbers of the entries, once seen on a primary or now held by a node, that not every node holds alike."""
    common = set.intersection(*map(set, registers))
    return sorted({number for number, _hash in set(seen).union(*registers) - common})


@dataclass(frozen=True)
class Outcome:
    acknowledged: int
    lost: int
    doubled: int
    photos: int
    pauses: dict[str, float | None]
    verified: bool
    forks: int | None = None  # entries with more than one history, where the trial watched the register

    @property
    def held(self) -> bool:
        """Whether the trial passed. The length of a pause does not count: it depends on the computer's other load."""
        is_data_intact = not self.lost and not self.doubled and 0 < self.acknowledged == self.photos
        return is_data_intact and None not in self.pauses.values() and self.verified and not self.forks

    def describe(self) -> str:
        lines = [
            f"acknowledged writes: {self.acknowledged}",
            f"acknowledged writes lost: {self.lost} (must be 0)",
            f"doubled: {self.doubled} (must be 0)",
            f"photos that came back byte for byte: {self.photos} of {self.acknowledged}",
        ]
        for event, pause in self.pauses.items():
            seconds = "never" if pause is None else f"{pause:.1f}"
            lines.append(f"seconds until writes work again, {event}: {seconds} (goal {GOAL})")

        if self.forks is not None:
            lines.append(f"entries of the register with more than one history: {self.forks} (must be 0)")

        lines.append(f"mulin verify: {'nothing wrong' if self.verified else 'FAILED'}")
        lines.append("It held." if self.held else "It did NOT hold.")
        return "\n".join(lines)


def count(
    receipts: Sequence[Receipt], stored: Sequence[Stored], *, pauses: dict[str, float | None], verified: bool
) -> Outcome:
    """A report counts as kept only under the number on its receipt: a new primary may give a lost number out again."""
    photos = {(report.words, report.number): report.photo for report in stored}
    return Outcome(
        acknowledged=len(receipts),
        lost=sum((receipt.words, receipt.number) not in photos for receipt in receipts),
        doubled=sum(times - 1 for times in Counter(report.words for report in stored).values()),
        photos=sum(photos.get((receipt.words, receipt.number)) == receipt.photo for receipt in receipts),
        pauses=pauses,
        verified=verified,
    )
