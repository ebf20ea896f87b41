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
from tests.apps.reports.briefs import ASKING, build_deputy, create_matter, create_published_brief
from tests.world import World, later

pytestmark = pytest.mark.django_db
CHANGED_MESSAGE = "公布后被修改：标题、主送单位、建议内容、数据或依据与台账的校验值不一致"


def list_findings() -> list[tuple[str, str]]:
    return [(finding.where, finding.what) for finding in checks.run_integrity_checks()]


@pytest.fixture
def published_brief(world: World) -> Brief:
    new_brief, _numbers = create_published_brief(world)
    assert not list_findings()
    return new_brief


@pytest.mark.parametrize("column", ["title", "asked", "ask", "place_path"])
def test_one_character_changed_is_found(published_brief: Brief, column: str) -> None:
    text = getattr(published_brief, column)
    Brief.objects.filter(pk=published_brief.pk).update(**{column: text[:-1] + "改"})
    assert list_findings() == [(published_brief.thread.number, CHANGED_MESSAGE)]


def test_one_digit_of_a_figure_is_found(published_brief: Brief) -> None:
    assert '"matters":2' in published_brief.figures
    tampered_figures = published_brief.figures.replace('"matters":2', '"matters":3')

    Brief.objects.filter(pk=published_brief.pk).update(figures=tampered_figures)

    assert list_findings() == [(published_brief.thread.number, CHANGED_MESSAGE)]


def test_a_cited_entry_that_is_not_there_or_another_is_named(published_brief: Brief) -> None:
    figures = json.loads(published_brief.figures)
    first_citation, second_citation = figures["cited"]
    number, seq, entry_hash = first_citation
    _other_number, other_seq, _other_hash = second_citation
    tampered_citations: list[tuple[list[object], str]] = [
        ([number, 9999, entry_hash], f"引用的台账第 9999 条（{number}）已丢失"),
        ([number, other_seq, entry_hash], f"引用的台账第 {other_seq} 条（{number}）与公布时不一致"),
        ([number, seq, "0" * 64], f"引用的台账第 {seq} 条（{number}）与公布时不一致"),
    ]
    for citation, message in tampered_citations:
        tampered_figures = canon.to_canonical_json({**figures, "cited": [citation, second_citation]})
        Brief.objects.filter(pk=published_brief.pk).update(figures=tampered_figures)
        assert (published_brief.thread.number, message) in list_findings()

    # The true citation is the matter's last entry before the brief was published.
    entry = Entry.objects.get(seq=seq)
    last_brief_seq = published_brief.thread.entries.last().seq

    assert (entry.thread.number, entry.hash) == (number, entry_hash)
    assert entry == Entry.objects.filter(thread__number=number, seq__lte=last_brief_seq).last()


def test_another_matter_as_evidence_is_found(world: World, published_brief: Brief) -> None:
    third_matter = create_matter(world, "灯", Speaker(person=world.li))
    published_brief.matters.add(Matter.objects.get(thread__number=third_matter))
    assert list_findings() == [(published_brief.thread.number, "依据事项与公布时不一致")]


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ({"head": "f" * 64}, "台账中找不到公布时记录的校验值"),
        ({"state": "draft"}, "台账显示已公布，但建议仍为草稿"),
        ({"figures": "["}, "无法读取公布时记录的数据"),
        ({"state": "answered", "answer": "好"}, "答复与台账不一致"),
    ],
)
def test_head_state_and_figures_belong_together(published_brief: Brief, change: dict[str, str], message: str) -> None:
    Brief.objects.filter(pk=published_brief.pk).update(**change)
    assert (published_brief.thread.number, message) in list_findings()


def test_one_character_of_an_answer_is_found(published_brief: Brief, world: World) -> None:
    number = published_brief.thread.number
    answered_at = later(days=9)
    brief.record_brief_answer(
        number=number, text="已列入明年", on=to_local_date(answered_at), by=build_deputy(world), now=answered_at
    )

    assert not list_findings()

    Brief.objects.filter(pk=published_brief.pk).update(answer="已列入后年")
    assert list_findings() == [(number, "答复与台账不一致")]


def test_a_brief_published_behind_the_registers_back_is_found(published_brief: Brief, world: World) -> None:
    draft = brief.create_brief(asking=ASKING, place=world.street, by=build_deputy(world), now=later(days=9))
    number = draft.thread.number
    Brief.objects.filter(thread__number=number).update(
        state="published", figures=published_brief.figures, head=published_brief.head
    )
    assert (number, "建议已公布，但台账中没有公布记录") in list_findings()
