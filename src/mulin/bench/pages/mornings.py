"""What a member of staff presses in a busy stretch of the morning, and how long each press makes her wait."""

from __future__ import annotations

import random
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from http.client import HTTPException
from typing import NamedTuple

from django.urls import reverse

from mulin.apps.voice.models import Matter
from mulin.bench.pages import rounds, routes
from mulin.bench.pages.simulated_browsers import BadAnswer, Browser
from mulin.core.people.models import Person
from mulin.core.places.models import Kind, Place

PAUSE_SECONDS = (2, 8)  # the shortest and the longest
SEARCHED_WORDS = ("楼道", "停车", "垃圾", "噪音", "电梯")


@dataclass(frozen=True)
class Press:
    """A link that is followed after a pause, or a form that is sent, filled in anew each time."""

    pause_seconds: float
    path: str
    fill_form: Callable[[], dict[str, str]] | None = None


class Wait(NamedTuple):
    """How long a press took, and what went wrong if it failed."""

    ms: float
    failure: str = ""


def plan_morning(community: Place, chance: random.Random) -> list[Press]:
    """Return twelve presses in a community, in errands whose order, subjects and pauses are drawn by `chance`."""
    matters = Matter.objects.filter(place_path__startswith=community.path).order_by("pk")
    matter_numbers = chance.sample(list(matters.values_list("thread__number", flat=True)), 2)
    table = rounds.create_community_round(community)
    row = chance.choice(list(table.rows.order_by("pk")))
    residents = Person.objects.filter(place_path__startswith=community.path).order_by("pk")
    resident_uuid = chance.choice(list(residents.values_list("uuid", flat=True)))
    doors = Place.objects.filter(path__startswith=community.path, kind=Kind.DOOR).order_by("pk")
    fill_report = partial(routes.build_intake_form_data, community, chance.choice(list(doors)), routes.format_today())

    def build_press(path: str, fill_form: Callable[[], dict[str, str]] | None = None) -> Press:
        return Press(chance.uniform(*PAUSE_SECONDS), path, fill_form)

    def build_errand(*paths: str) -> list[Press]:
        return [build_press(path) for path in paths]

    first_matter, second_matter = (reverse("voice:matter_desk", args=[number]) for number in matter_numbers)
    errands = [
        build_errand(reverse("desk"), first_matter),
        build_errand(reverse("voice:desk"), second_matter),
        build_errand(reverse("people:list"), reverse("people:person", args=[resident_uuid])),
        build_errand(reverse("search", query={"q": chance.choice(SEARCHED_WORDS)})),
        [build_press(reverse("voice:intake")), build_press(reverse("voice:intake"), fill_report)],
        build_errand(
            reverse("desk"), reverse("rounds:round", args=[table.uuid]), reverse("rounds:door", args=[row.uuid])
        ),
    ]
    chance.shuffle(errands)
    return [press for errand in errands for press in errand]


def _time_press(browser: Browser, press: Press) -> Wait:
    form = press.fill_form() if press.fill_form else None
    failure = ""
    started = time.perf_counter()
    try:
        browser.send_request(press.path, form)
        if form is not None:  # she waits for the page that the form leads to as well
            browser.send_request(browser.location.partition("#")[0])
    except BadAnswer as error:
        failure = str(error)
    except (OSError, HTTPException) as error:
        failure = f"{press.path}: {type(error).__name__}"

    return Wait(1000 * (time.perf_counter() - started), failure)


def play_morning(browser: Browser, presses: Sequence[Press], *, with_pauses: bool) -> list[Wait]:
    """Make the presses in order, going on after one that fails."""
    waits = []
    for press in presses:
        if with_pauses:
            time.sleep(press.pause_seconds)
        waits.append(_time_press(browser, press))
    return waits
