"""Merge rules for consents, delegations, certificates and data requests."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.people import merging
from mulin.core.people.merging import MergeContext, MergeRules, RecordFigure
from mulin.core.people.models import Consent, DataRequest, Delegation, Person, Proof
from mulin.core.refusals import require


def _resolve_merge_conflicts(work: MergeContext) -> None:
    both = (work.kept, work.other)
    today = to_local_date(work.now)
    running = Q(ends_on=None) | Q(ends_on__gte=today)
    trusts = Delegation.objects.filter(running, principal__in=both, delegate__in=both)
    require(not trusts.exists(), _("两份档案之间存在委托关系，请先终止该委托再合并。"))
    erasure = DataRequest.objects.filter(person__in=both, kind=DataRequest.Kind.ERASURE, state=DataRequest.State.OPEN)
    require(not erasure.exists(), _("其中一份档案有尚未答复的删除申请，请先答复再合并。"))
    _apply_later_consent_withdrawals(work, work.kept, work.other)
    _apply_later_consent_withdrawals(work, work.other, work.kept)
    _keep_fuller_course_certificate(work)


def _keep_fuller_course_certificate(work: MergeContext) -> None:
    """Keep the fuller of two certificates for one course, leaving the other with the merged-away record."""
    rows = list(Proof.objects.filter(person__in=(work.kept, work.other), thread__isnull=False).order_by("pk"))
    latest = {(row.thread_id, row.person_id): row for row in rows}
    for row in rows:
        own, theirs = (latest.get((row.thread_id, person.pk)) for person in (work.kept, work.other))
        if own and theirs and row != (theirs if theirs.minutes > own.minutes else own):
            work.exclude_from_move(row)
            work.update_rows(Proof.objects.filter(pk=row.pk, person=work.kept), person=work.other)


def _apply_later_consent_withdrawals(work: MergeContext, one: Person, other: Person) -> None:
    """Withdraw a consent in one of a person's duplicate records if the other shows a later withdrawal."""
    for no in Consent.objects.filter(person=other, withdrawn_at__isnull=False).order_by("pk"):
        yes = Consent.objects.filter(person=one, purpose=no.purpose, withdrawn_at=None, given_at__lte=no.withdrawn_at)
        said_again = Consent.objects.filter(
            person=other, purpose=no.purpose, subject=no.subject, withdrawn_at=None, given_at__gt=no.withdrawn_at
        )
        if not said_again.exists():
            work.update_rows(yes.filter(subject=no.subject), withdrawn_at=work.now)


def _list_active_consent_counts(person: Person) -> Iterator[RecordFigure]:
    yield RecordFigure(_("授权同意"), person.consents.filter(withdrawn_at=None).count())


def register_merging() -> None:
    merging.register(
        "people",
        MergeRules(
            moves=(
                "people.Consent.person",
                "people.Consent.given_by",
                "people.Delegation.principal",
                "people.Delegation.delegate",
                "people.DataRequest.person",
                "people.DataRequest.delegate",
                "people.Person.merged_into",
                "people.Proof.person",
                "people.Departure.person",
                "people.Vacancy.person",
                "people.Dwelling.owner",
                "people.FormerValue.person",
                "people.RecordReview.person",
            ),
            stays=("people.Merge.other", "people.Merge.kept", "people.Different.one", "people.Different.other"),
            settle=_resolve_merge_conflicts,
            figures=_list_active_consent_counts,
        ),
    )
