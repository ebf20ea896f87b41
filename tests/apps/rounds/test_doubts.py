"""Words that may touch a forbidden topic are saved, and a second person decides on them."""

from __future__ import annotations

import pytest
from django.utils import timezone

from mulin.apps.rounds.actions.corrections import set_answer
from mulin.apps.rounds.actions.doubts import flag_doubtful_wording, settle_doubts
from mulin.apps.rounds.models import Answer, Doubt, Round
from mulin.apps.rounds.rules.questions import RoundQuestion, dump_questions
from mulin.core.access.viewers import build_login_viewer
from mulin.core.records.tasks import list_open_tasks
from mulin.core.refusals import Refusal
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
