"""A community's print shop kit, with plates for its actual buildings, staircases and signs."""

from __future__ import annotations

from datetime import datetime

from mulin.apps.press.models import Sign, SignState
from mulin.apps.press.paper.branding import load_logo_fonts, pack_drawings_as_zip
from mulin.apps.press.paper.street_signs import draw_sign_panel
from mulin.apps.press.queries.branding import (
    build_contact_details,
    get_community_logo,
    get_notice_board_heading,
    list_door_plates,
)
from mulin.apps.press.queries.plates import list_building_plates, list_floor_plates
from mulin.core.places.models import Place
from mulin.engines import identity


def build_print_shop_kit(place: Place, link: str, now: datetime) -> bytes:
    """Build a community's ZIP for the print shop; `link` is the URL shown on its notice board."""
    face = get_community_logo(place)
    contact = build_contact_details(place, link)
    drawings = identity.kit(
        face,
        load_logo_fonts(),
        contact,
        board=get_notice_board_heading(place),
        rooms=list_door_plates(place, now),
        houses=list_building_plates(place),
        floors=list_floor_plates(place, contact.phone),
    )

    signs = Sign.objects.filter(place=place).exclude(state=SignState.GONE).select_related("place").order_by("pk")
    for number, sign in enumerate(signs, 1):
        drawings[f"street/{sign.kind}-{number:02}"] = draw_sign_panel(sign, now)

    return pack_drawings_as_zip(face, drawings)
