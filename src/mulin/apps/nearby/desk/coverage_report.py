"""The office's report on walking coverage: at three paces, by community and age, and over the year."""

from __future__ import annotations

from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone

from mulin.apps.nearby.queries import population, walking_times
from mulin.apps.nearby.queries.coverage import (
    compute_community_coverage,
    compute_quarterly_coverage,
    compute_walking_coverage,
    count_reachable_service_types,
    list_facility_changes,
)
from mulin.apps.nearby.rules.ages import AGE_GROUPS
from mulin.apps.nearby.rules.paces import PACES
from mulin.core.places.queries import get_community_title, list_communities
from mulin.core.places.walking_network import load_walking_map
from mulin.core.web.pages import Request, declare_page_access

COMPARED_PACES = ("old", "adult", "wheelchair")
MAX_CHANGES = 12


@declare_page_access(verb="office.see")
def show_coverage_report(request: Request) -> HttpResponse:
    """Show how many everyday needs lie within a ten-minute walk, by community, age and pace."""
    now = timezone.now()
    walking_map = load_walking_map(now)
    if walking_map is None:
        return render(request, "nearby/no_ways.html")

    places = list(list_communities())
    paths = [place.path for place in places]
    residents_by_age = population.count_residents_by_building(walking_map, now)
    age = request.GET.get("age", "")
    age_index = int(age) if age.isdecimal() and int(age) < len(AGE_GROUPS) else None
    some = residents_by_age.sum(axis=1) if age_index is None else residents_by_age[:, age_index]
    answers = [walking_times.compute_walking_times(walking_map, pace) for pace in COMPARED_PACES]
    served = [count_reachable_service_types(one) for one in answers]
    found = [compute_community_coverage(one, counts, some, paths) for one, counts in zip(answers, served, strict=True)]
    past = compute_quarterly_coverage(answers[0], some, paths, now)
    context = {
        "paces": [PACES[pace] for pace in COMPARED_PACES],
        "counted": sum(need.counts for need in walking_map.needs),
        "ages": [(str(number), name) for number, (_youngest, name) in enumerate(AGE_GROUPS)],
        "age": age if age_index is not None else "",
        "rows": [
            (
                place,
                [column[place.path] for column in found],
                past[0].communities[place.path],
                found[0][place.path].tenths - past[0].communities[place.path].tenths,
            )
            for place in places
        ],
        "whole": [compute_walking_coverage(counts, some) for counts in served],
        "by_age": [
            (
                name,
                [compute_walking_coverage(counts, residents_by_age[:, number]) for counts in served],
                int(residents_by_age[:, number].sum()),
            )
            for number, (_youngest, name) in enumerate(AGE_GROUPS)
        ],
        "past": past,
        "changes": [
            (row, get_community_title(row.place_path))
            for row in list_facility_changes(past[0].day, walking_map.day)[:MAX_CHANGES]
        ],
        "today": walking_map.day,
        "left_out": len(walking_map.unplaced),
    }
    return render(request, "nearby/standing.html", context)
