"""A duty is owed from the day its resolution is in force, and is called done only when it is.

A duty is a task that a resolution gives to a unit. A resolution is posted for 15 days before it can be put in force.
In `story`, a council passed two resolutions 20 days ago. `story.resolution` is the number of the first, which is in
force and gives `story.unit` a duty on `story.matter`. `story.waiting` is that of the second, which has no duties and
is not posted yet.
"""

from __future__ import annotations

from datetime import timedelta
from typing import Any

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.actions import notifying
from mulin.apps.deliberation.models import Duty, Resolution, ResolvedMatter
from mulin.apps.deliberation.queries.resolutions import list_visible_resolutions
from mulin.apps.voice.actions import unit_actions, verdicts
from mulin.apps.voice.models import Commitment
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.refusals import Refusal
from tests.apps.deliberation.meeting_outcomes import list_integrity_findings, list_notification_texts
from tests.apps.deliberation.parking_story import Story
from tests.browsers import signed_in

pytestmark = pytest.mark.django_db


@pytest.fixture
def action_args(story: Story) -> dict[str, Any]:
    return {"number": story.waiting, "by": story.keeper, "now": timezone.now()}


def test_no_duty_falls_due_before_the_posting_ends(story: Story, action_args: dict[str, Any]) -> None:
    passed_on = to_local_date(Resolution.objects.get(thread__number=story.waiting).passed_at)
    today = to_local_date(action_args["now"])
    # A duty cannot be due before the earliest possible end of the posting: `passed_on` + 15 days, which was 5 days ago.
    with pytest.raises(Refusal, match="公示最早于"):
        actions.add_resolution_duty(owner=story.unit, what="立牌子", due=passed_on + timedelta(days=1), **action_args)

    # Any later day is accepted. Until the resolution is posted, a duty can also be struck out again.
    actions.add_resolution_duty(owner=story.unit, what="立牌子", due=today + timedelta(days=1), **action_args)
    keeper = signed_in("gh-worker", "secretary", story.place)
    mistaken_duty = Duty.objects.get(what="立牌子")

    response = keeper.post(f"/desk/resolutions/{story.waiting}/strike/", {"duty": mistaken_duty.uuid})
    assert response.status_code == 302

    # Posted today, the resolution hangs until today + 15 days. A duty that is due earlier is moved to that day.
    actions.add_resolution_duty(owner=story.unit, what="立牌子", due=today + timedelta(days=2), **action_args)
    posted_until = actions.post_resolution(where="北门", **action_args).posted_until
    assert Duty.objects.get(what="立牌子").due_on == posted_until

    # Once it is posted, no duty can be struck out.
    with pytest.raises(Refusal, match="决议张贴后"):
        actions.delete_resolution_duty(duty=Duty.objects.get(what="立牌子").uuid, **action_args)
    assert not list_integrity_findings()


def test_due_date_that_passed_before_entry_into_force_is_publicly_postponed(
    story: Story, action_args: dict[str, Any]
) -> None:
    today = to_local_date(action_args["now"])
    for duty_text, days in (("补漆", 20), ("立牌子", 90)):
        actions.add_resolution_duty(
            owner=story.unit, what=duty_text, matter=story.matter, due=today + timedelta(days=days), **action_args
        )

    posted_until = actions.post_resolution(where="北门", **action_args).posted_until

    assert posted_until is not None

    late_arguments = action_args | {"now": action_args["now"] + timedelta(days=30)}
    actions.put_resolution_in_force(**late_arguments)

    # The duty whose day has passed keeps the days that it had after the posting.
    due_dates = dict(Commitment.objects.values_list("what", "due_on"))
    in_force_on = today + timedelta(days=30)
    time_after_posting = today + timedelta(days=20) - posted_until
    assert due_dates["补漆"] == in_force_on + time_after_posting
    assert due_dates["立牌子"] == today + timedelta(days=90)
    assert Client().get(f"/resolutions/{story.waiting}/").text.count("顺延至") == 1
    assert not list_integrity_findings()


def test_duty_of_an_unsolvable_matter_is_not_marked_done(story: Story) -> None:
    now = timezone.now()
    unit = Viewer(ref="login:unit", groups=frozenset({str(story.unit.uuid)}))
    unit_actions.explain_why_matter_unsolvable(number=story.matter, text="地下有管线", ground="图纸", by=unit, now=now)
    verdicts.close_evaluation_windows(now=now + timedelta(days=9))

    assert Duty.objects.get(number=story.matter).done_at is None
    assert "无法办理，已说明原因" in Client().get(f"/resolutions/{story.resolution}/").text
    assert list_notification_texts(story.unit, "无法办理")

    notifying.send_due_duty_reminders(now=now + timedelta(days=400))
    assert Duty.objects.get(number=story.matter).reminded_at is None
    assert not list_integrity_findings()


@pytest.mark.parametrize(("days_left", "is_late"), [(1, False), (-1, True)])
def test_reopened_matter_makes_a_resolution_late_only_by_its_own_duty(
    story: Story, days_left: int, *, is_late: bool
) -> None:
    now = timezone.now()
    today = to_local_date(now)
    # Both duties are done. The one without a matter was due yesterday, and the other's matter is reopened.
    Duty.objects.update(done_at=now, due_on=today - timedelta(days=1))
    Duty.objects.filter(number=story.matter).update(due_on=today + timedelta(days=days_left))
    ResolvedMatter.objects.filter(number=story.matter).update(state="reopened")

    late_resolutions = list_visible_resolutions(story.keeper, now=now, state="late")

    assert late_resolutions.exists() == is_late
