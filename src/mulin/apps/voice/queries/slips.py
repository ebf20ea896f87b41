"""What whoever carries slips round needs of them: the door, the subject, and the order in which one walks."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from mulin.apps.voice.models import Voice, VoiceLink
from mulin.apps.voice.rules import titles
from mulin.core.places.normal import as_walked
from mulin.core.places.queries import community_path, community_title, full_address


def _at_a_door(voice: Voice) -> bool:
    return voice.place_path.count("/") > max(community_path(voice.place_path).count("/"), 1)


def door_of(voice: Voice) -> str:
    """Where in its community the slip is handed in; empty when she named no door."""
    if not _at_a_door(voice):
        return voice.address
    return full_address(voice.place).removeprefix(f"{community_title(voice.place_path)} ")


def subjects(voices: Sequence[Voice]) -> dict[int, str]:
    """What each is about, for the outside of its slip: its matter's public title, else a clause that names nobody.

    Where the words have no such clause, or were erased, only their kind is told.
    """
    links = VoiceLink.objects.filter(voice__in=voices, undone_at=None).order_by("pk")
    public = dict(links.values_list("voice", "matter__title"))
    return {
        voice.pk: public.get(voice.pk)
        or titles.suggested(voice.words.text, (voice.speaker_name, voice.speaker.name if voice.speaker else ""))
        or voice.get_kind_display()
        for voice in voices
    }


def round_of(numbers: Iterable[str], *, named_only: bool) -> list[str]:
    """The numbers in the order one walks: door by door in each community, then written addresses, then the rest."""
    rows = Voice.objects.filter(thread__number__in=list(numbers)).select_related("thread")
    if named_only:
        rows = rows.exclude(speaker=None, speaker_group=None, speaker_name="")

    def order(voice: Voice) -> tuple[int, list[str], int]:
        rank = 0 if _at_a_door(voice) else 1 if voice.address else 2
        return rank, as_walked(voice.place_path + (voice.address if rank else "")), voice.pk

    return [voice.thread.number for voice in sorted(rows, key=order)]
