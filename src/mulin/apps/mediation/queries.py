"""Queries on mediation cases."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date, datetime

from django.db.models import F, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.mediation import rules
from mulin.apps.mediation.entry_text import ENTRY_TITLES
from mulin.apps.mediation.models import Case, Note, Party
from mulin.core import gate
from mulin.core.access.actions import log_access
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records.writing import EntryData, load_thread_entries


@dataclass(frozen=True)
class CaseFile:
    """A mediation case as one viewer may read it."""

    case: Case
    viewer_is_worker: bool
    state: rules.MediationState
    parties: list[Party]
    notes: list[Note]
    lines: list[EntryData]

    def get_latest_note(self, kind: str) -> str:
        """Return the text of the case's newest note of a kind, or an empty string."""
        return next((note.text.text for note in reversed(self.notes) if note.kind == kind), "")

    def format_party_label(self, party: Party) -> str:
        """Return a party's name, with the address only for workers."""
        return str(party) if self.viewer_is_worker else party.name

    def answers(self) -> Iterator[tuple[Party, str, str]]:
        """Yield each party with its label and latest answer on consent."""
        for party in self.parties:
            if party.order == self.state.refused_by:
                answer = str(rules.ANSWERS["no"])
            elif party.order in self.state.agreed_to_public:
                answer = str(rules.ANSWERS["public"])
            elif party.order in self.state.agreed:
                answer = str(rules.ANSWERS["private"])
            else:
                answer = _("未答复")
            yield party, self.format_party_label(party), answer

    def history(self) -> Iterator[tuple[date, str, str]]:
        """Yield the date, description and parties of each step in the case."""
        for entry in self.lines:
            payload = entry.payload
            orders = payload.get("parties", [payload.get("party")])  # an entry names several parties, one, or none
            names = [party.name for party in self.parties if party.order in orders]
            day = date.fromisoformat(payload["on"]) if "on" in payload else to_local_date(entry.at)
            description = rules.ANSWERS.get(payload.get("answer", ""), ENTRY_TITLES[entry.verb])
            yield day, str(description), _("、").join(names)


def load_case_file(number: str, by: Viewer, now: datetime) -> CaseFile:
    """Load a mediation case for a viewer; a worker's access is logged for each party."""
    cases = Case.objects.select_related("thread", "place", "meeting__thread")
    worked_case = gate.filter_visible(cases, by, "work").filter(thread__number=number).first()
    case = worked_case or gate.get_visible_or_404(cases, by, "read", thread__number=number)
    parties = list(case.parties.select_related("person__place"))
    entries = load_thread_entries(case.thread)

    is_worker = worked_case is not None
    subjects = [party.person.uuid for party in parties if party.person] if is_worker else []
    with log_access(subjects=subjects, field="mediation", purpose=gettext_noop("办理调解"), by=by, now=now):
        notes = list(gate.filter_visible(case.notes.select_related("text"), by, "read"))

    state = rules.compute_mediation_state(entries)
    return CaseFile(
        case=case,
        viewer_is_worker=is_worker,
        state=state,
        parties=parties,
        notes=notes,
        lines=rules.list_standing_entries(entries),
    )


def list_visible_cases(viewer: Viewer) -> QuerySet[Case]:
    """Return the mediation cases that the viewer may list, earliest deadline first."""
    cases = Case.objects.select_related("thread", "place").prefetch_related("parties")
    return gate.filter_visible(cases, viewer, "list").order_by(F("due_on").asc(nulls_last=True), "-pk")


def list_own_open_mediations(viewer: Viewer) -> QuerySet[Case]:
    """Return the open mediation cases in which the viewer is a party."""
    cases = Case.objects.filter(parties__person__uuid=viewer.person, due_on__isnull=False)
    return gate.filter_visible(cases.select_related("thread").order_by("pk"), viewer, "list")
