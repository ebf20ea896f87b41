"""Blank templates explain their columns, and a new steward is led to each import."""

from __future__ import annotations

from typing import Any

import pytest
from django.utils import timezone, translation

from mulin.apps.collective.actions.books import open_account_books
from mulin.core.exports.spreadsheets import build_csv
from mulin.core.gate import SYSTEM
from mulin.core.imports import hints
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.core.imports.test_import_pages import get_body, sign_in_with_role, upload
from tests.world import build_world

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("language", ["zh-hans", "en"])
@pytest.mark.parametrize("code", IMPORT_TYPES)
def test_template_headings_are_read_back_without_their_hints(code: str, language: str) -> None:
    with translation.override(language):
        headings = hints.build_template_headings(IMPORT_TYPES[code])
        labels = [str(field.label) for field in IMPORT_TYPES[code].fields if field.offered]
    assert headings != labels

    sheet = read_spreadsheet(build_csv([headings, ["甲"] * len(headings)]))
    assert list(sheet.head) == labels
    assert len(sheet.lines) == 1


def list_refused_words(kind: Any, field: Any, words: list[str]) -> list[str]:
    """Fill a template with one row for each word in the field's column, and return the words refused there."""
    offered_fields = [column for column in kind.fields if column.offered]
    rows = [[word if column == field else "甲" for column in offered_fields] for word in words]
    sheet = read_spreadsheet(build_csv([hints.build_template_headings(kind), *rows]))

    importer = kind.make(by=SYSTEM, now=timezone.now())
    plan = importer.check(sheet, guess_column_mapping(kind.fields, sheet.head))

    word_by_line = dict(enumerate(words, start=2))  # line 1 is the heading
    return [word_by_line[problem.line] for problem in plan.problems if problem.column == field.label]


@pytest.mark.parametrize(("language", "colon", "separator"), [("zh-hans", "：", "；"), ("en", ": ", "; ")])
def test_every_choice_named_in_a_hint_is_accepted(language: str, colon: str, separator: str) -> None:
    open_account_books(place=build_world().gh, kind="collective", name="甲", by=SYSTEM, now=timezone.now())
    with translation.override(language):
        # A hint with a colon lists the column's choices after it.
        choice_columns = []
        for kind in IMPORT_TYPES.values():
            choice_columns += [(kind, field, hint) for field, hint in hints.list_column_hints(kind) if colon in hint]

        assert len(choice_columns) >= 14

        for kind, field, hint in choice_columns:
            _lead_in, _colon, choices = hint.partition(colon)
            words = [*choices.split(separator), "城堡"]  # the last is no choice of any column
            assert list_refused_words(kind, field, words) == ["城堡"], hint


@pytest.mark.parametrize("code", ["people", "facilities"])
def test_a_steward_is_told_who_brings_in_the_list(code: str) -> None:
    """A steward administers the system and imports places. Other lists are uploaded by staff, whom the page names."""
    steward = sign_in_with_role("steward", build_world().street)
    address = f"/desk/import/{code}/"

    # The steward's start page links to the import of places, and that page links to the other imports.
    assert "/desk/import/places/" in get_body(steward.get("/desk/", follow=True))
    assert address in get_body(steward.get("/desk/import/places/"))

    page = get_body(steward.get(address))
    assert "社工、社区书记、街道办" in page
    assert 'type="file"' not in page
    # The blank template can still be downloaded. Its headings have hints, which begin with 写法 ("how to write it").
    assert "写法" in get_body(steward.get(f"{address}{code}.csv"))

    upload_response = upload(steward, "姓名\n王桂芳\n", address)
    assert upload_response.status_code == 404
