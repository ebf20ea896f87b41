"""The large-print stairwell poster that lists what is within walking distance of a building."""

from __future__ import annotations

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
from mulin.engines import typeset


def _build_walking_time_poster_row(one: NearestFacility) -> list[str]:
    if one.unplaced:
        return [one.need.title, _("暂无数据"), one.unplaced.title]
    facility = one.facility
    time = _("%(n)s 分钟") % {"n": one.minutes} if facility else "—"
    return [one.need.title, time, facility.title if facility else _("附近暂无")]


def render_stairwell_poster(
    request: HttpRequest, place: Place, found: Sequence[NearestFacility], coming: Sequence[HomeService], *, today: date
) -> HttpResponse:
    """Render a building's A4 poster of walking times for older people; a QR code leads to opening hours."""
    columns = [
        typeset.Column(_("类别"), 3),
        typeset.Column(_("步行时间"), 2),
        typeset.Column(_("地点"), 5),
    ]
    counted = [one for one in found if one.need.counts]
    rows = sorted(counted, key=lambda one: one.seconds if one.facility else 10**6)
    table = typeset.Table(columns, [_build_walking_time_poster_row(one) for one in rows])
    return _render_poster_pdf(request, place, table, coming, today=today, measured=True)


def render_facility_poster(
    request: HttpRequest, place: Place, offers: Sequence[NeedFacilities], coming: Sequence[HomeService], *, today: date
) -> HttpResponse:
    """Render an A4 poster for a building without walking times: one facility per need, with its hours."""
    columns = [typeset.Column(_("类别"), 3), typeset.Column(_("地点"), 4), typeset.Column(_("开放时间"), 5)]
    rows = [[offer.need.title, offer.openings[0].facility.title, offer.openings[0].hours] for offer in offers]
    table = typeset.Table(columns, rows or [["—", _("社区暂未登记"), "—"]])
    return _render_poster_pdf(request, place, table, coming, today=today, measured=False)


def _render_poster_pdf(
    request: HttpRequest,
    place: Place,
    table: typeset.Table,
    coming: Sequence[HomeService],
    *,
    today: date,
    measured: bool,
) -> HttpResponse:
    parts: list[typeset.Block] = [table]
    if coming:
        parts += [
            typeset.Heading(_("上门服务")),
            typeset.Facts([(one.work, f"{one.title} {one.phone}") for one in coming[:5]]),
        ]
    home = find_community_of_path(place.path)
    whole = find_subdistrict()
    here = format_full_address(place).removeprefix(home.title if home else "").strip()  # the band says whose it is
    piece = typeset.Poster(
        community=home.title if home else "",
        kind=_("步行可达") if measured else _("附近有什么"),
        title=_("从%(place)s步行出发") % {"place": here} if measured else _("社区设施一览"),
        blocks=parts,
        day=today,
        phone=choose_duty_phone(home, whole),
        link=request.build_absolute_uri(reverse("nearby:building", args=[place.uuid])),
        scan=_("扫码查看地图和路线") if measured else _("扫码查看全部设施"),
        english=is_english_active(),
    )
    return render_pdf_response("poster", piece, file=f"walk-{place.code}", place_path=place.path, discloses=NOBODY)
