"""Telling each unit how its duties under a resolution stand, whenever that differs from what it was last sent.

Every transaction on a resolution ends here. A unit has at most one waiting message for a resolution. The sentences are
stored, so they are Chinese whatever language the worker uses.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from datetime import date, datetime
from typing import Any, NamedTuple

from django.db.models import Exists, OuterRef, Q
from django.urls import reverse

from mulin.apps.deliberation.models import Duty, Resolution, ResolvedMatter
from mulin.apps.deliberation.queries.duties import IS_ON_MATTER
from mulin.apps.deliberation.rules.duty_standing import DutyFacts, Stage, Standing, compute_duty_standing
from mulin.apps.deliberation.rules.resolution import EXPLAINED
from mulin.core.dates import to_local_date
from mulin.core.groups.models import Group, GroupKind
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.meetings.audience import format_for_quoting, shorten_title
from mulin.core.notifications import reach, unit_messages
from mulin.core.notifications.actions import MessageDetails
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.places.queries import is_community_alone

KIND = "resolution.duty"
UNKNOWN = "unknown"  # `Duty.told` of a row from before that column
_SILENT_STAGES = (Stage.PRIVATE, Stage.DONE)
_CLAUSES = {
    Stage.POSTED: "请贵单位于{due}前完成“{what}”",
    Stage.OWED: "请贵单位于{due}前完成“{what}”",
    Stage.DUE: "贵单位承办的“{what}”已到办理时限（{due}），办好后请反馈",
    Stage.LATE: "贵单位承办的“{what}”已逾期，原定{due}前完成，请尽快办理并反馈",
    Stage.DROPPED: "贵单位承办的“{what}”无法办理，已结束",
    Stage.REVOKED: "贵单位承办的“{what}”不再办理",
}


class _DutyNews(NamedTuple):
    duty: Duty
    standing: Standing

    @property
    def is_new(self) -> bool:
        return self.duty.told != str(self.standing)


def _load_duty_news(condition: Q, today: date) -> list[_DutyNews]:
    unfeasible = ResolvedMatter.objects.filter(
        resolution=OuterRef("resolution"), number=OuterRef("number"), state=EXPLAINED
    )
    duties: Iterable[Any] = (
        Duty.objects.filter(condition)
        .annotate(is_unfeasible=Exists(unfeasible), is_on_matter=IS_ON_MATTER)
        .select_related("owner", "resolution__thread")
        .order_by("due_on", "pk")
    )

    news = []
    for duty in duties:
        facts = DutyFacts(
            resolution_state=duty.resolution.state,
            posted_until=duty.resolution.posted_until,
            due_on=duty.due_on,
            is_done=duty.done_at is not None,
            is_unfeasible=duty.is_unfeasible,
            is_on_matter=duty.is_on_matter,
        )
        news.append(_DutyNews(duty, compute_duty_standing(facts, today)))
    return news


def _store_as_told(news: Iterable[_DutyNews]) -> None:
    for duty, standing in news:
        Duty.objects.filter(pk=duty.pk, told=duty.told).update(told=str(standing))


def adopt_unknown_standings(condition: Q, now: datetime) -> None:
    """Count the present standing of duties from an earlier release as told, so that an upgrade sends nothing."""
    _store_as_told(_load_duty_news(condition & Q(told=UNKNOWN), to_local_date(now)))


def list_resolutions_with_news_by_date(now: datetime) -> list[str]:
    """Return the numbers of the resolutions in which a duty has fallen due, or is late enough for a reminder."""
    today = to_local_date(now)
    is_due = Q(resolution__state=Resolution.State.IN_FORCE, done_at=None, due_on__lte=today)
    return sorted({news.duty.resolution.thread.number for news in _load_duty_news(is_due, today) if news.is_new})


def _needs_message(unit: Group, resolution: Resolution) -> bool:
    """Return whether a unit is sent word. Those who work in Mulin have the duty on their own list instead."""
    if unit.ended_on:
        return False
    if unit.kind == GroupKind.OFFICE and not is_community_alone():
        return bool(reach.map_unit_addresses(unit))

    is_own_committee = unit.kind == GroupKind.COMMITTEE and resolution.place_path.startswith(unit.place_path)
    return unit.answers and not is_own_committee


def _describe_resolution_step(resolution: Resolution, stages: set[Stage]) -> str:
    if Stage.REVOKED in stages:
        return f"已撤销：{format_for_quoting(resolution.revoked_why)}"
    if Stage.POSTED in stages and resolution.posted_until:
        return f"已张贴，公示至{format_chinese_date(resolution.posted_until)}，如有异议请向社区提出"
    return "已生效" if stages == {Stage.OWED} else ""


def _queue_duty_message(unit: Group, news: list[_DutyNews], now: datetime) -> None:
    resolution = news[0].duty.resolution
    step = _describe_resolution_step(resolution, {standing.stage for _duty, standing in news})
    clauses = "；".join(
        _CLAUSES[standing.stage].format(what=format_for_quoting(duty.what), due=format_chinese_date(duty.due_on))
        for duty, standing in news
        if not duty.done_at
    )

    title = f"决议“{shorten_title(resolution.text, 40)}”"
    heading = f"{title}{step}。" if step else f"{title}："
    text = f"{heading}{clauses}。" if clauses else heading
    short = ShortMessage(
        f"决议{step}" if step else "决议分工提醒", title=shorten_title(resolution.text, 20), note=clauses
    )

    number = resolution.thread.number
    details = MessageDetails(kind=KIND, short=short, link=reverse("deliberation:resolution", args=[number]))
    unit_messages.queue_unit_message(
        unit, place_path=resolution.place_path, about=number, text=text, details=details, now=now
    )


def reconcile_duty_notices(resolution: Resolution, now: datetime) -> None:
    """Replace the waiting message of each unit whose duties have changed; the caller holds the resolution's lock."""
    news_by_unit = defaultdict[Group, list[_DutyNews]](list)
    for news in _load_duty_news(Q(resolution=resolution), to_local_date(now)):
        news_by_unit[news.duty.owner].append(news)

    for unit, unit_news in news_by_unit.items():
        changes = [news for news in unit_news if news.is_new]
        if not changes:
            continue

        _store_as_told(changes)
        # A message that never left may have spoken of the unit's other duties too.
        was_waiting = unit_messages.cancel_unit_messages(unit, about=resolution.thread.number, kind=KIND, now=now)
        untold = [news for news in (unit_news if was_waiting else changes) if news.standing.stage not in _SILENT_STAGES]
        if untold and _needs_message(unit, resolution):
            _queue_duty_message(unit, untold, now)
