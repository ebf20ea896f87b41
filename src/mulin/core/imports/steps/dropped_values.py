"""The questions about rows that an import can store only in part."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from django.utils.translation import gettext as _

from mulin.core.imports.questions import ImportDraft, ImportQuestion
from mulin.core.imports.steps.states import BACK
from mulin.core.parsing.identity_numbers import mask_identity_numbers_in_text

DROP = "drop"
MOST_QUOTED = 6
LONGEST_QUOTE = 20


def ask_to_return_rows(
    draft: ImportDraft, key: str, text: str, choices: Mapping[str, str], reasons: Mapping[int, str], *, code: str = ""
) -> str:
    """Ask how some rows come in, by default in the first way, or whether they go back; without rows, return "".

    `reasons` say by line what is wrong with the field `code`.
    """
    if not reasons:
        return ""

    labels = (*choices.items(), (BACK, _("退回这些行，修改后再导入")))
    answer = draft.ask_question(ImportQuestion(key, text, labels, default=labels[0][0], remember=False))
    if answer == BACK:
        for line, reason in reasons.items():
            draft.reject_row(line, code, reason)
    return answer


def ask_about_dropped_values(draft: ImportDraft, column: int, words: Sequence[str], cells: Sequence[str] = ()) -> None:
    """Ask whether the rows with these words in a column come in without them, or go back.

    `cells` are the whole texts, where a word is only part of its cell.
    """
    if not words:
        return

    heading = draft.sheet.head[column]
    quoted_words = _("、").join(mask_identity_numbers_in_text(word)[:LONGEST_QUOTE] for word in words[:MOST_QUOTED])
    placeholders = {"column": heading, "n": len(words), "words": quoted_words.rstrip("。")}
    text = _("“%(column)s”中有 %(n)s 种内容无法导入：%(words)s。这些行如何处理？") % placeholders
    dropped_texts = set(cells or words)
    lines = [line.number for line in draft.sheet.lines if line.cells[column].text in dropped_texts]
    reasons = dict.fromkeys(lines, _("“%(column)s”的内容无法导入，请修改。") % placeholders)
    if ask_to_return_rows(draft, f"dropped:{heading}", text, {DROP: _("继续导入，忽略这些内容")}, reasons) == DROP:
        draft.add_note(_("“%(column)s”中有 %(n)s 种内容没有对应的选项，将不会导入：%(words)s。") % placeholders)
