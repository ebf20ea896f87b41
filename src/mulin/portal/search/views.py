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
from mulin.apps.voice.queries.voices import reached_at, spoke_as
from mulin.apps.voice.rules.matter import Phase
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.people import phone as phones
from mulin.core.people import queries as people
from mulin.core.people.models import Person
from mulin.core.places.queries import community_path
from mulin.core.records import search as search_index
from mulin.core.records.models import Thread
from mulin.core.records.numbering import BadNumber, parse
from mulin.core.typed import plain
from mulin.engines.text.questions import loosen_question, read_question
from mulin.engines.text.showing import Piece, excerpt
from mulin.engines.text.tokens import normal
from mulin.portal.addresses import address
from mulin.portal.search.query import Source, find
from mulin.portal.search.sources import FOR_ALL, FOR_STAFF
from mulin.portal.templatetags.mulin import day

FEW, ROWS, DEEPEST = 5, 20, 50  # results of a section, of a page, and how many pages
DICTATED = " \t\r\n\u3000。，、；？！“”"  # what a dictation or a copied sentence leaves around the words
PART = re.compile(r"[A-Za-z\d-]*\d{6}[\d-]*")  # of a register number, with its running number
OF_A_PLACE = ("place__kind", "place__name", "place__name_en")
OF_A_MATTER = ("title", "description", "opened_at", "thread__number", "holder__name", "holder__name_en")
OF_A_VOICE = ("state", "where", "channel", "heard_at", "thread__number", "words__text", *OF_A_PLACE)


@dataclass(frozen=True)
class Hit:
    """One displayed search result: its URL, highlighted heading and text, and details shown beside it."""

    url: str
    head: Sequence[Piece]
    text: Sequence[Piece] = ()
    beside: Sequence[str] = ()
    person: Person | None = None  # whom 拨打 beside it rings
    phone: str = ""


@dataclass(frozen=True)
class Section:
    """A staff search section: its permission, its query and how each result is displayed."""

    code: str
    title: str | Promise
    verb: str
    find: Callable[[Viewer, str], QuerySet[Any]]
    show: Callable[[Any, Sequence[str]], Hit]


def _matters(viewer: Viewer, words: str) -> QuerySet[Matter]:
    rows = Matter.objects.exclude(phase=Phase.MERGED).select_related("thread", "holder").only(*OF_A_MATTER)
    found = search_index.matching(rows, voice_search.MATTER, words, marks=voice_search.marks_for(viewer, "voice.read"))
    return gate.visible(found, viewer, "search").filter(viewer.build_scope_filter("voice.read"))


def _matter(row: Matter, words: Sequence[str]) -> Hit:
    beside = (row.thread.number, row.holder.title, day(row.opened_at))
    url = reverse("voice:matter_desk", args=[row.thread.number])
    return Hit(url, excerpt(row.title, words), excerpt(row.description, words), beside)


def _voices(viewer: Viewer, words: str) -> QuerySet[Voice]:
    rows = Voice.objects.select_related("thread", "words", "place").only(*OF_A_VOICE)
    rows = rows.prefetch_related(Prefetch("corrections", Correction.objects.select_related("words").order_by("pk")))
    if number := phones.looked_up(words):
        rung = gate.visible(rows.filter(reached_at(number)), viewer, "search").filter(
            viewer.build_scope_filter("voice.read")
        )
        if rung.exists():
            return rung.order_by("-heard_at", "-pk")
    marks = voice_search.marks_for(viewer, "voice.read")
    found = search_index.matching(rows, voice_search.VOICE, words, marks=marks)
    typed = plain(words) or words
    named = Q(ticket=typed) if number else Q(ticket=typed) | spoke_as(typed, marks)  # or the name and door she gave
    if PART.fullmatch(typed):
        named |= Q(thread__number__icontains=typed)
    if (called := Voice.objects.filter(named, viewer.build_scope_filter("voice.read", lookup="below"))).exists():
        found = rows.filter(Q(pk__in=called.values("pk")) | Q(pk__in=found.values("pk"))).order_by("-heard_at", "-pk")
    return gate.visible(found, viewer, "search").filter(viewer.build_scope_filter("voice.read"))


def _voice(row: Voice, words: Sequence[str]) -> Hit:
    said = voice_search.said(row.words.text, row.where, *(one.words.text for one in row.corrections.all()))
    beside = (row.staff_state, row.staff_channel, str(row.place.title), day(row.heard_at))
    url = reverse("voice:voice_desk", args=[row.thread.number])
    return Hit(url, [Piece(row.thread.number, found=False)], excerpt(said, words), beside)


def _people(viewer: Viewer, words: str) -> QuerySet[Person]:
    return people.search(words, viewer=viewer, newest=True).only("uuid", "name", "phone", *OF_A_PLACE)


def _person(row: Person, words: Sequence[str]) -> Hit:
    return Hit(
        reverse("people:person", args=[row.uuid]), excerpt(row.name, words), (), (str(row.place.title),), person=row
    )


SECTIONS = (
    Section("matters", _("事项"), "voice.read", _matters, _matter),
    Section("voices", _("诉求"), "voice.read", _voices, _voice),
    Section("people", pgettext_lazy("tab", "居民"), "people.read", _people, _person),
)


@dataclass(frozen=True)
class Shown:
    """A search section's hits on one page, and whether there are more."""

    section: Section | Source
    hits: list[Hit]
    more: bool


def _number(words: str, viewer: Viewer, *, works: bool) -> str:
    """Return the URL for a query that is a register number; "" if it is none or the viewer may not see it."""
    try:
        number = parse(words)
    except BadNumber:
        return ""
    if works and Matter.objects.filter(viewer.build_scope_filter("voice.read"), thread__number=number).exists():
        return reverse("voice:matter_desk", args=[number])
    if works and gate.visible(Voice.objects.filter(thread__number=number), viewer, "search").exists():
        return reverse("voice:voice_desk", args=[number])
    if works and gate.visible(Survey.objects.filter(thread__number=number), viewer, "desk").exists():
        return reverse("surveys:desk", args=[number])
    thread = Thread.objects.filter(number=number).first()
    return address(thread) if thread else ""


def _list_spellings(words: str) -> list[str]:
    return [way for ways in read_question(words) for way in ways]


def _shown(section: Section, viewer: Viewer, words: str, start: int, count: int) -> Shown:
    # One extra row shows whether there are more, without a count query.
    rows = list(section.find(viewer, words)[start : start + count + 1])
    marked = _list_spellings(words)
    return Shown(section, [section.show(row, marked) for row in rows[:count]], len(rows) > count)


def _home(request: Request) -> str:
    """Return the path of the community where the visitor works or lives; "" for an anonymous visitor."""
    grants = request.viewer.grants
    path = grants[0].path if grants else getattr(request.user, "home", "")
    return community_path(path) if path else ""


def _others(sources: Sequence[Source], request: Request, words: str, start: int, count: int) -> list[Shown]:
    found = find(sources, request.viewer, words, most=start + count + 1, home=_home(request))
    marked = _list_spellings(words)
    shown = []
    for code, source in {source.code: source for source in sources}.items():
        rows = found.get(code, [])[start:]
        hits = [
            Hit(row.url, excerpt(row.head, marked), excerpt(row.text, marked), row.beside, phone=row.phone)
            for row in rows[:count]
        ]
        shown.append(Shown(source, hits, len(rows) > count))
    return shown


def _find_all(sections: Sequence[Section], sources: Sequence[Source], request: Request, words: str) -> list[Shown]:
    shown = [_shown(section, request.viewer, words, 0, FEW) for section in sections]
    return [one for one in (*shown, *_others(sources, request, words, 0, FEW)) if one.hits]


@page(everybody=True)
def search(request: Request) -> HttpResponse:
    """Show search results: the first few of each kind, or a page of one kind."""
    viewer = request.viewer
    words = request.GET.get("q", "").replace("\x00", "").strip(DICTATED)[:60]
    works = viewer.can_somewhere("voice.read")
    straight = _number(words, viewer, works=works) if words else ""
    if straight:
        return redirect(straight)
    sections = [section for section in SECTIONS if viewer.can_somewhere(section.verb)] if works else []
    sources = FOR_STAFF if works else FOR_ALL
    if phones.looked_up(words):  # somebody rings: who is it?
        sections = sorted(sections, key=lambda section: section.code != "people")
    own = next((section for section in sections if section.code == request.GET.get("kind")), None)
    others = [source for source in sources if source.code == request.GET.get("kind")]
    asked = request.GET.get("page", "")
    number = min(max(int(asked), 1), DEEPEST) if asked.isdecimal() and len(asked) < 4 else 1
    meant = words
    if not normal(words):
        shown = []
    elif own:
        shown = [_shown(own, viewer, words, (number - 1) * ROWS, ROWS)]
    elif others:
        shown = _others(others, request, words, (number - 1) * ROWS, ROWS)
    else:
        shown = _find_all(sections, sources, request, words)
        # Nothing was found: try once more with a looser form of the query, if it differs.
        if not shown and read_question(looser := loosen_question(words)) != read_question(words):
            shown, meant = _find_all(sections, sources, request, looser), looser
    context = {
        "words": words,
        "meant": meant,
        "none": normal(words) and not shown,
        "shown": shown,
        "chosen": bool(own or others),
        "number": number,
        "deepest": number == DEEPEST,
    }
    return render(request, "portal/search.html" if works else "portal/search_all.html", context)
