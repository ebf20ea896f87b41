"""A unit's report that its work on a matter is done (办结), from any open state and in one entry.

Steps that the unit skipped are not recorded: work that it never promised is delivered without an acceptance
or a commitment.
"""

from __future__ import annotations

import uuid
from collections.abc import Collection, Sequence
from datetime import date, datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.voice.actions.photos import Photo, store_public_photos
from mulin.apps.voice.actions.transition import MatterTransaction, matter_transaction
from mulin.apps.voice.actions.unit_words import note_unit_words
from mulin.apps.voice.models import Commitment, Matter
from mulin.apps.voice.queries.assessment_deadlines import compute_evaluation_window_end
from mulin.apps.voice.queries.unit import find_finishing_unit
from mulin.apps.voice.rules.commitments import NEAREST_DEADLINE_MARKER
from mulin.apps.voice.rules.relayed_answers import RelayedAnswer
from mulin.apps.voice.rules.state import CommitmentState
from mulin.core import gate
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.events import CommitmentDelivered, MatterDelivered, publish_event
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.refusals import Refusal, require


def finish_matter(
    *,
    number: str,
    text: str,
    photos: Sequence[Photo],
    by: Viewer,
    now: datetime,
    key: str = "",
    without_photo: bool = False,
    commitments: Collection[uuid.UUID] = (),
    relayed: RelayedAnswer | None = None,
    on: date | None = None,
) -> Matter:
    """Report a unit's work as done; once nobody owes anything more, the speakers are asked to evaluate.

    `commitments` names the ones that are done. Without any, all open ones of the unit are meant, or the work
    itself if it promised nothing. `relayed` says who told the worker who enters it, and when it was done.

    Raises
    ------
    BadFile
        A photo is invalid.
    """
    require(text.strip(), _("请填写办理结果。"))
    require(photos or without_photo, _("请上传照片或单据；如没有，请勾选“不附照片”。"))

    with matter_transaction(number, "finish", by=by, now=now, key=key, on=on) as locked:
        if locked.is_replay:
            return locked.matter

        unit = find_finishing_unit(locked.matter, by)
        done_commitments = _choose_commitments(locked, unit, commitments, by)
        if done_commitments:
            owners = [commitment.owner for commitment in done_commitments]
            payload = _identify_commitments(done_commitments)
        else:
            owners = [str(unit.uuid)]
            payload = _identify_unpromised_work(locked, unit)

        is_entered_by_worker = by.groups.isdisjoint(owners)
        if is_entered_by_worker:
            # An entry is written on behalf of one party only. Of several owners, the first is named.
            locked.writer.on_behalf_of = f"unit:{owners[0]}"

        if relayed and is_entered_by_worker:  # a unit cannot date its own report back
            locked.relay_answer(relayed)
        done_at = locked.acted_at

        payload["text"] = text.strip()
        payload["photos"] = store_public_photos(locked.matter, photos, role="after", now=now)
        payload["window_ends"] = compute_evaluation_window_end(now).isoformat()
        # The marker says that the matter's deadline is now the nearest date among the commitments still open. Entries
        # of earlier releases lack it, and are replayed with the farthest date.
        locked.apply_entry("delivered", {**payload, **NEAREST_DEADLINE_MARKER})

        if not done_commitments:
            _create_unpromised_work(locked, unit, done_at)
        done_ids = [commitment.id for commitment in done_commitments]
        Commitment.objects.filter(uuid__in=done_ids).update(delivered_at=done_at)

        for commitment in done_commitments:
            publish_event(CommitmentDelivered(number, commitment.id, now))
        if not locked.state.open_commitments:
            publish_event(MatterDelivered(number, now))
        note_unit_words(locked, text)
        locked.store_result(number)
        return locked.save_and_notify()


def _choose_commitments(
    locked: MatterTransaction, unit: Group, named: Collection[uuid.UUID], by: Viewer
) -> list[CommitmentState]:
    """Return the open commitments that a report is about; only those who answer for the matter name another's."""
    open_commitments = locked.state.open_commitments
    if not named:
        return [commitment for commitment in open_commitments if commitment.owner == str(unit.uuid)]

    named_ids = {str(commitment_id) for commitment_id in named}
    chosen = [commitment for commitment in open_commitments if commitment.id in named_ids]
    require(len(chosen) == len(named_ids), _("该承诺不存在或已办结。"))

    other_owners = {commitment.owner for commitment in chosen} - by.groups
    if other_owners and not gate.has_permission(by, "answer", locked.matter):
        owner = Group.objects.get(uuid=min(other_owners))
        raise Refusal(_("该承诺由%(unit)s作出，须由该单位办结。") % {"unit": owner.title})
    return chosen


def _identify_commitments(commitments: Sequence[CommitmentState]) -> dict[str, Any]:
    first_id, *further_ids = (commitment.id for commitment in commitments)
    if further_ids:
        return {"id": first_id, "also": further_ids}
    return {"id": first_id}


def _identify_unpromised_work(locked: MatterTransaction, unit: Group) -> dict[str, Any]:
    """Name work that was never promised; it is on time or late by the matter's deadline."""
    due = to_deadline_day(locked.state.due) if locked.state.due else to_local_date(locked.writer.now)
    work = {"owner": str(unit.uuid), "owner_name": unit.name, "due": due.isoformat()}
    return {"id": str(uuid.uuid4()), "unpromised": work}


def _create_unpromised_work(locked: MatterTransaction, unit: Group, done_at: datetime) -> None:
    work = locked.state.commitments[-1]  # the entry has just added it
    Commitment.with_unpromised.create(
        uuid=work.id,
        matter=locked.matter,
        round=locked.state.round,
        owner=unit,
        due_on=work.due,
        delivered_at=done_at,
    )
