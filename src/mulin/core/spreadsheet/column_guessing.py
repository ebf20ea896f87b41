"""Guessing which column holds which field from the headings alone; `imports/columns.py` asks about the rest.

A row may name several people. A heading's role is the word in it that says which of them the column is about: 户主
(household head) in 户主电话, or 配偶 (spouse) in 配偶姓名. A plain heading such as 电话 has the role "".
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

from mulin.core.spreadsheet.column_owners import (
    BRACKETED_TEXT,
    HOUSEHOLD_HEAD,
    ColumnOwner,
    NameColumns,
    is_contact_role,
    is_family_role,
    is_main_person_role,
    is_other_persons_column,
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
            owners[column] = self._find_column_owner(field, column, role, subject)

        def get_sort_key(column: int) -> tuple[tuple[int, int], bool]:
            # 电话 and 电话（备用） have the same rank, and the plain heading comes first.
            return self._rank_column_for_field(field, column, owners[column]), self._has_qualifying_note(column)

        return {column: owners[column] for column in sorted(owners, key=get_sort_key)}

    def _find_column_owner(self, field: ImportField, column: int, role: str, subject: int) -> ColumnOwner:
        if not role and self._is_marked_as_other_persons(field, column, subject):
            return ColumnOwner.OTHER
        return self.people.classify_column_owner(column, role, subject=subject, telephone=field.code == "phone")

    def _is_marked_as_other_persons(self, field: ImportField, column: int, subject: int) -> bool:
        """Return whether a column without a role is somebody else's, by a bracketed note or the name before it."""
        if not is_other_persons_column(self.names, column, field.others):
            return False

        has_note = BRACKETED_TEXT.search(self.names[column])  # as in 电话（子女）
        if has_note:
            return True

        # The column follows a relative's name, as in 家属姓名, 电话. It is not somebody else's if the user has said
        # that the rows are about those relatives.
        return self.people.find_preceding_name_column(column) != subject

    def _rank_column_for_field(self, field: ImportField, column: int, owner: ColumnOwner) -> tuple[int, int]:
        """Return a sort key, the best column lowest: by owner, then by the order of the field's headings.

        The owners' values rise from OWN through LIKELY, UNSURE and EARLIER to OTHER.
        """
        key = self.keys[column]
        heading_rank = field.keys.index(key) if key in field.keys else len(field.keys)
        return owner.value, heading_rank

    def find_personal_columns(self, field: ImportField, subject: int) -> list[int]:
        """Return the best column for a personal field of the people whom the rows are about; several if tied."""
        owners = self.find_column_owners(field, subject).items()
        ranks = {
            column: self._rank_column_for_field(field, column, owner)
            for column, owner in owners
            if owner in {ColumnOwner.OWN, ColumnOwner.LIKELY}
        }
        best_rank = min(ranks.values(), default=None)
        return self._prefer_heading_without_brackets([column for column, rank in ranks.items() if rank == best_rank])

    def _prefer_heading_without_brackets(self, columns: list[int]) -> list[int]:
        """Break a tie such as 电话 against 电话（备用）: return the only plain column; otherwise the tie stays."""
        plain_columns = [index for index in columns if not self._has_qualifying_note(index)]
        return plain_columns if len(plain_columns) == 1 else columns

    def _has_qualifying_note(self, column: int) -> bool:
        """Return whether a heading has a note in brackets, other than one on filling it in (填), such as （必填）."""
        return any("填" not in note for note in BRACKETED_TEXT.findall(self.names[column]))

    def _find_columns_by_heading(
        self, field: ImportField, wanted_headings: Sequence[str], taken_columns: Collection[int]
    ) -> list[int]:
        # The headings are tried one by one, in order. For a field marked `alone` they are tried all at once, so that a
        # second column with any of them leaves the choice open.
        heading_groups = [wanted_headings] if field.alone else [(heading,) for heading in wanted_headings]
        for headings in heading_groups:
            columns = [index for index in self.find_columns_named(field, headings) if index not in taken_columns]
            if columns:
                return self._prefer_heading_without_brackets(columns)
        return []

    def _find_name_columns_of_main_roles(self) -> list[int]:
        """Return the name columns of those whom a list may be about, such as 成员姓名 (member) or 业主姓名 (owner)."""
        role_by_name_column = self.people.roles
        return [column for column, role in role_by_name_column.items() if is_main_person_role(role)]

    def _find_name_columns_of_unknown_roles(self) -> list[int]:
        """Return name columns such as 选手姓名 (contestant), whose role is neither a relative nor a contact."""
        role_by_name_column = self.people.roles
        return [
            column
            for column, role in role_by_name_column.items()
            if role and not is_family_role(role) and not is_contact_role(role)
        ]

    def _find_main_person_name_columns(self, found_by_heading: list[int]) -> list[int]:
        """Return the columns that may name the row's person."""
        if not found_by_heading:
            return self._find_name_columns_of_main_roles() or self._find_name_columns_of_unknown_roles()

        # If only 户主姓名 was found, a 成员姓名 beside it may name the row's person too.
        are_household_heads = all(self.keys[column].startswith(HOUSEHOLD_HEAD) for column in found_by_heading)
        if are_household_heads:
            return [*found_by_heading, *self._find_name_columns_of_main_roles()]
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
        describes_row_person = field.personal  # such as the telephone
        is_name_field = field.person  # set only on the field whose code is "name"

        # Whose a column is can be checked only if it is certain which column has the name of the row's person.
        if describes_row_person and len(name_columns) == 1:
            personal_columns = self.find_personal_columns(field, subject=name_columns[0])
            columns = [column for column in personal_columns if column not in taken_columns]
        else:
            columns = self._find_columns_by_heading(field, wanted_headings=field.keys, taken_columns=taken_columns)

        return self._find_main_person_name_columns(columns) if is_name_field else columns
