"""Sample pages for a community's branding and its signs."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django.utils import timezone

import tests.pages.samples_nearby  # noqa: F401  its ways are made first
from mulin.apps.press.actions import street_signs
from mulin.apps.press.models import Sign
from mulin.apps.press.queries.street_signs import SignPosition
from mulin.core.gate import SYSTEM
from mulin.core.places import walking_network
from mulin.core.places.models import Facility, Place
from tests import street_map
from tests.pages.samples import not_a_page, page, world
from tests.pages.samples_voice import as_office, as_worker


@world
def create_outdated_sign() -> None:
    home = Place.objects.get(path="BG/GH/")
    now = timezone.now()
    spot = SignPosition(heading=90, **street_map.build_point(east=700))
    sign = street_signs.plan_street_sign(
        place=home, kind="post", name="三幢门口", spot=spot, needs=["market", "clinic"], by=SYSTEM, now=now
    )
    street_signs.record_sign_installed(sign=sign, by=SYSTEM, now=now)

    # Renaming a facility that the sign points to makes the sign outdated.
    Facility.objects.filter(need="clinic").update(name="桂花卫生服务站")
    walking_network.invalidate_walking_map()


def get_community_arguments() -> Mapping[str, Any]:
    return {"code": "GH"}


def get_sign_arguments() -> Mapping[str, Any]:
    return {"uuid": Sign.objects.get().uuid}


page("press:faces", sign_in=as_office, desk=True)
page("press:face", get_community_arguments, sign_in=as_office, desk=True)
page(
    "press:face",
    get_community_arguments,
    query="?name=桂花村&name_en=&hue=180&motif=lotus",
    sign_in=as_office,
    desk=True,
)
page("press:home_photo", get_community_arguments, sign_in=as_office, desk=True)
page("press:home_photo", get_community_arguments, query="?do=upload", sign_in=as_office, desk=True)
page("press:signs", sign_in=as_worker, desk=True)
page("press:sign_new", sign_in=as_worker, desk=True)
page("press:sign", get_sign_arguments, sign_in=as_worker, desk=True)
for name in ("motifs", "picture", "guide", "sign_picture"):
    not_a_page(f"press:{name}", "a picture")
not_a_page("press:theme", "a style sheet")
not_a_page("press:kit", "a ZIP")
page("press:sign_do", lambda: {**get_sign_arguments(), "what": "down"}, sign_in=as_worker, desk=True)
