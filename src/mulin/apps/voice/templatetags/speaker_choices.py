"""The tag that shows a speaker's choices for their voice, each with the button that changes it."""

from __future__ import annotations

from typing import Any, NamedTuple

from django import template
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.speaker_choices import SpeakerChoice, map_contact_details, map_speaker_choices

register = template.Library()


class _Wording(NamedTuple):
    state: str | Promise
    button: str | Promise


_SMS_WORDINGS = {
    False: _Wording(_("有进展可以发短信通知"), _("接收短信")),
    True: _Wording(_("有进展会发短信通知"), _("停发短信")),
}
_PHOTO_WORDINGS = {
    False: _Wording(_("照片不公开"), _("同意公开照片")),
    True: _Wording(_("照片经社工看过后，邻居都能看到"), _("不再公开照片")),
}
# By what whoever comes sees, or would see
_SHOWN = {
    (SpeakerChoice.DOOR, SpeakerChoice.CALL): _("上门的人能看到门牌和电话"),
    (SpeakerChoice.DOOR,): _("上门的人能看到门牌"),
    (SpeakerChoice.CALL,): _("上门的人能看到电话"),
}
_HIDDEN = {
    (SpeakerChoice.DOOR, SpeakerChoice.CALL): _("上门的人看不到门牌和电话"),
    (SpeakerChoice.DOOR,): _("上门的人看不到门牌"),
    (SpeakerChoice.CALL,): _("上门的人看不到电话"),
}


def _word_choice(voice: Voice, choice: SpeakerChoice, *, is_on: bool) -> _Wording:
    if choice is SpeakerChoice.SMS:
        return _SMS_WORDINGS[is_on]
    if choice is SpeakerChoice.PHOTO:
        return _PHOTO_WORDINGS[is_on]

    details = map_contact_details(voice)
    if not is_on:
        return _Wording(_HIDDEN[tuple(details)], _("改为可以看"))
    shown_details = tuple(detail for detail, is_shown in details.items() if is_shown)
    return _Wording(_SHOWN[shown_details], _("改为不给看"))


@register.filter
def has_speaker_choices(voice: Voice) -> bool:
    return bool(map_speaker_choices(voice))


@register.inclusion_tag("voice/speaker_choices.html")
def speaker_choices(voice: Voice, back: str = "", single_choice: str = "") -> dict[str, Any]:
    """Show a voice's choices, or a single one; `back` names the page to return to."""
    rows = [
        (choice, is_on, _word_choice(voice, choice, is_on=is_on))
        for choice, is_on in map_speaker_choices(voice).items()
        if not single_choice or choice == single_choice
    ]
    return {"number": voice.thread.number, "rows": rows, "back": back}
