"""Wishes for a centre's rooms, from what residents ticked in a survey or a meeting."""

from __future__ import annotations

from collections.abc import Iterable

from django.utils.translation import override

from mulin.apps.nearby.rules.room_plans import FIRST, LEFT_OUT, ROOMS, WANTED
from mulin.core.places.normalization import build_name_key
from mulin.core.publications.priorities import BudgetOptionRow
from mulin.engines.budget import State


def _map_room_names_to_codes() -> dict[str, str]:
    codes_by_name: dict[str, str] = {}
    for language in ("zh-hans", "en"):
        with override(language):
            codes_by_name |= {build_name_key(str(kind.name)): code for code, kind in ROOMS.items()}
    return codes_by_name


def derive_room_priorities_from_poll(options: Iterable[BudgetOptionRow]) -> tuple[dict[str, int], list[str]]:
    """Return each room's priority from the rows of a vote or survey, and the options that are no room.

    A chosen option is most wanted, a ticked one is wanted, and one that nobody ticked is left out.
    """
    codes_by_name = _map_room_names_to_codes()
    priorities: dict[str, int] = {}
    unknown_names = []
    for option in options:
        code = codes_by_name.get(build_name_key(option.name))
        if not code:
            unknown_names.append(option.name)
            continue

        if option.state == State.CHOSEN:
            priority = FIRST
        elif option.ticks == 0:
            priority = LEFT_OUT
        else:
            priority = WANTED
        priorities[code] = max(priority, priorities.get(code, LEFT_OUT))  # two options may name the same room

    return priorities, unknown_names
