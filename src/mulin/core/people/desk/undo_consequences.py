"""What the undo of an act does to the figures of population change (人口变动), for its confirmation page."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.core.dates import last_day_of_month
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_full_moment
from mulin.core.people.facts import Condition
from mulin.core.people.journal.differences import read_mark_id
from mulin.core.people.journal.order import find_overtaking_change
from mulin.core.people.models import Change, Mark
from mulin.core.people.population import Population
from mulin.core.people.queries.mark_kinds import get_resident_mark_kinds_by_code
from mulin.core.people.rules.population import Term
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import catch_refusal


def _list_counted_ids(population: Population, day: date, community_path: str, mark_kind: str = "") -> set[int]:
    conditions = [Condition("community", (community_path,))]
    if mark_kind:
        conditions.append(Condition("mark", (mark_kind,)))
    return {entry.person for entry in population.compute_balance(day, day, conditions).entries[Term.CLOSING]}


def _has_mark_after_undo(change: Change, day: date) -> bool:
    other_marks = Mark.objects.filter(person=change.person_id, kind=change.mark_kind).exclude(
        pk=read_mark_id(change) or 0
    )
    if other_marks.in_force_on(day).exists():
        return True
    if not change.old:
        return False

    mark = json.loads(change.old)
    return bool((mark["starts_on"] or "") <= day.isoformat() <= (mark["ends_on"] or date.max.isoformat()))


def _list_restored_memberships(
    changes: Sequence[Change], population: Population, day: date
) -> Iterator[tuple[tuple[str, str], int, bool]]:
    """Yield a community's path with a tag's code or "", a resident, and whether she counts there after the undo."""
    returned_ids = {change.person_id for change in changes if change.field == Change.RETURN}
    for change in changes:
        person_id = change.person_id
        path = get_community_path(change.person.place_path)
        if change.field in {Change.DEPARTURE, Change.RETURN}:
            yield (path, ""), person_id, change.field == Change.DEPARTURE
        elif change.mark_kind and get_resident_mark_kinds_by_code()[change.mark_kind].is_flag:
            is_resident = person_id in _list_counted_ids(population, day, path)
            yield (path, change.mark_kind), person_id, is_resident and _has_mark_after_undo(change, day)
        elif change.old_place and person_id not in returned_ids and not find_overtaking_change(change):
            old_path = get_community_path(change.old_place.path)
            if old_path != path and person_id in _list_counted_ids(population, day, path):
                yield (path, ""), person_id, False
                yield (old_path, ""), person_id, True


def describe_undo_consequences(changes: Sequence[Change], viewer: Viewer, now: datetime) -> list[str]:
    """Return a sentence for each number of residents, or of a tag's holders, that the undo of an act changes.

    The numbers are those at the end of the month in which the act happened, or today's while that month lasts.
    """
    population = Population(viewer, now)
    dated_changes = [change for change in changes if change.on]
    if not dated_changes:
        return []

    last_day = max(change.on for change in dated_changes if change.on)
    day = min(last_day_of_month(last_day), population.today)
    sentences = []
    with catch_refusal():  # a figure that the viewer cannot ask for is not named
        memberships = defaultdict[tuple[str, str], dict[int, bool]](dict)
        for group, person_id, is_member in _list_restored_memberships(dated_changes, population, day):
            memberships[group][person_id] = is_member

        for (path, mark_kind), members in memberships.items():
            if not viewer.can("people.read", path):
                continue

            before = _list_counted_ids(population, day, path, mark_kind)
            after = {person_id for person_id in before | members.keys() if members.get(person_id, True)}
            if len(before) != len(after):
                sentences.append(_describe_figure(day, path, mark_kind, len(before), len(after)))
    return sentences


def _describe_figure(day: date, community_path: str, mark_kind: str, before: int, after: int) -> str:
    return _("%(day)s，%(community)s的%(group)s人数将由 %(before)s 变为 %(after)s。") % {
        "day": format_full_moment(day),
        "community": Place.objects.get(path=community_path).title,
        "group": get_resident_mark_kinds_by_code()[mark_kind].title if mark_kind else _("居民"),
        "before": before,
        "after": after,
    }
