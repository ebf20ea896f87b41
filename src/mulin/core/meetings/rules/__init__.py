"""A meeting's state transitions and the requirements of its procedure, as pure functions.

Only `step` and `fold` know which event may follow which. An action checks before it writes, and
`mulin verify` checks every stored entry again: both must agree. `why` lists the reasons against an action.
"""

from mulin.core.meetings.rules.calling import LATEST, OLDEST
from mulin.core.meetings.rules.claims import claimed, register_event_types
from mulin.core.meetings.rules.meeting import fold, step
from mulin.core.meetings.rules.presence import (
    Headcount,
    counts,
    entitled,
    listed,
    lost_at,
    lost_words,
    present_at,
    quorum_at,
    voters,
)
from mulin.core.meetings.rules.procedure import LOCAL, PLAIN, UNVERIFIED, Procedure, from_facts
from mulin.core.meetings.rules.share import Share
from mulin.core.meetings.rules.state import (
    OVER,
    Annotation,
    Broken,
    Invited,
    Item,
    Listed,
    Meeting,
    Minutes,
    Notice,
    Objection,
    Phase,
    Said,
    Seat,
)
from mulin.core.meetings.rules.tally import Count, Tally, Verdict, check, passed
from mulin.core.meetings.rules.validity import ACTS, DOORS_OPEN, Finding, days_short, insist, notice_words, why

__all__ = [
    "ACTS",
    "DOORS_OPEN",
    "LATEST",
    "LOCAL",
    "OLDEST",
    "OVER",
    "PLAIN",
    "UNVERIFIED",
    "Annotation",
    "Broken",
    "Count",
    "Finding",
    "Headcount",
    "Invited",
    "Item",
    "Listed",
    "Meeting",
    "Minutes",
    "Notice",
    "Objection",
    "Phase",
    "Procedure",
    "Said",
    "Seat",
    "Share",
    "Tally",
    "Verdict",
    "check",
    "claimed",
    "counts",
    "days_short",
    "entitled",
    "fold",
    "from_facts",
    "insist",
    "listed",
    "lost_at",
    "lost_words",
    "notice_words",
    "passed",
    "present_at",
    "quorum_at",
    "register_event_types",
    "step",
    "voters",
    "why",
]
