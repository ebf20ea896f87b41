"""The office's page: what is late, due, waiting and spoken of, on one page and as files; its lists."""

from __future__ import annotations

import json
from datetime import datetime
from functools import cache
from urllib.parse import quote

from django.http import HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.http import urlencode
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, npgettext, pgettext_lazy

from mulin.apps.reports.by_community import table_rows
from mulin.apps.reports.map_svg import svg
from mulin.apps.reports.queries.overview import FOR_THE_OFFICE, SEE, STATES, STEER, Overview, overview
from mulin.apps.reports.rules.map_drawing import Shown, drawing
from mulin.apps.voice.desk.exporting import matters_saved
from mulin.apps.voice.queries.facts import moment
from mulin.apps.voice.queries.matters import ROWS, Filters, matters, rows_of
from mulin.apps.voice.queries.paging import Deep
from mulin.apps.voice.rules.month import Month
from mulin.apps.voice.views.rates import month_name, span_of, this_month
from mulin.core import gate
from mulin.core.bars import bars
from mulin.core.csv_export import as_csv
from mulin.core.exports import NOBODY, as_download
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.places.queries import asked_place, communities
from mulin.core.records.days import local_day

SPAN = 3
SHORT = ("running", "late", "week", "climbed")  # what the table of communities tells apart
WAITING = gettext_lazy("等处理的民声")
HEADS = ("section", "what", "place", "key", "n")
NAMES: dict[str, str | Promise] = {
    "late": gettext_lazy("晚了"),
    "week": gettext_lazy("这周到期"),
    "returned": gettext_lazy("退回来，要找谁办"),
    "climbed": gettext_lazy("没解决、升上来的"),
    "meeting": gettext_lazy("等开会"),
    "proposals": pgettext_lazy("list", "提议改期"),
    "watched": gettext_lazy("督办的事项"),
    "running": gettext_lazy("在办"),
    "solved": gettext_lazy("反映人说解决了"),
    "unsolved": gettext_lazy("没有解决"),
}
HEADS_OF_PLACES = [WAITING, *(NAMES[name] for name in SHORT)]


def _overview(viewer: Viewer, now: datetime) -> Overview:
    return overview(viewer, month=Month(this_month(now)), window=span_of(now, SPAN), now=now)


def _table(found: Overview) -> SafeString:
    """The rows of the table: each community, and how many stand how, each figure a link to its list."""
    lists, pile = reverse("reports:office_list"), reverse("voice:pile")
    rows = []
    for place in found.places:
        query = f"place={quote(place.path, safe='')}"
        figures = [(found.waiting[place.path], f"{pile}?{query}")]
        figures += [(found.standing[place.path, name], f"{lists}?state={name}&{query}") for name in SHORT]
        rows.append((place.title, figures))
    return table_rows(HEADS_OF_PLACES, rows)


@page(verb=SEE)
def office(request: Request) -> HttpResponse:
    """The whole sub-district at a glance; every figure leads to its rows."""
    viewer, now = request.viewer, timezone.now()
    found = _overview(viewer, now)
    to = reverse("reports:month_rows", args=[found.month.text, "heard"])

    def heard(place: str = "", key: str = "") -> str:
        return f"{to}?place={quote(place, safe='')}&key={key}"

    by_place = found.by_place()
    pieces = cache(lambda n: npgettext("数字后面", "条", "条", n))
    context = {
        "found": found,
        "counts": {name: found.count(name) for name in STATES},
        "waits": [(name, NAMES[name], found.count(name)) for name in FOR_THE_OFFICE],
        "may_steer": viewer.can_somewhere(STEER),
        "channels": bars(((name, n, heard(key=code)) for code, name, n in found.by_channel()), pieces),
        "places": bars(((place.title, n, heard(place=place.path)) for place, n in by_place), pieces),
        "drawing": svg(
            drawing(
                [Shown(place.path, place.title, n, heard(place=place.path), place.shape) for place, n in by_place],
                [(number, topic.place_path) for number, topic in enumerate(found.topics, 1)],
            ),
            _("各社区的位置和条数；同样的数在下面"),
        ),
        "heard": sum(n for _place, n in by_place),
        "heads": HEADS_OF_PLACES,
        "table": _table(found),
        "three": found.three.named(),
        "link": urlencode({"span": SPAN}),
        "month": month_name(found.month.number),
        "now": now,
    }
    return render(request, "reports/office.html", context)


@page(verb=SEE)
def office_list(request: Request) -> HttpResponse:
    """The matters behind one figure, those running out first."""
    viewer, now = request.viewer, timezone.now()
    wanted = request.GET.get("state", "")
    wanted = wanted if wanted in NAMES else "late"
    place = asked_place(request.GET.get("place", ""))
    rows = matters(viewer, Filters(state=wanted, place_path=place), now=now).filter(viewer.scope(SEE))
    if file := matters_saved(request, NAMES[wanted], gate.visible(rows, viewer, "export")):
        return file
    shown = Deep(rows, ROWS).get_page(request.GET.get("page"))
    context = {
        "page": shown,
        "rows": rows_of(shown, now=now),
        "wanted": wanted,
        "title": NAMES[wanted],
        "place": communities().filter(path=place).first() if place else None,
        "names": NAMES,
        "now": now,
    }
    return render(request, "reports/office_list.html", context)


@page(verb=SEE)
def office_file(request: Request, form: str) -> HttpResponse:
    """What the page shows, as CSV or JSON."""
    now = timezone.now()
    found = _overview(request.viewer, now)
    name = f"office-{local_day(now)}.{form}"
    if form == "csv":
        body, kind = as_csv([HEADS, *found.figures()]), "text/csv"
    else:
        whole = {
            "made_at": moment(now),
            "month": found.month.text,
            "window": [Month(number).text for number in reversed(found.window.months)],
            "least": found.three.answered.least,
            "figures": [dict(zip(HEADS, row, strict=True)) for row in found.figures()],
        }
        body, kind = json.dumps(whole, ensure_ascii=False, indent=1).encode(), "application/json"
    return as_download(HttpResponse(body, content_type=f"{kind}; charset=utf-8"), name, discloses=NOBODY)
