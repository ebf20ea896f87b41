"""What is entered in a field that would not be stored is refused, or kept after all."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

import pytest
from django import forms
from django.test import Client

from mulin.apps.deliberation.forms.objections import CounterObjectionForm
from mulin.apps.deliberation.forms.post_meeting import FollowUpMeetingForm
from mulin.apps.diary.forms import ResolutionForm
from mulin.apps.diary.models import DiaryEntry
from mulin.apps.surveys.forms import QuestionForm
from mulin.apps.voice.desk.unit_contacts import UnitContactForm
from mulin.apps.voice.forms.matter_handling import MergeForm
from mulin.apps.voice.forms.paper_forms import SpeakerActionForm
from mulin.apps.voice.models import Matter, UnitContact, Voice
from mulin.core.groups.models import Group
from tests.browsing import Page
from tests.new_street import NewStreet
from tests.new_street import street as street  # noqa: PLC0414 - a fixture

pytestmark = pytest.mark.django_db
build_follow_up = partial(FollowUpMeetingForm, procedures=[("council", "议事会")], initial={"room": "会议室"})
FOLLOW_UP = {"procedure": "council", "title": "停车议事会"}


@pytest.mark.parametrize(
    ("build_form", "accepted", "added", "errors"),
    [
        (
            build_follow_up,
            FOLLOW_UP | {"room": "会议室"},
            {"room": "活动室"},
            {"starts_at": ["已填写“会议地点”，请同时填写“会议时间”。"]},
        ),
        (
            CounterObjectionForm,
            {"text": "挡路", "channel": "paper", "who": "陆文华"},
            {"name": "陆师傅"},
            {"name": ["“称呼”和“提出人”只能填写一项。"]},
        ),
        (
            ResolutionForm,
            {"way": "spot"},
            {"due_on": "2027-01-05"},
            {"due_on": ["此项仅用于“限期督办”。请改选“处理方式”，或清空此项。"]},
        ),
        (
            SpeakerActionForm,
            {"what": "withdraw", "text": "  "},
            {"text": "已经修好了"},
            {"text": ["此项仅用于“补充情况、问题又出现了”。请改选“代办项目”，或清空此项。"]},
        ),
        (
            partial(MergeForm, matters=[("GH-1", "路灯")]),
            {"into": "GH-1", "reason": "同一盏灯"},
            {"number": "GH-2"},
            {"number": ["“其他事项编号”和“合并到”只能填写一项。"]},
        ),
        (
            partial(QuestionForm, earlier_questions=[]),
            {"kind": "one", "label": "方便吗", "options": "方便\n不方便"},
            {"among": "1"},
            {"when": ["已填写“选择以下选项时显示”，请同时填写“显示条件”。"]},
        ),
    ],
)
def test_a_field_that_would_be_dropped_is_refused(
    time_machine,
    build_form: Callable[..., forms.Form],
    accepted: dict[str, str],
    added: dict[str, str],
    errors: dict[str, list[str]],
) -> None:
    time_machine.move_to("2026-12-28T10:00+08:00")

    assert build_form(accepted).errors == {}
    assert build_form(accepted | added).errors == errors


def test_a_field_whose_condition_holds_or_was_removed_is_accepted() -> None:
    assert SpeakerActionForm({"what": "more", "text": "又坏了"}).errors == {}
    assert MergeForm({"number": "GH-2", "reason": "同一盏灯"}, matters=[]).errors == {}


def test_a_robots_secret_needs_a_robot() -> None:
    form = UnitContactForm({"robot_secret": "SEC1"}, contact=UnitContact(unit=Group()))

    assert form.errors == {"robot_url": ["已填写“加签密钥”，请同时填写“群机器人地址”。"]}


def test_an_invalid_other_field_gets_only_its_own_error() -> None:
    form = build_follow_up(FOLLOW_UP | {"room": "活动室", "starts_at": "改天"})

    assert len(form.errors["starts_at"]) == 1


def test_who_brings_the_lessons_needs_a_reason_and_lapses_with_it(street: NewStreet) -> None:
    branch = street.add_members()
    url = f"?do=member&person={street.people['吕福生'].uuid}"

    assert "请改选“状态”" in branch.open(url).send(lesson_bringer="段建军").text

    branch.open(url).submit(status="housebound", lesson_bringer="段建军")
    form = branch.open(url)
    form.submit(**form.choose("正常参加"))

    assert not street.branch.memberships.exclude(lesson_bringer=None).exists()


def test_a_dispatch_note_needs_a_unit(street: NewStreet) -> None:
    Page(Client(), "/say/").submit(community=str(street.community.pk), words="水管漏", kind="complaint")
    voice = Voice.objects.get()

    form = street.open(f"/desk/voice/{voice.thread.number}/").follow("受理")
    answer = form.send(title="水管漏水", category="other", ask="", message="请带工具")

    assert "请同时填写“承办单位”" in answer.text
    assert not Matter.objects.exists()


def test_a_queued_note_keeps_the_party_of_a_resolution_without_a_way(street: NewStreet) -> None:
    street.open("/desk/diary/").submit(text="水管漏", whom="物业")

    assert DiaryEntry.objects.get().text == "水管漏\n协调或督办对象：物业"
