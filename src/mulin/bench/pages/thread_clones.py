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
from typing import Any, NamedTuple

from django.db.models import Model

from mulin.apps.voice import search
from mulin.apps.voice.actions.next_steps import backfill_next_steps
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
MOMENT = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d\S*")  # such as 2026-03-01T09:30:00+08:00
_SEALED_UUID = re.compile(r'"sealed":"([0-9a-f-]{36})"')  # in a payload's JSON, the reference to a sealed text


def clone_row[Row: Model](row: Row, by: timedelta, /, **changes: Any) -> Row:
    """Return an unsaved copy of a row with a new UUID, all dates shifted by `by`, and the given changes."""
    values: dict[str, Any] = {}
    for column in row._meta.concrete_fields:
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
    sealed: dict[str, str]  # the sealed texts that the entries refer to, by UUID

    @property
    def opened_at(self) -> datetime:
        """The time at which the first thread of the matter or report to be cloned was opened."""
        return self.threads[0].opened_at

    @property
    def is_open(self) -> bool:
        """Whether the source matter or voice is still open."""
        if self.matter:
            return self.matter.phase != Phase.CLOSED
        return self.voices[0].state == Voice.State.WAITING


def list_cloneable_matters_and_voices() -> tuple[list[CloneSource], list[CloneSource]]:
    """Return the matters and the unlinked voices that can be cloned, leaving out any that refer to other threads."""
    texts = {str(sealed.uuid): sealed.text for sealed in Sealed.objects.all()}
    entries_by_thread: dict[int, list[Entry]] = {}
    for entry in Entry.objects.order_by("seq"):
        entries_by_thread.setdefault(entry.thread_id, []).append(entry)

    voices = {voice.pk: voice for voice in Voice.objects.select_related("thread", "speaker")}
    voices_by_matter: dict[int, list[Voice]] = {}
    for link in VoiceLink.objects.filter(undone_at=None).order_by("pk"):
        voices_by_matter.setdefault(link.matter_id, []).append(voices[link.voice_id])

    matter_sources = []
    for matter in Matter.objects.select_related("thread").order_by("pk"):
        # The voice that opened the matter comes first.
        linked_voices = sorted(voices_by_matter[matter.pk], key=lambda voice: voice.thread_id != matter.thread_id)
        matter_sources.append(_collect_thread_data_for_cloning(linked_voices, matter, entries_by_thread, texts))

    unlinked_voices = [voice for voice in voices.values() if voice.state != Voice.State.LINKED]
    voice_sources = [
        _collect_thread_data_for_cloning([voice], None, entries_by_thread, texts) for voice in unlinked_voices
    ]
    return [source for source in matter_sources if source], [source for source in voice_sources if source]


def _collect_thread_data_for_cloning(
    voices: list[Voice], matter: Matter | None, entries_by_thread: Mapping[int, list[Entry]], texts: Mapping[str, str]
) -> CloneSource | None:
    """Gather what a clone needs, or return None if one of the entries cannot be cloned."""
    entries = [entry for voice in voices for entry in entries_by_thread[voice.thread_id]]
    entries.sort(key=lambda entry: entry.seq)
    if any(entry.verb in UNCLONEABLE_EVENT_TYPES for entry in entries):
        return None

    sealed_uuids = {sealed_uuid for entry in entries for sealed_uuid in _SEALED_UUID.findall(entry.payload)}
    return CloneSource(
        threads=[voice.thread for voice in voices],
        voices=voices,
        matter=matter,
        entries=entries,
        sealed={sealed_uuid: texts[sealed_uuid] for sealed_uuid in sealed_uuids},
    )


@dataclass
class PayloadRewriter:
    """The replacement identifiers, MACs and date shift for the entry payloads of one clone."""

    by: timedelta  # how far dates are shifted
    # From a string in the original's payloads to the string that replaces it in the clone's. The strings are the UUIDs
    # of sealed texts, commitments and reporters, the threads' reference numbers, and the reporters' place paths.
    names: dict[str, str] = field(default_factory=dict)
    macs: dict[str, str] = field(default_factory=dict)  # by the UUID of a clone's sealed text

    @singledispatchmethod
    def rewrite_value(self, value: Any) -> Any:
        """Return a payload value with its identifiers replaced and its dates shifted for the clone."""
        return value

    @rewrite_value.register
    def _rewrite_dict(self, value: dict) -> dict[str, Any]:  # type: ignore[type-arg]
        if "sealed" in value:
            sealed_uuid = self.names[value["sealed"]]
            return {**value, "sealed": sealed_uuid, "mac": self.macs[sealed_uuid]}

        rewritten = {}
        for key, member in value.items():
            # `class_from` names a version of the urgency class, so that date must not be shifted.
            rewritten[self.rewrite_value(key)] = member if key == "class_from" else self.rewrite_value(member)
        return rewritten

    @rewrite_value.register
    def _rewrite_list(self, value: list) -> list[Any]:  # type: ignore[type-arg]
        return [self.rewrite_value(member) for member in value]

    @rewrite_value.register
    def _rewrite_str(self, value: str) -> str:
        if value in self.names:
            return self.names[value]
        if DAY.fullmatch(value):
            return (date.fromisoformat(value) + self.by).isoformat()
        if MOMENT.fullmatch(value):
            return (datetime.fromisoformat(value) + self.by).isoformat()
        return value


class _Neighbour(NamedTuple):
    """A resident who can be the reporter of a cloned report."""

    person_id: int
    person_uuid: str
    place_id: int
    place_path: str


def _get_community_code(place_path: str) -> str:
    _subdistrict_code, community_code, *_lower_codes = place_path.split("/")
    return community_code


class CloneContext:
    """The residents who can be reporters of cloned reports, and the reference numbers issued so far."""

    def __init__(self, seed: int) -> None:
        self.chance = random.Random(f"twins {seed}")
        self.series = {(series.place_code, series.year): series.last for series in Series.objects.all()}  # last serials

        self.neighbours: dict[str, list[_Neighbour]] = {}
        residents = Person.objects.order_by("pk").values_list("pk", "uuid", "place_id", "place_path")
        for person_id, person_uuid, place_id, place_path in residents:
            community_code = _get_community_code(place_path)
            neighbour = _Neighbour(person_id, str(person_uuid), place_id, place_path)
            self.neighbours.setdefault(community_code, []).append(neighbour)

    def issue_next_number(self, like: str, day: date) -> str:
        """Return the next reference number for the same place as `like`, in the year of `day`."""
        code, _dash, _year_and_serial = like.partition("-")
        serial = self.series.get((code, day.year), 0) + 1
        self.series[(code, day.year)] = serial
        return format_register_number(code, day.year, serial)

    def save_number_series(self) -> None:
        """Store the last issued reference numbers, so that later threads continue from them."""
        for (code, year), last_serial in self.series.items():
            Series.objects.update_or_create(place_code=code, year=year, defaults={"last": last_serial})


@dataclass
class CloneBatch:
    """The unsaved rows of many clones, grouped in the order in which they can be inserted."""

    threads: list[Thread] = field(default_factory=list)
    sealed: list[Sealed] = field(default_factory=list)
    keys: list[SealKey] = field(default_factory=list)
    voices: list[Voice] = field(default_factory=list)
    matters: list[Matter] = field(default_factory=list)
    rest: dict[type[Model], list[Model]] = field(default_factory=dict)
    entries: list[tuple[Thread, EntryData]] = field(default_factory=list)

    def add(self, row: Model) -> None:
        """Add a row that no other row of the batch refers to."""
        self.rest.setdefault(type(row), []).append(row)

    def insert(self) -> None:
        """Insert the batch's rows, index them for search, and append its entries in time order."""
        with write_to_register(by=SYSTEM, now=max(entry.at for _thread, entry in self.entries)) as writer:
            referenced_rows: list[list[Any]] = [self.threads, self.sealed, self.keys, self.voices, self.matters]
            for rows in (*referenced_rows, *self.rest.values()):
                if rows:
                    type(rows[0])._default_manager.bulk_create(rows)

            search_index.refresh_search_index(search.VOICE, [voice.pk for voice in self.voices])
            search_index.refresh_search_index(search.MATTER, [matter.pk for matter in self.matters])

            def get_entry_time(thread_and_entry: tuple[Thread, EntryData]) -> datetime:
                _thread, entry = thread_and_entry
                return entry.at

            writer.pending += sorted(self.entries, key=get_entry_time)


class RelatedRows:
    """The links, commitments, assessments, call requests and attachments of the demo's matters, read once."""

    def __init__(self) -> None:
        self.rows: dict[type[Model], dict[int, list[Any]]] = {}
        matter_rows: list[VoiceLink | Commitment | Evaluation | CallRequest] = [
            *VoiceLink.objects.order_by("pk"),
            *Commitment.with_unpromised.order_by("pk"),
            *Evaluation.objects.select_related("comment").order_by("pk"),
            *CallRequest.objects.order_by("pk"),
        ]
        for row in matter_rows:
            self.rows.setdefault(type(row), {}).setdefault(row.matter_id, []).append(row)

        for file in Attachment.objects.order_by("pk"):
            self.rows.setdefault(Attachment, {}).setdefault(file.thread_id, []).append(file)

    def list_related[Row: Model](self, model: type[Row], key: int) -> list[Row]:
        """Return a model's rows for one matter, or for one thread in the case of attachments."""
        return self.rows.get(model, {}).get(key, [])


def _clone_sealed_texts(source: CloneSource, rewriter: PayloadRewriter, batch: CloneBatch) -> dict[str, Sealed]:
    """Add copies of the sealed texts, with new keys, to the batch and the rewriter; return them by original UUID."""
    copies = {}
    for sealed_uuid, text in source.sealed.items():
        sealed_copy = Sealed(text=text)
        key = secrets.token_bytes(32)
        batch.sealed.append(sealed_copy)
        batch.keys.append(SealKey(sealed=sealed_copy, secret=key))
        rewriter.names[sealed_uuid] = str(sealed_copy.uuid)
        rewriter.macs[str(sealed_copy.uuid)] = compute_text_mac(key, text)
        copies[sealed_uuid] = sealed_copy
    return copies


def clone_thread(
    source: CloneSource, shift: timedelta, town: CloneContext, related: RelatedRows, batch: CloneBatch
) -> None:
    """Add a clone of a matter or voice, with all its rows and entries, to the batch.

    The entries' payloads mention sealed texts, thread numbers, commitments and reporters, and the clone has its own
    of each. Every step that chooses one records the replacement in `rewriter`, so the entries are cloned last.
    """
    rewriter = PayloadRewriter(shift)
    sealed = _clone_sealed_texts(source, rewriter, batch)

    day = to_local_date(source.opened_at + shift)
    for thread in source.threads:
        rewriter.names[thread.number] = town.issue_next_number(thread.number, day)

    if source.matter:
        for commitment in related.list_related(Commitment, source.matter.pk):
            rewriter.names[str(commitment.uuid)] = str(uuid.uuid4())

    # The clones, by the primary key of their originals.
    threads = {}
    voices: dict[int, Voice] = {}
    for thread, voice in zip(source.threads, source.voices, strict=True):
        reporter_fields, path = _pick_random_reporter_for_clone(voice, town, rewriter)
        cloned_thread = clone_row(
            thread,
            shift,
            number=rewriter.names[thread.number],
            place_path=path,
            continues_in=rewriter.names.get(thread.continues_in, ""),
        )
        threads[thread.pk] = cloned_thread
        words_uuid = _find_uuid_of_reported_words(source, thread)
        voices[voice.pk] = clone_row(
            voice,
            shift,
            thread=cloned_thread,
            words=sealed[words_uuid],
            place_path=path,
            slip_mac="",  # the hash of the secret on the original's receipt, which must not open the clone
            stack=None,  # the clone is not among the paper notes that were typed in together with the original
            **reporter_fields,
        )

    batch.threads += threads.values()
    batch.voices += voices.values()
    if source.matter:
        _clone_matter(
            source.matter, shift, related, batch, threads=threads, voices=voices, rewriter=rewriter, sealed=sealed
        )

    for entry in source.entries:
        entry_data = EntryData(
            verb=entry.verb,
            actor=entry.actor,
            on_behalf_of=rewriter.names.get(entry.on_behalf_of, entry.on_behalf_of),
            at=entry.at + shift,
            payload=rewriter.rewrite_value(json.loads(entry.payload)),
        )
        batch.entries.append((threads[entry.thread_id], entry_data))


def _find_uuid_of_reported_words(source: CloneSource, thread: Thread) -> str:
    """Return the UUID of the sealed text that holds what the resident first said in this thread.

    The arrival of a report is recorded as an entry with the verb "heard". Its payload is a JSON string, which refers
    to the resident's words by that UUID.
    """
    heard_payloads = [
        entry.payload for entry in source.entries if entry.thread_id == thread.pk and entry.verb == "heard"
    ]
    return next(
        sealed_uuid for sealed_uuid in source.sealed if any(sealed_uuid in payload for payload in heard_payloads)
    )


def _pick_random_reporter_for_clone(
    voice: Voice, town: CloneContext, rewriter: PayloadRewriter
) -> tuple[dict[str, int | None], str]:
    """Return field values and the place path of a random resident, to be the reporter of a cloned report.

    The rewriter will put this resident and path in place of the original ones. An anonymous report keeps its place.
    """
    if voice.speaker is None:
        return {"place_id": voice.place_id}, voice.place_path

    community_code = _get_community_code(voice.place_path)
    reporter = town.chance.choice(town.neighbours[community_code])
    rewriter.names[str(voice.speaker.uuid)] = reporter.person_uuid
    rewriter.names[voice.place_path] = reporter.place_path
    return {"speaker_id": reporter.person_id, "place_id": reporter.place_id}, reporter.place_path


def _clone_matter(
    matter: Matter,
    shift: timedelta,
    related: RelatedRows,
    batch: CloneBatch,
    *,
    threads: Mapping[int, Thread],
    voices: Mapping[int, Voice],
    rewriter: PayloadRewriter,
    sealed: Mapping[str, Sealed],
) -> None:
    thread = threads[matter.thread_id]
    opening_voice = next(voice for voice in voices.values() if voice.thread is thread)
    place_fields = {"place_id": opening_voice.place_id, "place_path": opening_voice.place_path}
    # `klass_from` names a version of the urgency class, so it is passed to keep it from being shifted.
    cloned_matter = clone_row(matter, shift, thread=thread, klass_from=matter.klass_from, **place_fields)
    batch.matters.append(cloned_matter)

    for link in related.list_related(VoiceLink, matter.pk):
        if link.voice_id in voices:
            same_as = voices.get(link.same_as_id) if link.same_as_id else None
            batch.add(clone_row(link, shift, voice=voices[link.voice_id], matter=cloned_matter, same_as=same_as))

    for commitment in related.list_related(Commitment, matter.pk):
        batch.add(
            clone_row(commitment, shift, matter=cloned_matter, uuid=uuid.UUID(rewriter.names[str(commitment.uuid)]))
        )

    for evaluation in related.list_related(Evaluation, matter.pk):
        comment = sealed.get(str(evaluation.comment.uuid)) if evaluation.comment else None
        batch.add(
            clone_row(evaluation, shift, matter=cloned_matter, voice=voices[evaluation.voice_id], comment=comment)
        )

    for call in related.list_related(CallRequest, matter.pk):
        batch.add(clone_row(call, shift, matter=cloned_matter))

    for file in related.list_related(Attachment, matter.thread_id):
        batch.add(clone_row(file, shift, thread=thread))


def clone_matters_to_target_count(matters: int, *, others: int, seed: int) -> Iterator[int]:
    """Clone until the town has `matters` matters, one in twenty open, plus `others` voices; yield progress."""
    town = CloneContext(seed)
    related = RelatedRows()
    matter_sources, voice_sources = list_cloneable_matters_and_voices()

    missing_count = max(0, matters - Matter.objects.count())
    open_sources = [source for source in matter_sources if source.is_open]
    closed_sources = [source for source in matter_sources if not source.is_open]
    open_count = missing_count // 20

    # Each planned clone is a source and the number of days by which it is moved back.
    plan = [(town.chance.choice(open_sources), town.chance.randint(0, OPEN_SPREAD_DAYS)) for _ in range(open_count)]
    plan += [
        (town.chance.choice(closed_sources), town.chance.randint(0, CLOSED_SPREAD_DAYS))
        for _ in range(missing_count - open_count)
    ]
    for _ in range(others):
        source = town.chance.choice(voice_sources)
        days_back = 0 if source.is_open else town.chance.randint(0, CLOSED_SPREAD_DAYS)
        plan.append((source, days_back))

    def get_clone_opening_time(planned_clone: tuple[CloneSource, int]) -> datetime:
        original, days_back = planned_clone
        return original.opened_at - timedelta(days=days_back)

    # Oldest first, so that reference numbers and register entries follow the clones' dates.
    plan.sort(key=get_clone_opening_time)
    for start in range(0, len(plan), CHUNK):
        batch = CloneBatch()
        for source, days_back in plan[start : start + CHUNK]:
            clone_thread(source, -timedelta(days=days_back), town, related, batch)
        batch.insert()
        yield min(start + CHUNK, len(plan))

    town.save_number_series()
    backfill_matter_rounds(using="default")
    backfill_next_steps()
