"""What a first visitor is shown: a full year, activities in many places, English titles and a newspaper."""

from __future__ import annotations

import re
from collections import Counter
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from django.test import Client
from django.utils import timezone
from pytest_django.plugin import DjangoDbBlocker

from mulin.apps.care.models import FollowUp, Visit
from mulin.apps.culture.models import Activity
from mulin.apps.press.models import Issue
from mulin.apps.reports.queries.overview import compute_overview
from mulin.apps.voice.models import Matter, Voice
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import start_of_day
from mulin.core.gate import Grant, Viewer
from mulin.core.jobs.models import Job
from mulin.core.jobs.running import run_next_job
from mulin.core.people.models import Household
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import get_community_path
from mulin.core.records.tasks import list_open_tasks
from mulin.core.worklog.queries import list_events
from mulin.core.worklog.sources import EventQuery
from mulin.demo import build, english, newspaper_issues
from mulin.demo.clock import END
from mulin.demo.context import get_story_reference_number
from tests.browsing import Page
from tests.demo.conftest import Home, use_demo_home
from tests.demo.fixed_demo import FixedDemo

LAMP = "七号楼二楼到三楼灯不亮、扶手断"
LAMP_EN = "Building 7: dark lamp and broken handrail between floors 2 and 3"


@pytest.mark.parametrize(("place", "least_per_month"), [("", 8), ("BG/GH/", 1)])
def test_every_whole_month_of_the_trend_has_matters(demo: build.DemoInfo, place: str, least_per_month: int) -> None:
    office = Viewer(grants=(Grant("office.see", "BG/"),))
    overview = compute_overview(office, place=place, span=12, now=timezone.now())

    *whole_months, _this_month = overview.list_monthly_counts("opened")
    assert min(whole_months) >= least_per_month
    assert overview.get_solved_rate().enough
    assert overview.buildings


def test_one_lesson_has_sound_and_says_that_the_voice_is_synthetic(demo: build.DemoInfo) -> None:
    lesson = Page(Client(), "/lessons/").follow("冬天在家不摔跤")
    (sound_url,) = lesson.main.xpath(".//audio/@src")

    assert "录音由电脑合成" in lesson.text
    assert lesson.open(sound_url).content == Path(build.__file__).with_name("lesson_sound.mp3").read_bytes()


def test_activities_take_place_in_many_communities(demo: build.DemoInfo) -> None:
    place_paths = Activity.objects.values_list("place_path", flat=True)
    communities = {get_community_path(path) for path in place_paths}
    assert len(communities) >= 9


def test_every_matter_and_activity_has_an_english_title(demo: build.DemoInfo) -> None:
    titles = {*Matter.objects.values_list("title", flat=True), *Activity.objects.values_list("title", flat=True)}
    assert titles - set(english.load_demo_translations()) == set()


def test_an_english_browser_reads_english_titles_in_the_demo_alone(demo: build.DemoInfo, settings: object) -> None:
    address = f"/search/?q={get_story_reference_number('flagship')}"

    def read_heading(language: str) -> str:
        page = Client(headers={"accept-language": language}).get(address, follow=True).text
        heading_html = re.search(r"<h1[^>]*>(.*?)</h1>", page, re.DOTALL)[1]
        return re.sub("<[^>]+>", "", heading_html)

    assert read_heading("en") == LAMP

    settings.MULIN_MODE = "demo"
    assert read_heading("en") == LAMP_EN
    assert read_heading("zh-CN") == LAMP

    # This page shows that forging the register is detected, by changing the word 焊上 (weld on) in a promise.
    tamper_page = Client(headers={"accept-language": "en"}).post("/tour/tamper/").text
    assert "焊上" in tamper_page, "the word that is changed stays Chinese"


@pytest.mark.parametrize(
    "kept", [f'<input value="{LAMP}">', f"<textarea>\n{LAMP}</textarea>", "<p>我想问问理发，多少钱</p>"]
)
def test_fields_and_a_visitors_own_sentences_stay_as_they_are(kept: str) -> None:
    assert english.translate_demo_texts_in_html(f"{kept}<b>理发</b>") == f"{kept}<b>Haircuts</b>"


def test_a_shortened_quotation_is_shortened_in_english_too() -> None:
    translated_html = english.translate_demo_texts_in_html("<p>“那石墩是我摆的，怕车撞墙…”</p>")
    assert translated_html == "<p>“I put that stone there, so…”</p>"


@pytest.mark.parametrize(
    ("chinese", "shown"),
    [
        ("<p>Earliest: 六号楼顶上的太阳能管子爆了…</p>", "<p>Earliest: A solar heater pipe has burst…</p>"),
        (
            "<p><mark>自行车</mark>棚的顶漏雨，我那辆车座垫成了海绵。</p>",
            "<p>The bike shed&#x27;s roof leaks and my saddle is a sponge.</p>",
        ),
        ("<dd>1月3日星期日上午八点到十二点</dd>", "<dd>Sunday 3 Jan, 8:00 to 12:00</dd>"),
        ("<dd>1月3日星期日我不在家</dd>", "<dd>1月3日星期日我不在家</dd>"),
        (
            "<p>主任周超在选举（ZW-2026-000031-2）时的承诺：理发</p>",
            "<p>Commitment made by 周超 in election ZW-2026-000031-2: Haircuts</p>",
        ),
    ],
)
def test_cut_highlighted_and_composed_texts_have_subtitles(chinese: str, shown: str) -> None:
    assert english.translate_demo_texts_in_html(chinese) == shown


def test_the_buildings_of_the_community_that_one_enters_are_full(demo: build.DemoInfo) -> None:
    """A visitor enters the community BG/GH/, whose three compounds each have one type of building."""
    doors = Place.objects.filter(kind=Kind.DOOR, path__startswith="BG/GH/")
    doors_by_building = Counter(doors.values_list("parent__code", flat=True))
    buildings_by_door_count = Counter(doors_by_building.values())

    assert doors_by_building["11"] == 36
    assert buildings_by_door_count == {
        36: 16,  # 16 buildings with 6 floors of 6 flats
        16: 16,  # 16 buildings with 4 floors of 4 flats
        12: 12,  # 12 buildings with 3 floors of 4 flats
    }
    # That makes 576 + 256 + 144 = 976 flats, of which about one in 18 stays empty.
    assert Household.objects.filter(door__in=doors).count() >= 920


@pytest.mark.parametrize(
    ("username", "max_tasks", "max_overdue"), [("gh-worker", 85, 7), ("gh-property", 8, 2), ("office-1", 230, 20)]
)
def test_a_morning_has_few_tasks_and_fewer_overdue(
    demo: build.DemoInfo, username: str, max_tasks: int, max_overdue: int
) -> None:
    viewer = build_login_viewer(Login.objects.get(username=username), today=demo.today)
    tasks = list_open_tasks(viewer, now=END)

    assert 3 <= len(tasks) <= max_tasks
    assert sum(task.due < demo.today for task in tasks) <= max_overdue


def list_overdue_types(username: str, now: datetime) -> list[str]:
    viewer = build_login_viewer(Login.objects.get(username=username), today=now.date())
    tasks = [task for task in list_open_tasks(viewer, now=now) if not task.kind.suggestion]  # those are never overdue
    return [task.kind.name for task in tasks if task.due < now.date() or (task.ends and task.ends <= now)]


@pytest.mark.usefixtures("demo")
def test_the_first_screens_show_a_well_run_community(settings: Any) -> None:
    settings.MULIN_MODE = "demo"
    # The demo leaves a few tasks overdue on purpose, to show how they look.
    most_overdue = {"gh-worker": 4, "gh-secretary": 4, "gh-property": 1, "office-1": 7, "callback": 0, "steward": 0}
    for username, limit in most_overdue.items():
        overdue_types = list_overdue_types(username, END)
        assert len(overdue_types) <= limit, (username, overdue_types)

    (alarm,) = FollowUp.objects.filter(kind=FollowUp.Kind.NOT_MET, done_at=None)
    assert END - timedelta(minutes=30) <= alarm.raised_at <= END
    assert "care.danger" not in list_overdue_types("gh-worker", END)
    assert "voice.waiting" not in list_overdue_types("office-1", END + timedelta(hours=8))

    worker = Client()
    worker.post("/demo/step/worker/")
    work_log = worker.get("/desk/worklog/")
    assert len(work_log.context["page"]) >= 4


def test_the_communities_plan_the_first_visits_of_new_pairs(demo: build.DemoInfo) -> None:
    office_member = Login.objects.get(username="office-1")
    planners = set(Visit.objects.filter(state=Visit.State.PLANNED).values_list("planned_by", flat=True))

    assert len(planners) >= 10
    assert not [planner for planner in planners if str(office_member.uuid) in planner]


@pytest.mark.parametrize(("place", "percent"), [("BG/", 140), ("BG/GH/", 180)])
def test_the_last_thirty_days_are_no_spike(demo: build.DemoInfo, place: str, percent: int) -> None:
    voices = Voice.objects.filter(place_path__startswith=place)
    recent_count = voices.filter(heard_at__gte=start_of_day(demo.today - timedelta(days=30))).count()
    usual_count = (voices.count() - recent_count) * 30 / 335  # per 30 of the year's other 335 days

    assert recent_count <= usual_count * percent / 100


def test_every_event_of_the_work_log_has_a_photo(demo: build.DemoInfo) -> None:
    office = build_login_viewer(Login.objects.get(username="office-1"), today=demo.today)
    events = list_events(EventQuery(viewer=office))

    assert len(events) >= 90
    assert [event.title for event in events if event.lacks_photos or event.lacks_sheet] == []


@pytest.mark.parametrize(
    ("question", "errand"), [("电动车在哪充电", "电动车充电卡办理"), ("社保卡丢了", "社保卡挂失、补办")]
)
def test_the_search_knows_the_usual_errands(demo: build.DemoInfo, question: str, errand: str) -> None:
    page = Client().get("/search/", {"q": question}).text
    text_without_tags = re.sub("<[^>]+>", "", page)
    assert errand in text_without_tags


def test_the_worker_prints_one_issue_however_often_the_demo_starts(
    fixed_demo: FixedDemo, django_db_blocker: DjangoDbBlocker, tmp_path: Path
) -> None:
    copy = fixed_demo.copy_to(tmp_path / "copy")
    newspaper_issues.register_newspaper_job()
    copied_home = Home(copy / "mulin.sqlite3", copy / "files")
    with django_db_blocker.unblock(), use_demo_home(copied_home):
        Job.objects.all().delete()  # last night's jobs, which would run first
        for _start in range(2):
            newspaper_issues.enqueue_latest_issue(port=8123)
            run_next_job(timezone.now)
        assert list(Issue.objects.values_list("state", "site")) == [("printed", "http://127.0.0.1:8123")]
