"""A worker who accepts or promises for a unit says who of it said so, and when."""

from __future__ import annotations

import json
from datetime import timedelta

import pytest
from django.utils import timezone

from mulin.apps.voice.actions import matters, unit_actions
from mulin.apps.voice.models import Matter
from mulin.apps.voice.rules.relayed_answers import RelayedAnswer
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.apps.voice.test_matter_workflow import is_register_intact, record_sample_voice
from tests.browsers import signed_in
from tests.world import World, later

pytestmark = pytest.mark.django_db


def create_assigned_matter(world: World) -> str:
    """A matter that waits for the unit's yes."""
    number = record_sample_voice(world).voice.thread.number
    wording = {"title": "楼道灯", "description": "不亮", "category": "shared", "klass": "ordinary"}
    matters.open_matter(number=number, ask=world.property, by=world.worker, now=later(hours=1), **wording)
    return number


def test_who_gave_a_relayed_answer_is_asked_recorded_and_shown(world: World) -> None:
    number = create_assigned_matter(world)
    worker = signed_in("gh-worker", "worker", world.gh)
    unit = signed_in("unit-gh-property", None, world.gh)
    page = worker.get(f"/desk/matter/{number}/?do=accept").content.decode()

    assert 'name="told_by"' in page
    assert 'name="told_by"' not in unit.get(f"/unit/matter/{number}/?do=accept").content.decode()

    told_at = timezone.localtime().strftime("%Y-%m-%dT%H:%M")
    accept_url = f"/desk/matter/{number}/accept/"
    response = worker.post(accept_url, {"told_by": "", "told_at": told_at})
    assert response.status_code == 422
    assert Matter.objects.get().phase == "asked"

    manager = Login.objects.get(username="unit-gh-property")
    response = worker.post(accept_url, {"told_by": f"login:{manager.uuid}", "told_at": told_at})
    assert response.status_code == 302

    day = (to_local_date(timezone.now()) + timedelta(days=2)).isoformat()
    fields = {"text": "换灯", "due": day, "told_by": "duty", "told_at": told_at, "key": "k"}
    response = worker.post(f"/desk/matter/{number}/promise/", fields)
    assert response.status_code == 302

    entries = Entry.objects.filter(verb__in=["accepted", "promised"])
    payloads = {entry.verb: json.loads(entry.payload) for entry in entries}
    assert payloads["accepted"]["relayed"]["by"] == f"login:{manager.uuid}"
    assert payloads["promised"]["relayed"]["by"] == "duty"

    for response in (unit.get(f"/unit/matter/{number}/"), worker.get(f"/t/{number}/")):
        text = response.content.decode()
        assert f"{manager.display_name}于 " in text
        assert "值班人员于 " in text
        assert "代录）" in text
    assert is_register_intact()


def test_relayed_time_cannot_be_in_the_future_and_is_ignored_for_the_unit_itself(world: World) -> None:
    number = create_assigned_matter(world)
    with pytest.raises(Refusal, match="不能晚于当前时间"):
        unit_actions.accept_matter(
            number=number, by=world.worker, now=later(hours=2), relayed=RelayedAnswer("duty", later(hours=30))
        )

    unit_actions.accept_matter(
        number=number, by=world.unit, now=later(hours=2), relayed=RelayedAnswer("duty", later(hours=1))
    )

    assert "relayed" not in json.loads(Entry.objects.get(verb="accepted").payload)
