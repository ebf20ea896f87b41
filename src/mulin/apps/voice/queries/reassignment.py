"""The units to which a matter can be given, with what helps a worker to choose."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from typing import NamedTuple

from django.db.models import Count

from mulin.apps.voice.models import Matter, Round
from mulin.apps.voice.queries.dispatches import UnitReach, load_unit_reaches
from mulin.apps.voice.queries.routes import UnitSuggestion, suggest_responsible_units
from mulin.apps.voice.rules.corrections import iter_standing_entries
from mulin.apps.voice.rules.matter import apply_matter_entry
from mulin.apps.voice.rules.state import UNASSIGNED, MatterState, RoundResult
from mulin.core.groups.models import Group
from mulin.core.groups.queries import list_units_for_place
from mulin.core.records.writing import EntryData, load_thread_entries


class UnitChoice(NamedTuple):
    """A unit that can be given a matter."""

    unit: Group
    reach: UnitReach
    solved_count: int  # of matters in the same category
    has_refused: bool  # this matter


def list_refusing_units(entries: Sequence[EntryData]) -> list[str]:
    """Return the uuids of the units that returned a matter or would not take it over, the latest last."""
    standing_positions = {position for position, _entry in iter_standing_entries(entries)}
    units = []
    state: MatterState | None = None
    for position, entry in enumerate(entries):
        if state and position in standing_positions:
            if entry.verb == "declined":
                units.append(state.holder)
            elif entry.verb == "handover_refused":
                units.append(state.handover)
        state = apply_matter_entry(state, entry)
    return units


def find_returning_unit(matter: Matter) -> Group | None:
    """Return the unit that has just returned a matter, if it still takes matters."""
    refusing_units = list_refusing_units(load_thread_entries(matter.thread))
    return Group.objects.filter(uuid__in=refusing_units[-1:], answers=True, ended_on=None).first()


def list_unit_choices(matter: Matter, today: date) -> tuple[list[UnitChoice], UnitSuggestion | None]:
    """Return the units other than the one at work, likeliest first, and the one that the routing rules name.

    A unit that has refused the matter stands last, and is never the suggestion.
    """
    all_units = list_units_for_place(matter.place_path)
    units = [unit for unit in all_units if matter.phase in UNASSIGNED or unit != matter.holder]
    refusing_units = list_refusing_units(load_thread_entries(matter.thread))

    suggestions = suggest_responsible_units(matter.place_path, [matter.category], units=all_units, day=today)
    suggestion = suggestions.get(matter.category)
    if suggestion and (suggestion.unit not in units or str(suggestion.unit.uuid) in refusing_units):
        suggestion = None

    solved = Round.objects.filter(unit__in=units, matter__category=matter.category, result=RoundResult.SOLVED)
    solved_counts = dict(solved.order_by().values_list("unit").annotate(n=Count("pk")))
    reaches = load_unit_reaches(units)
    choices = [
        UnitChoice(unit, reaches[unit.pk], solved_counts.get(unit.pk, 0), str(unit.uuid) in refusing_units)
        for unit in units
    ]

    def get_sort_key(choice: UnitChoice) -> tuple[bool, bool, int]:
        is_suggested = suggestion is not None and choice.unit == suggestion.unit
        return choice.has_refused, not is_suggested, -choice.solved_count

    return sorted(choices, key=get_sort_key), suggestion
