"""The large-print stairwell poster that lists what is within walking distance of a building."""

from __future__ import annotations

import math
import textwrap
from collections.abc import Sequence
from datetime import date

from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.nearby.models import HomeService
from mulin.apps.nearby.queries.facilities_by_need import NeedFacilities
from mulin.apps.nearby.queries.walking_times import NearestFacility
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.i18n.language import is_english_active
from mulin.core.places.models import Place
from mulin.core.places.queries import choose_duty_phone, find_community_of_path, find_subdistrict, format_full_address
from mulin.core.web.colleague_links import build_colleague_url
from mulin.engines import typeset

MAX_HOME_SERVICES = 5
_MAX_CHINESE_SERVICE_LENGTH = 40
_MAX_ENGLISH_SERVICE_LENGTH = 60


def _shorten_service_description(description: str) -> str:
    """Cut a long description after a whole word; Chinese has no spaces and is cut at the limit."""
    max_length = _MAX_ENGLISH_SERVICE_LENGTH if is_english_active() else _MAX_CHINESE_SERVICE_LENGTH
    if len(description) <= max_length:
        return description

    first_line = textwrap.wrap(description, width=max_length - len("…"))[0]
    return f"{first_line}…"


def _build_walking_time_poster_row(nearest: NearestFacility) -> list[str]:
    if nearest.unmapped_facility:
        return [nearest.need.title, _("暂无数据"), nearest.unmapped_facility.title]

    if nearest.is_unregistered:
        return [nearest.need.title, "—", _("尚未登记")]
    if not nearest.facility:
        return [nearest.need.title, "—", _("附近暂无")]
    return [nearest.need.title, nearest.time.bare, nearest.facility.title]


def render_stairwell_poster(
    request: HttpRequest,
    place: Place,
    nearest_facilities: Sequence[NearestFacility],
    home_services: Sequence[HomeService],
    *,
    today: date,
    estimated: bool,
    near_edge: bool,
) -> HttpResponse:
    """Render a building's A4 poster of walking times for older people; a QR code leads to opening hours."""
    columns = [
        typeset.Column(_("类别"), 3),
        typeset.Column(_("估计步行时间"), 3) if estimated else typeset.Column(_("步行时间"), 2),
        typeset.Column(_("地点"), 5),
    ]

    scored_needs = [nearest for nearest in nearest_facilities if nearest.need.counts]
    # Needs without a facility in reach come last.
    rows = sorted(
        scored_needs,
        key=lambda nearest: nearest.seconds if nearest.facility and not nearest.is_unregistered else math.inf,
    )
    table = typeset.Table(columns, [_build_walking_time_poster_row(nearest) for nearest in rows])
    parts: list[typeset.Block] = [table]
    if estimated:
        parts.append(typeset.Paragraph(_("按老年人步速估计，没有实地走过。等红灯、走台阶可能更久。")))
    if near_edge:
        parts.append(typeset.Paragraph(_("本楼靠近已标注范围的边缘，范围以外可能有更近的设施。")))

    scan_hint = _("扫码查看示意图") if estimated else _("扫码查看地图和路线")
    return _render_poster_pdf(request, place, parts, home_services, today=today, measured=True, scan_hint=scan_hint)


def render_facility_poster(
    request: HttpRequest,
    place: Place,
    offers: Sequence[NeedFacilities],
    home_services: Sequence[HomeService],
    *,
    today: date,
) -> HttpResponse:
    """Render an A4 poster for a building without walking times: one facility per need, with its hours."""
    columns = [typeset.Column(_("类别"), 3), typeset.Column(_("地点"), 4), typeset.Column(_("开放时间"), 5)]
    rows = []
    for offer in offers:
        first_opening = offer.openings[0]
        rows.append([offer.need.title, first_opening.facility.title, first_opening.hours])
    if not rows:
        rows = [["—", _("社区暂未登记"), "—"]]

    table = typeset.Table(columns, rows)
    scan_hint = _("扫码查看全部设施")
    return _render_poster_pdf(request, place, [table], home_services, today=today, measured=False, scan_hint=scan_hint)


def _render_poster_pdf(
    request: HttpRequest,
    place: Place,
    facility_parts: Sequence[typeset.Block],
    home_services: Sequence[HomeService],
    *,
    today: date,
    measured: bool,
    scan_hint: str,
) -> HttpResponse:
    parts = list(facility_parts)
    if home_services:
        service_lines = [
            (_shorten_service_description(service.work), f"{service.title} {service.phone}")
            for service in home_services[:MAX_HOME_SERVICES]
        ]
        parts += [typeset.Heading(_("上门服务")), typeset.Facts(service_lines)]

    community = find_community_of_path(place.path)
    subdistrict = find_subdistrict()
    community_title = community.title if community else ""
    # The poster's header already names the community.
    address = format_full_address(place).removeprefix(community_title).strip()

    if measured:
        kind = _("步行可达")
        title = _("从%(place)s步行出发") % {"place": address}
    else:
        kind = _("附近有什么")
        title = _("社区设施一览")

    poster = typeset.Poster(
        community=community_title,
        kind=kind,
        title=title,
        blocks=parts,
        day=today,
        phone=choose_duty_phone(community, subdistrict),
        link=build_colleague_url(request, reverse("nearby:building", args=[place.uuid])),
        scan=scan_hint,
        dense=True,
        english=is_english_active(),
    )
    return render_pdf_response("poster", poster, file=f"walk-{place.code}", place_path=place.path, discloses=NOBODY)
