"""Queries for lists of resolutions and for a resolution's public page."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple

from django.db.models import F, Q, QuerySet, Sum
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.deliberation.entry_text import describe_deliberation_entry
from mulin.apps.deliberation.models import Duty, Resolution, ResolutionObjection, ResolvedMatter
from mulin.apps.deliberation.queries.duties import DutyProgress, list_duties_with_appraisals, list_duty_progress
from mulin.apps.deliberation.rules import resolution as rules
from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.meetings.queries import get_visible_threads_by_number
from mulin.core.records.models import Attachment, Thread
from mulin.core.records.writing import EntryData, load_thread_entries

RESOLUTION_RELATIONS = ("thread", "meeting__thread", "meeting__place", "motion")
LATE = "late"
State = Resolution.State


class ResolutionStep(NamedTuple):
    """One stage in a resolution's progress bar."""

    name: str
    note: str
    state: str  # done, now, todo


class ResolutionHistoryRow(NamedTuple):
    """One line of a resolution's history."""

    at: datetime
    who: str
    what: str
    text: str


@dataclass(frozen=True)
class ResolutionPage:
    """The contents of a resolution's page."""

    resolution: Resolution
    steps: Sequence[ResolutionStep]
    votes: str
    duties: list[DutyProgress]
    matters: list[Thread]
    history: list[ResolutionHistoryRow]
    photos: list[Attachment]
    objections: list[tuple[int, rules.Objection, str]]  # public: order, objection and the label of its answer
    objectors: QuerySet[ResolutionObjection]  # with texts and names; queried only where they are shown
    draft: str = ""  # the number of the lease or payout that it adopts

    @property
    def budget(self) -> int:
        """Return the total budget of the resolution's duties, in fen."""
        return sum(progress.duty.budget for progress in self.duties)


def list_visible_resolutions(
    viewer: Viewer, *, now: datetime, state: str = "", within: str = ""
) -> QuerySet[Resolution]:
    """Return visible resolutions, latest first; the state `late` selects those in force with an overdue duty."""
    resolutions = gate.filter_visible(Resolution.objects.filter(place_path__startswith=within), viewer, "list")
    if state == LATE:
        # A duty is a task that the resolution gives a unit, and `Duty.number` is the register number of the matter
        # that it settles. An "explained" matter was closed because it cannot be done, so its duties are not owed.
        explained_numbers = ResolvedMatter.objects.filter(state="explained").values("number")
        owed_duties = Duty.objects.filter(done_at=None).exclude(number__in=explained_numbers)
        # A matter is "reopened" when residents find it unsolved. Then its duties are owed even if they are done.
        is_unfinished = Q(duties__in=owed_duties) | Q(matters__state="reopened", matters__number=F("duties__number"))
        # The conditions are in one `filter()` call, so the duty that is owed must also be the one that is past due.
        resolutions = resolutions.filter(
            is_unfinished, duties__due_on__lt=to_local_date(now), state=State.IN_FORCE
        ).distinct()
    elif state:
        resolutions = resolutions.filter(state=state)

    resolutions = resolutions.select_related("thread", "meeting__place", "motion")
    return resolutions.prefetch_related("matters", "meeting__agenda").order_by("-passed_at", "-pk")


def _format_optional_day(at: datetime | None) -> str:
    return format_short_date(to_local_date(at)) if at else ""


def _name_delivery_step(resolution: Resolution, duties: Sequence[DutyProgress], matters: Sequence[Thread]) -> str:
    """Name the step at which a resolution's duties end; they can all be done while their matter is not."""
    is_given_up = resolution.has_failed or any(thread.state == rules.EXPLAINED for thread in matters)
    if is_given_up or any(progress.standing == "closed" for progress in duties):
        return _("均有结果，部分无法办理")

    has_running_matter = any(thread.kind == "matter" and thread.due for thread in matters)
    if resolution.state == State.DELIVERED and has_running_matter:
        return _("分工已办结，相关事项仍在办理")
    return _("全部办结")


def list_resolution_steps(resolution: Resolution, delivery_label: str) -> list[ResolutionStep]:
    """Return a resolution's stages, marking the current one."""
    stages = [State.PASSED, State.POSTED, State.IN_FORCE, State.DELIVERED, State.EVALUATED]
    passed_note = _format_optional_day(resolution.passed_at)
    if resolution.state == State.REVOKED:
        return [
            ResolutionStep(pgettext("history", "通过"), passed_note, "done"),
            ResolutionStep(_("已撤销"), "", "now"),
        ]

    if resolution.state == State.POSTED:
        last_posting_day = format_short_date(resolution.posted_until) if resolution.posted_until else ""
        posting_note = _("公示至 %(day)s") % {"day": last_posting_day}
    else:
        posting_note = _format_optional_day(resolution.posted_at)

    labels_and_notes = [
        (pgettext("history", "通过"), passed_note),
        (_("张贴公示"), posting_note),
        (_("生效办理"), _format_optional_day(resolution.in_force_at)),
        (delivery_label, ""),
        (_("评议期结束") if resolution.state == State.EVALUATED else _("居民评议"), ""),  # perhaps nobody rated it
    ]

    last_done_index = stages.index(State(resolution.state))
    if resolution.state in {State.POSTED, State.IN_FORCE}:
        last_done_index -= 1  # these two stages take time, so they are still in progress

    steps: list[ResolutionStep] = []
    for index, (label, note) in enumerate(labels_and_notes):
        if index <= last_done_index:
            step_state = "done"
        elif index == last_done_index + 1:
            step_state = "now"
        else:
            step_state = "todo"
        steps.append(ResolutionStep(label, note, step_state))

    return steps


def describe_resolution_vote(resolution: Resolution) -> str:
    """Describe the vote on a resolution in one sentence with its figures."""
    motion = resolution.motion
    if motion.counted_at is None:
        return motion.get_state_display()

    totals = motion.counts.aggregate(yes=Sum("yes"), no=Sum("no"), abstain=Sum("abstain"))
    return _(
        "应到 %(entitled)s 人，在场有表决权 %(present)s 人；赞成 %(yes)s 票，反对 %(no)s 票，"
        "弃权 %(abstain)s 票；通过需 %(needed)s 票赞成"
    ) % {"entitled": motion.entitled, "present": motion.counted, "needed": motion.needed, **totals}


def _list_history_rows(entries: Sequence[EntryData]) -> list[ResolutionHistoryRow]:
    """Return a resolution's history, without the objections, which have their own section on the page."""
    actor_names = get_public_actor_names({entry.actor for entry in entries})
    history = []
    for entry in entries:
        if "objection" not in entry.verb:
            headline, text = describe_deliberation_entry(entry)
            who = actor_names.get(entry.actor, "")
            history.append(ResolutionHistoryRow(at=entry.at, who=who, what=headline, text=text))
    return history


def build_resolution_page(resolution: Resolution, viewer: Viewer, *, now: datetime) -> ResolutionPage:
    """Build the contents of a resolution's page for a viewer."""
    entries = load_thread_entries(resolution.thread)
    state = rules.compute_resolution_state(entries)
    history = _list_history_rows(entries)

    attachments = Attachment.objects.filter(thread=resolution.thread)
    attachments = gate.filter_visible(attachments, viewer, "read").order_by("pk")
    matter_numbers = state.matters if state else ()
    matters = get_visible_threads_by_number(matter_numbers, viewer)

    # Everybody sees the objections as the entries record them; only their rows lead to the texts and names.
    objections = state.objections if state else {}
    stored_objections = resolution.objections.all() if objections else resolution.objections.none()
    objectors = gate.filter_visible(stored_objections, viewer, "read")
    answer_labels = dict(ResolutionObjection.Answer.choices)
    objection_rows = [
        (order, objection, str(answer_labels.get(objection.answer, ""))) for order, objection in objections.items()
    ]

    duties = list_duty_progress(list_duties_with_appraisals(Q(resolution=resolution)), to_local_date(now))
    return ResolutionPage(
        resolution=resolution,
        steps=list_resolution_steps(resolution, _name_delivery_step(resolution, duties, list(matters.values()))),
        votes=describe_resolution_vote(resolution),
        duties=duties,
        matters=list(matters.values()),
        history=history,
        objections=objection_rows,
        objectors=objectors.select_related("text", "person__place").order_by("order"),
        photos=list(attachments) if resolution.posted_at else [],
        draft=state.draft if state else "",
    )
