"""Enlarging the benchmark town by cloning the demo's threads onto other days and other residents.

A clone has its own number, its texts sealed under its own keys, and its own entries appended to the hash
chain, so that `mulin verify` accepts the enlarged town just as it accepts the original.
"""

from __future__ import annotations

import json
import random
import re
import secrets
import uuid
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from functools import singledispatchmethod
from typing import Any, TypeVar

from django.db.models import Model

from mulin.apps.voice import search
from mulin.apps.voice.actions.projection import backfill_matter_rounds
from mulin.apps.voice.models import CallRequest, Commitment, Evaluation, Matter, Voice, VoiceLink
from mulin.apps.voice.rules.matter import Phase
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people.models import Person
from mulin.core.records import search as search_index
from mulin.core.records.models import Attachment, Entry, Sealed, SealKey, Series, Thread
from mulin.core.records.numbering import format_register_number
from mulin.core.records.sealed_texts import compute_text_mac
from mulin.core.records.writing import EntryData, write_to_register

CLOSED_SPREAD_DAYS = 1000  # days over which what is closed is spread
OPEN_SPREAD_DAYS = 6  # days over which what is running is spread
CHUNK = 250  # matters of one transaction
UNCLONEABLE_EVENT_TYPES = frozenset(
    {"met", "merged", "unmerged", "recounted", "unlinked", "unlinked_from", "redacted", "corrected"}
)
DAY = re.compile(r"\d{4}-\d\d-\d\d")
MOMENT = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d\S*")

Row = TypeVar("Row", bound=Model)


def clone_row(row: Row, by: timedelta, **changes: Any) -> Row:
    """Return an unsaved copy of a row with a new UUID, all dates shifted by `by`, and the given changes."""
    values: dict[str, Any] = {}
    for column in row._meta.concrete_fields:  # noqa: SLF001 - Django's own documented way to the fields
        if column.primary_key or column.name in changes:
            continue
        value = getattr(row, column.attname)
        if column.name == "uuid":
            value = uuid.uuid4()
        elif isinstance(value, date):  # a datetime is one too
            value += by
        values[column.attname] = value
    return type(row)(**{**values, **changes})


@dataclass
class CloneSource:
    """A matter with its residents' reports (voices), or a report without a matter, that can be cloned."""

    threads: list[Thread]
    voices: list[Voice]
    matter: Matter | None
    entries: list[Entry]
    sealed: dict[str, str]

    @property
    def first(self) -> datetime:
        """The time at which the first thread of the matter or report to be cloned was opened."""
        return self.threads[0].opened_at

    @property
    def lasts(self) -> bool:
        """Whether the source matter or voice is still open."""
        return self.matter.phase != Phase.CLOSED if self.matter else self.voices[0].state == Voice.State.WAITING


def list_cloneable_matters_and_voices() -> tuple[list[CloneSource], list[CloneSource]]:
    """Return the matters and the unlinked voices that can be cloned, leaving out any that refer to other threads."""
    texts = {str(row.uuid): row.text for row in Sealed.objects.all()}
    told: dict[int, list[Entry]] = {}
    for entry in Entry.objects.order_by("seq"):
        told.setdefault(entry.thread_id, []).append(entry)
    voices = {row.pk: row for row in Voice.objects.select_related("thread", "speaker")}
    links: dict[int, list[Voice]] = {}
    for link in VoiceLink.objects.filter(undone_at=None).order_by("pk"):
        links.setdefault(link.matter_id, []).append(voices[link.voice_id])
    matters = []
    others = []
    for matter in Matter.objects.select_related("thread").order_by("pk"):
        mine = sorted(links[matter.pk], key=lambda voice: voice.thread_id != matter.thread_id)
        matters.append(_collect_thread_data_for_cloning(mine, matter, told, texts))
    loose = [voice for voice in voices.values() if voice.state != Voice.State.LINKED]
    others = [_collect_thread_data_for_cloning([voice], None, told, texts) for voice in loose]
    return [one for one in matters if one], [one for one in others if one]


def _collect_thread_data_for_cloning(
    voices: list[Voice], matter: Matter | None, told: Mapping[int, list[Entry]], texts: Mapping[str, str]
) -> CloneSource | None:
    entries = sorted((row for voice in voices for row in told[voice.thread_id]), key=lambda row: row.seq)
    if any(row.verb in UNCLONEABLE_EVENT_TYPES for row in entries):
        return None
    named = {name for row in entries for name in re.findall(r'"sealed":"([0-9a-f-]{36})"', row.payload)}
    return CloneSource(
        [voice.thread for voice in voices], voices, matter, entries, {name: texts[name] for name in named}
    )


@dataclass
class PayloadRewriter:
    """The replacement identifiers, MACs and date shift for the entry payloads of one clone."""

    by: timedelta
    names: dict[str, str] = field(default_factory=dict)
    macs: dict[str, str] = field(default_factory=dict)

    @singledispatchmethod
    def rewrite_value(self, value: Any) -> Any:
        """Return a payload value with its identifiers replaced and its dates shifted for the clone."""
        return value

    @rewrite_value.register
    def _rewrite_dict(self, value: dict) -> dict[str, Any]:  # type: ignore[type-arg]
        if "sealed" in value:
            name = self.names[value["sealed"]]
            return {**value, "sealed": name, "mac": self.macs[name]}
        return {
            self.rewrite_value(key): part if key == "class_from" else self.rewrite_value(part)
            for key, part in value.items()
        }

    @rewrite_value.register
    def _rewrite_list(self, value: list) -> list[Any]:  # type: ignore[type-arg]
        return [self.rewrite_value(part) for part in value]

    @rewrite_value.register
    def _rewrite_str(self, value: str) -> str:
        if value in self.names:
            return self.names[value]
        if DAY.fullmatch(value):
            return (date.fromisoformat(value) + self.by).isoformat()
        if MOMENT.fullmatch(value):
            return (datetime.fromisoformat(value) + self.by).isoformat()
        return value


class CloneContext:
    """The residents who can be reporters of cloned reports, and the reference numbers issued so far."""

    def __init__(self, seed: int) -> None:
        self.chance = random.Random(f"twins {seed}")  # noqa: S311 - a made-up town
        self.series = {(row.place_code, row.year): row.last for row in Series.objects.all()}
        self.neighbours: dict[str, list[tuple[int, str, int, str]]] = {}
        for person in Person.objects.order_by("pk").values_list("pk", "uuid", "place_id", "place_path"):
            pk, name, place, path = person
            self.neighbours.setdefault(path.split("/")[1], []).append((pk, str(name), place, path))

    def issue_next_number(self, like: str, day: date) -> str:
        """Return the next reference number for the same place as `like`, in the year of `day`."""
        code = like.partition("-")[0]
        self.series[(code, day.year)] = last = self.series.get((code, day.year), 0) + 1
        return format_register_number(code, day.year, last)

    def save_number_series(self) -> None:
        """Store the last issued reference numbers, so that later threads continue from them."""
        for (code, year), last in self.series.items():
            Series.objects.update_or_create(place_code=code, year=year, defaults={"last": last})


@dataclass
class CloneBatch:
    """The unsaved rows of many clones, grouped in the order in which they can be inserted."""

    threads: list[Thread] = field(default_factory=list)
    sealed: list[Sealed] = field(default_factory=list)
    keys: list[SealKey] = field(default_factory=list)
    voices: list[Voice] = field(default_factory=list)
    matters: list[Matter] = field(default_factory=list)
    rest: dict[type[Model], list[Model]] = field(default_factory=dict)
    lines: list[tuple[Thread, EntryData]] = field(default_factory=list)

    def add(self, row: Model) -> None:
        """Add a row that no other row of the batch refers to."""
        self.rest.setdefault(type(row), []).append(row)

    def insert(self) -> None:
        """Insert the batch's rows, index them for search, and append its entries in time order."""
        with write_to_register(by=SYSTEM, now=max(line.at for _thread, line in self.lines)) as writer:
            first: list[list[Any]] = [self.threads, self.sealed, self.keys, self.voices, self.matters]
            for rows in (*first, *self.rest.values()):
                if rows:
                    type(rows[0])._default_manager.bulk_create(rows)  # noqa: SLF001
            search_index.refresh_search_index(search.VOICE, [row.pk for row in self.voices])
            search_index.refresh_search_index(search.MATTER, [row.pk for row in self.matters])
            writer.pending += sorted(self.lines, key=lambda pair: pair[1].at)


class RelatedRows:
    """The links, commitments, assessments, call requests and attachments of the demo's matters, read once."""

    def __init__(self) -> None:
        self.rows: dict[type[Model], dict[int, list[Any]]] = {}
        found: list[VoiceLink | Commitment | Evaluation | CallRequest] = [
            *VoiceLink.objects.order_by("pk"),
            *Commitment.with_unpromised.order_by("pk"),
            *Evaluation.objects.select_related("comment").order_by("pk"),
            *CallRequest.objects.order_by("pk"),
        ]
        for row in found:
            self.rows.setdefault(type(row), {}).setdefault(row.matter_id, []).append(row)
        for file in Attachment.objects.order_by("pk"):
            self.rows.setdefault(Attachment, {}).setdefault(file.thread_id, []).append(file)

    def list_related(self, model: type[Row], key: int) -> list[Row]:
        """Return a model's rows for one matter, or for one thread in the case of attachments."""
        return self.rows.get(model, {}).get(key, [])


def clone_thread(
    one: CloneSource, shift: timedelta, town: CloneContext, beside: RelatedRows, batch: CloneBatch
) -> None:
    """Add a clone of a matter or voice, with all its rows and entries, to the batch."""
    words = PayloadRewriter(shift)
    sealed = {}
    for name, text in one.sealed.items():
        row = Sealed(text=text)
        key = secrets.token_bytes(32)
        batch.sealed.append(row)
        batch.keys.append(SealKey(sealed=row, secret=key))
        sealed[name] = row
        words.names[name] = str(row.uuid)
        words.macs[str(row.uuid)] = compute_text_mac(key, text)
    day = to_local_date(one.first + shift)
    for thread in one.threads:
        words.names[thread.number] = town.issue_next_number(thread.number, day)
    for promise in beside.list_related(Commitment, one.matter.pk) if one.matter else ():
        words.names[str(promise.uuid)] = str(uuid.uuid4())
    threads = {}
    voices: dict[int, Voice] = {}
    for thread, voice in zip(one.threads, one.voices, strict=True):
        person, path = _pick_random_reporter_for_clone(voice, town, words)
        twin = clone_row(
            thread,
            shift,
            number=words.names[thread.number],
            place_path=path,
            continues_in=words.names.get(thread.continues_in, ""),
        )
        threads[thread.pk] = twin
        spoken = next(name for name in one.sealed if _is_original_text_of_voice(one, thread, name))
        voices[voice.pk] = clone_row(
            voice, shift, thread=twin, words=sealed[spoken], place_path=path, slip_mac="", stack=None, **person
        )
    batch.threads += threads.values()
    batch.voices += voices.values()
    if one.matter:
        _clone_matter(one.matter, shift, beside, batch, threads=threads, voices=voices, words=words, sealed=sealed)
    for entry in one.entries:
        line = EntryData(
            entry.verb,
            entry.actor,
            words.names.get(entry.on_behalf_of, entry.on_behalf_of),
            entry.at + shift,
            words.rewrite_value(json.loads(entry.payload)),
        )
        batch.lines.append((threads[entry.thread_id], line))


def _is_original_text_of_voice(one: CloneSource, thread: Thread, name: str) -> bool:
    return any(row.thread_id == thread.pk and row.verb == "heard" and name in row.payload for row in one.entries)


def _pick_random_reporter_for_clone(
    voice: Voice, town: CloneContext, words: PayloadRewriter
) -> tuple[dict[str, int | None], str]:
    """Return field values and the place path of a random resident, to be the reporter of a cloned report."""
    if voice.speaker is None:
        return {"place_id": voice.place_id}, voice.place_path
    pk, name, place, path = town.chance.choice(town.neighbours[voice.place_path.split("/")[1]])
    words.names[str(voice.speaker.uuid)] = name
    words.names[voice.place_path] = path
    return {"speaker_id": pk, "place_id": place}, path


def _clone_matter(
    matter: Matter,
    shift: timedelta,
    beside: RelatedRows,
    batch: CloneBatch,
    *,
    threads: Mapping[int, Thread],
    voices: Mapping[int, Voice],
    words: PayloadRewriter,
    sealed: Mapping[str, Sealed],
) -> None:
    thread = threads[matter.thread_id]
    opener = next(voice for voice in voices.values() if voice.thread is thread)
    where = {"place_id": opener.place_id, "place_path": opener.place_path}
    twin = clone_row(matter, shift, thread=thread, klass_from=matter.klass_from, **where)
    batch.matters.append(twin)
    for link in beside.list_related(VoiceLink, matter.pk):
        if link.voice_id in voices:
            first = voices.get(link.same_as_id) if link.same_as_id else None
            batch.add(clone_row(link, shift, voice=voices[link.voice_id], matter=twin, same_as=first))
    for promise in beside.list_related(Commitment, matter.pk):
        batch.add(clone_row(promise, shift, matter=twin, uuid=uuid.UUID(words.names[str(promise.uuid)])))
    for judged in beside.list_related(Evaluation, matter.pk):
        said = sealed.get(str(judged.comment.uuid)) if judged.comment else None
        batch.add(clone_row(judged, shift, matter=twin, voice=voices[judged.voice_id], comment=said))
    for call in beside.list_related(CallRequest, matter.pk):
        batch.add(clone_row(call, shift, matter=twin))
    for file in beside.list_related(Attachment, matter.thread_id):
        batch.add(clone_row(file, shift, thread=thread))


def clone_matters_to_target_count(matters: int, *, others: int, seed: int) -> Iterator[int]:
    """Clone until the town has `matters` matters, one in twenty open, plus `others` voices; yield progress."""
    town = CloneContext(seed)
    beside = RelatedRows()
    told, loose = list_cloneable_matters_and_voices()
    wanted = max(0, matters - Matter.objects.count())
    live = [one for one in told if one.lasts]
    done = [one for one in told if not one.lasts]
    plan = [(town.chance.choice(live), town.chance.randint(0, OPEN_SPREAD_DAYS)) for _ in range(wanted // 20)]
    plan += [
        (town.chance.choice(done), town.chance.randint(0, CLOSED_SPREAD_DAYS)) for _ in range(wanted - wanted // 20)
    ]
    for _ in range(others):
        one = town.chance.choice(loose)
        plan.append((one, 0 if one.lasts else town.chance.randint(0, CLOSED_SPREAD_DAYS)))
    # Oldest first, so that reference numbers and register entries follow the clones' dates.
    plan.sort(key=lambda pair: pair[0].first - timedelta(days=pair[1]))
    for start in range(0, len(plan), CHUNK):
        batch = CloneBatch()
        for one, days in plan[start : start + CHUNK]:
            clone_thread(one, -timedelta(days=days), town, beside, batch)
        batch.insert()
        yield min(start + CHUNK, len(plan))
    town.save_number_series()
    backfill_matter_rounds(using="default")
