"""Public pages of online lessons: text, large print, audio and video.

Downloads are limited so that slow phones cannot occupy the server's threads.
"""

from __future__ import annotations

import threading
import weakref
from pathlib import Path
from typing import IO, Any, cast

from django.core.paginator import Paginator
from django.http import FileResponse, Http404, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.culture import recording_storage
from mulin.apps.culture.models import FinishedLesson, Lesson
from mulin.apps.culture.rules.recordings import parse_range_header
from mulin.core import gate, storage
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.places.queries import choose_duty_phone, find_subdistrict
from mulin.core.web.colleague_links import build_colleague_url
from mulin.core.web.pages import Request, declare_page_access
from mulin.engines.typeset import Heading, LargePrint, Paragraph

ROWS = 20
RANGE_BYTES = 2**16  # fits the socket's buffer, so the thread is free at once; a player asks for the next by itself
TYPES = {"film": "video/mp4", "sound": "audio/mpeg"}
_downloads = threading.BoundedSemaphore(1)  # whole files under way in this process


def get_lesson_or_404(request: Request, number: str, purpose: str = "read") -> Lesson:
    """Return the lesson with this number, or raise 404 if the viewer may not see it for this purpose.

    The purpose "list" finds only published lessons. "read" also finds unpublished ones, for a writer at the lesson's
    place. "desk" finds only the lessons of the places where the viewer is a writer.
    """
    lessons = Lesson.objects.select_related("thread", "place", "course__thread")
    return gate.get_visible_or_404(lessons, request.viewer, purpose, thread__number=number)


@declare_page_access(everybody=True)
def list_lessons(request: Request) -> HttpResponse:
    """List the published lessons, newest first, or those of one course in their order."""
    lessons = gate.filter_visible(
        Lesson.objects.select_related("thread", "course").defer("captions"), request.viewer, "list"
    )
    course_number = request.GET.get("course", "").replace("\x00", "")[:24]  # PostgreSQL refuses NUL in a text
    if course_number:
        lessons = lessons.filter(course__thread__number=course_number).order_by("pk")
    else:
        lessons = lessons.order_by("-published_at", "-pk")

    context = {"page": Paginator(lessons, ROWS).get_page(request.GET.get("page"))}
    return render(request, "culture/lessons.html", context)


def build_player_context(lesson: Lesson) -> dict[str, Any]:
    """Return the URLs of a lesson's video and audio: the proxy's where it has them, else Mulin's own."""

    def get_file_url(name: str) -> str:
        recording = getattr(lesson, name)
        if proxy_url := recording_storage.get_recording_url(recording):
            return proxy_url
        size = recording_storage.get_recording_size(recording)
        return reverse("culture:lesson_file", args=[lesson.number, name]) if size else ""

    return {
        "lesson": lesson,
        "film": get_file_url("film"),
        "sound": get_file_url("sound"),
        "sound_size": recording_storage.get_recording_size(lesson.sound),
    }


@declare_page_access(everybody=True)
def show_lesson(request: Request, number: str) -> HttpResponse:
    """Show a published lesson; an unpublished one is not found here, even by its writers."""
    lesson = get_lesson_or_404(request, number, purpose="list")
    context = build_player_context(lesson)
    if own_uuid := request.viewer.participant:
        context["finished"] = FinishedLesson.objects.filter(lesson=lesson, person__uuid=own_uuid).first()
    return render(request, "culture/lesson.html", context)


class _LimitedDownload:
    """A file stream that releases the download semaphore when it is closed."""

    def __init__(self, stream: IO[bytes]) -> None:
        self.read = stream.read
        # Django calls `close` when the response ends. A `finalize` object can be called like a function, runs at most
        # once, and also runs if this object is garbage collected. So the semaphore is released exactly once, even if
        # `close` is called twice or never.
        self.close = weakref.finalize(self, _close_stream_and_release_semaphore, stream)


def _close_stream_and_release_semaphore(stream: IO[bytes]) -> None:
    stream.close()
    _downloads.release()


def _serve_whole_recording(name: str, size: int, content_type: str) -> HttpResponse:
    """Stream a whole file; that occupies a thread until it is sent, so each process sends only one at a time."""
    if not _downloads.acquire(blocking=False):
        busy_message = _("当前下载人数较多，请几分钟后再试。")
        return HttpResponse(busy_message, "text/plain; charset=utf-8", status=503, headers={"Retry-After": "120"})

    try:
        file = _LimitedDownload(storage.get_storage_backend().open_stream(name))
    except OSError, storage.StorageUnavailable:
        _downloads.release()
        raise

    headers = {"Accept-Ranges": "bytes", "Content-Length": str(size)}
    return cast("HttpResponse", FileResponse(file, content_type=content_type, headers=headers))


def _serve_recording(request: Request, recording: str, content_type: str) -> HttpResponse:
    size = recording_storage.get_recording_size(recording)
    name = recording_storage.get_recording_storage_name(recording)
    if not size:
        raise Http404

    byte_range = parse_range_header(size, request.headers.get("Range", ""))
    if byte_range is None:
        return _serve_whole_recording(name, size, content_type)

    if not byte_range:  # an empty range: it starts beyond the end of the file
        return HttpResponse(status=416, headers={"Content-Range": f"bytes */{size}"})

    byte_range = byte_range[:RANGE_BYTES]
    data = storage.read_file(name, byte_range)
    if data is None:
        raise Http404

    range_headers = {
        "Content-Range": f"bytes {byte_range.start}-{byte_range[-1]}/{size}",
        "Accept-Ranges": "bytes",
        "ETag": f'"{Path(recording).stem}"',
    }
    return HttpResponse(data, content_type, status=206, headers=range_headers)


def _render_large_print_lesson(request: Request, lesson: Lesson, number: str) -> HttpResponse:
    blocks: list[Heading | Paragraph] = []
    if lesson.teacher:
        blocks.append(Paragraph(f"主讲：{lesson.teacher}"))
    for is_heading, words in lesson.parts:
        block = Heading(words[:120]) if is_heading else Paragraph(words)
        blocks.append(block)

    sheet = LargePrint(
        title=lesson.title,
        blocks=blocks,
        community=lesson.place.title,
        phone=choose_duty_phone(lesson.place, find_subdistrict()),
        printed=timezone.localdate(),
        number=number,
        link=build_colleague_url(request, reverse("culture:lesson", args=[number])),
    )
    return render_pdf_response("large_print", sheet, file=number, place_path=lesson.place.path, discloses=NOBODY)


@declare_page_access(everybody=True)
def download_lesson_file(request: Request, number: str, name: str) -> HttpResponse:
    """Serve a lesson's large-print PDF, captions, audio or video."""
    lesson = get_lesson_or_404(request, number)
    if name == "print":
        return _render_large_print_lesson(request, lesson, number)
    if name == "captions" and lesson.captions:
        return HttpResponse(lesson.captions, "text/vtt; charset=utf-8")

    if name not in TYPES or not getattr(lesson, name):
        raise Http404

    return _serve_recording(request, getattr(lesson, name), TYPES[name])
