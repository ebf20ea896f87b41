"""Names sort by pinyin, alike in Python and in both databases."""

from __future__ import annotations

import doctest

import pytest
from django.db.models import Value
from django.db.models.functions import NullIf
from django.utils import timezone

from mulin.core.db import natural_order
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from mulin.core.workbench.columns import sort_rows
from mulin.engines.text import pinyin
from tests.new_street import NewStreet, street

__all__ = ["street"]

NAMES = [
    "阿依·木拉", "阿依古丽", "陈晨", "段2", "段10", "区伟", "朴英", "仇兰", "单芳", "沈琳", "王鑫", "王怡",
    "尉明", "谢一", "解安", "尉迟敬", "乐梅", "曾志强", "查良", "翟明", "张三", "𠮷安", "anna", "Bob",
]  # fmt: skip


def test_the_examples_hold() -> None:
    assert doctest.testmod(pinyin).failed == 0
    assert doctest.testmod(natural_order).failed == 0


def test_names_in_memory_sort_by_pinyin() -> None:
    assert sorted(sorted(NAMES), key=natural_order.build_text_sort_key) == NAMES


@pytest.mark.both_databases
def test_stored_names_sort_by_pinyin(street: NewStreet) -> None:
    home = street.people["高立群"].place
    ids = [add_person(name=name, place=home, by=SYSTEM, now=timezone.now()).pk for name in sorted(NAMES)]
    people = Person.objects.filter(pk__in=ids).alias(shown=NullIf("name", Value("陈晨")))

    assert [person.name for person in sort_rows(people, "name")] == NAMES
    assert [person.name for person in sort_rows(people, "-shown")][-3:] == ["阿依古丽", "阿依·木拉", "陈晨"]


@pytest.mark.parametrize("query", ["", "?sort=name_key"])
def test_the_residents_stand_by_pinyin(street: NewStreet, query: str) -> None:
    page = street.open(f"/desk/people/{query}", "worker").text

    names = ["程嘉敏", "段建军", "高立群", "贺敏", "陆文华"]
    assert sorted(sorted(names), key=page.index) == names
