"""Recording the delivery or collection of library books as help."""

from __future__ import annotations

from django.db.models import QuerySet

from mulin.apps.timebank.models import Help, Service
from mulin.core.events import BringingCalledOff, BringingWanted
from mulin.core.people.models import Person

State = Help.State
# By whether the books go back to the station. Stored, as the workers read them.
ERRAND_TEXTS = {False: "送书上门：到{}拿书", True: "上门取书：还到{}"}


def _select_delivery_errands(person_uuid: str, *words: str) -> QuerySet[Help]:
    return Help.objects.filter(served__uuid=person_uuid, service=Service.ERRANDS, words__in=words)


def on_book_delivery_wanted(event: BringingWanted) -> None:
    """Create a book delivery errand unless one is already open; one trip carries all of a reader's books."""
    words = ERRAND_TEXTS[event.back].format(event.station)
    open_errands = _select_delivery_errands(event.person, words).filter(state__in=(State.ASKED, State.PLANNED))
    if not open_errands.exclude(planned_until__lt=event.at).exists():
        person = Person.objects.get(uuid=event.person)
        Help.objects.create(
            state=State.ASKED,
            served=person,
            place_path=person.place_path,
            service=Service.ERRANDS,
            words=words,
            requested=True,
            asked_at=event.at,
        )


def on_book_delivery_cancelled(event: BringingCalledOff) -> None:
    """Drop the delivery errands without a helper; a helper already found may have just made the delivery."""
    errand_texts = [text.format(event.station) for text in ERRAND_TEXTS.values()]
    unmatched_errands = _select_delivery_errands(event.person, *errand_texts).filter(state=State.ASKED)
    unmatched_errands.update(state=State.DROPPED, words="", decided_at=event.at)
