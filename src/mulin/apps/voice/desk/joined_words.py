"""Sending a matter's units the words of a report that joins it, as a worker has read and released them."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django import forms
from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import attention, matters
from mulin.apps.voice.actions.dispatch_texts import ReleasedContent
from mulin.apps.voice.forms.matter_handling import build_dispatch_text_field
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries import proposals
from mulin.apps.voice.queries.transcripts import load_confirmed_voice
from mulin.apps.voice.queries.unit_reading import list_speaker_names
from mulin.apps.voice.rules.state import LIVE
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.workbench import Action

RELEASE = "release"


def _find_reservation(voice: Voice, matter: Matter | None, now: datetime) -> proposals.Reservation | None:
    category, unit = (matter.category, matter.holder) if matter else ("", None)
    return proposals.find_reservation(voice, category=category, unit=unit, today=to_local_date(now))


def add_dispatch_text_field(form: forms.Form, voice: Voice, matter: Matter | None, now: datetime) -> None:
    """Add the text for the units, filled in where the form for accepting the report would do so."""
    voice = load_confirmed_voice(voice)
    field = build_dispatch_text_field()
    field.names = list_speaker_names(voice)
    if _find_reservation(voice, matter, now) is None:
        field.initial = proposals.propose_dispatch_text(voice)
        field.help_text = _("承办单位会收到通知并看到这段话。没有新情况的，可以清空。")
    form.fields["dispatch_text"] = field


def is_text_held_back(voice: Voice, text: str, matter: Matter | None, now: datetime) -> bool:
    """Return whether a text is only the proposal, which would not have been made for the matter chosen since."""
    voice = load_confirmed_voice(voice)
    if not text or _find_reservation(voice, None, now) or not _find_reservation(voice, matter, now):
        return False
    return text.split() == proposals.propose_dispatch_text(voice).split()


def build_release_actions(voice: Voice, viewer: Viewer, now: datetime) -> dict[str, Action]:
    """Return the action for a report that has joined a running matter, and of which its units read nothing yet."""
    if voice.state != Voice.State.LINKED or voice.thread.kind != "voice":
        return {}
    linked_matters = Matter.objects.filter(links__voice=voice, links__undone_at=None, phase__in=[*LIVE])
    matter = linked_matters.select_related("thread", "holder").first()
    if matter is None or not viewer.can("matter.open", matter.place_path):
        return {}

    def build_form(*form_args: Any) -> forms.Form:
        form = forms.Form(*form_args)
        add_dispatch_text_field(form, voice, matter, now)
        form.fields["dispatch_text"].required = True
        form.fields["dispatch_text"].help_text = _("承办单位会收到通知并看到这段话。")
        return form

    def release(form: forms.Form) -> None:
        number = voice.thread.number
        content = ReleasedContent(form.cleaned_data["dispatch_text"], voice.photos_withheld)
        with transaction.atomic():
            matters.edit_dispatch_texts(number=matter.thread.number, contents={number: content}, by=viewer, now=now)
            if not voice.count_later_words():  # then the task was for these words alone
                attention.record_later_words_handled(number=number, by=viewer, now=now, seen=0)

    action = Action(
        _("发给承办单位"),
        release,
        build_form,
        offered=voice.dispatch_text is None,
        success=_("已保存，承办单位可以看到。"),
        frequent=True,
        icon="send",
    )
    return {RELEASE: action}
