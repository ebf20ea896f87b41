"""Call numbers, and the order in which books stand."""

from __future__ import annotations

from mulin.apps.sharing.rules import call_numbers
from mulin.apps.sharing.rules.call_numbers import compute_shelf_sort_key, parse_call_number
from tests.boundary_values import refusal_of


def test_call_numbers_are_kept_in_one_form() -> None:
    call_numbers._map_library_classes_to_letters.cache_clear()
    expected = {
        " ": "",
        "ｉ247.5 ／ 12": "I247.5/12",
        "TP311 8": "TP311/8",
        "K825 1 2": "K825/12",
        "r": "R",
        "医药": "R",
        "医药、卫生": "R",
        "卫生 类": "R",
        "I 文学": "I",
        "I类": "I",
    }

    assert {text: parse_call_number(text) for text in expected} == expected


def test_there_are_22_main_classes() -> None:
    refused_letters = [letter for letter in "ABCDEFGHIJKLMNOPQRSTUVWXYZ" if refusal_of(parse_call_number, f"{letter}1")]
    assert refused_letters == list("LMWY")


def test_call_number_has_at_most_forty_characters() -> None:
    longest = "I" + "2" * 39
    assert parse_call_number(longest) == longest

    for text, quoted_text in ((longest + "2", longest), ("I小说", "I小说"), ("247.5", "247.5")):
        message = f"无法识别分类“{quoted_text}”。请填写中图法类号或索书号，如 I 或 I247.5/12，也可留空。"
        assert refusal_of(parse_call_number, text) == message


def test_shelf_order_is_by_class_characters_and_then_by_numeric_value() -> None:
    shelf = ["H", "I", "I-49", "I2/3/9", "I2/3/10", "I247.5", "I247.5/9", "I247.5/12", "I247.57", "I25", "T1", "TP3"]
    keys = [compute_shelf_sort_key(call_number) for call_number in shelf]
    assert sorted(set(keys)) == keys


def test_shelf_keys_stay_as_they_are_stored() -> None:
    # The dot is dropped, the slash becomes a space, and the book number after it is padded to five digits. Then each
    # character becomes two digits: its code less that of the space.
    assert compute_shelf_sort_key("") == ""
    assert compute_shelf_sort_key("I") == "41"
    assert compute_shelf_sort_key("I2.5/12") == "411821001616161718"  # "I25 00012": 41 18 21 00 16 16 16 17 18
    assert len(compute_shelf_sort_key("I/" + "1A" * 19)) == 160, "a longer key is cut"
