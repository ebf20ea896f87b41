"""Bulk generation of voices for the benchmark, with the numbers, seals, entries and index that actions write.

Every fourth voice opens a matter. The benchmark requires `mulin verify` to find nothing wrong with them.
"""

from __future__ import annotations

import random
import secrets
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta
from itertools import islice
from typing import Any

from mulin.apps.voice import search
from mulin.apps.voice.actions.deadlines import compute_response_deadline, get_response_class_on_date
from mulin.apps.voice.actions.next_steps import backfill_next_steps
from mulin.apps.voice.actions.projection import backfill_matter_rounds, build_matter_db_values
from mulin.apps.voice.models import Channel, Matter, ResponseClass, Voice, VoiceKind, VoiceLink
from mulin.apps.voice.rules import matter as rules
from mulin.apps.voice.rules.categories import DEFAULT_CATEGORIES
from mulin.apps.voice.rules.deadlines import FIRST_RESPONSE_TIME
from mulin.bench.voice.report_texts import generate_report_texts
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Group
from mulin.core.groups.queries import get_community_committee
from mulin.core.places.models import Place
from mulin.core.places.queries import list_communities
from mulin.core.records import search as search_index
from mulin.core.records.models import Sealed, SealKey, Series, Thread
from mulin.core.records.numbering import format_register_number
from mulin.core.records.sealed_texts import compute_text_mac
from mulin.core.records.writing import EntryData, write_to_register

CHUNK = 2000  # voices of one transaction
VOICES_PER_MATTER = 4  # one voice in so many opens a matter
KLASS = "ordinary"


@dataclass(frozen=True)
class VoiceSource:
    """A community's flats, from which generated residents' reports come, and its responsible committee."""

    code: str
    doors: list[Place]
    committee: Group


def list_doors_for_generated_voices() -> list[VoiceSource]:
    """Return up to 400 flats (doors) and the committee of every community that has flats."""
    sources = []
    for place in list_communities():
        doors = list(Place.objects.filter(path__startswith=place.path, kind="door").order_by("pk")[:400])
        if doors:
            sources.append(VoiceSource(place.code, doors, get_community_committee(place.path)))
    return sources


class VoiceGenerator:
    """A bulk generator of residents' reports (voices), recorded one second apart up to `now`."""

    def __init__(self, *, seed: int, now: datetime) -> None:
        self.chance = random.Random(f"crowd {seed}")
        self.words = generate_report_texts(seed)
        self.quarters = list_doors_for_generated_voices()
        self.now = now
        self.version: ResponseClass = get_response_class_on_date(KLASS, to_local_date(now))
        self.series: dict[tuple[str, int], Series] = {}

    def add_voices(self, count: int) -> Iterator[int]:
        """Insert `count` more voices, yielding the number inserted so far after each chunk."""
        for start in range(0, count, CHUNK):
            size = min(CHUNK, count - start)
            self._insert_batch_of_voices(list(islice(self.words, size)))
            yield start + size
        backfill_matter_rounds(using="default")
        backfill_next_steps()

    def _issue_next_register_number(self, code: str, year: int) -> str:
        series = self.series.get((code, year))
        if series is None:
            series, _created = Series.objects.get_or_create(place_code=code, year=year)
            self.series[(code, year)] = series
        series.last += 1
        return format_register_number(code, year, series.last)

    def _insert_batch_of_voices(self, texts: list[str]) -> None:
        rows: dict[type[Any], list[Any]] = {model: [] for model in (Thread, Sealed, SealKey, Voice, Matter, VoiceLink)}
        self.series.clear()  # others may have taken numbers meanwhile
        with write_to_register(by=SYSTEM, now=self.now) as writer:
            for index, text in enumerate(texts):
                recorded_at = self.now - timedelta(seconds=len(texts) - index)
                opens_matter = index % VOICES_PER_MATTER == 0
                writer.pending += self._build_voice_rows(text, recorded_at, rows, opens=opens_matter)

            for model, model_rows in rows.items():
                model._default_manager.bulk_create(model_rows, batch_size=1000)
            search_index.refresh_search_index(search.VOICE, [voice.pk for voice in rows[Voice]])
            search_index.refresh_search_index(search.MATTER, [matter.pk for matter in rows[Matter]])
            Series.objects.bulk_update(self.series.values(), ["last"])

    def _build_voice_rows(
        self, text: str, at: datetime, rows: dict[type[Any], list[Any]], *, opens: bool
    ) -> list[tuple[Thread, EntryData]]:
        """Add one voice's unsaved rows to `rows`, with a matter if it `opens` one, and return its register entries."""
        source = self.chance.choice(self.quarters)
        door = self.chance.choice(source.doors)
        kind = self.chance.choice(VoiceKind.values)
        number = self._issue_next_register_number(source.code, to_local_date(at).year)
        sealed = Sealed(text=text)
        key = secrets.token_bytes(32)
        state = Voice.State.LINKED if opens else Voice.State.WAITING
        due_at = None if opens else at + FIRST_RESPONSE_TIME

        thread = Thread(
            number=number,
            kind="voice",
            place_path=door.path,
            state=Voice.State.WAITING,
            opened_at=at,
            changed_at=at,
            due=at + FIRST_RESPONSE_TIME,
        )
        voice = Voice(
            thread=thread,
            words=sealed,
            kind=kind,
            channel=Channel.COUNTER,
            place=door,
            place_path=door.path,
            recorded_by=SYSTEM.ref,
            heard_at=at,
            recorded_at=at,
            due_at=due_at,
            state=state,
        )

        heard_payload = {
            "words": {"sealed": str(sealed.uuid), "mac": compute_text_mac(key, text)},
            "channel": str(Channel.COUNTER),
            "kind": kind,
            "place": door.path,
            "heard_at": at.isoformat(),
            "unit": "",
            "words_public": False,
        }
        entries = [EntryData("heard", SYSTEM.ref, on_behalf_of="", at=at, payload=heard_payload)]

        rows[Thread].append(thread)
        rows[Sealed].append(sealed)
        rows[SealKey].append(SealKey(sealed=sealed, secret=key))
        rows[Voice].append(voice)
        if opens:
            entries.append(self._build_matter_opened_entry(voice, text, source))
            matter = self._build_matter(voice, entries, source)
            rows[Matter].append(matter)
            rows[VoiceLink].append(VoiceLink(voice=voice, matter=matter, at=at, by=SYSTEM.ref))

        return [(thread, entry) for entry in entries]

    def _build_matter_opened_entry(self, voice: Voice, text: str, source: VoiceSource) -> EntryData:
        opened_at = voice.recorded_at
        version = self.version
        first_clause, _comma, _rest = text.partition("，")
        payload = {
            "title": first_clause[:60],
            "description": text[:400],
            "category": self.chance.choice([category.code for category in DEFAULT_CATEGORIES]),
            "class": version.code,
            "class_from": version.starts_on.isoformat(),
            "pause_days": version.pause_days,
            "due": compute_response_deadline(version, opened_at).isoformat(),
            "clock_start": opened_at.isoformat(),
            "holder": str(source.committee.uuid),
            "level": 0,
            "voices": [voice.thread.number],
        }
        return EntryData("opened", SYSTEM.ref, on_behalf_of="", at=opened_at, payload=payload)

    @staticmethod
    def _build_matter(voice: Voice, entries: list[EntryData], source: VoiceSource) -> Matter:
        """Turn a voice's thread into a matter's, and return the unsaved matter that these entries describe."""
        state = rules.compute_matter_state_from_entries(entries)
        if state is None:
            raise RuntimeError(entries)

        opened_payload = entries[-1].payload
        thread = voice.thread
        thread.kind = "matter"
        thread.title = state.title
        thread.state = str(state.phase)
        thread.public = True
        thread.holder = source.committee.name
        thread.holder_ref = str(source.committee.uuid)
        thread.due = state.due
        return Matter(
            thread=thread,
            description=opened_payload["description"],
            place=voice.place,
            place_path=voice.place_path,
            opened_at=voice.recorded_at,
            holder=source.committee,
            version=1,
            **build_matter_db_values(state),
        )
