"""The office's reminders to a matter's holder (催办) and its supervision (督办); neither changes holder or clock."""

from __future__ import annotations

from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.apps.voice.actions.deadlines import clean_due_date
from mulin.apps.voice.actions.transition import matter_transaction
from mulin.apps.voice.models import Matter
from mulin.core.gate import Viewer
from mulin.core.refusals import require

STEER_PERMISSION = "matter.steer"


def _record_reminder_or_supervision(
    verb: str, number: str, *, text: str, due: date | None, by: Viewer, now: datetime, key: str, on: date | None = None
) -> Matter:
    with matter_transaction(number, STEER_PERMISSION, by=by, now=now, key=key, on=on) as locked:
        if locked.is_replay:
            return locked.matter
        require(text.strip(), _("请填写内容，承办单位和反映人均可查看。"))

        holder = locked.matter.holder
        payload = {"text": text.strip(), "to": str(holder.uuid), "to_name": holder.name}
        if due:
            payload["due"] = clean_due_date(due, locked)
        locked.apply_entry(verb, payload)
        return locked.save_and_notify()


def remind_responsible_unit(
    *, number: str, text: str, due: date, by: Viewer, now: datetime, key: str = "", on: date | None = None
) -> Matter:
    """Publicly ask a matter's responsible unit to respond by a date; the task stays until it records a step."""
    return _record_reminder_or_supervision("urged", number, text=text, due=due, by=by, now=now, key=key, on=on)


def supervise_matter(
    *, number: str, text: str, due: date, by: Viewer, now: datetime, key: str = "", on: date | None = None
) -> Matter:
    """Put a matter under the office's supervision until it is settled, or set the next review date."""
    return _record_reminder_or_supervision("watched", number, text=text, due=due, by=by, now=now, key=key, on=on)


def end_matter_supervision(
    *, number: str, text: str, by: Viewer, now: datetime, key: str = "", on: date | None = None
) -> Matter:
    """End the supervision of an unsettled matter, with a reason."""
    return _record_reminder_or_supervision("unwatched", number, text=text, due=None, by=by, now=now, key=key, on=on)
