"""No promise rests on a doubted date: what is printed meanwhile, and what is corrected afterwards."""

from __future__ import annotations

from datetime import date, datetime, timedelta
from typing import Any

import pytest
from django.utils import timezone

from mulin import operating_system
from mulin.apps.diary.models import DiaryEntry
from mulin.apps.sharing.models import Loan
from mulin.apps.voice.actions import matters, unit_actions
from mulin.apps.voice.dispatch_links import get_dispatch_token
from mulin.apps.voice.models import Commitment, Dispatch, Matter, Voice
from mulin.apps.voice.queries.act_days import match_done_between
from mulin.apps.voice.rules.relayed_answers import RelayedAnswer
from mulin.core import clock
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import start_of_day, to_local_time
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import create_group
from mulin.core.i18n.date_formats import format_full_moment
from mulin.core.notifications.models import Notification
from mulin.core.records.misdating import Redating, compute_redatings
from mulin.core.records.models import DayCorrection, Entry
from mulin.core.records.writing import write_to_register
from mulin.operations.misdated_records import correct_misdated_records
from mulin.operations.serving import worker
from tests.apps.sharing.conftest import town
from tests.apps.sharing.station_setup import Town
from tests.boundary_values import moment
from tests.browsing import Page
from tests.new_street import NOW, NewStreet, list_verify_findings, street
from tests.operations.test_doubted_date import DAY, FLAT_BATTERY, INTAKE, NEXT_YEAR, SwitchOn, switch_on

__all__ = ["street", "switch_on", "town"]

HOUR = timedelta(hours=1)
UNDATED = "登记后1个工作日内答复您"


def record_report(street: NewStreet) -> Page:
    return street.open(INTAKE, "worker").press("保存", words="三幢门口的路灯坏了", name="周桂英", phone="13900001111")


def act_as_worker(street: NewStreet) -> dict[str, Any]:
    viewer = build_login_viewer(street.logins["worker"], today=timezone.localdate(), powers=True)
    return {"number": Matter.objects.get().thread.number, "by": viewer, "now": timezone.now()}


def assign_new_matter(street: NewStreet) -> None:
    record_report(street)
    page = street.open(f"/desk/voice/{Voice.objects.get().thread.number}/?do=open", "worker")
    typed = dict(page.tree.xpath("//form[.//*[@name='title']]")[0].form_values())  # the first form confirms the date
    Page(page.client, page.url, typed | {"title": "路灯不亮"})
    unit = create_group(
        key="GH:property", kind="property", name="桂花物业", place=street.community, by=SYSTEM, now=timezone.now()
    )
    matters.assign_matter_to_unit(unit=unit, **act_as_worker(street))


@pytest.mark.parametrize("wrong_time", [FLAT_BATTERY, NOW - DAY], ids=["flat_battery", "a_day_behind"])
def test_a_clock_that_is_behind_stamps_the_last_believed_time(
    street: NewStreet, switch_on: SwitchOn, wrong_time: datetime
) -> None:
    switch_on(wrong_time)
    switch_on(wrong_time + 2 * HOUR)

    record_report(street)

    voice = Voice.objects.get()
    assert voice.thread.number.startswith("GH-2026-")
    assert {f"{to_local_time(entry.at):%Y-%m-%d %H}" for entry in voice.thread.entries.all()} <= {
        "2026-12-28 12",
        "2026-12-28 11",
    }
    assert UNDATED in street.open(f"/t/{voice.thread.number}/", "").text

    assert not switch_on(NOW + 4 * HOUR).jumped
    assert "最迟 12月29日" in street.open(f"/t/{voice.thread.number}/", "").text


def test_a_report_after_a_weekend_with_a_flat_battery_is_not_overdue(
    street: NewStreet, switch_on: SwitchOn, time_machine, monkeypatch: pytest.MonkeyPatch
) -> None:
    street.open(INTAKE, "worker").press("保存", words="楼道里堆了纸箱")
    monkeypatch.setattr(operating_system, "read_uptime", lambda: 0)
    detector = switch_on(FLAT_BATTERY)
    record_report(street)

    monkeypatch.setattr(operating_system, "read_uptime", lambda: 1800)
    time_machine.move_to(NOW + 3 * DAY + HOUR, tick=False)
    worker._run_periodic_tasks_if_clock_trusted(detector)

    days = [f"{to_local_time(voice.recorded_at):%m-%d %H}" for voice in Voice.objects.order_by("pk")]
    assert days == ["12-28 10", "12-31 10"]
    assert Voice.objects.latest("pk").due_at > timezone.now()
    assert list_verify_findings() == []


def test_after_a_holiday_no_day_is_promised_until_the_date_is_confirmed(street: NewStreet, switch_on: SwitchOn) -> None:
    detector = switch_on(NOW + 10 * DAY)  # Thursday, 7 January
    assign_new_matter(street)
    number = Matter.objects.get().thread.number
    job_url = f"/j/{get_dispatch_token(Dispatch.objects.get(unit__kind='property'))}"
    urls = [f"/t/{number}/", f"/t/{number}/large/", job_url]

    for url in urls:
        text = street.open(url, "").text
        assert "个工作日内" in text, url
        assert "最迟" not in text, url
        assert "前完成" not in text, url

    due_at = Matter.objects.get().due_at
    street.open(INTAKE, "worker").press("确认日期正确")
    worker._run_periodic_tasks_if_clock_trusted(detector)

    assert not any("个工作日内" in street.open(url, "").text for url in urls)
    assert Matter.objects.get().due_at == due_at
    assert "系统时间曾经出错" not in street.open("/desk/", "worker").text


@pytest.mark.parametrize("how", ["next_year", "next_month", "wrong_twice", "confirmed", "restored"])
def test_a_report_taken_ahead_gets_its_right_deadline(street: NewStreet, switch_on: SwitchOn, how: str) -> None:
    switch_on(NOW + 30 * DAY if how in {"next_month", "confirmed"} else NEXT_YEAR)
    if how == "confirmed":
        street.open(INTAKE, "worker").press("确认日期正确")
    record_report(street)
    if how == "wrong_twice":
        switch_on(NOW + 40 * DAY)
    if how == "restored":
        clock.save_clock_state(clock.ClockState(trusted_at=NOW, estimate=NOW))  # as the last seal would give it

    detector = switch_on(NOW + 3 * HOUR)
    if how == "confirmed":
        street.open(INTAKE, "worker").press("确认日期正确")
        worker._run_periodic_tasks_if_clock_trusted(detector)
        street.sign_everybody_out()

    voice = Voice.objects.get()
    assert (format_full_moment(voice.heard_at), format_full_moment(voice.due_at)) == (
        "2026年12月28日 10:00",
        "2026年12月29日 10:00",
    )
    assert "您12月28日反映的事，社区最迟12月29日 10:00答复您" in Notification.objects.get().text
    assert "受理时限" in street.open("/desk/", "worker").follow(voice.thread.number).text

    entry_count = Entry.objects.count()
    switch_on(NOW + 4 * DAY)
    assert Entry.objects.count() == entry_count
    assert "逾期" in street.open(f"/desk/voice/{voice.thread.number}/", "worker").text
    assert list_verify_findings() == []


def test_a_matter_and_its_commitment_move_to_the_right_days(street: NewStreet, switch_on: SwitchOn) -> None:
    switch_on(NEXT_YEAR)
    assign_new_matter(street)
    relayed = RelayedAnswer(by="head", at=timezone.now())
    unit_actions.make_commitment(what="换灯泡", due=date(2027, 12, 31), relayed=relayed, **act_as_worker(street))

    switch_on(NOW + 3 * HOUR)

    matter = Matter.objects.get()
    assert Commitment.objects.get().due_on == date(2026, 12, 30)
    assert [format_full_moment(at) for at in (matter.opened_at, matter.due_at)] == [
        "2026年12月28日 10:00",
        "2026年12月31日 00:00",
    ]
    assert Dispatch.objects.get(unit__kind="property").present_facts.due_at == matter.due_at
    waiting_texts = " ".join(Notification.objects.filter(done_at=None).values_list("text", flat=True))
    assert "12月30日" in waiting_texts
    assert "12月31日" not in waiting_texts

    that_day = match_done_between(start_of_day(date(2026, 12, 28)), start_of_day(date(2026, 12, 29)))
    assert Entry.objects.filter(that_day, verb__in=["opened", "promised"]).count() == 2
    public_text = street.open(f"/t/{matter.thread.number}/", "").text
    assert "2027年" not in public_text
    assert "补记" not in public_text
    assert list_verify_findings() == []

    switch_on(NOW + 2 * DAY)
    form_page = street.open(f"/desk/matter/{matter.thread.number}/", "worker").follow("办结")
    form_page.submit(text="已换好", **form_page.choose("不附照片"))
    assert Matter.objects.get().phase == "done"
    assert list_verify_findings() == []


def test_other_records_are_corrected_or_listed(street: NewStreet, switch_on: SwitchOn) -> None:
    switch_on(NEXT_YEAR)
    street.open("/desk/diary/", "worker").press("保存", text="贺敏说最近睡得不好")
    with write_to_register(by=SYSTEM, now=timezone.now()) as writer:
        thread = writer.open_thread(kind="meeting", place_code="GH", place_path="BG/GH/", state="planned", year=2027)
        writer.add_entry(thread, "planned", {})

    switch_on(NOW + 3 * HOUR)

    assert format_full_moment(DiaryEntry.objects.get().heard_at) == "2026年12月28日 10:00"
    assert thread.number in street.open("/desk/", "worker").text
    assert thread.number not in street.open("/desk/diary/", "worker").text


def test_a_loan_keeps_its_length_and_its_borrower_hears_the_day(town: Town) -> None:
    right_time = town.now
    town.lend(town.add_item("老街"), town.world.li)
    sound_loan = Loan.objects.get()
    town.now = right_time + 364 * DAY
    town.lend(town.add_item("新巷"), town.world.wang)

    assert correct_misdated_records(right_time + HOUR, Redating(town.now, right_time))

    loan = Loan.objects.get(person=town.world.wang)
    assert (loan.out_at, loan.due_on) == (right_time, sound_loan.due_on)
    assert f"{loan.due_on.month}月{loan.due_on.day}日" in Notification.objects.get(person=town.world.wang).text
    assert DayCorrection.objects.filter(label="系统时间").count() == 1


def test_each_wrong_period_gets_its_own_error_and_the_order_stays() -> None:
    times = ["2027-04-01 09:00", "2027-04-02 09:00", "2027-03-03 08:00", "2028-03-05 15:00", "2028-03-06 09:00"]
    last_stamp = Redating(moment("2028-03-06 17:00"), moment("2027-03-04 17:00"))

    redatings = compute_redatings(
        list(enumerate(map(moment, times))),
        earliest=moment("2027-02-26 17:00"),
        now=moment("2027-03-05 08:30"),
        last_stamp=last_stamp,
    )

    assert {seq: f"{to_local_time(redating.right):%m-%d %H:%M}" for seq, redating in redatings.items()} == {
        0: "03-02 08:00",
        1: "03-03 08:00",
        3: "03-03 15:00",
        4: "03-04 09:00",
    }
