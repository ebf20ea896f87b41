"""Keeping a matter or a report where it was closed, even if its end is typed after it has followed a place."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from mulin.apps.voice.models import FormerPlace, Matter, Voice
from mulin.apps.voice.rules.act_times import get_act_time
from mulin.apps.voice.search import MATTER, VOICE
from mulin.core.places.models import Place, PlaceChange
from mulin.core.places.paths import get_community_path
from mulin.core.records.models import Thread
from mulin.core.records.search import refresh_search_index
from mulin.core.records.writing import RegisterWriter

_ENDING_VERBS = ("answered", "referred", "withdrawn", "petition_received")


def _list_moves(thread: Thread) -> list[FormerPlace]:
    moves = FormerPlace.objects.filter(thread=thread, change__undone_at=None)
    return list(moves.select_related("change__place").defer("change__steps").order_by("until", "pk"))


def _was_ended_by(place: Place, change: PlaceChange) -> bool:
    return place.ended_on == change.on and place.path.startswith(change.place.path)


def _locate_at_closing(place: Place, moves: Sequence[FormerPlace], closed_at: datetime | None) -> Place:
    """Return a place as it was after those of the moves that came before a matter's end."""
    for move in reversed(moves):
        place = next((former for former in place.predecessors.all() if _was_ended_by(former, move.change)), place)

    for move in moves:
        was_open = closed_at is None or move.until <= closed_at
        if was_open and place.successor and _was_ended_by(place, move.change):
            place = place.successor
    return place


def _store_place(writer: RegisterWriter, row: Matter | Voice, place: Place) -> None:
    """Put a matter or report at a place; its thread may name only the community."""
    thread_path = place.path if row.thread.place_path == row.place_path else get_community_path(place.path)
    writer.update_thread(row.thread, place_path=thread_path)

    row.place = place
    row.place_path = place.path
    row.save(update_fields=["place", "place_path"])
    refresh_search_index(MATTER if isinstance(row, Matter) else VOICE, [row.pk])


def _move_voice(writer: RegisterWriter, voice: Voice, closed_at: datetime | None, moves: Sequence[FormerPlace]) -> None:
    own_moves = _list_moves(voice.thread)
    if voice.spot:
        voice.spot = _locate_at_closing(voice.spot, own_moves or moves, closed_at)
        voice.save(update_fields=["spot"])
    _store_place(writer, voice, _locate_at_closing(voice.place, own_moves, closed_at))


def _find_voice_end(writer: RegisterWriter, voice: Voice) -> datetime | None:
    """Return when a report stopped waiting; one that was imported as finished never waited."""
    for entry in reversed(writer.list_thread_entries(voice.thread)):
        is_rewording = entry.payload.get("anew")
        if entry.verb in _ENDING_VERBS and not is_rewording:
            return voice.heard_at if entry.payload.get("elsewhere") else get_act_time(entry)
    return None


def move_voice_to_closing_place(writer: RegisterWriter, voice: Voice) -> None:
    """Take a report without a matter back over the moves since its end, or forward again if it waits once more."""
    moves = _list_moves(voice.thread)
    if not moves or voice.thread.kind != "voice" or voice.links.filter(undone_at=None).exists():
        return

    closed_at = None if voice.state == Voice.State.WAITING else _find_voice_end(writer, voice)
    _move_voice(writer, voice, closed_at, moves)


def move_matter_to_closing_place(writer: RegisterWriter, matter: Matter) -> None:
    """Take a matter and its reports back over the moves since its end, or forward again if it is open once more."""
    moves = _list_moves(matter.thread)
    if not moves:
        return

    place = _locate_at_closing(matter.place, moves, matter.closed_at)
    if place == matter.place:
        return

    for voice in Voice.objects.filter(links__matter=matter, links__undone_at=None).select_related("thread", "place"):
        _move_voice(writer, voice, matter.closed_at, moves)

    _store_place(writer, matter, place)  # last, as it shares its thread with its first report
