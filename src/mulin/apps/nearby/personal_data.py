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


def _list_person_home_services(person: Person) -> QuerySet[HomeService]:
    """Return the home services with a person's phone number, their only link to a person."""
    return HomeService.objects.filter(phone=person.phone) if person.phone else HomeService.objects.none()


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    for service in _list_person_home_services(person).order_by("pk"):
        yield PersonalDataRow(service.starts_on, _("上门服务"), f"{service.name}：{service.does}", service.place_path)


def _list_erasure_outcomes(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(_list_person_home_services(person))


def _erase_personal_data(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    deleted_count, _by_model = _list_person_home_services(person).delete()
    return ErasureResult(deleted_count)


def register_personal_data() -> None:
    personal_data.register(
        "nearby",
        gettext_lazy("上门服务"),
        lines=_list_personal_data_rows,
        fates=_list_erasure_outcomes,
        erase=_erase_personal_data,
        covers=["nearby.HomeService"],
        rank=52,
    )
