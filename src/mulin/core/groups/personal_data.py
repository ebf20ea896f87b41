"""Personal data held by `core.groups`: memberships and offices."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime
from typing import Any

from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.gate import Viewer
from mulin.core.groups.models import Office
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import Done, Fate, Row
from mulin.core.records.days import local_day

GONE = "（已删除）"


def _days(starts_on: date, ends_on: date | None) -> str:
    until = ends_on.isoformat() if ends_on else _("至今")
    return f"{starts_on.isoformat()} — {until}"


def _memberships(person: Person) -> Iterator[Row]:
    for row in person.memberships.select_related("group").order_by("pk"):
        yield Row(
            row.starts_on,
            _("参加的组织"),
            _("%(what)s（%(days)s）") % {"what": row.group.title, "days": _days(row.starts_on, row.ends_on)},
            _("组织"),
        )


def _fate_of_memberships(person: Person) -> Iterator[Fate]:
    yield Fate(person.memberships.all())


def _forget_memberships(person: Person, by: Viewer, now: datetime) -> Done:  # noqa: ARG001
    return Done(person.memberships.all().delete()[0])


def _office_stays() -> str:
    return _("正在担任的职务要公示；卸任以后名字可以删")


def _held(row: Office, today: date) -> str:
    in_office = row.ends_on is None or row.ends_on > today
    return _office_stays() if in_office else ""


def _offices(person: Person, today: date) -> Iterator[Row]:
    for row in person.offices.select_related("group").order_by("pk"):
        what = f"{row.group.title} {_(row.title)} {row.holder_name}"
        text = _("%(what)s（%(days)s）") % {"what": what, "days": _days(row.starts_on, row.ends_on)}
        yield Row(row.starts_on, _("职务"), text, _("组织"), _held(row, today))


def _offices_now(person: Person) -> Iterator[Row]:
    return _offices(person, local_day(timezone.now()))


def _fate_of_offices(person: Person) -> Iterator[Fate]:
    today = local_day(timezone.now())
    yield Fate(person.offices.filter(Q(ends_on=None) | Q(ends_on__gt=today)), _office_stays())
    yield Fate(person.offices.filter(ends_on__lte=today))


def _forget_offices(person: Person, by: Viewer, now: datetime) -> Done:  # noqa: ARG001
    gone, stays = 0, []
    for row in person.offices.order_by("pk"):
        reason = _held(row, local_day(now))
        if reason:
            stays.append(reason)
        else:
            row.person, row.holder_name = None, GONE
            row.save(update_fields=["person", "holder_name"])
            gone += 1
    return Done(gone, tuple(personal_data.kept(stays)))


def _busy() -> QuerySet[Any, Any]:
    """Return the people who hold an office with no end date."""
    return Office.objects.filter(person__isnull=False, ends_on=None).values("person")


def register() -> None:
    personal_data.register(
        "memberships",
        gettext_lazy("参加的组织"),
        lines=_memberships,
        fates=_fate_of_memberships,
        erase=_forget_memberships,
        covers=["groups.Membership"],
        rank=60,
    )
    personal_data.register(
        "offices",
        gettext_lazy("职务"),
        lines=_offices_now,
        fates=_fate_of_offices,
        erase=_forget_offices,
        covers=["groups.Office"],
        rank=59,
        busy=_busy,
    )
