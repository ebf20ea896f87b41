"""Creating a matter: validating its text, writing its first entry and row, and linking its voices.

A voice is one resident's report, and its speaker is that resident. A matter is the problem that one or more voices are
about; a unit works on it, and the speakers evaluate the result.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.voice import search
from mulin.apps.voice.actions import attention, speaker_marks
from mulin.apps.voice.actions.confidential import forbid_naming_confidential_callers
from mulin.apps.voice.actions.deadlines import compute_response_deadline, get_response_class_on_date
from mulin.apps.voice.actions.location import MAX_LOCATION_LENGTH
from mulin.apps.voice.actions.transition import MatterTransaction, forbid_publishing_speaker_addresses, lock_matter
from mulin.apps.voice.models import Matter, Voice, VoiceLink
from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries.kinds import Problem, find_kind
from mulin.apps.voice.queries.location import find_place_in_location
from mulin.apps.voice.queries.sites import Site
from mulin.apps.voice.queries.titles import build_standard_title
from mulin.apps.voice.rules import act_times
from mulin.apps.voice.rules.matter import Phase
from mulin.apps.voice.rules.state import DANGER_CLASS
from mulin.apps.voice.rules.text_cleaning import clean_limited_text
from mulin.apps.voice.rules.titles import LONGEST_TITLE
from mulin.core.clock import LONG_WEEKEND, is_misdated, load_clock_state
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.places.queries import coarsen_place_to_building
from mulin.core.records import search as search_index
from mulin.core.records.writing import RegisterWriter
from mulin.core.refusals import Refusal


@dataclass(frozen=True)
class MatterText:
    """A worker's input for a new matter; an empty title is the standard one, and `klass` the response class."""

    title: str
    description: str
    problem: Problem
    klass: str
    site: Site


def clean_problem(category: str, problem_kind: str = "", *, in_home: bool = False) -> Problem:
    """Return a matter's category and kind, refusing those that cannot be chosen."""
    if category not in categories.get_current_category_names():
        raise Refusal(_("请选择类别。"))

    kind = find_kind(problem_kind)
    if problem_kind and kind is None:
        raise Refusal(_("请选择小类或类别。"))
    return Problem(category, kind, in_home)


def clean_matter_text(*, title: str, description: str, problem: Problem, klass: str, site: Site) -> MatterText:
    """Validate and normalise the title, description and location of a new matter."""
    title = " ".join(title.split())
    if len(title) > LONGEST_TITLE:
        raise Refusal(_("标题最多 60 个字。"))

    where = clean_limited_text(site.where, MAX_LOCATION_LENGTH)
    return MatterText(title, description.strip(), problem, klass, Site(site.place, where))


def create_voice_links(matter: Matter, voices: Sequence[Voice], *, by: Viewer, now: datetime, reason: str = "") -> None:
    """Link voices to a matter in the tables; the caller writes the register entries."""
    VoiceLink.objects.bulk_create(
        VoiceLink(voice=voice, matter=matter, at=now, by=by.ref, reason=reason) for voice in voices
    )
    # A voice that reports a danger has an urgent task. It ends when a worker puts the voice into a matter that has the
    # deadline for dangers itself.
    is_by_worker = bool(by.grants)
    if is_by_worker and matter.klass == DANGER_CLASS:
        attention.end_danger_tasks([voice for voice in voices if voice.state == Voice.State.WAITING])

    for voice in voices:
        voice.state = Voice.State.LINKED
        voice.due_at = None
    Voice.objects.filter(pk__in=[voice.pk for voice in voices]).update(state=Voice.State.LINKED, due_at=None)


def _was_recorded_under_wrong_clock(voice: Voice, now: datetime) -> bool:
    if load_clock_state() is None:  # every date is believed
        return False
    if is_misdated(voice.recorded_at, now):
        return True

    # Last year is a possible date, but not for a voice that came after one of this year.
    later_times = (voice.recorded_at + LONG_WEEKEND, now)
    return Voice.objects.filter(pk__lt=voice.pk, recorded_at__range=later_times).exists()


def compute_voice_clock_start(voice: Voice, *, accepted_at: datetime | None, now: datetime) -> datetime:
    """Return from when a report's time limit runs; a misdated one counts from its acceptance."""
    if _was_recorded_under_wrong_clock(voice, now):
        return accepted_at or now
    return act_times.compute_clock_start(
        heard_at=voice.heard_at, recorded_at=voice.recorded_at, accepted_at=accepted_at
    )


def create_matter(
    writer: RegisterWriter,
    voices: Sequence[Voice],
    text: MatterText,
    *,
    holder: Group,
    level: int = 0,
    done_at: datetime | None = None,
    **extra_payload: Any,
) -> MatterTransaction:
    """Create a matter under the first voice's number and return it locked; the caller saves it.

    `holder` is the responsible unit, and `level` says how far the matter has been escalated; 0 means not at all.
    `done_at` is when the matter was accepted, if that was on an earlier day.

    `extra_payload` is added to the first entry. Splitting a matter passes it, and three of its keys are also read here:

    - `limits`: the hotline's deadline for each voice number, used instead of the deadlines that the voices carry.
    - `follow`: the numbers of the voices whose speakers are only kept informed, and may not evaluate the result.
    - `reason`: why the voices are linked to this matter. It is stored on their links too.
    """
    first_voice = voices[0]
    opened_at = done_at or writer.now
    clock_start = compute_voice_clock_start(first_voice, accepted_at=done_at, now=writer.now)
    response_class = get_response_class_on_date(text.klass, to_local_date(opened_at))
    due = compute_response_deadline(response_class, clock_start)
    numbers = [voice.thread.number for voice in voices]
    voice_deadlines = {voice.thread.number: voice.hotline_limit for voice in voices if voice.hotline_limit}
    hotline_deadlines = extra_payload.pop("limits", voice_deadlines)  # its datetimes enter the payload as text below
    follower_numbers = extra_payload.get("follow", ())
    link_reason = extra_payload.get("reason", "")

    # A matter is public, and the exact place may be a speaker's own door.
    where = text.site.where
    problem_place = text.site.place or first_voice.spot or find_place_in_location(first_voice.place_path, where)
    public_place = coarsen_place_to_building(problem_place or first_voice.place)
    standard_title = build_standard_title(text.problem, place=public_place, where=where)
    title = text.title or standard_title

    payload = {
        "title": title,
        "standard_title": title == standard_title,
        "description": text.description,
        "where": where,
        "category": text.problem.category,
        "problem_kind": text.problem.kind_code,
        "in_home": text.problem.in_home,
        "class": text.klass,
        "class_from": response_class.starts_on.isoformat(),
        "pause_days": response_class.pause_days,
        "due": due.isoformat(),
        "clock_start": clock_start.isoformat(),
        "holder": str(holder.uuid),
        "level": level,
        "voices": numbers,
        **act_times.build_act_payload(done_at),
        **extra_payload,
    }
    if hotline_deadlines:
        payload["limits"] = {number: end.isoformat() for number, end in hotline_deadlines.items()}

    forbid_naming_confidential_callers([title, text.description, where], voices)
    # A person who sent several of the voices evaluates only once, so "same" maps each later voice to their first.
    evaluating_numbers = [number for number in numbers if number not in follower_numbers]
    repeat_speakers = speaker_marks.map_repeat_speakers(evaluating_numbers)
    if repeat_speakers:
        payload["same"] = repeat_speakers
    forbid_publishing_speaker_addresses(payload, Voice.objects.filter(pk__in=[voice.pk for voice in voices]))
    opened_entry = writer.add_entry(first_voice.thread, "opened", payload)

    writer.update_thread(first_voice.thread, place_path=public_place.path)
    matter = Matter.objects.create(
        thread=first_voice.thread,
        title=title,
        description=text.description,
        category=text.problem.category,
        place=public_place,
        place_path=public_place.path,
        where=where,
        opened_at=opened_at,
        klass=text.klass,
        klass_from=response_class.starts_on,
        phase=Phase.OPEN,
        level=level,
        holder=holder,
        clock_start=clock_start,
        due_at=due,
    )

    search_index.index_search_texts(search.MATTER, [search.build_matter_search_text(matter)])
    if first_voice.state == Voice.State.WAITING:
        attention.end_tasks_on_triage(first_voice)
    create_voice_links(matter, voices, by=writer.by, now=opened_at, reason=link_reason)

    locked = lock_matter(writer, first_voice.thread.number)
    locked.done_at = done_at
    # `save_and_notify` writes only what differs from `saved_rounds` (the rounds of work) and `saved_marks` (who may
    # evaluate). `lock_matter` takes both to be stored already, but a new matter has neither, so they are emptied.
    locked.saved_rounds = ()
    locked.saved_marks = {}
    locked.new_entries.append(opened_entry)  # so that `save_and_notify` announces the opening to the speakers
    return locked
