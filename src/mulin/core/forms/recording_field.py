"""The form field for a spoken recording: a file input, which `js/recorder.js` turns into a record button."""

from __future__ import annotations

import base64
from collections.abc import Mapping
from typing import Any

from django import forms
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext

from mulin.core.media import audio_lengths
from mulin.core.records import attachments, audio

MAX_REDISPLAYED_BYTES = 2 * 2**20  # bytes; a larger recording was chosen as a file, and can be chosen again
SEND_TO_COMMUNITY = _("发给社区")


class RecordingInput(forms.FileInput):
    """A file input for audio that carries the recording in `<name>_kept` when a form with errors is redisplayed."""

    template_name = "django/forms/widgets/recording.html"
    kept = b""  # the valid recording to carry over; `RecordingField.clean` sets it
    send_label: str | Promise = ""
    stop_label: str | Promise = _("点击结束录音")
    is_compact = False

    def value_from_datadict(self, data: Mapping[str, Any], files: Any, name: str) -> bytes | None:
        """Return the bytes of a newly uploaded recording, or else of the one carried over."""
        file = files.get(name)
        if file:
            file.seek(0)
            return bytes(file.read(attachments.BYTES + 1))  # one byte more shows that the file is too large

        kept_base64 = data.get(f"{name}_kept")
        if not kept_base64:
            return None

        try:
            return base64.b64decode(kept_base64)
        except ValueError:
            return b""  # not None, so that the field rejects it as an invalid recording

    def get_context(self, name: str, value: Any, attrs: dict[str, Any] | None) -> dict[str, Any]:
        """Add the time limit and the carried-over recording to the widget's context."""
        # `data-kept` tells `js/photos.js`, which shrinks chosen photos, to leave this input alone.
        context = super().get_context(name, value, {"accept": "audio/*", "data-kept": True, **(attrs or {})})
        kept_base64 = base64.b64encode(self.kept).decode() if len(self.kept) <= MAX_REDISPLAYED_BYTES else ""
        kept_type = audio_lengths.detect_audio_type(self.kept) if kept_base64 else ""
        context["widget"] |= {
            "seconds": audio.MAX_SECONDS,
            "kept": kept_base64,
            "send_label": self.send_label,
            "stop_label": self.stop_label,
            "kept_type": kept_type,
            "is_compact": self.is_compact,
            "start_label": pgettext("button", "录音") if self.is_compact else _("点击开始录音"),
        }
        return context


class CompactRecordingInput(RecordingInput):
    """A recording input that is one small labelled button, to stand beside others."""

    is_compact = True


class RecordingField(forms.FileField):
    """A form field for an optional audio recording, cleaned to a `ValidatedRecording`."""

    widget = RecordingInput

    def __init__(self, *, send_label: str | Promise = SEND_TO_COMMUNITY, **kwargs: Any) -> None:
        kwargs.setdefault("label", _("语音留言"))
        kwargs.setdefault("help_text", _("最长 60 秒，仅您和社区工作人员可以收听，不会公开。"))
        super().__init__(required=False, **kwargs)
        self.widget.send_label = send_label  # of the button beside a recording that is not sent yet

    def clean(self, data: Any, initial: Any = None) -> audio.ValidatedRecording | None:
        """Return the checked recording; reject a file that is too long, silent or not audio."""
        if data is None:
            return None
        try:
            recording = audio.validate_audio_upload(data)
        except audio.BadSound as error:
            raise forms.ValidationError(str(error), code="sound") from error
        self.widget.kept = recording.data  # in case another field has an error and the form is shown again
        return recording


class TextareaBesideRecording(forms.Textarea):
    """A textarea without the `required` attribute, because a recording may replace the text."""

    def use_required_attribute(self, initial: Any) -> bool:
        """Omit the `required` attribute, leaving the check to the server."""
        return False


def make_text_optional_with_audio(form: forms.BaseForm, field: str) -> None:
    """Make a required text field optional if the form was submitted with a recording."""
    if form.is_bound and form["recording"].data is not None:
        form.fields[field].required = False
