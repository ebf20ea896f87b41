"""Checks for `mulin verify`: each mediation follows the rules, and its rows match its entries."""

from __future__ import annotations

from collections.abc import Iterator

from mulin.apps.mediation import rules
from mulin.apps.mediation.models import Case
from mulin.core.records import checks
from mulin.core.records.models import Thread
from mulin.core.records.writing import load_thread_entries


def _case_matches_entries(case: Case, state: rules.MediationState, text_uuids: list[str]) -> bool:
    if (case.phase, case.due_on, case.parties.count()) != (state.phase, state.due_on, len(state.parties)):
        return False

    note_text_uuids = [str(uuid) for uuid in case.notes.values_list("text__uuid", flat=True)]
    return note_text_uuids == text_uuids


def _list_case_register_mismatches(thread: Thread) -> Iterator[str]:
    case = Case.objects.filter(thread=thread).first()
    entries = load_thread_entries(thread)
    state = rules.compute_mediation_state(entries)
    # An entry holds a private text only as the UUID of its `Sealed` row.
    text_uuids = [
        entry.payload["text"]["sealed"] for entry in rules.list_standing_entries(entries) if "text" in entry.payload
    ]
    if case is None or not _case_matches_entries(case, state, text_uuids):
        yield "调解卷宗与台账不一致"


def _verify_mediation_cases() -> Iterator[int | checks.Finding]:
    for thread in Thread.objects.filter(kind="mediation"):
        yield from checks.report_thread_differences(thread.number, _list_case_register_mismatches(thread))


def register_checks() -> None:
    checks.register(checks.Check("调解", Case.objects.count, _verify_mediation_cases))
