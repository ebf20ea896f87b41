"""Public pages: one thread, and its large-print version."""

from __future__ import annotations

from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.safestring import SafeString

from mulin.apps.voice import paper
from mulin.apps.voice.matter_body import get_cached_matter_body
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.matters import (
    PAGE_RELATIONS,
    build_matter_page,
    find_matter_by_number,
    to_last_second,
)
from mulin.apps.voice.rules.matter import LIVE, Phase
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, render_printout
from mulin.core.gate import ANONYMOUS
from mulin.core.meetings.queries import list_related_meetings
from mulin.core.notifications.follow_form import handle_follow_form
from mulin.core.records.fragment_cache import get_cached_fragment
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code


def _render_cached_matter_page(matter: Matter) -> SafeString:
    """Render a matter's public page content, cached because it is the same for everybody."""
    number = matter.thread.number

    def render_matter_content() -> SafeString:
        context = {
            "matter": matter,
            "window_ends": to_last_second(matter.window_ends),
            "body": get_cached_matter_body(matter),
            "course": list_related_meetings([number], ANONYMOUS),
        }
        return render_to_string("voice/thread_whole.html", context)

    return get_cached_fragment(f"thread.{number}", render_matter_content)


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
        context = {"matter": matter, "whole": _render_cached_matter_page(matter), "offer": follow, "live": LIVE}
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
        {"matter_page": build_matter_page(matter, now=now), "now": now},
        discloses=NOBODY,
    )


@declare_page_access(everybody=True)
def download_large_print_matter(request: Request, number: str) -> HttpResponse:
    """Return a matter in large print as a PDF."""
    viewer = request.viewer
    matters = Matter.objects.select_related(*PAGE_RELATIONS)
    matter = gate.get_visible_or_404(matters, viewer, "print", thread__number=number)
    now = timezone.now()
    return paper.render_large_print_matter(build_matter_page(matter, now=now), today=to_local_date(now))
