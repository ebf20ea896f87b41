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
    return _("会议 %(number)s 议过了") % {"number": fact["meeting"]}, fact["text"]


def _describe_commitment_entry(fact: dict[str, Any]) -> tuple[str, str]:
    said = {"day": _format_iso_day(fact["due"]), "number": fact.get("resolution", "")}
    if said["number"]:
        return _("按决议 %(number)s，承诺 %(day)s 前办好") % said, fact["what"]
    if fact.get("late"):
        return _("过了最迟的 %(day)s 才承诺") % said, fact["what"]
    return _("承诺 %(day)s 前办好") % said, fact["what"]


def _describe_milestone_entry(fact: dict[str, Any]) -> tuple[str, str]:
    said = _("列入计划，下一步 %(day)s 前") % {"day": _format_iso_day(fact["due"])}
    if "until" not in fact:
        return said, fact["text"]
    return said, fact["text"] + "\n" + _("社区同意以前，按%(day)s算") % {"day": _format_iso_day(fact["until"])}


def _format_old_and_new_dates(fact: dict[str, Any]) -> str:
    return _("答应 %(first)s，现在 %(now)s") % {
        "first": _format_iso_day(fact["was"]),
        "now": _format_iso_day(fact["due"]),
    }


def _format_commitment_and_reason(fact: dict[str, Any]) -> str:
    """Return the commitment that a date change concerns, and the reason given."""
    return "\n".join(part for part in (fact.get("what", ""), fact["text"]) if part)


def _format_evaluation_counts(share: list[int]) -> str:
    yes, judged, voices = share
    return _("%(voices)s 位反映人，%(judged)s 位评了，%(yes)s 位说解决了") % {
        "voices": voices,
        "judged": judged,
        "yes": yes,
    }


def _describe_escalation_entry(fact: dict[str, Any]) -> str:
    name = fact["to_name"]
    if fact["step"] < deadlines.LEADERS:
        return _("晚了，报给%(to)s") % {"to": NAMES.translate_name(name)}
    return _("晚了，报给%(to)s领导班子") % {"to": NAMES.translate_name(name.removesuffix(deadlines.LEADERS_SUFFIX))}


def _describe_ticket_deadline_entry(fact: dict[str, Any]) -> tuple[str, str]:
    if not fact["due"]:
        return _("不再按热线的时限算"), ""
    return _("热线的时限是 %(day)s") % {"day": format_deadline(datetime.fromisoformat(fact["due"]))}, ""


def _build_unit_and_day_params(fact: dict[str, Any]) -> dict[str, str]:
    return {"unit": NAMES.translate_name(fact["to_name"]), "day": _format_iso_day(fact["due"])}


def _describe_assistance_report(fact: dict[str, Any]) -> tuple[str, str]:
    headline = _("%(unit)s协办的部分办完了") if fact["done"] else _("%(unit)s报告协办进展")
    return headline % {"unit": NAMES.translate_name(fact["to_name"])}, fact["text"]


def _describe_answer_entry(fact: dict[str, Any]) -> tuple[str, str]:
    if "anew" in fact:
        return _("先前的答复有误，已重新答复"), ""
    return _("导入以前已经答复过") if "elsewhere" in fact else _("当场作了答复"), ""


EntryDescriber = Callable[[dict[str, Any]], tuple[str, str]]

_OUTCOMES: dict[str, Callable[[], str]] = {
    "solved": lambda: _("了结：反映人说解决了"),
    "explained": lambda: _("了结：说明了办不了的原因"),
    "unjudged": lambda: _("了结：没有人来评，不算解决"),
}


def _name_supervisor() -> str:
    return pgettext("supervisor", "社区") if is_community_alone() else pgettext("supervisor", "街道")


def _build_supervision_params(fact: dict[str, Any]) -> dict[str, str]:
    return {**_build_unit_and_day_params(fact), "who": _name_supervisor()}


_LEVELS: dict[int, Callable[[], str]] = {
    1: lambda: _("升到社区"),
    2: lambda: _("由社区再办或者转有关部门") if is_community_alone() else _("升到街道"),
    3: lambda: _("提请开会议一议"),
}

_DESCRIBERS: dict[str, EntryDescriber] = {
    "heard": lambda fact: (_("有人说了一件事，记下来了"), ""),
    "slip_issued": lambda fact: (_("补发了回执") if fact["again"] else _("发了回执"), fact.get("reason", "")),
    "corrected": lambda fact: (_("反映人补充了几句"), ""),
    "recording_converted": lambda _fact: (_("录音转成了通用格式"), ""),
    "confirmed": lambda fact: (_("反映人看过，说没记错"), ""),
    "consented": lambda fact: (_("反映人同意公开原话"), ""),
    "consent_withdrawn": lambda fact: (_("反映人不再公开原话"), ""),
    "speaker_corrected": lambda _fact: (_("改正了这条民声是谁说的"), ""),
    "answered": _describe_answer_entry,
    "back_to_waiting": lambda fact: (
        _("反映人不同意这样处理，社区重新办理") if "disagreed" in fact else _("社区重新办理"),
        "",
    ),
    "urgency_raised": lambda _fact: (_("标为紧急"), ""),
    "urgency_lowered": lambda _fact: (_("改为不紧急"), ""),
    "danger_attended": lambda _fact: (_("社区已接手紧急情况"), ""),
    "addition_handled": lambda _fact: (_("社区处理了补充的内容"), ""),
    "recording_heard": lambda _fact: (_("社区听了录音"), ""),
    "passed_on": lambda fact: (
        _("转给%(place)s接着办，编号和时限不变") % {"place": PLACE_NAMES.translate_name(fact["to_name"])},
        fact["text"],
    ),
    "ticket_noted": lambda fact: (_("登记了热线工单的信息"), ""),
    "ticket_reply_saved": lambda fact: (_("改写了给热线的回复"), ""),
    "ticket_replied": lambda fact: (_("回复了热线"), ""),
    "ticket_reply_taken_back": lambda fact: (_("改回还没有回复热线"), ""),
    "ticket_due_set": _describe_ticket_deadline_entry,
    "located": lambda fact: (_("写明了在哪里"), ""),
    "petition_received": lambda fact: (_("转给街道办书面办理"), ""),
    "petition_accepted": lambda fact: (_("出具了书面告知"), ""),
    "petition_declined": lambda fact: (_("出具了书面告知"), ""),
    "petition_extended": lambda fact: (_("出具了书面告知"), ""),
    "petition_answered": lambda fact: (_("出具了书面答复"), ""),
    "petition_served": lambda fact: (_("记下了文书的送达情况"), ""),
    "referred": lambda fact: (_("先前转错了，改转到别处") if "anew" in fact else _("转到别处"), fact["where"]),
    "withdrawn": lambda fact: (
        _("打字打错了，重新记成 %(number)s") % {"number": fact["anew"]}
        if "anew" in fact
        else _("反映人收回了这条民声"),
        "",
    ),
    "entered_by_mistake": lambda _fact: (_("录入有误，撤销了"), ""),
    "redacted": lambda fact: (_("应本人要求，原话已删除"), ""),
    "linked_to": lambda fact: (_("归入 %(number)s") % {"number": fact["matter"]}, ""),
    "unlinked_from": lambda fact: (_("从 %(number)s 移出") % {"number": fact["matter"]}, fact["reason"]),
    "opened": lambda fact: (
        _("从 %(number)s 拆出来，另立事项") % {"number": fact["out_of"]} if "out_of" in fact else _("立为事项"),
        fact["title"],
    ),
    "linked": lambda fact: (
        _("一位反映人又说了一次")
        if "same_as" in fact
        else _("又有一位邻居按了“我也是”，跟着看")
        if "follows" in fact
        else _("又有一位邻居说了同一件事"),
        "",
    ),
    "speakers_marked": lambda fact: (
        _("去掉了一次评议：不是反映人本人评的")
        if "unjudged" in fact
        else ngettext("现在有 %(n)s 位反映人", "现在有 %(n)s 位反映人", fact["speakers"]) % {"n": fact["speakers"]},
        "",
    ),
    "unlinked": lambda fact: (
        _("一条民声回到 %(number)s") % {"number": fact["back_to"]} if "back_to" in fact else _("移出一条民声"),
        fact["reason"],
    ),
    "recategorised": lambda fact: (
        _("改了类别：%(was)s → %(now)s")
        % {"was": categories.get_category_name(fact["was"]), "now": categories.get_category_name(fact["category"])},
        fact["reason"],
    ),
    "split": lambda fact: (
        ngettext("%(n)s 条民声拆出去另立：%(number)s", "%(n)s 条民声拆出去另立：%(number)s", fact["count"])
        % {"n": fact["count"], "number": fact["into"]},
        fact["reason"],
    ),
    "edited": lambda fact: (_("改写了标题和说明"), fact["title"]),
    "asked": lambda fact: (
        _("请%(unit)s来办") % {"unit": NAMES.translate_name(fact["to_name"])},
        "\n".join(part for part in (fact["text"], describe_assignment_reason(fact.get("why", ""))) if part),
    ),
    "handover_proposed": lambda fact: (
        _("想转给%(unit)s；对方答应以前，还由%(holder)s负责")
        % {"unit": NAMES.translate_name(fact["to_name"]), "holder": NAMES.translate_name(fact["holder_name"])},
        fact["text"],
    ),
    "handover_accepted": lambda fact: (
        _("%(unit)s接过来了") % {"unit": NAMES.translate_name(fact["to_name"])},
        fact["text"],
    ),
    "handover_refused": lambda fact: (
        _("%(unit)s没有接，还由原来的单位办") % {"unit": NAMES.translate_name(fact["to_name"])},
        fact["text"],
    ),
    "accepted": lambda fact: (_("答应了，说归他们管"), fact["text"]),
    "acceptance_taken_back": lambda fact: (
        _("撤回了刚才那一步：%(unit)s还没有答应") % {"unit": NAMES.translate_name(fact["unit"])},
        "",
    ),
    "declined": lambda fact: (
        _("说不归他们管，当天交到%(unit)s") % {"unit": NAMES.translate_name(fact["back_to_name"])},
        fact["reason"],
    ),
    "promised": _describe_commitment_entry,
    "brought_forward": lambda fact: (
        _("提前：%(days)s") % {"days": _format_old_and_new_dates(fact)},
        _format_commitment_and_reason(fact),
    ),
    "date_proposed": lambda fact: (
        _("提议改期：%(days)s") % {"days": _format_old_and_new_dates(fact)}
        if "was" in fact
        else _("提议改到 %(day)s") % {"day": _format_iso_day(fact["due"])},
        _format_commitment_and_reason(fact),
    ),
    "date_agreed": lambda fact: (
        _("社区同意改期：%(days)s") % {"days": _format_old_and_new_dates(fact)} if "was" in fact else _("社区同意改期"),
        _format_commitment_and_reason(fact),
    ),
    "date_refused": lambda fact: (_("社区不同意改期，仍按原来的日子"), _format_commitment_and_reason(fact)),
    "milestone": _describe_milestone_entry,
    "paused": lambda fact: (
        _("时限停到 %(day)s：%(why)s") % {"day": _format_iso_day(fact["until"]), "why": PAUSE_REASONS[fact["reason"]]},
        fact["text"],
    ),
    "resumed": lambda fact: (_("时限接着走"), ""),
    "late_told": lambda fact: (_describe_escalation_entry(fact), ""),
    "urged": lambda fact: (_("%(who)s催办：请%(unit)s在%(day)s前回话") % _build_supervision_params(fact), fact["text"]),
    "watched": lambda fact: (
        _("%(who)s督办：由%(unit)s办，%(who)s%(day)s再看") % _build_supervision_params(fact),
        fact["text"],
    ),
    "unwatched": lambda fact: (_("%(who)s不再督办") % {"who": _name_supervisor()}, fact["text"]),
    "missed": lambda _fact: (_("有一项过了答应的日子，还没有办完"), ""),
    "progress": lambda fact: (_("报告进展"), fact["text"]),
    "delivered": lambda fact: (_("办完了，请反映人评一评"), fact["text"]),
    "explained": lambda fact: (
        _("说明办不了"),
        fact["text"] + "\n" + _("依据：%(ground)s") % {"ground": fact["ground"]},
    ),
    "judged": lambda fact: (
        _("一位反映人评：解决了") if fact["solved"] else _("一位反映人评：没有解决"),
        "",
    ),
    "judgement_completed": lambda _fact: (_("一位反映人补充了评价"), ""),
    "judgement_taken_back": lambda _fact: (_("一位反映人点错了，撤回了评价"), ""),
    "settled": lambda fact: (_OUTCOMES[fact["outcome"]](), _format_evaluation_counts(fact["share"])),
    "recounted": lambda fact: (
        _("评的人有变动，重新算过。") + _OUTCOMES[fact["outcome"]](),
        _format_evaluation_counts(fact["share"]),
    ),
    "reopened": lambda fact: (
        _("没有解决，重新打开，%(level)s：%(holder)s")
        % {"level": _LEVELS[fact["level"]](), "holder": NAMES.translate_name(fact["holder_name"])},
        _format_evaluation_counts(fact["share"]) if fact["share"][1] else "",
    ),
    "said_again": lambda fact: (_("反映人说：又出问题了"), ""),
    "met": _describe_meeting_entry,
    "discussed": _describe_meeting_entry,
    "released": lambda fact: (_("决议 %(resolution)s 撤销了，这一项不再办") % fact, fact["what"]),
    "merged": lambda fact: (_("并入 %(number)s") % {"number": fact["into"]}, fact["reason"]),
    "unmerged": lambda fact: (_("重新分开"), fact["reason"]),
    "replied": lambda fact: (_("公开答复"), fact["text"]),
    "put_right": describe_correction,
    "voice_put_right": describe_correction,
    "assistance_asked": lambda fact: (
        _("请%(unit)s协办") % {"unit": NAMES.translate_name(fact["to_name"])},
        fact["text"],
    ),
    "assistance_reported": _describe_assistance_report,
    "assistance_ended": lambda fact: (
        _("%(unit)s不再协办") % {"unit": NAMES.translate_name(fact["to_name"])},
        fact["text"],
    ),
    "call_wanted": lambda fact: (_("请窗口联系反映人"), ""),
    "called": lambda fact: (_("窗口联系过反映人了"), ""),
}

AUTOMATIC_ACTOR_LABELS: dict[str, Callable[[], str]] = {  # nobody decides these: they follow
    **dict.fromkeys(("settled", "recounted", "reopened"), lambda: _("按评议结果")),
    "late_told": lambda: _("按时限"),
    "missed": lambda: _("按时限"),
    "speakers_marked": lambda: _("按人数算"),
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
    "heard": lambda: _("说了这件事，记下来了"),
    "slip_issued": lambda: _("拿到了回执"),
    "corrected": lambda: _("补充了几句"),
    "confirmed": lambda: _("看过，说没记错"),
    "consented": lambda: _("同意公开原话"),
    "consent_withdrawn": lambda: _("不再公开原话"),
    "withdrawn": lambda: _("收回了这条民声"),
    "redacted": lambda: _("要求删掉原话，已经删了"),
}


def describe_voice_entry(line: EntryData) -> tuple[str, str]:
    """Return the headline and detail text of one voice or matter entry."""
    return _DESCRIBERS[line.verb](line.payload)


def _describe_actor_for_unit(line: EntryData, told: dict[str, str], worker: str) -> str:
    """Name the unit for which a worker recorded an entry, with who in the unit said so, and when."""
    names = {"unit": told.get(line.on_behalf_of, ""), "worker": worker}
    if "relayed" not in line.payload:
        return _("%(unit)s（%(worker)s代记）") % names
    by = line.payload["relayed"]["by"]
    at = datetime.fromisoformat(line.payload["relayed"]["at"]).astimezone(ZONE)
    said = told.get(by, "").rpartition(" · ")[2] or str(UNIT_ROLES.get(by, ""))
    names |= {"said": said, "at": f"{format_short_date(at.date())} {at:%H:%M}"}
    return _("%(unit)s（%(said)s %(at)s 说的，%(worker)s代记）") % names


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
