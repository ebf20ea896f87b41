"""The short form of a notification: the structured fields that fill a provider's template."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime
from enum import StrEnum

from mulin.core.dates import ZONE


class TemplateKind(StrEnum):
    """The kinds of event for which an operator may configure separate provider templates."""

    NEWS = "news"  # a step of a matter, or anything else without a time
    DATE = "date"  # come at `when` to `place`
    MOVED = "moved"  # it is now at `when` in `place`
    CANCELLED = "cancelled"  # nothing takes place at `when`
    ANSWER = "answer"  # answer, or collect at `place`, by `when`
    DUE = "due"  # bring something back to `place` by `when`
    DISPATCH = "dispatch"  # a unit is given a matter at `place`, due by `when`; `token` ends its link
    ALARM = "alarm"  # for the operator


@dataclass(frozen=True)
class ShortMessage:
    """A notification in the fewest words; `news` and `note` together say all that the long text does.

    `news` should stay within 20 characters. `note` is what somebody typed, such as a reason. `event` names what
    happened in at most five characters; with it, a template that has `when` and `place` needs no `news`. `was` is the
    time that no longer holds.
    """

    news: str
    form: TemplateKind = TemplateKind.NEWS
    title: str = ""
    event: str = ""
    when: datetime | date | None = None
    ends: datetime | date | None = None
    was: datetime | None = None
    place: str = ""
    note: str = ""

    def serialize_fields(self) -> dict[str, str]:
        """Return the fields that are set, as text for storage."""
        fields = {name: str(getattr(self, name)) for name in ("news", "form", "title", "event", "place", "note")}
        fields["when"] = _format_time_for_template(self.when, self.ends)
        fields["was"] = _format_time_for_template(self.was, None)
        return {name: value for name, value in fields.items() if value}


def _format_time_for_template(when: datetime | date | None, ends: datetime | date | None) -> str:
    """Format a date, a time or a time span in the form that both the SMS and WeChat providers accept."""
    if not isinstance(when, datetime):
        days = [day.isoformat() for day in (when, ends) if day]
        return "~".join(dict.fromkeys(days))  # a span of one day names that day once

    start = when.astimezone(ZONE)
    if not isinstance(ends, datetime):
        return f"{start:%Y-%m-%d %H:%M}"

    end = ends.astimezone(ZONE)
    end_text = f"{end:%H:%M}" if end.date() == start.date() else f"{end:%Y-%m-%d %H:%M}"
    return f"{start:%Y-%m-%d %H:%M}~{end_text}"
