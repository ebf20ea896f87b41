"""The import step that asks what the texts in a column stand for."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping

from django.utils import translation
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.core.imports.column_preview import mask_sample
from mulin.core.imports.questions import NONE, ImportDraft, ImportQuestion
from mulin.core.imports.registry import ImportType
from mulin.core.imports.steps.dropped_values import ask_about_dropped_values
from mulin.core.imports.steps.states import BACK

AS_READ = "as_read"
MOST_VALUES = 40  # of one column; the unknown ones beyond them share a question
_MOST_DROP_DOWNS = 500  # of one list, whose form must stay within Django's limit on fields


def choose_values(
    draft: ImportDraft,
    column: int,
    readings: Mapping[str, str | None],
    choices: Iterable[tuple[str, str]],
    split: Callable[[str], Iterable[str]] = lambda text: [text],
) -> dict[str, str]:
    """Offer the choices for each word of a column, and return those that the user made; "" stands for no value.

    `readings` has the label of what each word was read as, or None if it is unknown. `split` gives a cell's words.
    """
    lines_by_word = defaultdict(list)
    for line in draft.sheet.lines:
        for word in split(line.cells[column].text):
            lines_by_word[word].append(line.number)

    choices = tuple(choices)
    room = max(0, _MOST_DROP_DOWNS - len(draft.asked_questions) - len(draft.known_values))
    # A question's key quotes its word, which must therefore be short and hold no private number.
    words = [word for word in readings if choices and mask_sample(word) == word]
    words.sort(key=lambda word: (readings[word] is not None, -len(lines_by_word[word])))
    words = words[: min(MOST_VALUES, room)]

    answers = {}
    for word in words:
        question = _build_question(draft.sheet.head[column], word, readings[word], choices, lines_by_word[word])
        answer = draft.ask_question(question)
        if answer != question.preselected:
            answers[word] = "" if answer in {NONE, BACK} else answer
        for number in lines_by_word[word] if answer == BACK else ():
            draft.reject_row(number, "", _("“%(column)s”的内容无法导入，请修改。") % {"column": question.heading})

    other_words = dict.fromkeys(word for word, reading in readings.items() if reading is None and word not in words)
    cells = [text for text in set(draft.list_texts(column)) if any(word in other_words for word in split(text))]
    ask_about_dropped_values(draft, column, list(other_words), cells)
    return answers


def _build_question(
    heading: str, word: str, reading: str | None, choices: tuple[tuple[str, str], ...], lines: list[int]
) -> ImportQuestion:
    labels = {NONE: pgettext("preview", "不导入"), **dict(choices), BACK: _("退回这些行，修改后再导入")}
    preselected = ""
    if reading is not None:
        preselected = next((code for code, label in labels.items() if label == reading), AS_READ) if reading else NONE
        labels.setdefault(preselected, reading)

    return ImportQuestion(
        f"word:{heading}:{word}",
        _("“%(column)s”中的“%(word)s”对应哪一项？") % {"column": heading, "word": word},
        tuple(labels.items()),
        preselected=preselected,
        default=NONE,
        alias="" if preselected else f"dropped:{heading}",
        heading=heading,
        word=word,
        lines=tuple(lines),
    )


def choose_field_values(draft: ImportDraft, kind: ImportType) -> None:
    """Let the user say which of a field's choices a text means; the row's validation then reads that choice's name."""
    for code, labels in kind.value_labels().items():
        if code not in draft.mapped or code == kind.statuses.state_field:
            continue

        texts = (draft.get_raw_text(line, code) for line in draft.sheet.lines)
        readings = dict.fromkeys(filter(None, texts), _("按原文识别"))
        choices = [(str(value), str(label)) for value, label in labels.items() if value != ""]
        answers = choose_values(draft, draft.mapped[code], readings, choices)
        if not answers:
            continue

        with translation.override("zh-hans"):
            names = {str(value): str(label) for value, label in kind.value_labels()[code].items() if value != ""}

        for line in draft.sheet.lines:
            answer = answers.get(draft.get_raw_text(line, code))
            if answer is not None:
                draft.set_text(line.number, code, names.get(answer, ""))
