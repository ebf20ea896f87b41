"""Demo colours, motifs and street signs of the communities, set up in the first weeks of the year.

Facilities that open or close later make some of the signs outdated, as happens everywhere.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from mulin.apps.press.actions import branding, street_signs
from mulin.apps.press.queries.street_signs import SignPosition
from mulin.core.dates import start_of_day
from mulin.demo.context import DemoContext
from mulin.demo.layout import compute_latitude_e7, compute_longitude_e7, interpolate_point
from mulin.demo.schedule import get_demo_date

CHOSEN = 12  # the demo day on which the logos are chosen
SIGNS = 26  # the demo day on which the signs go up
HUES_AND_MOTIFS = {
    "LJ": (290, "caltrop"),
    "HT": (335, "lotus"),
    "HB": (225, "bridge"),
    "YQ": (250, "elm"),
    "LP": (180, "willow"),
    "CP": (125, "tea"),
    "WT": (45, "plane"),
    "ZT": (310, "wisteria"),
    "PP": (85, "loquat"),
    "XZ": (200, "camphor"),
    "ZW": (145, "bamboo"),
    "GH": (65, "osmanthus"),
    "YX": (105, "ginkgo"),
    "SL": (22, "pomegranate"),
    "XS": (270, "mulberry"),
}
# Where signs stand: a name, and a position in thousandths of the block.
CROSSING = ("小区中间的路口", (500, 500))
VILLAGE = ("村里的岔路口", (330, 500))
ELSEWHERE = {"XZ": ("西边路口", (9, 500))}
SIGNPOSTED_NEEDS = ("service", "clinic", "market", "pharmacy", "canteen", "bus")


def seed_branding_and_signs(stage: DemoContext, communities: set[str]) -> Iterator[datetime]:
    """Seed each community's colour and motif, then its signpost, plus a map board in 桂花新村."""
    town = stage.places.town
    codes = [code for code in HUES_AND_MOTIFS if code in communities]
    for minute, code in enumerate(codes):
        now = start_of_day(get_demo_date(CHOSEN)) + timedelta(hours=9, minutes=minute)
        yield now
        plan = town.get_community_layout(code).plan
        hue, motif = HUES_AND_MOTIFS[code]
        secretary = stage.staff.viewers[f"{code.lower()}-secretary"]
        place = stage.places.communities[code]
        branding.choose_logo(
            place=place, name=plan.name, name_en=plan.name_en, hue=hue, motif=motif, by=secretary, now=now
        )
        stage.action_count += 1

    for minute, code in enumerate(codes):
        now = start_of_day(get_demo_date(SIGNS)) + timedelta(hours=9, minutes=minute)
        yield now
        place = stage.places.communities[code]
        by = stage.staff.get_worker(code, 0)
        area = town.get_community_layout(code)
        default_location = VILLAGE if area.plan.village else CROSSING
        name, position = ELSEWHERE.get(code, default_location)
        corner = interpolate_point(area.outline, *position)
        kinds = ("post", "map") if code == "GH" else ("post",)
        for kind in kinds:
            spot = SignPosition(compute_longitude_e7(corner), compute_latitude_e7(corner), heading=90)
            sign = street_signs.plan_street_sign(
                place=place, kind=kind, name=name, spot=spot, needs=SIGNPOSTED_NEEDS, by=by, now=now
            )
            street_signs.record_sign_installed(sign=sign, by=by, now=now)
            stage.action_count += 2
