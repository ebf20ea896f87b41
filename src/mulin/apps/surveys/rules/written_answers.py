"""Reading an answer as it is copied from paper: by number, by letter or in the option's words."""

from __future__ import annotations

import re
import unicodedata
from functools import partial

from django.utils.translation import gettext as _

from mulin.apps.surveys.rules import questions as rules
from mulin.core.questions import NUMBER, ONE, RANK, SCALE, Question, parse_natural_number, parse_question_answer
from mulin.core.refusals import Refusal, catch_refusal, require

_SEPARATORS = r"\s,、.。;/+|┋>→"
_QUOTED_LENGTH = 20


def _normalize(text: str) -> str:
    return " ".join(unicodedata.normalize("NFKC", text).lower().split())


def _parse_marks(question: Question, text: str) -> list[int]:
    """Parse numbers and letters. A scale has no letters, as A could be either of its ends."""
    if question.kind != SCALE:
        text = re.sub("[a-z]", lambda letter: f",{ord(letter[0]) - ord('a') + 1},", text)
        text = re.sub(r",\s*-\s*,", "-", text)  # A-C is as doubtful as 1-3
    return parse_question_answer(question, re.sub("[|┋>→()]", ",", text))


def _number_option_words(question: Question) -> dict[str, int]:
    wordings = [question.options, question.offered]
    if question.kind == SCALE:
        wordings = [[step.partition(" ")[2] for step in question.steps]]
    return {_normalize(words): number for texts in wordings for number, words in enumerate(texts, 1) if words}


def _replace_option_words(question: Question, numbers: dict[str, int], match: re.Match[str]) -> str:
    number = numbers[match["words"]]
    mark = match["mark"] or match["words"]
    marked_numbers = []
    with catch_refusal():  # most words are no mark
        marked_numbers = _parse_marks(question, mark)

    # Among the options 0, 1 and 2, a "1" is the first by its number and the second by its words.
    is_mark = bool(match["mark"]) or len(marked_numbers) == 1
    message = _("无法判断“%(typed)s”指哪一项，请只填选项的字母或带圈序号，如 B 或 ②。")
    require(not is_mark or marked_numbers == [number], message % {"typed": match[0][:_QUOTED_LENGTH]})
    return f",{number},"


def list_answer_choices(question: Question) -> list[str]:
    """Return the answers that are offered while typing, as they are printed."""
    if question.kind == SCALE:
        return question.steps
    return [f"{chr(ord('①') + index)} {option}" for index, option in enumerate(question.options)]


def parse_written_answer(question: Question, written: str) -> list[int]:
    """Parse an answer such as 1, A, AC, 食堂、药店 or B.药店; refuse what has two meanings."""
    if question.kind == NUMBER:
        return parse_question_answer(question, written)

    choices = list_answer_choices(question)
    if written in choices:
        return [choices.index(written) + 1]

    text = _normalize(re.sub("[①-⑳]", r"\g<0>.", written))
    if re.fullmatch(f"[①-⑳{_SEPARATORS}，]+", written):
        return _parse_marks(question, text)
    if question.kind == SCALE:
        text = re.sub(r"(?<=\d) ?分$", "", text)

    numbers = _number_option_words(question)
    words = "|".join(map(re.escape, sorted(numbers, key=len, reverse=True)))
    mark = r"(?P<mark>[a-z](?![a-z])|\d{1,2}(?!\d))[.、)]? ?"
    option = f"(?<![^{_SEPARATORS}])(?:{mark})??(?P<words>{words})(?![^{_SEPARATORS}])"
    marks = re.sub(option, partial(_replace_option_words, question, numbers), text)

    last_letter = chr(ord("a") + question.top - 1)
    # Other survey programs write -3 for a skipped question.
    if marks.startswith(("-", "(-")) or re.search(rf"[^\da-{last_letter}(){_SEPARATORS}-]", marks):
        message = _("“%(typed)s”与本题选项不符。请填序号、字母或选项原文，未答的留空。")
        raise Refusal(message % {"typed": written[:_QUOTED_LENGTH]})
    return _parse_marks(question, marks)


def describe_answer(question: Question, numbers: list[int]) -> str:
    """Return a parsed answer in the question's own words."""
    if question.kind == NUMBER:
        return f"{numbers[0]} {question.unit}".strip()

    labels = question.steps if question.kind == SCALE else question.options
    separator = " > " if question.kind == RANK else _("、")
    return separator.join(labels[number - 1] for number in numbers)


def parse_written_age(youngest: int, oldest: int, written: str) -> str:
    """Return the age group that is given by its number, letter or words, or by an age in years."""
    groups = rules.list_age_groups(youngest, oldest)
    labels = tuple(map(rules.format_age_group, groups))
    text = _normalize(written).replace(" ", "")
    for group, label in zip(groups, labels, strict=True):
        if text in {group, f"{group}岁", _normalize(label).replace(" ", "")}:
            return group

    years = parse_natural_number(text.removesuffix("岁"))
    if years is not None and (years > len(groups) or text.endswith("岁")):
        message = _("本问卷调查 %(low)s 至 %(high)s 岁的居民，请核对年龄。")
        require(youngest <= years <= oldest, message % {"low": youngest, "high": oldest})
        return rules.list_age_groups(years, years)[0]

    numbers = parse_written_answer(Question("age", ONE, "", labels), written)
    return groups[numbers[0] - 1] if numbers else ""
