"""Recording needs assessments and helpers."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from django.db import transaction
from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.apps.care.actions.portraits import set_portrait
from mulin.apps.care.models import Assessment, Helper, Pair
from mulin.apps.care.rules.codes import DIALECTS, NEEDS, RISKS, SLOTS, TIPS, VISIT_INTERVALS, join_codes
from mulin.apps.care.rules.participants import is_actor_among_people
from mulin.core.dates import end_of_day, to_act_moment, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.actions import record_consents_in_bulk
from mulin.core.people.models import Consent, Person, Purpose
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import require

CARE_PERMISSION = "care.work"
MAX_ASSESSMENT_VALIDITY = timedelta(days=366)
MAX_CAPACITY = 3  # households one helper has


@dataclass(frozen=True)
class AssessmentInput:
    """The coded answers of a needs assessment."""

    needs: Sequence[str]
    risk: int
    every: int  # days between visits
    expires_on: date | None  # None registers a resident whom nobody has assessed
    tips: Sequence[str] = ()
    slots: Sequence[str] = ()
    dialect: str = ""
    only_sex: str = ""


@dataclass(frozen=True)
class HelperOffer:
    """A care helper's skills, available times and number of households, with choices stored as codes."""

    kind: str
    trained_until: date | None
    capacity: int = 1
    skills: Sequence[str] = ()
    dialects: Sequence[str] = ()
    slots: Sequence[str] = ()
    sex: str = ""


def require_present_resident(person: Person) -> None:
    """Refuse to assess the needs of a guest, or of somebody who has left."""
    require_not_departed(person)
    require(not person.guest, _("帮扶对象须为本辖区居民，请先登记居民档案。"))


def validate_assessment(person: Person, assessment_input: AssessmentInput, today: date) -> None:
    """Refuse an incomplete or over-long needs assessment, or one of a person who has left."""
    require_present_resident(person)
    require(
        assessment_input.risk in RISKS and assessment_input.every in VISIT_INTERVALS, _("请选择关注等级和走访频次。")
    )
    if assessment_input.expires_on is None:
        return

    require(join_codes(assessment_input.needs, NEEDS), _("请至少选择一项帮扶需求。"))
    require(
        today < assessment_input.expires_on <= today + MAX_ASSESSMENT_VALIDITY,
        _("评估有效期最长一年，到期须重新评估。"),
    )


def record_assessment(
    *, person: Person, said: AssessmentInput, by: Viewer, now: datetime, wording: str = "", on: date | None = None
) -> Assessment:
    """Record a resident's needs, ending the previous assessment; `wording` is the consent just given."""
    [assessment] = record_assessments(listed=[(person, said)], wording=wording, on=on, by=by, now=now)
    return assessment


def record_assessments(
    *,
    listed: Sequence[tuple[Person, AssessmentInput]],
    by: Viewer,
    now: datetime,
    wording: str = "",
    on: date | None = None,
) -> list[Assessment]:
    """Record the needs assessments of many signed forms, all or none; `wording` is their printed consent."""
    assessed_at = to_act_moment(on, now)
    day = to_local_date(assessed_at)
    with transaction.atomic():
        people = lock_people_for_care([person for person, _input in listed], by=by)
        for person, assessment_input in listed:
            validate_assessment(person, assessment_input, day)
            require(not is_actor_among_people(by, person), _("不能评估自己的帮扶需求，请交由同事评估。"))

        if assessed_at < now:
            _require_nothing_newer(people, day)

        care_consents = Consent.objects.filter(purpose=Purpose.CARE, subject="", withdrawn_at=None, person__in=people)
        consenting_ids = set(care_consents.values_list("person", flat=True))
        people_without_consent = [person for person in people if person.pk not in consenting_ids]
        if people_without_consent:
            require(wording.strip(), _("须经本人同意才能登记。请向本人宣读同意内容，同意后再勾选。"))
            record_consents_in_bulk(
                people=people_without_consent, purpose=Purpose.CARE, wording=wording, on=on, by=by, now=now
            )

        earlier_assessments = Assessment.objects.filter(person__in=people, ended_at=None)
        paused_until_by_person = dict(earlier_assessments.values_list("person", "paused_until"))
        earlier_assessments.update(ended_at=assessed_at)

        assessments = Assessment.objects.bulk_create(
            Assessment(
                person=person,
                needs=join_codes(assessment_input.needs, NEEDS),
                tips=join_codes(assessment_input.tips, TIPS),
                risk=assessment_input.risk,
                every=assessment_input.every,
                slots=join_codes(assessment_input.slots, SLOTS),
                dialect=assessment_input.dialect,
                only_sex=assessment_input.only_sex,
                assessed_on=day,
                expires_on=assessment_input.expires_on,
                assessed_by=by.ref,
                recorded_at=now,
                paused_until=paused_until_by_person.get(person.pk),
            )
            for person, assessment_input in listed
        )

        _bring_due_dates_forward(listed, day)

    return assessments


def _require_nothing_newer(people: Sequence[Person], day: date) -> None:
    """Refuse an earlier day's assessment that would replace a later one, or revive care that has ended since."""
    day_end = end_of_day(day)
    is_newer = Q(assessed_on__gt=day, expires_on__isnull=False) | Q(ended_at__gte=day_end)
    has_newer_assessment = Assessment.objects.filter(is_newer, person__in=people).exists()
    withdrawals = Consent.objects.filter(purpose=Purpose.CARE, subject="", person__in=people, withdrawn_at__gte=day_end)
    has_withdrawn_since = withdrawals.exclude(withdrawn_on__lte=day).exists()
    require(
        not has_newer_assessment and not has_withdrawn_since,
        _("这一天之后已有新的评估，或帮扶已结束。请核对评估日期。"),
    )


def _bring_due_dates_forward(listed: Sequence[tuple[Person, AssessmentInput]], day: date) -> None:
    """Apply a shorter interval between visits at once, not only after the next visit."""
    for interval in {assessment_input.every for _person, assessment_input in listed}:
        latest_due = day + timedelta(days=interval)
        affected_people = [person for person, assessment_input in listed if assessment_input.every == interval]
        active_pairs = Pair.objects.filter(person__in=affected_people, state=Pair.State.ACTIVE, next_due__gt=latest_due)
        active_pairs.update(next_due=latest_due)


def validate_helper_offer(person: Person, offer: HelperOffer, today: date) -> None:
    """Refuse a helper who has left or is untrained, or whose kind or capacity is invalid."""
    require_not_departed(helper=person)
    require(offer.kind in Helper.Kind.values, _("请选择帮扶人身份。"))
    require(1 <= offer.capacity <= MAX_CAPACITY, _("每位帮扶人最多结对三户。"))
    require(offer.trained_until is None or offer.trained_until >= today, _("帮扶人须完成培训后才能结对。"))


def enlist_helper(
    *, person: Person, said: HelperOffer, by: Viewer, now: datetime, photo: bytes = b"", agreed: bool = False
) -> Helper:
    """Create or update a helper; with consent, `photo` is shown to the households that the helper visits."""
    with transaction.atomic():
        [helper] = enlist_helpers(listed=[(person, said)], by=by, now=now)
        require(
            helper.capacity == said.capacity,  # it stays higher if the helper has more households than offered
            _("该帮扶人现已结对 %(n)s 户。如需减少户数，请先结束相应结对。") % {"n": helper.capacity},
        )
        if photo:
            set_portrait(row=helper, photo=photo, agreed=agreed, by=by, now=now)

    return helper


def enlist_helpers(*, listed: Sequence[tuple[Person, HelperOffer]], by: Viewer, now: datetime) -> list[Helper]:
    """Create or update the helpers of a volunteer team or a party branch, all or none.

    A list ends no pair, so no helper's capacity drops below the current number of households.
    """
    today = to_local_date(now)
    with transaction.atomic():
        people = lock_people_for_care([person for person, _offer in listed], by=by)
        for person, offer in listed:
            validate_helper_offer(person, offer, today)

        existing_helpers = {
            helper.person_id: helper for helper in Helper.objects.select_for_update().filter(person__in=people)
        }
        active_pairs = Pair.objects.filter(helper__in=existing_helpers.values(), state=Pair.State.ACTIVE)
        pair_counts = Counter(active_pairs.values_list("helper", flat=True))

        new_helpers: list[Helper] = []
        helpers: list[Helper] = []
        for person, offer in listed:
            helper = existing_helpers.get(person.pk) or Helper(person=person, added_at=now, added_by=by.ref)
            helper.kind = offer.kind
            least_capacity = min(pair_counts[helper.pk], MAX_CAPACITY)
            helper.capacity = max(offer.capacity, least_capacity)
            helper.sex = offer.sex
            helper.skills = join_codes(offer.skills, NEEDS)
            helper.slots = join_codes(offer.slots, SLOTS)
            helper.dialects = join_codes(offer.dialects, DIALECTS)
            helper.trained_until = offer.trained_until
            helper.left_at = None
            helper.end_recorded_at = None

            helpers.append(helper)
            if helper.pk is None:
                new_helpers.append(helper)
            else:
                helper.save()

        Helper.objects.bulk_create(new_helpers)

    return helpers


def lock_people_for_care(people: Sequence[Person], *, by: Viewer) -> Sequence[Person]:
    """Require the care permission where these people live, and lock their rows until the transaction ends."""
    for path in {person.place_path for person in people}:
        require_permission_at(by, CARE_PERMISSION, path)

    people_to_lock = Person.with_guests.select_for_update(no_key=True).filter(pk__in=[person.pk for person in people])
    list(people_to_lock.order_by("pk").values_list("pk"))  # `list` runs the query, which takes the locks
    return people
