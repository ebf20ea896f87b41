"""The columns and answers that a community chose for earlier lists of one type."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING

from mulin.core.imports.choice_memory import ChoiceMemory
from mulin.core.imports.models import Import
from mulin.core.imports.questions import NEW, AnswerOrigin, ImportDraft, ImportQuestion
from mulin.core.spreadsheet import BadTable, Sheet
from mulin.core.spreadsheet.fields import analyze_headings
from mulin.core.spreadsheet.shape import TableShape

if TYPE_CHECKING:
    from mulin.core.gate import Viewer
    from mulin.core.imports.registry import ImportType
    from mulin.core.imports.shape_memory import ShapeMemory
    from mulin.core.places.models import Place

_ABOUT_ONE_HEADING = ("use:", "word:", "state:")  # answers with these keys hold whatever the other columns are


def _open_memory(kind: str, head: tuple[str, ...], community: Place | None) -> ChoiceMemory:
    return ChoiceMemory(f"import {kind}", community.path if community else "", head)


class RememberedChoices:
    """The earlier answers that apply to a list with these headings."""

    def __init__(self, kind: ImportType, head: tuple[str, ...], by: Viewer, community: Place | None) -> None:
        self._memory = _open_memory(kind.code, head, community)
        self._former_answers = _load_former_answers(kind, head, by)
        self.answers = {*self._memory.same_layout_choices.values(), *self._former_answers.values()}

    def recall(self, question: ImportQuestion) -> tuple[AnswerOrigin, str]:
        """Return where an earlier answer comes from and the answer, which is "" if there is none."""
        answer = self._memory.recall(question.memory_key, same_layout=True)
        answer = answer or self._former_answers.get(question.memory_key, "")
        if answer or not question.key.startswith(_ABOUT_ONE_HEADING):
            return AnswerOrigin.REMEMBERED, answer
        return AnswerOrigin.BORROWED, self._memory.recall(question.memory_key) or ""


def _load_former_answers(kind: ImportType, head: tuple[str, ...], by: Viewer) -> dict[str, str]:
    """Load what an earlier version kept with the user's last import of these headings, by memory key."""
    headings = hashlib.sha256("\0".join(head).encode()).hexdigest()
    imports = Import.objects.filter(kind=kind.code, by=by.ref, headings=headings, state=Import.State.DONE)
    choices = json.loads(imports.order_by("-at", "-pk").values_list("choices", flat=True).first() or "{}")
    answers: dict[str, str] = choices.get("answers", {})

    # The key of "whom to register" cannot be rebuilt, but only that answer was the heading of a column of names.
    name_columns = [column for column in analyze_headings(head).people.roles if head[column] in answers.values()]
    columns = {"name": name_columns[0]} if name_columns else {}
    for code, column in (columns | choices.get("columns", {})).items():
        key = ImportQuestion(f"column:{code}", "", ()).memory_key
        answers.setdefault(key, "none" if column is None else head[column])
    return answers


def remember_choices(draft: ImportDraft, source: Import) -> None:
    """Keep what the user chose or confirmed for the community's next list."""
    answers = [(ImportQuestion(key, "", ()), choice) for key, choice in draft.list_column_choices().items()]
    for question, answer, origin in draft.asked_questions.values():
        if question.remember and draft.is_confirmed(origin) and not answer.startswith(NEW):
            answers.append((question, answer))

    if answers:
        memory = _open_memory(source.kind, draft.source_head, draft.community)
        memory.remember({(question.memory_key,): answer for question, answer in answers}, now=source.at, source=source)


def read_as_remembered(read: Callable[[TableShape], Sheet], memory: ShapeMemory, community: Place | None) -> Sheet:
    """Read a sheet with the corrections that were made for a file like it, unless these do not fit this one."""
    if memory.shape:
        with suppress(BadTable):
            return read(memory.shape)

    sheet = read(TableShape())
    # An earlier version kept how far the heading row was moved from where the reader finds it.
    if distance := int(_open_memory("heading line", sheet.head, community).recall(same_layout=True) or 0):
        with suppress(BadTable):
            return read(TableShape(head_rows=(sheet.heading_line + distance, 0)))
    return sheet
