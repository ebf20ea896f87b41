"""Reassigning a visit that was recorded for the wrong resident or helper."""

from __future__ import annotations

from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.care.actions import follow_ups, notices
from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.actions.single_visits import create_single_visit_pair
from mulin.apps.care.actions.visit_contacts import update_visit_contacts
from mulin.apps.care.actions.visits import require_no_overlapping_visit, update_next_visit_due
from mulin.apps.care.models import Assessment, Ban, FollowUp, Helper, Pair, Visit
from mulin.apps.care.rules.participants import get_actor_uuid, is_actor_among_people
from mulin.apps.care.typed_days import update_visit_times
from mulin.core import gate
from mulin.core.access.actions.wrong_person import record_wrong_person_correction
from mulin.core.dates import to_local_date
from mulin.core.events import HelpMoved, VisitMoved, publish_event
from mulin.core.gate import Viewer
from mulin.core.people import availability
from mulin.core.people.models import Person
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import Refusal, require

State = Visit.State


def reassign_visit(*, visit: Visit, helper: Person, person: Person, by: Viewer, now: datetime) -> Visit:
    """Reassign a visit to the right helper and resident; the register keeps the old and the new reference.

    Hours it earned are reversed, and the right resident is asked to confirm it. Its findings are followed up
    again at the right household.
    """
    with transaction.atomic():
        row = Visit.objects.select_for_update().get(pk=visit.pk)
        gate.require_permission(by, CARE_PERMISSION, row)
        require_permission_at(by, CARE_PERMISSION, person.place_path)
        was = row.pair
        require((was.helper.person, was.person) != (helper, person), _("与原记录的人员相同，无需更正。"))
        require(helper != person, _("服务人和服务对象不能是同一个人。"))
        own = is_actor_among_people(by, helper.uuid, person.uuid, was.person.uuid, was.helper.person.uuid)
        require(not own, _("此事与您本人有关，请交由同事办理。"))
        require(row.state == State.PLANNED or row.ended_at, _("这次走访已取消或尚未签退，暂不能更正人员。"))
        right = _get_or_create_pair(row, helper, person, now)
        if row.began_at and row.ended_at:
            require_no_overlapping_visit(row, right.helper_id, row.began_at, row.ended_at)
            publish_event(VisitMoved(str(row.uuid), by.ref, get_actor_uuid(by), now))
            notices.withdraw_pending_notices([row], now)
            notices.notify_visit_reassigned(row, now)
            _reassign_past_visit(row, right, get_actor_uuid(by), now)
        else:
            availability.require_helpers_available(
                [availability.BusyPeriod(helper.pk, row.starts_at, row.ends_at)], instead_of=str(row.uuid)
            )
            notices.notify_visit_cancelled(row, by, now)
            row.pair = right
            row.save(update_fields=["pair"])
            notices.notify_visits_planned([row] if row.starts_at > now else [], by, now)
        for old, new in ((was.helper.person, helper), (was.person, person)):
            if old != new:
                record_wrong_person_correction(what="visit", was=old, right=new, path=person.place_path, by=by, now=now)
    return row


def on_timebank_hours_corrected(event: HelpMoved) -> None:
    """Update a visit to the people or times that its time-bank hours were corrected to."""
    row = Visit.objects.select_for_update().filter(uuid=event.help).first()
    if row is not None and row.ended_at and event.times:
        update_visit_times(row, event.times, event.by, event.at)
    elif row is not None and row.began_at and row.ended_at:
        require(event.served, _("该记录为上门走访，请填写走访对象。"))
        right = _get_or_create_pair(
            row, Person.objects.get(uuid=event.helper), Person.objects.get(uuid=event.served), event.at
        )
        require_no_overlapping_visit(row, right.helper_id, row.began_at, row.ended_at)
        _reassign_past_visit(row, right, event.recorder, event.at)


def _get_or_create_pair(row: Visit, helper: Person, person: Person, now: datetime) -> Pair:
    """Return the pair of a helper and a resident, creating one if they were never paired.

    A pair created here has already ended, so that it gives the helper no access.
    """
    day = to_local_date(row.starts_at)
    for one in (helper, person):
        require(one.left_on is None or day <= one.left_on, _("%(name)s当时已不在此居住。") % {"name": one.name})
    theirs = Pair.objects.filter(helper__person=helper, person=person, began_at__isnull=False)
    found = theirs.order_by("state", "-pk").first()  # an active one first
    if row.state == State.PLANNED:
        require(found and found.state == Pair.State.ACTIVE and found.covers_day(day), _("两人目前未结对。"))
    if found is not None:
        return found
    helps = Helper.objects.filter(person=helper).first()
    if helps is None:
        raise Refusal(_("%(name)s还不是帮扶人，请先登记。") % {"name": helper.name})
    agreed = Assessment.objects.filter(person=person, ended_at=None).exists()
    require(agreed, _("%(name)s尚未登记帮扶需求，请征得本人同意后先行登记。") % {"name": person.name})
    require(not Ban.objects.filter(helper=helps, person=person).exists(), _("两人已设置回避。"))
    return create_single_visit_pair(helps, person, row.began_at, row.ended_at, now)


def _reassign_past_visit(row: Visit, right: Pair, recorder: str, now: datetime) -> None:
    was = row.pair
    # The earlier confirmation was about other people, so the visit must be confirmed again.
    row.pair = right
    row.recorder = recorder
    row.confirmer = ""
    row.confirmed_at = None
    if row.state != State.CANCELLED:
        row.state = State.ENDED
    follow_ups.close_obsolete_follow_ups(row.follow_ups.filter(kind=FollowUp.Kind.DENIED), now)
    if was.person_id == right.person_id:
        row.follow_ups.update(pair=right)
    else:
        row.asked_at = None
        follow_ups.close_obsolete_follow_ups(row.follow_ups.all(), now)
        follow_ups.create_follow_up_for_outcome(row, now)
    row.save()
    update_visit_contacts([row], now)
    for pair in Pair.objects.filter(person__in=[was.person_id, right.person_id], state=Pair.State.ACTIVE):
        update_next_visit_due(pair, now)
