"""The timeline of a voice or matter: its register entries as sentences.

Public lines say what was done and by whom (staff and units by name, residents never). A resident's own
words are sealed and shown only to those who may read the voice.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import ngettext, pgettext

from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries.corrections import describe_correction
from mulin.apps.voice.queries.routes import describe_assignment_reason
from mulin.apps.voice.rules import corrections, deadlines
from mulin.apps.voice.rules.pausing import PAUSE_REASONS
from mulin.apps.voice.rules.relayed_answers import UNIT_ROLES
from mulin.apps.voice.rules.second_thoughts import find_undone_entries
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import ZONE
from mulin.core.groups.queries import NAMES
from mulin.core.i18n.language import format_deadline, format_short_date
from mulin.core.places.queries import NAMES as PLACE_NAMES
from mulin.core.places.queries import is_community_alone
from mulin.core.records.entry_text import get_resident_label
from mulin.core.records.models import Attachment, Entry, Thread
from mulin.core.records.writing import EntryData, parse_entry_rows


@dataclass(frozen=True)
class HistoryLine:
    """One line of a voice's or matter's history: when, who, what, and its details."""

    at: datetime
    who: str
    what: str
    text: str = ""
    verb: str = ""
    seq: int = 0
    photos: tuple[Attachment, ...] = field(default_factory=tuple)
    heard_at: datetime | None = None  # of words that were typed in later, it lies before `at`
    facts: dict[str, Any] = field(default_factory=dict)


def _format_iso_day(text: str) -> str:
    return format_short_date(date.fromisoformat(text))


def _describe_meeting_entry(fact: dict[str, Any]) -> tuple[str, str]:
    return _("已在会议 %(number)s 上讨论") % {"number": fact["meeting"]}, fact["text"]


def _describe_commitment_entry(fact: dict[str, Any]) -> tuple[str, str]:
    said = {"day": _format_iso_day(fact["due"]), "number": fact.get("resolution", "")}
    if said["number"]:
        return _("按决议 %(number)s，承诺 %(day)s 前办好") % said, fact["what"]
    if fact.get("late"):
        return _("超过期限（%(day)s）后才作出承诺") % said, fact["what"]
    return _("承诺 %(day)s 前办好") % said, fact["what"]


def _describe_milestone_entry(fact: dict[str, Any]) -> tuple[str, str]:
    said = _("已列入计划，%(day)s 前完成下一步") % {"day": _format_iso_day(fact["due"])}
    if "until" not in fact:
        return said, fact["text"]
    return said, fact["text"] + "\n" + _("该日期社区还没同意，期限仍是%(day)s") % {
        "day": _format_iso_day(fact["until"])
    }


def _format_old_and_new_dates(fact: dict[str, Any]) -> str:
    return _("原定 %(first)s，现为 %(now)s") % {
        "first": _format_iso_day(fact["was"]),
        "now": _format_iso_day(fact["due"]),
    }


def _format_commitment_and_reason(fact: dict[str, Any]) -> str:
    """Return the commitment that a date change concerns, and the reason given."""
    return "\n".join(part for part in (fact.get("what", ""), fact["text"]) if part)


def _format_evaluation_counts(share: list[int]) -> str:
    yes, judged, voices = share
    return _("反映人 %(voices)s 位，已评价 %(judged)s 位，确认解决 %(yes)s 位") % {
        "voices": voices,
        "judged": judged,
        "yes": yes,
    }


def _describe_escalation_entry(fact: dict[str, Any]) -> str:
    name = fact["to_name"]
    if fact["step"] < deadlines.LEADERS:
        return _("已逾期，已上报%(to)s") % {"to": NAMES.translate_name(name)}
    return _("已逾期，已上报%(to)s领导班子") % {"to": NAMES.translate_name(name.removesuffix(deadlines.LEADERS_SUFFIX))}


def _describe_ticket_deadline_entry(fact: dict[str, Any]) -> tuple[str, str]:
    if not fact["due"]:
        return _("不再按热线时限计时"), ""
    return _("热线时限为 %(day)s") % {"day": format_deadline(datetime.fromisoformat(fact["due"]))}, ""


def _build_unit_and_day_params(fact: dict[str, Any]) -> dict[str, str]:
    return {"unit": NAMES.translate_name(fact["to_name"]), "day": _format_iso_day(fact["due"])}


def _describe_assistance_report(fact: dict[str, Any]) -> tuple[str, str]:
    headline = _("%(unit)s已完成协办部分") if fact["done"] else _("%(unit)s反馈了协办进展")
    return headline % {"unit": NAMES.translate_name(fact["to_name"])}, fact["text"]


def _describe_answer_entry(fact: dict[str, Any]) -> tuple[str, str]:
    if "anew" in fact:
        return _("此前答复有误，已重新答复"), ""
    return _("导入前已答复") if "elsewhere" in fact else _("已当场答复"), ""


EntryDescriber = Callable[[dict[str, Any]], tuple[str, str]]

_OUTCOMES: dict[str, Callable[[], str]] = {
    "solved": lambda: _("已结案，反映人确认已解决"),
    "explained": lambda: _("已结案，无法办理的原因已说明"),
    "unjudged": lambda: _("已结案，未收到评价，不计为解决"),
}


def _name_supervisor() -> str:
    return pgettext("supervisor", "社区") if is_community_alone() else pgettext("supervisor", "街道")


def _build_supervision_params(fact: dict[str, Any]) -> dict[str, str]:
    return {**_build_unit_and_day_params(fact), "who": _name_supervisor()}


_LEVELS: dict[int, Callable[[], str]] = {
    1: lambda: _("已交社区"),
    2: lambda: _("由社区继续办理或转交有关部门") if is_community_alone() else _("已上交街道"),
    3: lambda: _("提交会议讨论"),
}

_DESCRIBERS: dict[str, EntryDescriber] = {
    "heard": lambda fact: (_("已登记居民反映"), ""),
    "slip_issued": lambda fact: (_("已补发回执") if fact["again"] else _("已发放回执"), fact.get("reason", "")),
    "corrected": lambda fact: (_("反映人补充了说明"), ""),
    "recording_converted": lambda _fact: (_("录音已转换格式"), ""),
    "confirmed": lambda fact: (_("反映人确认记录无误"), ""),
    "consented": lambda fact: (_("反映人同意公开原话"), ""),
    "consent_withdrawn": lambda fact: (_("反映人不再公开原话"), ""),
    "speaker_corrected": lambda _fact: (_("已更正反映人"), ""),
    "answered": _describe_answer_entry,
    "back_to_waiting": lambda fact: (
        _("反映人不同意处理结果，社区重新办理") if "disagreed" in fact else _("社区重新办理"),
        "",
    ),
    "urgency_raised": lambda _fact: (_("标为紧急"), ""),
    "urgency_lowered": lambda _fact: (_("改为不紧急"), ""),
    "danger_attended": lambda _fact: (_("社区已接手紧急情况"), ""),
    "addition_handled": lambda _fact: (_("社区已处理补充内容"), ""),
    "recording_heard": lambda _fact: (_("社区已收听录音"), ""),
    "passed_on": lambda fact: (
        _("已转交%(place)s继续办理，编号和时限不变") % {"place": PLACE_NAMES.translate_name(fact["to_name"])},
        fact["text"],
    ),
    "ticket_noted": lambda fact: (_("已登记热线信息"), ""),
    "ticket_reply_saved": lambda fact: (_("已修改热线回复"), ""),
    "ticket_replied": lambda fact: (_("已回复热线"), ""),
    "ticket_reply_taken_back": lambda fact: (_("已改为未回复热线"), ""),
    "ticket_due_set": _describe_ticket_deadline_entry,
    "located": lambda fact: (_("已补充位置"), ""),
    "petition_received": lambda fact: (_("已转交街道办书面办理"), ""),
    "petition_accepted": lambda fact: (_("已出具书面告知"), ""),
    "petition_declined": lambda fact: (_("已出具书面告知"), ""),
    "petition_extended": lambda fact: (_("已出具书面告知"), ""),
    "petition_answered": lambda fact: (_("已出具书面答复"), ""),
    "petition_served": lambda fact: (_("已登记文书送达"), ""),
    "referred": lambda fact: (_("此前转交有误，已重新转交") if "anew" in fact else _("已转交其他部门"), fact["where"]),
    "withdrawn": lambda fact: (
        _("录入有误，已重新登记为 %(number)s") % {"number": fact["anew"]} if "anew" in fact else _("反映人已撤回"),
        "",
    ),
    "entered_by_mistake": lambda _fact: (_("录入有误，已撤销"), ""),
    "redacted": lambda fact: (_("应本人要求，原话已删除"), ""),
    "linked_to": lambda fact: (_("已合并到 %(number)s") % {"number": fact["matter"]}, ""),
    "unlinked_from": lambda fact: (_("已从 %(number)s 移出") % {"number": fact["matter"]}, fact["reason"]),
    "opened": lambda fact: (
        _("已从 %(number)s 拆分，单独办理") % {"number": fact["out_of"]} if "out_of" in fact else _("已受理"),
        fact["title"],
    ),
    "linked": lambda fact: (
        _("一位反映人再次反映")
        if "same_as" in fact
        else _("又有一位邻居遇到同样问题，正在关注")
        if "follows" in fact
        else _("又有一位邻居反映了同一问题"),
        "",
    ),
    "speakers_marked": lambda fact: (
        _("已删除一条非本人作出的评价")
        if "unjudged" in fact
        else ngettext("现有 %(n)s 位反映人", "现有 %(n)s 位反映人", fact["speakers"]) % {"n": fact["speakers"]},
        "",
    ),
    "unlinked": lambda fact: (
        _("一条反映已移回 %(number)s") % {"number": fact["back_to"]} if "back_to" in fact else _("已移出一条反映"),
        fact["reason"],
    ),
    "recategorised": lambda fact: (
        _("已修改类别：%(was)s → %(now)s")
        % {"was": categories.get_category_name(fact["was"]), "now": categories.get_category_name(fact["category"])},
        fact["reason"],
    ),
    "split": lambda fact: (
        ngettext("%(n)s 条反映已拆分到 %(number)s", "%(n)s 条反映已拆分到 %(number)s", fact["count"])
        % {"n": fact["count"], "number": fact["into"]},
        fact["reason"],
    ),
    "edited": lambda fact: (_("已修改标题和说明"), fact["title"]),
    "asked": lambda fact: (
        _("已交给%(unit)s办理") % {"unit": NAMES.translate_name(fact["to_name"])},
        "\n".join(part for part in (fact["text"], describe_assignment_reason(fact.get("why", ""))) if part),
    ),
    "handover_proposed": lambda fact: (
        _("申请转交%(unit)s，对方接单前仍由%(holder)s负责")
        % {"unit": NAMES.translate_name(fact["to_name"]), "holder": NAMES.translate_name(fact["holder_name"])},
        fact["text"],
    ),
    "handover_accepted": lambda fact: (
        _("已转交%(unit)s办理") % {"unit": NAMES.translate_name(fact["to_name"])},
        fact["text"],
    ),
    "handover_refused": lambda fact: (
        _("%(unit)s未接单，仍由原单位办理") % {"unit": NAMES.translate_name(fact["to_name"])},
        fact["text"],
    ),
    "accepted": lambda fact: (_("已接单"), fact["text"]),
    "acceptance_taken_back": lambda fact: (
        _("已撤回上一步，%(unit)s尚未接单") % {"unit": NAMES.translate_name(fact["unit"])},
        "",
    ),
    "declined": lambda fact: (
        _("不属于本单位职责，已于当天退回%(unit)s") % {"unit": NAMES.translate_name(fact["back_to_name"])},
        fact["reason"],
    ),
    "promised": _describe_commitment_entry,
    "brought_forward": lambda fact: (
        _("期限提前：%(days)s") % {"days": _format_old_and_new_dates(fact)},
        _format_commitment_and_reason(fact),
    ),
    "date_proposed": lambda fact: (
        _("申请延期：%(days)s") % {"days": _format_old_and_new_dates(fact)}
        if "was" in fact
        else _("申请延到 %(day)s") % {"day": _format_iso_day(fact["due"])},
        _format_commitment_and_reason(fact),
    ),
    "date_agreed": lambda fact: (
        _("社区同意延期：%(days)s") % {"days": _format_old_and_new_dates(fact)} if "was" in fact else _("社区同意延期"),
        _format_commitment_and_reason(fact),
    ),
    "date_refused": lambda fact: (_("社区不同意延期，期限不变"), _format_commitment_and_reason(fact)),
    "milestone": _describe_milestone_entry,
    "paused": lambda fact: (
        _("暂停计时至 %(day)s：%(why)s")
        % {"day": _format_iso_day(fact["until"]), "why": PAUSE_REASONS[fact["reason"]]},
        fact["text"],
    ),
    "resumed": lambda fact: (_("已恢复计时"), ""),
    "late_told": lambda fact: (_describe_escalation_entry(fact), ""),
    "urged": lambda fact: (_("%(who)s催办：请%(unit)s在%(day)s前答复") % _build_supervision_params(fact), fact["text"]),
    "watched": lambda fact: (
        _("%(who)s督办：由%(unit)s办理，%(who)s将于%(day)s复查") % _build_supervision_params(fact),
        fact["text"],
    ),
    "unwatched": lambda fact: (_("%(who)s已结束督办") % {"who": _name_supervisor()}, fact["text"]),
    "missed": lambda _fact: (_("有一项承诺已逾期，尚未办好"), ""),
    "progress": lambda fact: (_("反馈了进展"), fact["text"]),
    "delivered": lambda fact: (_("已办好，请反映人评价"), fact["text"]),
    "explained": lambda fact: (
        _("答复无法办理"),
        fact["text"] + "\n" + _("依据：%(ground)s") % {"ground": fact["ground"]},
    ),
    "judged": lambda fact: (
        _("一位反映人评价：已解决") if fact["solved"] else _("一位反映人评价：未解决"),
        "",
    ),
    "judgement_completed": lambda _fact: (_("一位反映人补充了评价"), ""),
    "judgement_taken_back": lambda _fact: (_("反映人误操作，已撤回评价"), ""),
    "settled": lambda fact: (_OUTCOMES[fact["outcome"]](), _format_evaluation_counts(fact["share"])),
    "recounted": lambda fact: (
        _("评价有变动，已重新统计。") + _OUTCOMES[fact["outcome"]](),
        _format_evaluation_counts(fact["share"]),
    ),
    "reopened": lambda fact: (
        _("未解决，重新办理，%(level)s：%(holder)s")
        % {"level": _LEVELS[fact["level"]](), "holder": NAMES.translate_name(fact["holder_name"])},
        _format_evaluation_counts(fact["share"]) if fact["share"][1] else "",
    ),
    "said_again": lambda fact: (_("反映人表示问题再次出现"), ""),
    "met": _describe_meeting_entry,
    "discussed": _describe_meeting_entry,
    "released": lambda fact: (_("决议 %(resolution)s 已撤销，该项不再办理") % fact, fact["what"]),
    "merged": lambda fact: (_("已与 %(number)s 合并办理") % {"number": fact["into"]}, fact["reason"]),
    "unmerged": lambda fact: (_("已取消合并"), fact["reason"]),
    "replied": lambda fact: (_("公开答复"), fact["text"]),
    "put_right": describe_correction,
    "voice_put_right": describe_correction,
    "assistance_asked": lambda fact: (
        _("已请%(unit)s协办") % {"unit": NAMES.translate_name(fact["to_name"])},
        fact["text"],
    ),
    "assistance_reported": _describe_assistance_report,
    "assistance_ended": lambda fact: (
        _("%(unit)s不再协办") % {"unit": NAMES.translate_name(fact["to_name"])},
        fact["text"],
    ),
    "call_wanted": lambda fact: (_("请窗口联系反映人"), ""),
    "called": lambda fact: (_("窗口已联系反映人"), ""),
}

AUTOMATIC_ACTOR_LABELS: dict[str, Callable[[], str]] = {  # nobody decides these: they follow
    **dict.fromkeys(("settled", "recounted", "reopened"), lambda: _("根据评价结果")),
    "late_told": lambda: _("系统提示"),
    "missed": lambda: _("系统提示"),
    "speakers_marked": lambda: _("系统统计"),
}
WORDING_EVENT_TYPES = frozenset({"opened", "edited"})
TICKET_EVENT_TYPES = frozenset({"ticket_noted", "ticket_reply_saved", "ticket_replied", "ticket_reply_taken_back"})
PRIVATE = TICKET_EVENT_TYPES | {"slip_issued", "consented", "consent_withdrawn", "corrected", "confirmed", "located"}
PRIVATE |= {"urgency_raised", "urgency_lowered", "danger_attended", "addition_handled", "recording_heard"}
PRIVATE |= {corrections.VOICE_CORRECTED}
VOICE_EVENT_TYPES = (PRIVATE - {"corrected"}) | {  # the rest under its number is the story of the matter that it began
    *("heard", "speaker_corrected", "answered", "passed_on", "referred", "withdrawn", "entered_by_mistake"),
    *("redacted", "linked_to", "unlinked_from", "opened", "petition_received", "back_to_waiting"),
}
SECOND_PERSON_TEXTS: dict[str, Callable[[], str]] = {  # what the speaker did, told to herself: 您 goes before it
    "heard": lambda: _("反映了问题，社区已登记"),
    "slip_issued": lambda: _("领取了回执"),
    "corrected": lambda: _("补充了说明"),
    "confirmed": lambda: _("确认了记录无误"),
    "consented": lambda: _("同意公开原话"),
    "consent_withdrawn": lambda: _("不再公开原话"),
    "withdrawn": lambda: _("撤回了反映"),
    "redacted": lambda: _("要求删除原话，已删除"),
}


def describe_voice_entry(line: EntryData) -> tuple[str, str]:
    """Return the headline and detail text of one voice or matter entry."""
    return _DESCRIBERS[line.verb](line.payload)


def _describe_actor_for_unit(line: EntryData, told: dict[str, str], worker: str) -> str:
    """Name the unit for which a worker recorded an entry, with who in the unit said so, and when."""
    names = {"unit": told.get(line.on_behalf_of, ""), "worker": worker}
    if "relayed" not in line.payload:
        return _("%(unit)s（%(worker)s代录）") % names
    by = line.payload["relayed"]["by"]
    at = datetime.fromisoformat(line.payload["relayed"]["at"]).astimezone(ZONE)
    said = told.get(by, "").rpartition(" · ")[2] or str(UNIT_ROLES.get(by, ""))
    names |= {"said": said, "at": f"{format_short_date(at.date())} {at:%H:%M}"}
    return _("%(unit)s（%(said)s于 %(at)s 答复，%(worker)s代录）") % names


# The register keeps these, but they are no steps of the matter.
_REGISTER_ONLY_EVENT_TYPES = frozenset({"recording_converted", "judgement_completed"})


def build_thread_history(thread: Thread, *, private: bool = False, unabridged: bool = False) -> list[HistoryLine]:
    """Return a thread's history lines, oldest first, in four queries for any length.

    `private` addresses the speaker. `unabridged` is for staff and includes the steps hidden from the public.
    """
    rows = list(Entry.objects.filter(thread=thread).order_by("seq"))
    lines = parse_entry_rows(rows)
    pictured = any(line.payload.get("photos") for line in lines)
    public = Attachment.objects.filter(thread=thread, audience=Attachment.PUBLIC)
    photos = {row.sha256: row for row in public} if pictured else {}
    relayed = [line.payload["relayed"]["by"] for line in lines if "relayed" in line.payload]
    told = get_public_actor_names(ref for line in lines for ref in (line.actor, line.on_behalf_of, *relayed) if ref)
    undone = find_undone_entries(lines)
    last_wording = next((line for line in reversed(lines) if line.verb in WORDING_EVENT_TYPES), None)
    result = []
    for position, line in corrections.iter_standing_entries(lines):
        row = rows[position]
        if line.verb not in _DESCRIBERS or (line.verb in PRIVATE and not (private or unabridged)):
            continue
        if row.seq in undone or line.verb in _REGISTER_ONLY_EVENT_TYPES:
            continue

        what, text = describe_voice_entry(line)
        if line.verb in WORDING_EVENT_TYPES and line is not last_wording:
            text = ""  # a title is often changed because it should not have been public
        who = told.get(line.actor) or get_resident_label(line)
        if line.verb in AUTOMATIC_ACTOR_LABELS:
            who = AUTOMATIC_ACTOR_LABELS[line.verb]()
        if line.on_behalf_of.startswith("unit:"):
            who = _describe_actor_for_unit(line, told, who)
        elif line.on_behalf_of:
            who = _("反映人（%(worker)s代办）") % {"worker": who}
        if private and line.verb in SECOND_PERSON_TEXTS and "anew" not in line.payload:
            what = SECOND_PERSON_TEXTS[line.verb]()
            if not lines[0].payload.get("unit"):  # of a unit's own words it matters who in the house said them
                worker = told.get(line.actor)
                who = _("您（%(worker)s代办）") % {"worker": worker} if worker else _("您")
        kept = tuple(photos[name] for name in line.payload.get("photos", ()) if name in photos)
        heard = datetime.fromisoformat(line.payload["heard_at"]) if "heard_at" in line.payload else None
        result.append(HistoryLine(line.at, who, what, text, line.verb, row.seq, kept, heard, line.payload))
    return result
