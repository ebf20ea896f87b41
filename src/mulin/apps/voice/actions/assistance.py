"""Actions for a second unit on a matter (协办): adding it, its report on its part, and taking it off."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.voice.actions.photos import Photo, store_public_photos
from mulin.apps.voice.actions.transition import MatterTransaction, matter_transaction
from mulin.apps.voice.actions.unit_words import note_unit_words
from mulin.apps.voice.models import Assistance, Matter
from mulin.apps.voice.queries.assistance import list_assisting_units
from mulin.apps.voice.queries.timeline import build_thread_history
from mulin.apps.voice.rules.assistance import ASSISTANCE_ASKED, ASSISTANCE_ENDED, ASSISTANCE_REPORTED
from mulin.apps.voice.rules.guards import require_matter_not_held_back
from mulin.apps.voice.rules.state import LIVE
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.refusals import require

MAX_PART_LENGTH = 300


def _apply_assistance_entry(locked: MatterTransaction, verb: str, unit: Group, text: str, **facts: object) -> None:
    """Add an entry about an assisting unit, and bring its row in line with the new state."""
    locked.apply_entry(verb, {"to": str(unit.uuid), "to_name": unit.name, "text": text, **facts})

    part = locked.state.assistants.get(str(unit.uuid))
    if part is None:
        Assistance.objects.filter(matter=locked.matter, unit=unit).delete()
    else:
        Assistance.objects.update_or_create(matter=locked.matter, unit=unit, defaults={"done": part.done})


def carry_over_assistance(away: MatterTransaction, home: MatterTransaction) -> None:
    """Ask the units that still assist on a merged matter (`away`) to do their parts on the one that absorbs it."""
    waiting_units = {uuid for uuid, part in away.state.assistants.items() if not part.done}
    already_assisting = {uuid for uuid, part in home.state.assistants.items() if not part.done}
    units_to_ask = waiting_units - {home.state.holder, *already_assisting}
    if not units_to_ask or home.state.phase not in LIVE:
        return

    history = build_thread_history(away.matter.thread)
    part_text_by_unit = {unit.uuid: unit.part for unit in list_assisting_units(away.matter, history)}
    for unit in Group.objects.filter(uuid__in=units_to_ask & part_text_by_unit.keys(), ended_on=None).order_by("pk"):
        _apply_assistance_entry(home, ASSISTANCE_ASKED, unit, part_text_by_unit[str(unit.uuid)])


def add_assisting_unit(
    *, number: str, unit: Group, text: str, by: Viewer, now: datetime, key: str = "", on: date | None = None
) -> Matter:
    """Ask a second unit to do a part of a matter; the responsible unit and the deadline stay."""
    part = text.strip()[:MAX_PART_LENGTH]
    with matter_transaction(number, "matter.open", by=by, now=now, key=key, on=on) as locked:
        if locked.is_replay:
            return locked.matter

        require_matter_not_held_back(locked.state.ends_at)
        require(part, _("请填写协办内容。"))
        require(
            unit.answers and unit.ended_on is None, _("%(unit)s目前不承接事项，请选择其他单位。") % {"unit": unit.title}
        )

        _apply_assistance_entry(locked, ASSISTANCE_ASKED, unit, part)
        return locked.save_and_notify()


def report_assistance(
    *,
    number: str,
    unit: Group,
    text: str,
    by: Viewer,
    now: datetime,
    done: bool = True,
    photos: Sequence[Photo] = (),
    key: str = "",
    on: date | None = None,
) -> Matter:
    """Record an assisting unit's report on its part, which a worker may enter for it.

    Raises
    ------
    BadFile
        A photo is invalid.
    """
    with matter_transaction(number, "work", by=by, now=now, key=key, on=on) as locked:
        if str(unit.uuid) not in by.groups:
            gate.require_permission(by, "matter.open", locked.matter)
            locked.writer.on_behalf_of = f"unit:{unit.uuid}"
        if str(unit.uuid) not in locked.state.assistants:
            raise Http404

        if locked.is_replay:
            return locked.matter
        require(text.strip(), _("请填写进展情况。"))

        # The role "after" is only for photos of the whole matter's result, so those of one part count as "before".
        hashes = store_public_photos(locked.matter, photos, role="before", now=now)
        note_unit_words(locked, text)
        _apply_assistance_entry(locked, ASSISTANCE_REPORTED, unit, text.strip(), done=done, photos=hashes)
        return locked.save_and_notify()


def remove_assisting_unit(
    *, number: str, unit: Group, text: str, by: Viewer, now: datetime, key: str = "", on: date | None = None
) -> Matter:
    """Take an assisting unit off a matter with a public reason."""
    with matter_transaction(number, "matter.open", by=by, now=now, key=key, on=on) as locked:
        if locked.is_replay:
            return locked.matter

        require(text.strip(), _("请填写取消协办的原因。"))
        _apply_assistance_entry(locked, ASSISTANCE_ENDED, unit, text.strip()[:MAX_PART_LENGTH])
        return locked.save_and_notify()
