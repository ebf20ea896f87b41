"""Guests and colleagues as helpers, volunteers, teachers and members.

In `street` it is 28 December 2026. 祝晓东 and 林晓舟 live elsewhere, and 李娜 is the staff member "colleague".
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.care.actions.pairing import load_pairing_proposal
from mulin.apps.care.models import Helper, Pair, Run, Visit
from mulin.apps.care.queries.stand_ins import list_stand_in_candidates
from mulin.apps.timebank.actions.accounts import get_account_balance
from mulin.apps.timebank.actions.certificates import issue_hours_certificate
from mulin.apps.timebank.actions.helping import confirm_help
from mulin.apps.timebank.models import Help, Holder
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import create_group
from mulin.core.groups.models import Membership
from mulin.core.people.actions import add_person
from mulin.core.people.actions.merging import merge_people, unmerge_people
from mulin.core.people.guests import create_guest, exclude_active_guests, list_guests
from mulin.core.people.models import Merge, Person
from mulin.core.refusals import Refusal
from tests.apps.care.test_entered_afterwards import confirm_and_approve, confirm_visit, enter_pair, enter_visits
from tests.browsing import Page
from tests.new_street import NOW, NewStreet, finish_import, list_verify_findings, undo_import
from tests.new_street import street as street  # noqa: PLC0414 - a fixture


def list_guest_names() -> list[str]:
    return list(list_guests().order_by("pk").values_list("name", flat=True))


def enter_hours(street: NewStreet, helpers: str, day: str = "2026-12-19") -> Page:
    form = street.open("/desk/hours/", "worker").follow("补记时长")
    return form.send(helpers=helpers, day=day, began="09:00", ended="11:00")


def enlist_guest(street: NewStreet, name: str) -> Helper:
    form = street.open("/desk/care/helpers/").follow("登记帮扶人").submit(name=f"{name} 不在册")
    form.submit(kind="party", capacity=1, skills="company", trained_until="2027-06-01")
    return Helper.objects.get(person__name=name)


def upload_list(street: NewStreet, kind: str, *lines: str) -> Page:
    file = SimpleUploadedFile("名单.csv", "\n".join(lines).encode())
    return street.open(f"/desk/import/{kind}/", "worker").send(file=file)


def test_a_member_who_lives_elsewhere_helps_earns_and_moves_in(street: NewStreet) -> None:
    street.add_members("祝晓东 13900001111")
    pair_page = enter_pair(street, helper="祝晓东")
    assert "门牌 无居民档案" in pair_page.text

    enter_visits(street, {"person": "钱美芳", "helper": "祝晓东", "day": "2026-12-27", "clock": "14:00", "minutes": 90})
    confirm_visit(street, "colleague", Visit.objects.get())
    create_guest(name="马兰", place_path="BG/GH/", now=NOW)
    correction = street.open(f"/desk/hours/{Help.objects.get().uuid}/").follow("更正人员")
    assert "马兰尚未登记帮扶需求" in correction.send(served="马兰").text
    confirm_and_approve(street, Help.objects.get())

    guest = list_guests().get(name="祝晓东")
    assert "祝晓东帮扶钱美芳" in street.open(reverse("people:person", args=[guest.uuid])).follow("结对帮扶").text
    for text in ("祝晓东", Holder.objects.get().number):
        card = street.open(f"/desk/hours/card/?q={text}")
        assert "1 小时 30 分" in card.text
    for printout in ("打印储蓄卡", "打印大字账单", "打印年度回顾"):
        assert card.follow(printout).content.startswith(b"%PDF")

    worker = build_login_viewer(street.logins["worker"], today=NOW.date())
    assert issue_hours_certificate(person=guest, year=2026, by=worker, now=timezone.now()).minutes == 90
    assert Person.objects.count() == 11
    assert list_verify_findings() == []

    resident = add_person(name="祝晓东", place=street.people["贺敏"].place, by=SYSTEM, now=timezone.now())
    assert "祝晓东 · 来宾" in enter_hours(street, "祝晓东").text, "the two are asked about until they are merged"

    merge_people(keep=resident, other=guest, by=worker, now=timezone.now())
    assert Pair.objects.get(state="active").helper.person == resident
    assert get_account_balance(Holder.objects.get(person=resident).account) == 90
    assert issue_hours_certificate(person=resident, year=2026, by=worker, now=timezone.now()).minutes == 90

    unmerge_people(merge=Merge.objects.get(), by=worker, now=timezone.now())
    assert Holder.objects.get(person=guest).place_path == "BG/GH/"
    assert list_verify_findings() == []


def test_a_colleague_cannot_vouch_for_her_own_hours_under_any_record(street: NewStreet) -> None:
    first_question = enter_hours(street, "李娜")
    first_question.submit(**first_question.choose("李娜（不在册）"))
    second_question = enter_hours(street, "李娜", "2026-12-20")
    second_question.submit(**second_question.choose("李娜 · 工作人员"))
    Person.with_guests.filter(work_logins=street.logins["colleague"]).update(name="李小娜", name_key="李小娜")
    assert list_guest_names() == ["李娜", "李小娜"]

    client = street.open("/desk/hours/", "colleague").client
    secretary = build_login_viewer(street.logins["secretary"], today=NOW.date())
    for help_record in Help.objects.all():
        url = f"/desk/hours/{help_record.uuid}/"
        assert Page(client, f"{url}?do=confirm", {}).status == 422

        confirm_help(row=help_record, by=secretary, now=timezone.now())
        assert Page(client, f"{url}?do=approve", {}).status == 422
        street.open(f"{url}?do=approve", "secretary").submit()
    assert list(Help.objects.values_list("state", "minutes")) == [("credited", 120)] * 2

    login = Login.objects.get(username="colleague")
    colleague = build_login_viewer(login, today=NOW.date())
    assert colleague.person == "", "she has none of a resident's rights"

    resident = add_person(name="李娜", place=street.people["贺敏"].place, by=SYSTEM, now=timezone.now())
    own_record = list_guests().get(name="李小娜")
    with pytest.raises(Refusal, match="请交由同事办理"):
        merge_people(keep=resident, other=own_record, by=colleague, now=timezone.now())
    merge_people(keep=resident, other=own_record, by=SYSTEM, now=timezone.now())
    assert Login.objects.get(pk=login.pk).owner == resident
    assert list_verify_findings() == []


def test_a_new_guest_gets_one_record_and_only_if_the_form_is_saved(street: NewStreet) -> None:
    assert enter_pair(street, helper="祝晓东 13900001111", agreed=[]).status == 422
    own_visit = enter_visits(street, {"person": "钱美芳", "helper": "王芳", "day": "2026-12-01"})
    assert "您本人的走访须由他人登记" in own_visit.send(**own_visit.choose("王芳 · 工作人员")).text
    assert list_guest_names() == []

    line = {"helper": "林晓舟 不在册", "day": "2026-12-02"}
    enter_visits(street, {"person": "钱美芳", **line}, {"person": "孙国平", **line})
    enter_pair(street, helper="林晓舟（不在册）")

    assert list_guest_names() == ["林晓舟"]
    assert (Visit.objects.count(), Pair.objects.filter(state="active").count()) == (2, 1)


def test_a_marked_name_that_two_guests_have_is_a_question(street: NewStreet) -> None:
    for phone in ("13900001111", "13900002222"):
        create_guest(name="林晓舟", phone=phone, place_path=street.community.path, now=timezone.now())

    assert "是哪一位" in enter_pair(street, helper="林晓舟 不在册").text
    enter_pair(street, helper="林晓舟 不在册 13900002222")

    assert Pair.objects.get().helper.person.phone == "13900002222"
    assert list_guest_names() == ["林晓舟", "林晓舟"]


def test_a_guest_stands_in_for_and_succeeds_the_helper_of_an_entered_pair(street: NewStreet) -> None:
    enter_pair(street)
    enter_pair(street, helper="贺敏", person="孙国平")
    guest_helper = enlist_guest(street, "祝晓东")

    pair = Pair.objects.get(person__name="钱美芳")
    candidates = list_stand_in_candidates(pair, timezone.now())
    assert [candidate.helper.person.name for candidate in candidates] == ["祝晓东", "贺敏"]

    run_page = street.open(f"/desk/care/people/{street.people['高立群'].uuid}/?do=leave").submit()
    assert [line.helper for line in load_pairing_proposal(Run.objects.get()).lines] == [str(guest_helper.uuid)]

    run_page.follow("采用方案").submit()
    form = street.open("/desk/care/answers/")
    form.submit(**form.choose("愿意：钱美芳", "愿意：祝晓东"))
    active_pairs = Pair.objects.filter(state="active").values_list("helper__person__name", "person__name")
    assert set(active_pairs) == {("祝晓东", "钱美芳"), ("贺敏", "孙国平")}


def test_imported_pairs_name_guests_and_colleagues_and_are_undone(street: NewStreet) -> None:
    question = upload_list(
        street,
        "pairs",
        "结对党员,党员住址,党员电话,帮扶对象,联系电话",
        "祝晓东,城南花苑8幢101,13900001111,钱美芳,13800002222",
        "祝晓东,,,孙国平,",
        "李娜,,,吕福生,13800003333",
        "高立群,3幢101,,许志远,",
    )
    assert "祝晓东、李娜 · 工作人员" in question.text

    preview = question.send(do="check", **question.choose("是，均已征得本人同意", "是，姓名无误"))
    assert list_guest_names() == []

    finished = finish_import(preview)
    assert Pair.objects.count() == 4
    assert list(list_guests().order_by("pk").values_list("name", "phone", "work_logins__username")) == [
        ("祝晓东", "13900001111", None),
        ("李娜", "", "colleague"),
    ]

    undo_import(finished)
    assert (Pair.objects.count(), list_guest_names()) == (0, ["李娜"])


def test_imported_helpers_may_be_known_or_new_guests(street: NewStreet) -> None:
    create_guest(name="祝晓东", place_path="BG/GH/", now=timezone.now())
    rows = ("祝晓东,,,2027-06-01", "林晓舟,城南花苑8幢101,13900002222,2027-06-01", "贺敏,3幢102,,2027-06-01")

    question = upload_list(street, "helpers", "姓名,门牌,电话,培训有效期", *rows)
    finish_import(question.send(do="check", **question.choose("是，姓名无误")))

    assert (Helper.objects.count(), list_guest_names()) == (3, ["祝晓东", "林晓舟"])


def test_guests_and_colleagues_join_clubs_teams_and_a_day_of_service(street: NewStreet) -> None:
    choir = street.open("/desk/associations/").follow("新建社团").submit(name="合唱队", leader="贺敏", purpose="唱歌")
    question = choir.follow("新增成员").send(names="高立群\n祝晓东 13900001111\n桂明月")
    question.submit(**question.choose("桂明月 · 工作人员"))
    assert set(Membership.objects.values_list("person__name", flat=True)) == {"贺敏", "高立群", "祝晓东", "桂明月"}

    street.write_up("worker", category="service", clock="09:00", minutes=120, names="祝晓东\n桂明月\n林晓舟 不在册")
    assert list_guest_names() == ["祝晓东", "桂明月", "林晓舟"]
    assert Help.objects.count() == 3
    confirm_and_approve(street, Help.objects.get(helper__name="祝晓东"))

    team = create_group(key="GH:team", kind="team", name="义工队", place=street.community, by=SYSTEM, now=NOW)
    team_page = street.open(reverse("timebank:team", args=[team.uuid])).follow("新增队员").submit(name="祝晓东")
    assert "服务次数：1，时长：2 小时" in team_page.text


def test_retention_keeps_a_guest_who_still_helps_or_has_hours(street: NewStreet) -> None:
    enlist_guest(street, "祝晓东")
    retired_helper = enlist_guest(street, "马兰")
    street.open(f"/desk/care/people/{retired_helper.person.uuid}/?do=leave").submit()
    enter_hours(street, "林晓舟 不在册")
    confirm_and_approve(street, Help.objects.get())

    expiring_guests = exclude_active_guests(list_guests(), since=NOW + timedelta(days=1))

    assert [guest.name for guest in expiring_guests] == ["马兰"]


def test_a_colleague_teaches_and_a_guest_earns_hours_for_a_shift(
    street: NewStreet, time_machine: TimeMachineFixture
) -> None:
    when = {"day": "2026-12-29", "starts": "14:00", "ends": "15:00"}
    form = street.open("/desk/activities/new/", "worker")
    question = form.send(
        kind="科普大学课程", title="手机课", spot="活动室", leader="李娜", helpers=2, then_post=[], **when
    )
    assert question.send(day="2020-01-01", **question.choose("李娜 · 工作人员")).status == 422
    assert list_guest_names() == []

    occasion = question.submit(**question.choose("李娜 · 工作人员")).open_first_row()
    occasion.open("?do=help").submit(who="祝晓东 13900001111")

    time_machine.move_to(NOW + timedelta(days=2))
    street.sign_everybody_out()
    street.open(f"{occasion.url}?do=roll", "worker").submit(rest="on", signed="on")

    # The teacher's signature has confirmed the shift, and whoever took the attendance cannot approve it.
    help_record = Help.objects.get(helper__name="祝晓东", state="confirmed")
    client = street.open("/desk/hours/", "worker").client
    assert Page(client, f"/desk/hours/{help_record.uuid}/?do=approve", {}).status == 422
    assert confirm_and_approve(street, help_record).minutes == 60


def test_a_colleague_cannot_enter_the_slip_of_her_own_visit(
    street: NewStreet, time_machine: TimeMachineFixture
) -> None:
    question = enter_pair(street, helper="李娜")
    question.submit(**question.choose("李娜 · 工作人员"))
    Pair.objects.update(next_due=NOW.date())
    week = street.open("/desk/care/week/")
    week.submit(**week.choose("已约定"))

    time_machine.move_to(Visit.objects.get().starts_at + timedelta(days=1))
    street.sign_everybody_out()
    slips = street.open("/desk/care/slips/", "colleague")
    (outcome_field,) = slips.main.xpath(".//select/@name")

    assert "您本人的走访须由他人登记" in slips.send(**{outcome_field: "都好"}).text


def test_a_helper_who_moved_away_is_told_how_to_go_on_and_may_still_be_a_guest(street: NewStreet) -> None:
    street.open(f"/desk/people/{street.people['贺敏'].uuid}/left/").submit(on="2026-12-01")
    question = enter_hours(street, "贺敏")
    assert "请先在其居民档案中选择“迁出后继续参加”" in question.send(**question.choose("贺敏 · 3幢102")).text

    enter_hours(street, "贺敏 不在册")
    assert confirm_and_approve(street, Help.objects.get()).minutes == 120

    question = enter_pair(street, helper="贺敏")
    question.submit(**question.choose("贺敏 · 来宾"))
    assert Pair.objects.get().helper.person == list_guests().get()
