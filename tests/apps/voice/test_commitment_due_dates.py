"""Each promise has its own due day; postponing it needs the community's approval, and everybody sees both days.

A unit answers a matter with promises, or with a plan's next milestone. By itself it may name a day at most 60 days
after it first named one, which is day 60 in these tests. A later day waits for approval, and day 60 applies meanwhile.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from uuid import UUID

import pytest
from django.test import Client

from mulin.apps.voice.actions import deadlines, intake, linking, matter_merging, matters, unit_actions
from mulin.apps.voice.actions.unit_actions import Photo
from mulin.apps.voice.desk.matter_columns import build_matter_list_columns
from mulin.apps.voice.models import Commitment, Matter
from mulin.apps.voice.queries.matters import build_state_condition
from mulin.apps.voice.queries.unit import count_unit_matters, list_unit_matters
from mulin.apps.voice.rules.matter import compute_matter_state_from_entries
from mulin.core.dates import to_deadline_day
from mulin.core.events import ResolutionInForce, publish_event
from mulin.core.records import checks
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.world import NOON, World, build_jpeg, later

pytestmark = pytest.mark.django_db
FENCE = "先把断凳围起来"
BED = "重砌花坛"
PHOTO = Photo(build_jpeg())


def get_day(days: int) -> date:
    """The day that lies `days` after 2 March 2026, when the matter opens."""
    return date(2026, 3, 2) + timedelta(days=days)


@pytest.fixture
def number(world: World) -> str:
    return open_matter_at(world, NOON)


def open_matter_at(world: World, now: datetime) -> str:
    receipt = intake.record_voice(
        by=world.worker, now=now, words="花坛塌了，长凳也断了", channel="counter", place=world.door
    )
    matter_number = receipt.voice.thread.number
    matters.open_matter(
        number=matter_number,
        title="花坛和长凳",
        description="塌了",
        category="shared",
        klass="ordinary",
        ask=world.property,
        by=world.worker,
        now=now,
    )
    return matter_number


@pytest.fixture
def two_promises(world: World, number: str) -> str:
    """The number of a matter with two promises: a fence by tomorrow, a new flower bed in forty days."""
    make_promise(world, number, FENCE, due_day=1)
    make_promise(world, number, BED, due_day=40)
    return number


def make_promise(world: World, number: str, what: str, *, due_day: int, at: datetime = NOON) -> Matter:
    """Promise something for `get_day(due_day)`."""
    return unit_actions.make_commitment(number=number, what=what, due=get_day(due_day), by=world.unit, now=at)


def propose_day(world: World, number: str, *, due_day: int, at: datetime = NOON, what: str = "") -> Matter:
    """Ask for another day for the promise `what`. Without `what`, the action takes the promise that is due last."""
    commitment_uuid = Commitment.objects.get(what=what).uuid if what else None
    return unit_actions.propose_commitment_date(
        number=number, due=get_day(due_day), text="砖没有到", by=world.unit, now=at, commitment=commitment_uuid
    )


def decide_extension(
    world: World, number: str, at: datetime = NOON, *, agreed: bool = True, commitment_uuid: UUID | None = None
) -> Matter:
    return matters.decide_extension_request(
        number=number, agreed=agreed, by=world.worker, now=at, commitment=commitment_uuid
    )


def give_duty_to_water_unit(world: World, number: str, *, due_day: int) -> UUID:
    """Let a resolution bind a second unit to the matter, and return the uuid of its commitment."""
    duty = "7b0e51f6-37a5-4d3c-8e0d-2f5a4c8b7a10"
    publish_event(
        ResolutionInForce(
            number="R",
            duty=duty,
            matter=number,
            unit=str(world.water.uuid),
            what="接水管",
            due=get_day(due_day),
            by=world.clerk.ref,
            at=NOON,
        )
    )
    return UUID(duty)


def read_due_days() -> dict[str, date]:
    return dict(Commitment.objects.values_list("what", "due_on"))


def is_late(number: str, now: datetime) -> bool:
    return Matter.objects.filter(build_state_condition("late", now), thread__number=number).exists()


def test_a_later_day_for_one_promise_moves_no_other(world: World, two_promises: str) -> None:
    propose_day(world, two_promises, due_day=55)  # for BED, which is due last
    decide_extension(world, two_promises)

    assert read_due_days() == {FENCE: get_day(1), BED: get_day(55)}
    assert not list(checks.run_integrity_checks())


def test_nearest_open_promise_sets_the_deadline(world: World, two_promises: str) -> None:
    assert to_deadline_day(Matter.objects.get().due_at) == get_day(1)
    assert is_late(two_promises, later(days=2))

    escalated_count = deadlines.escalate_overdue_matters(now=later(days=3))
    assert escalated_count == 1

    fence = Commitment.objects.get(what=FENCE).uuid
    unit_actions.deliver_commitment(
        number=two_promises, commitment=fence, text="围好了", photos=[PHOTO], by=world.unit, now=later(days=3)
    )
    assert not is_late(two_promises, later(days=3))
    assert to_deadline_day(Matter.objects.get().due_at) == get_day(40)
    assert not list(checks.run_integrity_checks())


def test_an_earlier_day_counts_at_once_and_a_later_one_when_the_community_agreed(
    world: World, two_promises: str
) -> None:
    propose_day(world, two_promises, due_day=20)

    assert read_due_days()[BED] == get_day(20)

    propose_day(world, two_promises, due_day=45)
    assert read_due_days()[BED] == get_day(20)

    with pytest.raises(Refusal, match="不能审核自己的延期申请"):
        matters.decide_extension_request(
            number=two_promises, agreed=True, by=replace(world.unit, grants=world.worker.grants), now=NOON
        )

    decide_extension(world, two_promises, agreed=False)
    assert read_due_days()[BED] == get_day(20)
    assert Matter.objects.get().proposal is None


def test_repeating_a_promise_asks_for_a_new_due_day(world: World, number: str) -> None:
    make_promise(world, number, "换灯", due_day=3)
    make_promise(world, number, " 换 灯", due_day=40, at=later(days=5))

    assert read_due_days() == {"换灯": get_day(3)}
    assert is_late(number, later(days=5))

    decide_extension(world, number, later(days=6))
    assert read_due_days() == {"换灯": get_day(40)}
    assert not is_late(number, later(days=6))


def test_further_ahead_than_the_class_allows_counts_only_when_agreed(world: World, number: str) -> None:
    make_promise(world, number, BED, due_day=100)
    commitment = Commitment.objects.get()

    assert (commitment.due_on, commitment.wanted_on) == (get_day(60), get_day(100))  # the class allows 60 days
    assert is_late(number, later(days=61))

    decide_extension(world, number, later(days=62))
    assert to_deadline_day(Matter.objects.get().due_at) == get_day(100)
    assert not list(checks.run_integrity_checks())


def test_a_milestone_that_was_missed_is_late_until_the_next_is_agreed_to(world: World, number: str) -> None:
    """A unit that has missed a milestone is held to the missed day, so any new day needs the community's approval."""

    def set_milestone(text: str, due_day: int, at: datetime) -> None:
        unit_actions.set_next_milestone(number=number, text=text, due=get_day(due_day), by=world.unit, now=at)

    # The second milestone is set before the first is due, so it counts at once.
    set_milestone("定方案", due_day=10, at=NOON)
    set_milestone("招标", due_day=20, at=later(days=9))
    assert not is_late(number, later(days=12))

    # On day 25 the milestone of day 20 has been missed.
    set_milestone("再招一次", due_day=50, at=later(days=25))
    assert is_late(number, later(days=25))

    decide_extension(world, number, later(days=26))
    assert not is_late(number, later(days=26))

    # On day 55 the milestone of day 50 has been missed too. A promise waits for approval just as a milestone does.
    make_promise(world, number, BED, due_day=90, at=later(days=55))
    assert is_late(number, later(days=55))

    decide_extension(world, number, later(days=56))
    assert read_due_days() == {BED: get_day(90)}
    assert not list(checks.run_integrity_checks())


def test_a_milestone_in_three_years_does_not_stop_the_clock(world: World, number: str) -> None:
    unit_actions.set_next_milestone(number=number, text="等规划", due=get_day(900), by=world.unit, now=NOON)
    assert is_late(number, later(days=61))

    decide_extension(world, number, later(days=61))
    assert to_deadline_day(Matter.objects.get().due_at) == get_day(900)
    assert not list(checks.run_integrity_checks())


def test_a_pause_moves_every_open_promise_and_its_early_end_moves_them_back(world: World, two_promises: str) -> None:
    deadlines.pause_matter_clock(
        number=two_promises, reason="season", until=get_day(9), text="", by=world.worker, now=NOON
    )

    assert read_due_days() == {FENCE: get_day(11), BED: get_day(50)}  # ten days later: the pause includes day 9

    fence = Commitment.objects.get(what=FENCE).uuid
    unit_actions.deliver_commitment(
        number=two_promises, commitment=fence, text="围好了", photos=[PHOTO], by=world.unit, now=later(days=1)
    )
    deadlines.resume_matter_clock(number=two_promises, by=world.worker, now=later(days=5))
    assert read_due_days()[BED] == get_day(45)
    assert to_deadline_day(Matter.objects.get().due_at) == get_day(45)
    assert not list(checks.run_integrity_checks())


def test_another_units_promise_is_not_moved(world: World, two_promises: str) -> None:
    duty_uuid = give_duty_to_water_unit(world, two_promises, due_day=70)
    with pytest.raises(Refusal, match="该承诺由自来水营业所作出"):
        unit_actions.propose_commitment_date(
            number=two_promises, due=get_day(80), text="忙", by=world.unit, now=NOON, commitment=duty_uuid
        )

    unit_actions.propose_commitment_date(
        number=two_promises, due=get_day(80), text="缺管子", by=world.water_unit, now=NOON
    )
    decide_extension(world, two_promises, commitment_uuid=duty_uuid)

    assert read_due_days() == {FENCE: get_day(1), BED: get_day(40), "接水管": get_day(80)}


def test_a_unit_is_late_by_what_it_promised_itself(world: World, two_promises: str) -> None:
    give_duty_to_water_unit(world, two_promises, due_day=50)
    now = later(days=3)
    holder_units = (world.property.pk,)
    other_units = (world.water.pk,)

    assert count_unit_matters(holder_units, now=now)["late"] == 1
    assert count_unit_matters(other_units, now=now)["late"] == 0

    *_other_columns, due_column = build_matter_list_columns(now)
    holder_cell = due_column.build_cell(list_unit_matters(holder_units).get())
    other_cell = due_column.build_cell(list_unit_matters(other_units).get())
    assert holder_cell.value == get_day(1)
    assert other_cell.value == get_day(50)
    assert count_unit_matters(other_units, now=later(days=51))["late"] == 1


@pytest.mark.parametrize(
    ("day", "message"), [(date(2026, 3, 1), "3月1日已过"), (date(2099, 1, 1), "2099年1月1日超出范围")]
)
def test_yesterday_and_2099_are_refused_with_what_to_write(world: World, number: str, day: date, message: str) -> None:
    with pytest.raises(Refusal, match=message):
        unit_actions.make_commitment(number=number, what="换灯", due=day, by=world.unit, now=NOON)
    assert not Commitment.objects.exists()


def test_everybody_reads_both_days_with_their_years(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    start = datetime(2026, 12, 10, 4, tzinfo=UTC)
    number = open_matter_at(world, start)
    monkeypatch.setattr("django.utils.timezone.now", lambda: start + timedelta(days=5))
    unit_actions.make_commitment(number=number, what="换灯", due=date(2026, 12, 12), by=world.unit, now=start)
    unit_actions.propose_commitment_date(
        number=number, due=date(2027, 1, 20), text="没货", by=world.unit, now=start + timedelta(days=4)
    )

    both_days = "原定 12月12日，现为 2027年1月20日"
    worker = signed_in("gh-worker", "worker", world.gh)
    unit = signed_in("unit-gh-property", None, world.gh)
    anybody = Client()
    speaker = Client()

    slip = intake.record_voice(by=world.worker, now=start, words="灯还是不亮", channel="counter", place=world.door)
    speaker_number = slip.voice.thread.number
    linking.link_voice_to_matter(voice=speaker_number, matter=number, by=world.worker, now=start)
    response = speaker.post("/slip/", {"number": speaker_number, "secret": slip.secret})
    assert response.status_code == 302

    pages = [
        (anybody, f"/t/{number}/"),
        (anybody, f"/t/{number}/large/"),
        (unit, f"/unit/matter/{number}/"),
        (worker, f"/desk/matter/{number}/"),
        (speaker, f"/slip/{speaker_number}/"),
    ]

    def read(client: Client, path: str) -> str:
        response = client.get(path)
        assert response.status_code == 200, path
        return response.content.decode()

    def check_days(for_staff: str) -> None:
        for client, path in pages:
            expected_text = for_staff if client in {unit, worker} else both_days
            assert expected_text in read(client, path), path

    # The later day has been asked for.
    check_days(for_staff="12月12日前；申请延期到 2027年1月20日")
    assert "晚了3天" in read(anybody, f"/t/{number}/")

    api_promise = anybody.get(f"/api/v1/matters/{number}").json()["promises"][0]
    assert (api_promise["due_on"], api_promise["asked_due_on"]) == ("2026-12-12", "2027-01-20")

    # The community agrees to it.
    matters.decide_extension_request(number=number, agreed=True, by=world.worker, now=start + timedelta(days=5))
    check_days(for_staff="2027年1月20日前；原定 12月12日")
    above_history, _heading, _history = read(anybody, f"/t/{number}/").partition("办理进度")
    assert "逾期" not in above_history

    api_promise = anybody.get(f"/api/v1/matters/{number}").json()["promises"][0]
    assert api_promise["first_due_on"] == "2026-12-12"
    assert api_promise["due_on"] == "2027-01-20"
    assert api_promise["asked_due_on"] is None


def test_a_promise_of_an_earlier_version_is_late_from_its_own_day(
    world: World, number: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Earlier releases took a matter's deadline from its farthest promise; now the nearest open one sets it.

    Entries that follow the present rule carry `NEAREST_DEADLINE_MARKER`. Emptying it writes them as they once were.
    """
    with monkeypatch.context() as earlier:
        earlier.setattr("mulin.apps.voice.actions.commitments.NEAREST_DEADLINE_MARKER", {})
        make_promise(world, number, FENCE, due_day=1)
        make_promise(world, number, BED, due_day=40)
    assert to_deadline_day(Matter.objects.get().due_at) == get_day(40)

    # On day 1 the fence can still be delivered in time, so nothing changes.
    deadlines.escalate_overdue_matters(now=later(days=1))
    assert not is_late(number, later(days=1))

    # Once a promise is missed, this job applies the present rule to the matter, which is then overdue.
    escalated_count = deadlines.escalate_overdue_matters(now=later(days=4))
    assert escalated_count == 1
    assert to_deadline_day(Matter.objects.get().due_at) == get_day(1)
    assert not list(checks.run_integrity_checks())


def test_entries_of_earlier_versions_mean_what_they_meant() -> None:
    def build_entry(verb: str, **payload: object) -> EntryData:
        return EntryData(verb, "login:x", "", NOON, payload)

    opened_entry = build_entry(
        "opened", title="灯", holder="u", level=0, due=NOON.isoformat(), clock_start=NOON.isoformat(), voices=["V"],
        category="shared", **{"class": "ordinary"},
    )  # fmt: skip
    first_promise = build_entry("promised", id="1", owner="u", what="围", due="2026-03-03")
    second_promise = build_entry("promised", id="2", owner="u", what="砌", due="2026-04-11")
    proposal = build_entry("date_proposed", due="2026-05-01", text="")
    approval = build_entry("date_agreed", text="")

    # None of these entries has `clock="nearest"`, so the old rule applies: the farthest promise sets the deadline.
    state_before = compute_matter_state_from_entries([opened_entry, first_promise, second_promise])
    assert state_before is not None
    assert to_deadline_day(state_before.due) == date(2026, 4, 11)

    # An old approval names no promise. It moves them all, and does not remember their original days.
    state_after = compute_matter_state_from_entries([opened_entry, first_promise, second_promise, proposal, approval])
    assert state_after is not None
    assert {promise.due for promise in state_after.commitments} == {date(2026, 5, 1)}
    assert {promise.original_due for promise in state_after.commitments} == {None}

    # A present-day approval moves only the promise with its `id`, and lets the nearest promise set the deadline.
    current_state = compute_matter_state_from_entries(
        [
            opened_entry,
            first_promise,
            second_promise,
            proposal,
            build_entry("date_agreed", text="", id="2", clock="nearest"),
        ]
    )
    assert current_state is not None
    assert [promise.due for promise in current_state.commitments] == [date(2026, 3, 3), date(2026, 5, 1)]
    assert to_deadline_day(current_state.due) == date(2026, 3, 3)


def test_successive_milestones_cannot_postpone_the_result_for_ever(world: World, number: str) -> None:
    """The limit of 60 days counts from day 0, when the first milestone is set, and not from each new one."""
    unit_actions.set_next_milestone(number=number, text="定方案", due=get_day(50), by=world.unit, now=NOON)
    matter = unit_actions.set_next_milestone(
        number=number, text="招标", due=get_day(99), by=world.unit, now=later(days=49)
    )

    assert (to_deadline_day(matter.due_at), matter.proposal) == (get_day(60), get_day(99))

    make_promise(world, number, FENCE, due_day=59, at=later(days=55))
    make_promise(world, number, BED, due_day=110, at=later(days=58))
    assert Commitment.objects.values_list("due_on", "wanted_on").get(what=BED) == (get_day(60), get_day(110))
    assert not list(checks.run_integrity_checks())


def test_same_promise_in_other_punctuation_counts_as_a_postponement(world: World, number: str) -> None:
    unit_actions.set_next_milestone(number=number, text="定方案", due=get_day(10), by=world.unit, now=NOON)
    matter = unit_actions.set_next_milestone(
        number=number, text="定方案。", due=get_day(20), by=world.unit, now=later(days=9)
    )

    assert (to_deadline_day(matter.due_at), matter.proposal) == (get_day(10), get_day(20))

    make_promise(world, number, BED, due_day=12, at=later(days=9))
    make_promise(world, number, f"{BED}！", due_day=30, at=later(days=11))
    assert Commitment.objects.values_list("due_on", "wanted_on").get() == (get_day(12), get_day(30))


def test_a_worker_who_is_of_the_unit_does_not_stop_its_clock(world: World, two_promises: str) -> None:
    worker_of_unit = replace(world.worker, groups=world.unit.groups)
    with pytest.raises(Refusal, match="不能自行挂起"):
        deadlines.pause_matter_clock(
            number=two_promises, reason="season", until=get_day(9), text="", by=worker_of_unit, now=NOON
        )


def test_a_merge_neither_hides_a_missed_day_nor_puts_one_off(world: World, two_promises: str) -> None:
    """After a merge only the target's deadline counts, so a refusal asks for it to be made the other way round."""

    def merge(source: str, target: str) -> Matter:
        return matter_merging.merge_matters(
            number=source, into=target, by=world.worker, now=later(days=5), reason="同一件"
        )

    fresh_number = open_matter_at(world, later(days=4))
    promised_number = open_matter_at(world, later(days=4))
    make_promise(world, promised_number, "换长凳", due_day=20, at=later(days=4))
    sooner_number = open_matter_at(world, later(days=4))
    make_promise(world, sooner_number, "换长凳", due_day=9, at=later(days=4))

    # The fence, promised for day 1, has been missed. The fresh matter is not late, and would hide that.
    with pytest.raises(Refusal, match="请改为将"):
        merge(source=two_promises, target=fresh_number)

    # The promise for day 9 would be put off to day 20.
    with pytest.raises(Refusal, match="请改为将"):
        merge(source=sooner_number, target=promised_number)

    merge(source=fresh_number, target=two_promises)
    assert is_late(two_promises, later(days=5))
