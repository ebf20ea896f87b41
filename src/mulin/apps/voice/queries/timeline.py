"""The timeline of a voice or matter: its register entries as sentences.

Public lines say what was done and by whom (staff and units by name, residents never). A resident's own
words are sealed and shown only to those who may read the voice.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import ngettext, pgettext

from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries.corrections import describe_correction
from mulin.apps.voice.queries.routes import describe_assignment_reason
from mulin.apps.voice.rules import act_times, corrections, deadlines
from mulin.apps.voice.rules.pausing import PAUSE_REASONS
from mulin.apps.voice.rules.relayed_answers import UNIT_ROLES
from mulin.apps.voice.rules.second_thoughts import find_undone_entries
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import ZONE, to_local_date
from mulin.core.groups.queries import NAMES
from mulin.core.i18n.date_formats import format_deadline, format_short_date
from mulin.core.places.queries import NAMES as PLACE_NAMES
from mulin.core.places.queries import is_community_alone
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.records.entry_text import get_resident_label
from mulin.core.records.models import Attachment, Entry, Thread
from mulin.core.records.recounting import describe_recount
from mulin.core.records.writing import DAY_CORRECTED, EntryData, apply_date_corrections, parse_entry_rows


@dataclass(frozen=True)
class HistoryLine:
    """One line of a voice's or matter's history: when, who, what, and its details.

    `typed_at` is set if the step was typed on a later day (补记), and `at` is then when it happened.
    """

    at: datetime
    who: str
    what: str
    text: str = ""
    verb: str = ""
    seq: int = 0
    photos: tuple[Attachment, ...] = field(default_factory=tuple)
    heard_at: datetime | None = None
    facts: dict[str, Any] = field(default_factory=dict)
    typed_at: datetime | None = None

    @property
    def late_days(self) -> str:
        """Return both days of a late entry, or "" for any other."""
        return (
            mark_late_entry(format_short_date(to_local_date(self.at)), self.at, self.typed_at) if self.typed_at else ""
        )


def _format_iso_day(text: str) -> str:
    return format_short_date(date.fromisoformat(text))


def _describe_meeting_entry(payload: dict[str, Any]) -> tuple[str, str]:
    return _("已在会议 %(number)s 上讨论") % {"number": payload["meeting"]}, payload["text"]


def _describe_commitment_entry(payload: dict[str, Any]) -> tuple[str, str]:
    params = {"day": _format_iso_day(payload["due"]), "number": payload.get("resolution", "")}
    if params["number"]:
        return _("按决议 %(number)s，承诺 %(day)s 前办好") % params, payload["what"]
    if payload.get("late"):
        return _("超过期限（%(day)s）后才作出承诺") % params, payload["what"]
    return _("承诺 %(day)s 前办好") % params, payload["what"]


def _describe_milestone_entry(payload: dict[str, Any]) -> tuple[str, str]:
    headline = _("已列入计划，%(day)s 前完成下一步") % {"day": _format_iso_day(payload["due"])}
    if "until" not in payload:
        return headline, payload["text"]
    note = _("该日期社区还没同意，期限仍是%(day)s") % {"day": _format_iso_day(payload["until"])}
    return headline, payload["text"] + "\n" + note


def _format_old_and_new_dates(payload: dict[str, Any]) -> str:
    return _("原定 %(first)s，现为 %(now)s") % {
        "first": _format_iso_day(payload["was"]),
        "now": _format_iso_day(payload["due"]),
    }


def _format_commitment_and_reason(payload: dict[str, Any]) -> str:
    """Return the commitment that a date change concerns, and the reason given."""
    return "\n".join(part for part in (payload.get("what", ""), payload["text"]) if part)


def _format_evaluation_counts(share: list[int]) -> str:
    """Format an entry's "share": how many speakers said solved, how many evaluated, and how many there are."""
    solved_count, judged_count, speaker_count = share
    return _("反映人 %(voices)s 位，已评价 %(judged)s 位，确认解决 %(yes)s 位") % {
        "voices": speaker_count,
        "judged": judged_count,
        "yes": solved_count,
    }


def _describe_escalation_entry(payload: dict[str, Any]) -> str:
    name = payload["to_name"]
    if payload["step"] < deadlines.LEADERS:
        return _("已逾期，已上报%(to)s") % {"to": NAMES.translate_name(name)}
    return _("已逾期，已上报%(to)s领导班子") % {"to": NAMES.translate_name(name.removesuffix(deadlines.LEADERS_SUFFIX))}


def _describe_ticket_deadline_entry(payload: dict[str, Any]) -> tuple[str, str]:
    if not payload["due"]:
        return _("不再按热线时限计时"), ""
    return _("热线时限为 %(day)s") % {"day": format_deadline(datetime.fromisoformat(payload["due"]))}, ""


def _build_unit_and_day_params(payload: dict[str, Any]) -> dict[str, str]:
    return {"unit": NAMES.translate_name(payload["to_name"]), "day": _format_iso_day(payload["due"])}


def _describe_assistance_report(payload: dict[str, Any]) -> tuple[str, str]:
    headline = _("%(unit)s已完成协办部分") if payload["done"] else _("%(unit)s反馈了协办进展")
    return headline % {"unit": NAMES.translate_name(payload["to_name"])}, payload["text"]


def _describe_answer_entry(payload: dict[str, Any]) -> tuple[str, str]:
    if "anew" in payload:
        return _("此前答复有误，已重新答复"), ""
    if "elsewhere" in payload:
        return _("导入前已答复"), ""
    return _("已当场答复"), ""


def _describe_withdrawal_entry(payload: dict[str, Any]) -> tuple[str, str]:
    if "anew" in payload:
        return _("录入有误，已重新登记为 %(number)s") % {"number": payload["anew"]}, ""
    return _("反映人已撤回"), ""


def _describe_assignment_entry(payload: dict[str, Any]) -> tuple[str, str]:
    names = {"unit": NAMES.translate_name(payload["to_name"])}
    headline = _("已安排%(unit)s办理") % names
    if "from" in payload:
        names["former"] = NAMES.translate_name(payload["from_name"])
        headline = _("已改由%(unit)s办理，%(former)s不再办理") % names
    return headline, "\n".join(filter(None, (payload["text"], describe_assignment_reason(payload.get("why", "")))))


def _describe_link_entry(payload: dict[str, Any]) -> tuple[str, str]:
    reason = payload.get("reason", "")
    if "same_as" in payload:
        return _("一位反映人再次反映"), reason
    if "follows" in payload:
        return _("又有一位邻居遇到同样问题，正在关注"), ""
    return _("又有一位邻居反映了同一问题"), reason


def _describe_speakers_entry(payload: dict[str, Any]) -> tuple[str, str]:
    if "unjudged" in payload:
        return _("已删除一条非本人作出的评价"), ""
    count = payload["speakers"]
    return ngettext("现有 %(n)s 位反映人", "现有 %(n)s 位反映人", count) % {"n": count}, ""


def _describe_category_entry(payload: dict[str, Any]) -> tuple[str, str]:
    if payload["was"] == payload["category"]:  # a kind may be private, so it is not named
        return _("已修改小类"), payload["reason"]

    names = {
        "was": categories.get_category_name(payload["was"]),
        "now": categories.get_category_name(payload["category"]),
    }
    return _("已修改类别：%(was)s → %(now)s") % names, payload["reason"]


def _describe_unlink_entry(payload: dict[str, Any]) -> tuple[str, str]:
    if "back_to" in payload:
        return _("一条反映已移回 %(number)s") % {"number": payload["back_to"]}, payload["reason"]
    return _("已移出一条反映"), payload["reason"]


def _describe_date_proposal_entry(payload: dict[str, Any]) -> tuple[str, str]:
    if "was" in payload:
        headline = _("申请延期：%(days)s") % {"days": _format_old_and_new_dates(payload)}
    else:
        headline = _("申请延到 %(day)s") % {"day": _format_iso_day(payload["due"])}
    return headline, _format_commitment_and_reason(payload)


def _describe_date_agreement_entry(payload: dict[str, Any]) -> tuple[str, str]:
    if "was" in payload:
        headline = _("社区同意延期：%(days)s") % {"days": _format_old_and_new_dates(payload)}
    else:
        headline = _("社区同意延期")
    return headline, _format_commitment_and_reason(payload)


EntryDescriber = Callable[[dict[str, Any]], tuple[str, str]]

_OUTCOMES: dict[str, Callable[[], str]] = {
    "solved": lambda: _("已结案，反映人确认已解决"),
    "explained": lambda: _("已结案，无法办理的原因已说明"),
    "unjudged": lambda: _("已结案，未收到评价，不计为解决"),
}


def _name_supervisor() -> str:
    return pgettext("supervisor", "社区") if is_community_alone() else pgettext("supervisor", "街道")


def _build_supervision_params(payload: dict[str, Any]) -> dict[str, str]:
    who = pgettext("supervisor", "社区") if payload.get("by") == "community" else _name_supervisor()
    return {**_build_unit_and_day_params(payload), "who": who}


_LEVELS: dict[int, Callable[[], str]] = {
    1: lambda: _("已交社区"),
    2: lambda: _("由社区继续办理或转交有关部门") if is_community_alone() else _("已提级至街道"),
    3: lambda: _("提交会议讨论"),
}


def _describe_reopening_entry(payload: dict[str, Any]) -> tuple[str, str]:
    params = {"level": _LEVELS[payload["level"]](), "holder": NAMES.translate_name(payload["holder_name"])}
    _solved_count, judged_count, _speaker_count = payload["share"]
    text = _format_evaluation_counts(payload["share"]) if judged_count else ""
    return _("未解决，重新办理，%(level)s：%(holder)s") % params, text


# For each type of entry, a function from its payload to a headline and a detail text.
_DESCRIBERS: dict[str, EntryDescriber] = {
    "heard": lambda payload: (_("已登记居民反映"), ""),
    "slip_issued": lambda payload: (
        _("已补发回执") if payload["again"] else _("已发放回执"),
        payload.get("reason", ""),
    ),
    "lost_slip_linked": lambda payload: (_("从备份恢复后补录，沿用原回执"), payload["lost"]),
    "lost_slip_unlinked": lambda payload: (_("已取消关联原回执"), payload["lost"]),
    "corrected": lambda payload: (_("反映人补充了说明"), ""),
    "recording_converted": lambda _payload: (_("录音已转换格式"), ""),
    "confirmed": lambda payload: (_("反映人确认记录无误"), ""),
    "consented": lambda payload: (_("反映人同意公开原话"), ""),
    "words_reviewed": lambda payload: (_("原话经核对后公开") if payload["published"] else _("原话经核对后不公开"), ""),
    "consent_withdrawn": lambda payload: (_("反映人不再公开原话"), ""),
    "speaker_corrected": lambda _payload: (_("已更正反映人"), ""),
    "answered": _describe_answer_entry,
    "back_to_waiting": lambda payload: (
        _("反映人不同意处理结果，社区重新办理") if "disagreed" in payload else _("社区重新办理"),
        "",
    ),
    "urgency_raised": lambda _payload: (_("标为紧急"), ""),
    "urgency_lowered": lambda _payload: (_("改为不紧急"), ""),
    "choice_changed": lambda payload: (
        _("已修改照片是否公开") if payload.get("choice") == "photo" else _("已修改联系方式的选项"),
        "",
    ),
    "danger_denied": lambda _payload: (_("已确认没有人身危险"), ""),
    "danger_attended": lambda _payload: (_("社区已接手紧急情况"), ""),
    "photos_passed_on": lambda _payload: (_("社区已将补充的照片发给承办单位"), ""),
    "addition_handled": lambda _payload: (_("社区已处理补充内容"), ""),
    "transcript_checked": lambda _payload: (_("社区已核对录音文字"), ""),
    "recording_heard": lambda _payload: (_("社区已收听录音"), ""),
    "passed_on": lambda payload: (
        _("已转交%(place)s继续办理，编号和时限不变") % {"place": PLACE_NAMES.translate_name(payload["to_name"])},
        payload["text"],
    ),
    "ticket_noted": lambda payload: (_("已登记热线信息"), ""),
    "ticket_reply_saved": lambda payload: (_("已修改热线回复"), ""),
    "ticket_replied": lambda payload: (_("已回复热线"), ""),
    "ticket_reply_taken_back": lambda payload: (_("已改为未回复热线"), ""),
    "ticket_due_set": _describe_ticket_deadline_entry,
    "located": lambda payload: (_("已补充位置"), ""),
    "dispatch_text_saved": lambda _payload: (_("已保存派单内容"), ""),
    "petition_received": lambda payload: (_("已转交街道办书面办理"), ""),
    "petition_accepted": lambda payload: (_("已出具书面告知"), ""),
    "petition_declined": lambda payload: (_("已出具书面告知"), ""),
    "petition_extended": lambda payload: (_("已出具书面告知"), ""),
    "petition_answered": lambda payload: (_("已出具书面答复"), ""),
    "petition_served": lambda payload: (_("已登记文书送达"), ""),
    "referred": lambda payload: (
        _("此前转交有误，已重新转交") if "anew" in payload else _("已转交其他部门"),
        payload["where"],
    ),
    "withdrawn": _describe_withdrawal_entry,
    "withdrawal_taken_back": lambda _payload: (_("反映人恢复了已撤回的反映"), ""),
    "entered_by_mistake": lambda _payload: (_("录入有误，已撤销"), ""),
    "redacted": lambda payload: (_("应本人要求，原话已删除"), ""),
    "linked_to": lambda payload: (_("已合并到 %(number)s") % {"number": payload["matter"]}, ""),
    "unlinked_from": lambda payload: (_("已从 %(number)s 移出") % {"number": payload["matter"]}, payload["reason"]),
    "opened": lambda payload: (
        _("已从 %(number)s 拆分，单独办理") % {"number": payload["out_of"]} if "out_of" in payload else _("已受理"),
        payload["title"],
    ),
    "linked": _describe_link_entry,
    "speakers_marked": _describe_speakers_entry,
    "unlinked": _describe_unlink_entry,
    "recategorised": _describe_category_entry,
    "split": lambda payload: (
        ngettext("%(n)s 条反映已拆分到 %(number)s", "%(n)s 条反映已拆分到 %(number)s", payload["count"])
        % {"n": payload["count"], "number": payload["into"]},
        payload["reason"],
    ),
    "edited": lambda payload: (_("已修改标题和说明"), payload["title"]),
    "asked": _describe_assignment_entry,
    "handover_proposed": lambda payload: (
        _("申请转交%(unit)s，对方接单前仍由%(holder)s负责")
        % {"unit": NAMES.translate_name(payload["to_name"]), "holder": NAMES.translate_name(payload["holder_name"])},
        payload["text"],
    ),
    "handover_accepted": lambda payload: (
        _("已转交%(unit)s办理") % {"unit": NAMES.translate_name(payload["to_name"])},
        payload["text"],
    ),
    "handover_refused": lambda payload: (
        _("%(unit)s未接单，仍由原单位办理") % {"unit": NAMES.translate_name(payload["to_name"])},
        payload["text"],
    ),
    "accepted": lambda payload: (_("已接单"), payload["text"]),
    "acceptance_taken_back": lambda payload: (
        _("已撤回上一步，%(unit)s尚未接单") % {"unit": NAMES.translate_name(payload["unit"])},
        "",
    ),
    "declined": lambda payload: (
        _("不属于本单位职责，已于当天退回%(unit)s") % {"unit": NAMES.translate_name(payload["back_to_name"])},
        payload["reason"],
    ),
    "promised": _describe_commitment_entry,
    "brought_forward": lambda payload: (
        _("期限提前：%(days)s") % {"days": _format_old_and_new_dates(payload)},
        _format_commitment_and_reason(payload),
    ),
    "date_proposed": _describe_date_proposal_entry,
    "date_agreed": _describe_date_agreement_entry,
    "date_refused": lambda payload: (_("社区不同意延期，期限不变"), _format_commitment_and_reason(payload)),
    "milestone": _describe_milestone_entry,
    "paused": lambda payload: (
        _("暂停计时至 %(day)s：%(why)s")
        % {"day": _format_iso_day(payload["until"]), "why": PAUSE_REASONS[payload["reason"]]},
        payload["text"],
    ),
    "resumed": lambda payload: (_("已恢复计时"), ""),
    "late_told": lambda payload: (_describe_escalation_entry(payload), ""),
    "urged": lambda payload: (
        _("%(who)s催办：请%(unit)s在%(day)s前答复") % _build_supervision_params(payload),
        payload["text"],
    ),
    "nudged": lambda _payload: (_("一位反映人催了一次"), ""),
    "watched": lambda payload: (
        _("%(who)s督办：由%(unit)s办理，%(who)s将于%(day)s复查") % _build_supervision_params(payload),
        payload["text"],
    ),
    "unwatched": lambda payload: (_("%(who)s已结束督办") % {"who": _name_supervisor()}, payload["text"]),
    "reply_recounted": describe_recount,
    "holiday_skipped": lambda payload: (
        _("遇节假日，答复期限顺延至 %(due)s") % {"due": _format_iso_day(payload["due"])},
        "",
    ),
    "missed": lambda _payload: (_("有一项承诺已逾期，尚未办好"), ""),
    "progress": lambda payload: (_("反馈了进展"), payload["text"]),
    "delivered": lambda payload: (_("已办好，请反映人评价"), payload["text"]),
    "explained": lambda payload: (
        _("答复无法办理"),
        payload["text"] + "\n" + _("依据：%(ground)s") % {"ground": payload["ground"]},
    ),
    "judged": lambda payload: (
        _("一位反映人评价：已解决") if payload["solved"] else _("一位反映人评价：未解决"),
        "",
    ),
    "judgement_completed": lambda _payload: (_("一位反映人补充了评价"), ""),
    "judgement_taken_back": lambda _payload: (_("反映人误操作，已撤回评价"), ""),
    "settled": lambda payload: (_OUTCOMES[payload["outcome"]](), _format_evaluation_counts(payload["share"])),
    "recounted": lambda payload: (
        _("评价有变动，已重新统计。") + _OUTCOMES[payload["outcome"]](),
        _format_evaluation_counts(payload["share"]),
    ),
    "reopened": _describe_reopening_entry,
    "said_again": lambda payload: (_("反映人表示问题再次出现"), ""),
    "met": _describe_meeting_entry,
    "discussed": _describe_meeting_entry,
    "released": lambda payload: (_("决议 %(resolution)s 已撤销，该项不再办理") % payload, payload["what"]),
    "merged": lambda payload: (_("已与 %(number)s 合并办理") % {"number": payload["into"]}, payload["reason"]),
    "unmerged": lambda payload: (_("已取消合并"), payload["reason"]),
    "speakers_left": lambda _payload: (_("反映人已全部撤回，由社区决定是否继续办理"), ""),
    "kept_after_withdrawal": lambda _payload: (_("社区决定继续办理"), ""),
    "ended_as_withdrawn": lambda _payload: (_("因反映人撤回而结案，不计为解决"), ""),
    "taken_up_again": lambda payload: (
        _("已恢复办理，由%(unit)s负责") % {"unit": NAMES.translate_name(payload["holder_name"])},
        "",
    ),
    "replied": lambda payload: (_("公开答复"), payload["text"]),
    "put_right": describe_correction,
    "voice_put_right": describe_correction,
    "assistance_asked": lambda payload: (
        _("已请%(unit)s协办") % {"unit": NAMES.translate_name(payload["to_name"])},
        payload["text"],
    ),
    "assistance_reported": _describe_assistance_report,
    "assistance_ended": lambda payload: (
        _("%(unit)s不再协办") % {"unit": NAMES.translate_name(payload["to_name"])},
        payload["text"],
    ),
    "dispatch_link_revoked": lambda payload: (
        _("已停用%(unit)s的答复链接") % {"unit": NAMES.translate_name(payload["to_name"])},
        "",
    ),
    "dispatch_link_renewed": lambda payload: (
        _("已为%(unit)s生成新的答复链接") % {"unit": NAMES.translate_name(payload["to_name"])},
        "",
    ),
    "call_wanted": lambda payload: (_("请窗口联系反映人"), ""),
    "visit_arranged": lambda payload: (_("社区已和住户、承办单位约好上门"), ""),
    "called": lambda payload: (_("窗口已联系反映人"), ""),
}

AUTOMATIC_ACTOR_LABELS: dict[str, Callable[[], str]] = {  # entries that no person decides
    **dict.fromkeys(("settled", "recounted", "reopened"), lambda: _("根据评价结果")),
    "late_told": lambda: _("系统提示"),
    "reply_recounted": lambda: _("系统提示"),
    "holiday_skipped": lambda: _("系统提示"),
    "missed": lambda: _("系统提示"),
    "speakers_marked": lambda: _("系统统计"),
    "speakers_left": lambda: _("系统提示"),
}
WORDING_EVENT_TYPES = frozenset({"opened", "edited"})
TICKET_EVENT_TYPES = frozenset({"ticket_noted", "ticket_reply_saved", "ticket_replied", "ticket_reply_taken_back"})
PRIVATE = TICKET_EVENT_TYPES | {"slip_issued", "consented", "consent_withdrawn", "corrected", "confirmed", "located"}
PRIVATE |= {"urgency_raised", "urgency_lowered", "danger_attended", "addition_handled", "recording_heard"}
PRIVATE |= {"choice_changed", "danger_denied", "words_reviewed", corrections.VOICE_CORRECTED}
PRIVATE |= {"lost_slip_linked", "lost_slip_unlinked", "transcript_checked", "photos_passed_on"}
# A matter shares the thread of its first voice. These are the entries that the voice's own page shows; the others
# belong to the matter. "corrected" (the speaker added something) is left out, as that page lists the additions itself.
VOICE_EVENT_TYPES = (PRIVATE - {"corrected"}) | {
    *("heard", "speaker_corrected", "answered", "passed_on", "referred", "withdrawn", "entered_by_mistake"),
    *("redacted", "linked_to", "unlinked_from", "opened", "petition_received", "back_to_waiting"),
    "withdrawal_taken_back",
}
SECOND_PERSON_TEXTS: dict[str, Callable[[], str]] = {  # what the speaker did, told to the speaker: 您 goes before it
    "heard": lambda: _("反映了问题，社区已登记"),
    "slip_issued": lambda: _("领取了回执"),
    "corrected": lambda: _("补充了说明"),
    "confirmed": lambda: _("确认了记录无误"),
    "consented": lambda: _("同意公开原话"),
    "consent_withdrawn": lambda: _("不再公开原话"),
    "withdrawn": lambda: _("撤回了反映"),
    "withdrawal_taken_back": lambda: _("恢复了已撤回的反映"),
    "redacted": lambda: _("要求删除原话，已删除"),
}


def describe_voice_entry(line: EntryData) -> tuple[str, str]:
    """Return the headline and detail text of one voice or matter entry."""
    return _DESCRIBERS[line.verb](line.payload)


def _describe_actor_for_unit(entry: EntryData, actor_names: dict[str, str], worker: str) -> str:
    """Name the unit for which a worker recorded an entry, with who in the unit said so, and when."""
    params = {"unit": actor_names.get(entry.on_behalf_of, ""), "worker": worker}
    if "relayed" not in entry.payload:
        return _("%(unit)s（%(worker)s代录）") % params

    # Who answered is given either as a login, whose name reads "<unit> · <name>", or only as a role such as "head".
    answerer_ref = entry.payload["relayed"]["by"]
    at = datetime.fromisoformat(entry.payload["relayed"]["at"]).astimezone(ZONE)
    _unit, _dot, answerer_name = actor_names.get(answerer_ref, "").rpartition(" · ")
    answerer = answerer_name or str(UNIT_ROLES.get(answerer_ref, ""))
    params |= {"said": answerer, "at": f"{format_short_date(at.date())} {at:%H:%M}"}
    return _("%(unit)s（%(said)s于 %(at)s 答复，%(worker)s代录）") % params


# The register keeps these, but they are no steps of the matter.
_REGISTER_ONLY_EVENT_TYPES = frozenset({"recording_converted", "judgement_completed", "dispatch_text_saved"})


def _describe_actor(entry: EntryData, actor_names: dict[str, str]) -> str:
    who = actor_names.get(entry.actor) or get_resident_label(entry)
    if entry.verb in AUTOMATIC_ACTOR_LABELS:
        who = AUTOMATIC_ACTOR_LABELS[entry.verb]()

    if entry.on_behalf_of.startswith("unit:"):
        return _describe_actor_for_unit(entry, actor_names, who)
    if entry.on_behalf_of:
        return _("反映人（%(worker)s代办）") % {"worker": who}
    return who


def _describe_actor_to_speaker(entry: EntryData, actor_names: dict[str, str]) -> str:
    """Address the speaker as 您, and name the worker who made the entry for them, if any."""
    worker = actor_names.get(entry.actor)
    return _("您（%(worker)s代办）") % {"worker": worker} if worker else _("您")


def _load_public_photos(thread: Thread, entries: Sequence[EntryData]) -> dict[str, Attachment]:
    """Return a thread's public files by hash; no query runs if no entry names a photo."""
    if not any(entry.payload.get("photos") for entry in entries):
        return {}
    public_files = Attachment.objects.filter(thread=thread, audience=Attachment.PUBLIC)
    return {photo.sha256: photo for photo in public_files}


def _load_actor_names(entries: Sequence[EntryData]) -> dict[str, str]:
    """Return the public names of everybody who acted, was acted for, or had an answer relayed, by reference."""
    actor_refs = []
    for entry in entries:
        actor_refs += [entry.actor, entry.on_behalf_of]
        if "relayed" in entry.payload:
            actor_refs.append(entry.payload["relayed"]["by"])
    return get_public_actor_names(ref for ref in actor_refs if ref)


def _iter_shown_steps(
    rows: Sequence[Entry], entries: Sequence[EntryData], *, shows_private: bool
) -> Iterator[tuple[int, EntryData]]:
    """Yield each entry that the history shows, as it reads after any corrections, with a register `seq`.

    The register is never edited: a correction is a later entry. A corrected entry gets the `seq` of its latest
    correction, whose row holds the wording shown.
    """
    # A speaker can take back an evaluation, and with it the closure or reopening that it caused.
    undone_evaluation_seqs = find_undone_entries(entries)

    for position, entry in corrections.iter_standing_entries(entries):  # without those that a correction withdrew
        seq = rows[position].seq
        is_step = entry.verb in _DESCRIBERS and entry.verb not in _REGISTER_ONLY_EVENT_TYPES
        is_hidden = entry.verb in PRIVATE and not shows_private
        if is_step and not is_hidden and seq not in undone_evaluation_seqs:
            yield seq, entry


def build_thread_history(thread: Thread, *, private: bool = False, unabridged: bool = False) -> list[HistoryLine]:
    """Return a thread's history lines, oldest first, in four queries for any length.

    The steps in `PRIVATE` are hidden from the public. Both `private` and `unabridged` show them. `private` is for the
    speaker, who is also addressed as 您; `unabridged` is for staff.
    """
    rows = list(Entry.objects.filter(thread=thread).order_by("seq"))
    entries = apply_date_corrections(parse_entry_rows(rows))
    rows = [row for row in rows if row.verb != DAY_CORRECTED]  # one for each entry again
    photos_by_hash = _load_public_photos(thread, entries)
    actor_names = _load_actor_names(entries)

    # The entries that give a matter its title are not rewritten by corrections, so they can be compared by identity.
    last_wording = next((entry for entry in reversed(entries) if entry.verb in WORDING_EVENT_TYPES), None)

    history = []
    for seq, entry in _iter_shown_steps(rows, entries, shows_private=private or unabridged):
        headline, text = describe_voice_entry(entry)
        if entry.verb in WORDING_EVENT_TYPES and entry is not last_wording:
            text = ""  # a title is often changed because it should not have been public

        who = _describe_actor(entry, actor_names)
        # With "anew", it was staff who withdrew a mistyped voice, to type it in again.
        is_speakers_step = entry.verb in SECOND_PERSON_TEXTS and "anew" not in entry.payload
        if private and is_speakers_step:
            headline = SECOND_PERSON_TEXTS[entry.verb]()
            is_units_voice = entries[0].payload.get("unit")
            if not is_units_voice:  # a unit needs to see which of its staff spoke
                who = _describe_actor_to_speaker(entry, actor_names)

        photo_hashes = entry.payload.get("photos", ())
        photos = tuple(photos_by_hash[sha256] for sha256 in photo_hashes if sha256 in photos_by_hash)
        heard_at = datetime.fromisoformat(entry.payload["heard_at"]) if "heard_at" in entry.payload else None
        is_late = act_times.is_entered_late(entry)
        history.append(
            HistoryLine(
                at=act_times.get_act_time(entry) if is_late else entry.at,
                who=who,
                what=headline,
                text=text,
                verb=entry.verb,
                seq=seq,
                photos=photos,
                heard_at=heard_at,
                facts=entry.payload,
                typed_at=entry.at if is_late else None,
            )
        )
    return history
