"""Identity numbers, marks and data handovers in a resident's data copy, in an erasure and in a merge."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.gate import Viewer
from mulin.core.people import encryption, merging, personal_data
from mulin.core.people.changes.data_handovers import describe_handover, list_data_handovers
from mulin.core.people.merging import MergeContext, MergeRules
from mulin.core.people.models import HandoverSubject, IdentityNumber, Mark, Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow
from mulin.core.people.queries.mark_kinds import get_resident_mark_kinds_by_code
from mulin.core.refusals import require


def _list_sensitive_data(person: Person) -> Iterator[PersonalDataRow]:
    where = _("居民登记")
    for stored_number in IdentityNumber.objects.filter(person=person):
        yield PersonalDataRow(
            stored_number.recorded_at,
            _("身份证号"),
            encryption.decrypt_identity_number(stored_number) or _("已登记，暂时无法读取"),
            where,
        )

    marks = list(person.marks.order_by("pk"))
    kinds = get_resident_mark_kinds_by_code() if marks else {}
    for mark in marks:
        parts = [kinds[mark.kind].title, mark.value]
        if mark.starts_on:
            parts.append(_("%(day)s 起") % {"day": mark.starts_on.isoformat()})
        if mark.ends_on:
            parts.append(_("至 %(day)s") % {"day": mark.ends_on.isoformat()})
        yield PersonalDataRow(mark.checked_on, _("登记的情况"), " · ".join(filter(None, parts)), where)


def _preview_sensitive_data_erasure(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(IdentityNumber.objects.filter(person=person))
    yield ErasureOutcome(person.marks.all())


def _erase_sensitive_data(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    number_count, _numbers_by_model = IdentityNumber.objects.filter(person=person).delete()
    mark_count, _marks_by_model = person.marks.all().delete()
    return ErasureResult(number_count + mark_count)


def _list_person_data_handovers(person: Person) -> Iterator[PersonalDataRow]:
    for handover in list_data_handovers(person):
        yield PersonalDataRow(handover.made_at, _("提供给其他单位"), describe_handover(handover), _("对外提供记录"))


def _preview_data_handover_erasure(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(HandoverSubject.objects.filter(person=person))


def _erase_person_from_data_handovers(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    deleted_count, _counts_by_model = HandoverSubject.objects.filter(person=person).delete()
    return ErasureResult(deleted_count)


def _require_same_identity_number(merge: MergeContext) -> None:
    numbers = [
        encryption.decrypt_identity_number(stored_number)
        for stored_number in IdentityNumber.objects.filter(person__in=(merge.kept, merge.other))
    ]
    if len(numbers) > 1:
        are_readable = None not in numbers
        require(are_readable, _("两份档案均有身份证号，但因密钥不符无法比对。请先重新登记或删除无法读取的号码。"))
        require(len(set(numbers)) == 1, _("两份档案的身份证号不同，不能合并。如号码有误，请先更正。"))


def _resolve_sensitive_merge_conflicts(merge: MergeContext) -> None:
    """Refuse to merge differing identity numbers; of two current tags of a kind, keep the later reviewed."""
    _require_same_identity_number(merge)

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


def register_sensitive_data() -> None:
    """Register identity numbers, residents' tags and data handovers for data copies, erasure and merging."""
    personal_data.register(
        "marks",
        gettext_lazy("身份证号和登记的情况"),
        lines=_list_sensitive_data,
        fates=_preview_sensitive_data_erasure,
        erase=_erase_sensitive_data,
        covers=["people.IdentityNumber", "people.Mark"],
        rank=97,
    )
    personal_data.register(
        "handovers",
        gettext_lazy("对外提供记录"),
        lines=_list_person_data_handovers,
        fates=_preview_data_handover_erasure,
        erase=_erase_person_from_data_handovers,
        covers=["people.Handover", "people.HandoverSubject"],
        rank=96,
    )
    moves = ("people.IdentityNumber.person", "people.Mark.person", "people.HandoverSubject.person")
    merging.register("marks", MergeRules(moves=moves, settle=_resolve_sensitive_merge_conflicts))
