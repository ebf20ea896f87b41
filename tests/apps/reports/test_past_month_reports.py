"""A month's report says the same whenever it is read: later events do not change it.

`later(days=n)` is noon on day n, counted from 2 March 2026. `create_matter` opens a matter on day 0 and asks a unit to
answer within days, so one that nobody deals with is late by the end of March.
"""

from __future__ import annotations

import csv
import io
import re
from datetime import date, datetime
from typing import Any, NamedTuple

import pytest
from django.core.cache import cache
from django.test import Client

from mulin.apps.voice.actions import categories, evaluations, intake, linking, matter_merging, unit_actions
from mulin.apps.voice.actions.deadlines import escalate_overdue_matters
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


class MarchReport(NamedTuple):
    figures: list[dict[str, str]]
    rates: dict[str, Any]
    late_section: str


def read_march_report(world: World) -> MarchReport:
    cache.clear()
    office = signed_in("office-1", "office", world.street)
    figures = office.get("/office/month/2026-03/month.csv").content.decode("utf-8-sig")
    rates = office.get("/office/month/2026-03/month.json").json()["rates"]
    page = office.get("/office/month/2026-03/").content.decode()

    after_late_heading = page.split("逾期事项</h2>")[1]
    late_section, _end_tag, _rest = after_late_heading.partition("</ul>")
    return MarchReport(list(csv.DictReader(io.StringIO(figures))), rates, late_section)


def test_what_is_judged_merged_or_moved_later_changes_no_figure(world: World, clock: dict[str, datetime]) -> None:
    solved_matter = create_matter(world, "灯不亮", Speaker(person=world.wang))
    deliver_and_evaluate(world, solved_matter, solved_matter, solved=True)
    late_matter = create_matter(world, "井盖松了", intake.ANONYMOUS)
    unit_actions.make_commitment(
        number=late_matter, what="换井盖", due=date(2026, 3, 20), by=world.unit, now=later(days=1)
    )
    unanswered_matter = create_matter(world, "漏水", intake.ANONYMOUS)
    duplicate_matter = create_matter(world, "还漏水", intake.ANONYMOUS)
    noise_matter = create_matter(world, "吵", intake.ANONYMOUS)
    waiting_slip = intake.record_voice(
        by=world.worker, now=later(days=2), words="也漏", channel="counter", place=world.door
    )
    escalate_overdue_matters(now=clock["now"])  # the timed work, which notices what is overdue

    report_before = read_march_report(world)
    late_figures = {row["what"]: row["n"] for row in report_before.figures if row["section"] == "late"}
    assert late_figures == {"late": "4"}  # all but `solved_matter`: one broken promise, and three never answered

    # In April every matter and voice of March is touched.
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
    assert Matter.objects.get(thread__number=solved_matter).round == 2

    clock["now"] = later(days=70)
    assert read_march_report(world) == report_before

    # Each figure of the rates still leads to as many rows as it shows.
    page = signed_in("office-1", "office", world.street).get("/office/month/2026-03/").content.decode()
    links = re.findall(r'href="(/rates/rows/[^"]+)">\D*(\d+)', page)
    assert len(links) == 9  # three rates, each with three counts: good, all, and unanswered or unjudged
    for link, count in links:
        rows_page = Client().get(link.replace("&amp;", "&")).content.decode()
        assert rows_page.count('<th scope="row">') == int(count), link
