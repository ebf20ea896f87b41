"""Retention periods for uploaded files, submitted rows and completed fills."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import Q, QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.sheets.models import Fill
from mulin.core.dates import to_local_date
from mulin.core.records import retention
from mulin.core.records.retention import RetentionCategory, compute_retention_cutoff

SUBMISSION_DAYS = 30  # after the deadline; the rows may hold bank accounts
OVER_A_YEAR = 400  # a yearly form is compared with last year's


def _list_expired_uploads(now: datetime, days: int) -> QuerySet[Fill]:
    """Return the fills whose uploaded file has expired.

    The period runs from the upload. If the file is kept while staff collect missing details from door to door, it runs
    from `kept_until` instead.
    """
    holds_data = Q(done_at=None) | ~Q(file_name="")  # a draft, or a completed fill whose file has not been removed yet
    cutoff = compute_retention_cutoff(now, days)
    is_over = Q(kept_until=None, made_at__lt=cutoff) | Q(kept_until__lte=to_local_date(cutoff))
    return Fill.objects.filter(holds_data, is_over).defer("file").order_by("pk")


def _delete_drafts_and_files(rows: Sequence[Fill], now: datetime) -> int:
    expired_fills = Fill.objects.filter(pk__in=[row.pk for row in rows])
    expired_fills.filter(done_at=None).delete()  # drafts go; a completed fill stays, without its file
    expired_fills.update(file=b"", file_name="", answers="", kept_until=None)
    return len(rows)


def _list_expired_fills(now: datetime, days: int) -> QuerySet[Fill]:
    return Fill.objects.filter(done_at__lt=compute_retention_cutoff(now, days)).defer("file").order_by("pk")


def _list_expired_submissions(now: datetime, days: int) -> QuerySet[Fill]:
    cutoff = compute_retention_cutoff(now, days)
    # Only a fill for a collection has submitted rows. If it has no collection, that was deleted, and nobody needs them.
    is_over = Q(collection=None) | Q(collection__circular__due_on__lt=to_local_date(cutoff), done_at__lt=cutoff)
    return Fill.objects.filter(is_over).exclude(submitted_rows=b"").defer("file", "submitted_rows").order_by("pk")


def _delete_submitted_rows(rows: Sequence[Fill], now: datetime) -> int:
    return Fill.objects.filter(pk__in=[row.pk for row in rows]).update(submitted_rows=b"")


def _delete_rows(rows: Sequence[Fill], now: datetime) -> int:
    for row in rows:
        row.delete()
    return len(rows)


def register_retention() -> None:
    """Register each kind of data with its default period (`days`) and the longest that can be set instead (`most`)."""
    files_ground = _("填写完成后不再需要（个人信息保护法第十九条）")
    history_ground = _("用于下次填表时对比人员增减；本地规定")
    retention.register(
        RetentionCategory(
            name="sheets.files",
            title=_("上传待填的表格"),
            days=1,
            source=files_ground,
            due=_list_expired_uploads,
            remove=_delete_drafts_and_files,
            most=1,
        )
    )
    retention.register(
        RetentionCategory(
            name="sheets.submissions",
            title=_("社区报送的表格内容"),
            days=SUBMISSION_DAYS,
            source=_("截止后供街道汇总和核对；本地规定"),
            due=_list_expired_submissions,
            remove=_delete_submitted_rows,
            most=3 * SUBMISSION_DAYS,
        )
    )
    retention.register(
        RetentionCategory(
            name="sheets.fills",
            title=_("填表记录"),
            days=OVER_A_YEAR,
            source=history_ground,
            due=_list_expired_fills,
            remove=_delete_rows,
        )
    )
