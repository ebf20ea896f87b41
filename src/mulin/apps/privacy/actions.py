"""Naming the data controller, and filling in, approving and filing compliance sheets.

No register entry is written: each row says who did what and when. Each action raises `Http404` for
somebody who may not set rules, and otherwise `Refusal` with the cause.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date, datetime
from uuid import UUID

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin import canon
from mulin.apps.privacy import queries
from mulin.apps.privacy.models import Controller, Sheet, SheetKind
from mulin.apps.privacy.policies import SET_RULES_PERMISSION
from mulin.apps.privacy.rules import QUESTIONS
from mulin.core import gate
from mulin.core.access.second_person import require_second_person
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import idempotency
from mulin.core.records.day_corrections import record_date_correction
from mulin.core.refusals import require


def set_data_controller(
    *, name: str, address: str, contact: str, recipients: str, by: Viewer, now: datetime
) -> Controller:
    """Record who is responsible for personal data from now on."""
    if not by.can_somewhere(SET_RULES_PERMISSION):
        raise Http404
    return Controller.objects.create(
        name=name, address=address, contact=contact, recipients=recipients, set_by=by.ref, set_at=now
    )


def create_compliance_sheet(
    *,
    kind: str,
    subject: str,
    year: int,
    answers: Mapping[str, str],
    by: Viewer,
    now: datetime,
    staff: Sequence[str] = (),
    key: str = "",
) -> Sheet:
    """Store a filled-in compliance sheet together with a snapshot of the system's current figures."""
    if not by.can_somewhere(SET_RULES_PERMISSION):
        raise Http404

    is_all_answered = all(answers.get(name, "").strip() for name in QUESTIONS[kind])
    require(subject.strip() and is_all_answered, _("请填写所有项目。"))
    require(kind != SheetKind.AUDIT or year <= to_local_date(now).year, _("该年度尚未开始，不能审计。"))

    approvers = queries.list_staff_with_permission({SET_RULES_PERMISSION}, to_local_date(now)).keys() - {by.ref}
    # Nobody on a sheet's staff list may approve it, so at least one approver must stay off the list.
    approvers_off_the_list = approvers - set(staff)
    require(
        not approvers or approvers_off_the_list,
        _("名单中的人员不能审批本表。请从名单中去掉一位审批人，再为其单独填一份表。"),
    )

    facts = canon.to_canonical_json(queries.compute_compliance_sheet_statistics(kind, year, staff))
    token = f"sheet:{key}" if key else ""
    with transaction.atomic():
        if (earlier_uuid := idempotency.claim_form_token(token, now=now)) is not None:
            return Sheet.objects.get(uuid=earlier_uuid)

        sheet = Sheet.objects.create(
            kind=kind,
            subject=subject,
            year=year,
            answers=canon.to_canonical_json(dict(answers)),
            facts=facts,
            staff=" ".join(staff),
            made_by=by.ref,
            made_at=now,
        )
        idempotency.store_form_token_result(token, str(sheet.uuid))

    return sheet


def require_sheet_decidable(sheet: Sheet, by: Viewer) -> None:
    """Refuse a sheet that is decided, and whoever filled it in or is named in it."""
    require(sheet.approved is None, _("该表已被处理，请刷新页面。"))
    require_second_person(
        by,
        SET_RULES_PERMISSION,
        "",
        is_barred=lambda viewer: viewer.ref in {sheet.made_by, *sheet.staff.split()},
        why=_("填表人和名单中的人员不能审批，请交由他人审批。"),
    )


def approve_or_return_compliance_sheet(*, uuid: UUID, approved: bool, note: str, by: Viewer, now: datetime) -> None:
    """Approve or return a compliance sheet that somebody else filled in."""
    with transaction.atomic():
        sheet = gate.get_visible_or_404(Sheet.objects.select_for_update(), by, "read", uuid=uuid)
        require_sheet_decidable(sheet, by)
        require(approved or note.strip(), _("请填写修改意见。"))

        sheet.approved = approved
        sheet.note = note
        sheet.decided_by = by.ref
        sheet.decided_at = now
        sheet.save()


def require_audit_unfiled(sheet: Sheet) -> None:
    """Refuse a sheet that is no approved audit, or has been filed."""
    require(sheet.unfiled, _("该表不是待报送状态。"))


def record_audit_filing(*, uuid: UUID, authority: str, on: date, by: Viewer, now: datetime) -> None:
    """Record that an approved audit was submitted to an authority."""
    with transaction.atomic():
        sheet = gate.get_visible_or_404(Sheet.objects.select_for_update(), by, "read", uuid=uuid)
        require_audit_unfiled(sheet)
        approved_on = to_local_date(sheet.decided_at or now)
        require(approved_on <= on <= to_local_date(now), _("报送日期须在批准日期至今天之间。"))
        sheet.filed_with = authority
        sheet.filed_on = on
        sheet.save()
        # The deadline must not be met by backdating unseen.
        record_date_correction(sheet, gettext_noop("报送日期"), to_local_date(now), on, ref=by.ref, now=now)
