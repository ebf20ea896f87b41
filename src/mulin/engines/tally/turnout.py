"""The validity of a vote by its turnout, which is known before any ballot paper is unfolded."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum

from mulin.engines.tally.rules import Rules


class Fault(StrEnum):
    """A reason why a vote is void and elects nobody."""

    MORE_THAN_ISSUED = "more_than_issued"  # more papers came back than were given out
    MORE_THAN_DUE = "more_than_due"  # more were given out than there are voters
    TOO_FEW = "too_few"  # the turnout was not reached
    NOT_ALL_COUNTED = "not_all_counted"  # the sums cover more or fewer papers than came back


@dataclass(frozen=True)
class Turnout:
    """The numbers of voters entitled, voters present (including by proxy), papers issued and papers returned."""

    due: int
    present: int
    issued: int
    returned: int

    def __post_init__(self) -> None:
        if min(self.due, self.present, self.issued, self.returned) < 0:
            message = "a number of voters or papers is negative"
            raise ValueError(message)


def faults(rules: Rules, turnout: Turnout) -> tuple[Fault, ...]:
    """Return every reason why the turnout makes a vote void; empty if the vote is valid.

    Examples
    --------
    >>> [str(fault) for fault in faults(Rules(), Turnout(due=60, present=41, issued=41, returned=42))]
    ['more_than_issued']
    """
    took_part: int = getattr(turnout, rules.turnout_of)  # the rules name the figure that counts as the turnout
    checks = {
        Fault.MORE_THAN_ISSUED: turnout.returned > turnout.issued,
        Fault.MORE_THAN_DUE: turnout.issued > turnout.due,
        Fault.TOO_FEW: rules.turnout is not None and not rules.turnout.reached(took_part, turnout.due),
    }
    return tuple(fault for fault, applies in checks.items() if applies)
