"""`mulin verify` reads every published brief again: one character changed anywhere is found and named."""

from __future__ import annotations

import json

import pytest

from mulin import canon
from mulin.apps.reports.actions import brief
from mulin.apps.reports.models import Brief
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Matter
from mulin.core.dates import to_local_date
from mulin.core.records import checks
from mulin.core.records.models import Entry
from tests.apps.reports.briefs import ASKING, a_matter, deputy, published
from tests.prebuilt import prebuilt
from tests.world import World, later

pytestmark = pytest.mark.django_db
DIFFERS = "公布后被修改：标题、主送单位、建议内容、数据或依据与台账的校验值不一致"


def found() -> list[tuple[str, str]]:
    return [(finding.where, finding.what) for finding in checks.run_integrity_checks()]


@pytest.fixture
@prebuilt
def one(world: World) -> Brief:
    new_brief, _numbers = published(world)
    assert not found()
    return new_brief


@pytest.mark.parametrize("column", ["title", "asked", "ask", "place_path"])
def test_one_character_changed_is_found(one: Brief, column: str) -> None:
    text = getattr(one, column)
    Brief.objects.filter(pk=one.pk).update(**{column: text[:-1] + "改"})
    assert found() == [(one.thread.number, DIFFERS)]


def test_one_digit_of_a_figure_is_found(one: Brief) -> None:
    assert '"matters":2' in one.figures
    Brief.objects.filter(pk=one.pk).update(figures=one.figures.replace('"matters":2', '"matters":3'))
    assert found() == [(one.thread.number, DIFFERS)]


def test_a_cited_entry_that_is_not_there_or_another_is_named(one: Brief) -> None:
    figures = json.loads(one.figures)
    first, second = figures["cited"]
    tampered_citations: list[tuple[list[object], str]] = [
        ([first[0], 9999, first[2]], f"引用的台账第 9999 条（{first[0]}）已丢失"),
        ([first[0], second[1], first[2]], f"引用的台账第 {second[1]} 条（{first[0]}）与公布时不一致"),
        ([first[0], first[1], "0" * 64], f"引用的台账第 {first[1]} 条（{first[0]}）与公布时不一致"),
    ]
    for citation, message in tampered_citations:
        Brief.objects.filter(pk=one.pk).update(
            figures=canon.to_canonical_json({**figures, "cited": [citation, second]})
        )
        assert (one.thread.number, message) in found()

    entry = Entry.objects.get(seq=first[1])

    assert (entry.thread.number, entry.hash) == (first[0], first[2])
    assert entry == Entry.objects.filter(thread__number=first[0], seq__lte=one.thread.entries.last().seq).last()


def test_another_matter_as_evidence_is_found(world: World, one: Brief) -> None:
    third_matter = a_matter(world, "灯", Speaker(person=world.li))
    one.matters.add(Matter.objects.get(thread__number=third_matter))
    assert found() == [(one.thread.number, "依据事项与公布时不一致")]


@pytest.mark.parametrize(
    ("change", "what"),
    [
        ({"head": "f" * 64}, "台账中找不到公布时记录的校验值"),
        ({"state": "draft"}, "台账显示已公布，但建议仍为草稿"),
        ({"figures": "["}, "无法读取公布时记录的数据"),
        ({"state": "answered", "answer": "好"}, "答复与台账不一致"),
    ],
)
def test_head_state_and_figures_belong_together(one: Brief, change: dict[str, str], what: str) -> None:
    Brief.objects.filter(pk=one.pk).update(**change)
    assert (one.thread.number, what) in found()


def test_one_character_of_an_answer_is_found(one: Brief, world: World) -> None:
    number = one.thread.number
    answered_at = later(days=9)
    brief.record_brief_answer(
        number=number, text="已列入明年", on=to_local_date(answered_at), by=deputy(world), now=answered_at
    )

    assert not found()

    Brief.objects.filter(pk=one.pk).update(answer="已列入后年")
    assert found() == [(number, "答复与台账不一致")]


def test_a_brief_published_behind_the_registers_back_is_found(one: Brief, world: World) -> None:
    number = brief.create_brief(asking=ASKING, place=world.street, by=deputy(world), now=later(days=9)).thread.number
    Brief.objects.filter(thread__number=number).update(state="published", figures=one.figures, head=one.head)
    assert (number, "建议已公布，但台账中没有公布记录") in found()
