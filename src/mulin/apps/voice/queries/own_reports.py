"""The cards of 我反映的事. They hold only public facts and the speaker's verdict: a family may share the phone."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from django.db.models import F, Prefetch, Q
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Evaluation, Matter, Voice, VoiceLink
from mulin.apps.voice.queries.matters import build_matter_page
from mulin.apps.voice.queries.next_steps import describe_step_to_residents, select_steps_with_units
from mulin.apps.voice.queries.timeline import HistoryLine
from mulin.apps.voice.queries.voices import build_speaker_page
from mulin.apps.voice.rules.matter import JUDGING, LIVE, Outcome, Phase, compute_matter_state_from_entries
from mulin.apps.voice.rules.rounds import UNTOLD_DAYS
from mulin.apps.voice.rules.second_thoughts import SECOND_THOUGHTS_TIME, can_undo_evaluation
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.models import Person
from mulin.core.records.models import Attachment, Entry
from mulin.core.records.writing import group_entries_by_thread

MAX_REPORTS = 60
MAX_QUESTIONS = 5  # each costs queries of its own; the next ones appear as these are answered


@dataclass(frozen=True)
class FreshEvaluation:
    """An evaluation that its author has just given, and can still add to; `may_undo` until the matter moves on."""

    evaluation: Evaluation
    may_undo: bool

    @property
    def effect(self) -> str:
        """Tell the speaker what the evaluation did to the matter."""
        matter = self.evaluation.matter
        solved = self.evaluation.solved
        if matter.round > self.evaluation.round:
            if solved:
                return _("参加评价的人中，认为已解决的没有超过一半，这件事由%(holder)s继续办理。") % {
                    "holder": matter.holder.title
                }
            return _("已反馈给社区，现由%(holder)s继续办理。") % {"holder": matter.holder.title}

        if matter.phase in JUDGING:
            return _("已收到您的评价，谢谢。正在等待其他反映人评价。")
        if matter.outcome == Outcome.EXPLAINED:
            return _("已结案：无法办理，已说明原因。")
        if solved:
            return _("这件事已解决，感谢您的评价。")
        return _("多数反映人确认已解决，已结案。如仍有问题，可申请重新办理。")


@dataclass
class OwnReport:
    """One card: a report, its matter, the speaker's latest evaluation and, if one is due, what the unit did."""

    voice: Voice
    matter: Matter | None
    evaluation: Evaluation | None
    news: str
    recent_evaluation: FreshEvaluation | None = None
    result_line: HistoryLine | None = None
    before_photo: Attachment | None = None
    after_photo: Attachment | None = None

    @property
    def number(self) -> str:
        """Return the report's register number."""
        return self.voice.thread.number

    @property
    def title(self) -> str:
        """Return the matter's public title, or else the day of the report."""
        if self.matter:
            return self.matter.title
        return _("%(day)s反映的事") % {"day": format_short_date(to_local_date(self.voice.heard_at))}


def _describe_voice_progress(voice: Voice, now: datetime) -> str:
    promised_by = voice.reply_promised_by
    if voice.state == Voice.State.WAITING and promised_by:
        if promised_by > now:
            return _("社区最迟%(day)s答复您。") % {"day": format_short_date(to_deadline_day(promised_by))}
        return _("抱歉，社区未能按时答复。您可以来电询问。")
    if voice.state == Voice.State.ANSWERED:
        return _("社区已答复。")
    return str(voice.get_state_display())


def _describe_matter_progress(matter: Matter, now: datetime) -> str:
    if matter.phase == Phase.CLOSED:
        endings = {
            Outcome.SOLVED: _("反映人确认已解决，已结案。"),
            Outcome.EXPLAINED: _("已结案：无法办理，已说明原因。"),
            Outcome.UNJUDGED: _("没收到评价，这件事先结案。没解决请告诉我们。"),
            Outcome.WITHDRAWN: _("反映人已撤回，不再办理。"),
        }
        return endings[Outcome(matter.outcome)]
    return describe_step_to_residents(matter, matter.next_steps.all(), now)


def _map_voices_to_latest_evaluations(voices: Sequence[Voice]) -> dict[int, Evaluation]:
    """Return each report's latest evaluation of the matter to which it now belongs."""
    in_same_matter = Q(matter__links__voice=F("voice"), matter__links__undone_at=None)
    evaluations = Evaluation.objects.filter(in_same_matter, voice__in=voices)
    evaluations = evaluations.select_related("matter__holder", "voice__thread").order_by("pk")
    return {evaluation.voice_id: evaluation for evaluation in evaluations}


def _is_fresh(evaluation: Evaluation, now: datetime) -> bool:
    """Return whether the speaker gave the evaluation themselves and recently, and no newer result awaits them."""
    if evaluation.how not in Evaluation.SELF_GIVEN or now - evaluation.at >= SECOND_THOUGHTS_TIME:
        return False

    # Reopening a matter starts a new round. The evaluation of the earlier round stays fresh while the unit is working
    # again, which is what the `LIVE` phases mean. Once the unit has finished, the card asks about the new result.
    is_of_current_round = evaluation.matter.round == evaluation.round
    return is_of_current_round or evaluation.matter.phase in LIVE


def _keep_fresh_evaluations(evaluations: dict[int, Evaluation], now: datetime) -> dict[int, FreshEvaluation]:
    fresh = [evaluation for evaluation in evaluations.values() if _is_fresh(evaluation, now)]
    if not fresh:
        return {}

    entries = Entry.objects.filter(thread__in=[evaluation.matter.thread_id for evaluation in fresh])
    states = {
        thread: compute_matter_state_from_entries(thread_entries)
        for thread, thread_entries in group_entries_by_thread(entries)
    }

    by_voice = {}
    for evaluation in fresh:
        state = states[evaluation.matter.thread_id]
        may_undo = state is not None and can_undo_evaluation(state, evaluation.voice.thread.number)
        by_voice[evaluation.voice_id] = FreshEvaluation(evaluation, may_undo)
    return by_voice


def find_fresh_evaluation(voice: Voice, *, now: datetime) -> FreshEvaluation | None:
    """Return the evaluation that a report's author has just given in person, or None."""
    return _keep_fresh_evaluations(_map_voices_to_latest_evaluations([voice]), now).get(voice.pk)


def _may_await_evaluation(report: OwnReport, now: datetime) -> bool:
    """Return whether the speaker might be asked to evaluate; this needs no query, and `_add_question` decides.

    A speaker's time to evaluate starts when the request reaches them, so it can outlast the matter's closure by up
    to `UNTOLD_DAYS`. A matter closed within that time is therefore a candidate while any speaker has not evaluated.
    """
    matter = report.matter
    if matter is None or (report.evaluation and report.evaluation.round == matter.round):
        return False
    if matter.closed_at:
        return matter.judged_count < matter.speaker_count and (now - matter.closed_at).days <= UNTOLD_DAYS
    return matter.phase in JUDGING


def _add_question(report: OwnReport, now: datetime) -> None:
    """Set a card's `result_line`, `before_photo` and `after_photo` if its author may evaluate the unit's work now.

    The template asks for an evaluation on every card that has a `result_line`.
    """
    page = build_speaker_page(report.voice, now=now)
    if page.matter is None or not page.may_judge:
        return
    matter_page = build_matter_page(page.matter)
    # `to_judge` has this round's history lines with the verbs "promised", "delivered" (the work is done) and
    # "explained" (it cannot be done), oldest first. The last two are results, and the latest result is evaluated.
    results = [line for line in matter_page.to_judge if line.verb != "promised"]
    report.result_line = results[-1] if results else None

    photos = [photo for line in matter_page.story for photo in line.photos if photo.content_type == "image/jpeg"]
    latest_photos = report.result_line.photos if report.result_line else ()
    report.before_photo = next((photo for photo in photos if photo.role == "before"), None)
    report.after_photo = next((photo for photo in photos if photo in latest_photos and photo.role != "before"), None)


def list_own_voices(viewer: Viewer) -> list[Voice]:
    """Return the latest active reports of a viewer's card and receipts."""
    if not (viewer.slips or viewer.person):
        return []

    is_own = Q(thread__number__in=viewer.slips)
    if viewer.person:
        is_own |= Q(speaker__in=Person.objects.filter(uuid=viewer.person))
    voices = Voice.objects.filter(is_own).exclude(state__in=Voice.GONE).select_related("thread", "speaker")
    return list(voices.order_by("-recorded_at", "-pk")[:MAX_REPORTS])


def _build_plain_reports(voices: Sequence[Voice], now: datetime) -> list[OwnReport]:
    links = VoiceLink.objects.filter(voice__in=voices, undone_at=None).order_by("-matter_id")
    links = links.select_related("matter__thread", "matter__holder")
    links = links.prefetch_related(Prefetch("matter__next_steps", select_steps_with_units()))
    matters = {link.voice_id: link.matter for link in links}

    reports = []
    for voice in voices:
        matter = matters.get(voice.pk)
        news = _describe_matter_progress(matter, now) if matter else _describe_voice_progress(voice, now)
        reports.append(OwnReport(voice, matter, evaluation=None, news=news))
    return reports


def build_own_reports(voices: Sequence[Voice], *, now: datetime) -> list[OwnReport]:
    """Build the cards of a resident's reports: those that await an evaluation or have just had one, then the rest."""
    if not voices:
        return []

    reports = _build_plain_reports(voices, now)
    evaluations = _map_voices_to_latest_evaluations(voices)
    fresh = _keep_fresh_evaluations(evaluations, now)
    for report in reports:
        report.evaluation = evaluations.get(report.voice.pk)
        report.recent_evaluation = fresh.get(report.voice.pk)

    candidates = [report for report in reports if _may_await_evaluation(report, now)]
    candidates.sort(key=lambda report: bool(report.matter and report.matter.closed_at))  # closed matters last
    for report in candidates[:MAX_QUESTIONS]:
        _add_question(report, now)

    def is_quiet(report: OwnReport) -> bool:
        return not (report.result_line or report.recent_evaluation)

    return sorted(reports, key=is_quiet)
