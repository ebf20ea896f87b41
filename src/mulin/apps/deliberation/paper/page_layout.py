"""The header and footer data shared by a meeting's printouts, and their formatting of times and long texts."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.core.dates import ZONE
from mulin.core.i18n.date_formats import format_day_with_weekday
from mulin.core.meetings.models import Meeting
from mulin.core.places.queries import choose_duty_phone, find_subdistrict


@dataclass(frozen=True)
class MeetingLetterhead:
    """The header and footer data of a meeting's printouts: community, phone, link, date, daily check code."""

    community: str
    phone: str
    link: str
    day: date
    day_code: str = ""


def build_meeting_letterhead(meeting: Meeting, *, link: str, day: date, day_code: str = "") -> MeetingLetterhead:
    """Build the header and footer data for a meeting's printouts."""
    phone = choose_duty_phone(meeting.place, find_subdistrict())
    return MeetingLetterhead(community=meeting.place.title, phone=phone, link=link, day=day, day_code=day_code)


MAX_POSTER_TEXT = 600


def truncate_for_poster(text: str, max_length: int = MAX_POSTER_TEXT) -> str:
    """Truncate a text to fit a poster, ending with a pointer to the full text online."""
    if len(text) <= max_length:
        return text

    pointer = _("……（扫码查看全文）")
    return text[: max_length - len(pointer)] + pointer


def format_meeting_time(at: datetime | None, until: datetime | None = None) -> str:
    """Format a meeting's date and time, as in 2026年11月28日 星期六 19:00 至 20:40."""
    if at is None:
        return ""

    local = at.astimezone(ZONE)
    day = format_day_with_weekday(at, with_year=True)
    if until is None or until == at:
        return f"{day} {local:%H:%M}"

    return _("%(day)s %(from)s 至 %(until)s") % {
        "day": day,
        "from": f"{local:%H:%M}",
        "until": f"{until.astimezone(ZONE):%H:%M}",
    }
