"""No guess registers anybody: the worker says whose names a column holds, and whether they live there."""

import pytest

from mulin.core.imports.desk import preview as preview_module
from mulin.core.people.models import Person
from mulin.core.people.models.residence import Dwelling
from tests.new_street import finish_import
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import preview_list

OWNERS = (
    "业主名册\n姓名,门牌,房屋性质,电话\n"
    "甄一心,3-901,自住,13900001231\n禹二喜,3-902,出租,13900001232\n祁三多,3-903,空置,13900001233\n"
)


def list_names(people):
    return "".join(people.filter(name__regex="^[甄禹祁]").order_by("pk").values_list("name", flat=True))


def test_one_press_registers_nobody_from_a_guess(street):
    count = Person.with_guests.count()
    lists = {
        "老人家,门牌,邻居姓名\n甄一心,3-901,禹二喜\n": "其中的人才会登记",
        "老人家,门牌,邻居姓名,房东\n甄一心,3-901,禹二喜,祁三多\n": "请先选择居民的姓名在哪一列",
        "老人,门牌,姓名（邻居）\n甄一心,3-901,禹二喜\n": "表头写有“邻居”",
        "姓名,门牌\n真实姓名,3-901\n": "像是表格自带的示例",
        "姓名,门牌\n合计,3-901\n": "像是合计",
        "姓名,门牌,房屋性质\n甄一心,3-901,空置\n": "第 2 行是空置房，却写有姓名",
        "姓名,门牌,业主电话\n甄一心,3-901,13900001231\n": "可能是业主名单",
        "姓名,门牌\n贺敏（小）,3-102\n贺敏（大）,3-102\n": "是否另行登记",
    }
    for text, question in lists.items():
        assert question in preview_list(street, text).send(do="store").text
        assert Person.with_guests.count() == count, text


def test_the_column_that_she_chooses_is_taken_at_once_next_time(street):
    page = preview_list(street, "老人家,门牌,邻居姓名\n甄一心,3-901,禹二喜\n")
    finish_import(page.submit(do="check", column_0="姓名"))
    finish_import(preview_list(street, "老人家,门牌,邻居姓名\n祁三多,3-903,禹二喜\n"))

    assert list_names(Person.with_guests) == "甄一心祁三多"


def test_a_job_leaves_out_the_column_that_the_page_left_out(street, monkeypatch):
    monkeypatch.setattr(preview_module, "MAX_INLINE_ROWS", 1)
    page = preview_list(street, "门牌,邻居姓名,房东\n3-901,禹二喜,甄一心\n3-902,禹二喜,祁三多\n")
    finish_import(page.submit(do="check", column_2="房东（业主）"))

    assert (list_names(Person.objects), list_names(Person.with_guests)) == ("", "甄一心祁三多")


@pytest.mark.parametrize(
    ("answer", "residents", "owners"),
    [
        ("都只登记为房东", "", ["甄一心 13900001231", "禹二喜 13900001232", "祁三多 13900001233"]),
        ("“自住”的登记为居民", "甄一心", ["禹二喜 13900001232", "祁三多 13900001233"]),
        ("空置房的不计入居民", "甄一心禹二喜", ["祁三多 13900001233"]),
    ],
)
def test_an_owners_list_under_the_heading_of_names(street, answer, residents, owners):
    page = preview_list(street, OWNERS)
    finish_import(page.submit(do="check", **page.choose(answer)))

    dwellings = Dwelling.objects.exclude(owner=None).order_by("door__path")
    assert list_names(Person.objects) == residents
    assert [f"{dwelling.owner.name} {dwelling.owner.phone}" for dwelling in dwellings] == owners
