"""What a unit is sent about a matter: what is new, its public title and place, the deadline and the link.

No message holds a resident's words; it says that there are some, and the link shows them.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from typing import NamedTuple

from django.utils import translation
from django.utils.text import Truncator

from mulin.apps.voice.dispatch_links import build_dispatch_url, get_dispatch_token
from mulin.apps.voice.models import Dispatch, Matter
from mulin.apps.voice.queries.dispatch_content import describe_matter_place
from mulin.apps.voice.queries.dispatches import find_continuing_dispatch, is_matter_urgent
from mulin.apps.voice.queries.matters import to_last_second
from mulin.apps.voice.queries.titles import name_job
from mulin.apps.voice.queries.unit_wording import describe_ending, list_news_sentences
from mulin.apps.voice.rules.unit_news import News, UnitFacts, sort_news
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.i18n.date_formats import format_deadline
from mulin.core.notifications import backends
from mulin.core.notifications.message import Message, build_text_message
from mulin.core.notifications.template_fields import ShortMessage, TemplateKind
from mulin.core.places.queries import HOTLINE, find_community_of_path, get_duty_phone
from mulin.core.records.undated import describe_undated_deadline

_CUT_LENGTH = 30  # characters; what Alibaba Cloud takes for an address
_MAX_LISTED_MATTERS = 5
_OVERDUE = "已逾期"
# A template's `event` holds five characters.
_EVENTS = {
    News.DANGER: "有危险",
    News.AGAIN: "没解决",
    News.RESUMED: "请继续办理",
    News.PLACE: "地点更正",
    News.MERGED: "已合并",
    News.WORDS: "有补充",
    News.REMINDER: "催办",
    News.TIME_GRANTED: "同意延期",
    News.TIME_REFUSED: "不同意延期",
    News.HANDOVER_REFUSED: "对方未接手",
    News.DATE: "期限变更",
    News.TEXT: "内容更正",
    News.CALM: "改为普通",
    News.CORRECTED: "填报已更正",
}
_URGENT_EVENTS = {_EVENTS[News.DANGER], "紧急派单", "紧急协办", "紧急改派"}


class _Wording(NamedTuple):
    """A message as free text and for a template; `linked` is the dispatch whose link it carries."""

    text: str
    short: ShortMessage
    linked: Dispatch | None


def _name_dispatch(dispatch: Dispatch) -> str:
    """Return what kind of work it is, as a template's `event`."""
    is_urgent = is_matter_urgent(dispatch.matter)
    if dispatch.is_assisting:
        return "紧急协办" if is_urgent else "协办"
    if dispatch.matter.handover == str(dispatch.unit.uuid):
        return "紧急改派" if is_urgent else "改派待签收"
    return "紧急派单" if is_urgent else "新派单"


def _get_deadline(dispatch: Dispatch) -> datetime | None:
    facts = dispatch.present_facts
    return facts.due_at if facts else dispatch.matter.due_at


def _describe_deadline(due: datetime | None, now: datetime) -> str:
    if due is None:
        return "请尽快办理"
    with translation.override("zh-hans"):
        if undated := describe_undated_deadline(due):
            return undated
    return f"请于{format_deadline(due)}前办理" if now < due else f"应于{format_deadline(due)}前办理，现已逾期"


def _name_whom_to_ring(matter: Matter) -> str:
    phone = get_duty_phone(find_community_of_path(matter.place_path))
    if phone == HOTLINE:  # no number was entered, and the hotline knows nothing of the matter
        return "请联系社区。"
    return f"请致电社区 {phone}。"


def _word_work(dispatch: Dispatch, event: str, note: str, now: datetime) -> _Wording:
    """Word a message about work that goes on; without a link it names whom to ring."""
    matter = dispatch.matter
    place = describe_matter_place(matter)
    due = _get_deadline(dispatch)
    deadline = _describe_deadline(due, now)
    end_of_today = end_of_day(to_local_date(now))
    if event in _URGENT_EVENTS and due and due > end_of_today:  # the deadline of an ordinary matter would mislead
        due = end_of_today
        deadline = "请立即办理"

    url = build_dispatch_url(dispatch)
    closing = f"打开链接查看和反馈，无需登录：{url}" if url else f"详情和办理结果{_name_whom_to_ring(matter)}"
    sentences = (f"{event}：{name_job(matter)}", note, f"地点：{place}", deadline)
    text = "".join(f"{sentence}。" for sentence in sentences if sentence) + closing

    short = ShortMessage(
        f"{event}，{deadline}。地点：{place}",
        TemplateKind.ANSWER,
        title=name_job(matter),
        event=event,
        when=to_last_second(due),
        place=place,
        note=note,
    )
    return _Wording(text, short, dispatch if url else None)


def _word_end(dispatch: Dispatch, facts: UnitFacts, now: datetime) -> _Wording:
    matter = dispatch.matter
    title = name_job(matter)
    if continuing := find_continuing_dispatch(dispatch):
        return _word_work(continuing, _EVENTS[News.MERGED], f"“{title}”是同一件事，请一起办", now)

    ending = describe_ending(dispatch, facts)
    text = f"{ending.headline}：{title}。{ending.reason}{ending.outlook}如有疑问，{_name_whom_to_ring(matter)}"
    short = ShortMessage(f"{ending.headline}，{ending.reason}".removesuffix("。"), title=_cut(title))
    return _Wording(text, short, None)


def _word_news(dispatch: Dispatch, news: set[News], now: datetime) -> _Wording:
    facts = dispatch.present_facts
    if facts and News.END in news:
        return _word_end(dispatch, facts, now)
    if facts and not facts.is_working:
        sentence = "；".join(list_news_sentences(news))
        text = f"{name_job(dispatch.matter)}：{sentence}。如有疑问，{_name_whom_to_ring(dispatch.matter)}"
        return _Wording(text, ShortMessage(sentence, title=_cut(name_job(dispatch.matter))), None)

    first, *others = sort_news(news)
    if first not in _EVENTS:
        further_news = {*others, *(dispatch.unseen_news & {News.REMINDER})}  # it may have come before this could leave
        return _word_work(dispatch, _name_dispatch(dispatch), "；".join(list_news_sentences(further_news)), now)

    advice = {News.DANGER: ["请马上去"], News.AGAIN: ["请再去一次"]}.get(first, [])
    return _word_work(dispatch, _EVENTS[first], "；".join(advice + list_news_sentences(set(others))), now)


@translation.override("zh-hans")
def compose_dispatch_text(dispatch: Dispatch, now: datetime) -> str:
    """Return the text that a worker copies to WeChat: the news that the unit lacks, or else the matter itself."""
    return _word_news(dispatch, dispatch.pending_news or {News.JOB}, now).text


def compute_message_key(dispatch: Dispatch, way: str) -> str:
    """Return the key of the latest attempt's message; a job that runs twice gives the gateway the same one."""
    return hashlib.sha256(f"{dispatch.uuid} {dispatch.attempt} {way}".encode()).hexdigest()[:32]


@translation.override("zh-hans")
def build_dispatch_message(dispatch: Dispatch, news: set[News], way: str, address: str, now: datetime) -> Message:
    """Build a dispatch's message as the gateway of that way would send it; check `whole` before sending it."""
    key = compute_message_key(dispatch, way)
    return _fit_wording(_word_news(dispatch, news, now), dispatch.matter, way, address, key=key, now=now)


def _list_overdue_lines(dispatches: Sequence[Dispatch]) -> Iterator[str]:
    for dispatch in dispatches[:_MAX_LISTED_MATTERS]:
        deadline = format_deadline(_get_deadline(dispatch))
        yield f"{name_job(dispatch.matter)}，应于{deadline}前办理。{build_dispatch_url(dispatch)}"
    if len(dispatches) > _MAX_LISTED_MATTERS:
        yield f"另有{len(dispatches) - _MAX_LISTED_MATTERS}件，{_name_whom_to_ring(dispatches[0].matter)}"


@translation.override("zh-hans")
def build_overdue_message(dispatches: Sequence[Dispatch], way: str, address: str, now: datetime) -> Message:
    """Build a day's reminder of a unit's overdue matters; a template has room for the first and for their number."""
    first, *others = dispatches
    wording = _word_work(first, _OVERDUE, f"另有{len(others)}件也已逾期" if others else "", now)
    if others:
        lines = [f"{_OVERDUE}：贵单位有{len(dispatches)}件事，请尽快办理。", *_list_overdue_lines(dispatches)]
        wording = wording._replace(text="\n".join(lines))

    key = hashlib.sha256(f"{first.unit.uuid} {to_local_date(now)} {way} {address}".encode()).hexdigest()[:32]
    return _fit_wording(wording, first.matter, way, address, key=key, now=now)


def _fit_wording(wording: _Wording, matter: Matter, way: str, address: str, *, key: str, now: datetime) -> Message:
    message = build_text_message(address, wording.text, key, now, wording.short)
    community = find_community_of_path(matter.place_path)
    token = get_dispatch_token(wording.linked) if wording.linked else ""
    variables = {
        "community": community.name if community else "",
        "phone": get_duty_phone(community),
        "number": (wording.linked.matter if wording.linked else matter).thread.number,
        "token": token,
    }
    message = replace(message, variables={**message.variables, **variables})

    # No provider takes an address in a variable. The template for dispatches has it in its fixed text, up to the
    # token, so that one is of no use without a link.
    gateway = backends.find_channel_backend(way)
    with_link = _fit_to_template_with_link(gateway, message) if token else None
    return with_link or backends.fit_message_to_backend(gateway, message)


def _cut(value: str) -> str:
    return Truncator(value).chars(_CUT_LENGTH, truncate="…")


def _fit_to_template_with_link(gateway: backends.GatewayBackend | None, message: Message) -> Message | None:
    """Fit a message to the template for dispatches, if there is one; its link shows whatever has to be cut."""
    cut_values = {name: _cut(message.variables.get(name, "")) for name in ("title", "place", "note")}
    for values in ({}, cut_values, {**cut_values, "note": ""}):
        candidate = replace(message, form=TemplateKind.DISPATCH, variables={**message.variables, **values})
        fitted_message = backends.fit_message_to_backend(gateway, candidate)
        if fitted_message.form == TemplateKind.DISPATCH:
            return fitted_message
    return None
