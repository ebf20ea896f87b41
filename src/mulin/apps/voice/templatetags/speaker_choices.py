"""The tag that shows a speaker's choices for their voice, each with the button that changes it."""

from __future__ import annotations

from typing import Any, NamedTuple

from django import template
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.speaker_choices import SpeakerChoice, map_speaker_choices

register = template.Library()


class _Wording(NamedTuple):
    state: str | Promise
    button: str | Promise


# By choice and whether it is on
_WORDINGS = {
    (SpeakerChoice.SMS, False): _Wording(_("有进展可以发短信通知"), _("接收短信")),
    (SpeakerChoice.SMS, True): _Wording(_("有进展会发短信通知"), _("停发短信")),
    (SpeakerChoice.CALL, False): _Wording(_("上门人员看不到电话"), _("告知电话")),
    (SpeakerChoice.CALL, True): _Wording(_("上门人员可以打电话"), _("不告知电话")),
    (SpeakerChoice.DOOR, False): _Wording(_("上门人员看不到门牌"), _("告知门牌")),
    (SpeakerChoice.DOOR, True): _Wording(_("上门人员能看到门牌"), _("不告知门牌")),
}


@register.filter
def has_speaker_choices(voice: Voice) -> bool:
    return bool(map_speaker_choices(voice))


@register.inclusion_tag("voice/speaker_choices.html")
def speaker_choices(voice: Voice, back: str = "", single_choice: str = "") -> dict[str, Any]:
    """Show a voice's choices, or a single one; `back` names the page to return to."""
    rows = [
        (choice, is_on, _WORDINGS[choice, is_on])
        for choice, is_on in map_speaker_choices(voice).items()
        if not single_choice or choice == single_choice
    ]
    return {"number": voice.thread.number, "rows": rows, "back": back}
