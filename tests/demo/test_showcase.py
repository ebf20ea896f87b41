"""What a first visitor is shown: a full year, activities in many places, English titles and a newspaper."""

from __future__ import annotations

import re
import shutil
from pathlib import Path

import pytest
from django.test import Client
from django.utils import timezone
from pytest_django.plugin import DjangoDbBlocker

from mulin.apps.culture.models import Activity
from mulin.apps.press.models import Issue
from mulin.apps.reports.queries.overview import compute_overview
from mulin.apps.voice.models import Matter
from mulin.core.gate import Grant, Viewer
from mulin.core.jobs.models import Job
from mulin.core.jobs.running import run_next_job
from mulin.core.places.queries import get_community_path
from mulin.demo import build, english, newspaper_issues
from mulin.demo.context import get_story_reference_number
from tests.demo.conftest import Home, lives_in

LAMP = "七号楼二楼到三楼灯不亮、扶手断"
LAMP_EN = "Building 7: dark lamp and broken handrail between floors 2 and 3"


@pytest.mark.parametrize("place", ["", "BG/GH/"])
def test_every_whole_month_of_the_trend_has_matters(demo: build.DemoInfo, place: str) -> None:
    office = Viewer(grants=(Grant("office.see", "BG/"),))
    found = compute_overview(office, place=place, span=12, now=timezone.now())
    assert min(found.list_monthly_counts("opened")[:-1]) >= (1 if place else 8)
    assert found.get_solved_rate().enough
    assert found.buildings


def test_activities_take_place_in_many_communities(demo: build.DemoInfo) -> None:
    assert len({get_community_path(path) for path in Activity.objects.values_list("place_path", flat=True)}) >= 9


def test_every_matter_and_activity_has_an_english_title(demo: build.DemoInfo) -> None:
    titles = {*Matter.objects.values_list("title", flat=True), *Activity.objects.values_list("title", flat=True)}
    assert titles - set(english.load_demo_translations()) == set()


def test_an_english_browser_reads_english_titles_in_the_demo_alone(demo: build.DemoInfo, settings: object) -> None:
    address = f"/search/?q={get_story_reference_number('flagship')}"

    def read_heading(language: str) -> str:
        page = Client(headers={"accept-language": language}).get(address, follow=True).text
        return re.sub("<[^>]+>", "", page.partition("<h1")[2].partition(">")[2].partition("</h1>")[0])

    assert read_heading("en") == LAMP
    settings.MULIN_MODE = "demo"
    assert (read_heading("en"), read_heading("zh-CN")) == (LAMP_EN, LAMP)
    tour = Client(headers={"accept-language": "en"}).get("/tour/").text
    assert "换一盏声控灯" in tour, "the tour shows both languages by itself"


@pytest.mark.parametrize(
    "kept", [f'<input value="{LAMP}">', f"<textarea>\n{LAMP}</textarea>", "<p>我想问问理发，多少钱</p>"]
)
def test_fields_and_a_visitors_own_sentences_stay_as_they_are(kept: str) -> None:
    assert english.translate_demo_texts_in_html(f"{kept}<b>理发</b>") == f"{kept}<b>Haircuts</b>"


def test_a_shortened_quotation_is_shortened_in_english_too() -> None:
    shown = english.translate_demo_texts_in_html("<p>“那石墩是我摆的，怕车撞墙…”</p>")
    assert shown == "<p>“I put that stone there, so…”</p>"


def test_the_worker_prints_one_issue_however_often_the_demo_starts(
    demo_home: Home, django_db_blocker: DjangoDbBlocker, tmp_path: Path
) -> None:
    copy = shutil.copytree(demo_home.database.parent, tmp_path / "copy")
    newspaper_issues.register_newspaper_job()
    with django_db_blocker.unblock(), lives_in(Home(copy / demo_home.database.name, copy / demo_home.files.name)):
        Job.objects.all().delete()  # last night's jobs, which would run first
        for _start in range(2):
            newspaper_issues.enqueue_latest_issue(8123)
            run_next_job(timezone.now)
        assert list(Issue.objects.values_list("state", "site")) == [("printed", "http://127.0.0.1:8123")]
