"""Voices and their state, as lines of a resident's history at the counter."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import FilteredRelation, Prefetch, Q, prefetch_related_objects
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.models import Commitment, Matter, Voice
from mulin.apps.voice.queries.status_labels import get_staff_status
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people import history
from mulin.core.people.history import HistoryItem
from mulin.core.people.models import Person


def _describe_commitments(matter: Matter) -> Iterator[str]:
    for commitment in matter.commitments.all():
        details = {"unit": commitment.owner.title, "what": commitment.what, "day": format_short_date(commitment.due_on)}
        yield _("%(unit)s承诺 %(day)s 前：%(what)s") % details


def _describe_voice_status(voice: Voice) -> str:
    """Describe a voice's state or, once it is linked, its matter's status and open commitments."""
    link = getattr(voice, "link", None)
    if link is None or voice.state != Voice.State.LINKED:
        return voice.get_state_display()
    matter = link.matter
    status = get_staff_status(matter.phase, matter.outcome, matter.holder.kind)
    return _("；").join([matter.title, str(status.label), *_describe_commitments(matter)])


def _load_latest_voices(person: Person, viewer: Viewer, limit: int) -> list[Voice]:
    """Return the latest voices that a person raised, also for others, with their matters and open commitments.

    Each voice's current link to a matter is joined as `link`; a voice with none may lack that attribute.
    """
    spoken = Voice.objects.filter(Q(speaker=person) | Q(spoken_by=person))
    visible = gate.filter_visible(spoken, viewer, "list").exclude(state=Voice.State.MISTAKE)
    visible = visible.annotate(link=FilteredRelation("links", condition=Q(links__undone_at=None)))
    visible = visible.select_related("thread", "words", "link__matter__holder")  # type: ignore[misc]
    latest = visible.order_by("-heard_at", "-pk")[:limit]
    voices: list[Voice] = list(dict.fromkeys(latest))  # the join repeats a voice that has several links

    open_commitments = (
        Commitment.objects.filter(delivered_at=None, dropped_at=None).select_related("owner").order_by("due_on")
    )
    links = [getattr(voice, "link", None) for voice in voices]
    matters = [link.matter for link in links if link]
    prefetch_related_objects(matters, Prefetch("commitments", open_commitments))
    return voices


def _list_voice_history(person: Person, viewer: Viewer, limit: int) -> Iterator[HistoryItem]:
    for voice in _load_latest_voices(person, viewer, limit):
        number = voice.thread.number
        may_record = voice.state not in Voice.GONE and viewer.can("voice.record", voice.place_path)
        yield HistoryItem(
            at=voice.heard_at,
            what=gettext_lazy("反映诉求") if voice.speaker_id == person.pk else gettext_lazy("代他人反映"),
            text=voice.shown_words or _("原话已按本人要求删除。"),
            quoted=True,
            stands=_describe_voice_status(voice),
            url=reverse("voice:voice_desk", args=[number]),
            slip=number if may_record else "",  # the number whose receipt may be printed
            wrong=reverse("voice:who", args=[number]) if may_record else "",  # reassigns it to another person
        )


def register_history() -> None:
    history.register("voice", _list_voice_history, history.Topic.REQUESTS)
