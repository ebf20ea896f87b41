"""A year of two demo workers' diaries: entries, their follow-ups, and the voices created from them."""

from __future__ import annotations

import heapq
import uuid
from collections.abc import Callable, Iterator
from datetime import datetime, time, timedelta
from functools import partial
from pathlib import Path
from typing import Any

from mulin.apps.diary.actions import entries as diary
from mulin.apps.diary.actions.entries import DiaryInput, Resolution
from mulin.apps.diary.models import DiaryEntry, VisitResult, Way
from mulin.apps.diary.queries.entries import list_residents_at_diary_address
from mulin.apps.voice.actions import intake, matters, unit_actions
from mulin.core.dates import ZONE
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.queries.details_in_text import remove_personal_details
from mulin.demo import stories
from mulin.demo.context import DemoContext, build_story_form_token
from mulin.demo.schedule import get_demo_date

WRITERS = ("GH", "YX")
FOLDER = Path(__file__).parent / "everyday"
KLASS = "ordinary"
PROMISED_DAYS = 13

Act = Callable[[datetime], object]


def load_diary_entries(community: str) -> list[dict[str, Any]]:
    """Load the diary entries of a community's worker from TOML."""
    return list(stories.read_toml_file(FOLDER / f"diary_{community.lower()}.toml")["entry"])


def list_doors_in_demo_diaries() -> dict[str, list[str]]:
    """Return the flats (doors) that workers visit in the demo's diaries, by community code."""
    return {community: [raw["door"] for raw in load_diary_entries(community) if "door" in raw] for community in WRITERS}


def seed_diaries(stage: DemoContext, communities: set[str]) -> list[Iterator[datetime]]:
    """Return one timeline for each diary of the given communities."""
    return [DiarySeeder(stage, community).seed_entries() for community in WRITERS if community in communities]


class DiarySeeder:
    """The seeder of one worker's diary for the demo year; `raw` is one entry's table in the diary's TOML file."""

    def __init__(self, stage: DemoContext, community: str) -> None:
        self.stage = stage
        self.community = community
        self.worker: Viewer = stage.staff.get_worker(community, 0)
        self.agenda: list[tuple[datetime, int, Act]] = []  # a heap; an action may add later ones while it runs
        self.count = 0

    def seed_entries(self) -> Iterator[datetime]:
        """Write each diary entry and run its follow-up actions, in time order.

        This generator is a timeline. The demo runs many timelines on one simulated clock: each yields the time of its
        next action, and is resumed to perform it when the clock has reached that time.
        """
        for index, raw in enumerate(load_diary_entries(self.community)):
            written_at = self._get_diary_entry_datetime(raw, days=0)
            self._schedule_action(written_at, partial(self._write_diary_entry, raw, index))
        while self.agenda:
            due_at, _order, action = heapq.heappop(self.agenda)
            yield due_at
            action(due_at)
            self.stage.action_count += 1

    def _schedule_action(self, at: datetime, act: Act) -> None:
        self.count += 1
        # The counter breaks ties, so the heap never compares two callables.
        heapq.heappush(self.agenda, (at, self.count, act))

    def _get_diary_entry_datetime(self, raw: dict[str, Any], days: int) -> datetime:
        """Return the time of a diary entry, or 17:40 the given number of days later."""
        day = get_demo_date(raw["day"] + days)
        time_of_day = time(17, 40) if days else time.fromisoformat(raw["time"])
        return datetime.combine(day, time_of_day, tzinfo=ZONE)

    def _write_diary_entry(self, raw: dict[str, Any], index: int, now: datetime) -> None:
        """Save one diary entry, and schedule what follows from it. These keys of `raw` are optional.

        - "door": the flat that the worker visited. With "tag", its oldest resident is tagged in the entry.
        - "way": how the issue is resolved, a `Way` value; "whom": with or by whom; "due": within how many days.
        - "look": in how many days the worker plans to look in again.
        - "voice": the words of a resident's report that is created from the entry.
        """
        day = now.date()
        due = day + timedelta(days=raw["due"]) if "due" in raw else None
        follow_on = day + timedelta(days=raw["look"]) if "look" in raw else None
        resolution = Resolution(raw["way"], whom=raw.get("whom", ""), due_on=due) if "way" in raw else None
        note = DiaryInput(
            uuid=uuid.uuid5(uuid.NAMESPACE_OID, f"diary {self.community} {index}"),
            text=raw["words"],
            community=self.stage.places.communities[self.community],
            door=raw.get("door", ""),
            heard_at=now,
            written_at=now,
            follow_on=follow_on,
            settled=resolution,
        )
        entry = diary.save_diary_entry(note=note, by=self.worker, now=now)
        person = self._tag_oldest_resident_in_diary(entry, now) if raw.get("tag") else None
        if person:
            diary.set_visit_result(uuid=entry.uuid, result=VisitResult.SEEN, by=self.worker, now=now)

        self._schedule_entry_follow_ups(raw, entry)
        if "voice" in raw:
            self._create_voice_from_diary_entry(raw, index, entry, person, now)

    def _schedule_entry_follow_ups(self, raw: dict[str, Any], entry: DiaryEntry) -> None:
        """Schedule what comes after an entry; "done", "looked" and "add" give the days after it was written."""
        if "done" in raw:  # the issue that the entry tracks is settled
            item_uuid = entry.things.get(way=Way.WATCHED).uuid
            self._schedule_follow_up(raw, raw["done"], partial(self._mark_follow_up_done, entry, item_uuid))
        if "looked" in raw:  # the worker has looked in again: without an item, the whole entry is followed up
            self._schedule_follow_up(raw, raw["looked"], partial(self._mark_follow_up_done, entry, None))

        for days, text in raw.get("add", ()):
            self._schedule_follow_up(raw, days, partial(self._append_to_diary_entry, entry, text))

    def _schedule_follow_up(self, raw: dict[str, Any], days: int, action: Act) -> None:
        self._schedule_action(self._get_diary_entry_datetime(raw, days), action)

    def _mark_follow_up_done(self, entry: DiaryEntry, thing: uuid.UUID | None, now: datetime) -> None:
        diary.mark_diary_item_done(uuid=entry.uuid, thing=thing, by=self.worker, now=now)

    def _append_to_diary_entry(self, entry: DiaryEntry, text: str, now: datetime) -> None:
        diary.append_to_diary_entry(uuid=entry.uuid, text=text, by=self.worker, now=now)

    def _tag_oldest_resident_in_diary(self, entry: DiaryEntry, now: datetime) -> Person | None:
        """Tag in a diary entry the oldest resident of the flat visited, and return that person, if any."""
        _households, residents = list_residents_at_diary_address(entry, self.worker)  # by year of birth
        if not residents:
            return None

        oldest = residents[0]
        diary.tag_diary_entry(uuid=entry.uuid, people=[str(oldest.uuid)], household="", by=self.worker, now=now)
        self.stage.action_count += 1
        return oldest

    def _create_voice_from_diary_entry(
        self, raw: dict[str, Any], index: int, entry: DiaryEntry, person: Person | None, now: datetime
    ) -> None:
        """Create a resident's report (voice) from a diary entry, and schedule what the worker does the next day.

        If `raw` has an "answer", the worker gives it. If it has a "title" instead, the worker opens a case (matter)
        with that title for the property company.
        """
        receipt = diary.create_voice_from_diary_entry(
            uuid=entry.uuid,
            words=raw["voice"],
            place=entry.place,
            person=person,
            by=self.worker,
            now=now,
            key=build_story_form_token(f"diary-{self.community}-{index}"),
        )
        number = receipt.voice.thread.number
        self.stage.action_count += 1

        def answer_voice(later: datetime) -> None:
            intake.answer_voice_directly(number=number, text=raw["answer"], by=self.worker, now=later)

        if "answer" in raw:
            self._schedule_follow_up(raw, days=1, action=answer_voice)
        elif "title" in raw:
            self._schedule_follow_up(raw, days=1, action=partial(self._open_matter_for_property_company, raw, number))

    def _open_matter_for_property_company(self, raw: dict[str, Any], number: str, now: datetime) -> None:
        company = self.stage.staff.groups[f"{self.community}:property"]
        matters.open_matter(
            number=number,
            title=raw["title"],
            description=raw["public"],
            dispatch_text=remove_personal_details(raw["voice"]),
            category=raw["category"],
            klass=KLASS,
            by=self.worker,
            now=now,
            ask=company,
            key=f"{build_story_form_token(number)}:open",
        )
        by = self.stage.staff.get_unit_responder(company, 0)

        def accept_as_property_company(then: datetime) -> None:
            unit_actions.accept_matter(number=number, by=by, now=then, text="收到，先派人去看。")
            if "promise" in raw:
                due = then.date() + timedelta(days=PROMISED_DAYS)
                unit_actions.make_commitment(number=number, what=raw["promise"], due=due, by=by, now=then)

        self._schedule_action(now + timedelta(minutes=50), accept_as_property_company)
