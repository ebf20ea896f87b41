"""Drawing a street sign from today's data."""

from __future__ import annotations

from datetime import datetime

from mulin.apps.press.models import Sign, SignKind
from mulin.apps.press.paper.branding import load_logo_fonts
from mulin.apps.press.queries.branding import get_community_logo
from mulin.apps.press.queries.street_signs import SignPosition, compute_current_sign_arrows, require_map_for_signs
from mulin.apps.press.queries.surroundings import STEP_FREE_VALUES, build_sign_surroundings
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_full_chinese_date
from mulin.engines import identity


def _format_walking_pace_note(detail: str, credit: str = "", *, estimated: bool) -> str:
    """Format a sign's footnote on the walking pace, in Chinese whatever the interface language.

    `detail` is the date, followed on a map by its legend. `credit` names the source of the map data.
    """
    if estimated:
        return f"按老年人步速估计，未实地测量，{detail}　Estimated at the pace of older people"
    return "　".join(filter(None, (f"按老年人步速计算，{detail}", "Minutes at the pace of older people", credit)))


def draw_sign_panel(sign: Sign, now: datetime) -> identity.Drawing:
    """Draw a street sign's panel with today's walking times."""
    walking_map = require_map_for_signs(sign.place_path, now)
    logo = get_community_logo(sign.place)
    arrows = compute_current_sign_arrows(walking_map, sign)
    day = to_local_date(now)
    date_text = format_full_chinese_date(day)
    if sign.kind == SignKind.MAP:
        position = SignPosition(sign.lon_e7, sign.lat_e7, sign.heading)
        surroundings = build_sign_surroundings(walking_map, position, arrows)
        legend = "示意图，只看大致方向" if walking_map.is_drawn else "浅色：步行五分钟可达"
        note = _format_walking_pace_note(f"{date_text}。{legend}", walking_map.credit, estimated=walking_map.is_drawn)
        # `heads_up` draws a map that is turned the way its reader faces.
        return identity.heads_up(logo, load_logo_fonts(), surroundings, sign.heading, note)

    pointers = [
        identity.Pointer(
            turn=arrow.turn,
            symbol=arrow.need,  # the code of the need that the facility serves also names its pictogram
            name=arrow.name,
            name_en=arrow.name_en,
            minutes=arrow.minutes,
            step_free=STEP_FREE_VALUES[arrow.step_free],
            most_minutes=arrow.most_minutes,
        )
        for arrow in arrows
    ]
    note = _format_walking_pace_note(date_text, estimated=walking_map.is_drawn)
    # `post` draws a signpost's panel, with one line for each pointer.
    return identity.post(logo, load_logo_fonts(), identity.in_order(pointers), note)
