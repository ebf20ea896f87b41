"""Public pages of associations: the list, contact details, and the annual account as a page and poster."""

from __future__ import annotations

from datetime import MAXYEAR
from typing import Any

from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.culture.actions.associations import KEEP
from mulin.apps.culture.models import Association, YearAccount
from mulin.apps.culture.queries import associations as queries
from mulin.core import gate
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.groups.queries import list_office_holders
from mulin.core.i18n.language import is_english_active
from mulin.core.places.queries import choose_duty_phone, clean_public_place_path, find_subdistrict, list_communities
from mulin.core.records.queries import find_latest_day_with_checksum
from mulin.core.web.colleague_links import build_colleague_url
from mulin.core.web.pages import Request, declare_page_access
from mulin.engines.typeset import Facts, Paragraph, Poster

ROWS = 20
_MAX_SEARCH_LENGTH = 40
LINES = 20  # money lines on a page


def parse_association_filters(request: Request) -> dict[str, str]:
    """Return the search words, kind and place given in the query string."""
    words = request.GET.get("q", "").replace("\x00", "")
    kind = request.GET.get("kind", "")
    return {
        "words": words[:_MAX_SEARCH_LENGTH],
        "kind": kind if kind in Association.Kind.values else "",
        "place": clean_public_place_path(request.GET.get("place", "")),
    }


@declare_page_access(everybody=True)
def list_associations(request: Request) -> HttpResponse:
    """List the associations that residents can join."""
    filters = parse_association_filters(request)
    matches = queries.list_visible_associations(request.viewer, "list", **filters)
    page = Paginator(matches, ROWS).get_page(request.GET.get("page"))
    context = {**filters, "page": page, "kinds": Association.Kind.choices, "communities": list_communities()}
    return render(request, "culture/associations.html", context)


def _get_contact_phone(association: Association) -> str:
    place = association.group.place
    return association.group.phone or place.phone or choose_duty_phone(find_subdistrict())  # the nearest that is set


@declare_page_access(everybody=True)
def show_association(request: Request, number: str) -> HttpResponse:
    """Show an association's public page: contact, meeting times, who may join and posted accounts."""
    association = gate.get_visible_or_404(
        queries.get_association_queryset(), request.viewer, "read", thread__number=number
    )
    now = timezone.now()
    accounts = list(association.accounts.order_by("-year"))
    latest_account = accounts[0] if accounts else None
    requested_year = request.GET.get("year")
    account = next((posted for posted in accounts if str(posted.year) == requested_year), latest_account)

    money_lines = queries.list_association_money(association).select_related("receipt").order_by("-day", "-pk")
    context: dict[str, Any] = {
        "association": association,
        "phone": _get_contact_phone(association),
        "officers": list_office_holders(association.group, timezone.localdate()).exclude(ends_on=timezone.localdate()),
        "members": queries.list_current_memberships(association).count(),
        "ahead": queries.list_next_occasions(association, now),
        "accounts": accounts,
        "account": account,
        "year": queries.parse_posted_figures(account) if account else None,
        "page": Paginator(money_lines, LINES).get_page(request.GET.get("page")),
        "keeps": gate.has_permission(request.viewer, KEEP, association),
    }
    return render(request, "culture/association.html", context)


@declare_page_access(everybody=True)
def download_annual_account(request: Request, number: str, year: int) -> HttpResponse:
    """Download an association's posted annual account as a poster."""
    association = gate.get_visible_or_404(
        queries.get_association_queryset(), request.viewer, "read", thread__number=number
    )
    if year > MAXYEAR:
        raise Http404

    account = YearAccount.objects.filter(association=association, year=year).first()
    if account is None:
        raise Http404

    place = association.group.place
    sealed_day = find_latest_day_with_checksum()
    partial_year_note = _("该年度尚未结束，数据截至公示当日。") if not account.whole else ""
    separator = " " if is_english_active() else ""
    poster = Poster(
        community=place.title,
        kind=_("社团年报"),
        title=f"{association}\n" + _("%(year)s 年度账目") % {"year": year},
        blocks=[
            Facts(queries.parse_posted_figures(account).lines),
            Paragraph(_("数据根据签到表和收支记录统计。") + separator + partial_year_note),
        ],
        signed=str(association),
        day=account.posted_on,
        phone=choose_duty_phone(place, find_subdistrict()),
        link=build_colleague_url(request, f"{reverse('culture:association', args=[number])}?year={year}"),
        scan=_("扫码查看收支明细和票据"),
        day_code=sealed_day.code if sealed_day else "",
        number=number,
        english=is_english_active(),
    )
    return render_pdf_response("poster", poster, file=f"{number}-{year}", place_path=place.path, discloses=NOBODY)
