"""Reading from an import row that a resident has moved away or died."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date

from django.utils.translation import gettext as _

from mulin.core import parsing
from mulin.core.imports.plan import ImportRow, Wrong
from mulin.core.imports.steps.state_words import is_death_remark
from mulin.core.imports.steps.states import ENDED, ENDED_ON, ENDED_WORDS
from mulin.core.refusals import Refusal

_EARLIEST_DEPARTURE = date(1900, 1, 1)
_MAX_QUOTED_LENGTH = 20  # characters of a wrong date that a message repeats


@dataclass(frozen=True, slots=True)
class Departure:
    """A resident's departure or death; without a stated date, `day` is the day of the import."""

    day: date
    day_unknown: bool
    died: bool


def read_departure(row: ImportRow, *, today: date) -> Departure | None:
    """Read whether and when a row says that the resident left or died."""
    if not row.text(ENDED):
        return None

    died = is_death_remark(row.text(ENDED_WORDS))
    try:
        day = parsing.parse_typed_date(row.text(ENDED_ON))
    except Refusal:
        return Departure(today, day_unknown=True, died=died)

    if not _EARLIEST_DEPARTURE <= day <= today:
        quoted_text = row.text(ENDED_ON)[:_MAX_QUOTED_LENGTH]
        raise Wrong("name", _("迁出或去世日期“%(text)s”有误，请核对。") % {"text": quoted_text})

    return Departure(day, day_unknown=False, died=died)
