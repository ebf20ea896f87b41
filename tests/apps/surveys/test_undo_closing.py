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
from tests.apps.surveys.test_surveys import say
from tests.browsers import signed_in
from tests.world import World, later


def to_publish(world: World) -> bool:
    return bool(tasks.list_open_tasks(world.clerk, now=later(days=6), only="voice.survey"))


def test_reopened_the_codes_work_and_nobody_answers_twice(world: World) -> None:
    surveys.homes(6)
    survey = surveys.drawn(world, 12)
    arguments = {"number": survey.thread.number, "by": world.clerk}
    (first_code, second_code, *_rest) = surveys.codes(survey)
    say(survey, first_code)
    page = signed_in("office-1", "office", world.street).get(f"/desk/survey/{survey.thread.number}/?do=close").text

    assert "答卷过少" in page
    assert "确认结束回收" not in page

    lifecycle.close_survey(**arguments, now=later(days=3))
    lifecycle.finalize_closed_surveys(now=later(days=3, minutes=9))
    lifecycle.reopen_survey(**arguments, now=later(days=3, minutes=9))
    lifecycle.finalize_closed_surveys(now=later(days=4))
    say(survey, second_code, now=later(days=4))
    with pytest.raises(Refusal, match="提交过答卷"):
        say(survey, first_code, now=later(days=4))

    lifecycle.close_survey(**arguments, now=later(days=5))
    with pytest.raises(Refusal, match="十分钟"):
        lifecycle.reopen_survey(**arguments, now=later(days=5, minutes=10))
    assert not to_publish(world)


def test_who_has_seen_the_results_cannot_reopen(world: World) -> None:
    surveys.homes(6)
    surveys.drawn(world, 12)
    survey = surveys.closed(world.street, world.clerk)

    assert to_publish(world)

    Survey.objects.filter(pk=survey.pk).update(closed_at=timezone.now())
    office = signed_in("office-1", "office", world.street)
    url = f"/desk/survey/{survey.thread.number}/"
    assert "撤销，继续回收" in office.get(f"{url}preview/", follow=True).text
    assert "本题 12 份作答" in office.post(f"{url}do/final/", follow=True).text
    assert "无法撤销" in office.post(f"{url}do/back/", follow=True).text
    assert set(surveys.codes(survey)) == {""}
    assert signed_in("gh-worker", "worker", world.gh).get(f"{url}preview/").status_code == 404
    assert "份作答" not in Client().get(f"/survey/{survey.thread.number}/").text
