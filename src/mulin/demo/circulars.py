"""What the office has sent to its communities in the demo's last days: a notice, a task, a blank form and a table."""

from __future__ import annotations

from datetime import datetime, timedelta

from mulin.core.circulars.actions import answers
from mulin.core.circulars.actions.sending import CircularTerms, send_circular
from mulin.core.circulars.kinds import get_circular_kind
from mulin.core.circulars.models import Answer, Circular
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.queries import list_communities
from mulin.demo.context import DemoContext
from mulin.demo.sheets import build_adaptation_survey

HOME = "GH"


def _send(
    kind: str, title: str, text: str, office: Viewer, at: datetime, *, days: int = 0, source: str = ""
) -> Circular:
    terms = CircularTerms(
        title=title, text=text, communities=list(list_communities()), due_on=to_local_date(at) + timedelta(days=days)
    )
    workload = get_circular_kind(kind).measure_workload(source, office, at) if source else None
    deliver = get_circular_kind(kind).prepare_delivery(source, office, at) if source else None
    return send_circular(kind=kind, terms=terms, workload=workload, deliver=deliver, by=office, now=at)


def _list_other_answers(circular: Circular, stage: DemoContext) -> list[tuple[Answer, Viewer]]:
    """Return the answer and the secretary of each community but the visitor's, whose rows are left to her."""
    other_answers = circular.answers.exclude(place__code=HOME).select_related("place").order_by("pk")
    return [(answer, stage.staff.viewers[f"{answer.place.code.lower()}-secretary"]) for answer in other_answers]


def _mark_most_as_read(circular: Circular, stage: DemoContext) -> None:
    for answer, secretary in _list_other_answers(circular, stage)[:-2]:
        answers.mark_answer_read(answer, secretary)


def _seed_task(stage: DemoContext, office: Viewer, now: datetime) -> None:
    text = "鼠药到街道仓库领，每个社区两箱。请投放在毒饵站里，并提醒养宠物的居民。"
    task = _send(Circular.Kind.TASK, "冬季灭鼠投药", text, office, now - timedelta(days=4), days=9)
    _mark_most_as_read(task, stage)

    answered_at = now - timedelta(days=1)
    replies = (answers.Reply(), answers.Reply(words="地下室另加了四处"), answers.Reply(is_nil=True), answers.Reply())
    for (answer, secretary), reply in zip(_list_other_answers(task, stage), replies, strict=False):
        answers.submit_answer(answer=answer, reply=reply, by=secretary, now=answered_at)
    if submitted := task.answers.filter(state=Answer.State.SUBMITTED).order_by("pk").last():
        answers.return_answer(answer=submitted, reason="垃圾房还没投，请补上再报", by=office, now=now)


def _seed_form(stage: DemoContext, office: Viewer, now: datetime) -> None:
    sent_at = now - timedelta(days=2)
    kind = Circular.Kind.FORM
    source = get_circular_kind(kind).hold_upload(
        "适老化改造需求摸底表.xlsx", build_adaptation_survey(), office, sent_at
    )
    text = "区民政局今年给街道 60 个名额。请摸一下老人家里是否需要装扶手、做防滑，不用交照片。"
    form = _send(kind, "适老化改造需求摸底", text, office, sent_at, days=14, source=source)
    _mark_most_as_read(form, stage)

    for answer, secretary in _list_other_answers(form, stage)[:1]:
        reply = answers.Reply(words="先报名单，走访后再补")
        answers.submit_answer(answer=answer, reply=reply, by=secretary, now=now)


def _seed_table(stage: DemoContext, office: Viewer, now: datetime) -> None:
    text = "请登记社区里存放的防寒物资，每种一行。没有的，点“无此情况”即可。"
    table = _send(Circular.Kind.TABLE, "防寒物资盘点", text, office, now - timedelta(days=6), days=10, source="stock")
    _mark_most_as_read(table, stage)

    for answer, secretary in _list_other_answers(table, stage)[:3]:
        answers.submit_answer(
            answer=answer, reply=answers.Reply(is_nil=True), by=secretary, now=now - timedelta(days=2)
        )


def seed_circulars(stage: DemoContext, now: datetime) -> None:
    """Send the four circulars, and let some communities read and answer them."""
    office = stage.staff.get_office_member(0)
    _seed_table(stage, office, now)
    _seed_task(stage, office, now)
    _seed_form(stage, office, now)

    text = "地点不变，仍在街道三楼会议室。"
    notice = _send(Circular.Kind.NOTICE, "本周社区书记例会改到下午两点半", text, office, now - timedelta(hours=1))
    _mark_most_as_read(notice, stage)
