"""Open matters and waiting voices that are similar to a text, as far as the viewer may see them.

A voice is one resident's report, and a matter is a problem that voices are about. Each is identified by its thread.

The search index returns hits, one for each matching text. `hit.thread` is the matter or waiting voice that would be
offered. `hit.words_of` is the voice whose private words matched, or None if a matter's public text did. So a matter
can have several hits, while a waiting voice has one, in which both are its own thread.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.similarity_index import UNCLOSED_PHASES, SimilarityHit, keeper
from mulin.apps.voice.rules.text_cleaning import is_media_placeholder
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.places.queries import get_community_path, get_community_title
from mulin.engines.text.repeats import combine_scores, find_shared_spans

MIN_SIMILARITY = 1.0  # the score from which an item is offered; see `engines/text/repeats.py`
OTHER_COMMUNITY_WEIGHT = 0.25  # what is about another community counts so much: only the very near is shown
_MIN_TEXT_SIMILARITY = 0.3  # of one text, which may still support another
_MAX_CANDIDATES = 300  # texts, from which those are taken that the viewer may see
_MAX_LOADED = 20  # matters, and as many voices
MAX_TYPED_CHARACTERS = 500  # characters that are looked at while somebody types
_MIN_CHARACTERS = 4  # characters; less says nothing
_EXCERPT_LENGTH = 60  # characters of a voice that are shown
_EXCERPT_LEAD = 12  # characters that are shown before the first match


class _ItemKey(NamedTuple):
    kind: str  # "matter" or "voice"
    thread: int


@dataclass(frozen=True)
class ExcerptPart:
    """A part of an excerpt, and whether it also occurs in the text being compared."""

    text: str
    shared: bool


@dataclass(frozen=True)
class SimilarItem:
    """A matter or voice similar to a given text, with its excerpt and score."""

    kind: str  # "matter" or "voice"
    row: Matter | Voice
    pieces: tuple[ExcerptPart, ...]
    score: float

    @property
    def number(self) -> str:
        """Return the item's register number."""
        return self.row.thread.number

    @property
    def where(self) -> str:
        """Return a matter's public location, or the door from which a voice came."""
        if isinstance(self.row, Voice):
            return self.row.place.title
        return " · ".join(part for part in (get_community_title(self.row.place_path), self.row.where) if part)

    @property
    def is_likely(self) -> bool:
        """Return whether more speaks for the item than its place."""
        return self.score >= MIN_SIMILARITY


def build_matter_item(matter: Matter, *, is_likely: bool) -> SimilarItem:
    """Build the item for a matter that was found by its place and not by its text."""
    title = ExcerptPart(matter.title, shared=False)
    return SimilarItem("matter", matter, (title,), MIN_SIMILARITY if is_likely else 0)


def split_excerpt_for_highlighting(text: str, spans: Sequence[tuple[int, int]]) -> tuple[ExcerptPart, ...]:
    """Cut an excerpt into matching and other parts, starting shortly before the first matching span.

    >>> [piece.text for piece in split_excerpt_for_highlighting("三号楼的路灯坏了", [(4, 6)])]
    ['三号楼的', '路灯', '坏了']
    """
    start = 0
    if spans:
        first_match_start, _first_match_end = spans[0]
        start = max(0, first_match_start - _EXCERPT_LEAD)
    end = min(len(text), start + _EXCERPT_LENGTH)
    pieces = [ExcerptPart("…", shared=False)] if start else []

    position = start
    for span_start, span_end in spans:
        if span_start >= end:
            break
        pieces.append(ExcerptPart(text[position:span_start], shared=False))
        position = min(span_end, end)
        pieces.append(ExcerptPart(text[span_start:position], shared=True))

    ellipsis = "…" if end < len(text) else ""
    pieces.append(ExcerptPart(text[position:end] + ellipsis, shared=False))
    return tuple(piece for piece in pieces if piece.text)


def find_similar_items(
    text: str, *, viewer: Viewer, path: str, now: datetime, without: str = "", public: bool = False, most: int = 4
) -> list[SimilarItem]:
    """Return the open matters and waiting voices most similar to a text, best first.

    Matters come from everywhere, those of another community only if very similar. Residents' words, of waiting
    voices and of a matter's own, count only where the viewer may read them, and never with `public`. `without`
    is a number to leave out.
    """
    if len(text.strip()) < _MIN_CHARACTERS or is_media_placeholder(text):
        return []

    public = public or not viewer.can_somewhere("voice.read")
    community_path = get_community_path(path)
    index_hits = keeper.find_similar(text, now=now, most=_MAX_CANDIDATES, least=_MIN_TEXT_SIMILARITY, public=public)
    # A first scoring only limits how many rows are loaded.
    hits = _keep_promising_hits(index_hits, community_path, viewer)

    # The index may be out of date, as after an erasure. The database therefore decides which words may be read, and
    # the final scores come from those alone.
    voices = _load_readable_voices(viewer, {hit.words_of for hit in hits if hit.words_of})
    readable_hits = [hit for hit in hits if hit.words_of is None or _is_still_comparable(hit, voices)]
    scores = _score_items(readable_hits, community_path)
    matters = _load_open_matters(viewer, [thread for kind, thread in scores if kind == "matter"])

    items = []
    for (kind, thread), score in scores.items():
        # A scored voice was loaded above. A scored matter is missing if it is closed or hidden from the viewer.
        record = matters.get(thread) if kind == "matter" else voices[thread]
        if record is not None and record.thread.number != without:
            shown_text = record.title if isinstance(record, Matter) else record.shown_words
            pieces = split_excerpt_for_highlighting(shown_text, find_shared_spans(text, shown_text))
            items.append(SimilarItem(kind, record, pieces, score))
    return _pick_best_items(items, most)


def _score_items(hits: Sequence[SimilarityHit], community_path: str) -> dict[_ItemKey, float]:
    """Return the scores of the items that are similar enough, best first.

    An item's score combines that of its public text with that of its best-matching resident's words.
    """
    public_scores: dict[_ItemKey, float] = defaultdict(float)
    word_scores: dict[_ItemKey, float] = defaultdict(float)
    for hit in hits:
        is_near = hit.path.startswith(community_path) or community_path.startswith(hit.path)
        weight = 1 if is_near else OTHER_COMMUNITY_WEIGHT
        best_scores = word_scores if hit.words_of else public_scores
        key = _ItemKey(hit.kind, hit.thread)
        best_scores[key] = max(best_scores[key], hit.score * weight)

    scores = {key: combine_scores(public_scores[key], word_scores[key]) for key in {*public_scores, *word_scores}}
    ranked = sorted(scores, key=lambda key: (-scores[key], key.thread))
    return {key: scores[key] for key in ranked if scores[key] >= MIN_SIMILARITY}


def _keep_promising_hits(hits: Sequence[SimilarityHit], community_path: str, viewer: Viewer) -> list[SimilarityHit]:
    """Return the hits of the few best items of each kind, whose rows are worth loading."""
    hits = [hit for hit in hits if hit.words_of is None or viewer.can("voice.read", hit.path)]
    ranked = list(_score_items(hits, community_path))
    best_matters = [key for key in ranked if key.kind == "matter"][:_MAX_LOADED]
    best_voices = [key for key in ranked if key.kind == "voice"][:_MAX_LOADED]
    best_items = {*best_matters, *best_voices}
    return [hit for hit in hits if (hit.kind, hit.thread) in best_items]


def _is_still_comparable(hit: SimilarityHit, voices: Mapping[int, Voice]) -> bool:
    """Return whether the matched words may be read, and belong to a matter or to a voice that still waits."""
    voice = voices.get(hit.words_of) if hit.words_of else None
    if voice is None:
        return False
    return hit.kind == "matter" or voice.state == Voice.State.WAITING


def _pick_best_items(items: Sequence[SimilarItem], most: int) -> list[SimilarItem]:
    """Return the best items, matters first: many waiting reports of one thing must not crowd out its matter."""
    matters = [item for item in items if item.kind == "matter"]
    voices = [item for item in items if item.kind == "voice"]
    keeps_place_for_voice = bool(voices) and most > 1
    places_for_matters = most - 1 if keeps_place_for_voice else most
    return [*matters[:places_for_matters], *voices][:most]


def _load_open_matters(viewer: Viewer, threads: Collection[int]) -> dict[int, Matter]:
    if not threads:
        return {}
    matters = Matter.objects.filter(thread__in=threads, thread__public=True, phase__in=UNCLOSED_PHASES)
    return {
        matter.thread_id: matter
        for matter in gate.filter_visible(matters, viewer, "search").select_related("thread", "holder")
    }


def _load_readable_voices(viewer: Viewer, threads: Collection[int]) -> dict[int, Voice]:
    if not threads:
        return {}
    voices = Voice.objects.filter(thread__in=threads, words__shredded_at=None).exclude(state__in=Voice.GONE)
    voices = gate.filter_visible(voices, viewer, "search").filter(viewer.build_scope_filter("voice.read"))
    return {voice.thread_id: voice for voice in voices.select_related("thread", "place", "words")}
