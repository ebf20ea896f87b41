"""Reading from an import row that a resident has moved away or died."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import date

from django.utils.translation import gettext as _

from mulin.core import parsing
from mulin.core.imports.plan import ImportRow
from mulin.core.imports.steps.state_words import DEAD, MISSING, MOVED, is_death_remark
from mulin.core.imports.steps.states import ENDED, ENDED_HEADING, ENDED_ON, ENDED_WORDS, NO, YES
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet.vocabulary import normalize_heading

LATEST_DAY = "latest_departure"  # of an undated departure, as a full export gives it
MOVED_ON = "move_before_death"  # also from a full export
_EARLIEST_DEPARTURE = date(1900, 1, 1)
_MAX_QUOTED_LENGTH = 20  # characters of a wrong date that a message repeats
# A heading about the resident's own death: 死亡日期, 是否死亡 or 是否在世, but not 户主是否死亡.
_DEATH_HEADING = re.compile(
    f"(?:本人|实际)?(?:是否)?(?:已经?|仍然?|还)?(?:{DEAD}|在世|健在)的?(?:日期|日子|时间|年月|年份|标[志记识])?"
)
_BARE_DATE = re.compile(r"[\d\s/.:年月日号-]{4,}")


@dataclass(frozen=True, slots=True)
class Departure:
    """A resident's departure or death; without a stated date, `day` is the latest possible one.

    `later_death_on` is set for somebody who moved away on `day` and died afterwards.
    """

    day: date
    day_unknown: bool
    died: bool
    later_death_on: date | None = None

    def describe(self) -> str:
        """Return the state that the resident will have, with the day if the list states one."""
        state = _("已去世") if self.died or self.later_death_on else _("已迁出或去世")
        if self.day_unknown:
            return state
        return _("%(name)s（%(title)s）") % {"name": state, "title": (self.later_death_on or self.day).isoformat()}


def read_departure(row: ImportRow, *, today: date) -> Departure | None:
    """Read whether and when a row says that the resident left or died."""
    if not row.text(ENDED):
        return None

    cell = row.text(ENDED_WORDS)
    died = is_death_remark(cell) or _is_death_by_heading(row.text(ENDED_HEADING), cell)
    try:
        day = parsing.parse_typed_date(row.text(ENDED_ON))
    except Refusal:
        latest_day = date.fromisoformat(row.text(LATEST_DAY)) if row.text(LATEST_DAY) else today
        is_possible = _EARLIEST_DEPARTURE <= latest_day <= today
        return Departure(latest_day if is_possible else today, day_unknown=True, died=died)

    if not _EARLIEST_DEPARTURE <= day <= today:
        quoted_text = row.text(ENDED_ON)[:_MAX_QUOTED_LENGTH]
        raise Refusal(_("迁出或去世日期“%(text)s”有误，请核对。") % {"text": quoted_text})

    if not (died and row.text(MOVED_ON)):
        return Departure(day, day_unknown=False, died=died)

    moved_on = date.fromisoformat(row.text(MOVED_ON))
    if not _EARLIEST_DEPARTURE <= moved_on < day:
        raise Refusal(_("迁出日期须早于去世日期（%(day)s）。") % {"day": day.isoformat()})
    return Departure(moved_on, day_unknown=False, died=False, later_death_on=day)


def _is_death_by_heading(heading: str, cell: str) -> bool:
    """Return whether the cell that ended a row is a bare date, yes or no under a heading about death alone."""
    if re.search(f"{MOVED}|{MISSING}", heading):  # 死亡日期（或迁出） leaves open which it was
        return False
    if not _DEATH_HEADING.fullmatch(normalize_heading(heading)):
        return False

    # "No" ends a row under 是否在世, as "yes" does under 是否死亡.
    return build_name_key(cell) in YES | NO or bool(_BARE_DATE.fullmatch(cell))
