"""The trial with which the administrator sees what the transcription server makes of a recording."""

from __future__ import annotations

from functools import partial

from django import forms
from django.contrib import messages
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.forms.recording_field import RecordingField
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.gateways import speech
from mulin.core.records import audio
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request
from mulin.core.workbench import Action
from mulin.operations.upkeep.channel_actions import may_set_channels
from mulin.operations.upkeep.channels import describe_remedy

_SECOND_OF_SILENCE = bytes(2 * audio.SPEECH_RATE)


class SpeechTrialForm(forms.Form):
    """A recording to try; an office computer may have no microphone, so it is optional."""

    recording = RecordingField(
        label=gettext_lazy("测试录音"),
        help_text=gettext_lazy("说一两句话即可。不提供录音，则只检查能否连通。"),
        send_label=gettext_lazy("转写这段录音"),
    )


def _run_trial(request: Request, form: SpeechTrialForm) -> None:
    recording = form.cleaned_data["recording"]
    result = speech.transcribe_recording(recording or audio.build_speech_wav(_SECOND_OF_SILENCE), now=timezone.now())

    if recording is None and result.failure in {None, Failure.NO_SPEECH}:
        messages.success(request, _("转写服务已连通。本次未提供录音，没有检验识别效果。"))
    elif result.failure is None:
        messages.success(request, _("转写结果：%(text)s") % {"text": result.text})
    else:
        words = {"reason": result.failure.describe(result.code), "remedy": describe_remedy(result.failure)}
        raise Refusal(_("转写未成功：%(reason)s。%(remedy)s") % words)


def build_speech_trial_action(request: Request) -> Action:
    """Return the action that sends one recording to the server and shows the text."""
    return Action(
        _("测试语音转写"),
        partial(_run_trial, request),
        SpeechTrialForm,
        note=_("测试录音不保存，最多等待一分钟。测试成功后，该渠道的故障提示和待办自动消除。"),
        button=_("开始测试"),
        success="",
        alternatives="upkeep/channel_edit_link.html" if may_set_channels(request.viewer) else "",
    )
