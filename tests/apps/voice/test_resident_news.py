"""Residents are told who did what and what they can do now, in sentences of their own.

`create_matter` records the given words and opens a matter with the title 楼道灯, assigned to 桂花新村物业, for
which `world.unit` works.
"""

from __future__ import annotations

import pytest

from mulin.apps.voice.actions import notifying, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.queries.assessment_deadlines import ASKS_TO_EVALUATE
from mulin.core.notifications.models import Notification
from tests.apps.reports.briefs import create_matter, deliver_matter
from tests.world import World, later

pytestmark = pytest.mark.django_db


def test_a_step_names_the_matter_the_unit_and_what_it_wrote(world: World) -> None:
    number = create_matter(world, "灯不亮", Speaker(person=world.wang))
    unit_actions.report_matter_progress(number=number, text="灯泡买了", by=world.unit, now=later(hours=2))

    messages = Notification.objects.order_by("pk")
    assert messages.last().text == "您反映的“楼道灯”，桂花新村物业反馈了进展：灯泡买了。"


def test_a_request_to_evaluate_in_the_words_of_an_earlier_version_is_still_recognised(world: World) -> None:
    number = create_matter(world, "灯不亮", Speaker(person=world.wang))
    deliver_matter(world, number)
    Notification.objects.filter(ASKS_TO_EVALUATE).update(
        text="“楼道灯”：办完了，请反映人评一评。换了。", short={"news": "办完了，请反映人评一评"}
    )
    notification = Notification.objects.get(ASKS_TO_EVALUATE)

    notifying.remove_evaluation_requests([notification])

    notification.refresh_from_db()
    assert (notification.text, notification.short) == ("“楼道灯”：办完了。换了。", {"news": "办完了"})
