"""The staff actions on texts that wait for a worker: a speaker's released words, and a unit's full text."""

from __future__ import annotations

from datetime import datetime
from functools import partial
from typing import Any

from django import forms
from django.contrib import messages
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import released_words, withheld_texts
from mulin.apps.voice.forms.fields import PublicWordsField
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.unit_reading import list_speaker_names
from mulin.core.gate import Viewer
from mulin.core.web.pages import Request
from mulin.core.workbench import Action

REVIEW_WORDS = "review_words"
READ_WITHHELD = "withheld"


def build_public_words_field(voice: Voice) -> PublicWordsField:
    """Build the field in which a worker passes a speaker's released words.

    It starts with her own wording, so that a door or telephone in it brings the warning. Such words are about somebody,
    who may be named in a way that Mulin cannot know, and one press must not publish them.
    """
    field = PublicWordsField(
        label=_("公开的原话"),
        required=False,
        initial=voice.public_words,
        widget=forms.Textarea(attrs={"rows": 3}),
        help_text=_("反映人同意公开原话，保存后人人可见。请删去仍能认出他人的内容，不要改写；清空则不公开。"),
    )
    field.names = list_speaker_names(voice)
    field.published_text = voice.public_words if voice.shows_words else ""
    return field


def build_words_review_action(request: Request, voice: Voice, now: datetime) -> Action:
    """Return the action that publishes, shortens or holds back a speaker's released words."""

    def build_form(*form_args: Any) -> forms.Form:
        form = forms.Form(*form_args)
        form.fields["text"] = build_public_words_field(voice)
        return form

    def save_review(form: forms.Form) -> None:
        text = form.cleaned_data["text"]
        released_words.review_released_words(number=voice.thread.number, text=text, by=request.viewer, now=now)
        messages.success(request, _("原话已显示在事项的公开页面上。") if text else _("已保存，原话不公开。"))

    return Action(
        _("核对要公开的原话"),
        save_review,
        build_form,
        guard=partial(released_words.require_released_words, voice),
        offered=voice.state == Voice.State.LINKED,
        success="",
        button=_("保存"),
        intro="voice/review_words_intro.html",
        icon="eye",
        group=_("整理"),
        frequent=voice.words_review == Voice.WordsReview.WAITING,
    )


class WithheldTextForm(forms.Form):
    """The form that says which text the worker has read."""

    based_on = forms.CharField(max_length=36, required=False, widget=forms.HiddenInput)


def build_withheld_text_action(matter: Matter, viewer: Viewer, now: datetime) -> Action:
    """Return the action that shows a worker a unit's full text, and erases it once she has read it."""
    shown_uuid = str(matter.withheld_text.uuid) if matter.withheld_text else ""
    return Action(
        _("核对单位填写的原文"),
        lambda form: withheld_texts.confirm_withheld_text_read(
            number=matter.thread.number, seen=form.cleaned_data["based_on"], by=viewer, now=now
        ),
        partial(WithheldTextForm, initial={"based_on": shown_uuid}),
        offered=matter.withheld_since is not None,
        note=_("公开页面只显示去除个人信息后的内容。确需公开的，请先用“更正”补上；核对后，原文即删除。"),
        button=_("已核对"),
        intro="voice/withheld_text_intro.html",
        icon="eye-off",
        group=_("跟进"),
        frequent=True,
    )
