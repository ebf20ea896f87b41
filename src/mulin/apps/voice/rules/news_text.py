"""Newspaper text about matters: a thread's entries become a short story, with varied phrasing.

What people wrote (commitments, progress) is quoted unchanged and joined by a few plain words. A `key` decides which of
several wordings is used. A deck is a story's subheading, and a weight says how newsworthy the story is.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any, Literal, NamedTuple

from mulin.apps.voice.rules.act_times import get_act_day
from mulin.apps.voice.rules.matter import LIVE, compute_matter_state_from_entries
from mulin.apps.voice.rules.state import parse_entry_date
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.publications.news import choose_wording, ensure_full_stop, format_chinese_count
from mulin.core.records.writing import EntryData

Tone = Literal["good", "late", ""]
MAX_QUESTION_TITLE_LENGTH = 16  # a longer title is no question
MAX_DECK_LENGTH = 18
_SENTENCES_PER_PARAGRAPH = 3
_OVERDUE_WEIGHT = 5
_PROMISED_WEIGHT = 4


class CommitmentStatus(NamedTuple):
    """A commitment's status as text, with a tone that says whether it was kept or late."""

    text: str
    tone: Tone


UNSOLVED = CommitmentStatus("未解决，重新办理", "late")


def compute_commitment_status(due: date, done: date | None, today: date) -> CommitmentStatus:
    """Return a commitment's status from its due date, its delivery date and today.

    >>> compute_commitment_status(date(2026, 3, 4), date(2026, 3, 6), date(2026, 4, 1))
    CommitmentStatus(text='逾期两天办好', tone='late')
    >>> compute_commitment_status(date(2026, 3, 4), date(2026, 3, 3), date(2026, 4, 1)).text
    '3月3日办好'
    """
    if done:
        days_late = (done - due).days
        if days_late > 0:
            return CommitmentStatus(f"逾期{format_chinese_count(days_late)}天办好", "late")
        return CommitmentStatus(f"{format_chinese_date(done)}办好", "good")

    days_late = (today - due).days
    if days_late > 0:
        return CommitmentStatus(f"逾期{format_chinese_count(days_late)}天，尚未办好", "late")
    return CommitmentStatus("尚未到期", "")


def describe_commitment_status(promise: CommitmentStatus, state: str) -> str:
    """Return a commitment's status text for the table; for an `UNSOLVED` one, say where its matter stands now.

    `state` is the `MatterStory.state` of the matter's story in the same issue, such as 已解决, or "" if it has none.

    >>> describe_commitment_status(UNSOLVED, "已解决")
    '曾重新办理，目前：已解决'
    """
    if promise != UNSOLVED:
        return promise.text
    if not state:
        return "当时未解决"
    # A state such as 未解决，重新办理，再次逾期 already says that the matter was reopened.
    is_still_reopened = state.startswith(UNSOLVED.text)
    return state if is_still_reopened else f"曾重新办理，目前：{state}"


def summarise_commitments(states: Sequence[CommitmentStatus], listed: int, today: date) -> tuple[str, ...]:
    """Return the summary paragraphs for the commitments table, with all figures counted here for that day."""
    on_time = sum(state.tone == "good" for state in states)
    overdue = sum("尚未办好" in state.text for state in states)
    unsolved = states.count(UNSOLVED)
    late = sum(state.tone == "late" for state in states) - overdue - unsolved  # those two have the tone "late" too
    not_due = len(states) - on_time - late - overdue - unsolved

    counts = [
        (on_time, "按时办好"),
        (late, "逾期办好"),
        (unsolved, "未解决，重新办理"),
        (overdue, "逾期未办好"),
        (not_due, "尚未到期"),
    ]
    parts = [f"{count}件{label}" for count, label in counts if count]

    summary = f"本期共有{len(states)}件承诺事项：" + "，".join(parts) + "。"
    table_note = f"下表列出其中{listed}件，未兑现的优先列出。" if listed < len(states) else ""
    return (summary + table_note, f"以上数据来自公开台账，截至{format_chinese_date(today)}。如有出入，欢迎向社区反映。")


def describe_overdue_matter(key: str, title: str, holder: str, due: date | None, today: date) -> str:
    """Return a newspaper line about an overdue matter."""
    if due is None:
        return f"{title}。{holder}尚未反馈。"
    days = format_chinese_count((today - due).days or 1)
    return choose_wording(
        key,
        f"{title}：由{holder}承办，期限为{format_chinese_date(due, today)}，已逾期{days}天。",
        f"{title}。{holder}尚未办好，已逾期{days}天。",
        f"{title}。应在{format_chinese_date(due, today)}前办理，{holder}尚未反馈结果。",
    )


def describe_new_matter(key: str, title: str, holder: str, due: date | None) -> str:
    """Return a newspaper line about a newly opened matter."""
    until = f"，最迟{format_chinese_date(due)}答复" if due else ""
    return choose_wording(key, f"{title}。{holder}正在处理{until}。", f"{title}：已交{holder}办理{until}。")


@dataclass(frozen=True)
class MatterStory:
    """A matter's newspaper story: title, subheading, paragraphs, weight and state."""

    title: str
    deck: str
    text: tuple[str, ...]
    weight: int
    state: str = ""


Payload = dict[str, Any]


def _narrate_commitment(key: str, on: date, payload: Payload) -> str:
    owner = payload["owner_name"]
    what = payload["what"].rstrip("。")
    due = format_chinese_date(parse_entry_date(payload["due"]), on)
    if payload.get("late"):
        return f"{owner}在{due}的期限过后才作出承诺：{what}。"
    return choose_wording(
        key + payload["id"],
        f"{owner}承诺{due}前办好：{what}。",
        f"{owner}接单后承诺：{what}，最迟{due}完成。",
        f"此事由{owner}承办，具体措施为：{what}，期限为{due}。",
        f"按照承诺，{owner}将在{due}前完成：{what}。",
        f"{owner}明确答复：{what}，不晚于{due}。",
        f"{owner}负责办理，承诺{what}，{due}前完成。",
    )


def _narrate_date_change(_key: str, on: date, payload: Payload) -> str:
    if "was" not in payload:
        return ""
    was = format_chinese_date(parse_entry_date(payload["was"]), on)
    due = format_chinese_date(parse_entry_date(payload["due"]), on)
    return f"{format_chinese_date(on)}，期限由{was}调整为{due}。"


def _narrate_delivery(key: str, on: date, payload: Payload) -> str:
    text = ensure_full_stop(payload["text"])
    return choose_wording(
        key + payload["id"],
        f"{format_chinese_date(on)}，承办单位反馈已办好。{text}",
        f"{text}办理结果于{format_chinese_date(on)}反馈。",
        f"{format_chinese_date(on)}有了结果：{text}",
    )


def _narrate_progress(key: str, on: date, payload: Payload) -> str:
    text = ensure_full_stop(payload["text"])
    return choose_wording(
        f"{key}{on}",
        f"{format_chinese_date(on)}有了新进展：{text}",
        f"{format_chinese_date(on)}，{text}",
        f"截至{format_chinese_date(on)}，{text}",
    )


def _narrate_milestone(_key: str, on: date, payload: Payload) -> str:
    text = ensure_full_stop(payload["text"])
    due = format_chinese_date(parse_entry_date(payload["due"]), on)
    return f"{text}下一步将在{due}前完成。"


def _narrate_reopening(key: str, on: date, payload: Payload) -> str:
    _solved, judged, _speakers = payload["share"]  # how many said "solved", evaluated, and could have
    holder = payload["holder_name"]
    if not judged:
        return f"但问题没有解决，已交上一级{holder}重新办理。"
    return choose_wording(
        f"{key}{on}",
        f"反映人表示问题没有解决，此事已交上一级{holder}重新办理。",
        f"居民反馈问题没有解决，按规定改由{holder}重新办理。",
        f"反映人评价为“未解决”，此事随即提级，交{holder}办理。",
    )


def _narrate_outcome(key: str, _on: date, payload: Payload) -> str:
    solved, judged, _speakers = payload["share"]
    if payload["outcome"] == "solved":
        if judged == 1:
            return choose_wording(
                key,
                "反映人确认问题已解决。",
                "办得好不好，由反映人说了算。这位居民表示，问题已解决。",
                "最后，反映人给出了“已解决”的评价。",
            )
        return f"{format_chinese_count(judged)}位反映人参加评价，其中{format_chinese_count(solved)}位确认已解决。"
    if payload["outcome"] == "explained":
        return "因上述原因，此事未能办成。如情况有变，可以再次反映。"
    return "办好后未收到评价，此事已结案，不计为解决。"


NARRATORS: dict[str, Callable[[str, date, Payload], str]] = {
    "promised": _narrate_commitment,
    "brought_forward": _narrate_date_change,
    "date_agreed": _narrate_date_change,
    "progress": _narrate_progress,
    "milestone": _narrate_milestone,
    "met": lambda key, on, payload: (
        choose_wording(key, f"{format_chinese_date(on)}，各方开会协商。", f"{format_chinese_date(on)}开会讨论了此事。")
        + ensure_full_stop(payload["text"])
    ),
    "delivered": _narrate_delivery,
    "explained": lambda _key, _on, payload: (
        f"{ensure_full_stop(payload['text'])}依据是{ensure_full_stop(payload['ground'])}"
    ),
    "replied": lambda _key, _on, payload: f"{payload['unit']}说：“{ensure_full_stop(payload['text'])}”",
    "paused": lambda _key, on, _payload: f"{format_chinese_date(on)}起暂停计时，期限相应顺延。",
    "reopened": _narrate_reopening,
    "said_again": lambda _key, on, _payload: f"{format_chinese_date(on)}，问题再次出现。",
    "settled": _narrate_outcome,
}
OUTCOMES = {"solved": "已解决", "explained": "未能办成，已说明原因"}
PARAGRAPH_ENDING_EVENT_TYPES = frozenset({"reopened", "settled", "explained"})  # a paragraph ends behind these


def _write_opening_paragraph(key: str, description: str, opened_on: date, voice_count: int) -> str:
    day = format_chinese_date(opened_on)
    about = ensure_full_stop(description)
    speaker_count_text = f"先后有{format_chinese_count(voice_count)}位居民反映此事。" if voice_count > 1 else ""
    opening = choose_wording(
        key,
        f"{about}{day}，社区受理了此事。",
        f"{day}，社区受理了居民反映的一个问题。{about}",
        f"此事于{day}受理。{about}",
    )
    return opening + speaker_count_text


def _narrate_entries(key: str, entries: Sequence[EntryData]) -> list[str]:
    """Return the paragraphs that tell a matter's steps."""
    paragraphs = []
    sentences: list[str] = []
    for entry in entries:
        if entry.verb in NARRATORS:
            sentences.append(NARRATORS[entry.verb](key, get_act_day(entry), entry.payload))
        ends_paragraph = entry.verb in PARAGRAPH_ENDING_EVENT_TYPES or len(sentences) == _SENTENCES_PER_PARAGRAPH
        if sentences and ends_paragraph:
            paragraphs.append("".join(sentences))
            sentences = []
    if sentences:
        paragraphs.append("".join(sentences))
    return paragraphs


def write_matter_story(
    key: str,
    title: str,
    description: str,
    lines: Sequence[EntryData],
    *,
    voices: int,
    today: date,
    overdue: bool = False,
    history: Sequence[EntryData] = (),
) -> MatterStory:
    """Write a matter's newspaper story, from its opening to its state today.

    `lines` are the entries to retell, without the steps that were taken back. They must include one whose verb is in
    `DECK_BUILDERS`. `history` are all the entries as they were written, which are replayed to find the open
    commitments; it defaults to `lines`.
    """
    opened = next(entry for entry in lines if entry.verb == "opened")
    opened_on = get_act_day(opened)
    paragraphs = [_write_opening_paragraph(key, description, opened_on, voices), *_narrate_entries(key, lines)]

    turning_point = next(entry for entry in reversed(lines) if entry.verb in DECK_BUILDERS)
    status_deck, status_weight = _describe_current_status(
        turning_point, history or lines, opened_on=opened_on, today=today, overdue=overdue
    )
    outcome = turning_point.payload.get("outcome", "")  # only the entry that closes a matter has one
    state = OUTCOMES.get(outcome, status_deck or "办理中")

    if outcome == "solved":
        result = next((entry.payload["text"] for entry in reversed(lines) if entry.verb == "delivered"), "")
        headline, deck = _choose_solved_matter_headline(key, title, extract_subheading(result), status_deck)
    else:
        headline, deck = title, status_deck

    was_reopened = any(entry.verb == "reopened" for entry in lines)
    weight = status_weight + 1 if was_reopened else status_weight
    return MatterStory(headline, deck, tuple(paragraphs), weight, state)


def _describe_current_status(
    turning_point: EntryData, history: Sequence[EntryData], *, opened_on: date, today: date, overdue: bool
) -> tuple[str, int]:
    """Return the subheading and weight of the matter's latest turn, unless it is overdue or has an open commitment."""
    days_taken = (get_act_day(turning_point) - opened_on).days
    deck, weight = DECK_BUILDERS[turning_point.verb](turning_point.payload, days_taken)
    if overdue:
        overdue_deck = f"{deck}，再次逾期" if turning_point.verb == "reopened" else "已逾期，尚未办好"
        return overdue_deck, max(weight, _OVERDUE_WEIGHT)
    return _describe_next_commitment(history, today) or (deck, weight)


def _describe_next_commitment(entries: Sequence[EntryData], today: date) -> tuple[str, int] | None:
    """Return the subheading and weight for the open commitment due first, or None if there is none."""
    state = compute_matter_state_from_entries(entries)
    if state is None or state.phase not in LIVE:
        return None

    owners = {entry.payload["id"]: entry.payload["owner_name"] for entry in entries if entry.verb == "promised"}
    waiting = [(commitment.due, owners[commitment.id]) for commitment in state.commitments if not commitment.delivered]
    if not waiting:
        return None

    due, owner = min(waiting)
    if due < today:
        return f"原定{format_chinese_date(due, today)}，尚未办好", _OVERDUE_WEIGHT
    return f"{owner}承诺{format_chinese_date(due, today)}前办好", _PROMISED_WEIGHT


def extract_subheading(text: str) -> str:
    """Return the leading clauses of a text that stand alone and fit below a headline, or "" if none do.

    >>> extract_subheading("请来老石匠，十九级，每级錾了六道，没用机器，桥没受震。")
    '请来老石匠，十九级，每级錾了六道'
    """
    subheading = ""
    for clause in re.split("(?<=[，；。：])", text.strip()):  # each clause keeps its closing mark
        if len(subheading + clause) > MAX_DECK_LENGTH or subheading.endswith("。"):
            break
        subheading += clause

    subheading = subheading.rstrip("，；。：")
    return subheading if subheading.count("“") == subheading.count("”") else ""


def _choose_solved_matter_headline(key: str, title: str, result: str, deck: str) -> tuple[str, str]:
    """Return the title and subheading of a solved matter, varied so that a page does not repeat itself."""
    if len(title) > MAX_QUESTION_TITLE_LENGTH or title.endswith(("？", "。", "！")):
        return title, deck
    if not result:
        return choose_wording(key, (f"{title}？\n解决了", deck), (title, deck))
    return choose_wording(
        key, (f"{title}？\n解决了", result), (title, deck), (title, f"{result}：解决了"), (title, f"解决了：{result}")
    )


def _describe_closed_matter(payload: Payload, days: int) -> tuple[str, int]:
    """Return the subheading and news weight of a closed matter's story, by its outcome."""
    decks = {
        "solved": (f"从受理到解决，用时{format_chinese_count(max(1, days))}天", 6),
        "explained": ("未能办成，原因已说明", 5),
        "unjudged": ("已办好，未收到评价", 3),
    }
    return decks[payload["outcome"]]


# For each step that can be a story's latest turn, a function that returns its subheading and news weight.
DECK_BUILDERS: dict[str, Callable[[Payload, int], tuple[str, int]]] = {
    "settled": _describe_closed_matter,
    "reopened": lambda _payload, _days: ("未解决，重新办理", 6),
    "explained": lambda _payload, _days: ("无法办理，已说明原因", 5),
    "delivered": lambda _payload, _days: ("已办好，待反映人评价", 5),
    "met": lambda _payload, _days: ("已开会协商", 4),
    "milestone": lambda payload, _days: (
        f"已列入计划，下一步{format_chinese_date(parse_entry_date(payload['due']))}前",
        4,
    ),
    "promised": lambda _payload, _days: ("", 4),  # see `_describe_next_commitment`
}
