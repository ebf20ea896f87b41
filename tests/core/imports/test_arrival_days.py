"""The column 迁入日期 of a list of residents."""

from __future__ import annotations

from mulin.core.people.models import Person
from tests.new_street import NewStreet, finish_import, street, undo_import
from tests.roll_pages import preview_list

__all__ = ["street"]

LIST = """姓名,门牌,出生年份,迁入日期
甄大海,3-501,1980,2026.11.5
甄小河,3-501,1981,2026年11月
甄小溪,3-501,1982,2062-11-05
甄小泉,3-501,2020,2019-11-05
甄小江,3-501,1983,不详
"""


def read_arrivals() -> dict[str, str]:
    return {person.name: str(person.arrived_on) for person in Person.objects.filter(arrival="moved_in")}


def test_days_are_taken_or_named_and_a_mended_list_fills_the_gaps(street: NewStreet) -> None:
    preview = preview_list(street, LIST)
    assert "2026-11-05" in preview.text
    assert "第 3 行的迁入日期不是完整有效的年月日，该日期不导入：2026年11月。" in preview.text
    assert "第 4 行的迁入日期晚于今天，该日期不导入：2062-11-05。" in preview.text
    assert "早于出生或晚于迁出、去世，该日期不导入：甄小泉" in preview.text
    first_import = finish_import(preview)
    assert read_arrivals() == {"甄大海": "2026-11-05"}
    assert Person.objects.filter(name__startswith="甄").count() == 5

    preview = preview_list(street, LIST.replace("11月", "11月8日").replace("11.5", "11.6"))
    assert "档案中已有其他居住记录，迁入日期不导入：甄大海" in preview.text
    second_import = finish_import(preview)
    assert read_arrivals() == {"甄大海": "2026-11-05", "甄小河": "2026-11-08"}

    undo_import(second_import)
    assert read_arrivals() == {"甄大海": "2026-11-05"}
    undo_import(first_import)
    assert not Person.objects.filter(name__startswith="甄").exists()
