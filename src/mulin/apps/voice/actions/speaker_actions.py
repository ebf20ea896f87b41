"""A speaker's actions on their own voice, with a receipt, at the counter or on a paper form."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date, datetime

from django.db import models
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions import evaluation_checks, evaluations, intake, nudges, withdrawals
from mulin.apps.voice.models import Voice
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.refusals import Refusal


class SpeakerAction(models.TextChoices):
    """The actions that a resident can take on their own report (voice)."""

    MORE = "more", gettext_lazy("补充情况")
    NUDGE = "nudge", gettext_lazy("催一催")
    CONFIRM = "confirm", gettext_lazy("确认记录无误")
    AGAIN = "again", gettext_lazy("问题又出现了")
    SHOW = "show", gettext_lazy("同意公开原话")
    HIDE = "hide", gettext_lazy("不再公开原话")
    WITHDRAW = "withdraw", gettext_lazy("撤回")
    FORGET = "forget", gettext_lazy("撤回并删除原话")
    RESTORE = "restore", gettext_lazy("恢复已撤回的反映")


WITH_WORDS = frozenset({SpeakerAction.MORE, SpeakerAction.AGAIN})


def run_action_on_own_voice(
    *,
    number: str,
    what: str,
    text: str,
    by: Viewer,
    now: datetime,
    for_unit: bool = False,
    key: str = "",
    on: date | None = None,
) -> None:
    """Run a resident's action on their own report; `for_unit` means they were told the unit reads the text."""
    if what in WITH_WORDS and not text.strip():
        raise Refusal(_("请填写补充内容。"))

    # Only a worker is asked: the holder of a receipt must not learn what the roll says.
    if by.can_somewhere("voice.record"):
        voice = Voice.objects.filter(thread__number=number).first()
        if voice and gate.has_permission(by, "voice.record", voice):
            evaluation_checks.require_speaker_present(voice, on or to_local_date(now), by)

    actions: dict[str, Callable[[], object]] = {
        SpeakerAction.MORE: lambda: intake.add_voice_supplement(
            number=number, words=text, for_unit=for_unit, by=by, now=now, key=key, on=on
        ),
        SpeakerAction.NUDGE: lambda: nudges.nudge_own_matter(number=number, by=by, now=now),
        SpeakerAction.CONFIRM: lambda: intake.confirm_transcribed_voice_text(number=number, by=by, now=now, on=on),
        SpeakerAction.AGAIN: lambda: evaluations.reopen_closed_matter(
            voice=number, text=text, for_unit=for_unit, by=by, now=now, key=key, on=on
        ),
        SpeakerAction.SHOW: lambda: intake.set_voice_publication_consent(number=number, public=True, by=by, now=now),
        SpeakerAction.HIDE: lambda: intake.set_voice_publication_consent(number=number, public=False, by=by, now=now),
        SpeakerAction.WITHDRAW: lambda: intake.withdraw_voice(number=number, by=by, now=now, on=on),
        SpeakerAction.FORGET: lambda: intake.withdraw_voice(number=number, by=by, now=now, forget=True, on=on),
        SpeakerAction.RESTORE: lambda: withdrawals.undo_voice_withdrawal(number=number, by=by, now=now),
    }
    actions[what]()
