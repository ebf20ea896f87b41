"""Reading the facts of a matter that its units must know (`rules/unit_news.py`)."""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import cache
from typing import Any, NamedTuple

from django.db.models import Exists, OuterRef, QuerySet

from mulin.apps.voice.models import Correction, Dispatch, Evaluation, Matter, Voice
from mulin.apps.voice.queries.corrections import map_reports_to_units
from mulin.apps.voice.queries.dispatches import list_links_to_dangers
from mulin.apps.voice.queries.job_sheet import JobSheet
from mulin.apps.voice.queries.speaker_input import Supplement, load_locations_and_supplements
from mulin.apps.voice.queries.titles import name_home_building
from mulin.apps.voice.rules.attachment_roles import REPLACED_PHOTO, RESIDENT_PHOTO_ROLES, WITHHOLDABLE_PHOTO_ROLES
from mulin.apps.voice.rules.corrections import MATTER_CORRECTED, REPORT_EVENT_TYPES, list_steps
from mulin.apps.voice.rules.state import DANGER_CLASS, MatterState, Outcome, Phase
from mulin.apps.voice.rules.unit_news import Standing, UnitFacts
from mulin.core.records.models import Attachment
from mulin.core.records.sealed_texts import compute_text_mac
from mulin.core.records.writing import EntryData

REMINDING_VERBS = frozenset({"urged", "watched"})
_DIGEST_LENGTH = 12  # hexadecimal digits
_PHOTO_ROLES = (*RESIDENT_PHOTO_ROLES, REPLACED_PHOTO)


class _Report(NamedTuple):
    """The columns of a report from which a unit reads something."""

    number: str
    thread_id: int
    thread_kind: str
    key: bytes | None
    danger: str
    dispatch_text: str | None
    for_unit: bool
    where: str
    spot_id: int | None
    lat_e7: int | None
    lon_e7: int | None
    is_confidential: bool
    withholds_photos: bool
    has_additions: bool
    has_comments: bool
    has_photos: bool

    def compute_digest(self, text: str) -> str:
        """Return the digest of a private text of this report."""
        return compute_text_mac(bytes(self.key or b""), text)[:_DIGEST_LENGTH]

    @property
    def spot(self) -> str:
        """The report's entry in `UnitFacts.spots`."""
        location = (self.where, self.spot_id, self.lat_e7, self.lon_e7)
        is_readable = self.for_unit and any(location)
        return f"{self.number}:{self.compute_digest(repr(location)) if is_readable else ''}"


@cache
def _get_report_rows() -> QuerySet[Voice, tuple[Any, ...]]:
    """Return the query that nearly every action on a matter runs, built once."""
    voices = Voice.objects.exclude(state__in=Voice.GONE).order_by("pk")
    return voices.values_list(
        *("thread__number", "thread_id", "thread__kind", "words__key__secret", "danger", "dispatch_text__text"),
        *("for_unit", "where", "spot_id", "lat_e7", "lon_e7", "confidential", "photos_withheld"),
        Exists(Correction.objects.filter(voice=OuterRef("pk"), for_unit=True)),
        Exists(Evaluation.objects.filter(voice=OuterRef("pk"), for_unit=True, solved=False)),
        Exists(Attachment.objects.filter(thread=OuterRef("thread"), role__in=_PHOTO_ROLES)),
    )


def compute_public_digest(*texts: str) -> str:
    return hashlib.sha256("\n".join(texts).encode()).hexdigest()[:_DIGEST_LENGTH]


def name_supplements(supplements: Iterable[Supplement]) -> Iterator[tuple[str, Supplement]]:
    """Yield the supplements that have a text, the oldest first, each with its name in `UnitFacts.words`."""
    counts: Counter[str] = Counter()
    with_text = [supplement for supplement in supplements if supplement.text]
    for supplement in sorted(with_text, key=lambda supplement: supplement.at):
        moment = f"added:{supplement.number}:{supplement.at.timestamp():.0f}"
        counts[moment] += 1
        yield f"{moment}:{counts[moment]}", supplement


def _name_photos(reports: Sequence[_Report]) -> Iterator[str]:
    """Yield a name for each photo that a unit may see, and for each wrong one by which it may have set out."""
    sharing = {report.thread_id: report for report in reports if report.has_photos and not report.is_confidential}
    if not sharing:
        return

    photos = Attachment.objects.filter(thread__in=list(sharing), role__in=_PHOTO_ROLES).order_by("pk")
    for pk, thread_id, role, audience in photos.values_list("pk", "thread_id", "role", "audience"):
        if sharing[thread_id].withholds_photos and role in {*WITHHOLDABLE_PHOTO_ROLES, REPLACED_PHOTO}:
            continue
        if role == REPLACED_PHOTO:
            yield f"photo:{pk}:replaced"
        elif audience not in Attachment.KEPT_BY_APP:
            yield f"photo:{pk}"


def _name_words(matter: Matter, reports: Sequence[_Report]) -> Iterator[str]:
    for report in reports:
        if report.dispatch_text:
            yield f"text:{report.number}:{report.compute_digest(report.dispatch_text)}"

    if any(report.has_additions or report.has_comments for report in reports):
        supplements = load_locations_and_supplements(matter, staff=False).added
        yield from (name for name, _supplement in name_supplements(supplements))
    yield from _name_photos(reports)


def load_shared_facts(matter: Matter, state: MatterState) -> UnitFacts:
    """Return the facts that are the same for all units at work on a matter."""
    rows = _get_report_rows().filter(links__matter_id=matter.pk, links__undone_at=None)
    reports = [_Report(*row) for row in rows]
    further_reports = [report for report in reports if report.thread_id != matter.thread_id]

    dangers = [report.number for report in reports if report.danger]
    if not reports:
        dangers = list(list_links_to_dangers().filter(matter=matter).values_list("voice__thread__number", flat=True))
    if state.klass == DANGER_CLASS:
        dangers.append(DANGER_CLASS)

    return UnitFacts(
        round=state.round,
        place=compute_public_digest(name_home_building(matter) or matter.where),
        text=compute_public_digest(matter.title, matter.details),
        spots=tuple(report.spot for report in reports),
        words=tuple(_name_words(matter, reports)),
        merged=tuple(report.number for report in further_reports if report.thread_kind == "matter"),
        dangers=tuple(dangers),
        holder=state.holder,
        is_held_back=state.is_held_back,
    )


def _count_corrections(job: JobSheet) -> int:
    """Count the corrections of this unit's reports that left them standing."""
    if all(entry.verb != MATTER_CORRECTED for entry in job.entries):
        return 0

    reports = [step for step in list_steps(job.entries) if step.entry.verb in REPORT_EVENT_TYPES and not step.undone]
    corrected = [step for step in reports if len(step.versions) > 1]
    units = map_reports_to_units(corrected)
    return sum(len(step.versions) - 1 for step in corrected if (units[step.name] or job.state.holder) == job.unit)


def _count_extensions(job: JobSheet) -> int:
    """Count the granted requests for time, except those for another unit's commitment."""
    others = {commitment.id for commitment in job.state.commitments if commitment.owner != job.unit}
    return sum(entry.verb == "date_agreed" and entry.payload.get("id") not in others for entry in job.entries)


def list_reminders(job: JobSheet) -> list[EntryData]:
    """Return the reminders (催办, 督办) to a job's unit, the oldest first."""
    return [entry for entry in job.entries if entry.verb in REMINDING_VERBS and entry.payload["to"] == job.unit]


def build_running_facts(job: JobSheet, shared: UnitFacts) -> UnitFacts:
    """Return the facts for the unit of a dispatch that has not ended."""
    state = job.state
    is_holder = state.holder == job.unit
    role = f"{job.is_offered} {job.dispatch.is_assisting}"
    appointment = job.find_appointment()
    requested_day = job.requested_day
    return replace(
        shared,
        standing=Standing.FINISHED if job.is_finished else Standing.WORKING,
        part=compute_public_digest(role, job.get_request_text()),
        due=job.deadline.isoformat() if job.deadline else "",
        visit=appointment.code if appointment else "",
        requested_day=requested_day.isoformat() if requested_day else "",
        extensions=_count_extensions(job),
        handover=state.handover if is_holder else "",
        reminders=len(list_reminders(job)),
        corrections=_count_corrections(job),
    )


def _find_reason_of_end(dispatch: Dispatch, last: UnitFacts, state: MatterState) -> Standing:
    if state.phase is Phase.MERGED:
        return Standing.MERGED
    if state.outcome is Outcome.WITHDRAWN:
        return Standing.WITHDRAWN
    if state.phase is Phase.CLOSED:
        return Standing.FINISHED
    if state.round > last.round:
        return Standing.UNSOLVED

    was_responsible = last.holder == str(dispatch.unit.uuid)
    if not was_responsible:
        return Standing.CANCELLED
    return Standing.DECLINED if state.phase is Phase.RETURNED else Standing.REASSIGNED


def build_ended_facts(dispatch: Dispatch, last: UnitFacts, state: MatterState) -> UnitFacts:
    """Return the facts for the unit of an ended dispatch: the last ones that it could read, and why it ended.

    The reason stays, except that a result may still be called unsolved, and that judgement be taken back.
    """
    facts = replace(last, is_held_back=state.is_held_back)
    if last.is_working:
        return replace(facts, standing=_find_reason_of_end(dispatch, last, state), holder=state.holder)
    if last.standing in {Standing.FINISHED, Standing.UNSOLVED}:
        return replace(facts, standing=Standing.UNSOLVED if state.round > last.round else Standing.FINISHED)
    return facts
