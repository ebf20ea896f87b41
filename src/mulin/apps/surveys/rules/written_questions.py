"""Reading a whole questionnaire from its text: numbered questions, each with its options below it."""

from __future__ import annotations

import re
from collections.abc import Sequence

from django.utils.translation import gettext as _

from mulin.core.questions import AGREE, MANY, NUMBER, ONE, RANK, SCALE, TEXT, Question, require_valid_question
from mulin.core.refusals import Refusal, catch_refusal, require

_NUMBERED_LINE = re.compile(r"(\d{1,2}) ?(?:[、)）]|[.．](?!\d\D))\s*(.+)")  # 1.5公里 is an option
_OPTION_MARK = re.compile(r"(?<![A-Za-z])[□☐○]?[A-TＡ-Ｔ][.．、)）]|(?<!\S)[A-T] (?![ -~])|[①-⑳□☐○]")
_KINDS = {
    "单选": ONE, "多选": MANY, "排序": RANK, "评分": SCALE, "数字": NUMBER, "观点表态": AGREE,
    "multiple": MANY, "ranking": RANK, "rating": SCALE, "number": NUMBER,
}  # fmt: skip
_KIND_NOTE = re.compile(rf"[(（【\[]可?({'|'.join(_KINDS)})题?(?:[,，]\s*最多选?\s*(\d)\s*[项个])?[)）】\]]")


def _build_question(lines: Sequence[str], key: str) -> Question:
    pieces = [piece.strip(" \t　_＿") for line in lines for piece in _OPTION_MARK.split(line)]
    label = pieces[0]
    options = tuple(piece for piece in pieces[1:] if piece)

    kind = ONE if options else TEXT
    most = 0
    if note := _KIND_NOTE.search(label):
        kind = _KINDS[note[1]]
        most = int(note[2] or 0)
        label = label.replace(note[0], "").strip()

    require(kind != ONE or "多选" not in label, _("多选题请注明“（多选）”或“（多选，最多选2项）”。"))
    require(kind not in {SCALE, NUMBER} or not options, _("评分题和数字题不设选项。"))
    return Question(key, kind, label, options, most=most)


def parse_written_questions(text: str) -> list[Question]:
    """Parse a questionnaire. Its numbers must run from 1, so that a numbered option is not taken for a question."""
    blocks: list[list[str]] = []
    for line in filter(None, map(str.strip, text.splitlines())):
        numbered = _NUMBERED_LINE.fullmatch(line)
        if blocks and not numbered:
            blocks[-1].append(line)
            continue

        message = _("“%(line)s”处应为第 %(n)s 题。题目请依次以 1. 2. 开头，选项用字母或不编号。")
        if not numbered or int(numbered[1]) != len(blocks) + 1:
            raise Refusal(message % {"line": line[:20], "n": len(blocks) + 1})
        blocks.append([numbered[2]])

    questions: list[Question] = []
    for number, lines in enumerate(blocks, 1):
        with catch_refusal() as attempt:
            question = _build_question(lines, key=f"q{number}")
            require_valid_question(question, questions)
            questions.append(question)
        require(not attempt.refusal, _("第 %(n)s 题：%(text)s") % {"n": number, "text": attempt.why})
    return questions
