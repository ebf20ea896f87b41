"""Fifty thousand characters, and nothing but emoji, in a diary entry sent from a phone and in a survey's comment."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.diary.models import DiaryEntry
from mulin.apps.surveys.models import Survey, SurveyWords
from mulin.core.access.models import Login
from tests.apps.surveys import surveys
from tests.browsers import signed_in
from tests.world import World

LONG = "灯不亮" * 16_667
SMILES = "🙂👍🏽🏮"


@pytest.mark.parametrize(("text", "status", "stored_count"), [(LONG, 422, 0), (SMILES, 200, 1)])
def test_diary_entry_from_a_phone_refuses_long_text_and_accepts_emoji(
    world: World, text: str, status: int, stored_count: int
) -> None:
    client = signed_in("gh-worker", "worker", world.gh)
    owner = str(Login.objects.get(username="gh-worker").uuid)
    now = timezone.now().isoformat()
    fields = {"owner": owner, "uuid": "7d3f7c1e-2f43-4d26-9f0a-53a1c9b7c009", "community": world.gh.path}
    response = client.post("/desk/diary/send/", fields | {"heard_at": now, "written_at": now, "text": text})

    assert response.status_code == status
    assert [entry.text for entry in DiaryEntry.objects.all()] == [text] * stored_count
    if status != 200:
        assert "20000" in response.json()["error"]  # the draft stays on the phone, with this sentence


@pytest.mark.parametrize(("text", "status", "stored_count"), [(LONG, 422, 0), (SMILES, 302, 1)])
def test_survey_comment_refuses_long_text_and_accepts_emoji(
    world: World, text: str, status: int, stored_count: int
) -> None:
    surveys.create_households(4)
    survey = surveys.open_street_survey(world, total=4)
    Survey.objects.update(closes_on=timezone.localdate() + timedelta(days=3))
    fields = {"code": surveys.list_invitation_codes(survey)[0], "age": "2", "q1": "1", "q7": text}
    page = Client().post(f"/survey/{survey.thread.number}/answer/", fields)

    assert page.status_code == status
    assert [comment.text for comment in SurveyWords.objects.all()] == [text] * stored_count
    if status != 302:
        assert text in page.content.decode(), "what was typed is kept"
