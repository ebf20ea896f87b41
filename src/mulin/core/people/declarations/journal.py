"""The journal of the roll in a resident's data copy, in an erasure and under retention."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from django.db.models import Exists, OuterRef, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.gate import Viewer
from mulin.core.people.declarations.residence import RESIDENCE
from mulin.core.people.journal.wording import ChangeWording
from mulin.core.people.models import Change, DwellingChange, Edit, Person
from mulin.core.people.past import erased_lives
from mulin.core.people.past.erased_counts import keep_past_figures
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import Link, PersonalModel, Retention
from mulin.core.places.queries import format_full_address
from mulin.core.records.retention import compute_retention_cutoff

MONTH = 30
TWO_YEARS = 731


def _delete_expired_changes(changes: Sequence[Change], _now: datetime) -> int:
    mover_ids = [change.person_id for change in changes if change.field in {Change.PLACE, Change.RETURN}]
    with keep_past_figures(mover_ids, only=erased_lives.SOURCE):
        Change.objects.filter(pk__in=[change.pk for change in changes]).delete()
    _delete_empty_edits()
    return len(changes)


def _delete_expired_dwelling_changes(changes: Sequence[DwellingChange], _now: datetime) -> int:
    DwellingChange.objects.filter(pk__in=[change.pk for change in changes]).delete()
    _delete_empty_edits()
    return len(changes)


def _delete_empty_edits() -> None:
    edits = Edit.objects.exclude(source=Edit.Source.UPGRADE)
    for model in (Change, DwellingChange):
        edits = edits.exclude(Exists(model.objects.filter(edit=OuterRef("pk"))))
        edits = edits.exclude(Exists(model.objects.filter(undone=OuterRef("pk"))))
    edits.delete()


def _list_changes_with_expired_phones(now: datetime, days: int) -> QuerySet[Change]:
    return Change.objects.filter(keeps_phone=True, edit__at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _forget_replaced_phones(changes: Sequence[Change], _now: datetime) -> int:
    return Change.objects.filter(pk__in=[change.pk for change in changes]).update(undo_values="", keeps_phone=False)


@RESIDENCE.declare
class ChangeData(PersonalModel[Change]):
    model = Change
    links = (Link("person", "it is the history of the record that it was made on", follows_merge=False),)
    retention = (
        Retention(
            "people.former_values",
            gettext_lazy("居民档案的变动记录"),
            TWO_YEARS,
            gettext_lazy("用于统计人口变动、识别过时的名单；本地设定为两年"),
            since="edit__at",
            remove=_delete_expired_changes,
        ),
        Retention(
            "people.replaced_phones",
            gettext_lazy("变动记录中被替换的完整电话号码"),
            MONTH,
            gettext_lazy("完整号码仅用于撤销修改"),
            due=_list_changes_with_expired_phones,
            remove=_forget_replaced_phones,
        ),
    )

    def select(self, person: Person) -> QuerySet[Change]:
        # The row of the registration says nothing that the record does not, and goes with it.
        return Change.objects.filter(person=person).exclude(field=Change.REGISTRATION)

    def describe(self, rows: QuerySet[Change], person: Person) -> Iterator[PersonalDataRow]:
        changes = list(rows.select_related("edit", "old_place", "new_place"))
        wording = ChangeWording(changes)
        for change in changes:
            words = wording.describe(change)
            text = f"{words.old} → {words.new}" if words.old else words.new
            if change.undone_id:
                text = f"{text} · {_('已撤销')}"
            yield PersonalDataRow(
                change.edit.at, _("档案变动：%(label)s") % {"label": words.label}, text, _("变动记录")
            )


@RESIDENCE.declare
class DwellingChangeData(PersonalModel[DwellingChange]):
    model = DwellingChange
    links = (Link("old_owner", "it is the flat's history"), Link("new_owner", "it is the flat's history"))
    retention = (
        Retention(
            "people.dwelling_changes",
            gettext_lazy("房屋变动记录"),
            TWO_YEARS,
            gettext_lazy("用于查询以往的房屋使用和房东；本地设定为两年"),
            since="edit__at",
            remove=_delete_expired_dwelling_changes,
        ),
    )

    def describe(self, rows: QuerySet[DwellingChange], person: Person) -> Iterator[PersonalDataRow]:
        # The owner before or after her is somebody else, and is not named.
        for change in rows.select_related("edit", "dwelling__door"):
            label = _("登记为房东") if change.new_owner_id == person.pk else _("不再登记为房东")
            text = format_full_address(change.dwelling.door)
            if change.undone_id:
                text = f"{text} · {_('已撤销')}"
            yield PersonalDataRow(change.edit.at, label, text, _("房屋变动记录"))

    def erase(self, rows: QuerySet[DwellingChange], person: Person, by: Viewer, now: datetime) -> None:
        rows.filter(old_owner=person).update(old_owner=None)
        rows.filter(new_owner=person).update(new_owner=None)
