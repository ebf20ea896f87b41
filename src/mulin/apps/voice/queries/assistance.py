"""Queries for the units that assist on a matter (协办)."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from mulin.apps.voice.models import Assistance, Matter
from mulin.apps.voice.queries.timeline import HistoryLine
from mulin.apps.voice.rules.assistance import ASSISTANCE_ASKED, ASSISTANCE_ENDED, ASSISTANCE_REPORTED
from mulin.core.groups.queries import NAMES


class AssistingUnit(NamedTuple):
    """An assisting unit as a matter's page shows it."""

    uuid: str
    title: str
    part: str
    done: bool = False


def list_matter_assistance(matter: Matter) -> list[Assistance]:
    """Return the rows of a matter's assisting units, in the order in which they were added."""
    return list(Assistance.objects.filter(matter=matter).select_related("unit").order_by("pk"))


def list_assisting_units(matter: Matter, lines: Iterable[HistoryLine]) -> list[AssistingUnit]:
    """Return a matter's assisting units from its history, which its pages have loaded already."""
    units: dict[str, AssistingUnit] = {}
    for line in lines:
        unit_uuid = line.facts.get("to", "")
        if line.verb == ASSISTANCE_ASKED:
            unit_title = NAMES.translate_name(line.facts["to_name"])
            units[unit_uuid] = AssistingUnit(unit_uuid, unit_title, part=line.text)
        elif line.verb == ASSISTANCE_REPORTED:
            units[unit_uuid] = units[unit_uuid]._replace(done=line.facts["done"])
        elif line.verb == ASSISTANCE_ENDED:
            del units[unit_uuid]
    # A unit that has since become responsible for the matter no longer assists.
    return [unit for unit in units.values() if unit.uuid != str(matter.holder.uuid)]
