"""Signing up without a card: the receipt, the limit, the worker's check, and what is kept.

A sign-up made without a resident's card creates a guest, and is `unchecked` until a worker confirms who it is.
Unchecked sign-ups may take a quarter of the seats, rounded up; further ones are held back as "pending".
The other states are "entered" (waiting for the draw), "in" (has a seat), "waiting" (on the waiting list), "full"
(no seat was left at the check), "gone" (cancelled), "double" (a duplicate) and "declined" (by the worker).

A `Class` is an activity that is announced on day 0 and meets on day 3. If it has `seats`, sign-up closes at 17:00 on
day 1 and the draw is on day 2; `kept` seats are reserved and not drawn. `Class.sign_up` needs no check.
A sign-up with `order=1` is for a helper's shift on the first date, which has room for `helpers` people.

`world.wang` is 王桂芳 of 3幢201 (`world.door`), and `world.li` is 李志强 of 3幢202. Both have the phone 00000001001.
"""

from __future__ import annotations

import re

import lxml.html
import pytest
import time_machine
from django.test import Client
from django.utils import timezone

from mulin.apps.culture import checks
from mulin.apps.culture.actions import attendance, cardless, cardless_review, sign_ups
from mulin.apps.culture.models import Activity, Presence, SignUp
from mulin.apps.culture.queries import sign_up_lists
from mulin.core.access.models import Look
from mulin.core.gate import ANONYMOUS, SYSTEM
from mulin.core.people import personal_data
from mulin.core.people.actions import record_departure, withdraw_consent
from mulin.core.people.actions.merging import unmerge_people
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.models import Consent, Merge, Person
from mulin.core.records import retention
from mulin.core.records import tasks as records_tasks
from mulin.core.records.checks import Finding
from mulin.core.refusals import Refusal
from tests.apps.culture.activity_setup import NAMES, Class, add_neighbours, at_day_hour, get_or_create_room
from tests.browsers import signed_in

WANG = {"name": "王桂芳", "door": "3幢201", "phone": "00000001001"}
STRANGER = {"name": "马兰", "door": "河西村", "phone": "00000002002"}


@pytest.fixture
def worker(world):
    return signed_in("gh-worker", "worker", world.gh)


def sign_up_cardless(course, days=0, hour=9, **overrides) -> cardless.SignUpReceipt:
    return cardless.sign_up_without_card(**STRANGER | overrides, **course.build_arguments(days, hour, ANONYMOUS))


def sign_up_many_cardless(course, count, **overrides) -> None:
    for name in NAMES[:count]:
        sign_up_cardless(course, name=name, **overrides)


def list_sign_up_states(course) -> list[str]:
    return list(course.row.sign_ups.order_by("pk").values_list("state", flat=True))


def review_sign_ups(course, world, *answers, days=0, hour=10) -> None:
    """Answer for the unchecked sign-ups in their order: a resident, "guest", or None to leave one open."""
    unchecked_sign_ups = course.row.sign_ups.filter(unchecked=True).order_by("pk")
    answers_by_uuid = {
        sign_up.uuid: decision for sign_up, decision in zip(unchecked_sign_ups, answers, strict=False) if decision
    }
    cardless_review.confirm_or_decline_unverified_sign_ups(
        answers=answers_by_uuid, **course.build_arguments(days, hour, world.worker)
    )


def filter_open_task_kinds(world, now, *names) -> list[str]:
    return [name for name in names if list(records_tasks.list_open_tasks(world.worker, now=now, only=name))]


def read_main_text(response) -> str:
    main = lxml.html.fromstring(response.text).xpath("//main")[0]
    return " ".join(main.text_content().split())


def read_form(response, action="") -> dict:
    forms = lxml.html.fromstring(response.text).xpath(f"//main//form[contains(@action, '{action}')]")
    return dict(forms[0].form_values())


def find_faults() -> list[Finding]:
    return [outcome for outcome in checks._verify_activities() if isinstance(outcome, Finding)]


def test_receipt_from_the_public_page_opens_on_another_phone(world):
    course = Class(world.gh, seats=20)
    phone = Client()
    other_phone = Client()
    page = phone.get(f"/activities/{course.number}/")

    assert "最多 5 人可以先报名、后核对" in page.text

    receipt = phone.post(f"/activities/{course.number}/join/", read_form(page, "join") | WANG, follow=True)
    sign_up = SignUp.objects.get()
    secret = re.search(r"查询码 (\w{4}-\w{4})", read_main_text(receipt))[1]
    assert (sign_up.state, sign_up.person.guest, sign_up.door, sign_up.unchecked) == ("entered", True, "3幢201", True)
    assert sign_up.code in receipt.text
    assert "no-store" in receipt["Cache-Control"]

    # Another phone sees and cancels nothing with the code alone.
    url = f"/activities/{course.number}/receipt/"
    cancel_form = {"do": "give_back", "code": sign_up.code}
    assert "王桂芳" not in other_phone.get(f"/activities/{course.number}/?code={sign_up.code}").text
    response = other_phone.post(url, cancel_form)
    assert response.status_code == 404
    response = other_phone.post(url, {"code": sign_up.code, "secret": "AAAA-AAAA"})
    assert "不正确" in response.text

    # With the secret it does, however that is typed.
    loosely_typed_secret = secret.lower().replace("-", " ")
    response = other_phone.post(url, {"code": sign_up.code, "secret": loosely_typed_secret}, follow=True)
    assert "王桂芳" in response.text
    response = other_phone.post(url, cancel_form, follow=True)
    assert "已退出" in response.text

    response = phone.post(url, {"do": "forget"}, follow=True)
    assert "王桂芳" not in response.text


def test_the_answer_is_the_same_for_a_resident_a_listed_name_and_a_stranger(world):
    course = Class(world.gh, seats=20)
    distinct_pages = set()
    course.sign_up(world.wang)

    for form_values in (WANG, WANG, WANG | {"door": "9幢909"}, STRANGER):
        response = Client().post(f"/activities/{course.number}/join/", form_values, follow=True)
        text = read_main_text(response)
        without_codes = re.sub(r"报名号 \d{4}|\w{4}-\w{4}", "", text)
        distinct_pages.add(without_codes.replace(form_values["name"], ""))

    assert len(distinct_pages) == 1
    assert SignUp.objects.filter(person=world.wang).count() == 1
    assert SignUp.objects.count() == 5


def test_cardless_sign_up_in_a_residents_name_does_not_block_or_cancel_their_own(world):
    course = Class(world.gh, seats=20)
    receipt = sign_up_cardless(course, **WANG)
    (own_code,) = course.sign_up(world.wang)
    review_sign_ups(course, world, world.wang)
    cardless.cancel_sign_up_by_receipt(receipt=receipt, **course.build_arguments(by=ANONYMOUS))

    assert list_sign_up_states(course) == ["double", "entered"]
    assert own_code != receipt.code


def test_repeated_submission_is_one_sign_up_and_another_name_makes_two(world):
    course = Class(world.gh, seats=20)
    first, repeated, husband = (sign_up_cardless(course, key="k", name=name) for name in ("马兰", "马兰", "马建国"))

    assert first == repeated
    assert first.secret != husband.secret
    assert SignUp.objects.count() == 2


@pytest.mark.parametrize(
    "mistake", [{"name": " "}, {"name": "名" * 41}, {"door": ""}, {"phone": "12"}, {"door": "3\x00"}]
)
def test_a_mistake_keeps_what_was_typed(world, mistake):
    course = Class(world.gh)

    page = Client().post(f"/activities/{course.number}/join/", STRANGER | mistake)

    assert page.status_code == 422
    assert Person.with_guests.filter(guest=True).count() == 0
    for name in STRANGER.keys() - mistake.keys():
        assert read_form(page)[name] == STRANGER[name]


def test_secret_guessing_and_mass_sign_ups_are_rate_limited(world, monkeypatch):
    monkeypatch.setattr("mulin.apps.culture.views.cardless.SIGN_UPS_AN_HOUR", 2)
    course = Class(world.gh)
    phone = Client()
    url = f"/activities/{course.number}/"
    receipt = sign_up_cardless(course)

    statuses = [phone.post(f"{url}join/", STRANGER).status_code for _ in range(3)]
    assert statuses == [302, 302, 422]

    # After ten wrong guesses even the right secret is refused.
    for _ in range(10):
        response = phone.post(f"{url}receipt/", {"code": receipt.code, "secret": "0000"})
        assert "不正确" in response.text
    response = phone.post(f"{url}receipt/", receipt._asdict())
    assert "次数过多" in response.text

    monkeypatch.setattr(cardless, "MOST_UNCHECKED", 3)
    with pytest.raises(Refusal, match="报名较多"):
        sign_up_cardless(course)


def test_unchecked_sign_ups_have_a_quarter_of_the_places_in_the_draw(world):
    course = Class(world.gh, seats=9, kept=1)
    sign_up_many_cardless(course, 12)
    course.sign_up(world.wang, world.li)
    course.draw()

    # A quarter of the 9 - 1 = 8 drawn seats is 2.
    assert list_sign_up_states(course) == ["in"] * 2 + ["pending"] * 10 + ["in"] * 2
    assert len(sign_up_lists.list_lottery_tickets(course.row)) == 4
    assert find_faults() == []


def test_unchecked_sign_ups_cannot_fill_a_room(world):
    course = Class(world.gh, room=get_or_create_room("小教室", 4))
    # As if the room had got its capacity after the announcement: the activity has no number of `places` and no draw
    # (the stage "fits"), so the room's four seats go to whoever comes first.
    Activity.objects.update(places=None, stage="fits")
    sign_up_many_cardless(course, 6)
    course.sign_up(world.wang, world.li)

    # Unchecked sign-ups get one seat of the four. With Wang's and Li's, three are taken.
    assert list_sign_up_states(course) == ["in"] + ["pending"] * 5 + ["in"] * 2

    # The first stays unchecked. The second is confirmed and takes the last seat, so none is left for the third.
    review_sign_ups(course, world, None, "guest", "guest")
    assert list_sign_up_states(course)[:4] == ["in", "in", "full", "pending"]


def test_next_pending_sign_up_counts_when_an_unchecked_one_is_cancelled(world):
    course = Class(world.gh, seats=4)
    first, second, _third = (sign_up_cardless(course, name=name) for name in NAMES[:3])
    cardless.cancel_sign_up_by_receipt(receipt=second, **course.build_arguments(by=ANONYMOUS))

    assert list_sign_up_states(course) == ["entered", "gone", "pending"]

    cardless.cancel_sign_up_by_receipt(receipt=first, **course.build_arguments(by=ANONYMOUS))
    assert list_sign_up_states(course) == ["gone", "gone", "entered"]


def test_sign_up_confirmed_on_the_closing_day_joins_the_draw_and_a_late_one_does_not(world):
    course = Class(world.gh, seats=2)
    sign_up_many_cardless(course, 3)
    course.close()
    sign_up_cardless(course, days=1, hour=18)
    review_sign_ups(course, world, *["guest"] * 4, days=1, hour=20)
    course.draw()

    *states_in_draw, late_state = list_sign_up_states(course)
    assert sorted(states_in_draw) == ["in", "in", "waiting"]
    assert late_state == "waiting"
    assert len(sign_up_lists.list_lottery_tickets(course.row)) == 3
    assert find_faults() == []


def test_the_receipt_accepts_an_offered_place(world):
    course = Class(world.gh, seats=2)
    phone = Client()
    wangs_code, _lis_code = course.sign_up(world.wang, world.li)
    course.close()  # everybody fits, so Wang and Li get the two seats without a draw

    # The latecomer joins the waiting list, and is offered the seat that Wang gives up.
    receipt = sign_up_cardless(course, days=1, hour=18)
    url = f"/activities/{course.number}/receipt/"
    sign_ups.cancel_sign_up(code=wangs_code, **course.build_arguments(days=2))

    with time_machine.travel(at_day_hour(2, 10)):
        receipt_page = phone.post(url, receipt._asdict(), follow=True).text
        assert "确认参加" in receipt_page
        phone.post(url, {"do": "accept", "code": receipt.code})

    assert list_sign_up_states(course) == ["gone", "in", "in"]


def test_bulk_review_confirms_only_where_name_door_and_phone_match(world, worker):
    course = Class(world.gh, seats=20)
    (resident_without_phone,) = add_neighbours(world.door, 1)
    sign_up_cardless(course, **WANG)  # everything matches
    sign_up_cardless(course, name="李志强", door="3幢202", phone=STRANGER["phone"])  # wrong phone
    sign_up_cardless(course, name="李志强", door="3幢201", phone=WANG["phone"])  # wrong door
    sign_up_cardless(course, name=resident_without_phone.name, door="3幢201")  # no phone on record to compare
    sign_up_cardless(course, **STRANGER)  # no such resident

    assert filter_open_task_kinds(world, at_day_hour(0, 10), "culture.check", "people.guest") == ["culture.check"]

    # Sent as it comes, the form confirms only Wang.
    url = f"/desk/activities/{course.number}/sign-ups/check/"
    worker.post(url, read_form(worker.get(url)))
    course_sign_ups = course.row.sign_ups.order_by("pk")
    confirmed, *left_open = course_sign_ups.all()
    assert (confirmed.is_resident, confirmed.unchecked) == (True, False)
    assert (confirmed.person, confirmed.door) == (world.wang, "")
    assert [(sign_up.is_resident, sign_up.unchecked) for sign_up in left_open] == [(False, True)] * 4
    assert Look.objects.filter(field="contact").exists()

    # `rest` is the answer for all unanswered sign-ups. As "guest" it skips the three that may be residents'.
    worker.post(url, read_form(worker.get(url)) | {"rest": "guest"})
    assert [sign_up.unchecked for sign_up in course_sign_ups.all()] == [
        False,  # Wang
        True,  # wrong phone
        True,  # wrong door
        True,  # no phone on record
        False,  # the stranger
    ]

    # The field `who<code>` confirms one sign-up as a resident's. Declining the rest spares a sign-up that came after
    # the form was opened.
    stale_form = read_form(worker.get(url))
    sign_up_cardless(course, name="后来的")
    wrong_phone_code = course_sign_ups[1].code
    worker.post(url, stale_form | {f"who{wrong_phone_code}": world.li.uuid, "rest": "decline"})
    assert list_sign_up_states(course) == [
        "entered",  # Wang
        "entered",  # wrong phone, now confirmed as Li
        "declined",  # wrong door
        "declined",  # no phone on record
        "entered",  # the stranger, confirmed as a guest
        "entered",  # the latecomer
    ]
    assert course_sign_ups[1].person == world.li
    assert signed_in("yx-worker", "worker", world.yx).get(url).status_code == 404


def test_wrong_confirmation_can_be_undone_by_unmerging(world):
    course = Class(world.gh, seats=20)
    sign_up_cardless(course)
    review_sign_ups(course, world, world.wang)
    unmerge_people(merge=Merge.objects.get(), by=world.worker, now=at_day_hour(0, 11))

    sign_up = SignUp.objects.get()
    assert sign_up.person.name == "马兰"
    assert sign_up.is_resident is False


def test_a_guest_who_signs_up_twice_is_listed_once(world):
    course = Class(world.gh, seats=20)
    sign_up_cardless(course)
    sign_up_cardless(course)
    review_sign_ups(course, world, "guest", "guest")

    assert list_sign_up_states(course) == ["entered", "double"]
    assert Person.with_guests.filter(guest=True).count() == 1
    assert filter_open_task_kinds(world, at_day_hour(0, 11), "culture.check") == []


def test_a_shift_of_a_stall_is_taken_on_the_festivals_page(world):
    festival = Class(world.gh, kind="festival")
    phone = Client()
    stall = Class(world.gh, kind="stall", helpers=2, parent=festival.row)
    # The shift needs two helpers, so one may be unchecked. The first to sign up is taken, and the second is held back.
    for form_values, expected_text in ((WANG, "已报名志愿者"), (STRANGER, "待社区核对")):
        form = read_form(phone.get(f"/activities/{festival.number}/"), "help")
        response = phone.post(f"/activities/{festival.number}/help/", form | form_values, follow=True)
        assert expected_text in response.text

    # Li takes the second place, so the shift is full by the time the worker confirms the stranger.
    sign_ups.sign_up_helpers(order=1, people=[world.li], **stall.build_arguments())
    review_sign_ups(stall, world, world.wang, "guest")

    assert list_sign_up_states(stall) == ["in", "full", "in"]


def test_hours_wait_for_the_check_even_when_the_leader_has_signed(world):
    """`signed=True` says that the leader signed the paper roll, which confirms the hours of residents who helped.

    That covers Li, but Wang is a guest until she is checked. A worker first has the task "culture.check" (check the
    sign-ups), and only after it the task "culture.hours" (confirm the remaining helpers' hours).
    """
    (leader,) = add_neighbours(world.door, 1)
    course = Class(world.gh, kind="shift", helpers=4, leader=leader)
    sign_up_cardless(course, order=1, **WANG)
    sign_ups.sign_up_helpers(order=1, people=[world.li], **course.build_arguments())
    course.record_attendance(list(SignUp.objects.all()), signed=True)

    assert filter_open_task_kinds(world, at_day_hour(3, 13), "culture.check", "culture.hours") == ["culture.check"]

    review_sign_ups(course, world, world.wang, days=3, hour=13)
    assert filter_open_task_kinds(world, at_day_hour(3, 14), "culture.check", "culture.hours") == ["culture.hours"]

    attendance.confirm_helper_shifts(order=1, **course.build_arguments(days=3, hour=14, by=world.worker))
    assert Presence.objects.get(person=world.wang).confirmer


def test_the_exports_have_door_and_telephone_and_are_logged(world, worker):
    course = Class(world.gh, seats=20, helpers=2)
    course.sign_up(world.wang)
    sign_up_cardless(course)
    sign_up_cardless(course, order=1, name="帮手甲")

    def export(name) -> list[list[str]]:
        """Return the last three cells of each line."""
        lines = worker.get(f"/desk/activities/{course.number}/{name}/", {"save": "csv"}).text.splitlines()
        return [[cell.strip("=\"'\t") for cell in line.split(",")[-3:]] for line in lines]

    heading, wang_row, guest_row = export("sign-ups")
    assert heading == ["门牌", "电话", "核对情况"]

    door, phone, check_state = wang_row
    assert door.endswith("201")
    assert (phone, check_state) == ("00000001001", "")
    assert guest_row == ["河西村", "00000002002", "未核对"]

    _heading, *helper_rows = export("helpers")
    assert helper_rows == [guest_row]
    assert len(set(Look.objects.filter(field="contact").values_list("subject", flat=True))) == 3

    withdraw_consent(person=SignUp.objects.get(name="马兰").person, purpose="contact", by=SYSTEM, now=timezone.now())
    _heading, _wang_row, guest_row = export("sign-ups")
    assert guest_row == ["河西村", "", "未核对"]


def test_the_export_has_no_telephone_of_somebody_who_died(world, worker):
    course = Class(world.gh, seats=20)
    course.sign_up(world.wang)
    course.sign_up(world.li)
    record_departure(person=world.wang, died=True, by=SYSTEM, now=timezone.now())

    lines = worker.get(f"/desk/activities/{course.number}/sign-ups/", {"save": "csv"}).text.splitlines()

    assert ["00000001001" in line for line in lines if "王桂芳" in line] == [False]
    assert ["00000001001" in line for line in lines if "李志强" in line] == [True]


def test_the_check_of_a_sign_up_hides_a_withdrawn_number(world, worker):
    course = Class(world.gh, seats=20)
    sign_up_cardless(course)
    url = f"/desk/activities/{course.number}/sign-ups/check/"
    assert "00000002002" in worker.get(url).text

    withdraw_consent(person=SignUp.objects.get().person, purpose="contact", by=SYSTEM, now=timezone.now())

    page = worker.get(url).text
    assert "马兰" in page
    assert "00000002002" not in page


def test_consent_is_recorded_and_erasure_takes_door_and_receipt(world):
    course = Class(world.gh, seats=1)
    receipt = sign_up_cardless(course)
    guest = SignUp.objects.get().person
    consent = Consent.objects.get()

    assert (consent.person, consent.subject) == (guest, course.number)
    assert "门牌" in consent.wording

    stored_lines = [str(line) for store in personal_data.list_personal_data_stores() for line in store.lines(guest)]
    assert any("河西村" in line for line in stored_lines)

    erase_person(person=guest, by=SYSTEM, now=at_day_hour(0, 10))
    assert list(SignUp.objects.values_list("name", "door", "state")) == [("", "", "gone")]
    assert cardless.find_sign_up_by_receipt(course.number, receipt) is None
    assert Consent.objects.count() == 0


def test_retention_deletes_the_door_together_with_the_guest(world):
    sign_up_cardless(Class(world.gh))
    guest_category = next(category for category in retention.list_data_categories() if category.name == "people.guests")
    later = at_day_hour(740)
    guest_category.remove(list(guest_category.due(later, guest_category.days)), later)

    assert list(SignUp.objects.values_list("person", "name", "door", "secret_mac")) == [(None, "", "", "")]
