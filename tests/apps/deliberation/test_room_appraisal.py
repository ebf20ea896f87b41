"""At the appraisal those concerned say in the room what came of what was promised.

In `story`, a meeting has resolved on the duty 划车位线 (paint the parking lines) for the matter `story.matter`.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.utils import timezone

from mulin.apps.deliberation.models import Appraisal, Duty
from mulin.core.events import MatterDelivered, publish_event
from mulin.core.meetings import actions as meetings
from mulin.core.places.models import Place
from tests.apps.deliberation.parking_story import Story
from tests.browsers import signed_in

pytestmark = pytest.mark.django_db


def test_attendee_appraises_a_delivered_duty_in_the_room(story: Story) -> None:
    now = timezone.now()
    as_keeper = {"by": story.keeper}
    five_days_ago = now - timedelta(days=5)
    start = now - timedelta(hours=1)
    publish_event(MatterDelivered(story.matter, five_days_ago))
    number = meetings.create_meeting(
        procedure="appraisal",
        title="停车评议",
        place=story.place,
        convenor=story.committee,
        now=five_days_ago,
        **as_keeper,
    ).thread.number
    meetings.add_agenda_item(
        number=number, title="车位线", about=story.matter, purpose="evaluate", now=five_days_ago, **as_keeper
    )
    meetings.call_meeting(number=number, starts_at=start, room="二楼", now=five_days_ago, **as_keeper)
    meetings.record_notice_posted(
        number=number, posted_at=five_days_ago, where="公开栏", now=five_days_ago, **as_keeper
    )
    keeper = signed_in("gh-colleague", "secretary", Place.objects.get(path="BG/GH/"))
    room_url = f"/desk/meetings/{number}/room/"

    for action, form_values in (("come", {"who": "王桂芳"}), ("open", {})):
        response = keeper.post(f"{room_url}{action}/", form_values)
        assert response.status_code == 302
    assert "划车位线" in keeper.get(room_url).content.decode()

    duty = Duty.objects.get(number=story.matter)
    # After signing in, `who` is a seat's number, and 王桂芳 has the first. The checkbox `solved` is left unticked.
    form_values = {"item": 1, "duty": duty.uuid, "who": "1", "heard": "1"}
    response = keeper.post(f"{room_url}appraise/", form_values)
    assert response.status_code == 422
    assert "满意度请选择 1 至 5" in response.content.decode()

    response = keeper.post(f"{room_url}appraise/", {**form_values, "satisfied": 2})
    assert response.status_code == 302
    appraisal = Appraisal.objects.get()
    assert (appraisal.heard, appraisal.solved, appraisal.satisfied) == (True, False, 2)
    assert "认为未解决，满意度 2 分" in keeper.get(room_url).content.decode()
