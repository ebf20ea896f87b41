"""The staff search's matters and requests."""

from __future__ import annotations

import re

from django.db.models import Prefetch, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice import search as voice_search
from mulin.apps.voice.models import Correction, Matter, Voice
from mulin.apps.voice.queries.voices import match_speaker_phone, match_unregistered_speaker
from mulin.apps.voice.rules.matter import Phase
from mulin.core import gate
from mulin.core.parsing import normalize_input
from mulin.core.people.rules import phone as phones
from mulin.core.places.models import list_title_columns
from mulin.core.records import search as search_index
from mulin.engines.text.excerpts import ExcerptPart
from mulin.portal.search.hits import Search, SearchHit, StaffSearchSection
from mulin.portal.templatetags.mulin import day

PARTIAL_NUMBER = re.compile(r"[A-Za-z\d-]*\d{6}[\d-]*")  # of a register number, with its running number
PLACE_FIELDS = list_title_columns("place")
MATTER_FIELDS = ("title", "description", "opened_at", "thread__number", "holder__name", "holder__name_en")
VOICE_FIELDS = ("state", "where", "channel", "heard_at", "thread__number", "words__text", *PLACE_FIELDS)


def _search_matters(search: Search, _most: int) -> QuerySet[Matter]:
    viewer = search.viewer
    words = search.words
    matters = Matter.objects.exclude(phase=Phase.MERGED).select_related("thread", "holder").only(*MATTER_FIELDS)
    community_tags = voice_search.list_viewer_community_search_tags(viewer, "voice.read")
    matches = search_index.filter_by_search(matters, voice_search.MATTER, words, marks=community_tags)
    return gate.filter_visible(matches, viewer, "search").filter(viewer.build_scope_filter("voice.read"))


def _build_matter_search_hit(matter: Matter, search: Search) -> SearchHit:
    return SearchHit(
        details=(matter.thread.number, matter.holder.title, day(matter.opened_at)),
        url=reverse("voice:matter_desk", args=[matter.thread.number]),
        head=search.highlight(matter.title),
        text=search.highlight(matter.details),
        icon="list-checks",
    )


def _search_voices(search: Search, _most: int) -> QuerySet[Voice]:
    viewer = search.viewer
    words = search.words
    voices = Voice.objects.select_related("thread", "words", "place").only(*VOICE_FIELDS, *Voice.MASKING_COLUMNS)
    voices = voices.prefetch_related(Prefetch("corrections", Correction.objects.select_related("words").order_by("pk")))

    phone = phones.parse_phone_search(words)
    if phone:
        phone_matches = gate.filter_visible(voices.filter(match_speaker_phone(phone)), viewer, "search")
        phone_matches = phone_matches.filter(viewer.build_scope_filter("voice.read"))
        if phone_matches.exists():
            return phone_matches.order_by("-heard_at", "-pk")

    community_tags = voice_search.list_viewer_community_search_tags(viewer, "voice.read")
    matches = search_index.filter_by_search(voices, voice_search.VOICE, words, marks=community_tags)

    # Beyond the text, look for a ticket, the name and door that the speaker gave, or part of a register number.
    typed_text = normalize_input(words) or words
    identifies_voice = Q(ticket=typed_text)
    if not phone:
        identifies_voice |= match_unregistered_speaker(typed_text, community_tags)
    if PARTIAL_NUMBER.fullmatch(typed_text):
        identifies_voice |= Q(thread__number__icontains=typed_text)

    identified_voices = Voice.objects.filter(identifies_voice, viewer.build_scope_filter("voice.read", lookup="below"))
    if identified_voices.exists():
        in_either = Q(pk__in=identified_voices.values("pk")) | Q(pk__in=matches.values("pk"))
        matches = voices.filter(in_either).order_by("-heard_at", "-pk")

    return gate.filter_visible(matches, viewer, "search").filter(viewer.build_scope_filter("voice.read"))


def _build_voice_search_hit(voice: Voice, search: Search) -> SearchHit:
    text = voice_search.join_search_text(
        voice.shown_words, voice.shown_where, *(correction.shown_words for correction in voice.corrections.all())
    )
    details = (voice.get_state_display(), voice.get_channel_display(), voice.place, day(voice.heard_at))
    url = reverse("voice:voice_desk", args=[voice.thread.number])
    heading = [ExcerptPart(voice.thread.number, found=False)]
    excerpt = search.highlight(text)
    return SearchHit(url, head=heading, text=excerpt, details=details, icon="inbox")


MATTERS = StaffSearchSection(
    "matters",
    _("事项"),
    "voice.read",
    _search_matters,
    lambda search, matters: [_build_matter_search_hit(matter, search) for matter in matters],
)
VOICES = StaffSearchSection(
    "voices",
    _("诉求"),
    "voice.read",
    _search_voices,
    lambda search, voices: [_build_voice_search_hit(voice, search) for voice in voices],
)
