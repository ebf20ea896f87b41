"""Newspaper stories about activities: reports of past ones with their figures, and invitations to coming ones."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import timedelta

from django.db.models import Q
from django.urls import reverse
from django.utils import translation

from mulin.apps.culture.actions.locking import format_spoken_time
from mulin.apps.culture.models import Activity, Occasion
from mulin.apps.culture.queries import sign_up_lists
from mulin.apps.culture.queries.activities import ActivityDetails
from mulin.apps.culture.rules import formatting, kinds
from mulin.core.dates import to_local_date
from mulin.core.parsing import amounts
from mulin.core.publications import news
from mulin.core.records import money

AHEAD = timedelta(days=45)


def _build_activity_news_story(row: Activity, key: str, title: str, text: list[str], weight: int) -> news.Story:
    return news.Story(
        key=f"{key}:{row.number}",
        section=news.HELP,
        title=title,
        text=tuple(news.ensure_full_stop(part) for part in text if part),
        weight=weight,
        place_path=row.place_path,
        number=row.number,
        link=reverse("culture:activity", args=[row.number]),
    )


def _build_past_activity_news_story(file: ActivityDetails, span: news.NewsPeriod) -> news.Story:
    row = file.row
    there = [slot for slot in file.slots if span.since < slot.row.starts_at <= span.until]
    held = [slot for slot in there if slot.row.came]
    days = dict.fromkeys(news.format_chinese_date(to_local_date(slot.row.starts_at)) for slot in (held[0], held[-1]))
    came = sum(slot.row.came for slot in held)
    times = len(held)
    counted = f"到场{came}人" if times == 1 else f"举办{times}场，到场{came}人次"
    text = [f"{'到'.join(days)}，{row.group.name if row.group else row.place.name}的“{row.title}”{counted}"]
    whole = len(there) == len(file.slots)
    if row.hoped and whole:
        text[0] += f"，原计划{row.hoped}人次"
    if row.day_code and held[0] == next(slot for slot in file.slots if slot.row.came):
        wanted = sum(one.people for one in sign_up_lists.list_lottery_tickets(row))
        text.append(f"{wanted}人报名，{row.drawn_for}个名额由抽签产生；未中签的居民下次可多得一支签")
    if helped := sum(slot.helped for slot in held):
        minutes = sum(slot.helped * slot.row.minutes for slot in held)
        text.append(f"志愿者参与{helped}人次，共服务{formatting.format_duration(minutes).replace(' ', '')}")
    off = {
        (news.format_chinese_date(to_local_date(slot.row.starts_at)), slot.row.why): None
        for slot in there
        if slot.row.cancelled
    }
    text += [f"{day}的场次已取消：{why}" for day, why in off]
    if whole and (went := money.compute_money_totals(file.money).went):
        text.append(f"共支出{amounts.format_hundredths(went)}元，明细均可查询")
    return _build_activity_news_story(
        row, "held", f"{row.title}：{counted}", [*text, row.outcome if whole else ""], 7 if row.traits.whole else 4
    )


def _build_upcoming_activity_news_story(file: ActivityDetails) -> news.Story:
    row = file.row
    first = next(slot.row for slot in file.slots if slot.open)
    text = [f"{format_spoken_time(first.starts_at)}，{first.where}", row.text]
    if row.closes_at and row.closes_at > file.now:
        text.append(
            f"{row.places}个名额，{format_spoken_time(row.closes_at)}前可到窗口或致电报名。报名不分先后，人数超出则抽签"
        )
    elif row.traits.signs_up:
        text.append("报名已截止，如有空位仍可补报" if row.closes_at else "请提前到窗口或致电报名")
    elif file.parts_to_sign_up:
        with translation.override("zh-hans"):
            text += [*(note.rstrip("。") for note in file.signing_notes), "其他项目可直接参加"]
    else:
        text.append("无需报名，欢迎参加")
    if gap := sum(slot.gap for slot in file.gaps):
        text.append(f"还需志愿者{gap}人次")
    return _build_activity_news_story(row, "coming", f"邀您参加：{row.title}", text, 5)


def _list_activity_stories(span: news.NewsPeriod) -> Iterator[news.Story]:
    near = Q(place_path__startswith=span.path) | Q(place_path=span.path.partition("/")[0] + "/")
    rows = Activity.objects.filter(near, parent=None, thread__public=True)
    rows = rows.exclude(kind__in=kinds.list_kinds_with_trait("regular"))
    rows = rows.select_related("thread", "place", "group").order_by("pk")
    held = Occasion.objects.filter(came__gt=0, starts_at__gt=span.since, starts_at__lte=span.until)
    for row in rows.filter(Q(pk__in=held.values("activity")) | Q(pk__in=held.values("activity__parent"))):
        yield _build_past_activity_news_story(ActivityDetails(row, span.until), span)
    soon = Occasion.objects.filter(cancelled=False, starts_at__gt=span.until, starts_at__lt=span.until + AHEAD)
    invites = Q(stage=Activity.Stage.OPEN) | Q(places=None)
    for row in () if span.past else rows.filter(invites, pk__in=soon.values("activity")):
        yield _build_upcoming_activity_news_story(ActivityDetails(row, span.until))


def register_news() -> None:
    news.register("activities", _list_activity_stories)
