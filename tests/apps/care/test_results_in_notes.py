"""Follow-ups and calls back that a note ends, and that come back if it was a mistake."""

from __future__ import annotations

from datetime import date, timedelta

from django.utils import timezone

from mulin.apps.care.actions.visits import confirm_or_deny_visit
from mulin.apps.care.models import Ask, Contact, FollowUp, Visit
from mulin.apps.diary.models import DiaryEntry
from mulin.core.access import handed_steps
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.notifications.models import Notification
from mulin.core.people.actions.moves import record_departure
from mulin.core.people.models import Person
from tests.apps.care.test_entered_afterwards import enter_pair, enter_visits
from tests.browsing import Page
from tests.contact_pages import list_urgent_tasks
from tests.new_street import NOW, NewStreet, list_verify_findings, street
from tests.roll_pages import get_person

__all__ = ["street"]


def report_visit(street: NewStreet, outcome: str) -> None:
    enter_pair(street)
    enter_visits(street, {"person": "钱美芳", "helper": "高立群", "day": "2026-12-28", "outcome": outcome})


def open_result(street: NewStreet) -> Page:
    return street.open(f"/desk/care/follow-ups/{FollowUp.objects.get().uuid}/?do=finish", "worker")


def choose_outcome(street: NewStreet, outcome: str, **typed: str) -> None:
    form = open_result(street)
    form.submit(**typed, **{form.find_field("处理结果"): outcome})


def open_last_note(street: NewStreet, action: str) -> Page:
    return street.open(f"/desk/diary/{DiaryEntry.objects.latest('pk').uuid}/", "worker").follow(action)


def test_a_chosen_outcome_goes_with_its_note_or_by_itself(street: NewStreet) -> None:
    report_visit(street, "有事要社区办")
    choose_outcome(street, "已核实", how="call", result="seen", text="问过女儿")
    open_last_note(street, "修改走访结果").submit(result="")
    assert FollowUp.objects.get().result == "spoke"

    open_last_note(street, "撤销记录").submit()
    assert FollowUp.objects.get().done_at is None
    assert Visit.objects.get().to_ask

    choose_outcome(street, "社区已另行安排")
    page = street.open(f"/desk/care/follow-ups/{FollowUp.objects.get().uuid}/", "colleague")
    assert "待跟进" in page.follow("撤销处理结果").submit().text
    assert list_verify_findings() == []


def test_a_helpers_search_resumes_unless_she_was_reached_since(street: NewStreet) -> None:
    report_visit(street, "未联系上")
    open_result(street).submit(how="visit", result="seen")
    assert list_urgent_tasks(street) == []

    open_last_note(street, "修改走访结果").submit(result="missed")
    assert list_urgent_tasks(street) == [("钱美芳", "帮扶人上门未联系上")]
    assert "社区仍在处理" in Notification.objects.latest("pk").text

    choose_outcome(street, "已由家属照料", text="在女儿家")
    taking_back = open_last_note(street, "撤销记录")
    street.open("/desk/diary/write/", "colleague").submit(door="钱美芳", how="came", result="seen")
    taking_back.submit()
    assert FollowUp.objects.get().result == "reached"


def test_telling_a_helper_who_lives_elsewhere_of_a_death_can_be_recorded(street: NewStreet) -> None:
    enter_pair(street)
    Person.objects.filter(name="高立群").update(guest=True)
    record_departure(person=get_person("钱美芳"), on=date(2026, 12, 20), died=True, by=SYSTEM, now=timezone.now())

    choose_outcome(street, "已核实", text="已告知帮扶人")

    assert FollowUp.objects.get().result == "spoke"


def test_a_typed_time_answers_no_call_that_failed_or_was_taken_back(street: NewStreet) -> None:
    place = street.community
    contact = Contact.objects.create(place=place, place_path=place.path, name="周敏", starts_on=date(2026, 1, 1))
    ask = Ask.objects.create(contact=contact, person=get_person("贺敏"), asked_at=NOW - timedelta(days=3))
    time = {f"ask-{ask.uuid}": "2026-12-27 10:00"}
    asks = street.open("/desk/care/asks/", "worker")

    assert "贺敏仍在等待回电" in asks.follow("登记结果").submit(result="missed", **time).text
    assert "已登记回电" in asks.follow("登记结果").submit(text="问医保", **time).text

    open_last_note(street, "撤销记录").submit()
    assert Ask.objects.get().answered_at is None


def test_a_denial_that_a_colleague_ends_in_the_note_leaves_its_takers_list(street: NewStreet) -> None:
    report_visit(street, "")
    now = timezone.now()
    worker = build_login_viewer(street.logins["worker"], today=timezone.localdate())
    confirm_or_deny_visit(visit=Visit.objects.get(), happened=False, by=worker, now=now)
    url = f"/desk/care/follow-ups/{FollowUp.objects.get().uuid}/"
    handed_steps.store_handed_step(url, street.logins["secretary"], street.logins["worker"], now)
    assert handed_steps.select_handed_steps(now).exists()

    form = street.open(url, "colleague").follow("登记结果")
    form.submit(**{form.find_field("处理结果"): "已核实"})

    assert not handed_steps.select_handed_steps(now).exists()
