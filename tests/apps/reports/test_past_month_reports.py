"""The report about a month says the same whenever it is read: what came later is not known there yet."""

from __future__ import annotations

import csv
import io
import re
from datetime import date, datetime
from typing import Any

import pytest
from django.core.cache import cache
from django.test import Client

from mulin.apps.voice.actions import categories, evaluations, intake, linking, matter_merging, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Matter
from mulin.core.gate import Viewer
from tests.apps.reports.briefs import a_matter, delivered
from tests.browsers import signed_in
from tests.world import World, later

pytestmark = pytest.mark.django_db


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> dict[str, datetime]:
    """What time it is; the tests turn it."""
    at = {"now": later(days=31)}
    monkeypatch.setattr("django.utils.timezone.now", lambda: at["now"])
    return at


def read(world: World) -> tuple[list[dict[str, str]], dict[str, Any], str]:
    cache.clear()
    office = signed_in("office-1", "office", world.street)
    figures = office.get("/office/month/2026-03/month.csv").content.decode("utf-8-sig")
    rates = office.get("/office/month/2026-03/month.json").json()["rates"]
    page = office.get("/office/month/2026-03/").content.decode()
    return list(csv.DictReader(io.StringIO(figures))), rates, page.split("逾期事项</h2>")[1].split("</ul>")[0]


def test_what_is_judged_merged_or_moved_later_changes_no_figure(world: World, clock: dict[str, datetime]) -> None:
    solved = a_matter(world, "灯不亮", Speaker(person=world.wang))
    delivered(world, solved, solved, solved=True)
    late = a_matter(world, "井盖松了", intake.ANONYMOUS)
    unit_actions.make_commitment(number=late, what="换井盖", due=date(2026, 3, 20), by=world.unit, now=later(days=1))
    silent, joined, other = (a_matter(world, words, intake.ANONYMOUS) for words in ("漏水", "还漏水", "吵"))
    waiting = intake.record_voice(by=world.worker, now=later(days=2), words="也漏", channel="counter", place=world.door)
    before = read(world)
    assert {row["what"]: row["n"] for row in before[0] if row["section"] == "late"} == {"late": "4"}

    after = later(days=35)
    evaluations.reopen_closed_matter(voice=solved, text="又坏了", by=Viewer(slips=frozenset({solved})), now=after)
    matter_merging.merge_matters(number=joined, into=silent, by=world.worker, now=after, reason="同一处")
    categories.recategorise_matter(number=other, category="noise", reason="是噪声", by=world.worker, now=after)
    linking.link_voice_to_matter(voice=waiting.voice.thread.number, matter=silent, by=world.worker, now=after)
    unit_actions.explain_why_matter_unsolvable(
        number=silent, text="等大修", ground="维修计划", by=world.unit, now=after
    )
    unit_actions.propose_commitment_date(number=late, due=date(2026, 5, 1), text="没货", by=world.unit, now=after)
    intake.record_voice(
        by=world.worker, now=after, heard_at=later(days=3), words="纸条", channel="paper", place=world.door
    )
    assert Matter.objects.get(thread__number=solved).round == 2
    clock["now"] = later(days=70)
    assert read(world) == before
    page = signed_in("office-1", "office", world.street).get("/office/month/2026-03/").content.decode()
    links = re.findall(r'href="(/rates/rows/[^"]+)">\D*(\d+)', page)
    assert len(links) == 9
    for link, n in links:
        assert Client().get(link.replace("&amp;", "&")).content.decode().count('<th scope="row">') == int(n), link
