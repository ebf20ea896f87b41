"""Personal data of `nearby`: the telephone number of somebody who offers a home service."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.nearby.models import HomeService
from mulin.core.gate import Viewer
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow


def _of(person: Person) -> QuerySet[HomeService]:
    """Return the home services with a person's phone number, their only link to a person."""
    return HomeService.objects.filter(phone=person.phone) if person.phone else HomeService.objects.none()


def _lines(person: Person) -> Iterator[PersonalDataRow]:
    for row in _of(person).order_by("pk"):
        yield PersonalDataRow(row.starts_on, _("上门服务"), f"{row.name}：{row.does}", row.place_path)


def _fates(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(_of(person))


def _forget(person: Person, by: Viewer, now: datetime) -> ErasureResult:  # noqa: ARG001 - as every part is called
    return ErasureResult(_of(person).delete()[0])


def register() -> None:
    personal_data.register(
        "nearby",
        gettext_lazy("上门服务"),
        lines=_lines,
        fates=_fates,
        erase=_forget,
        covers=["nearby.HomeService"],
        rank=52,
    )
