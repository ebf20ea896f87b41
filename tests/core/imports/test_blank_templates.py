"""Blank templates explain their columns, and a new steward is led to each import."""

from __future__ import annotations

import pytest
from django.utils import timezone, translation

from mulin.apps.collective.actions.books import open_account_books
from mulin.core.exports.spreadsheets import build_csv
from mulin.core.gate import SYSTEM
from mulin.core.imports import hints
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.core.imports.test_import_pages import body, client, upload
from tests.world import build

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("language", ["zh-hans", "en"])
@pytest.mark.parametrize("code", IMPORT_TYPES)
def test_a_blank_list_comes_back_with_its_plain_heads(code: str, language: str) -> None:
    with translation.override(language):
        headings = hints.build_template_headings(IMPORT_TYPES[code])
        labels = [str(field.label) for field in IMPORT_TYPES[code].fields if field.offered]
    assert headings != labels

    sheet = read_spreadsheet(build_csv([headings, ["甲"] * len(headings)]))
    assert list(sheet.head) == labels
    assert len(sheet.lines) == 1


@pytest.mark.parametrize(("language", "colon", "mark"), [("zh-hans", "：", "；"), ("en", ": ", "; ")])
def test_every_word_that_is_offered_is_read(language: str, colon: str, mark: str) -> None:
    open_account_books(place=build().gh, kind="collective", name="甲", by=SYSTEM, now=timezone.now())
    with translation.override(language):
        choice_columns = [
            (kind, *column)
            for kind in IMPORT_TYPES.values()
            for column in hints.list_column_hints(kind)
            if colon in column[1]
        ]

        assert len(choice_columns) >= 14

        for kind, field, hint in choice_columns:
            words = [*hint.partition(colon)[2].split(mark), "城堡"]
            rows = [[word if one == field else "甲" for one in kind.fields if one.offered] for word in words]
            sheet = read_spreadsheet(build_csv([hints.build_template_headings(kind), *rows]))
            plan = kind.make(by=SYSTEM, now=timezone.now()).check(sheet, guess_column_mapping(kind.fields, sheet.head))
            assert [words[one.line - 2] for one in plan.problems if one.column == field.label] == ["城堡"], hint


@pytest.mark.parametrize("code", ["people", "facilities"])
def test_a_steward_is_told_who_brings_in_the_list(code: str) -> None:
    steward = client("steward", build().street)
    address = f"/desk/import/{code}/"

    assert "/desk/import/places/" in body(steward.get("/desk/", follow=True))
    assert address in body(steward.get("/desk/import/places/"))

    page = body(steward.get(address))
    assert "社工、社区书记、街道办" in page
    assert 'type="file"' not in page
    assert "写法" in body(steward.get(f"{address}{code}.csv"))
    assert upload(steward, "姓名\n王桂芳\n", address).status_code == 404
