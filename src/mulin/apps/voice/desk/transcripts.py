"""Checking the texts of a report's recordings: on the form that accepts it, and as an action of its own."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime
from functools import partial
from typing import Any
from uuid import UUID

from django import forms
from django.http import HttpRequest
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import transcripts
from mulin.apps.voice.actions.locking import require_active_voice
from mulin.apps.voice.models import Transcript, Voice
from mulin.apps.voice.queries import proposals
from mulin.apps.voice.queries.transcripts import load_confirmed_voice
from mulin.apps.voice.rules.attachment_roles import ADDITION_RECORDING, EVALUATION_RECORDING, REPORT_RECORDING
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.notifications.gateways import speech
from mulin.core.refusals import require
from mulin.core.workbench import Action

CHECK_TRANSCRIPTS = "transcript"
RETRY_TRANSCRIPTS = "transcribe"


def _format_field_name(transcript: Transcript) -> str:
    return f"transcript-{transcript.recording.uuid}"


class TranscriptsForm(forms.Form):
    """A text to check for each recording that the server has transcribed."""

    def __init__(self, *args: Any, rows: Sequence[Transcript]) -> None:
        super().__init__(*args)
        self.rows = [transcript for transcript in rows if transcript.is_answered]
        labels = {
            REPORT_RECORDING: _("录音内容"),
            ADDITION_RECORDING: _("补充的录音内容"),
            EVALUATION_RECORDING: _("评价的录音内容"),
        }
        for transcript in self.rows:
            name = _format_field_name(transcript)
            self.fields[name] = forms.CharField(
                label=labels[transcript.recording.role],
                help_text=_("请对照录音修改，提交即为确认。机器可能听错或漏字；完全不可用的，请清空。"),
                initial=transcript.shown_text,
                max_length=speech.MAX_TEXT_LENGTH,
                required=False,
                show_hidden_initial=True,
                widget=forms.Textarea({"rows": 3}),
            )

        # A draft that has arrived since the page was opened was not seen, so it is neither confirmed nor shown empty.
        self.unseen_names = {name for name in self.fields if name not in self.data} if self.is_bound else set()
        if self.unseen_names:
            self.data = {**{name: self.fields[name].initial for name in self.unseen_names}, **dict(self.data.items())}

    def list_checks(self) -> Iterator[tuple[Transcript, forms.BoundField]]:
        """Yield each transcript with its field."""
        for transcript in self.rows:
            yield transcript, self[_format_field_name(transcript)]

    def map_checked_texts(self) -> dict[UUID, str]:
        """Return by recording the drafts that were shown, and the confirmed texts that were changed."""
        return {
            transcript.recording.uuid: self.cleaned_data[field.name]
            for transcript, field in self.list_checks()
            if field.name not in self.unseen_names and (transcript.draft or field.name in self.changed_data)
        }


def build_drafts_form(request: HttpRequest, rows: Sequence[Transcript]) -> TranscriptsForm:
    """Build the form of a report's drafts, which stands inside the form that accepts the report."""
    drafts = [transcript for transcript in rows if transcript.draft]
    return TranscriptsForm(request.POST if request.method == "POST" else None, rows=drafts)


def confirm_shown_drafts(form: TranscriptsForm, voice: Voice, by: Viewer, now: datetime) -> None:
    """Confirm the texts that stood on the page from which a report is accepted."""
    require(form.is_valid(), _("录音文字过长或含有无法保存的字符，请修改。"))
    if texts := form.map_checked_texts():
        transcripts.confirm_transcripts(number=voice.thread.number, texts=texts, by=by, now=now)


def follow_corrected_drafts(acceptance: Mapping[str, Any], drafted_voice: Voice, voice: Voice, now: datetime) -> str:
    """Return an acceptance's text for the unit; one that was left as proposed follows the worker's corrections."""
    dispatch_text: str = acceptance["dispatch_text"]
    if drafted_voice is voice or dispatch_text.split() != proposals.propose_dispatch_text(drafted_voice).split():
        return dispatch_text

    confirmed_voice = load_confirmed_voice(voice)
    if confirmed_voice.shown_words == drafted_voice.shown_words:
        return dispatch_text

    # She has not read the new text, so it goes out only if the form would have proposed it too.
    find_reservation = partial(
        proposals.find_reservation, category=acceptance["category"], unit=acceptance["ask"], today=to_local_date(now)
    )
    is_newly_reserved = find_reservation(confirmed_voice) not in {None, find_reservation(drafted_voice)}
    return "" if is_newly_reserved else proposals.propose_dispatch_text(confirmed_voice)


def build_transcript_actions(voice: Voice, rows: Sequence[Transcript], by: Viewer, now: datetime) -> dict[str, Action]:
    """Return the actions on the texts of a report's recordings; none if it has no such text."""
    if not rows:
        return {}

    arguments: dict[str, Any] = {"number": voice.thread.number, "by": by, "now": now}
    has_draft = any(transcript.draft for transcript in rows)
    check = Action(
        _("核对录音文字") if has_draft else _("修改录音文字"),
        lambda form: transcripts.confirm_transcripts(texts=form.map_checked_texts(), **arguments),
        partial(TranscriptsForm, rows=rows),
        guard=partial(require_active_voice, voice),
        offered=any(transcript.is_answered for transcript in rows),
        note=_("确认后，反映人可凭回执查看。补充和评价的文字与打字提交的一样，去除个人信息后给承办单位看。"),
        button=_("确认文字"),
        fields="voice/transcript_fields.html",
        frequent=has_draft,
        icon="mic",
        group=_("整理"),
    )
    retry = Action(
        _("重新转写"),
        lambda _form: transcripts.retry_transcriptions(**arguments),
        guard=partial(require_active_voice, voice),
        offered=speech.is_transcription_on() and any(transcript.can_be_asked_again(now) for transcript in rows),
        note=_("将未转写成功的录音再次交给语音转写服务。"),
        success=_("已重新提交，稍后刷新即可看到结果。"),
        frequent=True,
        icon="mic",
        group=_("整理"),
    )
    return {CHECK_TRANSCRIPTS: check, RETRY_TRANSCRIPTS: retry}
