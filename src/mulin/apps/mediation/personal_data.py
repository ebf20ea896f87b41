"""Mediation cases as personal data: export, erasure and merging of person records.

An open case and a signed agreement are the other side's evidence too, so erasure leaves them. It removes only a case
in the phase "ended", which means that the mediation stopped without an agreement. A case with a signed agreement never
has that phase: it closes as "kept" or "broken".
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

RETENTION_REASON = _("正在办理的调解和已签订的协议还涉及对方当事人，须依法存档")


def anonymize_parties(parties: QuerySet[Party], by: Viewer, now: datetime) -> int:
    """Remove these parties' identities and erase the notes of their cases."""
    notes = Note.objects.filter(case__in=parties.values("case")).select_related("case__thread", "text")
    redact_sealed_texts([(note.case.thread, note.text) for note in notes], by=by, now=now)
    return parties.update(person=None, name=ERASED_NAME)


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    notes = Note.objects.filter(case__parties__person=person, kind__in=[Note.Kind.DISPUTE, Note.Kind.TERMS])
    for note in notes.select_related("case__thread", "text"):
        retention_reason = "" if note.case.phase == "ended" else str(RETENTION_REASON)
        yield PersonalDataRow(
            note.on, note.get_kind_display(), note.text.text, note.case.thread.number, retention_reason
        )


def _list_erasure_outcomes(person: Person) -> Iterator[ErasureOutcome]:
    own_parties = Party.objects.filter(person=person)
    yield ErasureOutcome(own_parties.filter(case__phase="ended"))
    yield ErasureOutcome(own_parties.exclude(case__phase="ended"), str(RETENTION_REASON))


def _erase_party_data(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    own_parties = Party.objects.filter(person=person)
    erased_count = anonymize_parties(own_parties.filter(case__phase="ended"), by, now)
    # Only the person's other cases still match. They keep the name and lose just the link to the record.
    kept_count = own_parties.update(person=None)
    kept_counts = ((kept_count, str(RETENTION_REASON)),) if kept_count else ()
    return ErasureResult(erased_count, kept_counts)


def _require_not_opposing_parties(work: merging.MergeContext) -> None:
    shared_case_parties = Party.objects.filter(person=work.kept, case__parties__person=work.other)
    opposing_parties = shared_case_parties.exclude(case__phase="ended")
    require(not opposing_parties.exists(), _("这两位居民是同一起调解的双方当事人，档案不能合并。"))


def register_personal_data() -> None:
    """Register the app's personal data and its rule for merging person records."""
    personal_data.register(
        "mediation",
        _("调解卷宗"),
        lines=_list_personal_data_rows,
        fates=_list_erasure_outcomes,  # what an erasure would remove or keep
        erase=_erase_party_data,
        covers=["mediation.Case", "mediation.Party", "mediation.Note"],
        rank=47,
        # A party to any case, even an ended one, is not erased merely because the person's own retention period has
        # passed. Case files have a period of their own, in `retention.py`.
        busy=lambda: Party.objects.exclude(person=None).values("person"),
    )
    merging.register(
        "mediation", merging.MergeRules(moves=("mediation.Party.person",), settle=_require_not_opposing_parties)
    )
