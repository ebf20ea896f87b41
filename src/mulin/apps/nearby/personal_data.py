"""Personal data of `nearby`: the telephone number of somebody who offers a home service."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.nearby.models import HomeService
from mulin.core.people.data_sections import DataSection
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import PersonalModel

NEARBY = DataSection("nearby", gettext_lazy("上门服务"), rank=52)


@NEARBY.declare
class HomeServiceData(PersonalModel[HomeService]):
    model = HomeService

    def select(self, person: Person) -> QuerySet[HomeService]:
        """Return the home services with a person's phone number, their only link to a person."""
        return HomeService.objects.filter(phone=person.phone) if person.phone else HomeService.objects.none()

    def describe(self, rows: QuerySet[HomeService], person: Person) -> Iterator[PersonalDataRow]:
        for service in rows:
            yield PersonalDataRow(
                service.starts_on, _("上门服务"), f"{service.name}：{service.does}", service.place_path
            )
