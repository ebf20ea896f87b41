"""A siting study prepared for its page: names of its sites, a map, and its inputs."""

from __future__ import annotations

import json
from collections.abc import Iterable
from datetime import datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.nearby import map_svg
from mulin.apps.nearby.models import Study
from mulin.apps.nearby.queries import room_plans, siting_proof, timetable, walking_times
from mulin.apps.nearby.queries.siting import list_facilities_kept_in_siting
from mulin.apps.nearby.queries.timetable import convert_walking_times_to_minutes
from mulin.apps.nearby.rules import siting as rules
from mulin.apps.nearby.rules.paces import PACES
from mulin.core.places.models import Need, Place
from mulin.core.places.walking_network import load_walking_map


def attach_siting_study_titles(rows: Iterable[Study]) -> list[tuple[Study, str]]:
    """Pair each facility siting study with its title in the visitor's language."""
    called = {need.code: need.title for need in Need.objects.order_by("starts_on")}

    def format_study_title(row: Study) -> str:
        if row.thread.kind == rules.ROOMS:
            return _("%(place)s服务中心功能配置") % {"place": row.place.title}
        need = json.loads(row.asked)["need"]
        return _("%(what)s选址测算") % {"what": called.get(need, need)}

    return [(row, format_study_title(row)) for row in rows]


def is_stored_siting_study_verified(study: Study) -> bool:
    """Return whether a siting study's stored proof matches its check code and still verifies."""
    if study.thread.kind == rules.ROOMS:
        return room_plans.is_room_plan_valid(bytes(study.proof), study.code)
    return siting_proof.is_siting_proof_valid(bytes(study.proof), study.code)


def _format_site_name(place: Place | None) -> str:
    if place is None:
        return _("已从地图移除的楼栋")
    above = place.parent.title if place.parent else ""
    return place.title if place.title.startswith(above) else f"{above} {place.title}"


def build_siting_study_context(study: Study, now: datetime, *, everybody: bool) -> dict[str, Any]:
    """Build a study's template context; a public page omits communities below `rules.MIN_PEOPLE_TO_PUBLISH` people."""
    if study.thread.kind == rules.ROOMS:
        return timetable.build_room_plan_context(study, now)
    asked = rules.parse_siting_study_input(json.loads(study.asked))
    found = json.loads(study.answer or "{}")
    wanted = Need.objects.filter(code=asked.need).order_by("-starts_on").first()
    context: dict[str, Any] = {
        "study": study,
        "asked": asked,
        "what": wanted.title if wanted else asked.need,
        "who": rules.TARGET_GROUPS[asked.who][0],
        "pace": PACES[asked.pace],
        "aim": rules.OBJECTIVES[asked.aim],
        "state": rules.STATES[study.thread.state],
        "found": found,
    }
    if not found:
        return context
    shown = [*found["sites"], *found["others"]]
    paths = {one["near"] for one in shown} | {path for path, *_more in found["communities"]}
    names = {row.path: row for row in Place.objects.filter(path__in=paths).select_related("parent")}
    for one in shown:
        one["title"] = _format_site_name(names.get(one["near"]))
    for number, one in enumerate(found["others"], len(found["sites"]) + 1):
        one["after"] = convert_walking_times_to_minutes(one["after"])
        one["number"] = number
        one["instead"] = one["instead"] + 1
    least = rules.MIN_PEOPLE_TO_PUBLISH if everybody else 1
    known = load_walking_map(now)
    walked = walking_times.compute_walking_times(known, asked.pace) if known else None
    there = walked.numbers.get(asked.need, ()) if walked else ()
    stays = list_facilities_kept_in_siting(walked, asked) if walked else ()
    return context | {
        "before": convert_walking_times_to_minutes(found["before"]),
        "after": convert_walking_times_to_minutes(found["after"]),
        "communities": [
            (names[path].title, people, before, after)
            for path, people, before, after in found["communities"]
            if people >= least and path in names
        ],
        "map": map_svg.draw_siting_study_map(known, found, stays, label=_("新设施的位置及步行可达的楼栋"))
        if known
        else "",
        "corners": map_svg.format_siting_map_corners(known, found) if known else "",
        "stays": [known.facilities[number] for number in stays] if known else [],
        "gone": [known.facilities[number] for number in there if number not in stays] if known else [],
        "checked": None,
        "credit": known.credit if known else "",
        "source": known.source if known else "",
    }
