"""Public pages: one thread, and its large-print version."""

from __future__ import annotations

from datetime import datetime
from functools import cache

from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.safestring import SafeString

from mulin.apps.voice import paper
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries import categories, tracking
from mulin.apps.voice.queries.kinds import is_matter_private
from mulin.apps.voice.queries.matters import (
    PAGE_RELATIONS,
    build_matter_page,
    describe_public_place,
    find_matter_by_number,
    list_public_quotes,
)
from mulin.apps.voice.queries.public_photos import list_released_photos
from mulin.apps.voice.queries.standing import build_matter_standing
from mulin.apps.voice.queries.timeline import HistoryLine, build_thread_history
from mulin.apps.voice.rules.matter import Phase
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, render_printout
from mulin.core.gate import ANONYMOUS
from mulin.core.meetings.queries import list_related_meetings
from mulin.core.notifications.follow_form import handle_follow_form
from mulin.core.records.fragment_cache import get_cached_fragment
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code


def _render_matter_fragments(matter: Matter, now: datetime) -> dict[str, SafeString]:
    """Render the card and the steps of a matter's public page, cached because they are the same for everybody."""
    number = matter.thread.number

    @cache
    def load_lines() -> list[HistoryLine]:
        return build_thread_history(matter.thread)

    def render_card() -> SafeString:
        result = tracking.find_shown_result(matter, load_lines(), is_for_speaker=False)
        context = {"standing": build_matter_standing(matter, now), "result": result}
        return render_to_string("voice/standing_card.html", context)

    def render_steps() -> SafeString:
        steps = tracking.list_matter_steps(matter, load_lines(), now)
        context = {
            "track": tracking.fold_steps(steps, tracking.find_shown_result(matter, load_lines(), is_for_speaker=False)),
            "report_photos": list_released_photos([matter]),
            "quotes": list_public_quotes(matter),
            "released_photos": list_released_photos([matter]),
            "course": list_related_meetings([number], ANONYMOUS),
            "place_name": describe_public_place(matter),
            "category": "" if is_matter_private(matter) else categories.get_category_name(matter.category),
        }
        return render_to_string("voice/thread_steps.html", context)

    return {
        "card": get_cached_fragment(f"matter.{number}", render_card),
        "steps": get_cached_fragment(f"thread.{number}", render_steps),
    }


@declare_page_access(everybody=True, post=True)
def show_public_thread(request: Request, number: str) -> HttpResponse:
    """Show a thread's public page: a matter in full, or only the status of a voice."""
    now = timezone.now()
    matter = find_matter_by_number(number)
    if matter is not None:
        if matter.phase == Phase.MERGED:
            return redirect("voice:thread", number=matter.merged_into)
        follow = handle_follow_form(request, matter.thread, going_on=matter.phase != Phase.CLOSED)
        if follow.done:
            return redirect("voice:thread", number=number)
        context = {"matter": matter, "offer": follow, **_render_matter_fragments(matter, now)}
        return render(request, "voice/thread.html", context, status=get_form_status_code(request))

    voice = Voice.objects.select_related("thread").filter(thread__number=number).first()
    if voice is None or request.method == "POST":
        raise Http404
    return render(request, "voice/voice_public.html", {"voice": voice, "now": now})


@declare_page_access(everybody=True)
def show_large_print_matter(request: Request, number: str) -> HttpResponse:
    """Show a matter in large print, to be read aloud at the counter or taken home."""
    viewer = request.viewer
    matters = Matter.objects.select_related(*PAGE_RELATIONS)
    matter = gate.get_visible_or_404(matters, viewer, "print", thread__number=number)
    now = timezone.now()
    return render_printout(
        request,
        "voice/thread_large.html",
        {"matter_page": build_matter_page(matter), "now": now},
        discloses=NOBODY,
    )


@declare_page_access(everybody=True)
def download_large_print_matter(request: Request, number: str) -> HttpResponse:
    """Return a matter in large print as a PDF."""
    viewer = request.viewer
    matters = Matter.objects.select_related(*PAGE_RELATIONS)
    matter = gate.get_visible_or_404(matters, viewer, "print", thread__number=number)
    now = timezone.now()
    return paper.render_large_print_matter(build_matter_page(matter), today=to_local_date(now))
