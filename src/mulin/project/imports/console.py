"""The questions of an import on the command line."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Mapping, Sequence

from mulin.project.imports.questions import Draft, Origin
from mulin.project.spreadsheet import BadTable

ORIGINS = {
    Origin.GIVEN: "",
    Origin.PRESELECTED: "",
    Origin.REMEMBERED: "这是上次导入同样列名的表时选的。",
    Origin.DEFAULT: "表里没有写。",
}


def parse_answers(options: Sequence[str]) -> dict[str, str]:
    """The answers of `--answer KEY=VALUE` by key."""
    for option in options:
        if "=" not in option:
            raise BadTable(f"--answer 要写成 问题=回答，不是“{option}”。")
    return {key: value for key, _equals, value in (option.rpartition("=") for option in options)}


def check_answers(draft: Draft, given: Mapping[str, str]) -> None:
    """Refuse an answer that is no choice, or belongs to no question: a typing mistake must not pass unnoticed."""
    for key, value in given.items():
        if key in draft.asked:
            question = draft.asked[key].question
            if not question.find_choice(value):
                raise BadTable(f"“{key}”不能回答“{value}”；可以写：{'、'.join(dict(question.choices))}")
        elif not draft.open_questions:  # an open question may still lead to this one
            raise BadTable(f"这份表没有“{key}”这个问题。问到的有：{'、'.join(draft.asked) or '无'}")


def describe_questions(draft: Draft) -> Iterator[str]:
    """Each question with its answer, or with the options that answer it."""
    for key, one in draft.asked.items():
        question = one.question
        if one.answer:
            change = "" if one.origin is Origin.GIVEN else f"要改：--answer {shlex.quote(f'{key}=…')}"
            yield f"{question.text} → {one.label}。{question.evidence}{ORIGINS[one.origin]}{change}"
        else:
            yield f"请回答：{question.text}{question.evidence}"
            for value, label in question.choices:
                yield f"  --answer {shlex.quote(f'{key}={value}')}  {label}"


def require_answers(draft: Draft) -> None:
    """Refuse a list while a question about it is open."""
    if draft.open_questions:
        raise BadTable(f"有 {len(draft.open_questions)} 个问题要先回答，什么也没有存。")
