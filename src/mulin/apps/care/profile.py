"""Care's part of the resident and building pages: next visit, helpers, and tips for visitors."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from uuid import UUID

from django.db.models import Exists, OuterRef, Q
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.care.models import Assessment, FollowUp, Pair, Visit
from mulin.apps.care.rules import codes
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people import profile
from mulin.core.people.access_log import log_person_access
from mulin.core.people.models import Person
from mulin.core.workbench import Cell, Link, build_due_cell

CARE_PERMISSION = "care.work"
PURPOSE = gettext_noop("了解走访情况")


def _build_next_visit_cell(pairs: list[Pair], viewer: Viewer, now: datetime) -> Cell | None:
    today = to_local_date(now)
    planned_visits = Visit.objects.filter(pair__in=pairs, state=Visit.State.PLANNED, ends_at__gte=now)
    if visit := gate.filter_visible(planned_visits, viewer, "list").order_by("starts_at").first():
        return Cell(format_short_date(to_local_date(visit.starts_at), today), note=_("已预约"))

    due_on = min((pair.next_due for pair in pairs if pair.next_due), default=None)
    return build_due_cell(due_on, today) if due_on else None


def _build_care_profile_section(person: Person, viewer: Viewer, now: datetime) -> profile.ProfileSection:
    if not viewer.can(CARE_PERMISSION, person.place_path):
        return profile.ProfileSection()

    active_pairs = gate.filter_visible(Pair.objects.filter(person=person, state=Pair.State.ACTIVE), viewer, "list")
    pairs = list(active_pairs.select_related("helper__person").order_by("pk"))
    assessment = gate.filter_visible(Assessment.objects.filter(person=person, ended_at=None), viewer, "read").first()
    if pairs or assessment:
        log_person_access([person.uuid], field="care", purpose=PURPOSE, viewer=viewer, now=now)

    next_visit_cell = _build_next_visit_cell(pairs, viewer, now) if pairs else None
    if assessment and assessment.paused_until:
        next_visit_cell = Cell(_("暂停走访"), note=format_short_date(assessment.paused_until, to_local_date(now)))

    glances: list[tuple[codes.Text, Cell]] = [(_("下次走访"), next_visit_cell)] if next_visit_cell else []

    carers: list[tuple[Person, codes.Text]] = []
    for pair in pairs:
        role = _("替班帮扶人") if pair.covers_id else _("帮扶人")
        carers.append((pair.helper.person, role))

    tip_codes = codes.split_codes(assessment.tips) if assessment else []
    return profile.ProfileSection(
        glances=glances,
        links=[Link(_("结对帮扶"), reverse("care:person", args=[person.uuid]), "hand-heart", _("服务"))],
        carers=carers,
        tips=[codes.TIPS[code] for code in tip_codes if code in codes.TIPS],
    )


def _build_assessed_filter(person_column: str, since_column: str) -> Q:
    """Match the rows whose person has had a current assessment at any time since the row's `since_column`."""
    was_current = Q(ended_at=None) | Q(ended_at__gte=OuterRef(since_column))
    return Q(Exists(Assessment.objects.filter(was_current, person=OuterRef(person_column))))


def _load_alarm_results(*, source_uuids: Sequence[UUID], viewer: Viewer, **_signal: object) -> profile.AlarmResults:
    """Return the results that found somebody safe; a stay in hospital or a death shows by itself."""
    results = (FollowUp.Result.WENT, FollowUp.Result.FAMILY, FollowUp.Result.REACHED)
    alarms = FollowUp.objects.filter(contact__source_uuid__in=source_uuids, result__in=results)
    rows = gate.filter_visible(alarms, viewer, "list").values_list("contact__source_uuid", "contact__person", "result")
    return {(uuid, person_id): str(FollowUp.Result(result).label) for uuid, person_id, result in rows}


def register_profile() -> None:
    profile.alarm_results_wanted.connect(_load_alarm_results)
    profile.register_care_recipient_condition("care", _build_assessed_filter)
    profile.register("care", _build_care_profile_section)
