"""A month's report says the same whenever it is read: later events do not change it."""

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
from tests.apps.reports.briefs import create_matter, deliver_and_evaluate
from tests.browsers import signed_in
from tests.world import World, later

pytestmark = pytest.mark.django_db


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> dict[str, datetime]:
    """The current time, which a test changes through the key `now`."""
    current_time = {"now": later(days=31)}
    monkeypatch.setattr("django.utils.timezone.now", lambda: current_time["now"])
    return current_time


def read_march_report(world: World) -> tuple[list[dict[str, str]], dict[str, Any], str]:
    cache.clear()
    office = signed_in("office-1", "office", world.street)
    figures = office.get("/office/month/2026-03/month.csv").content.decode("utf-8-sig")
    rates = office.get("/office/month/2026-03/month.json").json()["rates"]
    page = office.get("/office/month/2026-03/").content.decode()

    late_section = page.split("逾期事项</h2>")[1].split("</ul>")[0]
    return list(csv.DictReader(io.StringIO(figures))), rates, late_section


def test_what_is_judged_merged_or_moved_later_changes_no_figure(world: World, clock: dict[str, datetime]) -> None:
    solved_matter = create_matter(world, "灯不亮", Speaker(person=world.wang))
    deliver_and_evaluate(world, solved_matter, solved_matter, solved=True)
    late_matter = create_matter(world, "井盖松了", intake.ANONYMOUS)
    unit_actions.make_commitment(
        number=late_matter, what="换井盖", due=date(2026, 3, 20), by=world.unit, now=later(days=1)
    )
    unanswered_matter, duplicate_matter, noise_matter = (
        create_matter(world, words, intake.ANONYMOUS) for words in ("漏水", "还漏水", "吵")
    )
    waiting_slip = intake.record_voice(
        by=world.worker, now=later(days=2), words="也漏", channel="counter", place=world.door
    )

    report_before = read_march_report(world)
    assert {row["what"]: row["n"] for row in report_before[0] if row["section"] == "late"} == {"late": "4"}

    in_april = later(days=35)
    evaluations.reopen_closed_matter(
        voice=solved_matter, text="又坏了", by=Viewer(slips=frozenset({solved_matter})), now=in_april
    )
    matter_merging.merge_matters(
        number=duplicate_matter, into=unanswered_matter, by=world.worker, now=in_april, reason="同一处"
    )
    categories.recategorise_matter(
        number=noise_matter, category="noise", reason="是噪声", by=world.worker, now=in_april
    )
    linking.link_voice_to_matter(
        voice=waiting_slip.voice.thread.number, matter=unanswered_matter, by=world.worker, now=in_april
    )
    unit_actions.explain_why_matter_unsolvable(
        number=unanswered_matter, text="等大修", ground="维修计划", by=world.unit, now=in_april
    )
    unit_actions.propose_commitment_date(
        number=late_matter, due=date(2026, 5, 1), text="没货", by=world.unit, now=in_april
    )
    intake.record_voice(
        by=world.worker, now=in_april, heard_at=later(days=3), words="纸条", channel="paper", place=world.door
    )
    assert Matter.objects.get(thread__number=solved_matter).round == 2

    clock["now"] = later(days=70)
    assert read_march_report(world) == report_before

    page = signed_in("office-1", "office", world.street).get("/office/month/2026-03/").content.decode()
    links = re.findall(r'href="(/rates/rows/[^"]+)">\D*(\d+)', page)
    assert len(links) == 9
    for link, count in links:
        assert Client().get(link.replace("&amp;", "&")).content.decode().count('<th scope="row">') == int(count), link
