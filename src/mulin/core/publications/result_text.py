"""Recorded words as parts of a result's sentences. They are quoted, joined or cut between clauses, never reworded."""

from __future__ import annotations

import re
from collections.abc import Iterable

from mulin.core.publications.news import ensure_full_stop
from mulin.core.publications.summary_titles import quote_title

_REFERENCE = re.compile(r"（[A-Z0-9]+-\d{4}-\d{6,}-\d）")
_LONGEST_HEADLINE = 22
_SHORTEST_HEADLINE = 8  # fewer characters, such as 已处理完毕, do not say what was done
_SHORTEST_DECISION = 5  # 同意 or 照此办理 does not say what


def join_recorded_texts(texts: Iterable[str]) -> str:
    """Join texts and their lines into one sentence, without repeats and reference numbers in brackets.

    >>> join_recorded_texts(["装灯。", "装灯", "续签合同（HT-2026-000043-4）。"])
    '装灯；续签合同。'
    """
    lines = [_REFERENCE.sub("", line).strip().rstrip("。；，") for text in texts for line in text.splitlines()]
    sentence = "；".join(dict.fromkeys(filter(None, lines)))
    return f"{sentence}。" if sentence.endswith("）") else ensure_full_stop(sentence)


def extract_headline(text: str, *, shortest: int = _SHORTEST_HEADLINE) -> str:
    """Return a text's first sentence if it can stand as a headline, or "". A part of it might say the opposite.

    >>> extract_headline("中心花园装了8张长椅。位置由居民选定。"), extract_headline("已处理。")
    ('中心花园装了8张长椅', '')
    """
    sentence = text.partition("。")[0]
    is_whole = sentence.count("“") == sentence.count("”")
    return sentence if is_whole and shortest <= len(sentence) <= _LONGEST_HEADLINE else ""


def write_decision_headline(disposition: str) -> str:
    """Return a headline that gives a meeting's result and does not read as if it had been carried out, or "".

    >>> write_decision_headline("通过：东门加装路灯。"), write_decision_headline("同意")
    ('议定：东门加装路灯', '')
    """
    verdict, _colon, motion = disposition.partition("：")
    label, words = ("议定", motion) if verdict in ("通过", "定了") else ("商议结果", disposition)
    gist = extract_headline(join_recorded_texts([words]), shortest=_SHORTEST_DECISION)
    return f"{label}：{gist}" if gist else ""


def name_question(question: str, *told: str) -> str:
    """Return the words that say what a meeting decided on, or "" if one of the `told` texts has them.

    >>> name_question("停车收费方案", "照此执行"), name_question("修村道", "同意修村道")
    ('就“停车收费方案”', '')
    """
    return "" if any(question in text for text in told) else f"就{quote_title(question)}"


def describe_item_result(disposition: str) -> str:
    """Return an agenda item's result as the end of a sentence that begins with its meeting.

    >>> describe_item_result("通过：加装路灯"), describe_item_result("先试一个月")
    ('表决通过：加装路灯。', '的商议结果为：先试一个月。')
    """
    verdict, _colon, words = disposition.partition("：")
    verb = {"通过": "表决通过", "未通过": "表决未通过", "定了": "议定"}.get(verdict)
    if verb and words:
        return f"{verb}：{join_recorded_texts([words])}"
    return f"的商议结果为：{join_recorded_texts([disposition])}"
