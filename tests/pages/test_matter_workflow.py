"""The whole way in a real browser: an old neighbour's words, the unit's promise and photo, "not solved", reopened.

`windows(server, "m")` gives the browser window for the standard text size, "m". It is the same window each time, with
only the given cookies, so the test asks for it again whenever another person takes over.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone
from playwright.sync_api import Page, expect
from pytest_django.live_server_helper import LiveServer

from mulin.apps.voice.models import Matter
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.places.models import Place
from mulin.core.records import checks
from tests.browsers import signed_in
from tests.pages.report_form import pick_place
from tests.world import build_jpeg

Window = Callable[..., Page]
WHY = "补得不平，还是绊脚"


def read_number_and_secret(slip_page: Page) -> tuple[str, str]:
    """Return the slip's number, such as GH-2026-000001-3, and its secret, such as 7K2M-9QXA."""
    slip_text = slip_page.locator("main").inner_text()
    number_match = re.search(r"GH-\d{4}-\d{6}-\d", slip_text)
    assert number_match is not None

    text_without_number = slip_text.replace(number_match.group(), "")
    secret_match = re.search(r"\b[0-9A-Z]{4}-[0-9A-Z]{4}\b(?!-)", text_without_number)
    assert secret_match is not None
    return number_match.group(), secret_match.group()


def read_cookies(client: Client) -> dict[str, str]:
    return {name: morsel.value for name, morsel in client.cookies.items()}


def open_next_step(page: Page, step: str) -> None:
    """Open the page of the next step by the record's one filled button."""
    filled = page.locator("main .button--primary")
    expect(filled).to_have_text(step)
    filled.click()
    page.wait_for_url("**/?do=*")


def open_other_step(page: Page, step: str) -> None:
    """Open the page of a step that is offered below the unit's form for finishing."""
    page.locator("main form").get_by_role("link", name=step, exact=True).click()
    page.wait_for_url("**/?do=*")


def submit_action_form(page: Page, button: str) -> None:
    """Send an action's form and wait for the record."""
    with page.expect_navigation():
        page.get_by_role("button", name=button, exact=True).click()
    page.wait_for_url(re.compile(r"/matter/[^/]+/$"))


@pytest.mark.browser
@pytest.mark.parametrize("script", [True, pytest.param(False, marks=pytest.mark.soak)])
def test_matter_judged_unsolved_after_delivery_is_reopened(
    server: LiveServer, windows: Window, *, script: bool
) -> None:
    community = Place.objects.get(code="GH")
    due = (to_local_date(timezone.now()) + timedelta(days=2)).isoformat()

    def open_desk_window(username: str, role: str | None) -> Page:
        cookies = read_cookies(signed_in(username, role, community))
        return windows(server, "m", script=script, cookies=cookies, width=1280)

    # A resident reports a broken step, with three photos.
    resident = windows(server, "m", script=script)
    resident.goto(f"{server.url}/say/")
    resident.get_by_label("您住在哪个社区").select_option(label=community.name)
    resident.get_by_label("什么事").fill("门口的台阶缺了一块，雨天滑。")
    pick_place(resident, "别处", words="3 幢门口")

    large = {"name": "large.jpg", "mimeType": "image/jpeg", "buffer": build_jpeg(size=(4000, 3000))}
    small = {"name": "small.jpg", "mimeType": "image/jpeg", "buffer": build_jpeg()}
    resident.get_by_label("照片").set_input_files([large, small, small])
    resident.get_by_role("button", name="发给社区").click()
    resident.wait_for_url("**/said/**")
    matter_number, secret = read_number_and_secret(resident)

    # A worker accepts the report and assigns it to the property company.
    worker = open_desk_window("gh-worker", role="worker")
    worker.goto(f"{server.url}/desk/voice/{matter_number}/")
    open_next_step(worker, "受理")
    worker.get_by_label("标题").fill("大门台阶缺一块")
    worker.get_by_label("照片一并发给单位").check()
    worker.get_by_text("添加公开说明").click()
    worker.get_by_label(re.compile("^说明")).fill("雨天容易滑倒，要补平。")
    worker.get_by_label("类别").select_option("shared")
    worker.get_by_label("承办单位").select_option(label="桂花新村物业")
    submit_action_form(worker, "受理")
    assert worker.url.endswith(f"/desk/matter/{matter_number}/")

    # The unit sees the resident's words, the place and the photos. It promises and finishes.
    staff = Login.objects.get(username="unit-gh-property")
    unit = open_desk_window(staff.username, role=None)
    unit.goto(f"{server.url}/unit/matter/{matter_number}/")
    assert "门口的台阶缺了一块，雨天滑。" in unit.locator("main").inner_text()
    assert "3 幢门口" in unit.locator("main").inner_text()
    assert unit.locator(".timeline img").count() == 3

    open_other_step(unit, "签收")
    submit_action_form(unit, "签收")
    open_other_step(unit, "承诺时限")
    unit.get_by_label("承诺内容").fill("补好台阶")
    unit.get_by_label("承诺办结日期").fill(due)
    submit_action_form(unit, "承诺时限")

    unit.get_by_label("办理结果").fill("台阶补平了")
    unit.get_by_label("照片或单据").set_input_files(
        {"name": "after.jpg", "mimeType": "image/jpeg", "buffer": build_jpeg(size=(400, 300))}
    )
    submit_action_form(unit, "办结")

    # The resident says that it is not solved, and why.
    resident = windows(server, "m", script=script)
    resident.goto(f"{server.url}/slip/?number={matter_number}")
    resident.get_by_label("密码").fill(secret.lower())
    resident.get_by_role("button", name="查询").click()
    resident.wait_for_url(f"**/slip/{matter_number}/")

    resident.get_by_role("link", name="没解决").click()
    resident.get_by_label("还差什么").fill(WHY)
    resident.get_by_role("button", name="没解决，告诉社区").click()
    resident.get_by_role("link", name="您满意吗").click()
    resident.locator("input[name=heard][value=yes]").check()
    resident.locator("input[name=satisfied][value='2']").check()
    resident.get_by_role("button", name="发送补充").click()
    resident.wait_for_load_state()

    resident.goto(f"{server.url}/t/{matter_number}/")
    assert "未解决，重新办理" in resident.locator("main").inner_text()
    assert resident.locator("main img").count() == 1  # the unit's photo; the resident's three are not public

    # The unit reads the reason and replies.
    unit = open_desk_window(staff.username, role=None)
    unit.goto(f"{server.url}/unit/matter/{matter_number}/")
    news, reason, *_others = unit.locator("main section").all_inner_texts()
    assert news.startswith("先不用去")
    assert reason.count(WHY) == 1

    unit.locator("summary", has_text="更多操作").click()
    unit.get_by_role("link", name="答复反映人").first.click()
    unit.get_by_label("答复内容").fill("明天再补一次")
    submit_action_form(unit, "答复反映人")
    matter = Matter.objects.get(thread__number=matter_number)
    # It is open for a second round, one level up, at the community.
    assert (matter.level, matter.round, matter.phase) == (1, 2, "open")

    # The resident reads the reply.
    resident_client = Client()
    resident_client.post("/slip/", {"number": matter_number, "secret": secret})
    resident = windows(server, "m", script=script, cookies=read_cookies(resident_client))
    resident.goto(f"{server.url}/slip/{matter_number}/")
    assert "明天再补一次" in resident.locator(".track li").first.inner_text()
    assert list(checks.run_integrity_checks()) == []
