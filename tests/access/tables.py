"""Tables of expected access: which role may see or do what with a row in which state.

A table is text. A heading names questions; each line below it names a row and, after two spaces or more, the roles
that get a yes. Every other role of `tests.access.town.ROLES` must get a no::

    visible: list read | may: read
        draft        STAFF
        any other    EVERYBODY
    may: press.publish
        any          secretary office

`visible` takes purposes and `may` verbs, which are put to the gate. `query` names functions that take a viewer and give
rows, and `check` functions that take a viewer and a row; for both, 404 is a no. Every heading needs a line for every
row. Words in capitals are the groups of `GROUPS`.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

import pytest
import time_machine
from django.db.models import Model
from django.http import Http404

from mulin.core import gate
from mulin.core.gate import Viewer
from tests.access.town import NOW, ROLES, Town

GROUPS = {
    "NOBODY": set(),
    "EVERYBODY": set(ROLES),
    "STAFF": {"worker", "secretary", "office"},  # who work in the resident's community
    "OTHER_STAFF": {"other_worker", "other_secretary"},  # who work in the other community only
    "STEWARDS": {"steward", "local_steward"},
}

Rows = dict[str, Model]
Question = tuple[str, str]  # its kind, and the purpose, verb or function


def parse_roles(text: str) -> set[str]:
    roles: set[str] = set()
    for word in text.split():
        roles |= GROUPS.get(word, {word})

    assert roles <= ROLES.keys(), f"unknown roles: {roles - ROLES.keys()}"
    return roles


def parse_table(text: str) -> dict[Question, dict[str, set[str]]]:
    """For each question, the roles that get a yes for each row."""
    table: dict[Question, dict[str, set[str]]] = {}
    roles_by_row: dict[str, set[str]] = {}
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    for line in lines:
        is_heading = re.match(r"(visible|may|query|check):", line)
        if is_heading:
            roles_by_row = {}  # shared by the heading's questions; the lines below it fill it
            for kind, words in re.findall(r"(\w+): ([^|]+)", line):
                for word in words.split():
                    assert (kind, word) not in table, f"asked twice: {kind} {word}"
                    table[kind, word] = roles_by_row
        else:
            row, roles = re.split(r" {2,}", line, maxsplit=1)
            row = "any" if row == "any other" else row
            assert row not in roles_by_row, f"two lines for {row}"
            roles_by_row[row] = parse_roles(roles)

    return table


@dataclass(frozen=True)
class Table:
    models: tuple[type[Model], ...]
    expected: dict[Question, dict[str, set[str]]]
    functions: dict[str, Callable[..., Any]]

    def find_faults(self, viewers: dict[str, Viewer], rows: Rows) -> Iterator[str]:
        """One line for each question and row to which some role gets the wrong answer."""
        assert {type(row) for row in rows.values()} == set(self.models), "every model needs a row"
        assert self.functions.keys() == {word for kind, word in self.expected if kind in {"query", "check"}}

        for (kind, word), lines in self.expected.items():
            assert lines.keys() - {"any"} <= rows.keys(), f"no such row: {lines.keys() - rows.keys()}"
            assert "any" in lines or lines.keys() == rows.keys(), f"no line for {rows.keys() - lines.keys()}"
            granted_rows_by_role = {role: self._ask(kind, word, viewer, rows) for role, viewer in viewers.items()}
            for name in rows:
                expected_roles = lines[name] if name in lines else lines["any"]
                admitted_roles = {role for role, granted_rows in granted_rows_by_role.items() if name in granted_rows}
                if admitted_roles != expected_roles:
                    let_in = sorted(admitted_roles - expected_roles)
                    kept_out = sorted(expected_roles - admitted_roles)
                    yield f"{kind} {word}, {name}: let in {let_in}, kept out {kept_out}"

    def _ask(self, kind: str, word: str, viewer: Viewer, rows: Rows) -> set[str]:
        """The names of the rows for which the viewer gets a yes."""
        if kind == "may":
            return {name for name, row in rows.items() if gate.has_permission(viewer, word, row)}
        if kind == "check":
            return {name for name, row in rows.items() if _call_unless_404(self.functions[word], viewer, row)}
        if kind == "query":
            query_rows = list(_call_unless_404(self.functions[word], viewer) or ())
            return {name for name, row in rows.items() if row in query_rows}
        return {name for model in self.models for name in _find_visible(model, word, viewer, rows)}


def _call_unless_404(function: Callable[..., Any], *arguments: object) -> Any:
    try:
        return function(*arguments)
    except Http404:
        return None


def _find_visible(model: type[Model], purpose: str, viewer: Viewer, rows: Rows) -> list[str]:
    name_by_id = {row.pk: name for name, row in rows.items() if type(row) is model}
    offered_rows = model._default_manager.filter(pk__in=list(name_by_id))
    visible_rows = gate.filter_visible(offered_rows, viewer, purpose)
    if visible_rows is offered_rows:  # nothing was filtered out, so no query is needed
        return list(name_by_id.values())

    visible_ids = list(visible_rows.values_list("pk", flat=True))
    distinct_offered_ids = name_by_id.keys() & visible_ids
    assert len(visible_ids) == len(distinct_offered_ids), f"{purpose} gives a row twice, or one that was not offered"

    return [name_by_id[row_id] for row_id in visible_ids]


def access_table(
    models: type[Model] | tuple[type[Model], ...], text: str, **functions: Callable[..., Any]
) -> Callable[[Callable[[Town], Rows]], Callable[[], None]]:
    """Turn a function that makes named rows into the test of a table. `functions` are its queries and checks."""
    if not isinstance(models, tuple):
        models = (models,)
    table = Table(models, parse_table(text), functions)

    def decorate(make_rows: Callable[[Town], Rows]) -> Callable[[], None]:
        @pytest.mark.django_db
        def test() -> None:
            with time_machine.travel(NOW, tick=False):
                town = Town()
                made_rows = make_rows(town)
                stored_rows = {name: type(row)._default_manager.get(pk=row.pk) for name, row in made_rows.items()}
                faults = list(table.find_faults(town.viewers, stored_rows))
                if faults:
                    pytest.fail("\n".join(faults), pytrace=False)

        test.table = table  # type: ignore[attr-defined]
        return test

    return decorate
