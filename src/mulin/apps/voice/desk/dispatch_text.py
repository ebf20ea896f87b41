"""The action on a matter's page that changes what the units read of its reports (派单内容)."""

from __future__ import annotations

from functools import partial
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import matters
from mulin.apps.voice.actions.dispatch_texts import ReleasedContent
from mulin.apps.voice.forms.matter_handling import build_dispatch_text_field, build_sends_photos_field
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries import proposals
from mulin.apps.voice.queries.matters import list_linked_voices
from mulin.apps.voice.queries.transcripts import load_confirmed_voice
from mulin.apps.voice.queries.unit_reading import list_speaker_names
from mulin.apps.voice.rules.attachment_roles import WITHHOLDABLE_PHOTO_ROLES
from mulin.apps.voice.rules.matter import LIVE
from mulin.core.records.models import Attachment
from mulin.core.workbench import Action


class DispatchTextsForm(forms.Form):
    """A form for the text and photos of each report that gives the units something; without a text, of the first."""

    def __init__(self, matter: Matter, *args: Any) -> None:
        super().__init__(*args)
        voices = [voice for voice in list_linked_voices(matter) if voice.state not in Voice.GONE]
        written = [voice for voice in voices if voice.dispatch_text] or voices[:1]
        shared_threads = [voice.thread_id for voice in voices if not voice.confidential]
        photos = Attachment.objects.filter(thread__in=shared_threads, role__in=WITHHOLDABLE_PHOTO_ROLES)
        photos = photos.exclude(audience=Attachment.WORDS)
        threads_with_photos = set(photos.values_list("thread", flat=True))

        speaker_names = [name for voice in voices for name in list_speaker_names(voice)]

        self.voices = [voice for voice in voices if voice in written or voice.thread_id in threads_with_photos]
        for voice in self.voices:
            number = voice.thread.number
            if voice in written:
                text_field = build_dispatch_text_field()
                text_field.names = speaker_names
                self._add_field(f"text-{number}", text_field, number)
                self._fill_in_text(f"text-{number}", voice, matter)
            if voice.thread_id in threads_with_photos:
                self._add_field(f"photos-{number}", build_sends_photos_field(), number)
                self.initial[f"photos-{number}"] = not voice.photos_withheld

    def _add_field(self, name: str, field: forms.Field, number: str) -> None:
        if len(self.voices) > 1:
            field.label = f"{field.label} · {number}"
        self.fields[name] = field

    def _fill_in_text(self, name: str, voice: Voice, matter: Matter) -> None:
        if voice.dispatch_text:
            self.initial[name] = voice.dispatch_text.text
            return

        voice = load_confirmed_voice(voice)
        today = timezone.localdate()
        if proposals.find_reservation(voice, category=matter.category, unit=matter.holder, today=today) is None:
            self.initial[name] = proposals.propose_dispatch_text(voice)
            self.fields[name].help_text = _("已填入去除个人信息的原话，保存后承办单位才能看到。")

    def map_released_contents(self) -> dict[str, ReleasedContent]:
        """Return what was entered for each report, by its number."""
        contents = {}
        for voice in self.voices:
            number = voice.thread.number
            sends_photos = self.cleaned_data.get(f"photos-{number}", not voice.photos_withheld)
            contents[number] = ReleasedContent(self.cleaned_data.get(f"text-{number}", ""), not sends_photos)
        return contents


def build_dispatch_text_action(matter: Matter, kwargs: dict[str, Any]) -> Action:
    """Return the action that edits a matter's dispatch texts; `kwargs` has its `number`, `by` and `now`."""
    return Action(
        _("修改派单内容"),
        lambda form: matters.edit_dispatch_texts(**kwargs, contents=form.map_released_contents()),
        partial(DispatchTextsForm, matter),
        offered=matter.phase in LIVE,
        note=_("保存后会通知承办单位有新情况，内容在其页面上查看。"),
        button=_("保存"),
        icon="file-text",
        group=_("整理"),
        edits=True,
    )
