"""What each kind of list stores for a row that has ended, that it is stored once, and that it can be undone.

An import asks what a value such as 迁出 means. The answers are keyed "state:<column>:<value>".
`undo_last_import` undoes the last import that wrote anything, and so passes over a repeated one.
"""

from datetime import date
from typing import NamedTuple

import pytest
from django.urls import reverse

from mulin.apps.care.models import Assessment, Helper, Pair
from mulin.apps.voice.models import Voice
from mulin.core.access.models import Login
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import add_group_member
from mulin.core.groups.models import Group
from mulin.core.notifications.models import Notification
from mulin.core.people.actions import record_departure
from mulin.core.people.models import Person
from mulin.core.places.models import Facility
from mulin.core.records import checks
from mulin.core.records.models import Sealed
from tests.browsers import signed_in
from tests.core.imports.import_runner import import_rows, prepare_draft, undo_last_import
from tests.world import NOON, build_world

pytestmark = pytest.mark.django_db
HOTLINE = (
    "工单编号,交办时间,诉求人,来电号码,是否保密,诉求内容,事发地址,办理状态,答复内容\n"
    "DH2511030001,2025-11-03 08:05:00,甄女士,13900001234,是,楼上违章搭建,3幢,已办结,已拆除\n"
    "DH2511030002,2025-11-03 09:05:00,禹先生,13900005678,否,路灯不亮,南门,已撤单,\n"
    "DH2511030003,2025-11-03 10:05:00,郦先生,,否,井盖响,北门,办理中,\n"
)
CLOSED = {"secret:是否保密": "secret", "state:办理状态:已办结": "answered", "state:办理状态:已撤单": "withdrawn"}


class Counts(NamedTuple):
    """What `import_rows` returns when no row has a problem; a problem follows these three."""

    new: int = 0
    changed: int = 0
    same: int = 0


@pytest.fixture
def world():
    yield build_world()
    assert list(checks.run_integrity_checks()) == []


@pytest.mark.parametrize("is_registered", [True, False], ids=["already_registered", "new"])
def test_the_day_of_an_import_is_not_shown_as_the_day_of_leaving(world, is_registered):
    if is_registered:
        import_rows("people", "姓名,门牌\n孙二,3-202\n", community=world.gh)
    import_rows("people", "姓名,门牌\n孙二（迁出）,3-202\n", {"state:姓名:迁出": "ended"}, community=world.gh)
    person = Person.objects.get(name="孙二")

    client = signed_in(world.worker.name, "worker", world.gh)
    record_url = reverse("people:person", args=[person.uuid])
    page = client.get(record_url).content.decode()
    assert "日期不详" in page
    assert "起不在此居住" not in page

    record_departure(person=person, on=date(2025, 3, 1), by=SYSTEM, now=NOON)
    page = client.get(record_url).content.decode()
    assert "日期不详" not in page
    assert "2025年3月1日起不在此居住" in page


def test_an_ignored_date_is_not_the_day_of_leaving(world):
    text = "姓名,门牌,死亡日期,备注\n孙一,3-201,2025-03-01,已迁出\n"
    import_rows("people", text, {"state:死亡日期:是": "keep", "state:备注:迁出": "ended"}, community=world.gh)

    left_on = Person.objects.get(name="孙一").left_on
    assert left_on is not None
    assert left_on != date(2025, 3, 1)


@pytest.mark.parametrize(
    ("heading", "cell", "word", "died"),
    [
        ("死亡日期", "2025-03-01", "是", True),
        ("去世时间", "2025年3月", "是", True),
        ("是否死亡", "是", "是", True),
        ("是否已故（是/否）", "√", "是", True),
        ("是否在世", "否", "否", True),
        ("迁出日期", "2025-03-01", "是", False),
        ("死亡日期（或迁出）", "2025-03-01", "是", False),
        ("死亡日期", "2025年迁出", "是", False),
        ("是否死亡", "失踪", "是", False),
        ("是否死亡", "待核实", "待核实", False),
        ("户主是否死亡", "是", "是", False),
        ("是否在住", "否", "否", False),
    ],
)
def test_a_heading_may_say_that_a_resident_died(world, heading, cell, word, died):
    import_rows("people", "姓名,门牌\n孙一,3-201\n", community=world.gh)
    text = f"姓名,门牌,{heading}\n孙一,3-201,{cell}\n孙二,3-202,{cell}\n"

    outcome = import_rows("people", text, {f"state:{heading}:{word}": "ended"}, community=world.gh)

    assert outcome == Counts(new=1, changed=1)
    assert [person.departure_died for person in Person.objects.filter(name__in=["孙一", "孙二"])] == [died, died]


def test_residents_who_died_or_left_get_a_departure_date(world):
    import_rows("people", "姓名,门牌\n孙一,3-201\n", community=world.gh)
    text = "姓名,门牌,死亡日期\n孙一,3-201,2025-03-01\n孙二（迁出）,3-202,\n孙三,3-202,\n"
    # A column of dates, such as 死亡日期, is asked about once for all its dates, under the value 是 ("yes").
    answers = {"state:死亡日期:是": "ended", "state:姓名:迁出": "ended"}
    departures = Person.objects.filter(name__startswith="孙").order_by("pk").values_list("name", "left_on")

    outcome = import_rows("people", text, answers, community=world.gh, by=world.worker)
    assert outcome == Counts(new=2, changed=1)
    assert [(name, bool(day)) for name, day in departures.all()] == [("孙一", True), ("孙二", True), ("孙三", False)]
    assert departures.first() == ("孙一", date(2025, 3, 1))

    outcome = import_rows("people", text, answers, community=world.gh)
    assert outcome == Counts(same=3)

    *_counts, problem = import_rows("people", text.replace("2025", "2099"), answers, community=world.gh)
    assert "2099" in problem

    undo_last_import()  # it passes over the two imports above that wrote nothing, and undoes the one that did
    assert list(departures.all()) == [("孙一", None)]


def test_helpers_and_assessments_end_only_when_unpaired(world):
    """The "helpers" list names volunteers. The "homes" list names those who need help, and stores an `Assessment`."""
    helpers_head = "姓名,社区,培训管到哪天,状态\n"
    homes_head = "姓名,社区,需要帮什么,有多要紧,多久去一次,本人签了字,状态\n"
    import_rows("helpers", f"{helpers_head}李志强,GH,2099-12-31,正常\n")
    import_rows("homes", f"{homes_head}王桂芳,GH,有人说说话,1,每周一次,是,正常\n")
    # Each list ends its one row, and names somebody who was never registered; that row counts as the same.
    # An import's arguments are the kind of list, its text and the answers.
    ending_helpers = ("helpers", f"{helpers_head}李志强,GH,,退出\n没登记,GH,,退出\n", {"state:状态:退出": "ended"})
    ending_homes = ("homes", f"{homes_head}王桂芳,GH,,,,,去世\n没登记,GH,,,,,去世\n", {"state:状态:去世": "ended"})
    pair = Pair.objects.create(helper=Helper.objects.get(), person=world.wang, made_at=NOON)

    for import_arguments in (ending_helpers, ending_homes):
        *_counts, problem = import_rows(*import_arguments)
        assert "仍在结对中" in problem

    pair.delete()
    for import_arguments, active_rows in (
        (ending_helpers, Helper.objects.filter(left_at=None)),
        (ending_homes, Assessment.objects.filter(ended_at=None)),
    ):
        outcome = import_rows(*import_arguments)
        assert outcome == Counts(changed=1, same=1)
        outcome = import_rows(*import_arguments)
        assert outcome == Counts(same=2)
        assert active_rows.count() == 0

        undo_last_import()
        assert active_rows.count() == 1


def test_closed_facilities_are_ended(world):
    head = "名称,哪一样,社区,纬度,经度,状态\n"
    import_rows("facilities", head + "惠民菜场,买菜,GH,30.001,120.002,营业\n")
    closed_list = head + "惠民菜场,买菜,GH,30.001,120.002,停业\n便民药店,药店,GH,30.002,120.002,停业\n"
    answers = {"state:状态:停业": "ended"}
    still_open = Facility.objects.filter(ends_on=None).values_list("name", flat=True)

    outcome = import_rows("facilities", closed_list, answers)
    assert outcome == Counts(new=1, changed=1)
    assert list(still_open.all()) == []

    outcome = import_rows("facilities", closed_list, answers)
    assert outcome == Counts(same=2)

    undo_last_import()
    assert list(still_open.all()) == ["惠民菜场"]


def test_a_second_list_of_facilities_adds_its_rows(world):
    import_rows("facilities", "名称,哪一样,社区\n惠民菜场,买菜,GH\n")
    outcome = import_rows("facilities", "名称,哪一样,社区\n便民药店,药店,GH\n")

    assert outcome == Counts(new=1)
    assert set(Facility.objects.values_list("name", flat=True)) == {"惠民菜场", "便民药店"}


def test_dissolved_units_are_ended_unless_they_have_members(world):
    text = "名称,类别,社区,状态\n青松超市,企业,GH,{0}\n白云药房,企业,GH,{0}\n"
    import_rows("units", text.format("存续"))
    add_group_member(group=Group.objects.get(name="白云药房"), person=world.li, by=SYSTEM, now=NOON)
    closed_list = text.format("注销") + "红叶饭店,企业,GH,注销\n"
    answers = {"state:状态:注销": "ended"}
    ended_names = Group.objects.exclude(ended_on=None).order_by("pk").values_list("name", flat=True)

    *counts, problem = import_rows("units", closed_list, answers)
    assert Counts(*counts) == Counts(new=1, changed=1)
    assert problem == "白云药房仍有成员或任职人员，不能通过导入撤销。请到“单位与组织”中操作。"
    assert list(ended_names.all()) == ["青松超市", "红叶饭店"]

    *counts, _problem = import_rows("units", closed_list, answers)
    assert Counts(*counts) == Counts(same=2)

    undo_last_import()
    assert list(ended_names.all()) == []


def test_workers_who_left_are_disabled_except_stewards(world):
    text = "姓名,职务,社区,状态\n孙一,社工,GH,{0}\n孙二,管理员,,{0}\n"
    import_rows("logins", text.format("在职"))
    leavers_list = text.format("离职") + "孙三,社工,GH,离职\n"
    answers = {"state:状态:离职": "ended"}
    active_flags = Login.objects.filter(username__startswith="孙").order_by("pk").values_list("is_active", flat=True)

    *counts, problem = import_rows("logins", leavers_list, answers)
    assert Counts(*counts) == Counts(changed=1, same=1)  # 孙一 is disabled; 孙三 gets no login
    assert problem == "该账号不能通过导入停用，请在账号页面操作。"
    assert list(active_flags.all()) == [False, True]

    *counts, _problem = import_rows("logins", leavers_list, answers)
    assert Counts(*counts) == Counts(same=2)

    undo_last_import()
    assert list(active_flags.all()) == [True, True]


def test_closed_and_confidential_tickets(world):
    assert [question.key for question in prepare_draft("voices", HOTLINE).open_questions] == list(CLOSED)

    outcome = import_rows("voices", HOTLINE, CLOSED, community=world.gh, by=world.worker)
    assert outcome == Counts(new=3)

    voices = Voice.objects.order_by("pk")
    # `for_unit` says whether the responsible unit may read the location. The first caller asked for confidentiality,
    # so with the answer "secret" the location is hidden and the name and telephone are not stored.
    assert list(voices.values_list("state", "speaker_name", "speaker_phone", "for_unit")) == [
        ("answered", "", "", False),
        ("withdrawn", "禹先生", "13900005678", True),
        ("waiting", "郦先生", "", True),
    ]
    assert [voice.thread.due is not None for voice in voices] == [False, False, True]
    assert voices[0].heard_at.isoformat() == "2025-11-03T00:05:00+00:00"  # 08:05 in China
    assert "已拆除" in [sealed.text for sealed in Sealed.objects.all()]
    assert not Notification.objects.exists()

    outcome = import_rows("voices", HOTLINE, dict.fromkeys(CLOSED, "keep"), community=world.gh)
    assert outcome == Counts(same=3)

    undo_last_import()
    # Undoing does not delete a voice. It keeps its number and is marked as entered by mistake.
    assert set(voices.values_list("state", flat=True)) == {"mistake"}
