"""Merging the needs, helper rows, pairs and visits of two duplicate records of one person."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import pairwise

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.care.actions.assessments import MAX_CAPACITY
from mulin.apps.care.actions.visit_contacts import update_visit_contacts
from mulin.apps.care.models import OPEN, Assessment, Ban, Helper, Pair, Visit
from mulin.core.people.merging import MergeContext, RecordFigure
from mulin.core.people.models import Person
from mulin.core.refusals import require

HELPER_FIELDS = ("kind", "capacity", "skills", "dialects", "slots", "sex", "trained_until")


def merge_care_records(work: MergeContext) -> None:
    _refuse_merging_different_people(work)
    other_helper = Helper.objects.filter(person=work.other).first()
    kept_helper = Helper.objects.filter(person=work.kept).first()
    if kept_helper is not None and other_helper is not None:
        _merge_helpers(work, kept_helper, other_helper)
    _merge_recipient_pairs(work)


def _refuse_merging_different_people(work: MergeContext) -> None:
    """Refuse to merge two people if one helped, was banned from or confirmed the other, or visits overlap."""
    people = (work.kept, work.other)
    between_them = {"helper__person__in": people, "person__in": people}
    mutual_pairs = Pair.objects.filter(Q(state__in=OPEN) | Q(began_at__isnull=False), **between_them)
    require(
        not mutual_pairs.exists(), _("两份档案互为帮扶人和帮扶对象，无法合并。请核对是否为两个人，或结对登记有误。")
    )
    require(not Ban.objects.filter(**between_them).exists(), _("两份档案之间设置了帮扶回避，无法合并。"))

    person_uuids = [str(person.uuid) for person in people]
    visits = Visit.objects.filter(pair__helper__person__in=people)
    self_confirmed_visits = visits.filter(state=Visit.State.CONFIRMED, confirmer__in=person_uuids)
    require(
        not self_confirmed_visits.exists(),
        _("其中一份档案核实过另一份的走访，无法合并。请核对是否为两个人，或走访登记有误。"),
    )

    timed_visits = visits.filter(began_at__isnull=False, ended_at__isnull=False).order_by("began_at", "pk")
    spans = timed_visits.values_list("pair__helper", "began_at", "ended_at")
    for (helper_id, _began_at, ended_at), (next_helper_id, next_began_at, _ended_at) in pairwise(spans):
        overlaps = ended_at and next_began_at and next_began_at < ended_at
        is_same_record = helper_id == next_helper_id
        require(
            is_same_record or not overlaps,
            _("两份档案在同一时间走访了不同住户，无法合并。请核对是否为两个人，或走访登记有误。"),
        )


def keep_latest_assessment(work: MergeContext) -> None:
    """End all but the latest current needs assessment of two merged records."""
    assessments = Assessment.objects.filter(person__in=(work.kept, work.other), ended_at=None)
    latest_first = assessments.order_by("-assessed_on", "-pk")
    latest_assessment = latest_first.exclude(expires_on=None).first() or latest_first.first()
    if latest_assessment is not None:
        work.update_rows(assessments.exclude(pk=latest_assessment.pk), ended_at=work.now)


def _merge_helpers(work: MergeContext, kept_helper: Helper, other_helper: Helper) -> None:
    """When merging two people, give the kept helper the households of both; refuse if above the maximum."""
    active_pairs = Pair.objects.filter(state=Pair.State.ACTIVE, helper__in=(kept_helper, other_helper))
    household_count = active_pairs.values("person").distinct().count()
    require(
        household_count <= MAX_CAPACITY,
        _("两份档案合计结对 %(n)s 户，超过每人三户的上限。请先结束部分结对再合并。") % {"n": household_count},
    )

    kept_helper_row = Helper.objects.filter(pk=kept_helper.pk)
    if kept_helper.left_at is not None and other_helper.left_at is None:  # only the other record still helps
        other_values = {name: getattr(other_helper, name) for name in HELPER_FIELDS}
        work.update_rows(kept_helper_row, left_at=None, end_recorded_at=None, **other_values)
    capacity = Helper.objects.get(pk=kept_helper.pk).capacity  # read again: it may just have been replaced
    if household_count > capacity:
        work.update_rows(kept_helper_row, capacity=household_count)

    _end_duplicate_pairs(work, Pair.objects.filter(helper__in=(kept_helper, other_helper)), partner_column="person_id")
    work.update_rows(Pair.objects.filter(helper=other_helper), helper=kept_helper)
    work.update_rows(Ban.objects.filter(helper=other_helper), helper=kept_helper)
    work.update_rows(Helper.objects.filter(pk=other_helper.pk, left_at=None), left_at=work.now)


def _merge_recipient_pairs(work: MergeContext) -> None:
    _end_duplicate_pairs(work, Pair.objects.filter(person__in=(work.kept, work.other)), partner_column="helper_id")


def _end_duplicate_pairs(work: MergeContext, pairs: QuerySet[Pair], partner_column: str) -> None:
    """End duplicate pairs of the same two people; the earliest continues and takes over the open visits.

    `pairs` all have the merged person on one side; `partner_column` holds the other side.
    """
    kept_pair_by_partner: dict[int, Pair] = {}
    for pair in pairs.filter(state__in=OPEN).order_by("state", "made_at", "pk"):  # active before proposed
        kept_pair = kept_pair_by_partner.setdefault(getattr(pair, partner_column), pair)
        if kept_pair is not pair:
            work.update_rows(pair.visits.filter(state__in=["planned", "begun"]), pair=kept_pair)
            duplicate_pair = Pair.objects.filter(pk=pair.pk)
            work.update_rows(duplicate_pair, state=Pair.State.ENDED, end=Pair.End.REPLACED, ended_at=work.now)


def update_contacts_after_unmerge(work: MergeContext) -> None:
    """Let the contacts of visits follow their pairs, which may have gone back to the other record."""
    update_visit_contacts(list(Visit.objects.filter(pair__person__in=(work.kept, work.other))), work.now)


def list_merge_preview_counts(person: Person) -> Iterator[RecordFigure]:
    pairs = Pair.objects.filter(state=Pair.State.ACTIVE)
    yield RecordFigure(_("帮扶人数"), pairs.filter(person=person).count())
    yield RecordFigure(_("帮扶户数"), pairs.filter(helper__person=person).count())
