"""Diary entries for a worker's own visits that are posted to the released address of 补记走访."""

from __future__ import annotations

from uuid import UUID, uuid5

from django.utils.translation import gettext as _

from mulin.apps.diary.actions.entries import DiaryInput, save_diary_entry
from mulin.apps.diary.models import DiaryEntry, VisitResult
from mulin.core import events
from mulin.core.dates import to_local_date
from mulin.core.gate import Grant, Viewer
from mulin.core.people.models import Person
from mulin.core.people.queries.act_places import locate_act
from mulin.core.places.models import Place
from mulin.core.places.queries import find_community_of_path
from mulin.core.refusals import require

NAMESPACE = UUID("6f1d2a0e-7c5b-4d0a-9b53-2e8f4c1a7d36")


def _get_visit_result(event: events.HomeVisitNoted) -> str:
    if not event.met:
        return VisitResult.MISSED
    return VisitResult.NEEDS_HELP if event.in_danger else VisitResult.SEEN


def on_home_visit_noted(event: events.HomeVisitNoted) -> None:
    """Write a listed visit into its worker's diary, at the resident's door and about that resident.

    The care app publishes the event after checking that the worker may record care visits to this resident.
    """
    person = Person.objects.select_related("place").get(uuid=event.person)
    home = Place.objects.filter(path=event.place_path).first() or locate_act(person, to_local_date(event.visited_at))
    community = find_community_of_path(home.path) or home
    # The same worker, resident and time always give the same uuid. A visit entered without a clock time is dated
    # midnight, so it can be entered only once a day.
    entry_uuid = uuid5(NAMESPACE, f"{event.by} {event.person} {event.visited_at.isoformat()}")
    require(not DiaryEntry.objects.filter(uuid=entry_uuid).exists(), _("当天已登记过这次走访。"))

    note = DiaryInput(
        text=event.text,
        community=community,
        heard_at=event.visited_at,
        written_at=event.at,
        follow_on=to_local_date(event.at) if event.needs_follow_up else None,
        uuid=entry_uuid,
        is_visit=True,
        visit_result=_get_visit_result(event),
        people=(person,),
    )
    # `save_diary_entry` requires "voice.record". The event names the worker but carries no permissions, and the
    # visit is already authorised, so the grant is supplied here.
    worker = Viewer(ref=event.by, grants=(Grant("voice.record", community.path),))
    save_diary_entry(note=note, by=worker, now=event.at)
