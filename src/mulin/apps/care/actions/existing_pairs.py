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

from mulin.apps.care.actions.assessments import MAX_CAPACITY, AssessmentInput, lock_people_for_care, record_assessment
from mulin.apps.care.actions.pairing import close_pair, forbid_answering_for_partner
from mulin.apps.care.models import Assessment, Ban, Helper, Pair
from mulin.apps.care.models.pairing import OPEN
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.refusals import Refusal, require

FIRST_ASSESSMENT_VALIDITY = timedelta(days=30)  # a worker is then asked to assess the needs properly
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


def validate_existing_pair(pair: ExistingPair, by: Viewer, today: date, *, added_load: int = 0) -> None:
    """Refuse a pair that cannot be, or that a colleague must enter.

    `added_load` counts the helper's other households in the same list.
    """
    require(pair.helper != pair.person, _("帮扶人和帮扶对象不能是同一个人。"))
    require_not_departed(pair.person, helper=pair.helper)
    require(pair.since is None or _EARLIEST_PAIRING <= pair.since <= today, _("请核对结对日期。"))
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
    """Return the helper with room for one more household; a new one's training is due at once."""
    defaults = {"kind": pair.kind, "trained_until": to_local_date(now), "added_at": now, "added_by": by.ref}
    helper, _is_new = Helper.objects.select_for_update().get_or_create(person=pair.helper, defaults=defaults)

    pair_count = helper.pairs.filter(state=Pair.State.ACTIVE).count()
    needed_capacity = max(helper.capacity, pair_count + 1)
    helper.capacity = min(needed_capacity, MAX_CAPACITY)
    helper.left_at = None
    helper.end_recorded_at = None
    helper.save(update_fields=["capacity", "left_at", "end_recorded_at"])
    return helper


def _get_or_create_assessment(pair: ExistingPair, by: Viewer, now: datetime) -> Assessment:
    if assessment := Assessment.objects.filter(person=pair.person, ended_at=None).first():
        return assessment

    # Until somebody assesses the resident: only company is needed, at the lowest risk.
    needs = AssessmentInput(
        needs=["company"], risk=1, every=pair.every, expires_on=to_local_date(now) + FIRST_ASSESSMENT_VALIDITY
    )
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
        return Pair.objects.create(
            helper=helper,
            person=pair.person,
            state=Pair.State.ACTIVE,
            pinned=True,
            walk_guessed=True,  # the helper's walking time has not been measured on the map
            made_at=now,
            helper_yes_at=now,
            home_yes_at=now,
            began_at=start_of_day(pair.since) if pair.since else now,
            next_due=today + timedelta(days=assessment.every),
        )
