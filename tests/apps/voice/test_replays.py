"""A form about a matter that is sent again changes nothing, and its token is of no use to a stranger."""

from __future__ import annotations

from collections.abc import Callable
from datetime import timedelta
from functools import partial

import pytest
from django.http import Http404

from mulin.apps.voice.actions import evaluations, intake, matters, unit_actions
from mulin.apps.voice.models import Matter
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records.models import Entry
from tests.world import NOON, World, build_jpeg


def send_three_times(action: Callable[..., Matter], by: Viewer, key: str) -> None:
    matter = action(by=by, key=key)
    entry_count = Entry.objects.count()

    assert action(by=by, key=key) == matter

    with pytest.raises(Http404):
        action(by=Viewer(), key=key)
    assert Entry.objects.count() == entry_count


def test_only_who_may_act_gets_the_answer_to_a_replay(world: World) -> None:
    slip = intake.record_voice(by=world.worker, now=NOON, words="灯不亮", channel="counter", place=world.door)
    number = slip.voice.thread.number
    arguments = {"number": number, "now": NOON}
    speaker = Viewer(slips=frozenset([number]))
    wording = {"title": "楼道灯", "description": "坏了", "category": "shared", "klass": "ordinary"}
    send_three_times(partial(matters.open_matter, ask=world.property, **wording, **arguments), world.worker, "open")

    unit_actions.accept_matter(by=world.unit, **arguments)
    due = to_local_date(NOON) + timedelta(days=2)
    send_three_times(partial(unit_actions.make_commitment, what="换灯", due=due, **arguments), world.unit, "promise")

    delivery = {"text": "换了", "photos": [unit_actions.Photo(build_jpeg())]}
    unit_actions.deliver_commitment(
        commitment=Matter.objects.get().commitments.get().uuid, by=world.unit, **delivery, **arguments
    )

    judge = partial(
        evaluations.record_evaluation, voice=number, heard=True, solved=True, satisfied=5, how="slip", now=NOON
    )
    send_three_times(judge, speaker, "judge")
    send_three_times(
        partial(evaluations.reopen_closed_matter, voice=number, text="又不亮了", now=NOON), speaker, "again"
    )
