"""Merging the needs, helper rows, pairs and visits of two duplicate records of one person."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import pairwise

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.care.actions.assessments import MAX_CAPACITY
from mulin.apps.care.actions.visit_contacts import update_visit_contacts
from mulin.apps.care.models import OPEN, Assessment, Ban, Helper, Pair, Visit
from mulin.core.people import merging
from mulin.core.people.merging import MergeContext, MergeRules, RecordFigure
from mulin.core.people.models import Person
from mulin.core.refusals import require

HELPER_FIELDS = ("kind", "capacity", "skills", "dialects", "slots", "sex", "trained_until")


def _merge_care_records(work: MergeContext) -> None:
    _refuse_merging_different_people(work)
    _keep_latest_assessment(work)
    theirs = Helper.objects.filter(person=work.other).first()
    own = Helper.objects.filter(person=work.kept).first()
    if own is not None and theirs is not None:
        _merge_helpers(work, own, theirs)
    _merge_recipient_pairs(work)


def _refuse_merging_different_people(work: MergeContext) -> None:
    """Refuse to merge two people if one helped, was banned from or confirmed the other, or visits overlap."""
    both = (work.kept, work.other)
    crossed = {"helper__person__in": both, "person__in": both}
    paired = Pair.objects.filter(Q(state__in=OPEN) | Q(began_at__isnull=False), **crossed)
    require(not paired.exists(), _("两份档案互为帮扶人和帮扶对象，无法合并。请核对是否为两个人，或结对登记有误。"))
    require(not Ban.objects.filter(**crossed).exists(), _("两份档案之间设置了帮扶回避，无法合并。"))
    names = [str(person.uuid) for person in both]
    visits = Visit.objects.filter(pair__helper__person__in=both)
    own = visits.filter(state=Visit.State.CONFIRMED, confirmer__in=names)
    require(not own.exists(), _("其中一份档案核实过另一份的走访，无法合并。请核对是否为两个人，或走访登记有误。"))
    times = visits.filter(began_at__isnull=False, ended_at__isnull=False).order_by("began_at", "pk")
    spans = times.values_list("pair__helper", "began_at", "ended_at")
    twice = any(
        one != other and ended and begins and begins < ended
        for (one, _began, ended), (other, begins, _ended) in pairwise(spans)
    )
    require(not twice, _("两份档案在同一时间走访了不同住户，无法合并。请核对是否为两个人，或走访登记有误。"))


def _keep_latest_assessment(work: MergeContext) -> None:
    """End all but the latest current needs assessment of two merged records."""
    stands = Assessment.objects.filter(person__in=(work.kept, work.other), ended_at=None)
    latest = stands.order_by("-assessed_on", "-pk").first()
    if latest is not None:
        work.update_rows(stands.exclude(pk=latest.pk), ended_at=work.now)


def _merge_helpers(work: MergeContext, own: Helper, theirs: Helper) -> None:
    """When merging two people, give the kept helper the households of both; refuse if above the maximum."""
    active = Pair.objects.filter(state=Pair.State.ACTIVE, helper__in=(own, theirs))
    load = active.values("person").distinct().count()
    require(
        load <= MAX_CAPACITY, _("两份档案合计结对 %(n)s 户，超过每人三户的上限。请先结束部分结对再合并。") % {"n": load}
    )
    hers = Helper.objects.filter(pk=own.pk)
    if own.left_at is not None and theirs.left_at is None:
        work.update_rows(hers, left_at=None, **{name: getattr(theirs, name) for name in HELPER_FIELDS})
    if load > Helper.objects.get(pk=own.pk).capacity:
        work.update_rows(hers, capacity=load)
    _end_duplicate_pairs(work, Pair.objects.filter(helper__in=(own, theirs)), "person")
    work.update_rows(Pair.objects.filter(helper=theirs), helper=own)
    work.update_rows(Ban.objects.filter(helper=theirs), helper=own)
    work.update_rows(Helper.objects.filter(pk=theirs.pk, left_at=None), left_at=work.now)


def _merge_recipient_pairs(work: MergeContext) -> None:
    _end_duplicate_pairs(work, Pair.objects.filter(person__in=(work.kept, work.other)), "helper")


def _end_duplicate_pairs(work: MergeContext, pairs: QuerySet[Pair], side: str) -> None:
    """End duplicate pairs of the same two people; the earliest continues and takes over the open visits."""
    goes_on: dict[int, Pair] = {}
    for pair in pairs.filter(state__in=OPEN).order_by("state", "made_at", "pk"):  # active before proposed
        first = goes_on.setdefault(getattr(pair, f"{side}_id"), pair)
        if first is not pair:
            work.update_rows(pair.visits.filter(state__in=["planned", "begun"]), pair=first)
            double = Pair.objects.filter(pk=pair.pk)
            work.update_rows(double, state=Pair.State.ENDED, end=Pair.End.REPLACED, ended_at=work.now)


def _update_contacts_after_unmerge(work: MergeContext) -> None:
    """Let the contacts of visits follow their pairs, which may have gone back to the other record."""
    update_visit_contacts(list(Visit.objects.filter(pair__person__in=(work.kept, work.other))), work.now)


def _list_merge_preview_counts(person: Person) -> Iterator[RecordFigure]:
    pairs = Pair.objects.filter(state=Pair.State.ACTIVE)
    yield RecordFigure(_("帮扶人数"), pairs.filter(person=person).count())
    yield RecordFigure(_("帮扶户数"), pairs.filter(helper__person=person).count())


def register_merging() -> None:
    moves = (
        "care.Ask.person",
        "care.Emergency.person",
        "care.Assessment.person",
        "care.Helper.person",
        "care.Ban.person",
        "care.Pair.person",
    )
    names = ("care.Visit.began_by", "care.Visit.recorder", "care.Visit.confirmer")
    merging.register(
        "care",
        MergeRules(
            moves=moves,
            names=names,
            settle=_merge_care_records,
            figures=_list_merge_preview_counts,
            parted=_update_contacts_after_unmerge,
        ),
    )
