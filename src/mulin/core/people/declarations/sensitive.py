"""Identity numbers, marks and data handovers as personal data."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from django.db.models import Model, Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import encryption
from mulin.core.people.changes.data_handovers import describe_handover, list_data_handovers
from mulin.core.people.changes.former_values import get_mark_field
from mulin.core.people.data_sections import DataSection
from mulin.core.people.journal.differences import read_mark_id
from mulin.core.people.merging import MergeContext, MergeRules
from mulin.core.people.models import Change, HandoverSubject, IdentityNumber, Mark, Person
from mulin.core.people.past.erased_lives import record_expired_tags
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import Link, PersonalModel, Retention
from mulin.core.people.queries.mark_kinds import get_resident_mark_kinds_by_code
from mulin.core.people.retention import THREE_YEARS, delete_data_handovers, list_expired_data_handovers
from mulin.core.records.retention import compute_retention_cutoff
from mulin.core.refusals import require

_TWO_YEARS = 731
_HANDOVER_LAW = gettext_lazy("网络数据安全管理条例第十二条，至少三年")
HANDOVERS = DataSection("handovers", gettext_lazy("对外提供记录"), rank=96)
MARKS = DataSection("marks", gettext_lazy("身份证号和登记的情况"), rank=97)


def _require_same_identity_number(merge: MergeContext) -> None:
    numbers = [
        encryption.decrypt_identity_number(stored_number)
        for stored_number in IdentityNumber.objects.filter(person__in=(merge.kept, merge.other))
    ]
    if len(numbers) > 1:
        are_readable = None not in numbers
        require(are_readable, _("两份档案均有身份证号，但因密钥不符无法比对。请先重新登记或删除无法读取的号码。"))
        require(len(set(numbers)) == 1, _("两份档案的身份证号不同，不能合并。如号码有误，请先更正。"))


@MARKS.declare
class IdentityNumberData(PersonalModel[IdentityNumber]):
    model = IdentityNumber
    links = (Link("person", "it finds her record if she returns"),)
    on_merge = MergeRules(settle=_require_same_identity_number)

    def describe(self, rows: QuerySet[IdentityNumber], person: Person) -> Iterator[PersonalDataRow]:
        for stored_number in rows:
            text = encryption.decrypt_identity_number(stored_number) or _("已登记，暂时无法读取")
            yield PersonalDataRow(stored_number.recorded_at, _("身份证号"), text, _("居民登记"))


def _merge_marks(merge: MergeContext) -> None:
    """Keep the later reviewed of two current tags of a kind."""
    kept_marks = {mark.kind: mark for mark in merge.kept.marks.filter(ends_on=None)}
    for mark in merge.other.marks.filter(ends_on=None, kind__in=kept_marks).order_by("pk"):
        kept_mark = kept_marks[mark.kind]
        kept_row = Mark.objects.filter(pk=kept_mark.pk)
        is_checked_later = mark.checked_on > kept_mark.checked_on
        if is_checked_later:
            merge.update_rows(
                kept_row, checked_on=mark.checked_on, checked_by=mark.checked_by, check_due_on=mark.check_due_on
            )
        if mark.value and (is_checked_later or not kept_mark.value):
            merge.update_rows(kept_row, value=mark.value)


def _list_expired_resident_marks(now: datetime, days: int) -> QuerySet[Mark]:
    day = to_local_date(compute_retention_cutoff(now, days))
    return Mark.objects.filter(Q(ends_on__lt=day) | Q(check_due_on__lt=day)).order_by("pk")


@MARKS.declare
class MarkData(PersonalModel[Mark]):
    model = Mark
    links = (Link("person", "it says what held while she lived here"),)
    retention = (
        Retention(
            "people.marks",
            gettext_lazy("已结束或逾期未核实的标签"),
            _TWO_YEARS,
            gettext_lazy("不再准确的信息不应保留（个人信息保护法第八条、第十九条）；本地设定为两年"),
            due=_list_expired_resident_marks,
        ),
    )
    on_merge = MergeRules(settle=_merge_marks)

    def remove(self, rows: QuerySet[Mark], by: Viewer, now: datetime) -> None:
        """Delete tags with their history, which is kept no longer than they are."""
        for mark in rows:
            is_of_person = Q(person=mark.person_id) | Q(person__merged_into=mark.person_id)
            changes = Change.objects.filter(is_of_person, field=get_mark_field(mark.kind))
            changes.filter(pk__in=[change.pk for change in changes if read_mark_id(change) == mark.pk]).delete()
        rows.delete()

    def remove_expired(self, rows: Sequence[Model], now: datetime) -> int:
        """Delete expired tags, and note that past figures lack them."""
        flag_codes = [code for code, kind in get_resident_mark_kinds_by_code().items() if kind.is_flag]
        mark_ids = [row.pk for row in rows if isinstance(row, Mark)]
        tags = Mark.objects.filter(pk__in=mark_ids, kind__in=flag_codes).select_related("person")
        record_expired_tags(tags, to_local_date(now))
        return super().remove_expired(rows, now)

    def describe(self, rows: QuerySet[Mark], person: Person) -> Iterator[PersonalDataRow]:
        kinds = get_resident_mark_kinds_by_code() if rows else {}
        for mark in rows:
            parts = [kinds[mark.kind].title, mark.value]
            if mark.starts_on:
                parts.append(_("%(day)s 起") % {"day": mark.starts_on.isoformat()})
            if mark.ends_on:
                parts.append(_("至 %(day)s") % {"day": mark.ends_on.isoformat()})
            yield PersonalDataRow(mark.checked_on, _("登记的情况"), " · ".join(filter(None, parts)), _("居民登记"))


@HANDOVERS.declare
class HandoverSubjectData(PersonalModel[HandoverSubject]):
    model = HandoverSubject
    links = (Link("person", "it says where her data went"),)
    includes = ("people.Handover",)
    retention = (
        Retention(
            "people.handovers",
            gettext_lazy("对外提供记录"),
            THREE_YEARS,
            _HANDOVER_LAW,
            due=list_expired_data_handovers,
            remove=delete_data_handovers,
            floor=THREE_YEARS,
            floor_source=_HANDOVER_LAW,
        ),
    )

    def describe(self, rows: QuerySet[HandoverSubject], person: Person) -> Iterator[PersonalDataRow]:
        for handover in list_data_handovers(person):
            yield PersonalDataRow(handover.made_at, _("提供给其他单位"), describe_handover(handover), _("对外提供记录"))
