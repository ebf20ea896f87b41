"""Reminders to a matter's holder (催办) and the office's supervision (督办); neither changes holder or clock."""

from __future__ import annotations

from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.apps.voice.actions.deadlines import clean_due_date
from mulin.apps.voice.actions.transition import MatterTransaction, matter_transaction
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.dispatches import is_own_committee
from mulin.apps.voice.rules.guards import require_matter_not_held_back, require_step_possible
from mulin.apps.voice.rules.state import UNASSIGNED
from mulin.core.gate import Viewer
from mulin.core.refusals import require

STEER_PERMISSION = "matter.steer"


def _build_payload(locked: MatterTransaction, text: str, due: date | None) -> dict[str, str]:
    holder = locked.matter.holder
    payload = {"text": text.strip(), "to": str(holder.uuid), "to_name": holder.name}
    if due:
        payload["due"] = clean_due_date(due, locked)
    return payload


def require_unit_to_remind(matter: Matter, by: Viewer) -> None:
    """Refuse a reminder unless somebody else owes work; only the office reminds whoever has to find a unit."""
    require_step_possible(matter, "urged")
    require_matter_not_held_back(matter.ends_at)
    if not by.can(STEER_PERMISSION, matter.place_path):
        require(not is_own_committee(matter.holder, matter), _("该事项由本社区办理，无需催办。"))
        require(matter.phase not in UNASSIGNED, _("该事项还没有承办单位，请先派单。"))


def remind_responsible_unit(
    *, number: str, text: str, due: date, by: Viewer, now: datetime, key: str = "", on: date | None = None
) -> Matter:
    """Publicly ask a matter's responsible unit to respond by a date; the task stays until it records a step."""
    with matter_transaction(number, "matter.open", by=by, now=now, key=key, on=on) as locked:
        if locked.is_replay:
            return locked.matter
        require_unit_to_remind(locked.matter, by)

        payload = _build_payload(locked, text, due)
        if not by.can(STEER_PERMISSION, locked.matter.place_path):
            payload["by"] = "community"
        locked.apply_entry("urged", payload)
        return locked.save_and_notify()


def _record_supervision(
    verb: str, number: str, *, text: str, due: date | None, by: Viewer, now: datetime, key: str, on: date | None = None
) -> Matter:
    with matter_transaction(number, STEER_PERMISSION, by=by, now=now, key=key, on=on) as locked:
        if locked.is_replay:
            return locked.matter
        require(text.strip(), _("请填写内容，承办单位和反映人均可查看。"))
        locked.apply_entry(verb, _build_payload(locked, text, due))
        return locked.save_and_notify()


def supervise_matter(
    *, number: str, text: str, due: date, by: Viewer, now: datetime, key: str = "", on: date | None = None
) -> Matter:
    """Put a matter under the office's supervision until it is settled, or set the next review date."""
    return _record_supervision("watched", number, text=text, due=due, by=by, now=now, key=key, on=on)


def end_matter_supervision(
    *, number: str, text: str, by: Viewer, now: datetime, key: str = "", on: date | None = None
) -> Matter:
    """End the supervision of an unsettled matter, with a reason."""
    return _record_supervision("unwatched", number, text=text, due=None, by=by, now=now, key=key, on=on)
