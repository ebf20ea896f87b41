"""Recording and retiring printing permits, and recording that an issue's sample copy was sent.

No register entry is written: the printed file, which the register names, carries the permit. Each action raises
`Http404` for somebody who does not publish there and `Refusal` with the cause otherwise.
"""

from __future__ import annotations

import unicodedata
from datetime import date, datetime
from uuid import UUID

from django.db import transaction
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.press.actions.issues import PUBLISH, request_new_newspaper_layout
from mulin.apps.press.models import Issue, Permit
from mulin.apps.press.rules import permits as rules
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import idempotency
from mulin.core.records.act_days import compute_act_moment
from mulin.core.records.day_corrections import record_date_correction
from mulin.core.refusals import require


def _request_relayout_of_unprinted_issues(permit: Permit, by: Viewer, now: datetime) -> None:
    for issue in Issue.objects.select_for_update().filter(place=permit.place, printed_at=None):
        request_new_newspaper_layout(issue, by=by, now=now)


def _require_valid_internal_permit(permit: Permit) -> None:
    require(
        not rules.is_reserved_newspaper_name(permit.name),
        _("内部资料不得使用“××报”“××刊”“××杂志”等名称，请按准印证填写。"),
    )
    require(rules.is_within_one_year(permit.starts_on, permit.ends_on), _("准印证的有效期最长 1 年。"))
    require(permit.readers and permit.copies, _("内部资料须填写发送对象和印数。"))


def create_printing_permit(*, permit: Permit, by: Viewer, now: datetime, key: str = "") -> None:
    """Validate and store an unsaved printing permit, for internal material or for a public newspaper."""
    gate.require_permission(by, PUBLISH, permit)
    require(permit.ends_on >= max(permit.starts_on, to_local_date(now)), _("有效期不正确，请核对。"))
    if permit.internal:
        _require_valid_internal_permit(permit)
    else:
        permit.number = unicodedata.normalize("NFKC", permit.number).upper().replace("—", "-")
        require(rules.SERIAL.fullmatch(permit.number), _("国内统一连续出版物号的格式应为 CN 00-0000。"))
        require(permit.record, _("公开发行的报纸须填写版本记录。"))  # `record` is the newspaper's imprint

    with transaction.atomic():
        if idempotency.claim_form_token(key, now=now) is None:
            permit.set_by = by.ref
            permit.set_at = now
            permit.save()
            # The permit is printed on the pages, so unprinted issues need a new layout.
            _request_relayout_of_unprinted_issues(permit, by, now)


def retire_printing_permit(*, uuid: UUID, by: Viewer, now: datetime) -> None:
    """Stop using a permit that was mistyped, handed back or will not be renewed."""
    with transaction.atomic():
        permit = gate.get_visible_or_404(Permit.objects.all(), by, "desk", uuid=uuid)
        retired_count = Permit.objects.filter(pk=permit.pk, retired_at=None).update(retired_at=now)
        if retired_count:
            _request_relayout_of_unprinted_issues(permit, by, now)


def require_sample_copy_due(issue: Issue) -> None:
    """Refuse a sample copy of all but a published internal issue."""
    require(issue.printed_at and issue.internal, _("本期无需送交样本。"))


def record_sample_copy_sent(*, uuid: UUID, by: Viewer, now: datetime, on: date | None = None) -> None:
    """Record that a sample copy of an issue went to the authority, today or `on` a day."""
    issue = gate.get_visible_or_404(Issue.objects.all(), by, "desk", uuid=uuid)
    require_sample_copy_due(issue)

    sent_on = to_local_date(compute_act_moment(on, since=issue.printed_at or now, now=now))
    is_new = Issue.objects.filter(pk=issue.pk, sample_on=None).update(sample_on=sent_on)
    if is_new and sent_on != to_local_date(now):  # the deadline must not be met by backdating unseen
        record_date_correction(issue, gettext_noop("送交样本"), to_local_date(now), sent_on, ref=by.ref, now=now)
