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
    known = load_walking_map(now)
    if known is None:
        return render(request, "nearby/no_ways.html")
    places = list(list_communities())
    paths = [place.path for place in places]
    by_age = population.count_residents_by_building(known, now)
    age = request.GET.get("age", "")
    chosen = int(age) if age.isdecimal() and int(age) < len(AGE_GROUPS) else None
    some = by_age.sum(axis=1) if chosen is None else by_age[:, chosen]
    answers = [walking_times.compute_walking_times(known, pace) for pace in COMPARED_PACES]
    served = [count_reachable_service_types(one) for one in answers]
    found = [compute_community_coverage(one, counts, some, paths) for one, counts in zip(answers, served, strict=True)]
    past = compute_quarterly_coverage(answers[0], some, paths, now)
    context = {
        "paces": [PACES[pace] for pace in COMPARED_PACES],
        "counted": sum(need.counts for need in known.needs),
        "ages": [(str(number), name) for number, (_youngest, name) in enumerate(AGE_GROUPS)],
        "age": age if chosen is not None else "",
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
                [compute_walking_coverage(counts, by_age[:, number]) for counts in served],
                int(by_age[:, number].sum()),
            )
            for number, (_youngest, name) in enumerate(AGE_GROUPS)
        ],
        "past": past,
        "changes": [
            (row, get_community_title(row.place_path))
            for row in list_facility_changes(past[0].day, known.day)[:MAX_CHANGES]
        ],
        "today": known.day,
        "left_out": len(known.unplaced),
    }
    return render(request, "nearby/standing.html", context)
