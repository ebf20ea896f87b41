"""The map of the month's matters and hot topics, with names, figures and numbered marks."""

from __future__ import annotations

from django.http import HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone
from django.utils.http import urlencode
from django.utils.translation import gettext as _
from django.utils.translation import npgettext

from mulin.apps.reports.desk.month import choose_default_report_month, parse_report_month_and_place
from mulin.apps.reports.map_svg import render_map_svg
from mulin.apps.reports.models import Topic
from mulin.apps.reports.queries.month import get_month_figures
from mulin.apps.reports.queries.month_report import TOPICS
from mulin.apps.reports.queries.overview import OFFICE
from mulin.apps.reports.rules.map_drawing import MapCommunity, build_map_legend, lay_out_community_map
from mulin.apps.voice.queries import categories
from mulin.apps.voice.rules.month import parse_month
from mulin.apps.voice.views.rates import format_month_so_far
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.web.bar_charts import render_bar_list
from mulin.core.web.pages import Request, declare_page_access


@declare_page_access(verb=OFFICE)
def show_street_map(request: Request) -> HttpResponse:
    """Show a month's matters per community on a map, with hot topics, for one category or all."""
    viewer = request.viewer
    requested_month = request.GET.get("month", "")
    now = timezone.now()
    today = to_local_date(now)
    month_text = requested_month if parse_month(requested_month) else choose_default_report_month(viewer, today)
    month, _place, places = parse_report_month_and_place(request, month_text)

    category = request.GET.get("category", "")
    if category not in categories.get_current_category_names():
        category = ""

    month_figures = get_month_figures(month, now=now)
    rows_url = reverse("reports:month_rows", args=[month.text, "opened"])
    communities = [
        MapCommunity(
            path=place.path,
            name=place.title,
            n=month_figures.get_count("opened", place=place.path, key=category),
            link=f"{rows_url}?{urlencode({'place': place.path, 'key': category})}",
            shape=place.shape,
        )
        for place in places
        if place.path.startswith(month.place)
    ]
    highest_count = max((community.n for community in communities), default=0)

    topics = list(gate.filter_visible(Topic.objects.order_by("rank"), viewer, "list")[:TOPICS])
    topic_marks = [(number, topic.place_path) for number, topic in enumerate(topics, 1)]
    layout = lay_out_community_map(communities, topic_marks)
    context = {
        "month": month,
        "month_name": format_month_so_far(month.number, today),
        "category": category,
        "categories": categories.get_current_category_names(),
        "drawing": render_map_svg(layout, _("各社区位置及事项数量，数据见下方列表")),
        "steps": build_map_legend(highest_count),
        "topics": topics,
        "bars": render_bar_list(
            ((community.name, community.n, community.link) for community in communities),
            lambda count: npgettext("数字后面", "件", "件", count),
        ),
    }
    return render(request, "reports/street_map.html", context)
