"""Demo working methods: three written by communities, and three adaptations by other communities."""

from __future__ import annotations

import tomllib
from collections.abc import Iterator
from datetime import datetime, timedelta
from pathlib import Path

from mulin.apps.press.actions import working_methods
from mulin.apps.press.rules.working_methods import parse_working_method_card
from mulin.core.dates import start_of_day
from mulin.demo.context import DemoContext
from mulin.demo.schedule import get_demo_date

FILE = Path(__file__).with_suffix(".toml")
AT = timedelta(hours=10, minutes=40)


def seed_demo_working_methods(stage: DemoContext) -> Iterator[datetime]:
    """Write or adapt, then publish, each demo guide to a way of working on its day, as the secretary.

    As a timeline, it yields the moment of its next step and is resumed when the demo's clock gets there.
    """
    numbers: dict[str, str] = {}  # the register number of each method, by its key in the file
    methods = tomllib.loads(FILE.read_text("utf-8"))["method"]
    for raw in sorted(methods, key=lambda raw: raw["day"]):
        code = raw["community"]
        card = parse_working_method_card(raw)
        now = start_of_day(get_demo_date(raw["day"])) + AT
        yield now
        by = stage.staff.viewers[f"{code.lower()}-secretary"]
        place = stage.places.communities[code]
        if "from" in raw:
            copy = working_methods.copy_working_method(number=numbers[raw["from"]], place=place, by=by, now=now)
            number = copy.thread.number
            working_methods.update_working_method(number=number, card=card, based_on=1, by=by, now=now)
            action_count = 3
        else:
            number = working_methods.create_working_method(card=card, place=place, by=by, now=now).thread.number
            action_count = 2

        working_methods.publish_working_method(number=number, by=by, now=now)
        numbers[raw["key"]] = number
        stage.action_count += action_count
