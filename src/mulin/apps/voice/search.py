"""Search indexing: a voice by its words and location, a matter by its title and description.

Both are tagged with their community, so that a worker in one does not search through the others.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from django.db.models import Q
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models import Correction, Matter, Voice
from mulin.apps.voice.rules.tickets import hide_confidential_caller
from mulin.core.gate import Viewer
from mulin.core.places.queries import get_community_path
from mulin.core.records import sealed_texts, search
from mulin.core.records.models import Sealed
from mulin.core.records.search import SearchKind, SearchText

VOICE = "voice"
MATTER = "matter"
COMMUNITY_PATH_DEPTH = 2  # parts of the path of a community: the street's, and its own


def join_search_text(*parts: str) -> str:
    """Join the non-empty parts of a voice or matter into one text for the search index."""
    return "\n".join(part for part in parts if part)


def build_community_search_tags(path: str) -> list[str]:
    """Return the search tag of the community in which a place lies."""
    return [get_community_path(path)]


def list_viewer_community_search_tags(viewer: Viewer, verb: str) -> list[str]:
    """Return the tags of the communities where the viewer holds a permission; none if held above community level."""
    paths = [grant.path for grant in viewer.grants if grant.verb == verb]
    if any(path.count("/") < COMMUNITY_PATH_DEPTH for path in paths):
        return []
    return sorted({get_community_path(path) for path in paths})


def _iter_voice_search_texts(keys: Sequence[int] | None) -> Iterator[SearchText]:
    voices = Voice.objects.exclude(state=Voice.State.MISTAKE).order_by("pk")
    supplements = Correction.objects.exclude(words__text="").order_by("pk")
    if keys is not None:
        voices = voices.filter(pk__in=keys)
        supplements = supplements.filter(voice__in=keys)

    supplements_by_voice: dict[int, list[str]] = {}
    for voice_id, text in supplements.values_list("voice_id", "words__text"):
        supplements_by_voice.setdefault(voice_id, []).append(text)

    rows = voices.values_list("pk", "words__text", "where", "place_path", *Voice.MASKING_COLUMNS)
    for pk, text, where, path, is_confidential, name, phone in rows.iterator(chunk_size=2000):
        search_text = join_search_text(text, where, *supplements_by_voice.get(pk, ()))
        # A hit for a name would tell the searcher whom the masked words are about.
        search_text = hide_confidential_caller(search_text, confidential=is_confidential, name=name, phone=phone)
        if search_text:
            yield SearchText(pk, search_text, build_community_search_tags(path))


def build_matter_search_text(matter: Matter) -> SearchText:
    """Return a matter's text and tags for the search index."""
    return SearchText(
        matter.pk,
        join_search_text(matter.title, matter.description, matter.where),
        build_community_search_tags(matter.place_path),
    )


def _iter_matter_search_texts(keys: Sequence[int] | None) -> Iterator[SearchText]:
    matters = Matter.objects.order_by("pk").only("title", "description", "where", "place_path")
    if keys is not None:
        matters = matters.filter(pk__in=keys)
    yield from map(build_matter_search_text, matters.iterator(chunk_size=2000))


def _on_text_shredded(sealed: Sealed) -> None:
    """Reindex the voices of a shredded text, so that search no longer finds it."""
    voices = Voice.objects.filter(Q(words=sealed) | Q(corrections__words=sealed))
    search.refresh_search_index(VOICE, list(voices.values_list("pk", flat=True).distinct()))


def register_search() -> None:
    """Register voices and matters with the search index, and reindex them when text is shredded."""
    voice_fields = ("words__text", "where", "corrections__words__text")
    search.register(SearchKind(VOICE, _("诉求"), Voice.objects.count, _iter_voice_search_texts, voice_fields))
    search.register(
        SearchKind(
            MATTER, _("事项"), Matter.objects.count, _iter_matter_search_texts, ("title", "description", "where")
        )
    )
    sealed_texts.register_erasure_listener(_on_text_shredded)
