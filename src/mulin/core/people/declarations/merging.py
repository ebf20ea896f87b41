"""Merge rules for consents, delegations, certificates and data requests."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.people.merging import MergeContext, RecordFigure
from mulin.core.people.models import Consent, DataRequest, Delegation, Person, Proof
from mulin.core.refusals import require


def require_no_mutual_delegation(merge: MergeContext) -> None:
    records = (merge.kept, merge.other)
    today = to_local_date(merge.now)
    running = Q(ends_on=None) | Q(ends_on__gte=today)
    delegations = Delegation.objects.filter(running, principal__in=records, delegate__in=records)
    require(not delegations.exists(), _("两份档案之间存在委托关系，请先终止该委托再合并。"))


def require_no_open_erasure_request(merge: MergeContext) -> None:
    erasure_requests = DataRequest.objects.filter(
        person__in=(merge.kept, merge.other), kind=DataRequest.Kind.ERASURE, state=DataRequest.State.OPEN
    )
    require(not erasure_requests.exists(), _("其中一份档案有尚未答复的删除申请，请先答复再合并。"))


def merge_consents(merge: MergeContext) -> None:
    _apply_later_consent_withdrawals(merge, consenting=merge.kept, withdrawing=merge.other)
    _apply_later_consent_withdrawals(merge, consenting=merge.other, withdrawing=merge.kept)


def keep_fuller_course_certificate(merge: MergeContext) -> None:
    """Leave the kept record one certificate for each course for which both records have any.

    The surplus certificates all end up with `merge.other`, the record that is merged away.
    """
    for certificate in _list_surplus_certificates(merge):
        if certificate.person_id == merge.kept.pk:
            merge.update_rows(Proof.objects.filter(pk=certificate.pk, person=merge.kept), person=merge.other)
        # The certificate is with `merge.other` now, from where the merge would later move it to `merge.kept`.
        merge.exclude_from_move(certificate)


def _list_surplus_certificates(merge: MergeContext) -> list[Proof]:
    """Return all certificates but one for each course (`thread`) for which both records have any.

    The one left out is whichever record's latest certificate has more minutes; on a tie, that of the kept record.
    """
    certificates = list(Proof.objects.filter(person__in=(merge.kept, merge.other), thread__isnull=False).order_by("pk"))
    latest = {(certificate.thread_id, certificate.person_id): certificate for certificate in certificates}

    surplus = []
    for certificate in certificates:
        latest_of_kept = latest.get((certificate.thread_id, merge.kept.pk))
        latest_of_other = latest.get((certificate.thread_id, merge.other.pk))
        if not (latest_of_kept and latest_of_other):  # only one of the records has a certificate for this course
            continue

        fuller = latest_of_other if latest_of_other.minutes > latest_of_kept.minutes else latest_of_kept
        if certificate != fuller:
            surplus.append(certificate)
    return surplus


def _apply_later_consent_withdrawals(merge: MergeContext, consenting: Person, withdrawing: Person) -> None:
    """Withdraw a consent in one of a person's two records if the other withdrew it later and did not give it again."""
    for withdrawn in Consent.objects.filter(person=withdrawing, withdrawn_at__isnull=False).order_by("pk"):
        same_consents = Consent.objects.filter(purpose=withdrawn.purpose, subject=withdrawn.subject, withdrawn_at=None)
        was_renewed = same_consents.filter(person=withdrawing, given_at__gt=withdrawn.withdrawn_at).exists()
        if not was_renewed:
            earlier_consents = same_consents.filter(person=consenting, given_at__lte=withdrawn.withdrawn_at)
            merge.update_rows(earlier_consents, withdrawn_at=merge.now)


def list_active_consent_counts(person: Person) -> Iterator[RecordFigure]:
    yield RecordFigure(_("授权同意"), person.consents.filter(withdrawn_at=None).count())
