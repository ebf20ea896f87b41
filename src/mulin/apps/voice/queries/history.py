"""The history of a voice or matter for staff, worded in administrative terms."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from datetime import date, datetime, timedelta
from typing import Any, NamedTuple

from django.urls import reverse
from django.utils.functional import Promise
from django.utils.translation import gettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.corrections import CorrectionDetails
from mulin.apps.voice.queries.speaker_input import Supplement
from mulin.apps.voice.queries.timeline import HistoryLine
from mulin.apps.voice.rules import deadlines
from mulin.apps.voice.rules.corrections import CORRECTION_EVENT_TYPES
from mulin.apps.voice.rules.pausing import PAUSE_REASONS
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.groups.queries import NAMES
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.records.models import Thread
from mulin.core.workbench import TimelineItem


class EntryWording(NamedTuple):
    """A register entry's title, icon and colour for staff; lacking title or values, the public text is used."""

    title: str | Promise = ""
    icon: str = "check"
    tone: str = ""


_WORDINGS = {
    "heard": EntryWording(pgettext_lazy("history", "登记诉求"), "inbox"),
    "speaker_corrected": EntryWording(pgettext_lazy("history", "更正反映人"), "pencil-line"),
    "passed_on": EntryWording(_("转给%(to_name)s，编号和时限不变"), "send"),
    "withdrawn": EntryWording(icon="undo-2"),
    "linked_to": EntryWording(icon="merge"),
    "opened": EntryWording(pgettext_lazy("history", "受理"), "inbox"),
    "linked": EntryWording(icon="users-round"),
    "unlinked": EntryWording(pgettext_lazy("history", "移出诉求"), "split"),
    "split": EntryWording(_("拆分出 %(into)s"), "split"),
    "recategorised": EntryWording(icon="layers"),
    "edited": EntryWording(pgettext_lazy("history", "编辑标题和说明"), "file-text"),
    "asked": EntryWording(_("派单给%(to_name)s"), "send"),
    "handover_proposed": EntryWording(_("申请改派给%(to_name)s"), "send", "gold"),
    "handover_accepted": EntryWording(_("%(to_name)s签收改派")),
    "handover_refused": EntryWording(_("%(to_name)s拒收改派"), "circle-x"),
    "accepted": EntryWording(pgettext_lazy("history", "签收")),
    "acceptance_taken_back": EntryWording(pgettext_lazy("history", "撤回签收"), "undo-2"),
    "declined": EntryWording(_("退单，交%(back_to_name)s"), "undo-2", "warm"),
    "promised": EntryWording(icon="calendar-days"),
    "brought_forward": EntryWording(_("承诺时限从 %(was)s 提前到 %(due)s"), "calendar-days"),
    "date_proposed": EntryWording(_("申请延期到 %(due)s"), "hourglass", "gold"),
    "date_agreed": EntryWording(_("同意延期：从 %(was)s 到 %(due)s"), "hourglass"),
    "date_refused": EntryWording(_("不同意延期"), "circle-x"),
    "milestone": EntryWording(icon="calendar-days"),
    "paused": EntryWording(_("挂起至 %(until)s：%(why)s"), "pause", "gold"),
    "resumed": EntryWording(pgettext_lazy("history", "恢复计时"), "clock"),
    "late_told": EntryWording(_("已逾期，自动上报%(to_name)s"), "triangle-alert", "warm"),
    "urged": EntryWording(_("催办：请%(to_name)s在 %(due)s 前回复"), "megaphone", "warm"),
    "nudged": EntryWording(_("反映人催办"), "megaphone", "gold"),
    "watched": EntryWording(_("督办：%(to_name)s承办，%(due)s 复查"), "eye", "warm"),
    "unwatched": EntryWording(pgettext_lazy("history", "结束督办"), "eye-off"),
    "reply_recounted": EntryWording(_("放假安排有变，答复期限调整为 %(due)s"), "calendar-days"),
    "holiday_skipped": EntryWording(_("遇节假日，答复期限顺延至 %(due)s"), "calendar-days"),
    "missed": EntryWording(_("有一项承诺已逾期"), "triangle-alert", "warm"),
    "progress": EntryWording(pgettext_lazy("history", "反馈进展"), "camera"),
    "delivered": EntryWording(pgettext_lazy("history", "办结"), "circle-check"),
    "explained": EntryWording(_("无法办理"), "circle-x"),
    "reopened": EntryWording(_("未解决，提级重办：%(holder_name)s"), "rotate-ccw", "warm"),
    "said_again": EntryWording(icon="rotate-ccw", tone="warm"),
    "met": EntryWording(icon="vote"),
    "discussed": EntryWording(icon="vote"),
    "merged": EntryWording(_("合并到 %(into)s"), "merge"),
    "unmerged": EntryWording(pgettext_lazy("history", "取消合并"), "split"),
    "speakers_left": EntryWording(icon="undo-2", tone="gold"),
    "ended_as_withdrawn": EntryWording(_("结案：反映人已撤回"), "flag"),
    "taken_up_again": EntryWording(icon="rotate-ccw"),
    "withdrawal_taken_back": EntryWording(icon="rotate-ccw"),
    "replied": EntryWording(icon="message-circle-heart"),
    "put_right": EntryWording(icon="pencil-line", tone="gold"),
    "voice_put_right": EntryWording(icon="pencil-line", tone="gold"),
    "assistance_asked": EntryWording(icon="users-round"),
    "assistance_ended": EntryWording(icon="minus"),
    "ticket_due_set": EntryWording(icon="clock"),
    "dispatch_link_revoked": EntryWording(icon="lock"),
    "dispatch_link_renewed": EntryWording(icon="link"),
    "call_wanted": EntryWording(pgettext_lazy("history", "请社区联系反映人"), "phone"),
    "visit_arranged": EntryWording(icon="door-open"),
    "called": EntryWording(_("已联系反映人"), "phone"),
}
_WORDINGS_BY_PAYLOAD_KEY = {
    ("opened", "out_of"): EntryWording(icon="split"),  # split out of another matter
    ("asked", "from"): EntryWording(_("从%(from_name)s改派给%(to_name)s"), "send"),
}
_JUDGED_SOLVED = EntryWording(_("回访：反映人确认已解决"), "message-circle-heart")
_JUDGED_UNSOLVED = EntryWording(_("回访：反映人表示未解决"), "message-circle-heart", "warm")
_OUTCOMES = {"solved": _("结案：已解决"), "explained": _("结案：已解释，未解决"), "unjudged": _("结案：未评价")}


def _choose_timeline_entry_wording(line: HistoryLine) -> EntryWording:
    payload = line.facts
    if line.verb == "judged":
        return _JUDGED_SOLVED if payload["solved"] else _JUDGED_UNSOLVED
    if line.verb == "settled":
        return EntryWording(_OUTCOMES[payload["outcome"]], "flag")
    if line.verb == "late_told" and payload["step"] >= deadlines.LEADERS:
        return _WORDINGS[line.verb]._replace(title=_("已逾期，自动上报街道领导班子"))
    for (verb, key), wording in _WORDINGS_BY_PAYLOAD_KEY.items():
        if line.verb == verb and key in payload:
            return wording
    if line.verb == "withdrawn" and "anew" not in payload:  # with `anew`, staff typed a mistyped voice in again
        return EntryWording(_("反映人撤回诉求"), "undo-2")
    return _WORDINGS.get(line.verb, EntryWording())


def _format_payload_value(facts: dict[str, Any], name: str) -> object:
    """Return the text for one placeholder of a title: `why` is a pause's reason, and `…_name` a unit's name."""
    if name == "why":
        return PAUSE_REASONS[facts["reason"]]
    if name in {"due", "was", "until"}:
        return format_short_date(date.fromisoformat(facts[name]))
    return NAMES.translate_name(facts[name]) if name.endswith("_name") else facts[name]


def _build_entry_title(line: HistoryLine, wording: EntryWording) -> str:
    """Fill in the staff title, or return the public text (`line.what`) if there is no title or a value is missing."""
    template = str(wording.title)
    try:
        names = re.findall(r"%\((\w+)\)", template)  # "due" of "%(due)s"
        values = {name: _format_payload_value(line.facts, name) for name in names}
        title = template % values
    except KeyError:
        return line.what
    return title or line.what


def load_correction_details(thread: Thread, lines: Iterable[HistoryLine]) -> CorrectionDetails:
    """Load the private side of the corrections in a history; without any, nothing is queried."""
    return CorrectionDetails(thread, [line.facts for line in lines if line.verb in CORRECTION_EVENT_TYPES])


def build_entry_timeline(
    lines: Iterable[HistoryLine], corrections: CorrectionDetails | None = None
) -> Iterator[TimelineItem]:
    """Yield a timeline item for each history line, and one for each document attached to it.

    With `corrections`, which only local staff get, a correction shows its reason and the wrong version.
    """
    for line in lines:
        wording = _choose_timeline_entry_wording(line)
        files = [(attachment, reverse("photo", args=[attachment.uuid])) for attachment in line.photos]
        photos = [
            (url, attachment.caption or _("办理照片"))
            for attachment, url in files
            if attachment.content_type == "image/jpeg"
        ]

        title = _build_entry_title(line, wording)
        text = "" if line.verb == "opened" else line.text
        if corrections is not None and line.verb in CORRECTION_EVENT_TYPES:
            text = "\n".join(filter(None, [text, *corrections.describe(line.facts)]))
            photos += corrections.list_removed_photos(line.facts)

        at = to_local_date(line.at) if line.typed_at else line.at  # a late entry rarely knows its hour
        who = mark_late_entry(line.who, line.at, line.typed_at)
        yield TimelineItem(at, title, who, text, icon=wording.icon, tone=wording.tone, photos=tuple(photos))
        for attachment, url in files:
            if attachment.content_type != "image/jpeg":
                yield TimelineItem(at, _("单据（PDF）"), who, href=url, icon="file-text")


def build_supplement_timeline(added: Iterable[Supplement], *, linked: bool) -> Iterator[TimelineItem]:
    """Yield a timeline item for each supplement; `linked` adds a link for those who may open the voice."""
    for supplement in added:
        files = [(attachment, reverse("voice:her_photo", args=[attachment.uuid])) for attachment in supplement.photos]
        photo_urls = [url for attachment, url in files if attachment.width]  # only a photo has a width
        document_urls = [url for attachment, url in files if not attachment.width]
        yield TimelineItem(
            supplement.at,
            supplement.what,
            gettext("反映人"),
            quote=supplement.text,
            href=reverse("voice:voice_desk", args=[supplement.number]) if linked else "",
            icon="message-circle-heart",
            tone="warm" if supplement.is_unsolved_reason else "",
            photos=tuple((url, _("反映人提供的照片")) for url in photo_urls),
            recording=reverse("voice:recording", args=[supplement.recording]) if supplement.recording else "",
            recording_text=supplement.transcript.shown_text if supplement.transcript else "",
            recording_note=supplement.transcript.standing if supplement.transcript else "",
        )

        for url in document_urls:
            yield TimelineItem(supplement.at, _("附件"), gettext("反映人"), href=url, icon="file-text")


def build_original_words_timeline(voices: Iterable[Voice], *, staff: bool) -> Iterator[TimelineItem]:
    """Yield a timeline item for each voice's original words; a unit gets only public ones, without names."""
    for voice in voices:
        if voice.words.shredded_at or voice.is_me_too:
            continue
        if not staff and not voice.shows_words:
            continue

        readers = gettext("本人同意公开") if voice.words_public else gettext("原话不公开")
        yield TimelineItem(
            voice.heard_at,
            _("诉求原话"),
            f"{voice.speaker_label} · {readers}" if staff else readers,
            quote=voice.shown_words if staff else voice.public_words,
            href=reverse("voice:voice_desk", args=[voice.thread.number]) if staff else "",
            icon="message-circle-heart",
        )


def _get_sorting_time(item: TimelineItem) -> datetime:
    """Return an item's time; one with only a day was typed after everything else of that day."""
    if isinstance(item.at, datetime):
        return item.at
    return end_of_day(item.at or date.min) - timedelta(microseconds=1)


def sort_newest_first(items: Iterable[TimelineItem]) -> list[TimelineItem]:
    """Sort timeline items newest first; items with the same time end up in reverse input order."""
    oldest_first = sorted(items, key=_get_sorting_time)
    return oldest_first[::-1]
