"""A user's remembered column choices and answers, reused for the next list with the same headings.

They are stored with the import, so they are forgotten when it is undone and deleted when it is.
"""

from __future__ import annotations

import hashlib
import json
from dataclasses import dataclass, field, replace

from mulin.core.gate import Viewer
from mulin.core.imports.models import Import
from mulin.core.imports.questions import AnswerOrigin, ImportDraft
from mulin.core.spreadsheet import Sheet
from mulin.core.spreadsheet.fields import Mapped, find_ambiguous_fields, guess_column_mapping
from mulin.core.spreadsheet.import_field import ImportField

COLUMN = "map:"  # marks a column choice among the answers that a file of rejected rows carries: map:phone


@dataclass(frozen=True)
class RememberedChoices:
    """The columns and answers that a user chose for lists with the same headings.

    `columns` holds only the fields whose column was not the guessed one; None stands for no column. `answers` are by
    `Question.memory_key`.
    """

    headings: str = ""
    columns: dict[str, int | None] = field(default_factory=dict)
    answers: dict[str, str] = field(default_factory=dict)

    def choose_columns(self, fields: tuple[ImportField, ...], head: tuple[str, ...]) -> dict[str, int]:
        """Return the guessed column mapping, with the user's previous corrections applied."""
        # A guess is dropped if the user gave its column to a field.
        guessed_columns = {
            code: index
            for code, index in guess_column_mapping(fields, head).items()
            if index not in self.columns.values()
        }
        columns = {**guessed_columns, **self.columns}

        mapping = {}
        for import_field in fields:
            index = columns.get(import_field.code)
            if index is not None:
                mapping[import_field.code] = index
        return mapping

    def with_latest_choices(self, head: tuple[str, ...], mapped: Mapped, draft: ImportDraft) -> RememberedChoices:
        """Return the remembered choices updated with an import's columns and answers."""
        guessed_columns = guess_column_mapping(draft.fields, head)
        ambiguous_fields = find_ambiguous_fields(draft.fields, head)
        codes = [import_field.code for import_field in draft.fields]
        columns = {
            code: mapped.get(code)
            for code in codes
            if code in ambiguous_fields or mapped.get(code) != guessed_columns.get(code)
        }

        new_answers = {
            asked.question.memory_key: asked.answer
            for asked in draft.asked_questions.values()
            if asked.origin is AnswerOrigin.GIVEN and asked.question.remember
        }
        return RememberedChoices(self.headings, columns, self.answers | new_answers)

    def with_returned_columns(self, sheet: Sheet) -> RememberedChoices:
        """Return the choices with the columns chosen for the list that these rejected rows came from."""
        if not sheet.embedded_choices:
            return self

        headings_by_code = {
            key.removeprefix(COLUMN): heading
            for key, heading in sheet.embedded_choices.items()
            if key.startswith(COLUMN)
        }
        columns: dict[str, int | None] = {}
        for code, heading in headings_by_code.items():
            if not heading:
                columns[code] = None  # no column was chosen for this field
            elif heading in sheet.head:
                columns[code] = sheet.head.index(heading)
        return replace(self, columns=columns)

    def export_column_headings(self, head: tuple[str, ...]) -> dict[str, str]:
        """Return the chosen columns by heading, to embed in a file of rejected rows."""
        return {f"{COLUMN}{code}": "" if index is None else head[index] for code, index in self.columns.items()}

    def as_json(self) -> str:
        """Serialise the choices for `Import.choices`."""
        return json.dumps({"columns": self.columns, "answers": self.answers}, ensure_ascii=False)


def load_remembered_choices(kind: str, head: tuple[str, ...], by: Viewer) -> RememberedChoices:
    """Load the choices of the user's last import with the same headings that was not undone."""
    headings = hashlib.sha256("\0".join(head).encode()).hexdigest()
    imports = Import.objects.filter(kind=kind, by=by.ref, headings=headings, state=Import.State.DONE)
    choices = imports.order_by("-at", "-pk").values_list("choices", flat=True).first()
    return RememberedChoices(headings, **json.loads(choices or "{}"))
