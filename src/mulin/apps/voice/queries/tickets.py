"""Hotline tickets and the replies drafted from their records; replies are in Chinese in every interface."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any, NamedTuple

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.utils import translation

from mulin.apps.voice.models import Evaluation, Matter, Voice, VoiceLink
from mulin.apps.voice.queries.undone_verdicts import exclude_undone_verdicts
from mulin.apps.voice.rules import corrections
from mulin.apps.voice.rules.act_times import get_act_day
from mulin.apps.voice.rules.matter import JUDGING, LIVE, Phase
from mulin.apps.voice.rules.rounds import SATISFIED_THRESHOLD
from mulin.apps.voice.rules.tickets import TICKET_REPLY_SAVED
from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.records.models import Entry, Sealed
from mulin.core.records.writing import DAY_CORRECTED, apply_date_corrections, parse_entry_rows

_VOICE_EVENT_TYPES = ("answered", "referred", "withdrawn", "petition_received", TICKET_REPLY_SAVED)
_MATTER_EVENT_TYPES = (
    "opened",
    "asked",
    "handover_accepted",
    "promised",
    "brought_forward",
    "date_agreed",
    "milestone",
    "progress",
    "delivered",
    "explained",
    "reopened",
)
_PHRASES = {
    "opened": "受理",
    "asked": "交{to_name}办理",
    "handover_accepted": "改由{to_name}办理",
    "promised": "{owner_name}承诺{due}前：{what}",
    "brought_forward": "承诺时限提前到{due}",
    "date_agreed": "承诺时限延期到{due}",
    "milestone": "列入计划，{due}前：{text}",
    "progress": "办理进展：{text}",
    "delivered": "办结：{text}",
    "explained": "说明无法办理：{text}。依据：{ground}",
    "reopened": "因问题未解决，交{holder_name}重新办理",
    "answered": "答复来电人：{text}",
    "referred": "因不属本街道职责，转{where}",
    "petition_received": "转街道办按信访事项书面办理",
    "withdrawn": "来电人撤回诉求",
}
# A reply leaves these steps out once the matter is finished.
_INTERIM_EVENT_TYPES = {
    "promised",
    "brought_forward",
    "date_agreed",
    "milestone",
    "progress",
}
_ENDINGS = {"delivered", "explained", "answered", "referred", "withdrawn"}
_LATEST_ONLY_EVENT_TYPES = {"asked", "progress", "milestone"}
_HANDLING_EVENT_TYPES = {"opened", "asked", "answered", "referred"}


class _ReplyStep(NamedTuple):
    """One register entry of a ticket's voice or matter, as the reply to the hotline reports it."""

    seq: int
    verb: str
    actor: str
    day: date
    facts: dict[str, Any]  # the entry's payload; "elsewhere" in it marks a ticket answered before its import


@dataclass(frozen=True)
class HotlineReply:
    """The reply to a hotline ticket; `solved` and `satisfied` are the caller's own answers, or None."""

    voice: Voice
    matter: Matter | None
    draft: str
    text: str  # the worker's wording, followed by what has happened since; else the draft
    edited: bool
    finished_on: date | None
    handler: str
    solved: bool | None = None
    satisfied: int | None = None
    asked_on: date | None = None

    @property
    def satisfaction(self) -> str:
        """Return the caller's five-point satisfaction on the hotline's three-point scale."""
        if self.satisfied is None:
            return "未评价"
        if self.satisfied >= SATISFIED_THRESHOLD:
            return "满意"
        if self.satisfied == SATISFIED_THRESHOLD - 1:
            return "基本满意"
        return "不满意"


def list_tickets(viewer: Viewer) -> QuerySet[Voice]:
    """Return the tickets of the places where the viewer works."""
    tickets = gate.filter_visible(
        Voice.objects.filter(viewer.build_scope_filter("voice.read"), ticket__gt=""), viewer, "list"
    )
    return tickets.exclude(state=Voice.State.MISTAKE).select_related(
        "thread", "words", "place", "speaker", "speaker_group"
    )


def list_unreplied_tickets(viewer: Viewer) -> QuerySet[Voice]:
    """Return the unreplied tickets whose deadline no other task watches.

    A waiting voice has a task of its own, whose deadline is never later than the hotline's. So has a matter in
    progress that carries its voices' hotline deadlines. But a matter ignores the deadline of a withdrawn voice,
    although the hotline is still owed a reply.
    """
    tracked_links = VoiceLink.objects.filter(
        voice=OuterRef("pk"), undone_at=None, matter__phase__in=[*LIVE], matter__ticket_due_at__isnull=False
    )
    tickets = list_tickets(viewer).filter(
        viewer.build_scope_filter("matter.open"), ticket_due_at__isnull=False, replied_at=None
    )
    is_not_watched_by_matter = ~Exists(tracked_links) | Q(state=Voice.State.WITHDRAWN)
    return tickets.filter(is_not_watched_by_matter).exclude(state=Voice.State.WAITING)


def _format_step_for_hotline_reply(step: _ReplyStep, sealed: dict[str, str]) -> str:
    """Return a step as one dated sentence, or "" if its due date is missing; `sealed` holds sealed texts by uuid."""
    facts = dict(step.facts)
    for name, value in step.facts.items():
        if isinstance(value, dict):  # a reference to a sealed text
            facts[name] = sealed.get(value.get("sealed", ""), "")

    template = _PHRASES[step.verb]
    if "{due}" in template:
        if "due" not in facts:
            return ""
        facts["due"] = format_chinese_date(date.fromisoformat(facts["due"]))

    one_line_facts = {name: " ".join(str(value).split()).rstrip("。") for name, value in facts.items()}
    # A missing fact becomes "", and the colon that led up to it is dropped.
    phrase = template.format_map(defaultdict(str, one_line_facts)).rstrip("：")
    # A ticket that was answered before its import has only the day of the import.
    day = "" if "elsewhere" in facts else format_chinese_date(step.day)
    full_stop = "" if phrase[-1] in "！？" else "。"
    return day + phrase + full_stop


def _pick_steps_for_hotline_reply(steps: Sequence[_ReplyStep], matter: Matter | None) -> list[_ReplyStep]:
    """Keep the steps that a reply reports: the current assignee, and only the interim steps that still apply."""
    reopened_seq = max((step.seq for step in steps if step.verb == "reopened"), default=0)
    is_running = matter is not None and matter.phase in LIVE
    last_seq = {step.verb: step.seq for step in steps}

    picked_steps = []
    for step in steps:
        is_of_running_round = is_running and step.seq > reopened_seq
        is_outdated = step.verb in _INTERIM_EVENT_TYPES and not is_of_running_round
        is_superseded = step.verb in _LATEST_ONLY_EVENT_TYPES and step.seq != last_seq[step.verb]
        if not is_outdated and not is_superseded:
            picked_steps.append(step)

    return picked_steps


def _find_caller_evaluation(link: VoiceLink, evaluations: Iterable[tuple[Evaluation, int]]) -> Evaluation | None:
    """Return the caller's evaluation of the current round, or the negative one that reopened the matter."""
    caller = link.same_as_id or link.voice_id  # a speaker is known by their first voice in the matter
    by_caller = [evaluation for evaluation, speaker in evaluations if speaker == caller]
    last = by_caller[-1] if by_caller else None
    matter = link.matter
    if last is None or last.round == matter.round:
        return last

    caused_reopening = last.round == matter.round - 1 and matter.phase in LIVE and not last.solved
    return last if caused_reopening else None


def _read_steps_by_thread(
    entry_rows: Sequence[Entry], threads: set[int], verbs: Sequence[str]
) -> dict[int, list[_ReplyStep]]:
    """Return each thread's steps of these types, as they stand after its corrections."""
    verbs_with_corrections = {*verbs, *corrections.CORRECTION_EVENT_TYPES, DAY_CORRECTED}
    rows_by_thread: dict[int, list[Entry]] = defaultdict(list)
    for row in entry_rows:
        if row.thread_id in threads and row.verb in verbs_with_corrections:
            rows_by_thread[row.thread_id].append(row)

    steps_by_thread = {}
    for thread_id, rows in rows_by_thread.items():
        seqs = [row.seq for row in rows if row.verb != DAY_CORRECTED]
        entries = apply_date_corrections(parse_entry_rows(rows))
        steps_by_thread[thread_id] = [
            _ReplyStep(seqs[position], entry.verb, entry.actor, get_act_day(entry), entry.payload)
            for position, entry in corrections.iter_standing_entries(entries)
            if entry.verb in verbs
        ]
    return steps_by_thread


def _load_sealed_texts(steps: Iterable[_ReplyStep]) -> dict[str, str]:
    """Return the sealed texts to which these steps refer, by uuid."""
    sealed_uuids = [step.facts["text"]["sealed"] for step in steps if isinstance(step.facts.get("text"), dict)]
    rows = Sealed.objects.filter(uuid__in=sealed_uuids).values_list("uuid", "text")
    return {str(uuid): text for uuid, text in rows}


def _load_evaluations_with_speakers(matters: Sequence[Matter]) -> dict[int, list[tuple[Evaluation, int]]]:
    """Return each matter's evaluations, oldest first, each with the id of its speaker's first voice.

    The id is 0 if the evaluation's voice has left the matter.
    """
    link_rows = VoiceLink.objects.filter(matter__in=matters, undone_at=None).values_list("matter", "voice", "same_as")
    speaker_of = {(matter, voice): same_as or voice for matter, voice, same_as in link_rows}

    evaluations: dict[int, list[tuple[Evaluation, int]]] = defaultdict(list)
    for evaluation in Evaluation.objects.filter(matter__in=matters).order_by("round", "at", "pk"):
        speaker = speaker_of.get((evaluation.matter_id, evaluation.voice_id), 0)
        evaluations[evaluation.matter_id].append((evaluation, speaker))
    return evaluations


class _ReplyData:
    """The records from which several tickets' replies are built, loaded in a fixed number of queries."""

    def __init__(self, voices: Sequence[Voice]) -> None:
        links = VoiceLink.objects.filter(voice__in=voices, undone_at=None)
        self.links = {link.voice_id: link for link in links.select_related("matter__holder", "matter__thread")}
        matters = [link.matter for link in self.links.values()]

        # A matter shares the thread of its first voice, so the types tell their entries apart.
        voice_threads = {voice.thread_id for voice in voices}
        matter_threads = {matter.thread_id for matter in matters}
        verbs = {*_VOICE_EVENT_TYPES, *_MATTER_EVENT_TYPES, *corrections.CORRECTION_EVENT_TYPES, DAY_CORRECTED}
        entries = Entry.objects.filter(thread__in=voice_threads | matter_threads, verb__in=verbs)
        entry_rows = list(exclude_undone_verdicts(entries).order_by("seq"))
        self.voice_steps_by_thread = _read_steps_by_thread(entry_rows, voice_threads, _VOICE_EVENT_TYPES)
        self.matter_steps_by_thread = _read_steps_by_thread(entry_rows, matter_threads, _MATTER_EVENT_TYPES)

        voice_steps = [step for steps in self.voice_steps_by_thread.values() for step in steps]
        matter_steps = [step for steps in self.matter_steps_by_thread.values() for step in steps]
        self.sealed = _load_sealed_texts(voice_steps)
        with translation.override("zh-hans"):
            self.names = get_public_actor_names({step.actor for step in voice_steps + matter_steps})
        self.evaluations = _load_evaluations_with_speakers(matters)

    def _find_handler_name(self, steps: Sequence[_ReplyStep]) -> str:
        """Return the name of the last person who handled the ticket, without their unit."""
        for step in reversed(steps):
            if step.verb in _HANDLING_EVENT_TYPES and step.actor != "system":
                _unit, _dot, name = self.names.get(step.actor, "").rpartition(" · ")
                return name
        return ""

    def _compose_edited_reply(self, voice_steps: Sequence[_ReplyStep], steps: Sequence[_ReplyStep]) -> str:
        """Return a worker's saved wording followed by the steps since, or "" if none is saved."""
        saved = next((step for step in reversed(voice_steps) if step.verb == TICKET_REPLY_SAVED), None)
        if not saved or not saved.facts:  # saving an empty reply restores the draft
            return ""

        saved_text = self.sealed.get(saved.facts["text"]["sealed"], "")
        if not saved_text:
            return ""

        later_steps = [step for step in steps if step.seq > saved.seq]
        return saved_text + "".join(_format_step_for_hotline_reply(step, self.sealed) for step in later_steps)

    def build_reply(self, voice: Voice) -> HotlineReply:
        """Build a ticket's reply from its matter's steps or, if it has no matter, from the voice's own."""
        link = self.links.get(voice.pk) if voice.state == Voice.State.LINKED else None
        matter = link.matter if link else None

        voice_steps = self.voice_steps_by_thread.get(voice.thread_id, [])
        if matter:
            all_steps = self.matter_steps_by_thread.get(matter.thread_id, [])
        else:
            all_steps = [step for step in voice_steps if step.verb != TICKET_REPLY_SAVED]
        reported_steps = _pick_steps_for_hotline_reply(all_steps, matter)
        evaluation = _find_caller_evaluation(link, self.evaluations.get(link.matter_id, ())) if link else None

        ending = next((step for step in reversed(reported_steps) if step.verb in _ENDINGS), None)
        # A waiting voice with steps was dealt with and then taken up again. One without steps has nothing to report
        # yet: it has no `ending`, and its draft stays empty.
        is_waiting_again = voice.state == Voice.State.WAITING and bool(reported_steps)
        # In the JUDGING phases the unit has reported its result, and only the speakers' evaluation is outstanding.
        has_running_matter = matter is not None and matter.phase not in {*JUDGING, Phase.CLOSED}
        is_in_progress = is_waiting_again or has_running_matter
        draft = "".join(_format_step_for_hotline_reply(step, self.sealed) for step in reported_steps)
        if is_in_progress:
            draft += "目前仍在办理。"

        edited_text = self._compose_edited_reply(voice_steps, reported_steps)
        finished_on = None
        if not is_in_progress and ending and "elsewhere" not in ending.facts:
            finished_on = ending.day

        return HotlineReply(
            voice=voice,
            matter=matter,
            draft=draft,
            text=edited_text or draft,
            edited=bool(edited_text),
            finished_on=finished_on,
            handler=self._find_handler_name(all_steps),
            solved=evaluation.solved if evaluation else None,
            satisfied=evaluation.satisfied if evaluation else None,
            asked_on=to_local_date(evaluation.at) if evaluation else None,
        )


def build_ticket_replies(voices: Sequence[Voice]) -> Iterator[HotlineReply]:
    """Yield the reply to each ticket; the caller must already have checked access to them."""
    records = _ReplyData(voices)
    return map(records.build_reply, voices)
