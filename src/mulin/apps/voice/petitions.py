"""Registration of petitions with core: their permissions, their task and their `mulin verify` check."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy

from mulin.apps.voice.models import Petition, Voice
from mulin.apps.voice.queries.petitions import HANDLE_PERMISSION, list_petitions_viewer_handles
from mulin.apps.voice.rules import petition as rules
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.notifications.policies import register_withheld_notifications
from mulin.core.records import checks, tasks
from mulin.core.records.checks import Finding, report_thread_differences
from mulin.core.records.models import Entry
from mulin.core.records.writing import EntryData, group_entries_by_thread


class PetitionPolicy:
    """Access to a petition: the office handles it, except its speaker and recused staff; the speaker reads it.

    A petition's `aside` lists the recused staff.
    """

    def visible(self, rows: QuerySet[Petition], viewer: Viewer, purpose: str) -> QuerySet[Petition]:
        """Restrict petitions to those that the viewer may handle."""
        in_scope = viewer.build_scope_filter(HANDLE_PERMISSION, "voice__place_path")
        rows = rows.filter(in_scope).exclude(aside__contains=viewer.ref)
        return rows.exclude(voice__speaker__uuid=viewer.person) if viewer.person else rows

    def may(self, viewer: Viewer, verb: str, row: Petition) -> bool:
        """Return whether the viewer may handle a petition; `read` is also granted to its speaker."""
        if verb == "read" and gate.has_permission(viewer, "own", row.voice):
            return True
        is_speaker = row.voice.speaker is not None and str(row.voice.speaker.uuid) == viewer.person
        is_recused = viewer.ref in row.aside.split()
        return viewer.can(HANDLE_PERMISSION, row.voice.place_path) and not is_speaker and not is_recused


def _match_calls_hidden_by_recusal(viewer: Viewer) -> Q:
    """Return a condition on `Notification` for those about a petition from which the viewer is recused.

    Staff see pending notifications as calls to make, and these would tell the viewer who the petitioner is. A
    notification's `about` is the number of the thread that it concerns.
    """
    # These are subqueries, because with a join SQLite scans every voice.
    recused = Petition.objects.filter(aside__contains=viewer.ref).values("voice")
    return Q(about__in=Voice.objects.filter(pk__in=recused).values("thread__number"))


def _list_open_petitions(viewer: Viewer, _now: datetime) -> QuerySet[Petition]:
    return list_petitions_viewer_handles(viewer).filter(due_on__isnull=False, voice__state=Voice.State.REFERRED)


def _find_petition_mismatches(petition: Petition, entries: list[EntryData]) -> Iterator[str]:
    state = rules.compute_petition_state_from_entries(entries)
    if (petition.stage, petition.due_on) != (state.stage, state.due_on):
        yield "信访事项与台账不一致"


def _verify_petitions() -> Iterator[int | Finding]:
    petitions = {petition.voice.thread_id: petition for petition in Petition.objects.select_related("voice__thread")}
    if len(petitions) != Entry.objects.filter(verb=rules.RECEIVED).count():
        yield Finding("信访", "信访事项件数与台账不一致")

    petition_entries = Entry.objects.filter(thread__in=Petition.objects.values("voice__thread"))
    for thread_id, entries in group_entries_by_thread(petition_entries):
        petition = petitions[thread_id]
        yield from report_thread_differences(str(petition.voice), _find_petition_mismatches(petition, entries))


def register_petitions() -> None:
    """Register the petition policy, the hiding of calls from recused staff, the check and the task."""
    gate.register(Petition, PetitionPolicy())
    register_withheld_notifications("voice", _match_calls_hidden_by_recusal)
    checks.register(checks.Check("信访", Petition.objects.count, _verify_petitions))
    tasks.register(
        tasks.TaskType(
            name="voice.petition",
            title=gettext_lazy("书面告知或答复信访人"),
            verb=HANDLE_PERMISSION,
            rows=_list_open_petitions,
            day="due_on",
            text="voice__thread__number",
            key="voice__thread__number",
            url=lambda key: reverse("voice:petition_desk", args=[key]),
            covers=("voice.Petition.due_on",),
            place="voice__place_path",
        )
    )
