"""What every correction (更正) shares: the check for a colleague's change, the sealed record, and what was told."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from typing import Any

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.voice.queries.corrections import compute_correction_version
from mulin.apps.voice.rules.corrections import Corrected, Step
from mulin.apps.voice.rules.text_cleaning import clean_limited_text
from mulin.core.notifications import direct_recipients
from mulin.core.notifications.models import Notification
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Changed, require


def require_reason(reason: str) -> None:
    """Refuse a correction by staff or a unit that gives no reason."""
    require(reason.strip(), _("请填写更正原因。"))


def require_unchanged(entries: Sequence[EntryData], based_on: str) -> None:
    """Refuse a correction whose form was opened before somebody else's change; "" skips the check."""
    if based_on and based_on != compute_correction_version(entries):
        raise Changed(_("该记录已被他人修改。您填写的内容已保留，请核对最新内容后重新提交。"))


def build_correction_payload(
    what: Corrected, reason: str, *, step: Step | None = None, was: str = "", right: str = ""
) -> dict[str, Any]:
    """Return the facts of a correction's entry; the reason and both versions are sealed, as they may name people.

    `was` is the wrong wording and `right` the corrected one. A step is identified by its entry's type (`verb`) and the
    number of earlier entries of that type (`nth`).
    """
    payload: dict[str, Any] = {"what": str(what)}
    if step is not None:
        payload |= {"verb": step.entry.verb, "nth": step.nth}

    for name, text in (("because", clean_limited_text(reason)), ("wrong", was), ("right", right)):
        if text:
            _sealed, text_ref = store_sealed_text(text)
            payload[name] = text_ref
    return payload


def list_notifications_of_step(
    number: str, step: Step, entries: Sequence[EntryData], *, also_at: Iterable[datetime] = ()
) -> QuerySet[Notification]:
    """Return the messages that announced a step, such as a unit's report that its work is done, except those to units.

    A message has the time of the entry that caused it. `step.versions` are the positions in `entries` of the step's own
    entry and of each correction of it. `also_at` gives the times of further entries whose messages are wanted, such as
    that of the matter's closing, which followed from the step.
    """
    moments = [entries[position].at for position in step.versions]
    messages = Notification.objects.filter(about=number, at__in=[*moments, *also_at])
    return messages.exclude(app=direct_recipients.APP, number__startswith=direct_recipients.UNIT)
