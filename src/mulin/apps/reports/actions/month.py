"""Saving comments on the monthly report. Comments can be rewritten, so they are not register entries."""

from __future__ import annotations

from datetime import datetime

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.reports.models import MonthNote
from mulin.apps.reports.rules.month import LONGEST_NOTE, SECTIONS
from mulin.apps.voice.rules.month import Month
from mulin.core.gate import Viewer
from mulin.core.refusals import Changed, Refusal


def save_monthly_report_comment(
    *, month: Month, section: str, text: str, version: int, within: str, by: Viewer, now: datetime
) -> MonthNote:
    """Create or update the comment on a report section; `version` is the one the form loaded, 0 for none.

    `within` is the path of the community or sub-district that the report covers. `month.place` is the same path for a
    community, but is empty for the whole sub-district, so it cannot be used to check the permission.
    """
    if section not in SECTIONS or not by.can("community.see", within):
        raise Http404

    text = text.replace("\x00", "").strip()
    if len(text) > LONGEST_NOTE:
        raise Refusal(_("说明最多 %(n)s 个字。") % {"n": LONGEST_NOTE})

    with transaction.atomic():
        lookup = {"month": month.number, "place_path": month.place, "section": section}
        note = MonthNote.objects.select_for_update().filter(**lookup).first()
        stored_version = note.version if note else 0
        if stored_version != version:
            raise Changed(_("该说明已被他人修改，请查看最新内容后重新保存。"))

        if note is None:
            # A missing row cannot be locked, so a colleague may be creating the first comment at this moment.
            note, created = MonthNote.objects.get_or_create(**lookup, defaults={"text": text, "by": by.ref, "at": now})
            if not created:
                raise Changed(_("该说明已被他人修改，请查看最新内容后重新保存。"))
            return note

        note.text = text
        note.by = by.ref
        note.at = now
        note.version = version + 1
        note.save()

    return note
