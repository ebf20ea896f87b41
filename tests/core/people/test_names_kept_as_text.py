"""A dead resident's name in the fields that take anybody's name or a firm's, and in lists that would double her.

In `street` it is 28 December 2026. 贺敏 died on the 20th, as did the second of the two 王建国.
"""

from __future__ import annotations

from collections.abc import Callable
from datetime import date

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from mulin.apps.collective.models import Asset, Contract
from mulin.apps.culture.models import Lesson
from mulin.apps.mediation.models import Case
from mulin.apps.voice.models import Voice
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.meetings.actions import create_meeting
from mulin.core.people.actions import add_person, record_departure
from mulin.core.people.guests import list_guests
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.named_people import require_named_people_present
from mulin.core.places.actions import add_place
from mulin.core.refusals import catch_refusal
from tests.browsing import Page
from tests.new_street import NOW, NewStreet, finish_import
from tests.new_street import street as street  # noqa: PLC0414 - a fixture

PHONE = "13800001234"
DIED_ON = date(2026, 12, 20)


@pytest.fixture(autouse=True)
def _record_deaths(street: NewStreet) -> None:
    street.people["贺敏"].phone = PHONE
    street.people["贺敏"].save()
    for name in ("贺敏", "王建国"):
        record_departure(person=street.people[name], on=DIED_ON, died=True, by=SYSTEM, now=timezone.now())


def send_mediator(street: NewStreet, name: str) -> Page:
    return street.open("/desk/mediation/new/").send(first="高立群", second="段建军", text="楼上漏水", mediator=name)


def send_teacher(street: NewStreet, name: str) -> Page:
    return street.open("/desk/lessons/").follow("新建课时").send(title="学剪纸", text="先对折", teacher=name)


def send_tenant(street: NewStreet, name: str, starts_on: str = "2026-12-25") -> Page:
    books = street.open("/collective/").follow("建账").submit(place="桂花社区", name="桂花经济合作社")
    books.follow("登记资产").submit(name="东街店面", kind="店面", area="60平方米")

    form = books.follow("补录已有合同")
    return form.send(tenant=name, starts_on=starts_on, ends_on="2029-11-30", yearly="12000", **form.choose("东街店面"))


def send_keeper(street: NewStreet, name: str) -> Page:
    books = street.open("/collective/").follow("建账").submit(place="桂花社区", name="桂花经济合作社")
    return books.follow("登记资产").send(name="东街店面", kind="店面", keeper=name)


def send_caller(street: NewStreet, name: str, **typed: str) -> Page:
    return street.open("/desk/tickets/").follow("登记工单").send(ticket="12345-1", words="路灯不亮", name=name, **typed)


FIELDS = [
    (send_mediator, Case, "mediator"),
    (send_teacher, Lesson, "teacher"),
    (send_tenant, Contract, "tenant"),
    (send_keeper, Asset, "keeper"),
    (send_caller, Voice, "speaker_name"),
]


@pytest.mark.parametrize(("send", "model", "column"), FIELDS)
def test_a_dead_residents_name_is_stored_only_after_a_question(
    street: NewStreet, send: Callable[..., Page], model: type[Case], column: str
) -> None:
    question = send(street, "贺敏")
    assert "“贺敏”已去世" in question.text
    assert not model.objects.exists()

    question.submit(**question.choose("已核对，仍然登记"))
    assert list(model.objects.values_list(column, flat=True)) == ["贺敏"]


@pytest.mark.parametrize("send", [send for send, _model, _column in FIELDS])
def test_a_strangers_name_needs_no_second_press(street: NewStreet, send: Callable[..., Page]) -> None:
    assert send(street, "马兰").status == 200


def test_an_act_before_the_death_is_not_asked_about(street: NewStreet) -> None:
    assert send_tenant(street, "贺敏", starts_on="2026-12-01").status == 200
    assert send_caller(street, "贺敏", heard_at="2026-12-19T09:00").status == 200


def test_a_preview_names_the_rows_of_dead_tenants_keepers_and_callers(street: NewStreet) -> None:
    def preview(kind: str, *rows: str) -> str:
        upload = SimpleUploadedFile("表.csv", "\n".join(rows).encode())
        return street.open(f"/desk/import/{kind}/").send(file=upload).text

    books = street.open("/collective/").follow("建账").submit(place="桂花社区", name="桂花经济合作社")
    books.follow("登记资产").submit(name="东街店面", kind="店面", area="60平方米")

    assert "第 3 行的承租方，档案显示已去世或迁出" in preview(
        "contracts",
        "资产,承租方,开始日期,结束日期,年租金",
        "东街店面,贺敏,2020-01-01,2024-12-31,9000",
        "东街店面,贺敏,2025-01-01,2029-12-31,12000",
    )
    assert "第 2 行的保管人，档案显示已去世或迁出" in preview(
        "assets", "资产名称,资产类别,保管人", "西街店面,店面,贺敏", "北街店面,店面,高立群"
    )
    assert "第 4 行的反映人，档案显示已去世或迁出" in preview(
        "voices",
        "日期,社区,姓名,内容",
        "2026-12-19,桂花社区,贺敏,路灯不亮",
        "2026-12-22,桂花社区,马兰,水管漏水",
        "2026-12-22,桂花社区,贺敏,电梯停了",
    )


def test_a_mediator_who_has_died_since_is_asked_about_at_a_session(street: NewStreet) -> None:
    case = send_mediator(street, "陆文华")
    for party in (1, 2):
        case = case.follow("登记答复").submit(party=party, answer="private")
    record_departure(person=street.people["陆文华"], died=True, by=SYSTEM, now=timezone.now())

    assert "“陆文华”已去世" in case.follow("登记调解经过").send(on="2026-12-28", text="双方都到了").text


def test_only_a_whole_name_that_fits_nobody_present_is_asked_about(street: NewStreet) -> None:
    worker = build_login_viewer(street.logins["worker"], today=NOW.date())
    asked = ["贺敏", "贺 敏", "贺敏老师", "贺敏（党员）", "高立群、贺敏", f"贺敏 {PHONE}", "王建国 3-402"]
    passing = [
        "",
        "高立群",
        "贺阿姨",
        "贺敏之",
        "贺敏 不在册",
        "贺敏五金店",
        "贺敏商贸有限公司",
        "王建国",
        "王建国 3-401",
    ]

    refused = []
    for text in asked + passing:
        with catch_refusal() as attempt:
            require_named_people_present(text, place_path="BG/GH/", on=DIED_ON, by=worker)
        if attempt.refusal:
            refused.append(text)

    assert refused == asked


def test_a_meetings_sign_up_chain_asks_before_it_doubles_the_dead(street: NewStreet) -> None:
    meeting = create_meeting(title="议事会", procedure="talk", place=street.community, by=SYSTEM, now=timezone.now())
    form = street.open(f"/desk/meetings/{meeting.thread.number}/roll/paste/")
    question = form.submit(text=f"#接龙\n1. 高立群\n2. 贺敏 {PHONE}\n3. 段建军").send(rest_as_guests="on")

    assert "继续登记将另建一份档案" in question.text
    assert not list_guests().exists()

    question.submit(**question.choose("已核对，仍然登记"))
    assert sorted(meeting.roll.values_list("name", flat=True)) == sorted(["高立群", "贺敏", "段建军"])


def test_an_imported_landlord_keeps_her_record_after_a_death_or_move(street: NewStreet) -> None:
    system = {"by": SYSTEM, "now": timezone.now()}
    elsewhere = add_place(parent=street.street, kind="community", code="YX", name="银杏社区", **system)
    moved = add_person(name="马兰", phone="13900001111", place=elsewhere, **system)
    record_departure(person=moved, on=DIED_ON, **system)

    rows = f"姓名,门牌,房东,房东电话\n高立群,3-101,贺敏,{PHONE}\n段建军,3-103,马兰,13900001111"
    preview = street.open("/desk/import/people/", "worker").send(file=SimpleUploadedFile("名单.csv", rows.encode()))
    assert "贺敏（已去世）" in preview.text

    finish_import(preview)
    assert {dwelling.owner for dwelling in Dwelling.objects.all()} == {street.people["贺敏"], moved}
    assert not list_guests().exists()
