"""Newspaper text about matters: a thread's entries become a short story, with varied phrasing.

What people wrote (commitments, progress) is quoted unchanged and joined by a few plain words.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any, Literal, NamedTuple

from mulin.apps.voice.rules.matter import LIVE, compute_matter_state_from_entries
from mulin.apps.voice.rules.state import parse_entry_date
from mulin.core.dates import to_local_date
from mulin.core.publications.news import choose_wording, ensure_full_stop, format_chinese_count, format_chinese_date
from mulin.core.records.writing import EntryData

Tone = Literal["good", "late", ""]
MAX_QUESTION_TITLE_LENGTH = 16  # a longer title is no question
MAX_DECK_LENGTH = 18


class CommitmentStatus(NamedTuple):
    """A commitment's status as text, with a tone that says whether it was kept or late."""

    text: str
    tone: Tone


UNSOLVED = CommitmentStatus("没有解决，重新来过", "late")


def compute_commitment_status(due: date, done: date | None, today: date) -> CommitmentStatus:
    """Return a commitment's status from its due date, its delivery date and today.

    >>> compute_commitment_status(date(2026, 3, 4), date(2026, 3, 6), date(2026, 4, 1))
    CommitmentStatus(text='晚了两天办完', tone='late')
    >>> compute_commitment_status(date(2026, 3, 4), date(2026, 3, 3), date(2026, 4, 1)).text
    '3月3日办完'
    """
    if done:
        late = (done - due).days
        return (
            CommitmentStatus(f"晚了{format_chinese_count(late)}天办完", "late")
            if late > 0
            else CommitmentStatus(f"{format_chinese_date(done)}办完", "good")
        )
    late = (today - due).days
    return (
        CommitmentStatus(f"晚了{format_chinese_count(late)}天，还没办完", "late")
        if late > 0
        else CommitmentStatus("还没到日子", "")
    )


def describe_commitment_status(promise: CommitmentStatus, state: str) -> str:
    """Return a commitment's status text; a failed one adds its matter's state, if the newspaper issue has it.

    >>> describe_commitment_status(UNSOLVED, "解决了")
    '返过工，现在：解决了'
    """
    if promise != UNSOLVED:
        return promise.text
    if not state:
        return "那一回没有解决"
    return state if state.startswith(UNSOLVED.text) else f"返过工，现在：{state}"


def summarise_commitments(states: Sequence[CommitmentStatus], listed: int, today: date) -> tuple[str, ...]:
    """Return the summary paragraphs for the commitments table, with all figures counted here for that day."""
    good = sum(state.tone == "good" for state in states)
    owed = sum("还没办完" in state.text for state in states)
    unsolved = states.count(UNSOLVED)
    late = sum(state.tone == "late" for state in states) - owed - unsolved
    parts = [f"{good}件按时办完" if good else "", f"{late}件办完了，可是晚了" if late else ""]
    parts += [
        f"{unsolved}件没有解决，重新来过" if unsolved else "",
        f"{owed}件过了日子还没办完" if owed else "",
        f"{n}件还没到日子" if (n := len(states) - good - late - owed - unsolved) else "",
    ]
    told = f"这一期，有{len(states)}件答应过的事要对一对：" + "，".join(part for part in parts if part) + "。"
    rest = f"表里是其中{listed}件，先列没做到的。" if listed < len(states) else ""
    return (told + rest, f"数目是{format_chinese_date(today)}从台账里数出来的。您要是觉得哪一件不对，拿着这张纸来说。")


def describe_overdue_matter(key: str, title: str, holder: str, due: date | None, today: date) -> str:
    """Return a newspaper line about an overdue matter."""
    if due is None:
        return f"{title}。{holder}还没有交代。"
    days = format_chinese_count((today - due).days or 1)
    return choose_wording(
        key,
        f"{title}：归{holder}，说好{format_chinese_date(due, today)}，晚了{days}天。",
        f"{title}。{holder}还欠着，过了{days}天。",
        f"{title}。该在{format_chinese_date(due, today)}以前有结果，{holder}还没有交代。",
    )


def describe_new_matter(key: str, title: str, holder: str, due: date | None) -> str:
    """Return a newspaper line about a newly opened matter."""
    until = f"，最迟{format_chinese_date(due)}答复" if due else ""
    return choose_wording(key, f"{title}。{holder}在看{until}。", f"{title}：先到了{holder}手里{until}。")


@dataclass(frozen=True)
class MatterStory:
    """A matter's newspaper story: title, subheading, paragraphs, weight and state."""

    title: str
    deck: str
    text: tuple[str, ...]
    weight: int
    state: str = ""


Payload = dict[str, Any]


def _narrate_commitment(key: str, on: date, fact: Payload) -> str:
    owner = fact["owner_name"]
    what = fact["what"].rstrip("。")
    due = format_chinese_date(parse_entry_date(fact["due"]), on)
    if fact.get("late"):
        return f"过了{due}，{owner}才答应办这一样：{what}。"
    return choose_wording(
        key + fact["id"],
        f"{owner}答应，{due}以前办好这一样：{what}。",
        f"{owner}接了下来：{what}，最迟{due}。",
        f"谁来办？{owner}。怎么办？{what}。日子也说定了，{due}。",
        f"{due}以前，{owner}要办好的是：{what}。",
        f"{owner}给了一句准话：{what}，不过{due}。",
        f"这件事归{owner}。说好的是{what}，日子定在{due}。",
    )


def _narrate_date_change(_key: str, on: date, fact: Payload) -> str:
    if "was" not in fact:
        return ""
    was = format_chinese_date(parse_entry_date(fact["was"]), on)
    due = format_chinese_date(parse_entry_date(fact["due"]), on)
    return f"{format_chinese_date(on)}说定了新的日子：原来答应{was}，现在{due}。"


def _narrate_delivery(key: str, on: date, fact: Payload) -> str:
    text = ensure_full_stop(fact["text"])
    return choose_wording(
        key + fact["id"],
        f"{format_chinese_date(on)}，办完了。{text}",
        f"{text}这是{format_chinese_date(on)}的事。",
        f"到了{format_chinese_date(on)}，{text}",
    )


def _narrate_progress(key: str, on: date, fact: Payload) -> str:
    text = ensure_full_stop(fact["text"])
    return choose_wording(
        f"{key}{on}",
        f"{format_chinese_date(on)}传来消息，{text}",
        f"{format_chinese_date(on)}，{text}",
        f"到{format_chinese_date(on)}，{text}",
    )


def _narrate_reopening(key: str, on: date, fact: Payload) -> str:
    judged = bool(fact["share"][1])
    holder = fact["holder_name"]
    if not judged:
        return f"可是没有解决。重新来过，往上一级，归{holder}。"
    return choose_wording(
        f"{key}{on}",
        f"提意见的邻居去看了，说没有解决。不算数，重新来过，往上一级，归{holder}。",
        f"邻居看过，摇了头：没有解决。照规矩再来一回，这一回归{holder}。",
        f"请提意见的邻居来评，评的是“没有解决”。于是往上一级，交给{holder}。",
    )


def _narrate_outcome(key: str, _on: date, fact: Payload) -> str:
    yes, judged, _all = fact["share"]
    if fact["outcome"] == "solved":
        if judged == 1:
            return choose_wording(
                key,
                "提意见的邻居看过，说：解决了。",
                "办得好不好，由提意见的人说了算。这位邻居说，解决了。",
                "最后请提意见的邻居来评。答复是三个字：解决了。",
            )
        return f"提过意见的邻居里，{format_chinese_count(judged)}位来评，{format_chinese_count(yes)}位说解决了。"
    if fact["outcome"] == "explained":
        return "这一回没有办成，原因就是上面这些。情况变了，还可以再提。"
    return "办完以后没有人来评。没有人说解决，就不能算解决，只记“了结”。"


NARRATORS: dict[str, Callable[[str, date, Payload], str]] = {
    "promised": _narrate_commitment,
    "brought_forward": _narrate_date_change,
    "date_agreed": _narrate_date_change,
    "progress": _narrate_progress,
    "milestone": lambda _key, on, fact: (
        f"{ensure_full_stop(fact['text'])}下一步，{format_chinese_date(parse_entry_date(fact['due']), on)}以前。"
    ),
    "met": lambda key, on, fact: (
        choose_wording(key, f"{format_chinese_date(on)}，大家坐下来谈了一回。", f"{format_chinese_date(on)}开会议过。")
        + ensure_full_stop(fact["text"])
    ),
    "delivered": _narrate_delivery,
    "explained": lambda _key, _on, fact: f"{ensure_full_stop(fact['text'])}依据是{ensure_full_stop(fact['ground'])}",
    "replied": lambda _key, _on, fact: f"{fact['unit']}说：“{ensure_full_stop(fact['text'])}”",
    "paused": lambda _key, on, _fact: f"{format_chinese_date(on)}起暂停计时，说好的日子往后顺延。",
    "reopened": _narrate_reopening,
    "said_again": lambda _key, on, _fact: f"{format_chinese_date(on)}，又出了问题。",
    "settled": _narrate_outcome,
}
OUTCOMES = {"solved": "解决了", "explained": "没有办成，说明了原因"}
PARAGRAPH_ENDING_EVENT_TYPES = frozenset({"reopened", "settled", "explained"})  # a paragraph ends behind these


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

    `history` has the entries as written where `lines` leaves out steps that were taken back.
    """
    opened = next(line for line in lines if line.verb == "opened")
    on = format_chinese_date(to_local_date(opened.at))
    about = ensure_full_stop(description)
    several = f"说这件事的，前后有{format_chinese_count(voices)}位邻居。" if voices > 1 else ""
    paragraphs = [
        choose_wording(
            key, f"{about}{on}，这件事记进了台账。", f"{on}，有邻居来说一件事。{about}", f"事情是{on}说起来的。{about}"
        )
        + several
    ]
    run: list[str] = []
    for line in lines:
        if line.verb in NARRATORS:
            run.append(NARRATORS[line.verb](key, to_local_date(line.at), line.payload))
        if run and (line.verb in PARAGRAPH_ENDING_EVENT_TYPES or len(run) == 3):
            paragraphs.append("".join(run))
            run = []
    if run:
        paragraphs.append("".join(run))
    turn = next(line for line in reversed(lines) if line.verb in DECK_BUILDERS)
    deck, weight = DECK_BUILDERS[turn.verb](turn.payload, (to_local_date(turn.at) - to_local_date(opened.at)).days)
    if overdue:
        deck = f"{deck}，又晚了" if turn.verb == "reopened" else "过了日子，还没有办完"
        weight = max(weight, 5)
    elif owed := _describe_next_commitment(history or lines, today):
        deck, weight = owed
    state = OUTCOMES.get(turn.payload.get("outcome", ""), deck or "还在办")
    if turn.payload.get("outcome") == "solved":
        done = next((line.payload["text"] for line in reversed(lines) if line.verb == "delivered"), "")
        title, deck = _choose_solved_matter_headline(key, title, extract_subheading(done), deck)
    return MatterStory(title, deck, tuple(paragraphs), weight + any(line.verb == "reopened" for line in lines), state)


def _describe_next_commitment(lines: Sequence[EntryData], today: date) -> tuple[str, int] | None:
    """Return the subheading and weight for the open commitment due first, or None if there is none."""
    state = compute_matter_state_from_entries(lines)
    if state is None or state.phase not in LIVE:
        return None
    owners = {line.payload["id"]: line.payload["owner_name"] for line in lines if line.verb == "promised"}
    waiting = [(one.due, owners[one.id]) for one in state.promises if not one.delivered]
    if not waiting:
        return None
    due, owner = min(waiting)
    if due < today:
        return f"说好{format_chinese_date(due, today)}，还没有办完", 5
    return f"{owner}答应{format_chinese_date(due, today)}以前办好", 4


def extract_subheading(text: str) -> str:
    """Return the leading clauses of a text that stand alone and fit below a headline, or "" if none do.

    >>> extract_subheading("请来老石匠，十九级，每级錾了六道，没用机器，桥没受震。")
    '请来老石匠，十九级，每级錾了六道'
    """
    found = ""
    for clause in re.split("(?<=[，；。：])", text.strip()):
        if len(found + clause) > MAX_DECK_LENGTH or found.endswith("。"):
            break
        found += clause
    found = found.rstrip("，；。：")
    return found if found.count("“") == found.count("”") else ""


def _choose_solved_matter_headline(key: str, title: str, done: str, deck: str) -> tuple[str, str]:
    """Return the title and subheading of a solved matter, varied so that a page does not repeat itself."""
    if len(title) > MAX_QUESTION_TITLE_LENGTH or title.endswith(("？", "。", "！")):
        return title, deck
    if not done:
        return choose_wording(key, (f"{title}？\n解决了", deck), (title, deck))
    return choose_wording(
        key, (f"{title}？\n解决了", done), (title, deck), (title, f"{done}：解决了"), (title, f"解决了：{done}")
    )


def _describe_closed_matter(fact: Payload, days: int) -> tuple[str, int]:
    """Return the subheading and news weight of a closed matter's story, by its outcome."""
    decks = {
        "solved": (f"从说起来到解决，{format_chinese_count(max(1, days))}天", 6),
        "explained": ("没有办成，为什么", 5),
        "unjudged": ("办完了，没有人来评", 3),
    }
    return decks[fact["outcome"]]


DECK_BUILDERS: dict[str, Callable[[Payload, int], tuple[str, int]]] = {
    "settled": _describe_closed_matter,
    "reopened": lambda _fact, _days: ("没有解决，重新来过", 6),
    "explained": lambda _fact, _days: ("办不成，原因说清楚", 5),
    "delivered": lambda _fact, _days: ("办完了，等提意见的邻居来评", 5),
    "met": lambda _fact, _days: ("坐下来谈过了", 4),
    "milestone": lambda fact, _days: (f"排进计划，下一步{format_chinese_date(parse_entry_date(fact['due']))}以前", 4),
    "promised": lambda _fact, _days: ("", 4),  # see `_describe_next_commitment`
}
