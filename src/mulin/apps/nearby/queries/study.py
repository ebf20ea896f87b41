"""A siting study prepared for its page: names of its sites, a map, and its inputs.

A study asks where a new facility should go. One whose thread is of the kind `rules.ROOMS` asks instead which rooms a
service centre should have; its page and its proof are handed over to other modules.

A study's `answer` is JSON, and is empty until the study has been computed. This module reads these keys:

- "sites" are the chosen sites, each with its coordinates ("at") and the path of the nearest building ("near").
- "others" are alternative sites. Each also has "instead", the index in "sites" of the site that it would replace, and
  "after", the walking times with that swap.
- "before" and "after" summarise the walking times, in seconds, without and with the chosen sites.
- "communities" has each community's path, its people, and how many are within ten minutes before and after.
- "gained" and "still" are the paths of the buildings that come within ten minutes, and of those that stay beyond.
"""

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
from mulin.apps.nearby.queries.study_basis import build_basis_context, has_drawing_changed, is_on_todays_map
from mulin.apps.nearby.queries.timetable import convert_walking_times_to_minutes, format_head_count
from mulin.apps.nearby.rules import siting as rules
from mulin.apps.nearby.rules.paces import PACES
from mulin.apps.nearby.rules.points import Point
from mulin.core.places.models import Facility, Need, Place
from mulin.core.places.picture_frames import measure_offset
from mulin.core.places.walking_network import WalkingMap, load_walking_map

_SAME_AREA_METRES = 10_000  # invented origins lie much farther apart


def attach_siting_study_titles(rows: Iterable[Study]) -> list[tuple[Study, str]]:
    """Pair each facility siting study with its title in the visitor's language."""
    need_titles = {need.code: need.title for need in Need.objects.order_by("starts_on")}

    def format_study_title(study: Study) -> str:
        if study.thread.kind == rules.ROOMS:
            return _("%(place)s服务中心功能配置") % {"place": study.place.title}
        need = json.loads(study.asked)["need"]
        return _("%(what)s选址测算") % {"what": need_titles.get(need, need)}

    return [(study, format_study_title(study)) for study in rows]


def is_stored_siting_study_verified(study: Study) -> bool:
    """Return whether a siting study's stored proof matches its check code and still verifies."""
    if study.thread.kind == rules.ROOMS:
        return room_plans.is_room_plan_valid(bytes(study.proof), study.code)
    return siting_proof.is_siting_proof_valid(bytes(study.proof), study.code)


def _format_site_name(place: Place | None) -> str:
    if place is None:
        return _("已从地图移除的楼栋")
    return place.title_with_area


def _label_answer_sites(answer: dict[str, Any], places_by_path: dict[str, Place]) -> None:
    """Prepare an answer's sites for display, in place: add titles, and give alternatives numbers and minutes."""
    for site in [*answer["sites"], *answer["others"]]:
        site["title"] = _format_site_name(places_by_path.get(site["near"]))

    # The page numbers the chosen sites from 1, and goes on counting with the alternatives.
    for number, site in enumerate(answer["others"], start=len(answer["sites"]) + 1):
        site["after"] = convert_walking_times_to_minutes(site["after"])
        site["number"] = number
        site["instead"] = site["instead"] + 1  # from the replaced site's index to its number


def _is_in_same_area(facility: Facility, site: Point) -> bool:
    return facility.point is not None and abs(measure_offset(site, facility.point)) <= _SAME_AREA_METRES


def _build_study_map_context(
    question: rules.SitingQuestion, answer: dict[str, Any], walking_map: WalkingMap | None
) -> dict[str, Any]:
    """Return the study's map and the existing facilities of its need.

    A study's question may assume that some existing facilities move away. Those are "gone", and the rest are "stays".
    """
    if not walking_map or not is_on_todays_map(tuple(answer["sites"][0]["at"]), walking_map):
        return {"map": "", "corners": "", "stays": [], "gone": [], "credit": "", "source": ""}

    times = walking_times.compute_walking_times(walking_map, question.pace)
    existing_numbers = times.facility_indexes_by_need.get(question.need, ())
    kept_numbers = list_facilities_kept_in_siting(times, question)
    if walking_map.is_drawn:  # those on a picture that is not aligned to the study's play no part in it
        site = tuple(answer["sites"][0]["at"])
        kept_numbers = tuple(
            number for number in kept_numbers if _is_in_same_area(walking_map.facilities[number], site)
        )
    content = map_svg.StudyMapContent(
        chosen_sites=[site["at"] for site in answer["sites"]],
        alternative_sites=[site["at"] for site in answer["others"]],
        newly_served_paths=answer["gained"],
        unserved_paths=answer["still"],
    )
    return {
        "map": map_svg.draw_siting_study_map(
            walking_map, content, kept_numbers, label=_("新设施的位置及步行可达的楼栋")
        ),
        "corners": map_svg.format_siting_map_corners(walking_map, content),
        "stays": [walking_map.facilities[number] for number in kept_numbers],
        "gone": [
            walking_map.facilities[number]
            for number in existing_numbers
            if str(walking_map.facilities[number].uuid) in question.gone
        ],
        "credit": walking_map.credit,
        "source": walking_map.source,
    }


def build_siting_study_context(study: Study, now: datetime, *, everybody: bool) -> dict[str, Any]:
    """Build a study's template context; a public page omits communities below `rules.MIN_PEOPLE_TO_PUBLISH` people."""
    answer = json.loads(study.answer or "{}")
    walking_map = load_walking_map(now)
    is_outdated = has_drawing_changed(answer, walking_map, study.place.path)
    if study.thread.kind == rules.ROOMS:
        return timetable.build_room_plan_context(study, now) | {"is_outdated": is_outdated}

    question = rules.parse_siting_study_input(json.loads(study.asked))
    need = Need.objects.filter(code=question.need).order_by("-starts_on").first()
    target_group_label, _age_groups = rules.TARGET_GROUPS[question.who]
    context: dict[str, Any] = {
        "study": study,
        "asked": question,
        "what": need.title if need else question.need,
        "who": target_group_label,
        "pace": PACES[question.pace],
        "aim": rules.OBJECTIVES[question.aim],
        "state": rules.STATES[study.thread.state],
        "found": answer,
        "is_outdated": is_outdated,
    }
    if not answer:
        return context

    sites = [*answer["sites"], *answer["others"]]
    paths = {site["near"] for site in sites} | {path for path, *_more in answer["communities"]}
    places_by_path = {place.path: place for place in Place.objects.filter(path__in=paths).select_related("parent")}
    _label_answer_sites(answer, places_by_path)  # the template sees these changes through "found"

    min_people = rules.MIN_PEOPLE_TO_PUBLISH if everybody else 1
    context |= {
        **build_basis_context(answer),
        "before": convert_walking_times_to_minutes(answer["before"]),
        "after": convert_walking_times_to_minutes(answer["after"]),
        "communities": [
            (places_by_path[path].title, people, format_head_count(before), format_head_count(after), after > before)
            for path, people, before, after in answer["communities"]
            if people >= min_people and path in places_by_path
        ],
        "checked": None,  # the report's view sets this to True or False when asked to verify the proof again
    }
    return context | _build_study_map_context(question, answer, walking_map)
