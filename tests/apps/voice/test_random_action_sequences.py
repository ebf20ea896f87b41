"""Random life of a street, checked after every stretch by an auditor that shares no code with the rules.

2,000 steps here; fifty such lives with `make soak`. The auditor reads only the register's entries and the tables.
"""

from __future__ import annotations

import hashlib
import json
import os
import random
from collections import Counter, defaultdict
from contextlib import suppress
from datetime import timedelta
from typing import Any

import pytest
from django.db.models import QuerySet
from django.http import Http404

from mulin.apps.voice.actions import (
    deadlines,
    evaluations,
    intake,
    linking,
    matter_merging,
    matters,
    speaker_corrections,
    speakers,
    unit_actions,
    verdicts,
    withdrawals,
)
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.actions.unit_actions import Photo
from mulin.apps.voice.models import Commitment, Evaluation, Matter, Voice, VoiceLink
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.meetings.models import Meeting
from mulin.core.people.actions import merging, moves
from mulin.core.people.models import Person
from mulin.core.records import checks
from mulin.core.records.models import Chain, Entry
from mulin.core.refusals import Refusal
from tests.apps.voice.deadline_auditor import Days
from tests.apps.voice.verdict_auditor import People
from tests.world import NOON, World, build_jpeg, build_world

STEPS = int(os.environ.get("MULIN_STEPS", "2000"))
UNKNOWN_NUMBER = "GH-0"
PHOTO = Photo(build_jpeg())
STRANGERS = (  # two of them share a telephone; one is registered but brings no card
    Speaker(),
    Speaker(name="周婶", phone="13800005566"),
    Speaker(name="周叔", phone="13800005566"),
    Speaker(name="李志强", phone="00000001001"),
)


class Street:
    """Everybody doing something at random; illegal moves are tried as often as legal ones."""

    def __init__(self, world: World, seed: int) -> None:
        self.world = world
        self.dice = random.Random(seed)
        self.now = NOON
        self.tried: Counter[str] = Counter()
        self.done: Counter[str] = Counter()

    def choose_matter_number(self) -> str:
        latest_numbers = Matter.objects.order_by("-pk").values_list("thread__number", flat=True)[:12]
        return self.dice.choice([*latest_numbers, UNKNOWN_NUMBER])

    def choose_voice_number(self) -> str:
        latest_numbers = Voice.objects.order_by("-pk").values_list("thread__number", flat=True)[:15]
        return self.dice.choice([*latest_numbers, UNKNOWN_NUMBER])

    def choose_viewer(self) -> Viewer:
        world = self.world
        return self.dice.choice(
            [world.worker, world.colleague, world.unit, world.water_unit, world.clerk, world.callback, world.stranger]
        )

    def try_random_action(self) -> bool:
        """Try one random `do_` method, and return whether it ran to its end without a refusal."""
        self.now += timedelta(minutes=self.dice.choice([1, 7, 60, 60 * 24]))
        action_names = [name for name in dir(self) if name.startswith("do_")]
        name = self.dice.choice(action_names)
        self.tried[name] += 1
        try:
            getattr(self, name)()
        except Refusal, Http404:
            return False

        self.done[name] += 1
        return True

    def do_hear(self) -> None:
        speaker = self.dice.choice(
            [Speaker(person=self.choose_person()), Speaker(person=self.choose_person()), *STRANGERS]
        )
        intake.record_voice(
            by=self.dice.choice([self.world.worker, self.world.colleague, Viewer()]),
            now=self.now,
            words=f"话 {self.dice.random()}",
            channel="counter",
            place=self.world.door,
            speaker=speaker,
            key=self.dice.choice(["", f"k{self.dice.randrange(30)}"]),
        )

    def do_too(self) -> None:
        """我也是, on a phone that nobody knows or with a card."""
        person = self.dice.choice([None, None, self.choose_person()])
        if person:
            by = Viewer(ref="login:card", person=str(person.uuid))
            speaker = Speaker(person=person)
        else:
            by = Viewer()
            speaker = self.dice.choice(STRANGERS)

        def record() -> Receipt:
            return intake.record_voice(
                by=by, now=self.now, words="我也是", channel="web", place=self.world.door, speaker=speaker
            )

        linking.record_voice_about_matter(about=self.choose_matter_number(), record=record, by=by, now=self.now)

    def do_recognise(self) -> None:
        """Somebody who only followed a matter is identified, by card or at the counter."""
        link = self.choose_recent_row(VoiceLink.objects.filter(undone_at=None, judges=False))
        number = link.voice.thread.number if link else self.choose_voice_number()
        card_holder = Viewer(ref="login:card", person=str(self.choose_person().uuid), slips=frozenset({number}))
        speakers.promote_follower_to_evaluator(
            number=number, by=self.dice.choice([card_holder, self.world.colleague]), now=self.now
        )

    def do_people(self) -> None:
        """Move a person, record or undo a departure, merge or unmerge two records, or reassign a voice."""
        person = self.choose_person()
        worker = self.world.worker
        move = self.dice.choice(["move", "depart", "undo departure", "merge", "unmerge", "reassign"])
        if move == "move":
            destination = self.dice.choice([self.world.door, self.world.gh])
            moves.move_person(person=person, to=destination, by=worker, now=self.now)
        elif move == "depart":
            moves.record_departure(person=person, by=worker, now=self.now)
        elif move == "undo departure":
            moves.undo_departure(person=person, by=worker, now=self.now)
        elif move == "merge":
            merging.merge_people(keep=person, other=self.choose_person(), by=worker, now=self.now)
        elif move == "unmerge":
            if merge := merging.find_undoable_merge(person):
                merging.unmerge_people(merge=merge, by=worker, now=self.now)
        else:
            speaker_corrections.reassign_voice_speaker(
                number=self.choose_voice_number(), person=person, by=self.world.colleague, now=self.now
            )

    def choose_person(self) -> Person:
        return self.dice.choice(list(Person.objects.order_by("pk")))

    def do_open(self) -> None:
        matters.open_matter(
            number=self.choose_voice_number(),
            title="事",
            description="说明",
            category="shared",
            klass=self.dice.choice(["danger", "utility", "ordinary", "complex"]),
            ask=self.dice.choice([None, self.world.property, self.world.water]),
            by=self.choose_viewer(),
            now=self.now,
        )

    def do_link(self) -> None:
        linking.link_voice_to_matter(
            voice=self.choose_voice_number(), matter=self.choose_matter_number(), by=self.choose_viewer(), now=self.now
        )

    def choose_recent_row(self, rows: QuerySet[Any]) -> Any:
        latest_rows = list(rows.order_by("-pk")[:10])
        return self.dice.choice(latest_rows) if latest_rows else None

    def do_unlink(self) -> None:
        link = self.choose_recent_row(VoiceLink.objects.filter(undone_at__isnull=True, matter__voice_count__gt=1))
        if link is not None:
            voice = link.voice.thread.number
            matter = link.matter.thread.number
            linking.unlink_voice_from_matter(
                voice=voice, matter=matter, by=self.choose_viewer(), now=self.now, reason="不是"
            )

    def do_merge(self) -> None:
        matter_merging.merge_matters(
            number=self.choose_matter_number(),
            into=self.choose_matter_number(),
            by=self.choose_viewer(),
            now=self.now,
            reason="同一件",
        )

    def do_unmerge(self) -> None:
        merged_matter = self.choose_recent_row(Matter.objects.filter(phase="merged"))
        number = merged_matter.thread.number if merged_matter else self.choose_matter_number()
        matter_merging.unmerge_matter(number=number, by=self.world.worker, now=self.now, reason="两件")

    def do_ask(self) -> None:
        unit = self.dice.choice(list(Group.objects.order_by("pk")))
        matters.assign_matter_to_unit(
            number=self.choose_matter_number(), unit=unit, by=self.choose_viewer(), now=self.now
        )

    def do_accept(self) -> None:
        unit_actions.accept_matter(number=self.choose_matter_number(), by=self.choose_viewer(), now=self.now)

    def do_decline(self) -> None:
        unit_actions.decline_matter(
            number=self.choose_matter_number(), reason="不归", by=self.choose_viewer(), now=self.now
        )

    def do_promise(self) -> None:
        due = to_local_date(self.now) + timedelta(days=self.dice.choice([-1, 0, 1, 3, 8, 8, 40, 200]))
        # The same words again give another day for the same promise.
        promise_text = self.dice.choice(["换灯", "补砖", "办"])
        unit_actions.make_commitment(
            number=self.choose_matter_number(), what=promise_text, due=due, by=self.choose_viewer(), now=self.now
        )

    def do_propose(self) -> None:
        promised_matter = self.choose_recent_row(Matter.objects.filter(phase="promised", due_at__isnull=False))
        if promised_matter:
            number = promised_matter.thread.number
            promised_day = to_local_date(promised_matter.due_at)
        else:
            number = self.choose_matter_number()
            promised_day = to_local_date(self.now)

        due = promised_day + timedelta(days=self.dice.randrange(-1, 9))
        by = self.dice.choice([self.world.unit, self.world.worker, self.choose_viewer()])
        unit_actions.propose_commitment_date(number=number, due=due, text="忙", by=by, now=self.now)
        with suppress(Refusal, Http404):
            self.do_agree()

    def do_agree(self) -> None:
        proposing_matter = self.choose_recent_row(Matter.objects.filter(proposal__isnull=False))
        number = proposing_matter.thread.number if proposing_matter else self.choose_matter_number()
        matters.decide_extension_request(
            number=number, agreed=self.dice.random() < 0.5, by=self.choose_viewer(), now=self.now
        )

    def do_plan(self) -> None:
        due = to_local_date(self.now) + timedelta(days=30)
        unit_actions.set_next_milestone(
            number=self.choose_matter_number(), text="下一步", due=due, by=self.choose_viewer(), now=self.now
        )

    def do_pause(self) -> None:
        until = to_local_date(self.now) + timedelta(days=self.dice.randrange(-2, 10))
        deadlines.pause_matter_clock(
            number=self.choose_matter_number(),
            reason="season",
            until=until,
            text="",
            by=self.choose_viewer(),
            now=self.now,
        )

    def do_resume(self) -> None:
        deadlines.resume_matter_clock(number=self.choose_matter_number(), by=self.choose_viewer(), now=self.now)

    def do_deliver(self) -> None:
        """Deliver the latest open promises, up to three. A matter is judged only once all its promises are kept.

        A refusal ends the move and makes it count as failed, although the deliveries before it stand.
        """
        for _ in range(3):
            commitment = Commitment.objects.filter(delivered_at__isnull=True).order_by("-pk").first()
            if commitment is not None:
                unit_actions.deliver_commitment(
                    number=commitment.matter.thread.number,
                    commitment=commitment.uuid,
                    text="好了",
                    photos=[PHOTO],
                    by=self.dice.choice([self.world.worker, self.world.clerk, self.world.unit]),
                    now=self.now,
                )

    def do_explain(self) -> None:
        if self.dice.random() < 0.3:
            unit_actions.explain_why_matter_unsolvable(
                number=self.choose_matter_number(), text="不行", ground="没钱", by=self.choose_viewer(), now=self.now
            )

    def do_judge(self) -> None:
        """Several at a time, so that some matters are judged by everybody."""
        for _ in range(self.dice.randrange(3)):
            with suppress(Refusal, Http404):
                self.record_evaluation()
        with suppress(Refusal, Http404):
            self.record_evaluation()

    def record_evaluation(self) -> None:
        waiting_voices = Voice.objects.filter(
            links__undone_at__isnull=True, links__matter__phase__in=["done", "explained"]
        )
        voice = self.choose_recent_row(waiting_voices)
        uses_waiting_voice = voice is not None and self.dice.random() < 0.9
        number = voice.thread.number if uses_waiting_voice else self.choose_voice_number()
        by = Viewer(slips=frozenset({number}))
        channel = "slip"
        if self.dice.random() < 0.3:
            by = self.choose_viewer()
            channel = "phone"

        evaluations.record_evaluation(
            voice=number,
            heard=True,
            solved=self.dice.random() < 0.6,
            satisfied=self.dice.randrange(0, 7),
            how=channel,
            by=by,
            now=self.now,
        )

    def do_say_again(self) -> None:
        closed_voice = self.choose_recent_row(
            Voice.objects.filter(links__undone_at=None, links__matter__phase="closed")
        )
        number = closed_voice.thread.number if closed_voice else self.choose_voice_number()
        evaluations.reopen_closed_matter(
            voice=number, text="又坏了", by=Viewer(slips=frozenset({number})), now=self.now
        )

    def do_withdraw(self) -> None:
        if self.dice.random() < 0.4:
            intake.withdraw_voice(
                number=self.choose_voice_number(),
                by=self.choose_viewer(),
                now=self.now,
                forget=self.dice.random() < 0.5,
            )

    def do_decide_withdrawal(self) -> None:
        voice = self.choose_recent_row(Voice.objects.filter(state="withdrawn"))
        number = voice.thread.number if voice else self.choose_voice_number()
        steps = (
            withdrawals.keep_withdrawn_matter,
            withdrawals.end_withdrawn_matter,
            withdrawals.take_up_withdrawn_matter,
            withdrawals.undo_voice_withdrawal,
        )
        self.dice.choice(steps)(number=number, by=self.world.clerk, now=self.now)

    def do_answer(self) -> None:
        if self.dice.random() < 0.2:
            intake.answer_voice_directly(
                number=self.choose_voice_number(), text="这样办", by=self.choose_viewer(), now=self.now
            )

    def do_close(self) -> None:
        verdicts.close_evaluation_windows(now=self.now)


def audit_register() -> None:
    """Recompute the hash chain and a few totals straight from the rows, without the product's code."""
    entries = list(Entry.objects.order_by("seq").select_related("thread"))
    audit_hash_chain(entries)
    audit_verdicts(entries)
    audit_tables()


def audit_hash_chain(entries: list[Entry]) -> None:
    head = "0" * 64
    for position, entry in enumerate(entries, start=1):
        assert entry.seq == position

        timestamp = entry.at.strftime("%Y-%m-%dT%H:%M:%S.%f") + "Z"
        text = json.dumps(
            {
                "actor": entry.actor, "at": timestamp, "for": entry.on_behalf_of, "number": entry.thread.number,
                "payload": entry.payload, "seq": entry.seq, "verb": entry.verb,
            },
            ensure_ascii=False, sort_keys=True, separators=(",", ":"),
        )  # fmt: skip
        head = hashlib.sha256((head + "\n" + text).encode()).hexdigest()
        assert entry.hash == head

    if entries:
        chain = Chain.objects.get(name="register")
        assert (chain.seq, chain.head) == (len(entries), head)


def audit_verdicts(entries: list[Entry]) -> None:
    judged_voices_by_number: defaultdict[str, set[str]] = defaultdict(set)
    for entry in entries:
        judged_voices = judged_voices_by_number[entry.thread.number]
        payload = json.loads(entry.payload)
        # Speakers also judge a unit's explanation of why it cannot solve a matter. That entry, like a reopening,
        # discards the evaluations given so far.
        if entry.verb in {"explained", "reopened"}:
            judged_voices.clear()

        if entry.verb == "judged":
            assert payload["voice"] not in judged_voices, "judged twice in a round"
            judged_voices.add(payload["voice"])

        if entry.verb == "settled" and payload["outcome"] == "solved":
            yes_count, judged_count, voice_count = payload["share"]
            assert 2 * yes_count > judged_count > 0, "solved without a majority of those who spoke"
            assert judged_count <= voice_count
        if entry.verb == "settled" and payload["outcome"] == "unjudged":
            _yes_count, judged_count, _voice_count = payload["share"]
            assert judged_count == 0


def audit_tables() -> None:
    states = Counter(Voice.objects.values_list("state", flat=True))
    assert sum(states.values()) == Entry.objects.filter(verb="heard").count(), "a voice is lost"

    # When a voice turns out to be somebody else's, the evaluation given for it was the wrong person's and is deleted.
    # A "speakers_marked" entry lists those voices under "unjudged".
    marking_payloads = Entry.objects.filter(verb="speakers_marked").values_list("payload", flat=True)
    removed_count = sum(len(json.loads(text).get("unjudged", ())) for text in marking_payloads)
    assert Evaluation.objects.count() == Entry.objects.filter(verb="judged").count() - removed_count

    for matter in Matter.objects.exclude(phase="merged"):
        live_link_count = matter.links.filter(undone_at__isnull=True).count()
        assert live_link_count == matter.voice_count
        if matter.phase == "done":
            open_commitments = matter.commitments.filter(
                round=matter.round, delivered_at__isnull=True, dropped_at__isnull=True
            )
            assert not open_commitments.exists()
        if matter.outcome == "solved":
            assert matter.judged_yes * 2 > matter.judged_count > 0

    # A matter that is reopened at level 3 requests a meeting. It gets a new one only if no meeting still has it on its
    # agenda, so there may be fewer meetings than requests.
    meeting_requests = Entry.objects.filter(verb="reopened", payload__contains='"level":3').count()
    assert Meeting.objects.count() <= meeting_requests


def simulate_street(seed: int, steps: int) -> tuple[Street, Days, People]:
    """Try random actions, and return the street with the two auditors that followed it.

    `Days` keeps its own account of the promised dates, and `People` of who may evaluate and what they said. Their
    `follow` reads the register's new entries and asserts that the tables agree with that account.
    """
    street = Street(build_world(), seed)
    days = Days()
    people = People()
    for index in range(steps):
        if street.try_random_action():
            days.follow(street.now)
            people.follow()
        if index % (steps // 4) == 0:
            audit_register()

    audit_register()

    assert list(checks.run_integrity_checks()) == []

    return street, days, people


@pytest.mark.django_db
@pytest.mark.full
def test_whatever_is_tried_the_register_and_the_tables_agree() -> None:
    street, days, people = simulate_street(seed=20261124, steps=STEPS)
    never_succeeded = [name for name in street.tried if not street.done[name]]

    assert never_succeeded == [], "moves that never succeeded are not tested"
    assert days.later, "no later day was ever agreed to"
    # `people.met` counts how often the auditor came across each situation.
    for situation in (
        "same",  # two voices of a matter have the same speaker
        "gone",  # a voice no longer counts, as when it is withdrawn
        "judge",  # somebody who only followed a matter becomes entitled to evaluate it
        "follow",  # a voice only follows a matter and cannot evaluate it
        "said",  # a verdict has been given
    ):
        assert people.met[situation] > 0, people.met


@pytest.mark.postgresql
@pytest.mark.django_db
def test_short_random_sequence_runs_on_postgresql() -> None:
    street, _days, _people = simulate_street(seed=20261124, steps=STEPS // 5)

    succeeded_actions = [name for name in street.tried if street.done[name]]
    assert len(succeeded_actions) > len(street.tried) * 3 // 4


@pytest.mark.soak
@pytest.mark.django_db
@pytest.mark.parametrize("seed", range(50))
def test_fifty_random_sequences_keep_the_register_consistent(seed: int) -> None:
    simulate_street(seed, STEPS)
