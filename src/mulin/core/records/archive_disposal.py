"""Disposal of expired archives: one person lists them, another approves, and the list is kept.

The Archives Law (articles 13 and 21) and the rules for communities and villages forbid anybody to
destroy archives alone. Erasure at a person's own request is not affected: see `people.personal_data`.

A list is an `Appraisal`: `listed` is JSON with each row's label by its model and key, `agreed` is None until it is
decided, and `gone` counts the rows destroyed so far.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Collection, Iterator
from datetime import datetime
from functools import partial
from typing import Any

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import retention
from mulin.core.records.models import Appraisal, ArchivesDue
from mulin.core.records.retention import BATCH, RetentionCategory
from mulin.core.refusals import Refusal

VERB = "rules.set"
MOST = 5000  # rows of one list: what two people can look through
LONGEST_REASON = 300


def get_disposal_list_label(row: Any) -> str:
    """Return a row's label on a disposal list: its register number, that of its meeting, or else its uuid."""
    thread = getattr(row, "thread", None)
    if not thread:
        meeting = getattr(row, "meeting", None)
        thread = getattr(meeting, "thread", None)
    return str(thread.number if thread else row.uuid)


def _build_model_and_pk_key(row: Any) -> str:
    return f"{type(row).__name__}:{row.pk}"


def list_disposal_labels(row: Appraisal) -> list[str]:
    """Return the distinct labels on a disposal list, sorted."""
    return sorted(set(json.loads(row.listed).values()))


def record_archives_due_for_disposal(*, now: datetime) -> None:
    """Record which archive categories have expired rows not yet listed for destruction, so staff get a task."""
    already_listed = set(Appraisal.objects.filter(ended_at=None).exclude(agreed=False).values_list("kind", flat=True))
    unlisted = (
        category
        for category in retention.list_data_categories()
        if category.archive and category.name not in already_listed
    )
    # One expired row is enough, so only one is fetched.
    due = [category.name for category in unlisted if retention.list_expired_rows(category, now=now)[:1]]

    ArchivesDue.objects.exclude(kind__in=due).delete()
    ArchivesDue.objects.bulk_create(
        [ArchivesDue(kind=name, since=to_local_date(now)) for name in due], ignore_conflicts=True
    )


def require_no_open_disposal_list(category: retention.RetentionCategory) -> None:
    """Refuse a second disposal list for a class of archives while one awaits approval or destruction."""
    if Appraisal.objects.filter(kind=category.name, ended_at=None).exclude(agreed=False).exists():
        raise Refusal(_("该类档案已有待处理的销毁清单。"))


def create_disposal_list(*, kept: RetentionCategory, reason: str, by: Viewer, now: datetime) -> Appraisal:
    """Create a disposal list of the expired rows of an archive class, with the reason for destroying them."""
    if not by.can_somewhere(VERB) or not kept.archive:
        raise Http404
    if not reason.strip():
        raise Refusal(_("请填写鉴定意见，说明无需继续保存的理由。"))
    require_no_open_disposal_list(kept)

    days = retention.get_retention_days(kept, on=to_local_date(now))
    labels = {_build_model_and_pk_key(row): get_disposal_list_label(row) for row in kept.due(now, days)[:MOST]}
    if not labels:
        raise Refusal(_("该类档案暂无到期记录。"))

    ArchivesDue.objects.filter(kind=kept.name).delete()
    return Appraisal.objects.create(
        kind=kept.name,
        days=days,
        until=now,
        listed=json.dumps(labels),
        size=len(labels),
        reason=reason.strip()[:LONGEST_REASON],
        asked_by=by.ref,
    )


def require_list_decidable(appraisal: Appraisal, by: Viewer) -> None:
    """Refuse a disposal list that is decided, and its author."""
    if appraisal.agreed is not None:
        raise Refusal(_("该清单已审批。"))
    # Archive law requires two people: the author of a list cannot decide on it.
    if appraisal.asked_by == by.ref:
        raise Refusal(_("清单编制人不能自行审批，请由其他同事审批。"))


def decide_disposal_list(*, row: Appraisal, agreed: bool, by: Viewer, now: datetime) -> Appraisal:
    """Approve or reject a disposal list; the nightly job destroys what was approved."""
    if not by.can_somewhere(VERB):
        raise Http404

    with transaction.atomic():
        appraisal = Appraisal.objects.select_for_update(no_key=True).get(pk=row.pk)
        require_list_decidable(appraisal, by)

        appraisal.agreed = agreed
        appraisal.decided_by = by.ref
        appraisal.decided_at = now
        appraisal.save(update_fields=["agreed", "decided_by", "decided_at"])
    return appraisal


def require_list_editable(appraisal: Appraisal) -> None:
    """Refuse to take files off a disposal list that is rejected, or whose destruction has begun."""
    if appraisal.agreed is False or appraisal.gone or appraisal.ended_at:
        raise Refusal(_("该清单已审批。"))


def remove_from_disposal_list(*, row: Appraisal, names: Collection[str], by: Viewer, now: datetime) -> None:
    """Take files off a disposal list, which needs only one person; taking off all of them rejects the list."""
    if not by.can_somewhere(VERB):
        raise Http404

    with transaction.atomic():
        appraisal = Appraisal.objects.select_for_update(no_key=True).get(pk=row.pk)
        require_list_editable(appraisal)

        labels = json.loads(appraisal.listed)
        if remaining := {key: label for key, label in labels.items() if label not in names}:
            appraisal.listed = json.dumps(remaining)
            appraisal.size = len(remaining)
        else:
            appraisal.agreed = False
            appraisal.decided_by = by.ref
            appraisal.decided_at = now
        appraisal.save()


def list_approved_disposals() -> Iterator[tuple[RetentionCategory, Callable[..., int]]]:
    """Yield each approved, unfinished disposal list's category and a function that destroys a batch."""
    for appraisal in Appraisal.objects.filter(agreed=True, ended_at=None).order_by("pk"):
        category = retention.find_retention_category(appraisal.kind)
        if category is not None:
            yield category, partial(destroy_archive_batch, appraisal.pk, category)


def destroy_archive_batch(pk: int, category: RetentionCategory, *, now: datetime) -> int:
    """Destroy one batch of a disposal list's rows that are still expired; return how many, 0 when finished."""
    with transaction.atomic():
        appraisal = Appraisal.objects.select_for_update(no_key=True).get(pk=pk)
        if not appraisal.agreed:  # rejected since the nightly job started
            return 0

        labels = json.loads(appraisal.listed)
        # If the period was lengthened after the list was drawn up, the longer one applies.
        days = max(appraisal.days, retention.get_retention_days(category, on=to_local_date(now)))
        expired_rows = category.due(appraisal.until, days)
        rows = [row for row in expired_rows if _build_model_and_pk_key(row) in labels][:BATCH]
        destroyed = category.remove(rows, now) if rows else 0

        appraisal.gone += len(rows)
        appraisal.ended_at = None if rows else now
        appraisal.save(update_fields=["gone", "ended_at"])
    return destroyed
