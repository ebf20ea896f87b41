"""Commenting on the monthly report and marking it as handed in. Both can be changed, so they write no entry."""

from __future__ import annotations

from datetime import date, datetime

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.reports.models import MonthNote, MonthSubmission
from mulin.apps.reports.queries.submissions import collect_counted_numbers, list_month_submissions
from mulin.apps.reports.rules.month import LONGEST_NOTE, SECTIONS
from mulin.apps.voice.rules.month import Month
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records.act_days import require_day_since
from mulin.core.refusals import Changed, Refusal, require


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


def mark_month_report_submitted(
    *, month: Month, within: str, by: Viewer, now: datetime, on: date | None = None
) -> None:
    """Keep what a month's report counts as it is handed in; doing so again with the same figures changes nothing."""
    if not by.can("community.see", within):
        raise Http404
    require(month.end <= now, _("本月尚未结束，不能标为已上报。"))

    numbers = collect_counted_numbers(month, now)
    last_submission = list_month_submissions(month).last()
    if last_submission is None or last_submission.numbers != numbers:
        require_day_since(on, last_submission.submitted_at if last_submission else month.end, now)
        MonthSubmission.objects.create(
            month=month.number,
            place_path=month.place,
            numbers=numbers,
            by=by.ref,
            at=now,
            submitted_on=on or to_local_date(now),
        )


def undo_month_report_submission(*, month: Month, within: str, by: Viewer, now: datetime) -> None:
    """Take back the last mark that a report was handed in, unless that would hide a change to its figures."""
    if not by.can("community.see", within):
        raise Http404

    last_submission = list_month_submissions(month).last()
    if last_submission is None:
        return
    is_unchanged = last_submission.numbers == collect_counted_numbers(month, now)
    require(is_unchanged, _("上报后数字已有变化，不能撤销标记。"))
    last_submission.delete()
