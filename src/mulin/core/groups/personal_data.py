"""Personal data held by `core.groups`: memberships and offices."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime
from typing import Any

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.dates import UNKNOWN_DAY, format_iso_date, get_precision, to_local_date
from mulin.core.groups import life_events, merging
from mulin.core.groups.models import Membership, Office
from mulin.core.people import guests
from mulin.core.people.data_sections import DataSection
from mulin.core.people.merging import MergeRules
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import DepartureHooks, EndingLink, PersonalModel

ERASED_NAME = "（已删除）"
_DEPARTURE = DepartureHooks(
    "groups",
    end=life_events.end_offices_and_memberships,
    undo=life_events.restore_offices_and_memberships,
    preview=life_events.preview_offices_ended_by_departure,
    dated=True,
)
OFFICES = DataSection("offices", gettext_lazy("职务"), rank=59)
MEMBERSHIPS = DataSection("memberships", gettext_lazy("参加的组织"), rank=60)


def _describe_term(label: str, description: str, start: date, end: date | None) -> PersonalDataRow:
    since = format_iso_date(start) or _("不详")
    until = format_iso_date(end) if end else _("至今")
    text = _("%(what)s（%(days)s）") % {"what": description, "days": f"{since} — {until}"}
    return PersonalDataRow(None if get_precision(start) else start, label, text, _("组织"))


@MEMBERSHIPS.declare
class MembershipData(PersonalModel[Membership]):
    model = Membership
    links = (
        EndingLink(
            "person",
            "that of a Party branch or a collective ends only with a death",
            running=life_events.list_active_memberships,
            once=("group",),
        ),
    )
    on_merge = MergeRules(settle=merging.resolve_duplicate_memberships, figures=merging.count_memberships_and_offices)
    on_departure = _DEPARTURE

    def describe(self, rows: QuerySet[Membership], person: Person) -> Iterator[PersonalDataRow]:
        for membership in rows.select_related("group"):
            parts = (membership.group.title, membership.subgroup, membership.get_status_display())
            start = membership.known_starts_on or UNKNOWN_DAY
            yield _describe_term(_("参加的组织"), " ".join(filter(None, parts)), start, membership.ends_on)

            for status, since, until in membership.list_status_periods()[: len(membership.former_statuses)]:
                description = f"{membership.group.title} {Membership.Status(status).label}"
                yield _describe_term(_("参加的组织"), description, since or start, until)


@OFFICES.declare
class OfficeData(PersonalModel[Office]):
    model = Office
    links = (EndingLink("person", "its last day is the one before she left", running=life_events.list_active_offices),)
    blanked = {"person": None, "holder_name": ERASED_NAME}
    kept_because = gettext_lazy("现任职务须公示，卸任后可删除姓名")
    holds_record_when = Q(ends_on=None)
    on_merge = MergeRules(settle=merging.end_duplicate_term_of_office)
    on_departure = _DEPARTURE

    def select_kept(self, rows: QuerySet[Office], person: Person, today: date) -> QuerySet[Office]:
        return rows.filter(Q(ends_on=None) | Q(ends_on__gt=today))

    def describe(self, rows: QuerySet[Office], person: Person) -> Iterator[PersonalDataRow]:
        for office in rows.select_related("group"):
            description = f"{office.group.title} {_(office.title)} {office.holder_name}"
            yield _describe_term(_("职务"), description, office.start, office.end)


def _list_members_since(moment: datetime) -> QuerySet[Any, Any]:
    """Return the people whose membership had not ended at a moment."""
    return Membership.objects.exclude(ends_on__lt=to_local_date(moment)).values("person")


guests.register_activity_source("memberships", _list_members_since)
