"""Reading a unit's words on a matter for a danger, which is then raised on one of the matter's reports."""

from __future__ import annotations

from django.db.models import QuerySet

from mulin.apps.voice.actions import attention
from mulin.apps.voice.actions.locking import lock_voice
from mulin.apps.voice.actions.transition import MatterTransaction
from mulin.apps.voice.models import Matter, Voice
from mulin.core.danger.reading import DangerSign
from mulin.core.danger.work_reports import read_danger_in_work_report, tells_of_worsening
from mulin.core.events import FaultFound, publish_event
from mulin.core.places.queries import get_community_path


def _list_active_voices(matter: Matter) -> QuerySet[Voice]:
    voices = Voice.objects.filter(links__matter=matter, links__undone_at=None, words__shredded_at=None)
    return voices.exclude(state__in=Voice.GONE).select_related("thread").order_by("pk")


def _is_known(sign: DangerSign, voices: QuerySet[Voice]) -> bool:
    if sign.is_sure:
        return voices.filter(danger=sign.kind).exists()
    return voices.exclude(danger="", possible_danger="").exists()


def _register_as_report(locked: MatterTransaction, text: str) -> None:
    """Make a report of the words, for a matter whose own reports are all withdrawn or erased."""
    now = locked.writer.now
    fault = FaultFound(
        answer="",
        words=text,
        place_path=locked.matter.place_path,
        person="",
        photo=b"",
        urgent=True,
        found_at=now,
        by=locked.writer.by.ref,
        at=now,
    )
    publish_event(fault)


def note_unit_words(locked: MatterTransaction, text: str, *, needs_others: bool = False) -> None:
    """Raise the alarm, or have a worker check, if what a unit wrote shows a danger that is not mended.

    A unit that works on a known danger names it in every note, which is no news. It is news if the danger grows, or
    if the unit `needs_others`: it gives the matter up or will not take it.
    """
    matter = locked.matter
    sign = read_danger_in_work_report(text, subject=matter.title)
    if sign is None:
        return

    voices = _list_active_voices(matter)
    is_news_even_if_known = sign.is_sure and (needs_others or tells_of_worsening(text))
    if _is_known(sign, voices) and not is_news_even_if_known:
        return

    # A report's own community is told, so one from where the matter lies is preferred.
    local_voices = voices.filter(place_path__startswith=get_community_path(matter.place_path))
    first_voice = local_voices.first() or voices.first()
    if first_voice:
        attention.note_unit_warning(lock_voice(first_voice.thread.number), text, sign, locked.writer.now)
    elif sign.is_sure:
        _register_as_report(locked, text)
