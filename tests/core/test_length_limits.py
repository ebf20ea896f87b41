"""Every form field has a length limit, and the parsers refuse overlong input."""

from __future__ import annotations

import ast
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from django import forms
from django.urls import get_resolver

import mulin
from mulin.apps.collective.rules import measures
from mulin.apps.voice.forms.place_picker import PickerAnswers, PlacePickerField
from mulin.core import parsing, spreadsheet
from mulin.core.parsing import amounts
from mulin.core.people.rules import phone
from mulin.core.places import address
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.refusals import Refusal
from tests.source_code import list_nodes

LONGEST_TEXT = 100_000  # an article, a pasted list or the outline of a place may be long
NO_TEXT = (forms.BooleanField, forms.ChoiceField, forms.FileField, forms.MultiValueField)
READERS: tuple[Callable[[str], object], ...] = (
    parsing.parse_typed_date,
    parsing.parse_typed_datetime,
    parsing.parse_time_of_day,
    parsing.parse_birth_year,
    parsing.parse_int,
    parsing.parse_date_range,
    phone.clean_phone_number,
    parsing.parse_money,
    parsing.parse_area,
    parsing.parse_percent,
    parsing.parse_counted_quantity,
    amounts.parse_amount,
    measures.parse_percent_increase,
)


def list_form_subclasses(form_class: type[forms.BaseForm]) -> Iterator[type[forms.BaseForm]]:
    for subclass in form_class.__subclasses__():
        if subclass.__module__.startswith("mulin."):
            yield subclass
        yield from list_form_subclasses(subclass)


def has_limit(field: forms.Field) -> bool:
    """Return whether the field declares a limit or refuses overlong runs of both letters and digits."""
    if getattr(field, "max_length", None):
        return True

    for character in "长1":
        text = character * (LONGEST_TEXT + 1)
        try:
            field.clean(PickerAnswers(words=text) if isinstance(field, PlacePickerField) else text)
        except forms.ValidationError:
            continue
        return False

    return True


def test_every_field_of_every_form_has_a_limit() -> None:
    assert get_resolver().url_patterns  # imports every view, and so every form

    fields = {}
    for form in list_form_subclasses(forms.BaseForm):
        for name, field in getattr(form, "base_fields", {}).items():
            if not isinstance(field, NO_TEXT):
                fields[f"{form.__module__}.{form.__name__}.{name}"] = field

    assert len(fields) > 500
    assert [name for name, field in fields.items() if not has_limit(field)] == []


def test_a_text_field_that_a_form_adds_later_has_a_limit_too() -> None:
    char_fields = []
    for path in Path(mulin.__file__).parent.rglob("*.py"):
        source = path.read_text("utf-8")
        if "forms.CharField(" not in source and "PublicTextField(" not in source:
            continue
        for node in list_nodes(source):
            if isinstance(node, ast.Call) and ast.unparse(node.func) in {"forms.CharField", "PublicTextField"}:
                keywords = {keyword.arg for keyword in node.keywords}
                char_fields.append((f"{path.name}:{node.lineno}", keywords))

    assert len(char_fields) > 100
    assert [location for location, keywords in char_fields if "max_length" not in keywords] == []


@pytest.mark.parametrize("read", READERS, ids=lambda read: read.__name__)
def test_parser_refuses_overlong_text(read: Callable[[str], object]) -> None:
    for text in ("1" * 101, "1 " * 5000, "一" * 100_000):
        with pytest.raises(Refusal, match="过长"):
            read(text)


def test_blanks_are_collapsed_before_parsing() -> None:
    blanks = " " * 100_000

    # Amounts are in fen.
    assert amounts.parse_amount(f"1.2{blanks}万") == 1_200_000

    options = amounts.parse_costed_options(f"长凳{blanks}900\n坡道 300{blanks}元", money=200_000)
    assert options == [("长凳", 90_000), ("坡道", 30_000)]

    with pytest.raises(Refusal, match="不能超过 60 个字"):
        amounts.parse_costed_options("长凳" + " 9" * 100_000, money=200_000)


def test_overlong_addresses_and_opening_hours_are_not_parsed() -> None:
    assert address.parse_address("院" * 120 + "3-201") is None
    with pytest.raises(Refusal):
        parse_opening_hours("8:00-17:00" + " " * 100_000)


def test_overlong_spreadsheet_cell_is_reported_as_a_fault() -> None:
    sheet = spreadsheet.read_spreadsheet(f"姓名,门牌\n王桂芳,{'3' * 2001}\n".encode())
    assert "2000" in sheet.lines[0].cells[1].fault
