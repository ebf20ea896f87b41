"""Steps shared by the stories about who checks whom."""

from __future__ import annotations

from typing import Any
from urllib.parse import urlencode

from django.utils import timezone

from mulin.apps.timebank.models import Help
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.records.tasks import list_open_tasks
from tests.browsing import Page
from tests.mission.installation import (
    ADMIN,
    WORKER,
    Installation,
)

SUPERVISOR = "马凤仙"
COLUMNS = ("helper", "day", "began", "hours", "recipient")


def open_only_task(site: Installation, user: str, type_name: str) -> Page:
    viewer = build_login_viewer(Login.objects.get(username=user), today=timezone.localdate())
    (task,) = list_open_tasks(viewer, now=timezone.now(), only=type_name)
    return site.open(task.url, user)


def appoint_supervisor(site: Installation) -> None:
    form = site.open("/desk/setup/staff/", ADMIN)
    form.press("检查", lines=f"{SUPERVISOR} 居务监督员").press("保存")
    account = site.open("/desk/logins/", ADMIN).follow(SUPERVISOR)
    account.follow("关联居民档案").submit(resident=SUPERVISOR)


def hand_over(record: Page, taker: str) -> Page:
    form = record.open("?do=hand_over")
    return form.submit(**form.choose(taker))


def type_rows(*lines: str) -> dict[str, Any]:
    return {
        f"{code}-{number}": text
        for number, line in enumerate(lines, 1)
        for code, text in zip(COLUMNS, line.split(","), strict=False)
    }


def open_sheet(site: Installation, user: str = WORKER) -> Page:
    return site.open("/desk/hours/", user).follow("录入时长表")


def act_on_all_rows(listing: Page, action: str, **typed: Any) -> Page:
    ticks = [(box.name, box.get("value")) for box in listing.main.xpath('.//tbody//input[@type="checkbox"]')]
    return listing.open("?" + urlencode([("do", action), *ticks])).submit(**typed)


def list_credited_minutes() -> list[int]:
    return list(Help.objects.filter(state="credited").order_by("pk").values_list("minutes", flat=True))
