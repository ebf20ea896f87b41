"""The stop of the tour at which a worker's own Excel file becomes a table."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone

from mulin.apps.rounds.models import TABLE_PERMISSION
from mulin.apps.rounds.queries.import_sources import ImportSource
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.spreadsheets import build_xlsx
from mulin.core.gate import Viewer
from mulin.core.people.queries import list_current_residents
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import list_permitted_communities
from mulin.core.web.pages import Request, declare_page_access
from mulin.demo.start_page import get_built_demo_or_404, require_demo_mode

FILE_NAME = "老年助餐登记.xlsx"
PURPOSE = "安排老年助餐"
HEADINGS = ("老人姓名", "居住地址", "就餐方式", "每周餐数", "起餐日期")
LEAST_AGE = 75
# For each resident: how the meal is served, how often a week, and since how many days.
MEALS = (
    ("堂食", 5, 210),
    ("送餐上门", 7, 180),
    ("堂食", 3, 150),
    ("自取", 5, 120),
    ("堂食", 5, 90),
    ("送餐上门", 7, 60),
    ("自取", 3, 30),
)
# A list kept by hand has such a line: somebody who is not on the roll, and words in place of a date.
UNTIDY_ROW = ("邱凤仙", "住女儿家", "堂食", 2, "还没定")


def _build_meal_rows(community: Place, viewer: Viewer, now: datetime) -> list[tuple[object, ...]]:
    today = to_local_date(now)
    elders = list_current_residents().filter(
        place_path__below=community.path, place__kind=Kind.DOOR, birth_year__lt=today.year - LEAST_AGE
    )
    diners = gate.filter_visible(elders, viewer, "list").select_related("place").order_by("pk")[: len(MEALS)]

    rows: list[tuple[object, ...]] = []
    for diner, (serving, weekly_meals, days_ago) in zip(diners, MEALS, strict=False):
        started_on = today - timedelta(days=days_ago)
        rows.append((diner.name, diner.place.exported_address, serving, weekly_meals, f"{started_on:%Y/%m/%d}"))
    return [*rows, UNTIDY_ROW]


@declare_page_access(everybody=True)
@require_demo_mode
def show_demo_spreadsheet(request: Request) -> HttpResponse:
    """Show a worker's list of meals, with a button that hands the file to the ordinary import of tables."""
    get_built_demo_or_404()
    community = list_permitted_communities(request.viewer, TABLE_PERMISSION).first()
    if community is None:  # the tour's button signs in as a worker
        return redirect("tour")

    rows = _build_meal_rows(community, request.viewer, timezone.now())
    source = ImportSource(FILE_NAME, build_xlsx([HEADINGS, *rows]))
    context = {"source": source, "purpose": PURPOSE, "headings": HEADINGS, "rows": rows}
    return render(request, "demo/spreadsheet.html", context)
