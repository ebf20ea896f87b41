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
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import Refusal, require

State = Visit.State


def reassign_visit(*, visit: Visit, helper: Person, person: Person, by: Viewer, now: datetime) -> Visit:
    """Reassign a visit to the right helper and resident; the register keeps the old and the new reference.

    Hours it earned are reversed, and the right resident is asked to confirm it. Its findings are followed up
    again at the right household.
    """
    with transaction.atomic():
        locked_visit = Visit.objects.select_for_update().get(pk=visit.pk)
        gate.require_permission(by, CARE_PERMISSION, locked_visit)
        require_permission_at(by, CARE_PERMISSION, person.place_path)

        old_pair = locked_visit.pair
        require((old_pair.helper.person, old_pair.person) != (helper, person), _("与原记录的人员相同，无需更正。"))
        require(helper != person, _("服务人和服务对象不能是同一个人。"))
        is_involved = is_actor_among_people(by, helper, person, old_pair.person, old_pair.helper.person)
        require(not is_involved, _("此事与您本人有关，请交由同事办理。"))
        require(
            locked_visit.state == State.PLANNED or locked_visit.ended_at,
            _("这次走访已取消或尚未签退，暂不能更正人员。"),
        )

        right_pair = _get_or_create_pair(locked_visit, helper, person, now)
        if locked_visit.began_at and locked_visit.ended_at:
            require_no_overlapping_visit(
                locked_visit, right_pair.helper_id, locked_visit.began_at, locked_visit.ended_at
            )
            publish_event(VisitMoved(str(locked_visit.uuid), by.ref, get_actor_uuid(by), now))
            notices.withdraw_pending_notices([locked_visit], now)
            notices.notify_visit_reassigned(locked_visit, now)
            _reassign_past_visit(locked_visit, right_pair, get_actor_uuid(by), now)
        else:
            availability.require_helpers_available(
                [availability.BusyPeriod(helper.pk, locked_visit.starts_at, locked_visit.ends_at)],
                instead_of=str(locked_visit.uuid),
            )
            notices.notify_visit_cancelled(locked_visit, by, now)
            locked_visit.pair = right_pair
            locked_visit.save(update_fields=["pair"])
            upcoming_visits = [locked_visit] if locked_visit.starts_at > now else []
            notices.notify_visits_planned(upcoming_visits, by, now)

        for old_person, new_person in ((old_pair.helper.person, helper), (old_pair.person, person)):
            if old_person != new_person:
                record_wrong_person_correction(
                    what="visit", was=old_person, right=new_person, path=person.place_path, by=by, now=now
                )

    return locked_visit


def on_timebank_hours_corrected(event: HelpMoved) -> None:
    """Update a visit to the people or times that its time-bank hours were corrected to."""
    visit = Visit.objects.select_for_update().filter(uuid=event.help).first()
    if visit is None or visit.ended_at is None:
        return

    if event.times:
        update_visit_times(visit, event.times, event.by, event.at)
    elif visit.began_at:
        require(event.served, _("该记录为上门走访，请填写走访对象。"))
        helper = Person.with_guests.get(uuid=event.helper)
        resident = Person.with_guests.get(uuid=event.served)
        right_pair = _get_or_create_pair(visit, helper, resident, event.at)
        require_no_overlapping_visit(visit, right_pair.helper_id, visit.began_at, visit.ended_at)
        _reassign_past_visit(visit, right_pair, event.recorder, event.at)


def _get_or_create_pair(visit: Visit, helper: Person, person: Person, now: datetime) -> Pair:
    """Return the pair of a helper and a resident, creating one if they were never paired.

    A pair created here has already ended, so that it gives the helper no access.
    """
    day = to_local_date(visit.starts_at)
    require_not_departed(person, helper=helper, before=day)

    begun_pairs = Pair.objects.filter(helper__person=helper, person=person, began_at__isnull=False)
    pair = begun_pairs.order_by("state", "-pk").first()  # an active one first
    if visit.state == State.PLANNED:
        require(pair and pair.state == Pair.State.ACTIVE and pair.covers_day(day), _("两人目前未结对。"))
    if pair is not None:
        return pair

    helper_record = Helper.objects.filter(person=helper).first()
    if helper_record is None:
        raise Refusal(_("%(name)s还不是帮扶人，请先登记。") % {"name": helper.name})

    has_assessment = Assessment.objects.filter(person=person, ended_at=None).exists()
    require(has_assessment, _("%(name)s尚未登记帮扶需求，请征得本人同意后先行登记。") % {"name": person.name})
    require(not Ban.objects.filter(helper=helper_record, person=person).exists(), _("两人已设置回避。"))
    return create_single_visit_pair(helper_record, person, visit.began_at, visit.ended_at, now)


def _reassign_past_visit(visit: Visit, right_pair: Pair, recorder: str, now: datetime) -> None:
    old_pair = visit.pair
    # The earlier confirmation was about other people, so the visit must be confirmed again.
    visit.pair = right_pair
    visit.recorder = recorder
    visit.confirmer = ""
    visit.confirmed_at = None
    if visit.state != State.CANCELLED:
        visit.state = State.ENDED

    # A denial ("nobody came") was also about the wrong people, so its follow-up is closed whichever side changes.
    follow_ups.close_obsolete_follow_ups(visit.follow_ups.filter(kind=FollowUp.Kind.DENIED), now)

    # The other follow-ups concern the resident. They stay if only the helper was wrong, and otherwise start anew.
    if old_pair.person_id == right_pair.person_id:
        visit.follow_ups.update(pair=right_pair)
    else:
        visit.asked_at = None  # no worker has yet asked about the problem that was found at the right household
        follow_ups.close_obsolete_follow_ups(visit.follow_ups.all(), now)
        follow_ups.create_follow_up_for_outcome(visit, now)

    visit.save()
    update_visit_contacts([visit], now)
    for pair in Pair.objects.filter(person__in=[old_pair.person_id, right_pair.person_id], state=Pair.State.ACTIVE):
        update_next_visit_due(pair, now)
