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
    """Send a form, send it again, and let a stranger send it with the same token; only the first may write."""
    matter = action(by=by, key=key)
    entry_count = Entry.objects.count()

    replayed_matter = action(by=by, key=key)
    assert replayed_matter == matter

    with pytest.raises(Http404):
        action(by=Viewer(), key=key)
    assert Entry.objects.count() == entry_count


def test_only_who_may_act_gets_the_answer_to_a_replay(world: World) -> None:
    slip = intake.record_voice(by=world.worker, now=NOON, words="灯不亮", channel="counter", place=world.door)
    number = slip.voice.thread.number
    arguments = {"number": number, "now": NOON}
    speaker = Viewer(slips=frozenset([number]))
    wording = {"title": "楼道灯", "description": "坏了", "category": "shared", "klass": "ordinary"}
    open_matter = partial(matters.open_matter, ask=world.property, **wording, **arguments)
    send_three_times(open_matter, by=world.worker, key="open")

    unit_actions.accept_matter(by=world.unit, **arguments)
    due = to_local_date(NOON) + timedelta(days=2)
    promise = partial(unit_actions.make_commitment, what="换灯", due=due, **arguments)
    send_three_times(promise, by=world.unit, key="promise")

    delivery = {"text": "换了", "photos": [unit_actions.Photo(build_jpeg())]}
    commitment = Matter.objects.get().commitments.get()
    unit_actions.deliver_commitment(commitment=commitment.uuid, by=world.unit, **delivery, **arguments)

    judge = partial(
        evaluations.record_evaluation, voice=number, heard=True, solved=True, satisfied=5, how="slip", now=NOON
    )
    send_three_times(judge, by=speaker, key="judge")

    reopen = partial(evaluations.reopen_closed_matter, voice=number, text="又不亮了", now=NOON)
    send_three_times(reopen, by=speaker, key="again")
