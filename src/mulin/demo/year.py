"""Simulating the demo year: all stories and everyday voices run in time order, and each day is sealed at night."""

from __future__ import annotations

import calendar
import heapq
import random
import uuid
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from functools import cache
from pathlib import Path
from typing import Any

from mulin.apps.voice.actions import deadlines, intake, verdicts
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Matter
from mulin.apps.voice.rules.deadlines import STEPS
from mulin.core.access.actions import issue_neighbour_card
from mulin.core.access.actions.cards import get_or_create_resident_login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import ANONYMOUS
from mulin.core.notifications import actions as notifications
from mulin.core.notifications.models import Channel, Notification, Pace, build_recipient_filter
from mulin.core.people.models import Person
from mulin.core.records.days import record_daily_checksum
from mulin.demo import (
    activities,
    articles,
    associations,
    borrowing,
    briefs,
    care_pairs,
    centre,
    circle,
    collective_assets,
    community_branding,
    diaries,
    distances,
    door_rounds,
    elections,
    event_photos,
    governance,
    hotline,
    methods,
    open311_reports,
    parking,
    privacy_audit,
    repair_budget,
    stories,
    surveys,
    talks,
    timebank_year,
    upcoming_meetings,
    usual_questions,
)
from mulin.demo.clock import END, TODAY
from mulin.demo.context import DemoContext, build_story_form_token
from mulin.demo.people import SHOWCASE_COMMUNITY
from mulin.demo.schedule import YEAR, get_demo_date
from mulin.demo.stories import Story
from mulin.demo.story_player import StoryPlayer
from mulin.operations.tick import run_minute_tick

EVERYDAY = Path(__file__).parent / "everyday"
CARD_PINS = {"GH": "472905", "XZ": "815037", "YX": "260491"}  # one resident each holds a card with this PIN
AFTER_MIDNIGHT = timedelta(minutes=1)
FULL_TICK_INTERVAL = 28  # nights between two whole ticks
FINAL_FULL_TICKS = 7  # last nights that all get a whole one

Timeline = Iterator[datetime]


@dataclass
class Simulation:
    """A scheduler that merges demo timelines in time order and runs the nightly jobs between days."""

    now: datetime
    queue: list[tuple[datetime, int, Timeline]] = field(default_factory=list)  # a heap of (next step, order, timeline)
    count: int = 0

    def add_timeline(self, timeline: Timeline) -> None:
        """Queue a timeline: a generator that yields the time of its next step and acts when resumed."""
        self.count += 1
        first_step_at = next(timeline, None)
        if first_step_at is not None:
            # The counter orders timelines that are due at the same time; generators cannot be compared.
            heapq.heappush(self.queue, (first_step_at, self.count, timeline))

    def run_until(self, until: datetime, progress: Callable[[datetime], None]) -> None:
        """Run all timeline steps and nightly jobs up to `until`."""
        while self.queue:
            at, order, timeline = self.queue[0]  # the earliest step
            if at > until:
                break

            heapq.heappop(self.queue)
            self._run_nightly_jobs(at, progress)
            self.now = max(self.now, at)
            next_step_at = next(timeline, None)
            if next_step_at is not None:
                # A timeline that yields an earlier time is not allowed to turn the clock back.
                heapq.heappush(self.queue, (max(next_step_at, at), order, timeline))

        self._run_nightly_jobs(until, progress)

    def _run_nightly_jobs(self, at: datetime, progress: Callable[[datetime], None]) -> None:
        """Move the clock over each midnight up to `at`, and run that night's jobs."""
        while to_local_date(self.now) < to_local_date(at):
            midnight = start_of_day(to_local_date(self.now) + timedelta(days=1))
            night = min(midnight + AFTER_MIDNIGHT, at)
            self.now = night
            days_left = (TODAY - to_local_date(night)).days
            is_first_night = days_left == YEAR - 1
            if is_first_night or days_left < FINAL_FULL_TICKS or days_left % FULL_TICK_INTERVAL == 0:
                run_minute_tick(night)
            else:
                run_essential_demo_nightly_jobs(night)
            progress(night)


def run_essential_demo_nightly_jobs(now: datetime) -> None:
    """Run only the nightly jobs that leave a dated register entry; the rest wait for the next full run."""
    today = to_local_date(now)
    open_matters = Matter.objects.filter(closed_at=None).values_list(
        "window_ends", "paused_until", "due_at", "told", named=True
    )
    if any(matter.window_ends and matter.window_ends <= now for matter in open_matters):
        verdicts.close_evaluation_windows(now=now)
    if any(matter.paused_until and matter.paused_until < today for matter in open_matters):
        deadlines.resume_expired_pauses(now=now)
    # `told` counts the escalation steps already taken.
    if any(matter.due_at and matter.due_at <= now and matter.told < len(STEPS) for matter in open_matters):
        deadlines.escalate_overdue_matters(now=now)

    record_daily_checksum(today - timedelta(days=1), now=now)


@cache
def load_everyday_voices(name: str) -> list[dict[str, Any]]:
    """Load one TOML file of the demo's minor everyday reports (voices) from residents."""
    return list(stories.read_toml_file(EVERYDAY / f"{name}.toml")["voice"])


@cache
def load_open_matter_stories() -> tuple[Story, ...]:
    """Load the stories of matters still open today and of recent bursts of similar voices."""
    return tuple(
        story for name in ("running", "bursts") for story in stories.parse_demo_story_file(EVERYDAY / f"{name}.toml")
    )


def seed_demo_year(
    stage: DemoContext, year_stories: Sequence[Story], *, showcase: bool, progress: Callable[[datetime], None]
) -> None:
    """Simulate the whole demo year, up to the demo's fixed moment."""
    simulation = Simulation(start_of_day(get_demo_date(0)))
    issue_demo_neighbour_cards(stage, year_stories, now=simulation.now)
    for story in year_stories:  # the tour and the roles lead to these, so none may be skipped
        simulation.add_timeline(StoryPlayer(story, stage).run_story())

    voice_seeder = EverydayVoiceSeeder(stage, {story.first.community for story in year_stories})
    associations.seed_associations(stage, voice_seeder.communities, simulation.now)
    for timeline in voice_seeder.list_timelines(showcase=showcase):
        simulation.add_timeline(_end_if_refused(stage, timeline))
    for timeline in _list_practice_timelines(stage, year_stories, voice_seeder.communities, simulation.now):
        simulation.add_timeline(_end_if_refused(stage, timeline))

    simulation.run_until(END, progress)
    governance.seed_self_government(stage, END)
    elections.seed_election_today(stage, END)
    run_minute_tick(END)


def _end_if_refused(stage: DemoContext, timeline: Timeline) -> Timeline:
    """Play a timeline up to a step that is refused; its later steps would build on that one."""
    with stage.skip_if_refused():
        yield from timeline


def _list_practice_timelines(
    stage: DemoContext, year_stories: Sequence[Story], communities: set[str], start: datetime
) -> Iterator[Timeline]:
    """Yield the timelines of all that fills the year beside the stories and the everyday voices."""
    yield seed_weekly_calls_and_visits(stage, start)
    yield open311_reports.seed_open311_reports(stage, start, communities)
    yield from diaries.seed_diaries(stage, communities)
    yield from hotline.seed_hotline_tickets(stage, communities)

    yield from seed_meetings(stage, year_stories, communities)
    yield from collective_assets.seed_collective_assets(stage, communities)

    yield surveys.seed_needs_survey(stage)
    yield surveys.seed_canteen_survey(stage)
    yield briefs.seed_briefings_on_matters(stage)
    yield distances.seed_yearly_surveys(stage)
    yield distances.seed_monthly_indicators(stage)
    yield door_rounds.seed_household_round(stage, SHOWCASE_COMMUNITY)
    yield event_photos.seed_event_photos(stage)
    yield elections.seed_village_election(stage)
    yield privacy_audit.seed_yearly_audit(stage)
    yield methods.seed_demo_working_methods(stage)
    yield circle.seed_facility_events(stage, communities)
    yield borrowing.seed_lending(stage, communities)
    yield community_branding.seed_branding_and_signs(stage, communities)

    yield from care_pairs.seed_care_pairs(stage, communities)
    yield from timebank_year.seed_timebank(stage)
    yield from articles.seed_articles(stage, communities)

    yield from associations.seed_year_of_association_events(stage, communities)
    yield from activities.seed_activities(stage, communities)


def seed_meetings(stage: DemoContext, year_stories: Sequence[Story], communities: set[str]) -> Iterator[Timeline]:
    """Yield the timelines of the communities' talks, upcoming meetings and two long meeting stories."""
    for talk in talks.load_demo_forum_meetings():
        if talk.community in communities:
            yield talks.seed_forum_meeting(stage, talk)

    if "GH" in communities:
        yield upcoming_meetings.seed_todays_council_meeting(stage)
    if "YX" in communities:
        yield upcoming_meetings.seed_upcoming_forum_meeting(stage)
        yield repair_budget.seed_repair_budget_council(stage)

    for story in year_stories:
        if story.key == parking.STORY:
            yield parking.seed_parking_story(stage, story)
        elif story.key == centre.STORY:
            yield centre.seed_community_centre(stage)


def seed_weekly_calls_and_visits(stage: DemoContext, start: datetime) -> Timeline:
    """Seed the Friday rounds in which workers phone or visit residents who are waiting for news.

    The demo plays only every fourth week's round, and every second one in the last 90 days.
    """
    first_day = to_local_date(start)
    friday = first_day + timedelta(days=(calendar.FRIDAY - first_day.weekday()) % 7)
    workers = [viewer for name, viewer in sorted(stage.staff.viewers.items()) if name.endswith("-worker")]
    oldest_residents = [
        person for person in stage.people.values() if person.birth_year and person.birth_year < friday.year - 90
    ]
    for worker in workers:  # residents over ninety prefer a visit to a call
        for person in oldest_residents:
            if worker.can("people.edit", person.place_path):
                notifications.set_notification_preference(
                    person=person, way=Channel.VISIT, address="", pace=Pace.ONCE, by=worker, now=start
                )
                stage.action_count += 1

    for now in _list_calling_times(friday):
        yield now
        pending_notifications = Notification.objects.filter(
            build_recipient_filter(), done_at=None, way__in=notifications.MANUAL_CHANNELS
        )
        # A notification's `number` identifies its recipient.
        path_by_recipient = dict(pending_notifications.values_list("number", "place_path"))
        for worker in workers:
            if numbers := [number for number, path in path_by_recipient.items() if worker.can("people.edit", path)]:
                notifications.record_contact_attempt(numbers=numbers, reached=True, by=worker, now=now)
                stage.action_count += 1


def _list_calling_times(friday: date) -> Iterator[datetime]:
    """Yield Friday afternoons, and then yesterday's, so that no call is overdue today."""
    last_day = TODAY - timedelta(days=1)
    while friday < last_day:
        yield start_of_day(friday) + timedelta(hours=16)
        is_recent = (TODAY - friday).days < 90
        friday += timedelta(weeks=2 if is_recent else 4)
    yield start_of_day(last_day) + timedelta(hours=16)


def issue_demo_neighbour_cards(stage: DemoContext, year_stories: Sequence[Story], *, now: datetime) -> None:
    """Issue a neighbour card to the first resident who writes online in each of three communities."""
    for story in year_stories:
        voice = story.first
        if voice.channel != "web" or not voice.speaker or voice.community not in CARD_PINS:
            continue
        if any(community == voice.community for community, _ in stage.cards):
            continue

        worker = stage.staff.get_worker(voice.community, turn=0)
        issue_neighbour_card(stage.get_speaker(voice), by=worker, now=now, pin=CARD_PINS[voice.community])
        login = get_or_create_resident_login(stage.get_speaker(voice), now=now)
        stage.cards[voice.community, voice.speaker] = build_login_viewer(login, today=to_local_date(now))
        stage.action_count += 1


def _lives_at_door(person: Person, community: str, door: str) -> bool:
    """Return whether a person lives at a door such as "6-301" of a community such as "GH".

    A place's path is the codes from the sub-district down, so that person's contains "GH/" and ends in "/6/301/".
    """
    building, _dash, flat = door.partition("-")
    return f"{community}/" in person.place_path and person.place_path.endswith(f"/{building}/{flat}/")


class EverydayVoiceSeeder:
    """The seeder of minor everyday voices, each spoken by a random resident of its community.

    A `voice_spec` is one `[[voice]]` table of the TOML files in `EVERYDAY`. It has the `community` code, the `words`
    and the `channel`, and may name the speaker's `door`.
    """

    def __init__(self, stage: DemoContext, communities: set[str]) -> None:
        self.stage = stage
        self.neighbours: dict[str, list[Person]] = {}
        this_year = TODAY.year
        for (home, _name), person in stage.people.items():
            if person.birth_year and this_year - 85 < person.birth_year < this_year - 25:
                community, _space, _door = home.partition(" ")
                self.neighbours.setdefault(community, []).append(person)
        self.communities = set(self.neighbours) & communities

    def list_timelines(self, *, showcase: bool) -> Iterator[Timeline]:
        """Yield the timelines of the voices that were handled, and of those that still wait."""
        showcase_questions = usual_questions.list_usual_questions() if showcase else []
        answered_voices = [*load_everyday_voices("answered"), *showcase_questions]
        for index, voice_spec in enumerate(answered_voices):
            if voice_spec["community"] in self.communities:
                yield self.seed_handled_voice(index, voice_spec)

        for index, voice_spec in enumerate(load_everyday_voices("waiting")):
            if voice_spec["community"] in self.communities:
                yield self.seed_unhandled_voice(index, voice_spec)

    def _pick_speaker(self, voice_spec: dict[str, Any], index: int) -> Person:
        rng = random.Random(f"{voice_spec['community']} {index} {voice_spec['words']}")
        candidates = self.neighbours[voice_spec["community"]]
        if "door" in voice_spec:
            residents_at_door = [
                person for person in candidates if _lives_at_door(person, voice_spec["community"], voice_spec["door"])
            ]
            candidates = residents_at_door or candidates

        return rng.choice(candidates)

    def _record_voice(
        self, voice_spec: dict[str, Any], key: str, index: int, now: datetime, stack: uuid.UUID | None
    ) -> str:
        """Record a voice and return its number.

        `stack` identifies a pile of paper notes that one worker types in together, or is None. Such a note was written
        some hours before it is entered, and its author is not there to be handed a receipt (a "slip").
        """
        person = self._pick_speaker(voice_spec, index)
        worker_turn = index if stack is None else 0
        worker = self.stage.staff.get_worker(voice_spec["community"], worker_turn)
        is_web = voice_spec["channel"] == "web"
        is_box = voice_spec["channel"] == "box"
        if is_box:
            speaker = intake.ANONYMOUS
        elif is_web:
            speaker = Speaker(name=person.name, phone=person.phone)
        else:
            speaker = Speaker(person)

        slip = intake.record_voice(
            by=ANONYMOUS if is_web else worker,
            now=now,
            words=voice_spec["words"],
            channel=voice_spec["channel"],
            kind=voice_spec.get("kind", "complaint"),
            place=self.stage.places.communities[voice_spec["community"]] if is_box else person.place,
            speaker=speaker,
            heard_at=now - timedelta(hours=5) if stack else now,
            with_slip=not is_box and stack is None,
            stack=stack,
            key=build_story_form_token(key),
        )
        self.stage.action_count += 1
        return slip.voice.thread.number

    def seed_handled_voice(self, index: int, voice_spec: dict[str, Any]) -> Timeline:
        """Seed a voice that is answered, referred or withdrawn shortly after it is recorded."""
        rng = random.Random(f"answered {index}")
        minute_of_day = rng.randint(8 * 60 + 30, 16 * 60 + 30)
        time_of_day = timedelta(minutes=minute_of_day, seconds=index % 60)
        at = start_of_day(get_demo_date(voice_spec["day"])) + time_of_day
        yield at
        number = self._record_voice(voice_spec, f"small-{index}", index, at, stack=None)

        handled_at = at + timedelta(minutes=voice_spec["after"])
        yield handled_at
        worker = self.stage.staff.get_worker(voice_spec["community"], index)
        if "answer" in voice_spec:
            intake.answer_voice_directly(number=number, text=voice_spec["answer"], by=worker, now=handled_at)
        elif "refer" in voice_spec:
            intake.refer_voice_elsewhere(number=number, where=voice_spec["refer"], by=worker, now=handled_at)
        else:
            intake.withdraw_voice(number=number, by=worker, now=handled_at, forget=voice_spec.get("forget", False))

        self.stage.action_count += 1

    def seed_unhandled_voice(self, index: int, voice_spec: dict[str, Any]) -> Timeline:
        """Seed a voice recorded in the last hours that nobody has handled yet."""
        at = END - timedelta(minutes=voice_spec["before"])
        yield at
        stack = uuid.uuid5(uuid.NAMESPACE_OID, "a stack not finished") if voice_spec.get("stack") else None
        self._record_voice(voice_spec, f"waiting-{index}", index, at, stack)


def compute_setup_time() -> datetime:
    """Return 9:00 on the day before the demo year starts, when its offices and logins are created."""
    return start_of_day(get_demo_date(-1)) + timedelta(hours=9)
