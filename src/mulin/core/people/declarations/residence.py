"""Owned flats, former values and reviews in a resident's data copy, in an erasure and under retention."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime
from typing import Any

from django.db.models import QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.gate import Viewer
from mulin.core.people import personal_data
from mulin.core.people.changes import former_values
from mulin.core.people.models import Departure, Person
from mulin.core.people.models.residence import Dwelling, FormerValue, RecordReview
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow
from mulin.core.places.models import Place
from mulin.core.places.queries import format_full_address
from mulin.core.records import retention
from mulin.core.records.retention import RetentionCategory, compute_retention_cutoff

TWO_YEARS = 731


def _list_residence_data(person: Person) -> Iterator[PersonalDataRow]:
    where = _("居民登记")
    for dwelling in Dwelling.objects.filter(owner=person).select_related("door").order_by("pk"):
        yield PersonalDataRow(when=None, what=_("登记为房东"), text=format_full_address(dwelling.door), where=where)

    for former_value in person.former_values.filter(field__in=former_values.READABLE_FIELDS).order_by("pk"):
        if former_value.field == former_values.NAME:
            yield PersonalDataRow(former_value.replaced_at, _("原登记姓名"), former_value.value, where)
        elif former_value.field == former_values.YEAR:
            yield PersonalDataRow(former_value.replaced_at, _("原登记出生年份"), former_value.value or _("不详"), where)
        elif place := Place.objects.filter(path=former_value.value).first():  # a former home, if the place still exists
            yield PersonalDataRow(former_value.replaced_at, _("原登记住址"), format_full_address(place), where)

    for review in RecordReview.objects.filter(person=person).order_by("pk"):
        yield PersonalDataRow(review.opened_at, _("待核实的情况"), review.get_reason_display(), where)


def _preview_residence_erasure(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(Dwelling.objects.filter(owner=person))
    yield ErasureOutcome(person.former_values.filter(field__in=former_values.READABLE_FIELDS))
    yield ErasureOutcome(RecordReview.objects.filter(person=person))


def _erase_residence_data(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    count = sum(1 for _row in _list_residence_data(person))
    Dwelling.objects.filter(owner=person).update(owner=None)
    person.former_values.all().delete()
    RecordReview.objects.filter(person=person).delete()
    return ErasureResult(count)


def _list_living_owner_ids() -> QuerySet[Any, Any]:
    dead = Departure.objects.filter(died=True).values("person")
    return Dwelling.objects.filter(owner__isnull=False).exclude(owner__in=dead).values("owner")


def _list_expired_former_values(now: datetime, days: int) -> QuerySet[FormerValue]:
    return FormerValue.objects.filter(replaced_at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def register_residence_data() -> None:
    """Register owned flats, former values and reviews for data copies, erasure and retention."""
    personal_data.register(
        "residence",
        gettext_lazy("房屋和住址变动"),
        lines=_list_residence_data,
        fates=_preview_residence_erasure,
        erase=_erase_residence_data,
        covers=["people.Dwelling", "people.FormerValue", "people.RecordReview"],
        rank=98,  # its turn in an erasure; the person's own record comes last
        busy=_list_living_owner_ids,  # they are not erased merely because a retention period has passed
    )
    retention.register(
        RetentionCategory(
            name="people.former_values",
            title=gettext_lazy("档案修改前的内容"),
            days=TWO_YEARS,
            source=gettext_lazy("用于识别过时的名单；本地设定为两年"),
            due=_list_expired_former_values,
            remove=retention.delete_rows,
        )
    )
