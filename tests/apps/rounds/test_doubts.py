"""Words that may touch a forbidden topic are saved, and a second person decides on them."""

from __future__ import annotations

import pytest
from django.utils import timezone

from mulin.apps.rounds.actions.doubts import flag_doubtful_wording, settle_doubts
from mulin.apps.rounds.actions.imports import update_table
from mulin.apps.rounds.actions.matching import match_rows
from mulin.apps.rounds.actions.rounds import RoundTerms, create_rounds
from mulin.apps.rounds.actions.row_editing import add_row
from mulin.apps.rounds.models import Answer, Doubt, Round
from mulin.apps.rounds.queries.import_plan import RowChange
from mulin.apps.rounds.queries.targets import Target, TargetList
from mulin.apps.rounds.rules.questions import RoundQuestion, dump_questions
from mulin.core.access.viewers import build_login_viewer
from mulin.core.records.tasks import list_open_tasks
from mulin.core.refusals import Refusal
from tests.apps.rounds.running_tables import act_now, set_answer
from tests.new_street import NOW, NewStreet, street

__all__ = ["street"]
REMARK = RoundQuestion("remark", "text", "备注")


def create_table(title: str) -> Round:
    columns = dump_questions([REMARK])
    return Round.objects.create(kind="table", title=title, place_path="BG/GH/", made_at=NOW, stored_questions=columns)


@pytest.mark.both_databases
def test_a_colleague_passes_or_deletes_doubtful_words(street: NewStreet) -> None:
    table = create_table("两癌筛查")
    worker = build_login_viewer(street.logins["worker"], today=NOW.date())
    colleague = build_login_viewer(street.logins["colleague"], today=NOW.date())
    now = timezone.now()
    for name, words in (("贺敏", "改在晚上访问"), ("钱美芳", "去年中风"), ("程嘉敏", "已参加大病保险")):
        stop = table.stops.create(person=street.people[name])
        set_answer(stop=stop, question=REMARK, value=words, by=worker, now=now)
    innocent, diagnosis = Doubt.objects.order_by("pk")

    assert list_open_tasks(worker, now=now, only="rounds.doubt") == []
    with pytest.raises(Refusal, match="另一位同事"):
        settle_doubts(round_=table, passed=[diagnosis.uuid], refused=[], by=worker, now=now)

    (task,) = list_open_tasks(colleague, now=now, only="rounds.doubt")
    verdicts = {f"verdict-{innocent.uuid.hex}": "keep", f"verdict-{diagnosis.uuid.hex}": "delete"}
    street.open(task.url, "colleague").submit(**verdicts)

    assert set(Answer.objects.values_list("value", flat=True)) == {"改在晚上访问", "已参加大病保险"}
    assert list_open_tasks(colleague, now=now, only="rounds.doubt") == []


@pytest.mark.django_db
def test_a_wording_is_reviewed_once_and_only_while_the_table_has_it() -> None:
    table = create_table("陪同看病登记")
    flag_doubtful_wording(table, "login:author", NOW)
    flag_doubtful_wording(table, "login:editor", NOW)
    assert list(Doubt.objects.values_list("wording", "made_by")) == [("陪同看病登记", "login:author")]

    table.title = "陪同就医登记"
    flag_doubtful_wording(table, "login:editor", NOW)
    assert not Doubt.objects.exists()


@pytest.mark.both_databases
def test_words_beside_an_unmatched_name_are_reviewed_until_it_is_matched(street: NewStreet) -> None:
    names = ("周小妹（去年中风）", "吴大去年中风", "老贺 中风", "郑三")
    targets = TargetList("people", [Target("BG/GH/", typed_name=name) for name in names])
    terms = RoundTerms(title="春节慰问", purpose="发放", due_on=None)
    (table,) = create_rounds(kind="table", terms=terms, targets=targets, **act_now())
    imported = Target("BG/GH/", place_id=street.community.pk, typed_name="冯四", typed_door="9-101 中风")
    update_table(round_=table, questions=[REMARK], rows=[RowChange(imported, [])], **act_now())
    remarks = add_row(round_=table, target=Target("BG/GH/", typed_name="陈中风"), answers={}, **act_now())
    assert remarks == ["所填内容可能涉及不得登记的信息，将由另一位同事复核。"]

    resident = Target("BG/GH/", person_id=street.people["贺敏"].pk)
    match_rows(round_=table, targets={table.stops.get(typed_name="老贺 中风"): resident}, **act_now())

    page = street.open(f"/desk/rounds/{table.uuid}/?do=review", "colleague")
    assert "删减为“周小妹”" in page.text
    fields = [f"verdict-{doubt.uuid.hex}" for doubt in Doubt.objects.order_by("pk")]
    verdicts = dict(zip(fields, ("delete", "delete", "delete", "keep"), strict=True))
    assert "删减为“吴大去年”" in page.text
    page.submit(**verdicts, **{page.find_field("删减后的姓名"): "吴大"})

    lines = table.stops.filter(person=None).order_by("pk").values_list("typed_name", "typed_door")
    assert list(lines) == [("周小妹", ""), ("吴大", ""), ("郑三", ""), ("冯四", "9-101"), ("陈中风", "")]
    assert not Doubt.objects.filter(passed_by="").exists()
