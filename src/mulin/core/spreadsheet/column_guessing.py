"""Guessing which column holds which field from the headings alone; `proposals.py` says how sure that is.

A row may name several people. A heading's role is the word in it that says which of them the column is about: 户主
(household head) in 户主电话, or 配偶 (spouse) in 配偶姓名. A plain heading such as 电话 has the role "".
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence

from mulin.core.spreadsheet.column_owners import (
    BRACKETED_TEXT,
    HOUSEHOLD_HEAD,
    ColumnOwner,
    NameColumns,
    is_main_person_role,
    is_other_persons_column,
    is_person_role,
)
from mulin.core.spreadsheet.import_field import ImportField


class SheetHeadings:
    """A sheet's headings, each in two forms by column index.

    `names` are the headings as written. `keys` are their normalised forms, empty for a column that must not be guessed.
    An `ImportField` has `keys` too: the normalised headings under which that field may appear.
    """

    def __init__(self, names: Sequence[str], keys: Sequence[str]) -> None:
        self.names = names
        self.keys = keys
        self.people = NameColumns(names, keys)

    def find_columns_named(self, field: ImportField, headings: Collection[str]) -> list[int]:
        """Return the columns with one of the wanted headings, except those marked as somebody else's."""
        columns = (index for index, key in enumerate(self.keys) if key in headings)
        # `field.others` is a pattern of the words that mark a column as somebody else's.
        return [index for index in columns if not is_other_persons_column(self.names, index, field.others)]

    def find_column_owners(self, field: ImportField, subject: int) -> dict[int, ColumnOwner]:
        """Map each column that may hold a personal field to whom it seems to describe, likeliest first.

        `subject` is the column with the name of the person whom a row is about.
        """
        owners = {}
        for column in range(len(self.keys)):
            role = self.people.find_column_role(column, field.keys)
            if role is None:  # not a heading of this field; a plain one, such as 电话, gives ""
                continue

            # In 家属姓名, 电话 the telephone is the subject's if the rows are about the relatives.
            follows_subject = 0 < column - subject <= 2 and not self._has_qualifying_note(column)
            is_subjects = follows_subject and not any(subject < other < column for other in self.people.roles)
            if not role and not is_subjects and is_other_persons_column(self.names, column, field.others):
                owners[column] = ColumnOwner.OTHER
            else:
                is_phone = field.code == "phone"
                owners[column] = self.people.classify_column_owner(column, role, subject=subject, telephone=is_phone)

        return dict(sorted(owners.items(), key=lambda item: self._rank_column(field, *item)))

    def _rank_column(self, field: ImportField, column: int, owner: ColumnOwner) -> tuple[int, int, bool]:
        """Return a sort key, the best column lowest: by owner, by heading, then 电话 before 电话（备用）."""
        headings = (*field.keys, *field.last_resort, self.keys[column])
        heading_rank = 0 if field.alone else headings.index(self.keys[column])
        return owner.value, heading_rank, self._has_qualifying_note(column)

    def _pick_best_columns(self, field: ImportField, owners: Mapping[int, ColumnOwner]) -> list[int]:
        ranks = {column: self._rank_column(field, column, owner) for column, owner in owners.items()}
        best_rank = min(ranks.values(), default=None)
        return [
            column for column, rank in ranks.items() if rank == best_rank and owners[column] is not ColumnOwner.OTHER
        ]

    def _has_qualifying_note(self, column: int) -> bool:
        """Return whether a heading has a note in brackets, other than one on filling it in (填), such as （必填）."""
        return any("填" not in note for note in BRACKETED_TEXT.findall(self.names[column]))

    def _find_columns_by_heading(
        self, field: ImportField, wanted_headings: Sequence[str], taken_columns: Collection[int]
    ) -> list[int]:
        columns = (column for column in self.find_columns_named(field, wanted_headings) if column not in taken_columns)
        return self._pick_best_columns(field, dict.fromkeys(columns, ColumnOwner.OWN))

    def _find_main_person_name_columns(self, found_by_heading: list[int]) -> list[int]:
        """Return the columns that may name the row's person."""
        roles = self.people.roles.items()
        main_columns = [column for column, role in roles if is_main_person_role(role)]  # 成员姓名, 业主姓名
        if not found_by_heading:
            return main_columns or [column for column, role in roles if role and not is_person_role(role)]  # 选手姓名

        # If only 户主姓名 was found, a 成员姓名 beside it may name the row's person too.
        are_household_heads = all(self.keys[column].startswith(HOUSEHOLD_HEAD) for column in found_by_heading)
        if are_household_heads:
            return [*found_by_heading, *main_columns]
        return found_by_heading

    def match_fields_to_columns(
        self, fields: Sequence[ImportField], name_column: int | None = None
    ) -> dict[str, list[int]]:
        """Map each field to its matching columns; several if the headings do not decide between them.

        The name field must come before the `personal` ones in `fields`, because their columns depend on its column.
        """
        columns_by_code: dict[str, list[int]] = {}
        taken_columns: set[int] = set()
        for field in fields:
            name_columns = columns_by_code.get("name", [])
            columns = self._find_columns_by_usual_headings(field, name_columns, taken_columns)
            if field.person and name_column is not None:  # the user's choice
                columns = [name_column]
            elif field.person:  # 业主姓名 names the row's person only in a list that has no field for owners
                stand_in_keys = next((other.keys for other in fields if other.code == field.unless), ())
                columns = [column for column in columns if self.keys[column] not in stand_in_keys]
            if columns:
                columns_by_code[field.code] = columns
                taken_columns.update(columns)

        # A field that still has no column may have weaker headings to try (`last_resort`). It may also name another
        # field that can take its place (`instead`). If that one has a column, the weaker headings are not tried.
        for field in fields:
            if field.code in columns_by_code or field.instead in columns_by_code:
                continue
            columns = self._find_columns_by_heading(field, field.last_resort, taken_columns)
            if columns:
                columns_by_code[field.code] = columns
                taken_columns.update(columns)

        return {field.code: columns_by_code[field.code] for field in fields if field.code in columns_by_code}

    def _find_columns_by_usual_headings(
        self, field: ImportField, name_columns: Sequence[int], taken_columns: Collection[int]
    ) -> list[int]:
        """Return the columns that have one of a field's usual headings.

        `name_columns` are those found so far for the field "name", which holds the name of the row's person.
        """
        # Whose a column is can be checked only if it is certain which column has the name of the row's person.
        if field.personal and len(name_columns) == 1:
            personal_columns = self._pick_best_columns(field, self.find_column_owners(field, subject=name_columns[0]))
            columns = [column for column in personal_columns if column not in taken_columns]
        else:
            columns = self._find_columns_by_heading(field, wanted_headings=field.keys, taken_columns=taken_columns)

        return self._find_main_person_name_columns(columns) if field.person else columns
