"""Actions that record a move within the sub-district, or a departure. They write no register entry."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date, datetime

from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.events import PeopleMoved, PersonLeft, PersonStayed, publish_event
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people import journal
from mulin.core.people.actions.registration import lock_unchanged_person
from mulin.core.people.changes import departures, reviews
from mulin.core.people.changes.households import get_or_create_household, step_down_as_second_head
from mulin.core.people.changes.relocation import relocate_people, require_residential_place
from mulin.core.people.journal.order import find_last_arrival_day
from mulin.core.people.models import Departure, Edit, Person, Vacancy
from mulin.core.people.models.residence import RecordReview
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import COMMUNITIES, get_community_path
from mulin.core.records.day_corrections import record_date_correction
from mulin.core.refusals import Refusal, require


def move_person(
    *, person: Person, to: Place, by: Viewer, now: datetime, on: date | None = None, based_on: str = ""
) -> Person:
    """Move a person to another address on a day, keeping the same record; a person who had left counts as returned.

    `to` may be a whole community or village, if the door is not known. An editor at the old address may hand the
    person to any community in this way; that community's own worker then gets a task to set the door.
    """
    is_to_whole_community = to.kind in COMMUNITIES
    if not is_to_whole_community:
        require_permission_at(by, "people.edit", to.path)

    source = Edit.Source.RETURN if person.left_on else Edit.Source.MOVE
    with journal.record_edit(source, [person], by=by, now=now, on=on):
        resident = lock_unchanged_person(person, based_on)
        require_permission_at(by, "people.edit", resident.place_path)
        if on and not resident.left_day_unknown and (left_on := resident.left_on):
            require(on >= left_on, _("迁回日期不能早于迁出日期（%(day)s）。") % {"day": format_short_date(left_on)})

        require_residential_place(to)
        old_community = get_community_path(resident.place_path)
        is_same_address = resident.place_id == to.pk  # as when somebody who had left returns to their old home
        keeps_household = is_same_address and resident.household
        household = resident.household if keeps_household else get_or_create_household(to)

        resident.left_on = None
        resident.left_noted_at = None
        resident.save(update_fields=["left_on", "left_noted_at"])
        departures.record_return_of_departed_people([resident], by=by, now=now)

        has_moved = bool(relocate_people([resident], to, household, relations={}, now=now))
        if not has_moved:  # the resident is back in the household of the record
            step_down_as_second_head(resident)

        # `relocate_people` announces only a change of address, but the apps must also learn of a return.
        if is_same_address or not has_moved:
            publish_event(PeopleMoved((str(resident.uuid),), now))
        if has_moved and is_to_whole_community and to.path != old_community:
            reviews.open_review(resident, RecordReview.Reason.ARRIVED, old_community, now)
    return resident


def undo_departure(
    *, person: Person, by: Viewer, now: datetime, report: Callable[[str], object] | None = None
) -> Person:
    """Undo a departure that was recorded by mistake, and restore what it ended.

    `report` is called with a sentence for each thing that could not be restored as it was.
    """
    require_permission_at(by, "people.edit", person.place_path)

    with journal.record_edit(Edit.Source.UNDO, [person], by=by, now=now):
        resident = lock_unchanged_person(person, based_on="")
        require(resident.left_on is not None, _("该居民当前登记为在住。"))

        noted_at = resident.left_noted_at
        resident.left_on = None
        resident.left_noted_at = None
        resident.save(update_fields=["left_on", "left_noted_at"])

        step_down_as_second_head(resident)
        warnings = departures.undo_departures(Departure.objects.filter(person=resident), by=by, now=now)
        reviews.review_households_of_newcomers([resident.household_id], now)
        if noted_at is not None:
            publish_event(PersonStayed(str(resident.uuid), noted_at, now))

    if report is not None:
        for sentence in dict.fromkeys(warnings):
            report(sentence)
    return resident


def _has_moved_away_before(person: Person, day: date) -> bool:
    if person.left_on is None or person.left_day_unknown or day <= person.left_on:
        return False
    own_departures = Departure.objects.filter(person=person)
    return own_departures.exists() and not own_departures.filter(died=True, died_on=None).exists()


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
    """Record that a person moved away or died, or correct that record; their reports are kept.

    Some things, such as the person's login, continue after a move and end only if the person `died`. A death after
    the day of a recorded move leaves that move as it is; one on that day or before corrects it.
    """
    require_permission_at(by, "people.edit", person.place_path)
    require(died or not person.guest, _("来宾不在此居住，无需登记迁出。"))
    day = on or to_local_date(now)
    if day > to_local_date(now):
        raise Refusal(_("迁出日期不能晚于今天。"))
    if day.year < 1900:
        raise Refusal(_("迁出日期过早，请核对年份。"))

    with journal.record_edit(Edit.Source.DEPARTURE, [person], by=by, now=now):
        resident = lock_unchanged_person(person, based_on)
        if (arrived_on := find_last_arrival_day(resident)) and day < arrived_on:
            message = _("迁出或去世日期不能早于迁入、出生或迁回日期（%(day)s）。")
            raise Refusal(message % {"day": format_short_date(arrived_on)})

        if died and not day_unknown and _has_moved_away_before(resident, day):
            record_date_correction(
                resident, gettext_noop("去世日期"), resident.later_death_on, day, ref=by.ref, now=now
            )
            departures.record_later_death(resident, day, by=by, now=now)
            publish_event(PersonLeft(str(resident.uuid), now))
            return Person.records.get(pk=resident.pk)

        if died:
            Departure.objects.filter(person=resident).update(died_on=None)
        elif (died_on := resident.later_death_on) and day >= died_on:
            raise Refusal(_("迁出日期须早于去世日期（%(day)s）。") % {"day": format_short_date(died_on)})

        is_correction = resident.left_on is not None
        # This records nothing if no day was known before, as for a first departure, or if the day is the same.
        former_day = None if resident.left_day_unknown else resident.left_on
        record_date_correction(resident, gettext_noop("迁出或去世日期"), former_day, day, ref=by.ref, now=now)

        # A corrected day keeps the first moment, by which `undo_departure` finds what ended.
        if not is_correction or resident.left_noted_at is None:
            resident.left_noted_at = now
        resident.left_on = day
        resident.left_day_unknown = day_unknown
        resident.save(update_fields=["left_on", "left_noted_at", "left_day_unknown"])

        if is_correction:
            departures.correct_departure(resident, died=died, by=by, now=now)
        else:
            departures.run_departure_handlers(resident, died=died, by=by, now=now)
            reviews.review_households([resident.household_id], now)
        publish_event(PersonLeft(str(resident.uuid), now))
    return resident


def close_vacancy_without_successor(*, vacancy: Vacancy, by: Viewer, now: datetime) -> None:
    """Close the task of finding a successor without naming one."""
    gate.require_permission(by, "close", vacancy)
    Vacancy.objects.filter(pk=vacancy.pk).delete()
