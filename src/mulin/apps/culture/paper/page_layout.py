"""The header, footer and date block shared by all PDFs of an activity."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.culture.queries.activities import ActivityDetails, ProgrammeSlot
from mulin.apps.culture.rules import formatting
from mulin.core.dates import to_local_date
from mulin.core.i18n.language import format_short_date, is_english_active
from mulin.core.places.queries import choose_duty_phone, find_subdistrict
from mulin.core.records.queries import find_latest_day_with_checksum
from mulin.engines.typeset import Block, Column, Facts, Poster, Table


@dataclass
class ActivityPrintContext:
    """The context for an activity's PDFs: the activity and the URL of its page."""

    file: ActivityDetails
    link: str

    @cached_property
    def head(self) -> dict[str, Any]:
        """Return the header values that every printed page needs: community, telephone, day and language."""
        place = self.file.row.place
        today = to_local_date(self.file.now)
        return {
            "community": place.title,
            "phone": choose_duty_phone(place, find_subdistrict()),
            "day": today,
            "english": is_english_active(),
        }

    def build_poster(self, kind: object, blocks: Sequence[Block], **more: Any) -> Poster:
        """Build a poster for the activity, in type as large as the page allows."""
        row = self.file.row
        sealed = find_latest_day_with_checksum()
        usual = {"title": row.title, "link": self.link, "day_code": sealed.code if sealed else ""}
        signed = row.group.title if row.group else ""
        return Poster(kind=str(kind)[:24], blocks=blocks, number=row.number, signed=signed, **self.head, **usual | more)


def build_dates_block(slots: Sequence[ProgrammeSlot]) -> Block:
    """Build the PDF block of times and places: a few lines if all dates are alike, else a table."""
    on = [slot.row for slot in slots if not slot.row.cancelled]
    alike = {
        (formatting.format_time_range(row.starts_at, row.ends_at), row.where, to_local_date(row.starts_at).weekday())
        for row in on
    }
    if len(on) == 1:
        when = formatting.format_day_and_hours(on[0].starts_at, on[0].ends_at)
        return Facts([(_("时间"), when), (_("地点"), on[0].where)], large=True)
    if len(alike) == 1 and len(on) == len(slots):
        days = _("、").join(format_short_date(to_local_date(row.starts_at)) for row in on[:100])
        first = _("%(when)s 起，共 %(n)s 次") % {
            "when": formatting.format_day_and_hours(on[0].starts_at, on[0].ends_at),
            "n": len(on),
        }
        return Facts([(_("时间"), first), (_("地点"), on[0].where), (_("日期"), days)])
    rows = [
        [
            formatting.format_day_and_hours(row.starts_at, row.ends_at),
            f"{_('已取消')} {row.why}" if row.cancelled else row.where,
        ]
        for row, *_rest in slots
    ]
    return Table([Column(_("时间"), 3), Column(_("地点"), 2)], rows)
