"""Entering a pair that already exists, which computed plans then leave as it is (`Pair.pinned`).

A pair is a helper and the resident in that helper's care. While the helper is away, a stand-in gets a temporary pair
with the resident, which runs until `last_on`. A regular pair has no `last_on`.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime, timedelta

from django.db import transaction
from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.apps.care.actions import notices
from mulin.apps.care.actions.assessments import (
    CARE_PERMISSION,
    MAX_CAPACITY,
    AssessmentInput,
    lock_people_for_care,
    record_assessment,
)
from mulin.apps.care.actions.pairing import close_pair, forbid_answering_for_partner, lock_pair
from mulin.apps.care.models import Assessment, Ban, Helper, Pair
from mulin.apps.care.models.pairing import OPEN
from mulin.core import gate
from mulin.core.dates import UNKNOWN, UNKNOWN_DAY, get_precision, start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import Consent, Person, Purpose
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.refusals import Refusal, require

DEFAULT_INTERVAL = 30
_EARLIEST_PAIRING = date(1980, 1, 1)  # an earlier day is taken for a typing error
_IS_REGULAR_PAIR = Q(last_on=None)


@dataclass(frozen=True, kw_only=True)
class ExistingPair:
    """A helper and the resident in that helper's care.

    `kind`, `every` and `consent_wording` are used only for whichever of the two is not registered with care yet.
    """

    helper: Person
    person: Person
    since: date | None = None
    kind: str = Helper.Kind.VOLUNTEER
    every: int = DEFAULT_INTERVAL
    consent_wording: str = ""


def find_active_pair(helper: Person, person: Person) -> Pair | None:
    """Return the running regular pair of these two people, or None."""
    return Pair.objects.filter(_IS_REGULAR_PAIR, helper__person=helper, person=person, state=Pair.State.ACTIVE).first()


def _forbid_agreeing_for_partner(pair: ExistingPair, by: Viewer) -> None:
    """Refuse one side of a proposed pair while the other has not agreed, as entering the pair says yes for both."""
    proposals = Pair.objects.filter(_IS_REGULAR_PAIR, state=Pair.State.PROPOSED)
    proposal = proposals.filter(helper__person=pair.helper, person=pair.person).first()
    if proposal is None:
        return

    if proposal.home_yes_at is None:
        forbid_answering_for_partner(by, partner=pair.helper)
    if proposal.helper_yes_at is None:
        forbid_answering_for_partner(by, partner=pair.person)


def require_possible_start(start: date, latest: date) -> None:
    """Refuse a pair's start that lies after a day or unbelievably far back."""
    require(get_precision(start) == UNKNOWN or _EARLIEST_PAIRING <= start <= latest, _("请核对结对日期。"))


def validate_existing_pair(pair: ExistingPair, by: Viewer, today: date, *, added_load: int = 0) -> None:
    """Refuse a pair that cannot be, or that a colleague must enter.

    `added_load` counts the helper's other households in the same list.
    """
    require(pair.helper != pair.person, _("帮扶人和帮扶对象不能是同一个人。"))
    require_not_departed(pair.person, helper=pair.helper)
    require_possible_start(pair.since or UNKNOWN_DAY, today)
    require(not Ban.objects.filter(helper__person=pair.helper, person=pair.person).exists(), _("两人已设置回避。"))
    _forbid_agreeing_for_partner(pair, by)

    other_active_pairs = Pair.objects.filter(state=Pair.State.ACTIVE).exclude(
        helper__person=pair.helper, person=pair.person
    )
    rival_pairs = other_active_pairs.filter(_IS_REGULAR_PAIR, person=pair.person)
    rival_pair = rival_pairs.select_related("helper__person").first()
    if rival_pair:
        names = {"name": pair.person.name, "helper": rival_pair.helper.person.name}
        raise Refusal(_("%(name)s已与%(helper)s结对。如需换人，请先结束原结对。") % names)

    pair_count = other_active_pairs.filter(helper__person=pair.helper).count() + added_load
    require(pair_count < MAX_CAPACITY, _("每位帮扶人最多结对三户。"))


def _get_or_enlist_helper(pair: ExistingPair, by: Viewer, now: datetime) -> Helper:
    """Return the helper with room for one more household."""
    defaults = {"kind": pair.kind, "added_at": now, "added_by": by.ref}
    helper, _is_new = Helper.objects.select_for_update().get_or_create(person=pair.helper, defaults=defaults)

    if helper.left_at == helper.added_at:  # the row was made for a single visit, and nobody stated these
        helper.kind = pair.kind
        helper.trained_until = None

    pair_count = helper.pairs.filter(state=Pair.State.ACTIVE).count()
    needed_capacity = max(helper.capacity, pair_count + 1)
    helper.capacity = min(needed_capacity, MAX_CAPACITY)
    helper.left_at = None
    helper.end_recorded_at = None
    helper.save(update_fields=["kind", "trained_until", "capacity", "left_at", "end_recorded_at"])
    return helper


def _get_or_create_assessment(pair: ExistingPair, by: Viewer, now: datetime) -> Assessment:
    if assessment := Assessment.objects.filter(person=pair.person, ended_at=None).first():
        return assessment

    needs = AssessmentInput(needs=[], risk=1, every=pair.every, expires_on=None)
    return record_assessment(person=pair.person, said=needs, wording=pair.consent_wording, by=by, now=now)


def record_existing_pair(*, pair: ExistingPair, by: Viewer, now: datetime) -> Pair:
    """Record that two people are a pair already. Nobody is asked or told; entering it again changes nothing."""
    today = to_local_date(now)

    with transaction.atomic():
        lock_people_for_care([pair.person, pair.helper], by=by)
        validate_existing_pair(pair, by, today)
        if active_pair := find_active_pair(pair.helper, pair.person):
            active_pair.pinned = True
            active_pair.save(update_fields=["pinned"])
            return active_pair

        assessment = _get_or_create_assessment(pair, by, now)
        for proposed_pair in Pair.objects.filter(_IS_REGULAR_PAIR, person=pair.person, state=Pair.State.PROPOSED):
            close_pair(proposed_pair, Pair.End.WITHDRAWN, now)

        helper = _get_or_enlist_helper(pair, by, now)
        # OPEN means proposed or active. An active regular pair was returned above and the proposed ones were just
        # closed, so an open pair that remains is a stand-in's.
        is_standing_in = helper.pairs.filter(person=pair.person, state__in=OPEN).exists()
        require(not is_standing_in, _("两人目前是替班结对，请先结束替班。"))

        start = pair.since or UNKNOWN_DAY
        return Pair.objects.create(
            helper=helper,
            person=pair.person,
            state=Pair.State.ACTIVE,
            pinned=True,
            walk_guessed=True,  # the helper's walking time has not been measured on the map
            made_at=now,
            helper_yes_at=now,
            home_yes_at=now,
            began_at=now if start == UNKNOWN_DAY else start_of_day(start),
            start_precision=get_precision(start),
            next_due=today + timedelta(days=assessment.every),
        )


def require_pair_deletable(pair: Pair) -> None:
    """Refuse to delete a pair unless it was entered as already existing and nothing refers to it."""
    why = _("该结对已有走访或跟进记录，只能结束，不能删除。")
    require(pair.is_entered, why)
    require(not (pair.visits.exists() or pair.follow_ups.exists() or pair.stand_ins.exists()), why)


def delete_mistaken_pair(*, pair: Pair, by: Viewer, now: datetime) -> None:
    """Delete a wrongly entered pair, with the registrations that were made only for it. Nobody is told."""
    with transaction.atomic():
        locked_pair = lock_pair(pair)
        gate.require_permission(by, CARE_PERMISSION, locked_pair)
        require_pair_deletable(locked_pair)

        notices.withdraw_pending_notices([locked_pair], now)
        locked_pair.delete()

        entered_at = locked_pair.made_at
        unused_helpers = Helper.objects.filter(pairs=None, bans=None, photo=None, trained_until=None, skills="")
        unused_helpers.filter(pk=pair.helper_id, added_at=entered_at).delete()

        person = locked_pair.person
        if not person.care_pairs.exists() and not person.assessments.exclude(expires_on=None).exists():
            person.assessments.all().delete()
            Consent.objects.filter(person=person, purpose=Purpose.CARE, given_at=entered_at).delete()
