"""What residents are told of each step: who did what, and what they can do now. Notifications are always Chinese."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from datetime import date, datetime
from typing import Any, NamedTuple

from mulin.apps.voice.queries.timeline import describe_voice_entry
from mulin.apps.voice.rules.corrections import MATTER_CORRECTED, VOICE_CORRECTED
from mulin.apps.voice.rules.matter import MEETING_LEVEL
from mulin.apps.voice.rules.pausing import PAUSE_REASONS
from mulin.core.i18n.date_formats import format_deadline, format_short_date
from mulin.core.records.writing import EntryData

ANY_UNIT = "承办单位"


class ResidentNews(NamedTuple):
    """One step as a resident hears of it.

    `sentence` follows the name of the matter. `short` stands for it in a provider's template, which takes few
    characters. `note` is what staff or the unit wrote.
    """

    sentence: str
    short: str = ""
    note: str = ""

    @property
    def text(self) -> str:
        """Return the sentence with its note, which follows a colon unless it has a colon of its own."""
        if self.note.strip() and "：" not in self.note:
            return join_sentences([f"{self.sentence}：{self.note}"])
        return join_sentences([self.sentence, self.note])


Payload = dict[str, Any]


def join_sentences(parts: Iterable[str]) -> str:
    """Join the parts that are not empty into one line of text, ending each as a sentence."""
    sentences = []
    for part in parts:
        line = " ".join(part.split())
        if not line:
            continue
        has_full_stop = line[-1] in "。！？…"
        sentences.append(line if has_full_stop else f"{line}。")
    return "".join(sentences)


def _format_day(text: str) -> str:
    return format_short_date(date.fromisoformat(text))


def _add_label(label: str, text: str) -> str:
    return f"{label}：{text}" if text else ""


def _describe_date_change(payload: Payload) -> str:
    return join_sentences([_add_label("办理内容", payload.get("what", "")), _add_label("说明", payload["text"])])


def _tell_commitment(payload: Payload, _unit: str) -> ResidentNews:
    day = _format_day(payload["due"])
    if payload.get("late"):
        return ResidentNews(
            f"{payload['owner_name']}已承诺办理，但已超过{day}的期限", "已承诺办理，但已逾期", payload["what"]
        )
    return ResidentNews(f"{payload['owner_name']}承诺{day}前办好", f"承诺{day}前办好", payload["what"])


def _tell_earlier_date(payload: Payload, unit: str) -> ResidentNews:
    day = _format_day(payload["due"])
    sentence = f"{unit}将提前到{day}办好，原定{_format_day(payload['was'])}"
    return ResidentNews(sentence, f"将提前到{day}办好", _describe_date_change(payload))


def _tell_extension_request(payload: Payload, unit: str) -> ResidentNews:
    day = _format_day(payload["due"])
    deadline = f"；期限仍是{_format_day(payload['was'])}" if "was" in payload else ""
    return ResidentNews(
        f"{unit}申请延到{day}，社区还没同意{deadline}", f"申请延到{day}，社区还没同意", _describe_date_change(payload)
    )


def _tell_extension(payload: Payload, _unit: str) -> ResidentNews:
    sentence = f"社区同意延到{_format_day(payload['due'])}" if "due" in payload else "社区已同意延期"
    return ResidentNews(sentence, note=_describe_date_change(payload))


def _tell_plan(payload: Payload, unit: str) -> ResidentNews:
    day = _format_day(payload["due"])
    if "until" not in payload:
        return ResidentNews(f"{unit}已列入计划，{day}前完成下一步", f"已列入计划，{day}前完成下一步", payload["text"])

    # The day is later than the unit may set by itself; `until` is the deadline that holds meanwhile.
    deadline = f"期限仍是{_format_day(payload['until'])}"
    sentence = f"{unit}申请延到{day}，社区还没同意；{deadline}"
    return ResidentNews(sentence, f"申请延到{day}，{deadline}", _add_label("下一步", payload["text"]))


def _tell_pause(payload: Payload, _unit: str) -> ResidentNews:
    pause = f"暂停计时至{_format_day(payload['until'])}"
    return ResidentNews(
        f"现{pause}", pause, join_sentences([f"原因：{PAUSE_REASONS[payload['reason']]}", payload["text"]])
    )


_ENDINGS = {
    "solved": ResidentNews("反映人确认已解决，现已结案", "已解决，已结案"),
    "explained": ResidentNews("因无法办理已结案，原因已说明", "无法办理，已结案"),
    "unjudged": ResidentNews("没收到评价，先结案。没解决请告诉我们", "已结案，没解决请告诉我们"),
}


def _tell_recount(payload: Payload, _unit: str) -> ResidentNews:
    ending = _ENDINGS[payload["outcome"]]
    return ResidentNews(f"评价已重新统计：{ending.sentence}", f"重新统计后：{ending.short}")


def _tell_reopening(payload: Payload, _unit: str) -> ResidentNews:
    if payload["level"] == MEETING_LEVEL:
        return ResidentNews("还没有解决，将提交会议讨论", "未解决，将开会讨论")
    return ResidentNews(f"还没有解决，已交给{payload['holder_name']}重新办理", "未解决，已安排重新办理")


def _tell_unmerging(payload: Payload, _unit: str) -> ResidentNews:
    """Name the deadline that holds again, as she may last have heard that the other matter was done."""
    deadline = f"，期限是{format_deadline(datetime.fromisoformat(payload['due']))}" if payload["due"] else ""
    return ResidentNews(f"已恢复单独办理{deadline}", note=payload["reason"])


def _tell_meeting(payload: Payload, _unit: str) -> ResidentNews:
    return ResidentNews("已开会讨论", note=payload["text"])


def _tell_assistance(payload: Payload, _unit: str) -> ResidentNews:
    news = "已完成协办部分" if payload["done"] else "反馈了协办进展"
    return ResidentNews(f"{payload['to_name']}{news}", news, payload["text"])


def _tell_answer(payload: Payload, _unit: str) -> ResidentNews:
    is_correction = "anew" in payload
    news = "此前的答复有误，社区已重新答复" if is_correction else "社区已答复"
    return ResidentNews(f"{news}，请凭回执查看", news)


def _tell_referral(payload: Payload, _unit: str) -> ResidentNews:
    is_correction = "anew" in payload
    news = "此前转交有误，已重新转交" if is_correction else "已转交其他部门办理"
    return ResidentNews(news, note=payload["where"])


def _tell_in_timeline_words(entry: EntryData) -> ResidentNews:
    """Word a step whose line on the public timeline already says who did what."""
    if entry.verb == VOICE_CORRECTED and "back" in entry.payload:  # an answer or referral was taken back
        return ResidentNews("此前处理有误，社区将重新办理")
    headline, text = describe_voice_entry(entry)
    # MATTER_CORRECTED corrects either a unit's report or the matter's urgency, and residents need its `text` in neither
    # case. A corrected report is sent to them again separately. For the urgency, `text` has only the former values.
    note = "" if entry.verb == MATTER_CORRECTED else text
    return ResidentNews(headline, short=headline.replace(" ", ""), note=note)


_TELLERS: dict[str, Callable[[Payload, str], ResidentNews]] = {
    "answered": _tell_answer,
    "referred": _tell_referral,
    "passed_on": lambda payload, _unit: ResidentNews(
        f"已转交{payload['to_name']}办理，编号和期限不变", note=payload["text"]
    ),
    "linked_to": lambda _payload, _unit: ResidentNews("之前也有人反映，已合并办理。进度请凭回执查看", "已合并办理"),
    "opened": lambda _payload, _unit: ResidentNews("社区已受理"),
    "asked": lambda payload, _unit: ResidentNews(
        f"已改由{payload['to_name']}办理，原定的时间取消", "已换单位，原定时间取消", payload["text"]
    ),
    "accepted": lambda payload, unit: ResidentNews(f"{unit}已接单", "承办单位已接单", payload["text"]),
    "declined": lambda payload, _unit: ResidentNews(
        "原承办单位已退回，正在重新安排", "已退回，正在重新安排", _add_label("原因", payload["reason"])
    ),
    "handover_proposed": lambda payload, _unit: ResidentNews(
        f"{payload['holder_name']}申请转交{payload['to_name']}，对方接单前仍由原单位负责",
        f"申请转交{payload['to_name']}",
        payload["text"],
    ),
    "handover_accepted": lambda payload, _unit: ResidentNews(f"已转交{payload['to_name']}办理", note=payload["text"]),
    "handover_refused": lambda payload, _unit: ResidentNews(
        f"{payload['to_name']}未接单，仍由原单位办理", "仍由原单位办理", payload["text"]
    ),
    "promised": _tell_commitment,
    "brought_forward": _tell_earlier_date,
    "date_proposed": _tell_extension_request,
    "date_agreed": _tell_extension,
    "date_refused": lambda payload, _unit: ResidentNews(
        "社区不同意延期，期限不变", note=_describe_date_change(payload)
    ),
    "milestone": _tell_plan,
    "paused": _tell_pause,
    "progress": lambda payload, unit: ResidentNews(f"{unit}反馈了进展", "有新进展", payload["text"]),
    "assistance_reported": _tell_assistance,
    "delivered": lambda payload, unit: ResidentNews(f"{unit}说已办好", "单位说已办好", payload["text"]),
    "explained": lambda payload, unit: ResidentNews(
        f"{unit}答复无法办理",
        "单位说无法办理",
        join_sentences([payload["text"], _add_label("依据", payload["ground"])]),
    ),
    "replied": lambda payload, _unit: ResidentNews(f"{payload['unit']}作了答复", "有新答复", payload["text"]),
    "said_again": lambda _payload, _unit: ResidentNews("有反映人说问题又出现了", "问题又出现了"),
    "settled": lambda payload, _unit: _ENDINGS[payload["outcome"]],
    "recounted": _tell_recount,
    "reopened": _tell_reopening,
    "met": _tell_meeting,
    "discussed": _tell_meeting,
    "merged": lambda payload, _unit: ResidentNews(
        f"邻居也反映了这件事，已合并办理，事项编号{payload['into']}", "已合并办理", payload["reason"]
    ),
    "ended_as_withdrawn": lambda _payload, _unit: ResidentNews("反映人已撤回，不再办理", "已撤回，不再办理"),
    "taken_up_again": lambda payload, _unit: ResidentNews(f"已恢复办理，由{payload['holder_name']}负责", "已恢复办理"),
    "unmerged": _tell_unmerging,
}


def tell_entry_to_resident(entry: EntryData, unit: str = ANY_UNIT, *, has_open_work: bool = False) -> ResidentNews:
    """Word a register entry for the residents whom it concerns; call this with Chinese active.

    `unit` names who acted. `has_open_work` means that a completion leaves other commitments of the matter open.
    """
    if entry.verb == "delivered" and has_open_work:
        return ResidentNews(f"{unit}说已办好一部分，其余还在办理", "已办好一部分", entry.payload["text"])
    if entry.verb in _TELLERS:
        return _TELLERS[entry.verb](entry.payload, unit)
    return _tell_in_timeline_words(entry)
