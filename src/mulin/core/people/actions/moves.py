"""Actions that record a move within the sub-district, or a departure. They write no register entry."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date, datetime

from django.db import transaction
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.events import PeopleMoved, PersonLeft, PersonStayed, publish_event
from mulin.core.gate import Viewer
from mulin.core.people import departures, reviews
from mulin.core.people.actions.registration import lock_unchanged_person
from mulin.core.people.households import get_or_create_household
from mulin.core.people.models import Departure, Person, Vacancy
from mulin.core.people.relocation import relocate_people, require_residential_place
from mulin.core.people.residence_models import RecordReview
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import COMMUNITIES, get_community_path
from mulin.core.records.day_corrections import record_date_correction
from mulin.core.refusals import Refusal, require


def move_person(*, person: Person, to: Place, by: Viewer, now: datetime, based_on: str = "") -> Person:
    """Move a person to another address, keeping the same record; a person who had left counts as returned.

    An editor at the old address may hand the person to any community; that community's own worker then
    gets a task to set the door.
    """
    if to.kind not in COMMUNITIES:
        require_permission_at(by, "people.edit", to.path)
    with transaction.atomic():
        row = lock_unchanged_person(person, based_on)
        require_permission_at(by, "people.edit", row.place_path)
        require_residential_place(to)
        old_community = get_community_path(row.place_path)
        stays = row.place_id == to.pk
        household = row.household if stays and row.household else get_or_create_household(to)

        row.left_on = None
        row.left_noted_at = None
        row.save(update_fields=["left_on", "left_noted_at"])
        departures.record_return_of_departed_people([row], by=by, now=now)

        relocate_people([row], to, household, {}, now)
        if stays:  # a return to the old door is news to the apps too
            publish_event(PeopleMoved((str(row.uuid),), now))
        if to.kind in COMMUNITIES and to.path != old_community:
            reviews.open_review(row, RecordReview.Reason.ARRIVED, old_community, now)
    return row


def undo_departure(
    *, person: Person, by: Viewer, now: datetime, report: Callable[[str], object] | None = None
) -> Person:
    """Undo a departure that was recorded by mistake, and restore what it ended.

    `report` is called with a sentence for each thing that could not be restored as it was.
    """
    require_permission_at(by, "people.edit", person.place_path)
    with transaction.atomic():
        row = lock_unchanged_person(person, "")
        require(row.left_on is not None, _("该居民当前登记为在住。"))
        noted = row.left_noted_at
        row.left_on = None
        row.left_noted_at = None
        row.save(update_fields=["left_on", "left_noted_at"])
        said = departures.undo_departures(Departure.objects.filter(person=row), by=by, now=now)
        reviews.review_households_of_newcomers([row.household_id], now)
        if noted is not None:
            publish_event(PersonStayed(str(row.uuid), noted, now))
    for sentence in dict.fromkeys(said):
        if report is not None:
            report(sentence)
    return row


def record_departure(
    *,
    person: Person,
    by: Viewer,
    now: datetime,
    on: date | None = None,
    based_on: str = "",
    died: bool = False,
    day_unknown: bool = False,
) -> Person:
    """Record that a person moved away or died, keeping their reports; a death also ends what survives a move."""
    require_permission_at(by, "people.edit", person.place_path)
    day = on or to_local_date(now)
    if day > to_local_date(now):
        raise Refusal(_("迁出日期不能晚于今天。"))
    if day.year < 1900:
        raise Refusal(_("迁出日期过早，请核对年份。"))
    with transaction.atomic():
        row = lock_unchanged_person(person, based_on)
        corrected = row.left_on is not None
        record_date_correction(row, gettext_noop("迁出或去世日期"), row.known_left_on, day, ref=by.ref, now=now)
        # A corrected day keeps the first moment, by which `undo_departure` finds what ended.
        row.left_noted_at = (row.left_on and row.left_noted_at) or now
        row.left_on = day
        row.left_day_unknown = day_unknown
        row.save(update_fields=["left_on", "left_noted_at", "left_day_unknown"])
        (departures.correct_departure if corrected else departures.run_departure_handlers)(
            row, died=died, by=by, now=now
        )
        if not corrected:
            reviews.review_households([row.household_id], now)
        publish_event(PersonLeft(str(row.uuid), now))
    return row


def close_vacancy_without_successor(*, vacancy: Vacancy, by: Viewer, now: datetime) -> None:  # noqa: ARG001 - as every action
    """Close the task of finding a successor without naming one."""
    gate.require_permission(by, "close", vacancy)
    Vacancy.objects.filter(pk=vacancy.pk).delete()
