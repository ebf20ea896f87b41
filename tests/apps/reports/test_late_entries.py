"""Reports count a step on the day on which it happened, however late it was typed, and show what came late."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterator
from datetime import date, datetime, time, timedelta
from typing import Any
from uuid import uuid4

import pytest
from django.core.cache import cache
from django.db import transaction
from django.test import Client
from django.urls import reverse
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.reports.actions.brief import BriefText, create_brief
from mulin.apps.reports.queries.brief import compute_brief_evidence, list_records_behind_brief_figure
from mulin.apps.reports.queries.overview import Period
from mulin.apps.reports.queries.summary import SummarySubject
from mulin.apps.reports.rules.map_drawing import shorten_community_name
from mulin.apps.reports.work_summary import compose_work_summary
from mulin.apps.voice import distances
from mulin.apps.voice.actions.deadlines import escalate_overdue_matters, resume_expired_pauses
from mulin.apps.voice.actions.evaluations import reopen_closed_matter
from mulin.apps.voice.actions.intake import record_voice
from mulin.apps.voice.actions.verdicts import close_evaluation_windows
from mulin.apps.voice.models import Commitment, Escalation, Matter, Voice, VoiceLink
from mulin.apps.voice.queries.as_of import match_voices_waiting_at
from mulin.apps.voice.queries.tickets import build_ticket_replies
from mulin.core.dates import ZONE, start_of_day
from mulin.core.gate import SYSTEM
from mulin.core.notifications.models import Notification
from mulin.core.places.models import Place
from mulin.core.publications.news import NewsPeriod
from mulin.core.records.indicator_definitions import MonthRange
from mulin.core.records.models import Entry
from mulin.core.worklog.periods import MONTH, get_period_of_day
from mulin.district.street.counting import compute_monthly_matter_statistics
from mulin.portal.places.actions import merge_communities, move_place, undo_place_change
from tests.apps.reports.briefs import sign_in_secretary
from tests.browsers import signed_in
from tests.browsing import Page
from tests.new_street import list_verify_findings, read_word_text
from tests.news_stories import list_stories
from tests.world import World

pytestmark = pytest.mark.django_db

MARCH = "/office/month/2026-03/"
FIVE_WEEKS_LATE = date(2026, 5, 6)


def march(day: int) -> date:
    return date(2026, 3, day)


class Desk:
    """The community's staff and the office at their pages, with a clock that runs the timed work as it moves."""

    def __init__(self, world: World, time_machine: TimeMachineFixture) -> None:
        self.world = world
        self.time_machine = time_machine
        self.numbers: dict[str, str] = {}
        self._clients: dict[str, Client] = {}
        self.time_machine.move_to(datetime.combine(march(2), time(14), ZONE), tick=True)

    def go_to(self, day: date) -> None:
        while timezone.localdate() < day:
            self.time_machine.shift(timedelta(days=1))
            self._clients.clear()
            self.run_timed_work()

    def run_timed_work(self) -> None:
        for work in (resume_expired_pauses, close_evaluation_windows, escalate_overdue_matters):
            work(now=timezone.now())

    def open(self, url: str, login: str = "gh-worker") -> Page:
        if login not in self._clients:
            role, place = ("office", self.world.street) if login == "office-1" else ("worker", self.world.gh)
            self._clients[login] = signed_in(login, role, place)
        cache.clear()
        return Page(self._clients[login], url)

    def hear(self, name: str, day: date) -> str:
        fields = {
            "community": "BG/GH/",
            "heard_on": day,
            "channel": "counter",
            "words": name,
            "phone": "13800001111" if name == "长凳" else "",
            "key": uuid4().hex,
        }
        self.open("/desk/say/").client.post("/desk/say/", fields)
        self.numbers[name] = Voice.objects.get(words__text=name).thread.number
        return self.numbers[name]

    def open_voice(self, name: str, action: str) -> Page:
        return self.open(f"/desk/voice/{self.numbers[name]}/?do={action}")

    def open_matter(self, name: str, action: str, login: str = "gh-worker") -> Page:
        return self.open(f"/desk/matter/{self.numbers[name]}/?do={action}", login)

    def accept(self, name: str, day: date, unit: str = "桂花新村物业") -> None:
        self.open_voice(name, "open").submit(title=name, category="shared", klass="ordinary", ask=unit, on=day)

    def step(self, name: str, action: str, day: date, login: str = "gh-worker", **typed: Any) -> Page:
        """Send a matter's form with the day, in whichever of its two fields the form has."""
        page = self.open_matter(name, action, login)
        if page.main.xpath('.//input[@name="told_at"]'):
            return page.send(told_by="duty", told_at=f"{day}T13:00", **typed)
        assert page.main.xpath('.//input[@name="on"]'), action
        return page.send(on=day, **typed)

    def act_for_speaker(self, name: str, what: str, day: date) -> Page:
        page = self.open(reverse("voice:hers", args=[self.numbers[name]]), "gh-colleague")
        text = "" if what == "withdraw" else "还在漏水"
        return page.press("代本人保存", what=what, text=text, on=day)

    def finish(self, name: str, day: date) -> Page:
        return self.step(name, "deliver", day, without_photo="on", text="修好了")

    def call_back(self, name: str, day: date, solved: str = "yes") -> Page:
        page = self.open(f"/desk/judge/{self.numbers[name]}/", "gh-colleague")
        return page.press("保存回访", solved=solved, satisfied="4" if solved == "yes" else "2", how="phone", on=day)

    def correct_days(self, name: str, **days: date) -> Page:
        return self.open_matter(name, "correct").follow("日期").send(**days)

    def read_month(self, month: str = "2026-03") -> dict[str, Any]:
        report = self.open(f"/office/month/{month}/month.json", "office-1").response.json()
        totals = [row for row in report["figures"] if not row["by"] and row["section"] != "places"]
        rates = {name: (rate["good"], rate["n"]) for name, rate in report["rates"].items()}
        return {row["what"]: row["n"] for row in totals if row["n"]} | {"rates": rates}


@pytest.fixture
def desk(world: World, time_machine: TimeMachineFixture) -> Desk:
    return Desk(world, time_machine)


def list_steps_of_march(desk: Desk) -> Iterator[tuple[int, Callable[[date], object]]]:
    """Yield the month's work in order, each step with its day."""
    for name in ("长凳", "路灯", "井盖", "树枝", "电梯", "水管"):
        yield 3, lambda day, name=name: desk.hear(name, day)
        yield 3, lambda day, name=name: desk.accept(name, day, "" if name == "树枝" else "桂花新村物业")
    yield 3, lambda day: desk.hear("办证", day)
    yield 4, lambda day: desk.open_voice("办证", "answer").submit(text="请带身份证", on=day)
    yield 4, lambda day: desk.hear("长凳也坏", day)
    yield 4, lambda day: desk.open_voice("长凳也坏", "link").submit(number=desk.numbers["长凳"], on=day)
    yield 4, lambda day: desk.step("长凳", "accept", day)
    yield 4, lambda day: desk.step("长凳", "promise", day, text="换凳腿", due="2026-03-15")
    yield 4, lambda day: desk.step("井盖", "promise", day, text="换井盖", due="2026-03-20")
    yield 4, lambda day: desk.step("水管", "pause", day, reason="material", until="2026-04-01")
    for name in ("井盖松动", "积水", "异味", "噪音"):
        yield 4, lambda day, name=name: desk.hear(name, day)
    yield 4, lambda day: desk.accept("井盖松动", day)
    for name in ("积水", "异味"):
        yield 4, lambda day, name=name: desk.open_voice(name, "link").submit(number=desk.numbers["水管"], on=day)
    yield 5, lambda day: desk.step("井盖松动", "merge", day, into=desk.numbers["井盖"], reason="同一个井盖")
    yield 5, lambda day: desk.step("井盖", "category", day, category="noise", reason="车过有响声")
    yield 5, lambda day: desk.step("井盖", "assist", day, unit=desk.world.water.uuid, text="查管线")
    yield 5, lambda day: desk.step("井盖", "call", day, text="哪一个井盖")
    yield 5, lambda day: desk.step("水管", "split", day, voices=desk.numbers["积水"], title="积水", reason="另一处")
    yield 5, lambda day: desk.step("水管", "unlink", day, number=desk.numbers["异味"], reason="不是一件事")
    yield 5, lambda day: desk.act_for_speaker("水管", "more", day)
    yield 5, lambda day: desk.act_for_speaker("噪音", "withdraw", day)
    yield 5, lambda day: desk.finish("路灯", day)
    yield 5, lambda day: desk.finish("树枝", day)  # the committee's own work, and nobody rates it
    yield 5, lambda day: desk.step("电梯", "explain", day, text="等大修", ground="维修计划")
    yield 6, lambda day: desk.call_back("路灯", day, solved="no")
    yield 6, lambda day: desk.call_back("电梯", day)
    yield 12, lambda day: desk.finish("长凳", day)
    yield 13, lambda day: desk.call_back("长凳", day)
    yield 16, lambda day: desk.call_back("长凳也坏", day)
    yield 17, lambda day: desk.step("井盖", "unassist", day, unit=desk.world.water.uuid, text="查完了")
    yield 23, lambda day: desk.step("井盖", "urge", day, "office-1", text="请尽快", due="2026-03-25")
    yield 24, lambda day: desk.step("井盖", "watch", day, "office-1", text="月底前办结", due="2026-03-31")


def read_brief(desk: Desk) -> list[object]:
    """Return the figures, rates and timeline of a brief about all matters."""
    now = timezone.now()
    brief = create_brief(
        asking=BriefText("维修", "区住建局", "请支持"), place=desk.world.street, by=desk.world.clerk, now=now
    )
    brief.matters.set(Matter.objects.exclude(phase="merged"))
    evidence = compute_brief_evidence(brief, now=now)
    events = sorted((event.day, event.kind, event.matter.title) for event in evidence.events)  # the hour is unknown
    return [evidence.figures, evidence.rates, evidence.categories, evidence.months, events]


def list_told_matters(place: Place, *, since: date) -> list[str]:
    """Return the titles of the matters that a newspaper made up now would tell of."""
    stories = list_stories("matter:", NewsPeriod(place.path, start_of_day(since), timezone.now()))
    return [Matter.objects.get(thread__number=story.number).title for story in stories if story.number]


def read_every_report(desk: Desk) -> dict[str, Any]:
    """Return March in each report."""
    month = desk.open(f"{MARCH}month.json", "office-1").response.json()
    overview = desk.open("/office/office.json", "office-1").response.json()
    span = MonthRange(march(1), march(31))
    voices = list(Voice.objects.select_related("thread").order_by("pk"))
    subject = SummarySubject(desk.world.gh, get_period_of_day(march(1), MONTH))
    return {
        "month": month["figures"],
        "april": desk.read_month("2026-04"),
        "escalations": sorted(Escalation.objects.values_list("matter__title", "step", "at")),
        "brief": read_brief(desk),
        "newspaper": list_told_matters(desk.world.gh, since=march(10)),
        "summary": [line.text for line in compose_work_summary(subject, desk.world.worker, timezone.now()).lines],
        "left waiting": sorted(observation.good for observation in distances._measure_voices_left_waiting(span)),
        "rates": month["rates"],
        "overview": {name: value for name, value in overview.items() if name != "made_at"},
        "public rates": desk.open("/rates/?month=202603").text,
        "district": compute_monthly_matter_statistics(Period.ending_this_month(timezone.now(), 3), timezone.now()),
        "answered": Counter(distances._measure_matters_answered_in_time(span)),
        "solved": Counter(distances._measure_matters_solved(span)),
        "hotline": [(reply.text, reply.finished_on, reply.asked_on) for reply in build_ticket_replies(voices)],
    }


def type_march(desk: Desk, typed_on: date | None) -> dict[str, Any]:
    """Type the month day by day, or all on one day; return the reports of late May, and leave no record behind."""
    with transaction.atomic():
        for day_number, type_step in list_steps_of_march(desk):
            desk.go_to(typed_on or march(day_number))
            answer = type_step(march(day_number))
            assert not isinstance(answer, Page) or answer.status == 200, answer.text
            desk.run_timed_work()

        desk.go_to(date(2026, 5, 25))
        assert list_verify_findings() == []
        if typed_on is None:  # typed at once, the escalations that fell due are those that Mulin made
            assert Escalation.objects.count() == Entry.objects.filter(verb="late_told").count()
        reports = read_every_report(desk) | {"totals": desk.read_month()}
        transaction.set_rollback(True)
    return reports


@pytest.mark.full
def test_a_month_typed_five_weeks_late_gives_the_same_figures(world: World, time_machine: TimeMachineFixture) -> None:
    at_once = type_march(Desk(world, time_machine), None)
    late = type_march(Desk(world, time_machine), FIVE_WEEKS_LATE)

    assert sum(late["left waiting"]) == 1
    assert late["totals"] == {
        "heard": 12,
        "opened": 7,
        "promised": 2,
        "delivered": 3,
        "solved": 1,
        "not_solved": 2,
        "unjudged": 1,
        "reopened": 1,
        "late": 3,
        "raised": 9,
        "urged": 1,
        "watched": 1,
        "rates": {"answered": (5, 7), "solved": (1, 3), "satisfied": (2, 3)},
    }
    for name, report in at_once.items():
        assert late[name] == report, name


def open_bench_matter(desk: Desk) -> str:
    desk.go_to(march(10))
    number = desk.hear("长凳", march(10))
    desk.accept("长凳", march(10))
    return number


def test_work_done_in_time_and_typed_next_month_is_not_overdue_and_shows_both_days(desk: Desk) -> None:
    number = open_bench_matter(desk)
    desk.go_to(date(2026, 4, 2))
    assert (desk.read_month()["late"], desk.read_month()["raised"]) == (1, 3)

    staff_page = desk.finish("长凳", march(12))

    figures = desk.read_month()
    assert (figures["delivered"], figures.get("late"), figures.get("raised")) == (1, None, None)
    assert "已逾期，自动上报" in staff_page.text
    assert timezone.localdate(Entry.objects.get(verb="delivered").at) == date(2026, 4, 2)
    assert re.search("办结 .*4月2日补记 3月12日", staff_page.text)
    for url in (f"/t/{number}/", f"/t/{number}/large/"):
        assert "3月12日 · 4月2日补记" in Page(Client(), url).text


def test_a_late_result_that_is_taken_back_leaves_the_month_as_it_was(desk: Desk) -> None:
    open_bench_matter(desk)
    desk.go_to(date(2026, 4, 2))
    before = desk.read_month()
    desk.finish("长凳", march(12))

    desk.open_matter("长凳", "correct&part=delivered_0").submit(how="back", reason="记错了事项")

    assert desk.read_month() == before


def test_a_submitted_figure_changes_only_with_a_visible_correction(desk: Desk) -> None:
    number = open_bench_matter(desk)
    assert "上报情况" not in desk.open(MARCH, "office-1").text
    desk.go_to(date(2026, 4, 1))
    assert "此后数字没有变化" in desk.open(MARCH, "office-1").follow("标为已上报").submit().text

    desk.go_to(date(2026, 4, 2))
    desk.finish("长凳", march(12))

    report = desk.open(MARCH, "office-1")
    assert f"单位办结 0 1 计入 {number}" in report.text
    assert f"月底逾期 1 0 不再计入 {number}" in report.text
    assert "4月2日补记" in report.follow(f"计入 {number}").text
    assert f"月底逾期|1|0|不再计入 {number}" in read_word_text(report.open("month.docx").content)
    assert "不能撤销标记" in report.open("?do=unsubmit").send().text
    assert "标为已上报" in report.open("?place=BG/GH/").text  # the community hands in its own report

    resubmitted = report.follow("标为已重新上报").submit()
    assert "4月2日已上报，此后数字没有变化" in resubmitted.text
    assert f"月底逾期 1 0 不再计入 {number}" in resubmitted.text
    assert "4月1日上报后，以下数字" in resubmitted.follow("撤销上报标记").submit().text

    desk.go_to(date(2026, 4, 9))
    form = desk.open(MARCH, "office-1").follow("标为已重新上报")
    assert "日期须在 4月1日" in form.send(on="2026-03-31").text
    assert "4月3日已上报，此后数字没有变化。 2026年4月9日补记" in form.submit(on="2026-04-03").text


@pytest.mark.both_databases
def test_days_that_were_left_at_today_can_be_corrected(desk: Desk) -> None:
    today = date(2026, 4, 8)
    desk.go_to(today)
    number = desk.hear("长凳", march(3))
    desk.accept("长凳", today)
    assert "不能早于受理或重办日期（4月8日）" in desk.finish("长凳", march(5)).text
    desk.step("长凳", "urge", today, "office-1", text="请尽快", due=today)
    desk.finish("长凳", today)
    desk.call_back("长凳", today)
    assert "不能早于反映日期（3月3日）" in desk.correct_days("长凳", opened_0=march(2)).text

    days = {"opened_0": march(3), "asked_0": march(3), "urged_0": march(4), "delivered_0": march(5)}
    assert "不能早于办结日期" in desk.correct_days("长凳", **days, judged_0=march(4)).text
    corrected = desk.correct_days("长凳", **days, judged_0=march(6))

    assert "日期已更正" in corrected.tree.text_content()
    assert desk.read_month() == {
        **dict.fromkeys(("heard", "opened", "delivered", "solved", "urged"), 1),
        "rates": dict.fromkeys(("answered", "solved", "satisfied"), (1, 1)),
    }
    assert list(desk.read_month("2026-04")) == ["rates"]
    assert "3月4日" in desk.open(f"{MARCH}rows/urged/", "office-1").text
    assert Commitment.with_unpromised.get().due_on == march(10)
    assert "3月5日 · 4月8日补记" in Page(Client(), f"/t/{number}/").text
    assert list_verify_findings() == []


def test_an_acceptance_dated_too_early_can_be_corrected_after_its_escalation(desk: Desk) -> None:
    desk.go_to(date(2026, 4, 8))
    desk.hear("长凳", march(3))
    desk.accept("长凳", march(3))
    desk.run_timed_work()
    assert not Entry.objects.filter(verb="late_told").exists()  # she is still typing
    desk.go_to(date(2026, 4, 10))
    assert Entry.objects.filter(verb="late_told").exists()

    desk.correct_days("长凳", opened_0=date(2026, 4, 8), asked_0=date(2026, 4, 8))

    assert Matter.objects.get().due_at > timezone.now()
    assert "late" not in desk.read_month()
    assert list_verify_findings() == []


def test_a_call_back_made_in_time_can_be_entered_after_the_matter_closed(desk: Desk) -> None:
    number = open_bench_matter(desk)
    desk.go_to(march(27))
    desk.finish("长凳", march(27))
    desk.go_to(march(30))
    tell_form = desk.open(f"/desk/told/?do=told&id={number}")
    assert "都是这一天之后才产生的" in tell_form.send(on=march(9)).text
    tell_form.submit(on=march(28))
    told_times = Notification.objects.filter(outcome="told").values_list("done_at", flat=True)
    assert {timezone.localdate(told_at) for told_at in told_times} == {march(28)}
    told_list = desk.open("/desk/told/").follow("已通知的消息")
    assert "3月30日补记" in told_list.text
    day_form = told_list.open(f"?list=told&do=day&id={Notification.objects.filter(outcome='told').latest('pk').uuid}")
    assert "不能早于消息产生的日期" in day_form.send(on=march(9)).text
    assert "原为 2026年3月28日，更正为 2026年3月29日" in day_form.submit(on=march(29)).text
    call_form = desk.open(f"/desk/judge/{number}/", "gh-colleague")
    assert "3月29日 未联系上 · 3月30日补记" in call_form.press("未联系上或稍后再打", **{"rung-on": march(29)}).text
    assert "3月30日补记" in desk.open(f"/desk/judge/{number}/", "gh-colleague").text
    desk.go_to(date(2026, 5, 6))
    assert desk.read_month("2026-04")["unjudged"] == 1

    desk.call_back("长凳", march(30))

    assert desk.read_month()["solved"] == 1
    assert "unjudged" not in desk.read_month("2026-04")
    assert list_verify_findings() == []


def test_the_day_of_a_missed_call_can_be_corrected(desk: Desk) -> None:
    number = open_bench_matter(desk)
    desk.go_to(march(12))
    desk.finish("长凳", march(10))
    page = desk.open(f"/desk/judge/{number}/", "gh-colleague")
    page.press("未联系上")
    form = page.open(page.url).follow("更正日期")

    assert "不能早于反映日期" in form.send(called_on=march(1)).text
    corrected = form.submit(called_on=march(11))

    assert "3月11日 未联系上" in corrected.text
    assert "3月12日补记" in corrected.text
    assert "原为 2026年3月12日，更正为 2026年3月11日" in corrected.text


def test_a_unit_is_not_asked_for_a_day_and_cannot_send_one(desk: Desk) -> None:
    number = open_bench_matter(desk)
    desk.go_to(march(25))
    form = Page(signed_in("unit-gh-property", None, desk.world.gh), f"/unit/matter/{number}/?do=deliver")
    assert not form.main.xpath('.//input[@name="on"]')

    form.submit(without_photo="on", text="修好了", on=march(12))

    assert timezone.localdate(Commitment.with_unpromised.get().delivered_at) == march(25)


def test_a_petitions_letter_and_a_hotline_reply_take_their_day(desk: Desk) -> None:
    desk.go_to(date(2026, 4, 8))
    number = desk.hear("征地补偿", march(3))
    desk.open_voice("征地补偿", "ticket").submit(ticket="12345-1", due_on="2026-03-09")
    desk.open_voice("征地补偿", "ticket_reply").submit(replied="on", on=march(6))
    assert timezone.localdate(Voice.objects.get().replied_at) == march(6)

    desk.open(f"/desk/voice/{number}/").follow("登记为信访事项").submit()
    petition = desk.open(f"/desk/voice/{number}/", "office-1").follow("办理信访事项")
    assert "不能早于反映日期" in petition.open("?do=petition_accepted").send(on=march(2)).text
    petition.open("?do=petition_accepted").submit(on=march(10))
    served = petition.open("?do=petition_served").submit(on=march(11), way="hand")

    assert Voice.objects.get().petition.due_on == date(2026, 5, 9)
    assert "逾期" not in served.text
    assert "4月8日补记" in served.text
    assert list_verify_findings() == []


def test_a_pause_and_a_merge_that_were_left_at_today_can_be_put_on_their_days(desk: Desk) -> None:
    today = date(2026, 4, 8)
    desk.go_to(today)
    for name in ("长凳", "凳子"):
        desk.hear(name, march(3))
        desk.accept(name, march(3))
    assert re.search("告知（3月3日[^）]* · 4月8日补记）", desk.step("长凳", "told", march(3)).text)
    assert (
        "不能早于受理或重办日期（3月3日）"
        in desk.step("凳子", "category", march(2), category="noise", reason="错").text
    )
    desk.step("凳子", "merge", today, number=desk.numbers["长凳"], reason="同一条")
    desk.step("长凳", "promise", march(4), text="换凳腿", due="2026-03-15")
    desk.step("长凳", "pause", today, reason="material", until="2026-04-20")
    desk.step("长凳", "resume", today)
    assert (desk.read_month()["opened"], desk.read_month()["late"]) == (2, 2)

    desk.correct_days("凳子", merged_0=march(4))
    assert "不能早于挂起日期" in desk.correct_days("长凳", resumed_0=march(30)).text
    desk.correct_days("长凳", paused_0=march(5), resumed_0=march(30))

    assert Commitment.objects.get().due_on == date(2026, 4, 9)
    assert desk.read_month() == {
        "heard": 2,
        "opened": 1,
        "promised": 1,
        "rates": {"answered": (1, 1), "solved": (0, 0), "satisfied": (0, 0)},
    }
    assert "3月5日 · 4月8日补记" in Page(Client(), f"/t/{desk.numbers['长凳']}/").text
    assert list_verify_findings() == []


@pytest.mark.both_databases
def test_the_past_of_a_matter_stays_with_the_community_that_it_left(desk: Desk) -> None:
    def read_community(path: str, month: str) -> dict[str, int]:
        report = desk.open(f"/office/month/{month}/month.json?place={path}", "office-1").response.json()
        totals = {row["what"]: row["n"] for row in report["figures"] if row["n"] and not row["by"]}
        return totals | {name: rate["n"] for name, rate in report["rates"].items() if rate["n"]}

    world = desk.world
    open_bench_matter(desk)
    desk.step("长凳", "promise", march(10), text="换凳腿", due="2026-03-20")
    desk.go_to(date(2026, 4, 8))
    desk.step("长凳", "urge", march(23), "office-1", text="请尽快", due="2026-03-25")
    desk.step("长凳", "watch", march(24), "office-1", text="月底前办结", due="2026-03-31")
    desk.finish("长凳", date(2026, 4, 3))
    desk.call_back("长凳", date(2026, 4, 6))
    in_march = dict.fromkeys(("heard", "opened", "promised", "late", "urged", "watched", "answered"), 1) | {"raised": 3}
    in_april = dict.fromkeys(("delivered", "solved", "satisfied"), 1)

    # The merger is entered late too, after the matter has closed.
    admin = world.clerk.with_grant("places.edit", world.street.path).with_grant("access.manage", "")
    change = merge_communities(place=world.gh, into=world.yx, on=date(2026, 4, 1), by=admin, now=timezone.now())

    assert (read_community(world.gh.path, "2026-03"), read_community(world.yx.path, "2026-03")) == (in_march, {})
    assert (read_community(world.gh.path, "2026-04"), read_community(world.yx.path, "2026-04")) == ({}, in_april)
    for figure in ("raised", "urged", "watched", "opened"):
        assert world.gh.name in desk.open(f"{MARCH}rows/{figure}/", "office-1").text
    assert world.yx.name in desk.open(f"/office/rows/solved/?place={world.yx.path}", "office-1").text

    assert f"受理时属{world.gh.name}" in Page(Client(), "/matters/?state=ended").text
    assert list_told_matters(world.gh, since=march(10)) == list_told_matters(world.yx, since=march(11)) == ["长凳"]
    assert list_told_matters(world.gh, since=march(11)) == list_told_matters(world.yx, since=date(2026, 4, 7)) == []

    undo_place_change(change=change, by=admin, now=timezone.now())

    assert (read_community(world.gh.path, "2026-03"), read_community(world.gh.path, "2026-04")) == (in_march, in_april)


@pytest.mark.both_databases
def test_a_matter_is_shown_where_it_was_closed_even_if_that_is_typed_after_a_merger(desk: Desk) -> None:
    world = desk.world
    number = open_bench_matter(desk)
    desk.go_to(march(12))
    merge_communities(place=world.gh, into=world.yx, on=march(12), by=SYSTEM, now=timezone.now())
    desk.finish("长凳", march(10))
    desk.open(f"/desk/judge/{number}/", "office-1").press("保存回访", solved="yes", how="phone", on=march(11))

    assert f"地点 {world.gh.name}" in Page(Client(), f"/t/{number}/").text
    assert "长凳" in Page(Client(), f"/matters/?place={world.gh.path}").text
    assert "长凳" not in Page(Client(), f"/matters/?place={world.yx.path}").text


def test_a_split_an_unlinking_and_an_undone_merge_can_be_put_on_their_days(desk: Desk) -> None:
    def list_link_days(name: str) -> list[date]:
        links = VoiceLink.objects.filter(voice__thread__number=desk.numbers[name]).order_by("pk")
        return [timezone.localdate(moment) for link in links for moment in (link.at, link.undone_at) if moment]

    today = date(2026, 4, 8)
    desk.go_to(today)
    for name in ("水管", "凳子", "积水", "异味"):
        desk.hear(name, march(3))
    for name in ("水管", "凳子"):
        desk.accept(name, march(3))
    for name in ("积水", "异味"):
        desk.open_voice(name, "link").submit(number=desk.numbers["水管"], on=march(4))
    desk.step("凳子", "merge", today, number=desk.numbers["水管"], reason="同一处")
    desk.step("凳子", "unmerge", today, reason="不是同一处")
    desk.step("水管", "split", today, voices=desk.numbers["积水"], title="积水", reason="另一处")
    desk.finish("水管", march(5))
    desk.call_back("水管", march(6))
    desk.step("水管", "unlink", today, number=desk.numbers["异味"], reason="不是一件事")  # this closes the matter
    assert (desk.read_month()["opened"], desk.read_month().get("solved")) == (2, None)

    assert "先后颠倒（4月8日、3月5日）" in desk.correct_days("凳子", unmerged_0=march(5)).text
    desk.correct_days("凳子", merged_0=march(4), unmerged_0=march(5))
    assert "先后颠倒（3月4日、3月3日）" in desk.correct_days("水管", split_0=march(3)).text
    desk.correct_days("水管", split_0=march(5), unlinked_2=march(9))

    assert list_link_days("凳子") == [march(3), march(4), march(4), march(5), march(5)]
    assert list_link_days("积水") == [march(4), march(5), march(5)]
    assert list_link_days("异味") == [march(4), march(9)]
    assert Matter.objects.get(closed_at__date=march(9)).title == "水管"
    assert (desk.read_month()["opened"], desk.read_month()["solved"], desk.read_month()["late"]) == (3, 1, 2)
    assert Voice.objects.filter(match_voices_waiting_at(start_of_day(march(10)))).get().words.text == "异味"
    assert "3月5日 · 4月8日补记" in Page(Client(), f"/t/{desk.numbers['积水']}/").text
    assert list_verify_findings() == []


def assert_figures_lead_to_their_rows(client: Client, address: str) -> None:
    """Check an overview's figures that are not zero, and that each listed row can be opened."""
    cache.clear()
    counts = Page(client, address).main.xpath(".//td/a | .//a[b]")
    figures = {link.get("href"): link.findtext("b") or link.text for link in counts}
    for url, figure in figures.items():
        count = (figure or "").strip().rpartition("/")[-1]
        if count.isdecimal() and count != "0" and "/rows/" in url:
            row_links = Page(client, url).main.xpath(".//table/tbody/tr/*[1]//a/@href")
            assert len(row_links) == int(count), url
            assert client.get(row_links[0], follow=True).status_code == 200, url


def test_figures_list_their_own_rows_after_a_building_moved_and_communities_merged(desk: Desk) -> None:
    world = desk.world
    desk.go_to(march(10))
    for name in ("长凳", "路灯"):
        slip = record_voice(by=world.worker, now=timezone.now(), words=name, channel="counter", place=world.door)
        desk.numbers[name] = slip.voice.thread.number
        desk.accept(name, march(10))
    desk.finish("长凳", march(10))  # before the move, though it is due after it
    desk.finish("路灯", march(10))
    desk.call_back("路灯", march(10))
    desk.go_to(march(12))
    admin = world.clerk.with_grant("places.edit", world.street.path).with_grant("access.manage", "")
    building = Place.objects.get(path="BG/GH/3/")

    move_place(place=building, to=world.yx, on=march(11), by=admin, now=timezone.now())

    old_secretary = sign_in_secretary(world.gh)
    accepted = Page(old_secretary, f"/office/rows/opened/?place={world.gh.path}")
    assert f"/t/{desk.numbers['长凳']}/" in accepted.main.xpath(".//a/@href")  # the work has left with the building
    assert "按时办结率 2/2" in accepted.open("/office/community/").text
    assert old_secretary.get(f"/desk/voice/{desk.numbers['长凳']}/").status_code == 404
    assert_figures_lead_to_their_rows(old_secretary, "/office/community/?span=1")
    assert_figures_lead_to_their_rows(sign_in_secretary(world.yx), "/office/community/?span=1")
    assert f"{world.yx.name} 受理时属{world.gh.name}" in desk.open("/desk/matters/", "office-1").text

    brief = create_brief(
        asking=BriefText("维修", "区住建局", "请支持"), place=world.street, by=admin, now=timezone.now()
    )
    brief.matters.set(Matter.objects.all())
    assert compute_brief_evidence(brief, now=timezone.now()).places == [(world.gh.path, world.gh.name, 2)]
    assert list_records_behind_brief_figure(brief, "matters", place=world.gh.path).count() == 2

    merge_communities(place=world.gh, into=world.yx, on=march(12), by=admin, now=timezone.now())

    overview = desk.open("/office/?span=1", "office-1")
    assert_figures_lead_to_their_rows(overview.client, "/office/?span=1")
    communities = overview.follow("各社区").follow("本月")
    assert "受理事项 2" in communities.follow(shorten_community_name(world.gh.name)).text
    reopened = reopen_closed_matter(voice=desk.numbers["路灯"], text="又灭了", by=world.worker, now=timezone.now())
    assert reopened.holder.place_path == world.yx.path
    assert list_verify_findings() == []
