"""Mediation cases as personal data: export, erasure and merging of person records.

An open case and a signed agreement are the other side's evidence too, so erasure leaves them. It removes only a case
in the phase "ended", which means that the mediation stopped without an agreement. A case with a signed agreement never
has that phase: it closes as "kept" or "broken".
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.mediation.models import Case, Note, Party
from mulin.apps.mediation.retention import list_expired_cases
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.i18n.date_formats import format_brief_time
from mulin.core.meetings.models import ERASED_NAME, Meeting
from mulin.core.people.data_sections import DataSection
from mulin.core.people.life_events import DepartureContext
from mulin.core.people.merging import MergeContext, MergeRules
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import ALL_ROWS, DepartureHooks, Link, PersonalModel, Retention
from mulin.core.records.retention import FOREVER
from mulin.core.records.retention_laws import VILLAGES_EXEMPT
from mulin.core.records.sealed_texts import redact_sealed_texts
from mulin.core.refusals import require

MEDIATION = DataSection("mediation", gettext_lazy("调解卷宗"), rank=47)


def _require_not_opposing_parties(work: MergeContext) -> None:
    shared_case_parties = Party.objects.filter(person=work.kept, case__parties__person=work.other)
    opposing_parties = shared_case_parties.exclude(case__phase="ended")
    require(not opposing_parties.exists(), _("这两位居民是同一起调解的双方当事人，档案不能合并。"))


def _warn_parties_of_departure(work: DepartureContext) -> None:
    """Warn the other parties of a person who died or moved away that their meeting may not take place.

    The meeting is not cancelled, since that could not be undone. The message may go by SMS, so it
    mentions no dispute.
    """
    cases = Case.objects.filter(
        parties__person=work.person, meeting__state=Meeting.State.NOTICED, meeting__starts_at__gt=work.now
    )
    for case in cases.select_related("meeting").distinct().order_by("pk"):
        assert case.meeting and case.meeting.starts_at  # noqa: S101, PT018 - by the filter
        meeting_time = format_brief_time(case.meeting.starts_at)
        work.notify_affected(
            [party.person for party in case.parties.select_related("person") if party.person],
            f"社区与您约在{meeting_time}的会议可能无法举行，出发前请先致电社区确认。",
            undone="此前“会议可能无法举行”的通知有误，请以会议通知为准。",
        )


def _anonymize_cases(rows: Sequence[Case], now: datetime) -> int:
    PartyData().remove(Party.objects.filter(case__in=rows), SYSTEM, now)
    return Case.objects.filter(pk__in=[case.pk for case in rows]).update(mediator="")


@MEDIATION.declare
class PartyData(PersonalModel[Party]):
    model = Party
    links = (Link("person", "only the mediator ends the case, so she gets a task"),)
    includes = ("mediation.Case", "mediation.Note")
    blanked = {"person": None, "name": ERASED_NAME}
    kept_because = gettext_lazy("正在办理的调解和已签订的协议还涉及对方当事人，须依法存档")
    kept_when = ~Q(case__phase="ended")
    holds_record_when = ALL_ROWS  # until the whole case file expires
    on_merge = MergeRules(settle=_require_not_opposing_parties)
    on_departure = DepartureHooks("mediation", end=_warn_parties_of_departure)
    retention = (
        Retention(
            "mediation.files",
            gettext_lazy("调解卷宗"),
            FOREVER,
            gettext_lazy("调解协议永久保存（村级档案管理办法附表）；城市社区的保管期限表尚未核对"),
            due=list_expired_cases,
            remove=_anonymize_cases,
            archive=True,
            exempt=VILLAGES_EXEMPT,
        ),
    )

    def describe(self, rows: QuerySet[Party], person: Person) -> Iterator[PersonalDataRow]:
        notes = Note.objects.filter(case__in=rows.values("case"), kind__in=[Note.Kind.DISPUTE, Note.Kind.TERMS])
        for note in notes.select_related("case__thread", "text"):
            yield PersonalDataRow(note.on, note.get_kind_display(), note.text.text, note.case.thread.number)

    def remove(self, rows: QuerySet[Party], by: Viewer, now: datetime) -> None:
        notes = Note.objects.filter(case__in=rows.values("case")).select_related("case__thread", "text")
        redact_sealed_texts([(note.case.thread, note.text) for note in notes], by=by, now=now)
        super().remove(rows, by, now)
