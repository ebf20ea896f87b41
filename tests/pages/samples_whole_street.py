"""Pages of the "four distances", the published figures on how close the sub-district is to its residents.

`page` registers a URL name for the tests that open every page, with a function that returns the URL's kwargs. The
`@world` function runs once before that, and stores last month's figures.
"""

from __future__ import annotations

from datetime import timedelta
from functools import partial

from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.indicators import compute
from mulin.core.people.actions import add_person
from mulin.core.places.actions import add_place
from mulin.core.places.models import Kind, Place
from tests.pages.samples import not_a_page, page, world


@world
def store_distance_figures() -> None:
    now = timezone.now()
    community = Place.objects.get(path="BG/GH/")
    # Small counts are suppressed, so ten old residents are added. They were registered before last month began.
    for given_name in "甲乙丙丁戊己庚辛壬癸":
        add_person(
            name=f"老住户{given_name}", place=community, birth_year=1948, by=SYSTEM, now=now - timedelta(days=70)
        )

    building = Place.objects.get(path="BG/GH/3/")
    for code in map(str, range(1101, 1111)):  # a figure of fewer than ten doors has no list
        add_place(parent=building, kind=Kind.DOOR, code=code, name=f"{code}室", by=SYSTEM, now=now)

    compute.store_monthly_indicators(now=now)


page("distances")
page("distance", partial(dict, key="contact"))
page("distance-rows", partial(dict, key="nearby"))
not_a_page("distances-pdf", "a PDF")
