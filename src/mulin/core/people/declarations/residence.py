"""Owned flats, former values and reviews in a resident's data copy, in an erasure and under retention."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.people.changes import former_values
from mulin.core.people.data_sections import DataSection
from mulin.core.people.models import Departure, Person
from mulin.core.people.models.residence import Dwelling, FormerValue, RecordReview
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import DormantLink, Link, PersonalModel, Retention
from mulin.core.places.models import Place
from mulin.core.places.queries import format_full_address

TWO_YEARS = 731
RESIDENCE = DataSection("residence", gettext_lazy("房屋和住址变动"), rank=98)


@RESIDENCE.declare
class DwellingData(PersonalModel[Dwelling]):
    model = Dwelling
    links = (Link("owner", "she owns it wherever she lives, and a worker names the heir"),)
    blanked = {"owner": None}
    holds_record_when = ~Q(owner__in=Departure.objects.filter(died=True).values("person"))

    def describe(self, rows: QuerySet[Dwelling], person: Person) -> Iterator[PersonalDataRow]:
        for dwelling in rows.select_related("door"):
            yield PersonalDataRow(None, _("登记为房东"), format_full_address(dwelling.door), _("居民登记"))


@RESIDENCE.declare
class FormerValueData(PersonalModel[FormerValue]):
    model = FormerValue
    links = (Link("person", "it finds her record in an old list"),)
    retention = (
        Retention(
            "people.former_values",
            gettext_lazy("档案修改前的内容"),
            TWO_YEARS,
            gettext_lazy("用于识别过时的名单；本地设定为两年"),
            since="replaced_at",
        ),
    )

    def describe(self, rows: QuerySet[FormerValue], person: Person) -> Iterator[PersonalDataRow]:
        where = _("居民登记")
        for former_value in rows.filter(field__in=former_values.READABLE_FIELDS):
            replaced_at = former_value.replaced_at
            if former_value.field == former_values.NAME:
                yield PersonalDataRow(replaced_at, _("原登记姓名"), former_value.value, where)
            elif former_value.field == former_values.YEAR:
                yield PersonalDataRow(replaced_at, _("原登记出生年份"), former_value.value or _("不详"), where)
            elif place := Place.objects.filter(path=former_value.value).first():  # a former home that still exists
                yield PersonalDataRow(replaced_at, _("原登记住址"), format_full_address(place), where)


@RESIDENCE.declare
class RecordReviewData(PersonalModel[RecordReview]):
    model = RecordReview
    links = (DormantLink("person", "nothing is asked about somebody who has left"),)

    def describe(self, rows: QuerySet[RecordReview], person: Person) -> Iterator[PersonalDataRow]:
        for review in rows:
            yield PersonalDataRow(review.opened_at, _("待核实的情况"), review.get_reason_display(), _("居民登记"))
