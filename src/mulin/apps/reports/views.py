"""Public pages of published briefs (建议和答复): the list, detail page, rows behind each figure and PDF."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.http import urlencode
from django.utils.translation import gettext_lazy as _
from django.utils.translation import npgettext

from mulin.apps.reports import paper
from mulin.apps.reports.models import Brief
from mulin.apps.reports.queries import brief as brief_queries
from mulin.apps.reports.queries.brief_sentences import build_brief_sentences
from mulin.apps.voice.models import Commitment, Matter, Round, Voice
from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries.rates import PARTS
from mulin.apps.voice.queries.status_labels import get_public_status
from mulin.apps.voice.rules.rates import RateKind
from mulin.apps.voice.views.rates import format_month_name, format_month_so_far, parse_month_parameter
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.places.queries import clean_public_place_path, list_communities
from mulin.core.web.bar_charts import render_bar_list
from mulin.core.web.pages import Request, declare_page_access

ROWS = 30
_MAX_CATEGORY_CODE_LENGTH = 40
NAMES: dict[str, str | Promise] = {
    "matters": _("事项"),
    "voices": _("反映记录"),
    "people": _("已登记的居民（每人一行）"),
    "nameless": _("身份未确认的反映"),
    "first": _("首次反映"),
    "promised": _("已承诺办理"),
    "delivered": _("已办结"),
    "late": _("逾期办结"),
    "dropped": _("承诺后未办理"),
    "solved": _("评为已解决"),
    "not_solved": _("未解决"),
    "unjudged": _("未评价"),
    "running": _("办理中"),
}
RATES: dict[RateKind, str | Promise] = {
    RateKind.ANSWERED: _("按时答复"),
    RateKind.SOLVED: _("解决"),
    RateKind.SATISFIED: _("满意"),
}
PART_NAMES: dict[str, str | Promise] = {
    "good": _("达标"),
    "all": _("全部"),
    "rest": _("未达标"),
    "silent": _("未答复或未评价"),
}
FORMS = {Matter: "matter", Voice: "voice", Commitment: "promise", Round: "round"}


def _get_brief_or_404(request: Request, number: str, purpose: str = "read") -> Brief:
    viewer = request.viewer
    return gate.get_visible_or_404(
        Brief.objects.select_related("thread", "place"), viewer, purpose, thread__number=number
    )


def build_brief_context(brief: Brief, *, now: datetime) -> dict[str, Any]:
    """Return the template context for a brief's evidence; a draft's figures have no links."""
    evidence = brief_queries.compute_brief_evidence(brief, now=now)
    is_published = brief.state != Brief.State.DRAFT

    def build_drill_down_url(figure_name: str, **filters: str | int) -> str:
        url = reverse("reports:brief_rows", args=[brief.thread.number, figure_name])
        return f"{url}?{urlencode(filters)}" if is_published else ""

    # `counted` was frozen when the brief was published; it cites one register entry for each matter.
    cited_sequences = {number: seq for number, seq, _hash in brief.counted.get("cited", [])}
    for matter in evidence.matters:
        matter.cited = cited_sequences.get(matter.thread.number)

    days_waited = 0
    if brief.published_at:
        days_waited = (to_local_date(now) - to_local_date(brief.published_at)).days

    def name_matter_unit(count: int) -> str:
        return npgettext("数字后面", "件", "件", count)

    def name_voice_unit(count: int) -> str:
        return npgettext("数字后面", "次", "次", count)

    place_bars = [(name, count, build_drill_down_url("matters", place=path)) for path, name, count in evidence.places]
    category_bars = [
        (name, count, build_drill_down_url("matters", category=code)) for code, name, count in evidence.categories
    ]
    today = timezone.localdate()
    month_bars = [
        (format_month_so_far(month.number, today), count, build_drill_down_url("voices", month=month.number))
        for month, count in evidence.months
    ]
    return {
        "brief": brief,
        "counted": evidence,
        "matters": [
            (matter, get_public_status(matter.phase, matter.outcome, matter.holder.kind)) for matter in evidence.matters
        ],
        "sentences": build_brief_sentences(brief, evidence),
        "places": render_bar_list(place_bars, name_matter_unit),
        "categories": render_bar_list(category_bars, name_matter_unit),
        "months": render_bar_list(month_bars, name_voice_unit),
        "published": is_published,
        "waited": days_waited,
    }


@declare_page_access(everybody=True)
def list_published_briefs(request: Request) -> HttpResponse:
    viewer = request.viewer
    page = Paginator(brief_queries.list_visible_briefs(viewer, "list"), ROWS).get_page(request.GET.get("page"))
    return render(request, "reports/brief_list.html", {"page": page})


@declare_page_access(everybody=True)
def show_public_brief(request: Request, number: str) -> HttpResponse:
    """Show a published brief: its request, addressee, evidence, past attempts and answer."""
    brief = _get_brief_or_404(request, number)
    return render(request, "reports/brief.html", build_brief_context(brief, now=timezone.now()))


@declare_page_access(everybody=True)
def show_records_behind_brief_figure(request: Request, number: str, what: str) -> HttpResponse:
    """List the rows that one figure of a brief counts now, optionally for a place, category or month.

    `what` is a key of `NAMES`, or a kind of rate and one of its `PARTS` joined by a dash.
    """
    brief = _get_brief_or_404(request, number)
    rate_kind, _dash, part = what.partition("-")
    query = request.GET
    place = clean_public_place_path(query.get("place", ""))
    category = query.get("category", "")[:_MAX_CATEGORY_CODE_LENGTH].replace("\x00", "")
    month = parse_month_parameter(query.get("month", ""))

    if rate_kind in {*RateKind} and part in PARTS:
        records = brief_queries.list_rounds_behind_brief_rate(brief, RateKind(rate_kind), part, now=timezone.now())
        title = f"{RATES[RateKind(rate_kind)]} · {PART_NAMES[part]}"
    elif what in NAMES:
        records = brief_queries.list_records_behind_brief_figure(
            brief, what, place=place, category=category, month=month
        )
        title = str(NAMES[what])
    else:
        raise Http404

    filter_labels: list[str] = []
    if place:
        filter_labels += [community.title for community in list_communities(ended=True).filter(path=place)]
    if category:
        filter_labels.append(categories.get_category_name(category))
    if month:
        filter_labels.append(format_month_name(month))

    context = {
        "brief": brief,
        "page": Paginator(records, ROWS).get_page(query.get("page")),
        "what": title,
        "of_what": filter_labels,
        "form": FORMS[records.model],
    }
    return render(request, "reports/brief_rows.html", context)


@declare_page_access(everybody=True)
def download_brief_pdf(request: Request, number: str) -> HttpResponse:
    """Return a brief as a PDF, with only the quotations that are still public today."""
    brief = _get_brief_or_404(request, number, "print")
    now = timezone.now()
    return paper.render_brief_pdf(request, brief, brief_queries.compute_brief_evidence(brief, now=now), now=now)
