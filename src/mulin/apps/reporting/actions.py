"""Recording an incident that must be reported to an authority, and that it was reported.

No register entry is written: the register is public and would show who reported. A closed row is never changed.
Each action raises `Http404` for somebody who may not do it and `Refusal` with the cause otherwise.
"""

from __future__ import annotations

from datetime import date, datetime
from uuid import UUID

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.reporting.alerts import reconcile_report_alerts
from mulin.apps.reporting.models import Report, ReportKind
from mulin.apps.reporting.policies import CARE_WORK_PERMISSION
from mulin.apps.reporting.rules import AUTHORITIES
from mulin.core import gate
from mulin.core.access.past_places import find_home_community, locate_place_on
from mulin.core.access.second_person import require_second_person
from mulin.core.dates import to_act_moment, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.matching.cells import resolve_cells
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.resolver import Scope
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.places.queries import find_successor_on, get_current_community_path
from mulin.core.records import idempotency
from mulin.core.records.act_days import require_day_since
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.refusals import require


def create_mandatory_report(
    *,
    kind: str,
    place: Place,
    text: str,
    by: Viewer,
    now: datetime,
    name: str = "",
    on: date | None = None,
    key: str = "",
) -> Report:
    """Record an incident that must be reported, linked to a resident if only one in the community has the name."""
    if not by.ref:
        raise Http404

    require(kind in ReportKind.values and text.strip(), _("请选择情况类别，并填写具体情况。"))
    token = f"report:{key}" if key else ""
    with transaction.atomic():
        earlier_uuid = idempotency.claim_form_token(token, now=now)
        if earlier_uuid is not None:
            return gate.get_visible_or_404(Report.objects.all(), by, "read", uuid=earlier_uuid)

        person = _find_only_resident_named(name, place) if name else None
        place = _locate_incident(place, person, on or to_local_date(now), by)
        words, _entry_reference = store_sealed_text(f"{name}\n{text}".strip())
        report = Report.objects.create(
            kind=kind, place=place, person=person, words=words, noted_by=by.ref, noted_at=now, seen_on=on
        )
        reconcile_report_alerts(report, now)
        idempotency.store_form_token_result(token, str(report.uuid))

    return report


def _locate_incident(named_place: Place, person: Person | None, day: date, by: Viewer) -> Place:
    """Return the community of an incident's day. A merged one was chosen on purpose; any other may be the default."""
    place = find_successor_on(named_place, day)
    if place.ended_on:
        return place

    # To a helper, the community would tell that the name is on the roll.
    known_person = person if by.can(CARE_WORK_PERMISSION, place.path) else None
    return find_home_community(known_person, place, day) or locate_place_on(place, day, CARE_WORK_PERMISSION, by)


def _find_only_resident_named(name: str, place: Place) -> Person | None:
    # A report may be about somebody who has died or moved away.
    scope = Scope(viewer=None, within=get_current_community_path(place.path))
    [resolution] = resolve_cells([Mention(name)], scope, on=date.min)
    return resolution.person


def require_report_open(report: Report) -> None:
    """Refuse a mandatory report that already has its result."""
    require(report.closed_at is None, _("该记录已登记结果。"))


def _lock_open_report(uuid: UUID, verb: str, by: Viewer) -> Report:
    report = lock_row_or_404(Report, "place", uuid=uuid)
    gate.require_permission(by, verb, report)
    require_report_open(report)
    return report


def _close_report(report: Report, text: str, by: Viewer, now: datetime) -> None:
    require(text.strip(), _("请填写接报人，或无需报告的原因。"))
    report.outcome, _entry_reference = store_sealed_text(text.strip())
    report.closed_by = by.ref
    report.closed_at = now
    report.save()
    reconcile_report_alerts(report, now)


def record_report_to_authority(
    *, uuid: UUID, authority: str, at: datetime, text: str, by: Viewer, now: datetime
) -> None:
    """Record which authority was told of an incident and when; it must be one that the law names for this kind."""
    with transaction.atomic():
        report = _lock_open_report(uuid, "read", by)
        allowed_authorities = AUTHORITIES[report.kind]
        allowed_labels = _("、").join(str(allowed.label) for allowed in allowed_authorities)
        require(authority in allowed_authorities, _("此类情况须报告给：%(whom)s。") % {"whom": allowed_labels})
        require(at <= now, _("报告时间不能晚于当前时间。请先报告，再登记。"))
        require(at.year >= report.noted_at.year - 1, _("报告时间过早，请核对年份。"))

        report.authority = authority
        report.reported_at = at
        _close_report(report, text, by, now)


def require_report_dismissable(report: Report, by: Viewer) -> None:
    """Refuse a report that is closed, and the person who recorded it."""
    require_report_open(report)
    require_second_person(
        by,
        CARE_WORK_PERMISSION,
        report.place.path,
        is_barred=lambda viewer: viewer.ref == report.noted_by,
        why=_("该记录由您登记，须由其他同事核实后撤销。"),
        hands_over=False,
    )


def dismiss_mandatory_report(*, uuid: UUID, text: str, by: Viewer, now: datetime, on: date | None = None) -> None:
    """Close a mandatory report as a mistake or duplicate; the person who recorded it may not do this."""
    with transaction.atomic():
        report = _lock_open_report(uuid, CARE_WORK_PERMISSION, by)
        require_report_dismissable(report, by)
        require_day_since(on, to_act_moment(report.seen_on, report.noted_at), now)

        report.checked_on = on or to_local_date(now)
        _close_report(report, text, by, now)
