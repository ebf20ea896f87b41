"""The search page (查找): a register number redirects to its thread; other words find what the viewer may see.

Each kind of result has a section, and a page of its own (`kind=`). The desk's own three are `SECTIONS`;
all others are in `sources`. Nothing is counted: a page knows only whether there are more results.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any

from django.db.models import Prefetch, Q, QuerySet
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.surveys.models import Survey
from mulin.apps.voice import search as voice_search
from mulin.apps.voice.models import Correction, Matter, Voice
from mulin.apps.voice.queries.voices import match_speaker_phone, match_unregistered_speaker
from mulin.apps.voice.rules.matter import Phase
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.parsing import normalize_input
from mulin.core.people import phone as phones
from mulin.core.people import queries as people
from mulin.core.people.models import Person
from mulin.core.places.queries import get_community_path
from mulin.core.records import search as search_index
from mulin.core.records.models import Thread
from mulin.core.records.numbering import BadNumber, parse_register_number
from mulin.core.web.pages import Request, declare_page_access
from mulin.engines.text.excerpts import ExcerptPart, build_search_excerpt
from mulin.engines.text.query_parsing import broaden_search_question, parse_search_question
from mulin.engines.text.tokens import normal
from mulin.portal.public_pages import get_thread_link
from mulin.portal.search.query import SearchSource, search_all_sources
from mulin.portal.search.sources import FOR_ALL, FOR_STAFF
from mulin.portal.templatetags.mulin import day

RESULTS_PER_SECTION, RESULTS_PER_PAGE, MAX_PAGES = 5, 20, 50  # results of a section, of a page, and how many pages
STRAY_PUNCTUATION = " \t\r\n\u3000。，、；？！“”"  # what a dictation or a copied sentence leaves around the words
PARTIAL_NUMBER = re.compile(r"[A-Za-z\d-]*\d{6}[\d-]*")  # of a register number, with its running number
PLACE_FIELDS = ("place__kind", "place__name", "place__name_en")
MATTER_FIELDS = ("title", "description", "opened_at", "thread__number", "holder__name", "holder__name_en")
VOICE_FIELDS = ("state", "where", "channel", "heard_at", "thread__number", "words__text", *PLACE_FIELDS)


@dataclass(frozen=True)
class SearchHit:
    """One displayed search result: its URL, highlighted heading and text, and details shown beside it."""

    url: str
    head: Sequence[ExcerptPart]
    text: Sequence[ExcerptPart] = ()
    beside: Sequence[str] = ()
    person: Person | None = None  # whom 拨打 beside it rings
    phone: str = ""


@dataclass(frozen=True)
class StaffSearchSection:
    """A staff search section: its permission, its query and how each result is displayed."""

    code: str
    title: str | Promise
    verb: str
    find: Callable[[Viewer, str], QuerySet[Any]]
    show: Callable[[Any, Sequence[str]], SearchHit]


def _search_matters(viewer: Viewer, words: str) -> QuerySet[Matter]:
    rows = Matter.objects.exclude(phase=Phase.MERGED).select_related("thread", "holder").only(*MATTER_FIELDS)
    found = search_index.filter_by_search(
        rows, voice_search.MATTER, words, marks=voice_search.list_viewer_community_search_tags(viewer, "voice.read")
    )
    return gate.filter_visible(found, viewer, "search").filter(viewer.build_scope_filter("voice.read"))


def _build_matter_search_hit(row: Matter, words: Sequence[str]) -> SearchHit:
    beside = (row.thread.number, row.holder.title, day(row.opened_at))
    url = reverse("voice:matter_desk", args=[row.thread.number])
    return SearchHit(url, build_search_excerpt(row.title, words), build_search_excerpt(row.description, words), beside)


def _search_voices(viewer: Viewer, words: str) -> QuerySet[Voice]:
    rows = Voice.objects.select_related("thread", "words", "place").only(*VOICE_FIELDS)
    rows = rows.prefetch_related(Prefetch("corrections", Correction.objects.select_related("words").order_by("pk")))
    if number := phones.parse_phone_search(words):
        rung = gate.filter_visible(rows.filter(match_speaker_phone(number)), viewer, "search").filter(
            viewer.build_scope_filter("voice.read")
        )
        if rung.exists():
            return rung.order_by("-heard_at", "-pk")
    marks = voice_search.list_viewer_community_search_tags(viewer, "voice.read")
    found = search_index.filter_by_search(rows, voice_search.VOICE, words, marks=marks)
    typed = normalize_input(words) or words
    named = (
        Q(ticket=typed) if number else Q(ticket=typed) | match_unregistered_speaker(typed, marks)
    )  # or the name and door that the speaker gave
    if PARTIAL_NUMBER.fullmatch(typed):
        named |= Q(thread__number__icontains=typed)
    if (called := Voice.objects.filter(named, viewer.build_scope_filter("voice.read", lookup="below"))).exists():
        found = rows.filter(Q(pk__in=called.values("pk")) | Q(pk__in=found.values("pk"))).order_by("-heard_at", "-pk")
    return gate.filter_visible(found, viewer, "search").filter(viewer.build_scope_filter("voice.read"))


def _build_voice_search_hit(row: Voice, words: Sequence[str]) -> SearchHit:
    said = voice_search.join_search_text(row.words.text, row.where, *(one.words.text for one in row.corrections.all()))
    beside = (row.staff_state, row.staff_channel, str(row.place.title), day(row.heard_at))
    url = reverse("voice:voice_desk", args=[row.thread.number])
    return SearchHit(url, [ExcerptPart(row.thread.number, found=False)], build_search_excerpt(said, words), beside)


def _search_people(viewer: Viewer, words: str) -> QuerySet[Person]:
    return people.search_people(words, viewer=viewer, newest=True).only("uuid", "name", "phone", *PLACE_FIELDS)


def _build_person_search_hit(row: Person, words: Sequence[str]) -> SearchHit:
    return SearchHit(
        reverse("people:person", args=[row.uuid]),
        build_search_excerpt(row.name, words),
        (),
        (str(row.place.title),),
        person=row,
    )


SECTIONS = (
    StaffSearchSection("matters", _("事项"), "voice.read", _search_matters, _build_matter_search_hit),
    StaffSearchSection("voices", _("诉求"), "voice.read", _search_voices, _build_voice_search_hit),
    StaffSearchSection("people", pgettext_lazy("tab", "居民"), "people.read", _search_people, _build_person_search_hit),
)


@dataclass(frozen=True)
class SectionResults:
    """A search section's hits on one page, and whether there are more."""

    section: StaffSearchSection | SearchSource
    hits: list[SearchHit]
    more: bool


def _find_url_for_register_number(words: str, viewer: Viewer, *, works: bool) -> str:
    """Return the URL for a query that is a register number; "" if it is none or the viewer may not see it."""
    try:
        number = parse_register_number(words)
    except BadNumber:
        return ""
    if works and Matter.objects.filter(viewer.build_scope_filter("voice.read"), thread__number=number).exists():
        return reverse("voice:matter_desk", args=[number])
    if works and gate.filter_visible(Voice.objects.filter(thread__number=number), viewer, "search").exists():
        return reverse("voice:voice_desk", args=[number])
    if works and gate.filter_visible(Survey.objects.filter(thread__number=number), viewer, "desk").exists():
        return reverse("surveys:desk", args=[number])
    thread = Thread.objects.filter(number=number).first()
    return get_thread_link(thread) if thread else ""


def _list_search_word_spellings(words: str) -> list[str]:
    return [way for ways in parse_search_question(words) for way in ways]


def _run_staff_search_for_section(
    section: StaffSearchSection, viewer: Viewer, words: str, start: int, count: int
) -> SectionResults:
    # One extra row shows whether there are more, without a count query.
    rows = list(section.find(viewer, words)[start : start + count + 1])
    marked = _list_search_word_spellings(words)
    return SectionResults(section, [section.show(row, marked) for row in rows[:count]], len(rows) > count)


def _get_visitor_community_path(request: Request) -> str:
    """Return the path of the community where the visitor works or lives; "" for an anonymous visitor."""
    grants = request.viewer.grants
    path = grants[0].path if grants else getattr(request.user, "home", "")
    return get_community_path(path) if path else ""


def _search_sources_into_result_sections(
    sources: Sequence[SearchSource], request: Request, words: str, start: int, count: int
) -> list[SectionResults]:
    found = search_all_sources(
        sources, request.viewer, words, most=start + count + 1, home=_get_visitor_community_path(request)
    )
    marked = _list_search_word_spellings(words)
    shown = []
    for code, source in {source.code: source for source in sources}.items():
        rows = found.get(code, [])[start:]
        hits = [
            SearchHit(
                row.url,
                build_search_excerpt(row.head, marked),
                build_search_excerpt(row.text, marked),
                row.beside,
                phone=row.phone,
            )
            for row in rows[:count]
        ]
        shown.append(SectionResults(source, hits, len(rows) > count))
    return shown


def _search_all_sections(
    sections: Sequence[StaffSearchSection], sources: Sequence[SearchSource], request: Request, words: str
) -> list[SectionResults]:
    shown = [
        _run_staff_search_for_section(section, request.viewer, words, 0, RESULTS_PER_SECTION) for section in sections
    ]
    return [
        one
        for one in (*shown, *_search_sources_into_result_sections(sources, request, words, 0, RESULTS_PER_SECTION))
        if one.hits
    ]


@declare_page_access(everybody=True)
def show_search_results(request: Request) -> HttpResponse:
    """Show search results: the first few of each kind, or a page of one kind."""
    viewer = request.viewer
    words = request.GET.get("q", "").replace("\x00", "").strip(STRAY_PUNCTUATION)[:60]
    works = viewer.can_somewhere("voice.read")
    straight = _find_url_for_register_number(words, viewer, works=works) if words else ""
    if straight:
        return redirect(straight)
    sections = [section for section in SECTIONS if viewer.can_somewhere(section.verb)] if works else []
    sources = FOR_STAFF if works else FOR_ALL
    if phones.parse_phone_search(words):  # somebody rings: who is it?
        sections = sorted(sections, key=lambda section: section.code != "people")
    own = next((section for section in sections if section.code == request.GET.get("kind")), None)
    others = [source for source in sources if source.code == request.GET.get("kind")]
    asked = request.GET.get("page", "")
    number = min(max(int(asked), 1), MAX_PAGES) if asked.isdecimal() and len(asked) < 4 else 1
    meant = words
    if not normal(words):
        shown = []
    elif own:
        shown = [_run_staff_search_for_section(own, viewer, words, (number - 1) * RESULTS_PER_PAGE, RESULTS_PER_PAGE)]
    elif others:
        shown = _search_sources_into_result_sections(
            others, request, words, (number - 1) * RESULTS_PER_PAGE, RESULTS_PER_PAGE
        )
    else:
        shown = _search_all_sections(sections, sources, request, words)
        # Nothing was found: try once more with a looser form of the query, if it differs.
        if not shown and parse_search_question(looser := broaden_search_question(words)) != parse_search_question(
            words
        ):
            shown, meant = _search_all_sections(sections, sources, request, looser), looser
    context = {
        "words": words,
        "meant": meant,
        "none": normal(words) and not shown,
        "shown": shown,
        "chosen": bool(own or others),
        "number": number,
        "deepest": number == MAX_PAGES,
    }
    return render(request, "portal/search.html" if works else "portal/search_all.html", context)
