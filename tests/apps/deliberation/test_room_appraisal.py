"""At the appraisal those concerned say in the room what came of what was promised."""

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


def test_whoever_spoke_judges_what_was_done(story: Story) -> None:
    now = timezone.now()
    how = {"by": story.keeper}
    then = now - timedelta(days=5)
    start = now - timedelta(hours=1)
    publish_event(MatterDelivered(story.matter, then))
    number = meetings.create_meeting(
        procedure="appraisal", title="停车评议", place=story.place, convenor=story.committee, now=then, **how
    ).thread.number
    meetings.add_agenda_item(number=number, title="车位线", about=story.matter, purpose="evaluate", now=then, **how)
    meetings.call_meeting(number=number, starts_at=start, room="二楼", now=then, **how)
    meetings.record_notice_posted(number=number, posted_at=then, where="公开栏", now=then, **how)
    keeper = signed_in("gh-colleague", "secretary", Place.objects.get(path="BG/GH/"))
    room = f"/desk/meetings/{number}/room/"
    for what, sent in (("come", {"who": "王桂芳"}), ("open", {})):
        assert keeper.post(f"{room}{what}/", sent).status_code == 302
    assert "划车位线" in keeper.get(room).content.decode()
    duty = Duty.objects.get(number=story.matter).uuid
    sent = {"item": 1, "duty": duty, "who": "1", "heard": "1"}
    refused = keeper.post(f"{room}appraise/", sent)
    assert (refused.status_code, "满意度请选择 1 至 5" in refused.content.decode()) == (422, True)
    assert keeper.post(f"{room}appraise/", {**sent, "satisfied": 2}).status_code == 302
    assert [(one.heard, one.solved, one.satisfied) for one in Appraisal.objects.all()] == [(True, False, 2)]
    assert "认为未解决，满意度 2 分" in keeper.get(room).content.decode()
