"""Names typed into one field, and a typed ballot as text."""

from __future__ import annotations

import pytest

from mulin.apps.election.rules import ballot_marks
from mulin.engines.tally import Reading


@pytest.mark.parametrize(
    ("typed", "names"),
    [
        ("", []),
        (
            "王五、、李四，张三,赵六;钱七；孙八/周九\n吴十",
            ["王五", "李四", "张三", "赵六", "钱七", "孙八", "周九", "吴十"],
        ),
        ("王 五", ["王五"]),
        ("李四 欧阳小三", ["李四", "欧阳小三"]),
        ("Li Ming", ["Li Ming"]),
    ],
)
def test_how_many_names_a_field_holds(typed, names):
    assert ballot_marks.split_typed_names(typed) == names


def test_equal_readings_give_one_text_whatever_the_order_of_the_names_written_in():
    write_ins = (("member", "Li Ming"), ("head", "王五"), ("member", "Li Ming"))
    assert ballot_marks.serialize_ballot_reading(Reading("ox-", write_ins)) == "ox-\nhead 王五\nmember Li Ming"

    parsed = ballot_marks.parse_ballot_reading("ox-\nhead 王五\nmember Li Ming", key_of=str.upper)
    assert parsed == Reading("ox-", (("head", "王五"), ("member", "LI MING")))


def test_a_void_ballot_keeps_no_marks():
    assert ballot_marks.serialize_ballot_reading(Reading("ox-", void=True)) == "void"
    assert ballot_marks.parse_ballot_reading("void") == Reading(void=True)
