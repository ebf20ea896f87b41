"""Mediation cases as personal data: export, erasure and merging of person records.

An open case and a signed agreement are the other side's evidence too, so erasure leaves them.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.mediation.models import Note, Party
from mulin.core.gate import Viewer
from mulin.core.meetings.personal_data import ERASED_NAME
from mulin.core.people import merging, personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow
from mulin.core.records.sealed_texts import redact_sealed_texts
from mulin.core.refusals import require

RETENTION_REASON = _("在办的调解和已签订的协议也是对方的凭据，须依法存档")


def anonymize_parties(parties: QuerySet[Party], by: Viewer, now: datetime) -> int:
    """Remove these parties' identities and erase the notes of their cases."""
    notes = Note.objects.filter(case__in=parties.values("case")).select_related("case__thread", "text")
    redact_sealed_texts([(one.case.thread, one.text) for one in notes], by=by, now=now)
    return parties.update(person=None, name=ERASED_NAME)


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    notes = Note.objects.filter(case__parties__person=person, kind__in=[Note.Kind.DISPUTE, Note.Kind.TERMS])
    for one in notes.select_related("case__thread", "text"):
        stays = "" if one.case.phase == "ended" else str(RETENTION_REASON)
        yield PersonalDataRow(one.on, one.get_kind_display(), one.text.text, one.case.thread.number, stays)


def _list_erasure_outcomes(person: Person) -> Iterator[ErasureOutcome]:
    hers = Party.objects.filter(person=person)
    yield ErasureOutcome(hers.filter(case__phase="ended"))
    yield ErasureOutcome(hers.exclude(case__phase="ended"), str(RETENTION_REASON))


def _erase_party_data(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    hers = Party.objects.filter(person=person)
    gone = anonymize_parties(hers.filter(case__phase="ended"), by, now)
    stay = hers.update(person=None)
    return ErasureResult(gone, ((stay, str(RETENTION_REASON)),) if stay else ())


def _require_not_opposing_parties(work: merging.MergeContext) -> None:
    opposed = Party.objects.filter(person=work.kept, case__parties__person=work.other).exclude(case__phase="ended")
    require(not opposed.exists(), _("这两份档案是同一调解的双方当事人，不能合并。"))


def register_personal_data() -> None:
    """Register the app's personal data and its rule for merging person records."""
    personal_data.register(
        "mediation",
        _("调解卷宗"),
        lines=_list_personal_data_rows,
        fates=_list_erasure_outcomes,
        erase=_erase_party_data,
        covers=["mediation.Case", "mediation.Party", "mediation.Note"],
        rank=47,
        busy=lambda: Party.objects.exclude(person=None).values("person"),
    )
    merging.register(
        "mediation", merging.MergeRules(moves=("mediation.Party.person",), settle=_require_not_opposing_parties)
    )
