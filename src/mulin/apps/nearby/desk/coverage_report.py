"""The office's report on walking coverage: at three paces, by community and age, and over the year."""

from __future__ import annotations

from itertools import compress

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
from mulin.apps.nearby.queries.gaps import count_buildings_near_edge
from mulin.apps.nearby.rules.ages import AGE_GROUPS
from mulin.apps.nearby.rules.paces import PACES, get_paces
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
    residents_by_age = population.count_residents_by_building(walking_map, now)  # rows: buildings; columns: ages
    age = request.GET.get("age", "")  # an index into AGE_GROUPS, or "" for all ages
    if age.isdecimal() and int(age) < len(AGE_GROUPS):
        age_groups = [int(age)]
    else:
        age = ""
        age_groups = list(range(residents_by_age.shape[1]))
    residents = residents_by_age[:, age_groups].sum(axis=1)

    # The next three lists follow these paces.
    paces = [pace for pace in COMPARED_PACES if pace in get_paces(estimated=walking_map.is_drawn)]
    times_by_pace = [walking_times.compute_walking_times(walking_map, pace) for pace in paces]
    service_counts_by_pace = [count_reachable_service_types(times) for times in times_by_pace]
    coverage_by_pace = [
        compute_community_coverage(times, service_counts, residents, paths)
        for times, service_counts in zip(times_by_pace, service_counts_by_pace, strict=True)
    ]

    # The change over the year is shown for the first pace only.
    quarters = compute_quarterly_coverage(times_by_pace[0], residents, paths, now)
    first_quarter = quarters[0]
    community_rows = []
    for place in places:
        coverages = [coverage_by_path[place.path] for coverage_by_path in coverage_by_pace]
        current_coverage = coverages[0]
        earlier_coverage = first_quarter.communities[place.path]
        change = current_coverage.tenths - earlier_coverage.tenths if earlier_coverage.people else 0
        community_rows.append((place, coverages, earlier_coverage, change))

    age_rows = []
    for index, (_youngest, name) in enumerate(AGE_GROUPS):
        age_group = residents_by_age[:, index]
        age_coverages = [
            compute_walking_coverage(service_counts, age_group) for service_counts in service_counts_by_pace
        ]
        age_rows.append((name, age_coverages, int(age_group.sum())))

    changes = list_facility_changes(first_quarter.day, walking_map.day)[:MAX_CHANGES]
    is_unregistered = times_by_pace[0].is_unregistered[residents > 0].any(axis=0)  # by need
    context = {
        "estimated": walking_map.is_drawn,
        "uncounted": population.count_uncounted_residents(walking_map, paths, now, age_groups=age_groups),
        "near_edge": count_buildings_near_edge(walking_map, paths),
        "unregistered": [need.title for need in compress(walking_map.needs, is_unregistered) if need.counts],
        "paces": [PACES[pace] for pace in paces],
        "counted": sum(need.counts for need in walking_map.needs),
        "ages": [(str(number), name) for number, (_youngest, name) in enumerate(AGE_GROUPS)],
        "age": age,
        "rows": community_rows,
        "whole": [compute_walking_coverage(service_counts, residents) for service_counts in service_counts_by_pace],
        "by_age": age_rows,
        "past": quarters,
        "changes": [(facility, get_community_title(facility.place_path)) for facility in changes],
        "today": walking_map.day,
        "left_out": len(walking_map.unplaced),
    }
    return render(request, "nearby/standing.html", context)
