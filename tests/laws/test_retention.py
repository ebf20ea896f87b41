"""How long archives and logs are kept, and who is asked when archives are due.

A `Rule` begins with its name, the figure as shown, its source and a function that tries a case. `check` asserts that
the function returns false for the `refused` case and then true for the `accepted` one. `check_shown` asserts that a
page has the figure and the source.

`WORDS` is the retention category "voice.words", a resident's own words in a complaint (a voice). They are kept for 30
years. `create_answered_voice` records and closes a complaint at NOON, on 2 March 2026, and `DUE` is 30 years and a day
after that.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta
from functools import partial

import pytest

from mulin.core import gate
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.meetings.models import Listed
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.records import archive_disposal, retention
from mulin.core.refusals import Refusal
from tests.apps.governance.meeting_setup import Sitting
from tests.browsers import signed_in
from tests.core.meetings.council_setup import call_council
from tests.core.records.test_archive_disposal import (
    DUE,
    WORDS,
    create_answered_voice,
    read_sealed_texts,
    run_nightly_disposal,
)
from tests.laws.rule import Rule
from tests.laws.test_petitions import Complaint
from tests.open_tasks import list_tasks_starting_with
from tests.world import NOON, build_world

pytestmark = pytest.mark.django_db


def may_set(name: str, days: int) -> bool:
    """Try to set a category's retention period; return whether it was accepted and stored."""
    steward = Viewer(ref="login:steward", grants=(gate.Grant("system.run"),))
    try:
        retention.create_retention_rule(
            kept=retention.find_retention_category(name),
            days=days,
            starts_on=to_local_date(NOON),
            source="区档案局",
            by=steward,
            now=NOON,
        )
    except Refusal:
        return False

    return True


def is_due(day: date) -> bool:
    """Return whether the complaint's words are due for disposal at the start of that day."""
    return bool(retention.list_expired_rows(WORDS, now=start_of_day(day)))


RULES = [
    Rule(
        "a complaint with a result",
        "30 年",
        "《村级档案管理办法》附表",
        is_due,
        accepted=date(2056, 3, 3),  # due
        refused=date(2056, 3, 2),  # not yet due: the 30 years end at noon
    ),
    Rule(
        "the least for any complaint",
        "10 年",
        "《村级档案管理办法》附表",
        partial(may_set, "voice.words"),
        accepted=3653,  # days: ten years, three of which may have a leap day
        refused=3652,
    ),
    Rule(
        "network logs", "六个月", "《网络安全法》第 23 条", partial(may_set, "access.looks"), accepted=184, refused=183
    ),
]


def list_archive_tasks(viewer: Viewer) -> list[tuple[str, str]]:
    return [
        (task.kind.name, task.text)
        for task in list_tasks_starting_with("records.", viewer, now=DUE)
        if "/archives/" in task.url
    ]


@pytest.mark.parametrize("rule", RULES, ids=str)
def test_rule_holds_and_is_shown(rule: Rule) -> None:
    world = build_world()
    create_answered_voice(world, "灯坏了")
    rule.check_shown(signed_in("office-1", "steward", world.street).get("/desk/retention/").text)
    rule.check()


def test_due_archives_ask_for_a_list_and_then_for_a_second_person() -> None:
    world = build_world()
    colleague = replace(world.clerk, ref="login:other")
    create_answered_voice(world, "灯坏了")
    archive_disposal.record_archives_due_for_disposal(now=NOON)

    assert not list_archive_tasks(world.clerk)

    archive_disposal.record_archives_due_for_disposal(now=DUE)
    assert list_archive_tasks(world.clerk) == [("records.appraise", str(WORDS.title))]

    disposal_list = archive_disposal.create_disposal_list(kept=WORDS, reason="看过", by=world.clerk, now=DUE)
    archive_disposal.record_archives_due_for_disposal(now=DUE)
    assert list_archive_tasks(world.clerk) == []
    assert list_archive_tasks(colleague) == [("records.approve", str(WORDS.title))]

    archive_disposal.decide_disposal_list(row=disposal_list, agreed=True, by=colleague, now=DUE)
    assert not list_archive_tasks(colleague)


def test_lengthening_the_period_keeps_records_listed_for_disposal() -> None:
    world = build_world()
    create_answered_voice(world, "灯坏了")
    disposal_list = archive_disposal.create_disposal_list(kept=WORDS, reason="看过", by=world.clerk, now=DUE)
    archive_disposal.decide_disposal_list(
        row=disposal_list, agreed=True, by=replace(world.clerk, ref="login:other"), now=DUE
    )

    was_lengthened = may_set("voice.words", retention.FOREVER)
    assert was_lengthened

    run_nightly_disposal()
    assert "灯坏了" in read_sealed_texts()


def test_a_local_period_is_shown_with_its_own_source() -> None:
    was_set = may_set("care.pairs", days=200)
    assert was_set

    page = signed_in("office-1", "office", build_world().street).get("/desk/archives/").text
    assert "200 天" in page
    assert "区档案局（本地设定，2026-03-02 起）" in page


def test_people_on_the_roll_of_a_meeting_are_not_erased_even_if_they_did_not_attend() -> None:
    call_council(members=5)  # puts five people on a meeting's roll (`Listed`); nobody signs in
    entitled = Person.objects.filter(pk__in=Listed.objects.values("person"))

    # The nightly retention job erases only people who are left after this filter.
    erasable = personal_data.exclude_people_with_open_items(entitled)

    assert entitled.exists()
    assert not erasable.exists()


def test_a_shorter_period_does_not_reach_a_formal_complaint_or_a_villages_records() -> None:
    world = build_world()
    names_category = retention.find_retention_category("meetings.names")
    ordinary_number = create_answered_voice(world, "灯坏了")
    in_eleven_years = NOON + timedelta(days=4000)
    # A formal complaint is referred to the office at once, at NOON, and its retention period runs from then.
    Complaint(world)
    # A meeting in the same community (`world.gh`), also at NOON, has one name on its roll.
    Sitting(world.gh, procedure="council", capacity="member", listed=1, start=NOON)

    were_words_shortened = may_set("voice.words", days=3653)
    were_names_shortened = may_set("meetings.names", days=1)

    assert were_words_shortened
    assert were_names_shortened

    # The shorter periods apply to the ordinary complaint and to the name. The formal complaint keeps its 30 years.
    expired_voices = retention.list_expired_rows(WORDS, now=in_eleven_years)
    assert [voice.thread.number for voice in expired_voices] == [ordinary_number]
    assert retention.list_expired_rows(names_category, now=in_eleven_years)

    # In a village the shorter periods apply to nothing, and both complaints expire only after the full 30 years.
    Place.objects.filter(pk=world.gh.pk).update(kind="village")
    assert not retention.list_expired_rows(WORDS, now=in_eleven_years)
    assert not retention.list_expired_rows(names_category, now=in_eleven_years)
    assert len(retention.list_expired_rows(WORDS, now=DUE)) == 2


def test_the_page_of_an_archive_cites_its_law_and_announces_no_deletion() -> None:
    fields = {"days": 1, "starts_on": "2099-01-01", "source": "区里", "try": "1"}
    steward = signed_in("office-1", "steward", build_world().street)

    page = steward.post("/desk/retention/meetings.names/", fields).text

    assert "法定要求：《档案法》" in page
    assert "到期待鉴定" in page
    assert "今晚将删除" not in page
