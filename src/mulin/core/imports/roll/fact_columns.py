"""Finding the columns of a residents' list that hold catalogued facts, and asking about unknown values."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from django.utils.translation import gettext as _

from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.imports.questions import ImportDraft, ImportQuestion
from mulin.core.imports.roll.columns import ADDRESS_FIELDS
from mulin.core.imports.steps.dropped_values import ask_about_dropped_values
from mulin.core.parsing.identity_numbers import mask_identity_numbers_in_text
from mulin.core.people.facts import Fact, find_fact_by_heading
from mulin.core.people.models import SENSITIVE
from mulin.core.spreadsheet import SheetRow
from mulin.core.spreadsheet.column_owners import RELATIVES, ColumnOwner, is_contact_role
from mulin.core.spreadsheet.fields import analyze_headings
from mulin.core.spreadsheet.import_field import ImportField
from mulin.core.spreadsheet.vocabulary import normalize_heading

SKIP = "none"
READ = "read"
# The limits for questions about one column's unknown words; beyond them, all words share one question.
MOST_QUESTIONS = 6
LONGEST_WORD = 20
_COLUMNS_BESIDE = 2  # how many columns after a person's name may still belong to it
_COLUMNS_AFTER_CONTACT = 3  # how many columns after an emergency contact may still be about them


def get_viewer_for_resident_lookups(by: Viewer) -> Viewer:
    """Return the user as whom residents' details and identity numbers are read; the system may read all."""
    if by.ref != SYSTEM.ref:
        return by
    return Viewer(ref=by.ref, grants=(Grant(SENSITIVE), Grant("people.read")))


class FactColumnFinder:
    """A finder that assigns each column to at most one resident attribute, if it is about the row's person."""

    def __init__(self, draft: ImportDraft) -> None:
        self._draft = draft
        self._heads = analyze_headings(draft.sheet.head)
        # An import field's column is taken, except the door's. A list's only address may be headed 户籍地址 (registered
        # address), and `claim_fact_columns` can then read that column a second time, as the fact of that name.
        self._taken = {column for code, column in draft.mapped.items() if code != "door"}

    def _list_used_columns(self) -> set[int]:
        """Return the columns that are read for anything so far: those in `_taken`, and the door's."""
        return {*self._taken, *self._draft.mapped.values()}

    def has_more(self) -> bool:
        """Return whether any column is not yet assigned to an import field or a resident attribute."""
        used_columns = self._list_used_columns()
        return any(name and column not in used_columns for column, name in enumerate(self._draft.sheet.head))

    def _find_column_owners(self, fact: Fact) -> dict[int, ColumnOwner]:
        """Return whom each free, non-empty column with one of a fact's headings is about."""
        draft = self._draft
        # A yes/no heading words a fact freely, such as 是否享受低保待遇 for 是否低保. `find_column_owners` would not
        # recognise it, so this list's own wordings are added to the fact's headings.
        yes_no_headings = [
            key for key in self._heads.keys if key.startswith("是否") and find_fact_by_heading(key, [fact])
        ]
        # `find_column_owners` works on import fields, so the fact is described as one. It is about the row's person
        # (`personal`), and a word of `RELATIVES`, such as 配偶 (spouse), marks a column as somebody else's.
        headings = (*fact.headings, *yes_no_headings)
        field = ImportField(fact.key, fact.headings[0], headings, others=RELATIVES, personal=True)

        owners: dict[int, ColumnOwner] = {}
        for column, owner in self._heads.find_column_owners(field, draft.mapped["name"]).items():
            if column in self._taken or not any(line.cells[column].text for line in draft.sheet.lines):
                continue
            is_doubtful = owner is ColumnOwner.OWN and self._may_describe_emergency_contact(fact, column)
            owners[column] = ColumnOwner.UNSURE if is_doubtful else owner
        return owners

    def claim_fact_columns(self, fact: Fact, *, several: bool = False) -> list[int]:
        """Claim a resident attribute's likeliest non-empty column, or with `several` all about the row's person."""
        owners = self._find_column_owners(fact)
        own_columns = [column for column, owner in owners.items() if owner is ColumnOwner.OWN]
        if not own_columns:  # then the user is asked about the first doubtful one
            doubtful_owners = {ColumnOwner.LIKELY, ColumnOwner.UNSURE}
            candidate = next((column for column, owner in owners.items() if owner in doubtful_owners), None)
            if candidate is not None and self._confirm_column_describes_resident(candidate, owners[candidate]):
                own_columns = [candidate]

        claimed_columns = own_columns if several else own_columns[:1]
        self._taken.update(claimed_columns)
        return claimed_columns

    def claim_columns_named(self, headings: Iterable[str]) -> list[int]:
        """Claim the non-empty columns with exactly one of these headings, whoever they are about."""
        keys = {normalize_heading(heading) for heading in headings}
        return self._claim_free_columns(column for column, key in enumerate(self._heads.keys) if key in keys)

    def claim_column_beside(self, column: int, headings: Iterable[str]) -> list[int]:
        """Claim a column with one of these headings that follows the name of a relative or an owner, and so is hers."""
        keys = {normalize_heading(heading) for heading in headings}
        next_columns = range(column + 1, min(column + 1 + _COLUMNS_BESIDE, len(self._heads.keys)))
        return self._claim_free_columns(
            next_column for next_column in next_columns if self._heads.keys[next_column] in keys
        )

    def _claim_free_columns(self, columns: Iterable[int]) -> list[int]:
        used_columns = self._list_used_columns()
        lines = self._draft.sheet.lines
        claimed_columns = [
            column
            for column in columns
            if column not in used_columns and any(line.cells[column].text for line in lines)
        ]
        self._taken.update(claimed_columns)
        return claimed_columns

    def _may_describe_emergency_contact(self, fact: Fact, column: int) -> bool:
        """Return whether a sex or relation column closely follows an emergency contact and may be about them."""
        # A heading such as 与户主关系 asks for the relation to the household's head, not to a contact.
        if fact.key not in {"sex", "relation"} or "户主" in self._heads.keys[column]:
            return False
        # For each column of names, `roles` has the word in its heading that says whose they are, such as 配偶 (spouse).
        column_after_name = self._draft.mapped["name"] + 1
        preceding_columns = range(max(column_after_name, column - _COLUMNS_AFTER_CONTACT), column)
        return any(
            is_contact_role(role)
            for role_column, role in self._heads.people.roles.items()
            if role_column in preceding_columns
        )

    def _confirm_column_describes_resident(self, column: int, owner: ColumnOwner) -> bool:
        head = self._draft.sheet.head
        names = {"column": head[column], "subject": head[self._draft.mapped["name"]]}
        text = _("每行包含多人。“%(column)s”是否为“%(subject)s”的信息？") % names
        choices = ((READ, _("是，导入")), (SKIP, _("否，属于他人，不导入")))
        default = READ if owner is ColumnOwner.LIKELY else SKIP
        return self._draft.ask_question(ImportQuestion(f"whose:{head[column]}", text, choices, default=default)) == READ


def list_distinct_values(draft: ImportDraft, column: int) -> list[str]:
    """List a column's distinct non-empty values in order of appearance."""
    return list(dict.fromkeys(filter(None, (line.cells[column].text for line in draft.sheet.lines))))


def ask_about_unknown_values(
    draft: ImportDraft, column: int, words: Sequence[str], choices: Iterable[tuple[str, str]]
) -> dict[str, str]:
    """Ask what a column's unrecognised values mean and return the answers; too many share one question."""
    heading = draft.sheet.head[column]
    offered_choices = (*choices, (SKIP, _("不导入此单元格")))
    # A question quotes its value, so long texts and texts with numbers to be masked share one question too.
    is_askable = all(len(word) <= LONGEST_WORD and mask_identity_numbers_in_text(word) == word for word in words)
    can_only_skip = len(offered_choices) == 1
    # `unread_columns` has the headings of the columns that no import field or earlier step reads. The words of a
    # column that already serves another purpose get no questions of their own.
    if can_only_skip or len(words) > MOST_QUESTIONS or not is_askable or heading not in draft.unread_columns:
        ask_about_dropped_values(draft, column, words)
        return {}

    text = _("“%(column)s”中的“%(word)s”对应哪一项？")
    questions = {
        word: ImportQuestion(
            f"word:{heading}:{word}", text % {"column": heading, "word": word}, offered_choices, default=SKIP
        )
        for word in words
    }
    answers = {word: draft.ask_question(question) for word, question in questions.items()}
    return {word: answer for word, answer in answers.items() if answer != SKIP}


def read_address_texts(draft: ImportDraft, line: SheetRow) -> tuple[str, ...]:
    """Return the cells that name a row's home, the door last."""
    return tuple(draft.get_row_text(line, code) for code in ADDRESS_FIELDS)
