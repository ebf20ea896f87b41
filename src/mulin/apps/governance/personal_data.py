"""Signatures and ratings in a person's data export, erasure and record merges."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.utils.translation import gettext_lazy as _

from mulin.apps.governance.models import Rating, Signature
from mulin.core.gate import Viewer
from mulin.core.people import merging, personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow

RETENTION_REASON = _("任职期间的评议结果须依法公布、存档")


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    for signature in Signature.objects.filter(person=person).select_related("demand__thread"):
        yield PersonalDataRow(
            signature.at, str(_("联名提议开会")), signature.demand.topic, signature.demand.thread.number
        )
    for rating in Rating.objects.filter(person=person).select_related("review__thread"):
        thread = rating.review.thread
        yield PersonalDataRow(thread.opened_at, str(_("民主评议")), rating.result, thread.number, str(RETENTION_REASON))


def _list_erasure_outcomes(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(Signature.objects.filter(person=person))
    yield ErasureOutcome(Rating.objects.filter(person=person), str(RETENTION_REASON))


def _erase_personal_data(person: Person, _by: Viewer, _now: datetime) -> ErasureResult:
    signature_count = Signature.objects.filter(person=person).update(person=None, recorded_by="")
    rating_count = Rating.objects.filter(person=person).update(person=None)
    kept_counts = ((rating_count, str(RETENTION_REASON)),) if rating_count else ()  # ratings keep the member's name
    return ErasureResult(signature_count, kept_counts)


def register_personal_data() -> None:
    """Register the app's personal data and its part in merging person records."""
    personal_data.register(
        "governance",
        _("联名和民主评议"),
        lines=_list_personal_data_rows,
        fates=_list_erasure_outcomes,  # what an erasure would remove or keep
        erase=_erase_personal_data,
        covers=["governance.Signature", "governance.Rating"],
        rank=48,
        # These people are not erased merely because a retention period has passed.
        busy=lambda: Signature.objects.exclude(person=None).values("person"),
    )
    merging.register(
        "governance", merging.MergeRules(moves=("governance.Signature.person", "governance.Rating.person"))
    )
