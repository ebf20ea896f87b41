"""A close can be taken back for ten minutes; results are seen only after that, and before they are published."""

from __future__ import annotations

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.surveys.actions import lifecycle
from mulin.apps.surveys.models import Survey
from mulin.core.records import tasks
from mulin.core.refusals import Refusal
from tests.apps.surveys import surveys
from tests.apps.surveys.test_surveys import record_answer
from tests.browsers import signed_in
from tests.world import World, later


def has_publishing_task(world: World) -> bool:
    return bool(tasks.list_open_tasks(world.clerk, now=later(days=6), only="voice.survey"))


def test_reopened_survey_accepts_unused_codes_and_refuses_used_ones(world: World) -> None:
    surveys.create_households(6)
    survey = surveys.open_street_survey(world, total=12)
    arguments = {"number": survey.thread.number, "by": world.clerk}
    (first_code, second_code, *_rest) = surveys.list_invitation_codes(survey)
    record_answer(survey, first_code)
    office = signed_in("office-1", "office", world.street)
    page = office.get(f"/desk/survey/{survey.thread.number}/?do=close").text

    assert "答卷太少" in page
    assert "确认结束回收" not in page

    # Reopened after nine minutes, it takes answers again.
    lifecycle.close_survey(**arguments, now=later(days=3))
    lifecycle.finalize_closed_surveys(now=later(days=3, minutes=9))
    lifecycle.reopen_survey(**arguments, now=later(days=3, minutes=9))
    lifecycle.finalize_closed_surveys(now=later(days=4))
    record_answer(survey, second_code, now=later(days=4))
    with pytest.raises(Refusal, match="提交过答卷"):
        record_answer(survey, first_code, now=later(days=4))

    # After ten minutes it is too late.
    lifecycle.close_survey(**arguments, now=later(days=5))
    with pytest.raises(Refusal, match="十分钟"):
        lifecycle.reopen_survey(**arguments, now=later(days=5, minutes=10))
    assert not has_publishing_task(world)


def test_survey_cannot_be_reopened_after_its_results_were_seen(world: World) -> None:
    surveys.create_households(6)
    # Opening a first survey records the daily checksum that every draw needs. The survey under test is a second one,
    # which all of its 12 sampled households answer before it is closed.
    surveys.open_street_survey(world, total=12)
    survey = surveys.close_small_survey(world.street, world.clerk)

    assert has_publishing_task(world)

    Survey.objects.filter(pk=survey.pk).update(closed_at=timezone.now())  # within the ten minutes
    office = signed_in("office-1", "office", world.street)
    url = f"/desk/survey/{survey.thread.number}/"
    assert "撤销，继续回收" in office.get(f"{url}preview/", follow=True).text

    # Looking at the results ("final") makes the closing final, and that erases the invitation codes.
    response = office.post(f"{url}do/final/", follow=True)
    assert "本题 12 份作答" in response.text

    # So taking the closing "back" is refused.
    response = office.post(f"{url}do/back/", follow=True)
    assert "无法撤销" in response.text
    assert set(surveys.list_invitation_codes(survey)) == {""}

    worker = signed_in("gh-worker", "worker", world.gh)
    assert worker.get(f"{url}preview/").status_code == 404
    assert "份作答" not in Client().get(f"/survey/{survey.thread.number}/").text
