"""The one-minute tour (/tour/) of the demo's real records, for a visitor who reads no Chinese."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from itertools import takewhile

from django.db.models import OuterRef, Subquery
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils.translation import override

from mulin.apps.deliberation.models import Resolution
from mulin.apps.deliberation.rules import room
from mulin.apps.deliberation.rules.state import Vote
from mulin.apps.voice.models import Evaluation, Matter, Voice
from mulin.core.access.qr import render_qr_svg
from mulin.core.dates import to_local_date
from mulin.core.meetings.rules import describe_missing_quorum
from mulin.core.records.models import Attachment, Entry
from mulin.core.records.queries import find_latest_day_with_checksum
from mulin.core.records.writing import EntryData, load_thread_entries, parse_entry_rows
from mulin.core.web.pages import Request, declare_page_access
from mulin.demo.parking import MOTION
from mulin.demo.start_page import get_built_demo_or_404, get_story_receipt, require_demo_mode
from mulin.demo.stories import Story, StoryStep, get_tour_story
from mulin.demo.tamper import TamperingResult, simulate_tampering
from mulin.demo.tour_form import build_tour_filled_form_scene

EVENT_TYPE_BY_STEP = {
    "accept": "accepted",
    "promise": "promised",
    "progress": "progress",
    "deliver": "delivered",
    "judge": "judged",
    "reply": "replied",
}
# the word an administrator might like to soften, in the first promise of the story
ORIGINAL_WORD = "焊上"
FORGED_WORD = "绑好"
ORIGINAL_WORD_EN = "weld"
FORGED_WORD_EN = "tie up"


@dataclass(frozen=True)
class TourStep:
    """A step of the demo story as recorded in the register, in both languages."""

    at: datetime
    seq: int
    zh: str
    en: str
    due: str = ""
    comment: str = ""
    comment_en: str = ""
    photos: tuple[Attachment, ...] = field(default_factory=tuple)
    caption_en: str = ""


def _build_tour_step(step: StoryStep, row: Entry, line: EntryData, photos: dict[str, Attachment]) -> TourStep:
    name = "what" if step.do == "promise" else "text"
    kept = tuple(photos[name] for name in line.payload.get("photos", ()) if name in photos)
    return TourStep(
        line.at,
        row.seq,
        str(line.payload.get(name) or line.payload.get("reason") or ""),
        step.text(f"{name}_en"),
        due=str(line.payload.get("due", "")),
        comment_en=step.text("comment_en"),
        photos=kept,
        caption_en=step.text("photo_en"),
    )


def collect_tour_steps(story: Story, matter: Matter) -> dict[str, list[TourStep]]:
    """Pair a demo story's steps with their register entries, grouped by kind of step."""
    rows = list(Entry.objects.filter(thread=matter.thread).order_by("seq"))
    photos = {row.sha256: row for row in Attachment.objects.filter(thread=matter.thread, audience=Attachment.PUBLIC)}
    lines: dict[str, Iterator[tuple[Entry, EntryData]]] = {
        verb: iter([pair for pair in zip(rows, parse_entry_rows(rows), strict=True) if pair[1].verb == verb])
        for verb in EVENT_TYPE_BY_STEP.values()
    }
    found: dict[str, list[TourStep]] = defaultdict(list)
    for step in story.steps:
        pair = next(lines[EVENT_TYPE_BY_STEP[step.do]], None) if step.do in EVENT_TYPE_BY_STEP else None
        if pair is not None:
            found[step.do].append(_build_tour_step(step, *pair, photos))
    return found


@dataclass(frozen=True)
class CouncilScene:
    """The tour's meeting that lost its quorum, in both languages, and the resolution passed a week later."""

    number: str
    zh: str
    en: str
    units: int
    vote: Vote
    resolution: Resolution
    voices: int


def build_tour_council_meeting_scene() -> CouncilScene | None:
    """Build the tour's scene of the parking meeting from its entries; None if the demo has no such meeting."""
    spoke = Matter.objects.filter(thread__number=OuterRef("matters__number")).values("speaker_count")[:1]
    row = (
        Resolution.objects.filter(text=MOTION)
        .select_related("thread", "meeting__thread", "motion")
        .annotate(voices=Subquery(spoke))
        .first()
    )
    if row is None:
        return None
    lines = list(load_thread_entries(row.meeting.thread))
    before, _said = room.compute_meeting_and_room_states(takewhile(lambda line: line.verb != "broken_off", lines))
    after, said = room.compute_meeting_and_room_states(lines)
    vote = said.motions[str(row.motion.uuid)].vote
    assert before.procedure is not None  # noqa: S101  it votes
    assert vote is not None  # noqa: S101  it passed
    words = {}
    for language in ("zh-hans", "en"):
        with override(language):
            words[language] = describe_missing_quorum(before.procedure, before, after.broken[0].at)
    units = {seat.unit for seat in after.seats.values() if seat.unit}
    return CouncilScene(row.meeting.thread.number, words["zh-hans"], words["en"], len(units), vote, row, row.voices)


def _build_tour_context(request: Request, tampering: TamperingResult | None) -> dict[str, object]:
    story = get_tour_story()
    number, secret = get_story_receipt(story.key)
    voice = Voice.objects.select_related("thread", "words", "speaker", "place").filter(thread__number=number).first()
    matter = Matter.objects.select_related("thread", "holder", "place").filter(thread__number=number).first()
    if voice is None or matter is None or not voice.words_public:
        raise Http404
    told = collect_tour_steps(story, matter)
    judged = list(Evaluation.objects.filter(matter=matter).select_related("comment").order_by("at"))
    link = request.build_absolute_uri(reverse("voice:thread", args=[number]))
    return {
        "story": story,
        "number": number,
        "secret": secret,
        "voice": voice,
        "matter": matter,
        "told": told,
        "judged": judged,
        "answer_by": to_local_date(voice.recorded_at) + timedelta(days=7),
        "qr": render_qr_svg(link, number),
        "day": find_latest_day_with_checksum(),
        "tampering": tampering,
        "council": build_tour_council_meeting_scene(),
        "sheet": build_tour_filled_form_scene(),
        "words": (ORIGINAL_WORD, FORGED_WORD, ORIGINAL_WORD_EN, FORGED_WORD_EN),
    }


@declare_page_access(everybody=True)
@require_demo_mode
def show_tour(request: Request) -> HttpResponse:
    """Show the one-minute tour of the demo."""
    return render(request, "demo/tour.html", _build_tour_context(request, None))


@declare_page_access(everybody=True, post=True)
@require_demo_mode
def show_tampering_demo(request: Request) -> HttpResponse:
    """Change one word in a scratch copy of the register and show the verification; nothing is stored."""
    if request.method != "POST":
        return redirect("tour")
    get_built_demo_or_404()
    number, _secret = get_story_receipt(get_tour_story().key)
    tampering = simulate_tampering(number, verb="promised", field="what", word=ORIGINAL_WORD, other=FORGED_WORD)
    return render(request, "demo/tour.html", _build_tour_context(request, tampering))
