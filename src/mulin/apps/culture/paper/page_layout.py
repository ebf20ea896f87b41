"""The header, footer and date block shared by all PDFs of an activity."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.culture.queries.activities import ActivityDetails, ProgrammeSlot
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_short_date, format_time_range, format_weekday_and_time
from mulin.core.i18n.language import is_english_active
from mulin.core.places.queries import choose_duty_phone, find_subdistrict
from mulin.core.records.queries import find_latest_day_with_checksum
from mulin.engines.typeset import Block, Column, Facts, Poster, Table


@dataclass
class ActivityPrintContext:
    """The context for an activity's PDFs: the activity and the URL of its page."""

    file: ActivityDetails
    link: str

    @cached_property
    def header_values(self) -> dict[str, Any]:
        """Return the header values that every printed page needs: community, telephone, day and language."""
        place = self.file.row.place
        today = to_local_date(self.file.now)
        return {
            "community": place.title,
            "phone": choose_duty_phone(place, find_subdistrict()),
            "day": today,
            "english": is_english_active(),
        }

    def build_poster(self, kind: object, blocks: Sequence[Block], **overrides: Any) -> Poster:
        """Build a poster for the activity, in type as large as the page allows."""
        activity = self.file.row
        sealed_day = find_latest_day_with_checksum()
        day_code = sealed_day.code if sealed_day else ""
        defaults: dict[str, Any] = {"title": activity.title, "link": self.link, "day_code": day_code}
        signature = activity.group.title if activity.group else ""
        return Poster(
            kind=str(kind)[:24],  # the longest that a poster accepts
            blocks=blocks,
            number=activity.number,
            signed=signature,
            **self.header_values,
            **(defaults | overrides),
        )


def build_dates_block(slots: Sequence[ProgrammeSlot]) -> Block:
    """Build the PDF block of times and places: a few lines if all dates are alike, else a table."""
    live_occasions = [slot.row for slot in slots if not slot.row.cancelled]
    if len(live_occasions) == 1:
        when = format_weekday_and_time(live_occasions[0].starts_at, live_occasions[0].ends_at)
        return Facts([(_("时间"), when), (_("地点"), live_occasions[0].where)], large=True)

    # Dates are alike if they have the same hours, room and weekday.
    schedules = {
        (
            format_time_range(occasion.starts_at, occasion.ends_at),
            occasion.where,
            to_local_date(occasion.starts_at).weekday(),
        )
        for occasion in live_occasions
    }
    is_none_cancelled = len(live_occasions) == len(slots)
    if len(schedules) == 1 and is_none_cancelled:
        days = _("、").join(format_short_date(to_local_date(occasion.starts_at)) for occasion in live_occasions[:100])
        summary = _("%(when)s 起，共 %(n)s 次") % {
            "when": format_weekday_and_time(live_occasions[0].starts_at, live_occasions[0].ends_at),
            "n": len(live_occasions),
        }
        return Facts([(_("时间"), summary), (_("地点"), live_occasions[0].where), (_("日期"), days)])

    rows = []
    for slot in slots:
        occasion = slot.row
        location = f"{_('已取消')} {occasion.why}" if occasion.cancelled else occasion.where
        rows.append([format_weekday_and_time(occasion.starts_at, occasion.ends_at), location])
    return Table([Column(_("时间"), share=3), Column(_("地点"), share=2)], rows)
