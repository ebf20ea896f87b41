"""The staff menu: who sees which entry, which one is current, and its numbers."""

from __future__ import annotations

from typing import Any

import lxml.html
import pytest
from django.test import Client

from mulin.core.gate import Grant, Viewer
from mulin.core.records import tasks
from mulin.core.web import menu
from mulin.portal.navigation import build_staff_menu, reverse_url_or_empty
from tests import world
from tests.browsers import signed_in


def build_viewer(*verbs: str) -> Viewer:
    return Viewer(ref="login:1", grants=tuple(Grant(verb, "BG/GH/") for verb in verbs))


def list_menu_titles(viewer: Viewer) -> dict[str, list[str]]:
    sections = build_staff_menu(viewer, "").sections
    return {str(section.title): [str(item.entry.title) for item in section.items] for section in sections}


def test_every_entry_has_its_page() -> None:
    for entry in menu.list_menu_entries():
        assert reverse_url_or_empty(entry.url_name), entry.url_name


def test_menu_shows_only_permitted_entries_and_no_empty_group() -> None:
    assert list_menu_titles(Viewer()) == {}
    assert list_menu_titles(build_viewer("care.work", "hours.keep", "rules.set")) == {
        "工作台": ["待办", "登记表"],  # any permission, care.work
        "关爱帮扶": ["结对帮扶", "爱心储蓄卡", "强制报告"],  # care.work, hours.keep, care.work
        "设置": ["规则设置"],  # rules.set
    }


@pytest.mark.parametrize(
    ("path", "current", "open_groups"),
    [
        ("/desk/", ["待办"], ["工作台", "诉求办理"]),  # the to-do page
        ("/desk/matter/GH-1/", ["事项"], ["工作台", "诉求办理"]),
        ("/desk/voice/GH-1/", ["诉求受理"], ["工作台", "诉求办理"]),
        ("/desk/unit-link/x/", ["单位与组织"], ["工作台", "居民与网格"]),
        ("/desk/care/confirm/", ["走访核实"], ["工作台", "关爱帮扶"]),
        ("/desk/menu/", [], ["工作台"]),  # the page of the full menu belongs to no entry
    ],
)
def test_a_page_belongs_to_one_entry_whose_group_is_open(path: str, current: list[str], open_groups: list[str]) -> None:
    """The first group, 工作台, is always open, and so is the group of the current entry.

    The to-do page 待办, which is in the first group, is the exception: it also opens the group 诉求办理 (requests).
    """
    viewer = build_viewer("voice.read", "voice.record", "people.read", "care.work", "care.confirm")
    sections = build_staff_menu(viewer, path).sections
    items = [item for section in sections for item in section.items]

    assert [str(item.entry.title) for item in items if item.is_current] == current
    assert [str(section.title) for section in sections if section.open] == open_groups


@pytest.mark.django_db
@pytest.mark.parametrize("role", ["worker", "secretary", "office", "steward"])
def test_every_entry_opens_and_a_phone_reaches_it_without_a_script(role: str) -> None:
    client = signed_in("office-1", role, world.build_world().street)
    page = lxml.html.fromstring(client.get("/desk/menu/").text)
    sidebar = page.xpath("//details[@class='group']//a/@href")

    assert len(sidebar) >= 3
    assert page.xpath("//*[contains(@class, 'directory')]//a/@href") == sidebar
    assert page.xpath("//nav[@class='bar']/a/@href")[-1] == "/desk/menu/"
    assert page.xpath("//main//form/@action") == ["/in/out/"]
    for href in sidebar:
        assert client.get(href, follow=True).status_code == 200, href


@pytest.mark.django_db
def test_task_counts_are_computed_only_by_their_own_request(monkeypatch: pytest.MonkeyPatch) -> None:
    calls: list[str] = []
    kind = next(kind for kind in tasks.list_task_types() if kind.name == "care.alone")

    def fake_list_open_tasks(viewer: Viewer, **options: Any) -> list[tasks.Task]:
        calls.append(viewer.ref)
        return [tasks.Task(kind, "", "1", options["now"].date())]

    monkeypatch.setattr(tasks, "list_open_tasks", fake_list_open_tasks)
    client = signed_in("gh-worker", "worker", world.build_world().gh)

    assert 'data-counts="/desk/menu/counts/"' in client.get("/desk/menu/").text
    assert calls == []

    counts = client.get("/desk/menu/counts/").json()
    assert counts == {"desk": 1}


@pytest.mark.django_db
@pytest.mark.parametrize(("mode", "linked"), [("demo", True), ("test", False)])
def test_only_the_demo_links_back_to_its_start(client: Client, settings: Any, mode: str, *, linked: bool) -> None:
    settings.MULIN_MODE = mode
    page = client.get("/gallery/?density=desk").text

    has_link = 'href="/demo/"' in page
    assert has_link == linked
