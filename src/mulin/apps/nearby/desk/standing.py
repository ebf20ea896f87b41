"""The office's report on walking coverage: at three paces, by community and age, and over the year."""

from __future__ import annotations

from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone

from mulin.apps.nearby.queries import circle, people
from mulin.apps.nearby.queries.standing import by_community, changes, reached, within, year
from mulin.apps.nearby.rules.ages import AGES
from mulin.apps.nearby.rules.paces import PACES
from mulin.core.pages import Request, declare_page_access
from mulin.core.places.queries import get_community_title, list_communities
from mulin.core.places.walking import load_walking_map

SIDE_BY_SIDE = ("old", "adult", "wheelchair")
NEWEST = 12


@declare_page_access(verb="office.see")
def standing(request: Request) -> HttpResponse:
    """Show how many everyday needs lie within a ten-minute walk, by community, age and pace."""
    now = timezone.now()
    known = load_walking_map(now)
    if known is None:
        return render(request, "nearby/no_ways.html")
    places = list(list_communities())
    paths = [place.path for place in places]
    by_age = people.behind(known, now)
    age = request.GET.get("age", "")
    chosen = int(age) if age.isdecimal() and int(age) < len(AGES) else None
    some = by_age.sum(axis=1) if chosen is None else by_age[:, chosen]
    answers = [circle.answer(known, pace) for pace in SIDE_BY_SIDE]
    served = [within(one) for one in answers]
    found = [by_community(one, counts, some, paths) for one, counts in zip(answers, served, strict=True)]
    past = year(answers[0], some, paths, now)
    context = {
        "paces": [PACES[pace] for pace in SIDE_BY_SIDE],
        "counted": sum(need.counts for need in known.needs),
        "ages": [(str(number), name) for number, (_youngest, name) in enumerate(AGES)],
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
        "whole": [reached(counts, some) for counts in served],
        "by_age": [
            (name, [reached(counts, by_age[:, number]) for counts in served], int(by_age[:, number].sum()))
            for number, (_youngest, name) in enumerate(AGES)
        ],
        "past": past,
        "changes": [(row, get_community_title(row.place_path)) for row in changes(past[0].day, known.day)[:NEWEST]],
        "today": known.day,
        "left_out": len(known.unplaced),
    }
    return render(request, "nearby/standing.html", context)
