"""Drawing a street sign from today's data."""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.press.models import Sign, SignKind
from mulin.apps.press.paper.branding import load_logo_fonts
from mulin.apps.press.queries.branding import get_community_logo
from mulin.apps.press.queries.street_signs import SignPosition, compute_current_sign_arrows
from mulin.apps.press.queries.surroundings import STEP_FREE_VALUES, build_sign_surroundings
from mulin.core.dates import to_local_date
from mulin.core.places.walking_network import load_walking_map
from mulin.core.refusals import Refusal
from mulin.engines import identity


def _format_walking_pace_note(day: str, credit: str = "") -> str:
    """Format a sign's footnote on the walking pace, in Chinese whatever the interface language."""
    return "　".join(filter(None, (f"按老年人步速计算，{day}", "Minutes at the pace of older people", credit)))


def draw_sign_panel(sign: Sign, now: datetime) -> identity.Drawing:
    """Draw a street sign's panel with today's walking times."""
    walking_map = load_walking_map(now)
    if walking_map is None:
        raise Refusal(_("尚未导入路网，无法计算步行时间。"))

    face = get_community_logo(sign.place)
    arrows = compute_current_sign_arrows(walking_map, sign)
    day = to_local_date(now)
    date_text = f"{day.year}年{day.month}月{day.day}日"
    if sign.kind == SignKind.MAP:
        position = SignPosition(sign.lon_e7, sign.lat_e7, sign.heading)
        surroundings = build_sign_surroundings(walking_map, position, arrows)
        note = _format_walking_pace_note(f"{date_text}。浅色：步行五分钟可达", walking_map.credit)
        # `heads_up` draws a map that is turned the way its reader faces.
        return identity.heads_up(face, load_logo_fonts(), surroundings, sign.heading, note)

    pointers = [
        identity.Pointer(
            turn=arrow.turn,
            symbol=arrow.need,
            name=arrow.name,
            name_en=arrow.name_en,
            minutes=arrow.minutes,
            step_free=STEP_FREE_VALUES[arrow.step_free],
        )
        for arrow in arrows
    ]
    return identity.post(face, load_logo_fonts(), identity.in_order(pointers), _format_walking_pace_note(date_text))
