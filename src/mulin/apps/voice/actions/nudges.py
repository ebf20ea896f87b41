"""A speaker's nudge (催一催). It is a line for the unit and the staff, and moves no deadline."""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.voice.actions.consequences import voice_transaction
from mulin.apps.voice.actions.locking import (
    get_represented_speaker,
    lock_voice,
    require_active_voice,
    require_speaker_or_worker,
)
from mulin.apps.voice.queries.nudges import has_nudged_today, require_matter_to_nudge
from mulin.apps.voice.queries.standing import map_voice_matters
from mulin.apps.voice.rules.matter import NUDGED
from mulin.core.gate import Viewer
from mulin.core.refusals import Refusal, require


def nudge_own_matter(*, number: str, by: Viewer, now: datetime) -> None:
    """Record that a report's speaker asks for haste, at most once a day; a worker may do so at her request."""
    with voice_transaction(number, by=by, now=now) as writer:
        voice = lock_voice(number)
        require_speaker_or_worker(by, voice)
        require_active_voice(voice)

        matter = map_voice_matters([voice]).get(voice.pk)
        if matter is None:
            raise Refusal(_("这条反映没有交给单位办理。如果着急，请打电话给社区。"))
        require_matter_to_nudge(matter)
        require(not has_nudged_today(matter, number, now), _("今天已经催过了，明天可以再催。"))

        writer.add_entry(matter.thread, NUDGED, {"voice": number}, on_behalf_of=get_represented_speaker(by, voice))
