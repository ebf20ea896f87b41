"""Reading the speakers' nudges (催一催): whether one is possible, and the line that units and staff read."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.voice.models import Matter
from mulin.apps.voice.rules.matter import LIVE, NUDGED
from mulin.apps.voice.rules.reminders import DatedEntry, list_unanswered_nudges
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.records.models import Entry
from mulin.core.records.writing import parse_entry_rows
from mulin.core.refusals import require


def require_matter_to_nudge(matter: Matter) -> None:
    """Refuse a nudge unless somebody owes work on the matter now."""
    require(matter.phase in LIVE and matter.ends_at is None, _("这件事已不在办理中，不用催了。"))
    require(not matter.paused_until, _("这件事暂停计时了，恢复办理后才能催。"))


def has_nudged_today(matter: Matter, voice_number: str, now: datetime) -> bool:
    """Return whether a report's speaker has nudged its matter on this day."""
    todays = Entry.objects.filter(thread=matter.thread_id, verb=NUDGED, at__gte=start_of_day(to_local_date(now)))
    return any(entry.payload["voice"] == voice_number for entry in parse_entry_rows(todays))


def describe_unanswered_nudges(entries: Sequence[DatedEntry]) -> str:
    """Say how often residents have nudged since the last step, and when last; "" if they have not."""
    nudges = list_unanswered_nudges(entries)
    if not nudges:
        return ""

    facts = {"n": len(nudges), "day": format_short_date(to_local_date(nudges[-1]))}
    return ngettext("居民已催%(n)s次，最近在%(day)s。", "居民已催%(n)s次，最近在%(day)s。", len(nudges)) % facts
