"""Pages of 填表 (filling in forms).

`page` registers a URL name for the tests that open every page. Its second argument is a function that returns the URL's
kwargs when the page is opened. Here these are the `name_*` functions or their results, which also create the rows that
the page needs. A fill is one occasion of filling in an uploaded form.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.test import Client
from django.utils import timezone

from mulin.apps.sheets.actions import uploads
from mulin.apps.sheets.models import Fill
from mulin.core.access.models import Login
from mulin.core.access.viewers import get_viewer_by_ref
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from tests.apps.sheets.form_filling import build_sheet, build_workbook
from tests.pages.samples import page
from tests.pages.samples_voice import as_worker

# After the title, each text is a row of cells separated by blanks, where _ is an empty cell; the * is part of its
# heading. `free` is the number of empty rows below, by default 4, and `lists` gives column C a drop-down.
LIST = build_sheet("老年人名册", "序号 姓名 性别 身份证号 家庭住址 *银行账号", lists={"C": "1-男,2-女"})
COUNTS = build_sheet("人口统计表", "指标 人数 其中：女", "老年人 _ _", "沿街商铺 _ _", free=0)


def find_viewer(username: str, sign_in: Callable[[Client], object]) -> Viewer:
    sign_in(Client())  # creates the login if it is not there yet
    login = Login.objects.get(username=username)
    return get_viewer_by_ref(f"login:{login.uuid}", today=to_local_date(timezone.now()))


def _get_or_start_fill(workbook: bytes, title: str, path: str, by: Viewer) -> Fill:
    existing_fill = Fill.objects.filter(title=title, made_by=by.ref, place_path=path).order_by("pk").first()
    if existing_fill is not None:
        return existing_fill

    upload = uploads.Upload(f"{title}.xlsx", workbook)
    return uploads.start_form_fill(upload=upload, place=Place.objects.get(path=path), by=by, now=timezone.now())


def _get_or_start_workers_fill(workbook: bytes, title: str) -> Fill:
    worker = find_viewer("gh-worker", as_worker)
    return _get_or_start_fill(workbook, title, "BG/GH/", worker)


def name_fill(workbook: bytes, title: str) -> Callable[[], dict[str, Any]]:
    return lambda: {"uuid": _get_or_start_workers_fill(workbook, title).uuid}


def name_second_sheet() -> dict[str, Any]:
    fill = _get_or_start_workers_fill(build_workbook(), "独居老人名单")
    return {"uuid": fill.uuid, "number": 2}


def name_resident() -> dict[str, Any]:
    return {"uuid": Person.objects.filter(place_path__startswith="BG/GH/").earliest("pk").uuid}


for query in ("", "?do=upload"):
    page("sheets:forms", query=query, sign_in=as_worker, desk=True)
page("sheets:fills", sign_in=as_worker, desk=True)
for query in ("", "?do=who", "?do=layout", "?do=areas", "?do=download"):
    page("sheets:fill", name_fill(LIST, "老年人名册"), query=query, sign_in=as_worker, desk=True)
for query in ("", "?edit=row:老年人"):
    page("sheets:fill", name_fill(COUNTS, "人口统计表"), query=query, sign_in=as_worker, desk=True)
page("sheets:other_sheet", name_second_sheet, sign_in=as_worker, desk=True)
page("sheets:for_person", name_resident, sign_in=as_worker, desk=True)
