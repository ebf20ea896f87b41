"""Measurements for `mulin bench reach`: the pages of the ten-minute circle on a drawn map of 4 km²."""

from __future__ import annotations

import io
import random
import time
from collections.abc import Callable, Iterator
from functools import partial

from django.core.files.base import ContentFile
from django.urls import reverse
from django.utils import timezone
from PIL import Image

from mulin.apps.nearby.actions import drawing, pictures, siting
from mulin.apps.nearby.models import MapFile
from mulin.apps.nearby.rules.siting import SitingQuestion
from mulin.bench import Figure, time_callables_in_alternation
from mulin.bench.pages import measuring, routes
from mulin.bench.pages.simulated_browsers import Browser, build_signed_in_browser
from mulin.bench.reach_lattice import ESTATE_M, SIDE_M, list_estates
from mulin.core.access.models import Login
from mulin.core.gate import SYSTEM
from mulin.core.places.models import Facility, Kind, MapPicture, Place, Survey

ROUNDS = 9
NEED = "pharmacy"


def _draw_community(community: Place, buildings: list[Place]) -> MapPicture:
    """Replace the town's street map with a published picture of one community, a metre to the pixel."""
    now = timezone.now()
    MapFile.objects.all().delete()
    Survey.objects.all().delete()

    content = io.BytesIO()
    Image.new("L", (SIDE_M, SIDE_M), "white").save(content, "PNG")
    picture = pictures.add_picture(community=community, file=ContentFile(content.getvalue()), by=SYSTEM, now=now)
    picture = pictures.set_picture_scale(
        picture=picture, pixels=((0, 0), (SIDE_M, 0)), metres=SIDE_M, by=SYSTEM, now=now
    )
    estates = list_estates()
    for corners, gates in estates:
        drawing.add_wall(picture=picture, pixels=corners, closed=True, by=SYSTEM, now=now)
        for gate in gates:
            drawing.add_gate(picture=picture, pixel=gate, by=SYSTEM, now=now)

    rng = random.Random(1)
    for building in buildings:
        corners, _gates = rng.choice(estates[11:14])  # the three in the middle
        west, north = corners[0]
        pixel = (west + rng.uniform(10, ESTATE_M - 10), north + rng.uniform(10, ESTATE_M - 10))
        drawing.place_building(picture=picture, building=building, pixel=pixel, by=SYSTEM, now=now)
    for facility in Facility.objects.filter(place_path=community.path, ends_on=None).order_by("pk"):
        pixel = (rng.uniform(300, SIDE_M - 300), rng.uniform(300, SIDE_M - 300))
        drawing.place_facility(picture=picture, facility=facility, pixel=pixel, by=SYSTEM, now=now)

    pictures.publish_drawing(community=community, by=SYSTEM, now=now)
    return picture


def _list_requests(community: Place, building: Place) -> dict[str, Callable[[], bytes]]:
    """Return a request for each page of the circle that reads the map, by the page's name."""
    now = timezone.now()
    study = siting.request_siting_study(asked=SitingQuestion(NEED), place=community, by=SYSTEM, now=now)
    siting.compute_siting_study(number=study.thread.number, now=now)

    resident = Browser()
    secretary = build_signed_in_browser(Login.objects.get(username=routes.SECRETARY), method="password")
    office = build_signed_in_browser(Login.objects.get(username=routes.OFFICE), method="password")
    estate = building.parent or community
    pages: dict[str, tuple[Browser, list[object]]] = {
        "building": (resident, [building.uuid]),
        "sheet": (resident, [building.uuid]),
        "overview": (secretary, []),
        "gaps": (secretary, [NEED]),
        "gap": (secretary, [NEED, estate.uuid]),
        "facilities": (secretary, []),
        "new_study": (secretary, []),
        "study": (secretary, [study.thread.number]),
        "standing": (office, []),
    }
    requests: dict[str, Callable[[], bytes]] = {
        name: partial(browser.send_request, reverse(f"nearby:{name}", args=arguments))
        for name, (browser, arguments) in pages.items()
    }
    for step in ("walls", "buildings", "facilities", "check"):
        requests[f"draw_{step}"] = partial(secretary.send_request, f"{reverse('nearby:draw')}?step={step}")
    return requests


def bench_drawn_circle() -> Iterator[Figure]:
    """Draw a community of the benchmark town, then measure its costliest page, a click, and the reader after it."""
    community = Place.objects.get(code="GH", kind=Kind.COMMUNITY)
    all_buildings = Place.objects.standing().filter(kind=Kind.BUILDING, path__startswith=community.path)
    buildings = list(all_buildings.order_by("path"))
    picture = _draw_community(community, buildings)
    requests = _list_requests(community, buildings[0])
    requests["matter_list"] = partial(Browser().send_request, reverse("voice:matters"))

    with measuring.disable_page_caches():
        time_callables_in_alternation(measuring.WARM_UP_REQUESTS, **requests)
        timings = time_callables_in_alternation(ROUNDS, **requests)
    list_s = timings.pop("matter_list").cpu_s
    ratios = {name: timing.cpu_s / list_s for name, timing in timings.items()}
    listed_ratios = ", ".join(f"{name} {ratio:.1f}" for name, ratio in ratios.items())
    note = f"the list of matters takes {list_s * 1000:.1f} ms; {listed_ratios}"
    yield Figure("drawn.ratio_to_list", max(ratios.values()), "x", rounds=ROUNDS, target=10, note=note)

    started = time.process_time()
    drawing.add_gate(picture=picture, pixel=(873, 1000), by=SYSTEM, now=timezone.now())
    clicked = time.process_time()
    requests["building"]()
    yield Figure("drawn.click_ms", (clicked - started) * 1000, "ms", note="saving a gate")
    yield Figure("drawn.first_reader_ms", (time.process_time() - clicked) * 1000, "ms", note="builds the lattice")
