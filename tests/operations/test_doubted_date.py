"""An office that starts its computer after a holiday, with the wrong year, or with a flat battery."""

from __future__ import annotations

import json
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from pathlib import Path
from unittest.mock import Mock

import pytest
from django.test import Client
from django.urls import get_resolver
from django.utils import timezone
from django_otp.oath import TOTP

from mulin import operating_system
from mulin.apps.voice.actions import linking
from mulin.apps.voice.models import Matter, Voice
from mulin.core import jobs
from mulin.core.access import rate_limits, sessions
from mulin.core.access.models import Look, LookSeal, SecondFactor
from mulin.core.access.viewers import build_login_viewer
from mulin.core.access.views import second_factor
from mulin.core.clock import is_date_doubted
from mulin.core.gate import SYSTEM
from mulin.core.imports import staging
from mulin.core.jobs.running import list_claimable_jobs, run_next_job
from mulin.core.notifications.models import Notification
from mulin.core.records.checks import run_integrity_checks
from mulin.core.records.models import Day, Entry
from mulin.operations.serving import worker
from mulin.operations.serving.clock_jumps import ClockJumpDetector, record_date_confirmation
from mulin.operations.upkeep.alerts import list_grave_problems
from mulin.portal import backdating
from tests.browsing import Page
from tests.core.access.sign_in_steps import sign_in
from tests.core.jobs import counting_job
from tests.new_street import NOW, NewStreet, street

__all__ = ["street"]

DAY = timedelta(days=1)
NEXT_YEAR = NOW + 366 * DAY
FLAT_BATTERY = datetime(2000, 1, 1, tzinfo=UTC)
LAST_YEAR = NOW - 365 * DAY
PASSWORD = "daoxiang-Road-7731"
INTAKE = "/desk/say/"
SwitchOn = Callable[[datetime], ClockJumpDetector]


@pytest.fixture
def switch_on(street: NewStreet, time_machine) -> SwitchOn:
    """Return a function that starts the computer with a time on its clock; it last ran on 28 December 2026."""
    street.get_client("worker")  # sets up her app
    ClockJumpDetector().is_clock_trusted(timezone.now(), uptime=0)

    def start_at(moment: datetime) -> ClockJumpDetector:
        time_machine.move_to(moment, tick=True)
        street.sign_everybody_out()
        detector = ClockJumpDetector()
        worker._run_periodic_tasks_if_clock_trusted(detector)
        return detector

    return start_at


def give_password(street: NewStreet, client: Client) -> Page:
    login = street.logins["worker"]
    if not login.check_password(PASSWORD):
        login.set_password(PASSWORD)
        login.save()
    return Page(client, f"/in/staff/?next={INTAKE}").submit(username="worker", password=PASSWORD)


def read_app_code(moment: datetime) -> str:
    totp = TOTP(SecondFactor.objects.get().bin_key)
    totp.time = moment.timestamp()
    return f"{totp.token():06d}"


def test_a_long_holiday_costs_any_worker_one_press(street: NewStreet, switch_on: SwitchOn) -> None:
    detector = switch_on(NOW + 10 * DAY)
    page = street.open(INTAKE, "worker")
    assert "现在是2027年1月7日（星期四）10:00 吗？" in page.text
    assert "请核对日期" not in street.open("/", "").text
    assert not Day.objects.exists()

    without_powers = sign_in(Client(), street.logins["colleague"], how=sessions.CARD)
    assert without_powers.post("/desk/confirm-date/", {"shown_day": "2027-01-07"}).status_code == 404
    assert "请重新核对" in page.press("确认日期正确", shown_day="2027-01-06").text

    confirmed_page = page.press("确认日期正确")
    worker._run_periodic_tasks_if_clock_trusted(detector)

    assert confirmed_page.url == INTAKE
    assert "请核对日期" not in confirmed_page.text
    assert Day.objects.count() == 10


@pytest.mark.parametrize("wrong_time", [NEXT_YEAR, FLAT_BATTERY], ids=["ahead", "behind"])
def test_only_backups_and_alarms_go_on(street: NewStreet, switch_on: SwitchOn, wrong_time: datetime) -> None:
    street.open(INTAKE, "worker").press("保存", words="家里煤气泄漏了")
    for kind in ("retention", "notifications.deliver", "backup"):
        jobs.enqueue_job(kind, by=SYSTEM, now=NOW)

    switch_on(wrong_time)
    switch_on(wrong_time + timedelta(hours=1))

    assert {job.kind for job in list_claimable_jobs(timezone.now())} == {"backup", "voice.danger_alarm"}
    assert Voice.objects.get().escalated_at is not None
    assert "系统日期待核对，到期处理已暂停，请登录工作台查看。" in list_grave_problems(timezone.now())


@pytest.mark.parametrize("wrong_time", [NEXT_YEAR, FLAT_BATTERY], ids=["ahead", "behind"])
def test_work_under_a_wrong_year_holds_nothing_up(street: NewStreet, switch_on: SwitchOn, wrong_time: datetime) -> None:
    switch_on(wrong_time)
    resident = street.people["贺敏"]
    street.open(INTAKE, "worker").press("保存", words="三幢门口的路灯坏了")
    street.open(f"/desk/people/{resident.uuid}/", "worker")
    notification = Notification.objects.create(person=resident, at=wrong_time, ready_at=wrong_time)
    assert switch_on(wrong_time + DAY).jumped

    assert not switch_on(NOW + DAY).jumped
    report_entry = Entry.objects.filter(thread=Voice.objects.get().thread).exclude(verb="day_corrected").latest("seq")
    assert json.loads(Day.objects.get().heads)["register"]["seq"] >= report_entry.seq
    assert LookSeal.objects.get().last_id == Look.objects.latest("pk").pk
    notification.refresh_from_db()
    assert (notification.done_at, notification.ready_at.year) == (None, 2026)

    street.open(f"/desk/voice/{Voice.objects.get().thread.number}/?do=open", "worker").submit(title="路灯不亮")
    assert Matter.objects.get().clock_start.year == 2026
    assert Entry.objects.latest("seq").at.year == 2026


def test_a_wrongly_confirmed_date_is_taken_back_by_another_press(street: NewStreet, switch_on: SwitchOn) -> None:
    resident_url = f"/desk/people/{street.people['贺敏'].uuid}/"
    switch_on(NOW + 32 * DAY)
    page = street.open(resident_url, "worker")
    assert "勾选后再确认" in page.press("确认日期正确").text
    page.press("确认日期正确", year_checked="on")
    assert not switch_on(NOW + 33 * DAY).jumped

    assert switch_on(NOW + DAY).jumped
    street.open(resident_url, "worker").press("确认日期正确", year_checked="on")

    assert not switch_on(NOW + 2 * DAY).jumped
    assert LookSeal.objects.latest("seq").last_id == Look.objects.latest("pk").pk


def test_with_a_flat_battery_she_signs_in_by_her_phones_time(
    street: NewStreet, switch_on: SwitchOn, monkeypatch: pytest.MonkeyPatch
) -> None:
    switch_on(NOW + 2 * DAY)
    old_browser = street.get_client("worker")
    switch_on(FLAT_BATTERY)
    assert old_browser.get(INTAKE).status_code == 302

    today = {"code": read_app_code(NOW + 3 * DAY), "phone_time": "2026-12-31T10:00"}
    overheard = {"code": read_app_code(NOW + DAY), "phone_time": "2026-12-29T10:00"}
    page = give_password(street, Client())
    assert "今天不是2000年1月1日" in page.text
    assert "验证码错误" in page.send(**today).text  # from another computer

    monkeypatch.setattr(second_factor, "is_at_office_computer", lambda _request: True)
    assert "验证码错误" in page.send(**overheard).text
    assert "登记诉求" in page.submit(**today).text
    assert "验证码错误" in give_password(street, Client()).send(**today).text

    page.client.post("/desk/confirm-date/", {"shown_day": "2000-01-01", "year_checked": "on"})
    assert not switch_on(NOW + 3 * DAY).jumped


@pytest.mark.parametrize(("days", "next_url"), [(29, INTAKE), (31, "/in/second/")])
def test_a_flat_battery_does_not_prolong_a_remembered_computer(
    street: NewStreet, switch_on: SwitchOn, days: int, next_url: str
) -> None:
    client = Client()
    give_password(street, client).submit(code=read_app_code(timezone.now() + timedelta(seconds=30)), remember="on")
    record_date_confirmation(SYSTEM.ref, NOW + days * DAY)

    switch_on(FLAT_BATTERY)

    assert give_password(street, client).url == next_url


def test_signing_in_under_next_year_neither_lasts_nor_bars_her(street: NewStreet, switch_on: SwitchOn) -> None:
    switch_on(NEXT_YEAR)
    client = Client()
    give_password(street, client).submit(code=read_app_code(timezone.now()), remember="on")
    bucket = f"second:{street.logins['worker'].uuid}"
    for _try in range(10):
        rate_limits.consume_rate_limit_attempt(bucket, limit=10, window=DAY, now=NEXT_YEAR)

    switch_on(NOW + DAY)

    assert client.get(INTAKE).status_code == 302
    page = give_password(street, client)
    assert page.url == "/in/second/"
    assert page.submit(code=read_app_code(timezone.now())).url == INTAKE


@pytest.mark.parametrize("wrong_time", [LAST_YEAR, FLAT_BATTERY], ids=["last_year", "flat_battery"])
def test_a_form_waits_for_a_clock_that_is_behind(street: NewStreet, switch_on: SwitchOn, wrong_time: datetime) -> None:
    street.open(INTAKE, "worker").press("保存", words="楼道里堆了纸箱")
    switch_on(wrong_time)
    street.open(INTAKE, "worker").press("保存", words="三幢门口的路灯坏了")
    form_page = street.open(f"/desk/voice/{Voice.objects.latest('pk').thread.number}/?do=open", "worker")
    typed = dict(form_page.tree.xpath("//form[.//*[@name='title']]")[0].form_values())
    typed |= {"title": "路灯不亮", "done_on": f"{timezone.localdate()}"}

    waiting_page = Page(form_page.client, form_page.url, typed)

    assert waiting_page.status == 503
    assert "本次内容未保存" in waiting_page.text
    assert waiting_page.main.xpath(".//input[@name='done_on']/@value") == [""]
    assert not Matter.objects.exists()

    switch_on(NOW + DAY)
    waiting_page.client = street.get_client("worker")
    waiting_page.press("重新提交")

    matter = Matter.objects.get()
    assert (matter.thread.title, str(matter.clock_start.date())) == ("路灯不亮", "2026-12-28")


def test_a_misdated_report_does_not_make_another_matter_overdue(street: NewStreet, switch_on: SwitchOn) -> None:
    street.open(INTAKE, "worker").press("保存", words="三幢门口的路灯坏了")
    number = Voice.objects.get().thread.number
    street.open(f"/desk/voice/{number}/?do=open", "worker").submit(title="路灯不亮")
    switch_on(FLAT_BATTERY)
    street.open(INTAKE, "worker").press("保存", words="路灯还是不亮")

    viewer = build_login_viewer(street.logins["worker"], today=NOW.date(), powers=True)
    linking.link_voice_to_matter(
        voice=Voice.objects.latest("pk").thread.number, matter=number, by=viewer, now=NOW + DAY
    )

    assert str(Matter.objects.get().clock_start.date()) == "2026-12-28"
    assert not list(run_integrity_checks())


def test_the_pages_that_never_wait_exist() -> None:
    for view_name in backdating._EXEMPT_PAGES:
        namespace, _colon, name = view_name.rpartition(":")
        resolver = get_resolver().namespace_dict[namespace][1] if namespace else get_resolver()
        assert name in resolver.reverse_dict, view_name


@pytest.mark.django_db
def test_an_upload_under_next_year_deletes_no_other() -> None:
    record_date_confirmation(SYSTEM.ref, NOW)

    for moment in (NOW, NEXT_YEAR):
        staging.stage_upload(b"name", kind="people", owner="worker", name="名单.csv", now=moment)

    assert len(staging.load_all_uploads()) == 2


@pytest.mark.django_db
def test_a_running_job_stops_at_a_jump_and_goes_on_afterwards() -> None:
    now = timezone.now() + timedelta(minutes=1)
    record_date_confirmation(SYSTEM.ref, now)
    counting_job.register_counting_job()
    counting_job.enqueue_counting_job(rows=6)

    job = run_next_job(lambda: now + 366 * DAY if counting_job.list_row_counts() else now)
    assert (job.state, job.done, job.failures) == ("waiting", 3, 0)

    assert run_next_job(lambda: now).state == "done"
    assert counting_job.list_row_counts() == [1] * 6


@pytest.mark.django_db
@pytest.mark.parametrize("method", ["replace", "read_bytes"])
def test_a_note_that_windows_holds_for_a_moment_still_counts(monkeypatch: pytest.MonkeyPatch, method: str) -> None:
    refuse_once = Mock(side_effect=[PermissionError, None])
    real_method = getattr(Path, method)

    with monkeypatch.context() as patch:
        patch.setattr(operating_system, "IS_WINDOWS", True)
        patch.setattr(Path, method, lambda *paths: refuse_once() or real_method(*paths))
        record_date_confirmation(SYSTEM.ref, NOW)

        assert is_date_doubted(NEXT_YEAR)
