"""The locations and supplements that a matter's speakers gave, without their identities.

A voice is one resident's report, and its speaker is that resident. A matter is the problem that voices are about.
A unit reads only what the speaker was told beforehand that it would read, as `unit_reading` cleans it. Local workers
read everything.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import cache
from typing import Any, NamedTuple
from uuid import UUID

from django.db.models import CharField, IntegerField, Q, QuerySet, UUIDField, Value
from django.db.models.functions import Cast
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Correction, Evaluation, Matter, Transcript, Voice
from mulin.apps.voice.queries.location import describe_nearest_building
from mulin.apps.voice.queries.unit_reading import SpokenText, clean_texts_for_unit
from mulin.apps.voice.rules.attachment_roles import (
    RECORDING_ROLES,
    REPORT_RECORDING,
    RESIDENT_PHOTO_ROLES,
    WITHHOLDABLE_PHOTO_ROLES,
)
from mulin.apps.voice.rules.door_numbers import find_door_numbers, read_flat_numbers
from mulin.apps.voice.rules.second_thoughts import SECOND_THOUGHTS_TIME
from mulin.core.places.geometry import format_degrees
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import coarsen_place_to_building
from mulin.core.records.models import Attachment
from mulin.core.records.writing import load_thread_entries

MAX_VOICES_SHOWN = 50  # voices that a matter's page loads
MAX_SUPPLEMENTS_SHOWN = 100  # of the latest things that were added to a matter
FILE_COLUMNS: dict[str, Any] = {"uuid": UUIDField(), "width": IntegerField(), "height": IntegerField()}
_WITHHELD_PHOTOS = Q(role__in=WITHHOLDABLE_PHOTO_ROLES, thread__voice__photos_withheld=True)
# The files that no unit sees: screenshots of a group chat, and a report's photos until a worker sends them.
HIDDEN_FROM_UNIT = Q(audience__in=Attachment.KEPT_BY_APP) | _WITHHELD_PHOTOS


@dataclass(frozen=True)
class ReportedLocation:
    """One speaker's location for a problem; `at_home` means the speaker agreed that the unit sees the door."""

    words: str
    place: str = ""
    at_home: bool = False
    point: str = ""
    nearby_place: str = ""
    thread_id: int = field(default=0, compare=False)  # of its report
    path: str = field(default="", compare=False)  # of its known place


@dataclass(frozen=True)
class Supplement:
    """The text, photos or recording that a speaker added at one time; `number` is the voice's number."""

    at: datetime
    what: str
    text: str
    number: str
    photos: Sequence[_SupplementRow] = ()
    is_unsolved_reason: bool = False  # why it is not solved is read before everything else
    recording: UUID | None = None
    transcript: Transcript | None = None  # of the recording; a unit never gets the row


@dataclass(frozen=True)
class SpeakerInput:
    """A matter's reported locations and supplements: reasons why it is unsolved first, then the newest."""

    spots: Sequence[ReportedLocation]
    added: Sequence[Supplement]
    spot_voice_numbers: Sequence[str] = ()

    @property
    def has_unsolved_reason(self) -> bool:
        """Return whether the first supplement says why the matter is not solved."""
        return bool(self.added) and self.added[0].is_unsolved_reason

    def list_location_lines(self, public_location: str) -> list[str]:
        """Return a matter's public location and the first reported one, without repeating how the latter begins."""
        reported = f"{self.spots[0].words} {self.spots[0].place}".strip() if self.spots else ""
        lines = [reported] if reported.startswith(public_location) else [public_location, reported]
        return [line for line in lines if line]


def _load_located_voices(matter: int) -> QuerySet[Voice]:
    voices = Voice.objects.filter(links__matter=matter, links__undone_at=None)
    return voices.select_related("thread", "place", "spot", "speaker", "spoken_by").order_by("pk")[:MAX_VOICES_SHOWN]


def _find_readable_spot(voice: Voice, words: str) -> Place | None:
    """Return a voice's known place; its building if it is a door that was taken out of the location's `words`."""
    spot = voice.spot
    if spot is None or spot.kind != Kind.DOOR:
        return spot

    flats = read_flat_numbers(spot.number)
    was_taken_out = flats <= read_flat_numbers(voice.where) and not flats <= read_flat_numbers(words)
    return coarsen_place_to_building(spot) if was_taken_out else spot


def _build_reported_locations(voices: Sequence[Voice], *, staff: bool) -> Iterator[ReportedLocation]:
    """Yield the location that each voice gives for the problem.

    `voice.where` is the location in the speaker's words, and `voice.spot` the known place that they name.
    `voice.place` is the speaker's own door, or else the community. That door is stored as the `spot` only if the
    speaker agreed that the unit sees it.
    """
    locations = [SpokenText(voice, voice.shown_where, is_location=True) for voice in voices]
    texts = [location.text for location in locations] if staff else clean_texts_for_unit(locations)

    for voice, words in zip(voices, texts, strict=True):
        point = ""
        beside = ""
        if voice.lat_e7 and voice.lon_e7:
            point = f"{format_degrees(voice.lat_e7)},{format_degrees(voice.lon_e7)}"
            beside = describe_nearest_building((voice.lon_e7, voice.lat_e7))

        name = ""
        at_home = False
        if spot := _find_readable_spot(voice, words):
            is_named_in_words = build_name_key(spot.title) in build_name_key(words)
            name = "" if is_named_in_words else spot.title
            at_home = spot.kind == Kind.DOOR and spot.pk == voice.place_id

        if words or spot or point:
            yield ReportedLocation(words, name, at_home, point, beside, voice.thread_id, spot.path if spot else "")


def _was_overruled(spot: ReportedLocation, matter: Matter) -> bool:
    """Return whether a worker put a matter elsewhere than the report from which it was opened."""
    is_on_same_branch = spot.path.startswith(matter.place_path) or matter.place_path.startswith(spot.path)
    return spot.thread_id == matter.thread_id and not spot.at_home and not is_on_same_branch


def drop_corrected_locations(matter: Matter, spots: Sequence[ReportedLocation]) -> list[ReportedLocation]:
    """Leave out a location that was the matter's place until a worker corrected it, or the unit would go there."""
    spots = [spot for spot in spots if not _was_overruled(spot, matter)]
    doubtful_words = {spot.words for spot in spots if spot.words not in matter.where and not spot.at_home}
    if not doubtful_words:
        return list(spots)

    entries = load_thread_entries(matter.thread)
    former_places = {entry.payload.get("where") for entry in entries if entry.verb in {"opened", "edited"}}
    corrected_words = doubtful_words & former_places if matter.where else set()
    return [spot for spot in spots if spot.words not in corrected_words]


def list_locations_for_unit(voices: Iterable[Voice]) -> list[ReportedLocation]:
    """Return the locations that the speakers of these reports knew the unit would read, each once."""
    readable_voices = [voice for voice in voices if voice.for_unit and voice.state not in Voice.GONE]
    return list(dict.fromkeys(_build_reported_locations(readable_voices, staff=False)))


class _SupplementRow(NamedTuple):
    """One row of the supplements union; a column that a kind does not have holds a filler."""

    kind: str  # "judged": an evaluation; "added": more text; "photo"; "aloud": a recording
    voice: int
    at: datetime
    text: str | None  # of a recording: its role
    yes: bool  # of an evaluation: solved; of more text: the problem is back
    for_unit: bool  # the unit may read the text
    round: int  # of an evaluation
    uuid: UUID | None  # this and the size are of a photo or recording
    width: int | None
    height: int | None

    @property
    def says_solved(self) -> bool:
        """Whether an evaluation says that the problem is solved."""
        return self.yes

    @property
    def says_problem_is_back(self) -> bool:
        """Whether an added text says that the problem has come back."""
        return self.yes

    @property
    def is_original_recording(self) -> bool:
        """Whether a recording came with the voice itself, and not with a later text or evaluation."""
        return self.text == REPORT_RECORDING


def _build_sql_text_literal(kind: str) -> Value:
    return Value(kind, output_field=CharField())


@cache
def _build_supplement_querysets() -> tuple[QuerySet[Any, Any], ...]:
    """Build the evaluation, supplement, photo and recording querysets with the columns of `_SupplementRow`.

    They are built once and cached, so callers run only copies of them.
    """
    empty_text = _build_sql_text_literal("")
    not_yes = Value(value=False)
    not_for_unit = Value(value=False)
    no_round = Value(0)
    no_file = [Cast(Value(None), field) for field in FILE_COLUMNS.values()]

    # The columns are: kind, voice, at, text, yes, for_unit, round, and then the file's uuid, width and height.
    evaluations = Evaluation.objects.values_list(
        _build_sql_text_literal("judged"), "voice", "at", "comment__text", "solved", "for_unit", "round", *no_file
    )
    additions = Correction.objects.values_list(
        _build_sql_text_literal("added"), "voice", "at", "words__text", "again", "for_unit", no_round, *no_file
    )
    photos = Attachment.objects.filter(role__in=RESIDENT_PHOTO_ROLES).values_list(
        _build_sql_text_literal("photo"),
        "thread__voice",
        "at",
        empty_text,
        not_yes,
        not_for_unit,
        no_round,
        *FILE_COLUMNS,
    )
    recordings = Attachment.objects.filter(role__in=RECORDING_ROLES).values_list(
        _build_sql_text_literal("aloud"), "thread__voice", "at", "role", not_yes, not_for_unit, no_round, *FILE_COLUMNS
    )
    return evaluations, additions, photos, recordings


def _load_supplement_rows(voices: Iterable[int], matter: int | None, *, staff: bool) -> list[_SupplementRow]:
    """Return the latest additions to these voices, and their evaluations of the matter, in one query."""
    voice_ids = list(voices)
    evaluations, additions, photos, recordings = _build_supplement_querysets()
    if not staff:
        photos = photos.exclude(HIDDEN_FROM_UNIT)

    rows = evaluations.filter(voice__in=voice_ids, matter=matter).union(
        additions.filter(voice__in=voice_ids),
        photos.filter(thread__voice__in=voice_ids),
        recordings.filter(thread__voice__in=voice_ids),
        all=True,
    )
    return [_SupplementRow(*row) for row in rows.order_by("-at")[:MAX_SUPPLEMENTS_SHOWN]]


def _describe_supplement_kind(row: _SupplementRow) -> str:
    if row.kind == "judged":
        return _("认为已解决") if row.says_solved else _("未解决的原因")
    return _("问题再次出现") if row.says_problem_is_back else _("补充")


def _supplement_explains_why_unsolved(row: _SupplementRow, matter: Matter) -> bool:
    """Return whether an evaluation or an added text says why the matter is still not solved."""
    if row.kind == "judged":
        return _is_recent_negative_evaluation(row, matter)
    return _is_text_about_reopening(row, matter)


def _is_recent_negative_evaluation(row: _SupplementRow, matter: Matter) -> bool:
    """Return whether an evaluation says "not solved" of the current round of work, or of the one before.

    Reopening a matter starts a new round, so the evaluations that reopened it belong to the previous round.
    """
    previous_round = matter.round - 1
    return not row.says_solved and row.round >= previous_round


def _is_text_about_reopening(row: _SupplementRow, matter: Matter) -> bool:
    """Return whether a text of the current round says that the problem is back, or came soon after a reopening.

    Answering "not solved" takes one press, and the speaker then has `SECOND_THOUGHTS_TIME` in which to add to it.
    """
    round_started_at = matter.clock_start
    if row.at < round_started_at:
        return False

    was_reopened = matter.round > 1
    follows_reopening = was_reopened and row.at - round_started_at < SECOND_THOUGHTS_TIME
    return row.says_problem_is_back or follows_reopening


def _group_photos_by_voice_and_time(rows: list[_SupplementRow]) -> dict[tuple[int, datetime], list[_SupplementRow]]:
    """Group the photos among rows that come newest first; the groups come oldest first."""
    photos: dict[tuple[int, datetime], list[_SupplementRow]] = defaultdict(list)
    for row in reversed(rows):
        if row.kind == "photo":
            photos[row.voice, row.at].append(row)
    return photos


class _UnclaimedFiles:
    """The photos and recordings among the rows that are not shown with a text yet.

    A file belongs to the text that the same voice sent at the same time, so both dicts are keyed by (voice id, time).
    A text claims its files by removing them from these dicts.
    """

    def __init__(self, rows: list[_SupplementRow], recordings: Sequence[_SupplementRow]) -> None:
        self.photos = _group_photos_by_voice_and_time(rows)
        self.recordings = {(row.voice, row.at): row.uuid for row in recordings if not row.is_original_recording}


def _read_supplement_texts(rows: list[_SupplementRow], voices: dict[int, Voice], *, staff: bool) -> list[str]:
    """Return each row's text as staff or a unit may read it, which may be ""."""
    if staff:
        return [voices[row.voice].hide_caller_details(row.text or "") for row in rows]

    texts = [(row.text or "") if row.for_unit else "" for row in rows]
    return clean_texts_for_unit([SpokenText(voices[row.voice], text) for row, text in zip(rows, texts, strict=True)])


def _build_text_supplements(
    rows: list[_SupplementRow],
    unclaimed: _UnclaimedFiles,
    voices: dict[int, Voice],
    matter: Matter | None,
    *,
    staff: bool,
) -> list[Supplement]:
    """Return the evaluations and added texts that have words or photos to show; each claims its files."""
    text_rows = [row for row in rows if row.kind not in {"photo", "aloud"}]
    texts = _read_supplement_texts(text_rows, voices, staff=staff)

    supplements = []
    for row, text in zip(text_rows, texts, strict=True):
        sent_together = (row.voice, row.at)
        if text or sent_together in unclaimed.photos:
            supplement = Supplement(
                at=row.at,
                what=_describe_supplement_kind(row),
                text=text,
                number=voices[row.voice].thread.number,
                photos=unclaimed.photos.pop(sent_together, ()),
                is_unsolved_reason=matter is not None and _supplement_explains_why_unsolved(row, matter),
                recording=unclaimed.recordings.pop(sent_together, None),
            )
            supplements.append(supplement)
    return supplements


def _build_lone_recording_supplements(
    recordings: Iterable[_SupplementRow], unclaimed: _UnclaimedFiles, voices: dict[int, Voice], *, includes_report: bool
) -> Iterator[Supplement]:
    """Yield the recordings that are shown without a text: the voice's own, and those that no shown text claimed.

    A recording stays unclaimed if it came with an evaluation that has no comment, or that is of another matter.
    """
    for row in recordings:
        is_unclaimed = (row.voice, row.at) in unclaimed.recordings
        is_shown = includes_report if row.is_original_recording else is_unclaimed
        if is_shown:
            number = voices[row.voice].thread.number
            yield Supplement(at=row.at, what=_("录音"), text="", number=number, recording=row.uuid)


def _build_lone_photo_supplements(unclaimed: _UnclaimedFiles, voices: dict[int, Voice]) -> Iterator[Supplement]:
    """Yield the photos that no text claimed, such as those that came with the voice itself."""
    for (voice_id, at), sent_photos in unclaimed.photos.items():
        number = voices[voice_id].thread.number
        yield Supplement(at=at, what=_("反映时提供的照片"), text="", number=number, photos=sent_photos)


def _map_transcripts(rows: list[_SupplementRow], voices: dict[int, Voice]) -> dict[UUID | None, Transcript]:
    """Return the transcripts of the recordings among the rows, by the recording's uuid."""
    recording_uuids = [row.uuid for row in rows if row.kind == "aloud" and row.uuid]
    transcripts = list(Transcript.objects.filter(recording__uuid__in=recording_uuids).select_related("recording"))
    for transcript in transcripts:
        transcript.voice = voices[transcript.voice_id]  # saves a query for each
    return {transcript.recording.uuid: transcript for transcript in transcripts}


def _list_confirmed_text_rows(rows: list[_SupplementRow], transcripts: Iterable[Transcript]) -> list[_SupplementRow]:
    """Return the additions and evaluations that came with a recording once more, with its confirmed text as theirs."""
    texts = {
        (transcript.voice_id, transcript.recording.at): transcript.confirmed_text
        for transcript in transcripts
        if transcript.confirmed_text and transcript.recording.role != REPORT_RECORDING
    }
    spoken_rows = [row for row in rows if row.kind in {"added", "judged"} and (row.voice, row.at) in texts]
    return [row._replace(text=texts[row.voice, row.at]) for row in spoken_rows]


def _build_voice_supplements(
    voices: dict[int, Voice], matter: Matter | None, *, staff: bool, includes_report: bool = True
) -> Iterator[Supplement]:
    """Yield the texts with their files, then the files that belong to no text.

    `includes_report` adds the recording that came with the voice itself.
    """
    shown_ids = [voice_id for voice_id, voice in voices.items() if staff or not voice.confidential]
    if not shown_ids:
        return

    rows = _load_supplement_rows(shown_ids, matter.pk if matter else None, staff=staff)
    transcripts = _map_transcripts(rows, voices)
    if not staff:
        rows += _list_confirmed_text_rows(rows, transcripts.values())

    # A recording identifies its speaker, so a unit never gets it.
    recordings = [row for row in rows if row.kind == "aloud" and staff]
    unclaimed = _UnclaimedFiles(rows, recordings)

    supplements = _build_text_supplements(rows, unclaimed, voices, matter, staff=staff)
    supplements += _build_lone_recording_supplements(recordings, unclaimed, voices, includes_report=includes_report)
    for supplement in supplements:
        yield replace(supplement, transcript=transcripts.get(supplement.recording))
    yield from _build_lone_photo_supplements(unclaimed, voices)


def load_locations_and_supplements(
    matter: Matter, *, staff: bool, voices: Sequence[Voice] | None = None
) -> SpeakerInput:
    """Return the locations and supplements that a matter's speakers allowed the unit to read.

    `staff` adds what only local workers may read. Pass `voices` if they are already loaded.
    """
    linked_voices = _load_located_voices(matter.pk) if voices is None else voices
    active_voices = [voice for voice in linked_voices if voice.state not in Voice.GONE]
    supplements = sorted(
        _build_voice_supplements({voice.pk: voice for voice in active_voices}, matter, staff=staff),
        key=lambda supplement: (supplement.is_unsolved_reason, supplement.at),
        reverse=True,
    )

    readable_voices = [voice for voice in active_voices if staff or voice.for_unit]
    located = [voice for voice in readable_voices if voice.where or voice.spot or voice.lat_e7]
    spots = list(dict.fromkeys(_build_reported_locations(located, staff=staff)))
    return SpeakerInput(
        spots=spots if staff else drop_corrected_locations(matter, spots),
        added=supplements,
        spot_voice_numbers=[voice.thread.number for voice in located],
    )


def list_voice_supplements(voice: Voice, matter: Matter | None) -> list[Supplement]:
    """Return one voice's supplements, newest first, for its speaker and for staff."""
    return sorted(
        _build_voice_supplements({voice.pk: voice}, matter, staff=True, includes_report=False),
        key=lambda supplement: supplement.at,
        reverse=True,
    )


def find_public_place(voice: Voice) -> Place | None:
    """Return the known place that a voice is about, at most a building."""
    if voice.spot is not None:
        return coarsen_place_to_building(voice.spot)

    # `voice.place` is where the speaker lives. It is the problem's place only if the typed location names that door.
    for door in find_door_numbers(voice.where):
        building = coarsen_place_to_building(voice.place)
        if voice.place.kind == Kind.DOOR and door.matches_path(f"{building.number}/{voice.place.number}/"):
            return building
    return None
