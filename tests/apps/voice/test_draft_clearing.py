"""What is typed is kept on the device as a draft; every form that keeps one says when it arrived.

A template that names a new draft fails here until it has a case.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from html.parser import HTMLParser
from pathlib import Path
from typing import NamedTuple
from urllib.parse import urljoin

import pytest
from django.core.cache import cache
from django.test import Client
from django.utils import timezone

from mulin import portal
from mulin.apps.diary.actions import entries
from mulin.apps.diary.actions.entries import DiaryInput
from mulin.apps.voice.actions import paper_forms
from mulin.apps.voice.models import Sheet
from mulin.core.access.viewers import RECEIPTS_SESSION_KEY
from mulin.core.gate import SYSTEM
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.models import Meeting
from tests.apps.press import test_articles as articles
from tests.apps.surveys import surveys
from tests.apps.voice.test_matter_workflow import record_sample_voice
from tests.apps.voice.test_paper_forms import create_delivered_matter
from tests.browsers import signed_in
from tests.world import World, later

SOURCES = Path(portal.__file__).parent.parent
# The name may hold template tags, and these may hold quotation marks.
DRAFT_NAME_IN_TEMPLATE = re.compile(r'<form[^>]*? data-draft="(?P<name>(?:\{[{%].+?[%}]\}|[^"{])+)"')
DRAFT_NAME_IN_ACTION = re.compile(r'\bdraft=f?"([^"]+)"')
TITLE = {"title": "楼道灯", "description": "三楼不亮"}


class Typing(NamedTuple):
    """A page with such a form, and what somebody types into it."""

    client: Client
    page: str
    typed: dict[str, str]


def type_as_worker(world: World, page: str, **typed: str) -> Typing:
    return Typing(signed_in("gh-worker", "worker", world.gh), page, typed)


def type_as_secretary(world: World, page: str, **typed: str) -> Typing:
    return Typing(signed_in("gh-worker", "secretary", world.gh), page, typed)


def create_meeting(world: World, *, called: bool = False) -> str:
    new_meeting = meetings.create_meeting(kind=Meeting.Kind.TALK, title="停车", place=world.gh, by=SYSTEM, now=later())
    number: str = new_meeting.thread.number
    if called:
        meetings.call_meeting(
            number=number, starts_at=later(hours=1), room="二楼", notice="都来", by=SYSTEM, now=later()
        )
        meetings.sign_in_attendee(number=number, name="路过的人", capacity="guest", by=SYSTEM, now=later(hours=1))
    return number


def create_closed_meeting(world: World) -> str:
    number = create_meeting(world, called=True)
    meetings.close_meeting(number=number, summary="定了换灯。", by=SYSTEM, now=later(hours=2))
    return number


def create_meeting_with_agenda(world: World) -> str:
    number = create_meeting(world)
    meetings.add_agenda_item(number=number, title="停车", by=SYSTEM, now=later())
    return number


def type_voice(world: World) -> Typing:
    return Typing(Client(), "/say/", {"community": str(world.gh.pk), "words": "灯不亮", "kind": "complaint"})


def type_evaluation(world: World) -> Typing:
    """The form with the draft takes optional details, and appears only after the resident has given her verdict."""
    number = create_delivered_matter(world)
    client = Client()
    session = client.session
    session[RECEIPTS_SESSION_KEY] = [number]  # as if she had entered her receipt's secret, which makes the report hers
    session.save()
    client.post(f"/slip/{number}/judge/", {"solved": "yes"})
    return Typing(client, f"/slip/{number}/", {"text": "亮多了", "heard": "yes", "satisfied": "5"})


def type_diary_addition(world: World) -> Typing:
    now = timezone.now()
    note = DiaryInput(text="灯不亮", community=world.gh, heard_at=now, written_at=now)
    diary_entry = entries.save_diary_entry(note=note, by=world.worker, now=now)
    return type_as_worker(world, f"/desk/diary/{diary_entry.uuid}/?do=add", text="又去看了一趟")


def type_paper_form(world: World) -> Typing:
    [paper_form] = paper_forms.create_coded_paper_forms(
        form=Sheet.Form.SAY, place=world.gh, copies=1, by=world.worker, now=later()
    )
    return type_as_worker(world, f"/desk/paper/{paper_form.code}/", words="石阶松了")


def create_survey(world: World) -> str:
    surveys.create_households(6)
    number: str = surveys.open_street_survey(world, total=6).thread.number
    return number


def type_survey_answer(world: World) -> Typing:
    number = create_survey(world)
    return Typing(Client(), f"/survey/{number}/answer/", {"code": get_first_code(number), "age": "2", "q1": "1"})


def get_first_code(number: str) -> str:
    survey = surveys.Survey.objects.get(thread__number=number)
    return surveys.list_invitation_codes(survey)[0]


def type_paper_answer(world: World) -> Typing:
    number = create_survey(world)
    # Paper questionnaires are typed in by the stack, and any new UUID begins one.
    new_stack_uuid = "7d3f7c1e-2f43-4d26-9f0a-53a1c9b7c003"
    page = f"/desk/survey/{number}/stack/{new_stack_uuid}/"
    office = signed_in("office-1", "office", world.street)
    return Typing(office, page, {"code": get_first_code(number), "age": "3", "q1": "1"})


def type_addition_for_speaker(world: World) -> Typing:
    number = record_sample_voice(world, now=later()).voice.thread.number
    return type_as_worker(world, f"/desk/hers/{number}/", what="more", text="夜里更暗")


def type_new_matter(world: World) -> Typing:
    number = record_sample_voice(world).voice.thread.number
    return type_as_worker(world, f"/desk/voice/{number}/?do=open", category="shared", **TITLE)


def type_units_voice(world: World) -> Typing:
    unit = signed_in("unit-gh-property", None, world.gh)
    return Typing(unit, "/unit/say/", {"text": "井盖松了"})


def type_meeting_call(world: World) -> Typing:
    number = create_meeting(world)
    return type_as_secretary(world, f"/desk/meetings/{number}/call/", starts_at="2026-03-06T19:00", room="二楼")


def type_meeting_material(world: World) -> Typing:
    number = create_meeting_with_agenda(world)
    return type_as_secretary(world, f"/desk/meetings/{number}/items/1/material/", text="两家的报价")


def type_minutes(world: World) -> Typing:
    number = create_closed_meeting(world)
    return type_as_secretary(world, f"/desk/meetings/{number}/?do=minutes", text="说了路灯，定了换灯。")


def type_article_edit(world: World) -> Typing:
    number = articles.create_draft(world).thread.number
    return type_as_worker(world, f"/desk/press/{number}/?do=edit", text="昨天换好了。")


def type_article_correction(world: World) -> Typing:
    number = articles.publish_article(world).thread.number
    return type_as_secretary(world, f"/desk/press/{number}/correct/", text="前天换好了。", correction="是前天")


# Keyed by the draft's name as it stands in the source, with its placeholders.
CASES: dict[str, Callable[[World], Typing]] = {
    "{{ say_draft }}": type_voice,
    "judge-{{ number }}": type_evaluation,
    "hers-{number}": type_addition_for_speaker,
    "{{ line_draft }}": lambda world: type_as_worker(world, "/desk/say/", words="石阶松了"),
    "open-{self.number}{self.words_choice}": type_new_matter,
    "sheet-{{ sheet.code }}": type_paper_form,
    "diary-add-{entry.uuid}": type_diary_addition,
    "unit-say": type_units_voice,
    "survey-{{ survey.thread.number }}": type_survey_answer,
    "survey-stack-{{ survey.thread.number }}": type_paper_answer,
    "meeting-{number}": type_meeting_call,
    "material-{number}-{order}": type_meeting_material,
    "minutes-{number}": type_minutes,
    "article-new": lambda world: type_as_worker(
        world, "/desk/press/new/", title="楼道灯亮了", text="换好了。", place="BG/GH/"
    ),
    "article-{number}": type_article_edit,
    "correct-{number}": type_article_correction,
    "{{ browser_draft }}": lambda world: type_as_secretary(
        world, "/desk/worklog/summary/?line=0123456789abcdef", text="楼道灯已全部更换。"
    ),
    "{{ draft }}": lambda _world: Typing(
        Client(), "/gallery/", {"words": "灯", "door": "3-201", "about": "repair", "answer": "yes"}
    ),
}


class Form(HTMLParser):
    """The form of a page that keeps a draft: its name, where it goes, and what it would send."""

    def __init__(self, page: str) -> None:
        super().__init__()
        self.draft = ""
        self.action = ""
        self.sent: dict[str, str] = {}
        self.is_in_draft_form = False
        self.select_name = ""
        self.feed(page)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = {name: value or "" for name, value in attrs}
        if tag == "form":
            self.is_in_draft_form = "data-draft" in attributes
            if self.is_in_draft_form:
                self.draft = attributes["data-draft"]
                self.action = attributes.get("action", "")

        if not self.is_in_draft_form:
            return

        name = attributes.get("name", "")
        value = attributes.get("value", "")
        if tag == "input" and name:
            is_always_sent = attributes.get("type") not in {"radio", "checkbox", "file"}
            if is_always_sent or "checked" in attributes:
                self.sent[name] = value
        elif tag == "select":
            self.select_name = name
        elif tag == "option":
            is_first_option = self.select_name not in self.sent
            if is_first_option or "selected" in attributes:
                self.sent[self.select_name] = value

    def handle_endtag(self, tag: str) -> None:
        if tag == "form":
            self.is_in_draft_form = False


def list_drafts() -> set[str]:
    """The names of drafts as templates and actions write them."""
    names = set()
    for path in SOURCES.rglob("*.py"):
        names |= set(DRAFT_NAME_IN_ACTION.findall(path.read_text("utf-8")))
    for path in SOURCES.rglob("templates/**/*.html"):
        names |= {match["name"] for match in DRAFT_NAME_IN_TEMPLATE.finditer(path.read_text("utf-8"))}
    return {name for name in names if ".draft }}" not in name}  # those only pass the name of an action on


def test_every_draft_has_a_case() -> None:
    assert list_drafts() == set(CASES)


@pytest.mark.django_db
@pytest.mark.parametrize("draft", sorted(CASES))
def test_draft_is_cleared_only_after_the_form_was_accepted(
    world: World, draft: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    cache.clear()
    # The sample surveys and meetings have fixed dates.
    if "survey" in draft or "meeting" in draft:
        monkeypatch.setattr("django.utils.timezone.now", lambda: later(days=2))

    client, page, typed = CASES[draft](world)
    form = Form(client.get(page).content.decode())

    assert form.draft

    action_url = urljoin(page, form.action)
    done_marker = f'data-draft-done="{form.draft}"'
    refused_response = client.post(action_url, {"key": "a-mistake"})
    assert done_marker not in refused_response.content.decode()  # nothing arrived: it is kept

    accepted_response = client.post(action_url, form.sent | typed, follow=True)
    assert accepted_response.redirect_chain, accepted_response.content.decode()
    assert done_marker in accepted_response.content.decode()
