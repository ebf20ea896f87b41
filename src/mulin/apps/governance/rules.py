"""Rules of self-government: how often bodies meet, the support a demand needs, and appraisal grades."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, timedelta

from django.utils.translation import gettext_lazy as _

from mulin.core import laws
from mulin.core.dates import last_day_of_month, shift_month
from mulin.core.laws import Provision
from mulin.core.meetings.rules.statutory import HALF

_TIME_TO_CONVENE = timedelta(days=30)
CALL_WITHIN = timedelta(days=30)
TERM_YEARS = 5
PROCEDURES = {
    "assembly": {"community": "assembly", "village": "village_assembly"},
    "delegates": {"community": "delegates", "village": "village_delegates"},
    "appraisal": {"community": "yearly_appraisal", "village": "village_appraisal"},
    "owners": {"community": "owners", "village": "owners"},
}
REGULAR = ("assembly", "delegates", "appraisal")  # the meetings that fall due in every period
COUNTING_METHODS = {
    "adults": _("按成年居民计"),
    "households": _("按户计"),
    "representatives": _("按代表计"),
    "owners": _("按业主计（每户一人）"),
}
GRADES = {"fit": _("称职"), "fair": _("基本称职"), "unfit": _("不称职")}

DEMANDS = (Provision(_("达到法定人数后，30 天内确定会议日期。")),)
_MANDATE_RULE = _("代表会议经授权可决定涉及全体居民利益的事项；重要事项先经党组织研究讨论。")
_MANDATE_TERM = Provision(_("每次授权期限不超过五年。"))
MANDATES = {
    "community": (Provision(_MANDATE_RULE, laws.RESIDENTS, articles=(30,)), _MANDATE_TERM),
    "village": (Provision(_MANDATE_RULE, laws.VILLAGERS, articles=(27, 28)), _MANDATE_TERM),
}
_DISMISSAL_RULE = _("由监督委员会主持；连续两次被评议不称职的，职务终止")
_GRADING = Provision(_("过半数到会人员评为称职或不称职，即定为该等次，否则为基本称职。"))
APPRAISALS = {
    "community": (Provision(_DISMISSAL_RULE, laws.RESIDENTS, articles=(37,)), _GRADING),
    "village": (Provision(_DISMISSAL_RULE, laws.VILLAGERS, articles=(38,)), _GRADING),
}


@dataclass(frozen=True)
class DemandSupport:
    """A demand's signatures counted by one of the `COUNTING_METHODS`; reaching the threshold by any one suffices."""

    way: str
    signed: int
    total: int
    needed: int

    @property
    def title(self) -> str:
        """Return the label of the way in which a demand's signatures are counted."""
        return str(COUNTING_METHODS[self.way])

    @property
    def missing(self) -> int:
        """Return the number of signatures still needed."""
        return max(0, self.needed - self.signed)


def compute_period_end(day: date, months: int) -> date:
    """Return the last day of a day's calendar quarter, half-year or year; `months` must divide twelve."""
    months_left = -day.month % months  # up to the next month whose number is a multiple of `months`
    return last_day_of_month(shift_month(day, months_left))


def compute_next_meeting_deadline(
    last: date | None, months: int, today: date, *, since: date = date.min, staffed_on: date | None = None
) -> date:
    """Return the end of the period after the last meeting's, or of the first period if none is on record.

    Staff could first see the deadline on the later of `since`, when the practice was switched on, and `staffed_on`,
    when the community got its first worker in Mulin. A period that left them too little time lapses when it ends.
    """
    if not last:
        # If nobody chose to record these meetings here, nothing is owed for the first year.
        grace = timedelta(days=366) if since == date.min else _TIME_TO_CONVENE
        first_day = max(since, staffed_on or today) + grace
        return compute_period_end(min(first_day, today), months)

    first_day = max(since, staffed_on or date.min) + _TIME_TO_CONVENE
    next_period_start = compute_period_end(last, months) + timedelta(days=1)
    return compute_period_end(max(min(first_day, today), next_period_start), months)


def compute_appraisal_grade(fit: int, unfit: int, present: int) -> str:
    """Return "fit" or "unfit" if more than half of those present voted so, otherwise "fair"."""
    if HALF.reached(unfit, present):
        return "unfit"
    return "fit" if HALF.reached(fit, present) else "fair"
