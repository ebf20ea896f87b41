"""A speaker's appraisal of a delivered promise at a meeting counts as an evaluation of the matter, under the same
rules.

`later` counts from noon on 2 March 2026. In `create_matter`, `world.worker` records the voice and assigns the matter
to `world.property`. `deliver_matter` delivers it on 7 March, so the default appraisal, on 8 March, is in time.

In the event, `person` is the appraiser's resident record, or "" if they have none, and `logins` are the appraiser's
own logins. `by` is the member of staff who enters the appraisal, and `groups` are that member's units.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta
from zoneinfo import ZoneInfo

import pytest

from mulin.apps.voice.actions import intake, linking, matter_merging, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Commitment, Evaluation, Matter
from mulin.core.events import CommitmentAppraised, publish_event
from mulin.core.groups.actions import add_group_member
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from tests.apps.reports.briefs import create_matter, deliver_matter
from tests.world import World, build_jpeg, later

pytestmark = pytest.mark.django_db
WINDOW_ENDS = datetime(2026, 3, 15, tzinfo=ZoneInfo("Asia/Shanghai"))  # delivered on 7 March; seven whole days follow


def publish_appraisal(world: World, number: str, **changes: object) -> None:
    """Wang says that it is solved, and the office writes it down."""
    event = CommitmentAppraised(
        meeting="GH-2026-000900-1",
        number=number,
        person=str(world.wang.uuid),
        heard=False,
        solved=True,
        satisfied=4,
        by=world.clerk.ref,
        groups=(),
        at=later(days=6),
    )
    publish_event(replace(event, **changes))


def link_voice(world: World, number: str, speaker: Speaker) -> None:
    receipt = intake.record_voice(
        by=world.worker, now=later(), words="灯还是不亮", channel="counter", place=world.door, speaker=speaker
    )
    linking.link_voice_to_matter(voice=receipt.voice.thread.number, matter=number, by=world.worker, now=later(hours=2))


@pytest.fixture
def number(world: World) -> str:
    """A matter of Wang's that is not delivered yet."""
    return create_matter(world, "楼道灯坏了", Speaker(person=world.wang))


@pytest.mark.parametrize(("solved", "outcome"), [(True, "solved"), (False, "")])
def test_speakers_appraisal_becomes_an_evaluation(world: World, number: str, *, solved: bool, outcome: str) -> None:
    deliver_matter(world, number)
    publish_appraisal(world, number, solved=solved)

    evaluation = Evaluation.objects.get()
    assert (evaluation.heard, evaluation.solved, evaluation.satisfied) == (False, solved, 4)
    assert (evaluation.how, evaluation.by) == ("meeting", world.clerk.ref)
    assert Matter.objects.get().outcome == outcome
    assert not list(checks.run_integrity_checks())


def test_ineligible_appraisal_is_ignored(world: World, number: str) -> None:
    deliver_matter(world, number)
    cases = {
        "no matter": {"number": "GH-2026-000901-2"},
        "not on the register": {"person": ""},
        "did not speak of it": {"person": str(world.li.uuid)},
        "entered by the worker who recorded the voice": {"by": world.worker.ref},
        "entered by the unit's staff": {"groups": (str(world.property.uuid),)},
        "after the last day": {"at": WINDOW_ENDS},
    }
    for name, changes in cases.items():
        appraised_number = changes.pop("number", number)
        publish_appraisal(world, appraised_number, **changes)
        assert not Evaluation.objects.exists(), name

    publish_appraisal(world, number, at=WINDOW_ENDS - timedelta(seconds=1))

    assert Evaluation.objects.count() == 1


def test_nothing_is_judged_before_delivery(world: World, number: str) -> None:
    publish_appraisal(world, number, at=later(hours=2))
    assert not Evaluation.objects.exists()


def test_speaker_with_two_voices_who_appraises_twice_counts_once(world: World, number: str) -> None:
    link_voice(world, number, Speaker(person=world.wang))
    link_voice(world, number, Speaker(person=world.li))
    deliver_matter(world, number)
    publish_appraisal(world, number)
    publish_appraisal(world, number, solved=False)

    assert list(Evaluation.objects.values_list("voice__thread__number", "solved")) == [(number, True)]


def test_a_merged_matter_is_judged_where_it_goes_on(world: World, number: str) -> None:
    target_number = create_matter(world, "三楼没有灯", Speaker(person=world.li))
    matter_merging.merge_matters(
        number=number, into=target_number, by=world.worker, now=later(hours=2), reason="同一盏"
    )
    deliver_matter(world, target_number)
    publish_appraisal(world, number)

    assert Evaluation.objects.get().matter.thread.number == target_number


def test_author_of_the_units_answer_can_neither_record_nor_give_an_appraisal(world: World, number: str) -> None:
    writer = world.colleague
    unit_actions.make_commitment(
        number=number, what="换灯", due=later(days=3).date(), by=world.unit, now=later(hours=3)
    )
    unit_actions.deliver_commitment(
        number=number, commitment=Commitment.objects.get().uuid, text="换了", photos=[unit_actions.Photo(build_jpeg())],
        by=writer, now=later(days=5),
    )  # fmt: skip

    # The appraiser is no resident, so this would be no evaluation anyway. It is refused all the same, both when the
    # writer enters it and when the writer is the appraiser.
    with pytest.raises(Refusal, match="请由其他同事登记评议"):
        publish_appraisal(world, number, by=writer.ref, person="")

    with pytest.raises(Refusal, match="不能参加评议"):
        publish_appraisal(world, number, logins=(writer.ref,), person="")


def test_staff_of_the_unit_do_not_judge(world: World, number: str) -> None:
    add_group_member(group=world.property, person=world.li, by=world.clerk, now=later())
    deliver_matter(world, number)
    with pytest.raises(Refusal, match="不能参加评议"):
        publish_appraisal(world, number, person=str(world.li.uuid))
