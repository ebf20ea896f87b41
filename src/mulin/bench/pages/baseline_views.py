"""Baseline views for the page benchmark: the same rows in plain Django, with no page frame or middleware."""

from __future__ import annotations

import uuid
from collections.abc import Callable
from typing import Any

from django.core.handlers.wsgi import WSGIRequest
from django.core.paginator import Paginator
from django.db.models import F
from django.http import HttpRequest, HttpResponse
from django.template import Context, Template
from django.utils import timezone

from mulin.apps.voice.models import Commitment, Matter, Voice
from mulin.apps.voice.rules.matter import LIVE, Phase
from mulin.bench.pages.simulated_browsers import build_wsgi_environ
from mulin.core.meetings.models import Attendance, Meeting
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.records.models import Attachment, Entry, Measured, Sealed, Thread

ROWS = 20
View = Callable[[HttpRequest], HttpResponse]
MATTERS = (
    "<ul>{% for row in rows %}<li>{{ row.thread.number }} {{ row.title }} {{ row.holder.name }} {{ row.place.name }} "
    "{{ row.due_at }}</li>{% endfor %}</ul>{{ count }}"
)
VOICES = (
    "<ul>{% for row in rows %}<li>{{ row.thread.number }} {{ row.words.text }} {{ row.due_at }}</li>{% endfor %}</ul>"
)
LINES = (
    "<ul>{% for row in rows %}<li>{{ row.at }} {{ row.thread.number }} {{ row.verb }}</li>{% endfor %}</ul>{{ count }}"
)
MATTER = (
    "<h1>{{ row.title }}</h1><p>{{ row.description }}</p><p>{{ row.holder.name }} {{ row.due_at }}</p>"
    "<ul>{% for line in lines %}<li>{{ line.at }} {{ line.verb }} {{ line.payload }}</li>{% endfor %}</ul>"
    "<ul>{% for one in promises %}<li>{{ one.what }} {{ one.due_on }}</li>{% endfor %}</ul>"
    "<ul>{% for file in files %}<li>{{ file.caption }}</li>{% endfor %}</ul>"
    "<ul>{% for voice in voices %}<li>{{ voice.words.text }}</li>{% endfor %}</ul>"
)
MEETING = (
    "<h1>{{ row.title }}</h1><ul>{% for item in items %}<li>{{ item.title }}</li>{% endfor %}</ul>"
    "<ul>{% for one in came %}<li>{{ one.capacity }}</li>{% endfor %}</ul>"
)
PEOPLE = "<ul>{% for row in rows %}<li>{{ row.name }}</li>{% endfor %}</ul>"
_templates: dict[str, Template] = {}


def _render_baseline_page(template: str, **context: Any) -> HttpResponse:
    compiled = _templates.get(template)
    if compiled is None:
        compiled = Template(template)
        _templates[template] = compiled
    return HttpResponse(compiled.render(Context(context)))


def _render_paginated_matter_list(matters: Any, request: HttpRequest) -> HttpResponse:
    page = Paginator(matters.select_related("thread", "holder", "place"), ROWS).get_page(request.GET.get("page"))
    return _render_baseline_page(MATTERS, rows=page, count=page.paginator.count)


def show_baseline_matter_list(request: HttpRequest) -> HttpResponse:
    """List all matters, newest first and optionally filtered by phase and place, as a baseline view."""
    matters = Matter.objects.exclude(phase=Phase.MERGED)
    if request.GET.get("state") == "running":
        matters = matters.filter(phase__in=[*LIVE])
    if request.GET.get("place"):
        matters = matters.filter(place_path__startswith=request.GET["place"])
    return _render_paginated_matter_list(matters.order_by("-opened_at", "-pk"), request)


def list_five_matters_due_soonest(request: HttpRequest) -> HttpResponse:
    """List the five open matters with the earliest deadlines, as a baseline view."""
    matters = Matter.objects.filter(phase__in=[*LIVE]).select_related("thread", "holder", "place")
    return _render_baseline_page(MATTERS, rows=matters.order_by(F("due_at").asc(nulls_last=True), "-pk")[:5])


def list_matters_returned_to_office(request: HttpRequest) -> HttpResponse:
    """List the matters returned to the office, as a baseline view."""
    return _render_paginated_matter_list(Matter.objects.filter(phase=Phase.RETURNED).order_by("due_at", "-pk"), request)


def build_baseline_matter_view(number: str) -> View:
    """Return a baseline view of one matter with its entries, commitments, photos and voices."""

    def show_baseline_matter_page(request: HttpRequest) -> HttpResponse:
        matter = Matter.objects.select_related("thread", "holder").get(thread__number=number)
        return _render_baseline_page(
            MATTER,
            row=matter,
            lines=Entry.objects.filter(thread=matter.thread_id).order_by("seq"),
            promises=Commitment.objects.filter(matter=matter),
            files=Attachment.objects.filter(thread=matter.thread_id),
            voices=Voice.objects.filter(links__matter=matter).select_related("words"),
        )

    return show_baseline_matter_page


def build_baseline_desk_view(path: str) -> View:
    """Return a baseline view of a community's eight most urgent waiting voices and eight matters."""

    def show_baseline_desk_page(request: HttpRequest) -> HttpResponse:
        voices = Voice.objects.filter(state=Voice.State.WAITING, place_path__startswith=path)
        matters = Matter.objects.filter(phase__in=[*LIVE], place_path__startswith=path)
        urgent_voices = voices.select_related("thread", "words").order_by("due_at")[:8]
        urgent_matters = matters.select_related("thread", "holder", "place").order_by("due_at")[:8]

        voices_html = _render_baseline_page(VOICES, rows=urgent_voices).content
        matters_html = _render_baseline_page(MATTERS, rows=urgent_matters).content
        return HttpResponse(voices_html + matters_html)

    return show_baseline_desk_page


def build_baseline_unit_view(group: str) -> View:
    """Return a baseline view of the open matters assigned to a unit."""

    def show_baseline_unit_matter_list(request: HttpRequest) -> HttpResponse:
        return _render_paginated_matter_list(
            Matter.objects.filter(holder__uuid=group, phase__in=[*LIVE]).order_by("due_at", "pk"), request
        )

    return show_baseline_unit_matter_list


def show_baseline_register_entry_list(request: HttpRequest) -> HttpResponse:
    """List the register's entries, newest first, as a baseline view."""
    page = Paginator(Entry.objects.select_related("thread").order_by("-seq"), 50).get_page(request.GET.get("page"))
    return _render_baseline_page(LINES, rows=page, count=page.paginator.count)


def build_baseline_meeting_view(number: str) -> View:
    """Return a baseline view of one meeting with its agenda and attendance."""

    def show_baseline_meeting_page(request: HttpRequest) -> HttpResponse:
        meeting = Meeting.objects.select_related("thread", "place").get(thread__number=number)
        attendance = Attendance.objects.filter(meeting=meeting)
        return _render_baseline_page(MEETING, row=meeting, items=meeting.agenda.order_by("order"), came=attendance)

    return show_baseline_meeting_page


def build_baseline_resident_list_view(path: str) -> View:
    """Return a baseline view of the first residents of a place."""

    def list_residents(_request: HttpRequest) -> HttpResponse:
        people = Person.objects.filter(place_path__startswith=path).order_by("name_key")
        return _render_baseline_page(PEOPLE, rows=people[:ROWS])

    return list_residents


def build_baseline_search_view(path: str, words: str) -> View:
    """Return a baseline view of the matters and people whose title or name contains the words."""

    def show_baseline_search_results(request: HttpRequest) -> HttpResponse:
        matters = Matter.objects.filter(place_path__startswith=path, title__contains=words)
        people = Person.objects.filter(place_path__startswith=path, name__contains=words)
        latest_matters = matters.select_related("thread", "holder", "place").order_by("-opened_at")[:ROWS]

        matters_html = _render_baseline_page(MATTERS, rows=latest_matters).content
        people_html = _render_baseline_page(PEOPLE, rows=people[:ROWS]).content
        return HttpResponse(matters_html + people_html)

    return show_baseline_search_results


def build_baseline_voice_intake_view(place: Place) -> View:
    """Return a baseline view that inserts a report (voice) without validation, register entry or access check."""

    def insert_voice_without_validation(request: HttpRequest) -> HttpResponse:
        now = timezone.now()
        words = Sealed.objects.create(text=request.POST["words"])
        thread = Thread.objects.create(
            number=uuid.uuid4().hex[:24],
            kind="bare",
            place_path=place.path,
            state=Voice.State.WITHDRAWN,
            opened_at=now,
            changed_at=now,
        )
        Voice.objects.create(
            thread=thread,
            words=words,
            channel="counter",
            place=place,
            place_path=place.path,
            recorded_by="bare",
            heard_at=now,
            recorded_at=now,
            state=Voice.State.WITHDRAWN,
        )
        return HttpResponse(status=302)

    return insert_voice_without_validation


def delete_baseline_benchmark_voices() -> None:
    """Delete the voices that the baseline intake view inserted, as they have no register entries."""
    voices = Voice.objects.filter(recorded_by="bare")
    sealed_ids = list(voices.values_list("words_id", flat=True))
    voices.delete()
    Thread.objects.filter(kind="bare").delete()
    Sealed.objects.filter(pk__in=sealed_ids).delete()


def call_baseline_view(view: View, path: str, form: dict[str, str] | None = None) -> bytes:
    """Call a baseline view with a WSGI request and return the response body."""
    return view(WSGIRequest(build_wsgi_environ(path, form=form))).content


def show_baseline_indicator_page(_request: HttpRequest) -> HttpResponse:
    """Return the sub-district's latest stored indicator figures as plain text, as a baseline view."""
    measurements = Measured.objects.filter(place="BG/").order_by("-month")[:20]
    return HttpResponse(
        "".join(f"{measurement.key}{measurement.good}{measurement.n}" for measurement in measurements),
        content_type="text/plain",
    )
