"""Open matters and waiting voices that are similar to a text, as far as the viewer may see them."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.similarity_index import OPEN, SimilarityHit, keeper
from mulin.apps.voice.rules.text_cleaning import is_media_placeholder
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.places.queries import get_community_path, get_community_title

MIN_SIMILARITY = 0.12  # cosine from which a text is shown; of 4,326 messages the same issue began at 0.15
SAME_ISSUE_SIMILARITY = 0.4  # and from which it is most probably the same thing
OTHER_COMMUNITY_WEIGHT = 0.3  # what is about another community counts so much: only the very near is shown
_MAX_CANDIDATES = (
    2000  # candidates, from which those are taken that the viewer may see: a flood does not hide the matter
)
MAX_TYPED_CHARACTERS = 500  # characters that are looked at while somebody types
_MIN_CHARACTERS = 4  # characters; less says nothing
_EXCERPT_LENGTH = 60  # characters of a voice that are shown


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
    def same(self) -> bool:
        """Return whether the item is similar enough to be most probably the same issue."""
        return self.score >= SAME_ISSUE_SIMILARITY


def split_excerpt_for_highlighting(text: str, spans: Sequence[tuple[int, int]]) -> tuple[ExcerptPart, ...]:
    """Cut an excerpt into matching and other parts, starting shortly before the first matching span.

    >>> [piece.text for piece in split_excerpt_for_highlighting("三号楼的路灯坏了", [(4, 6)])]
    ['三号楼的', '路灯', '坏了']
    """
    start = max(0, spans[0][0] - 12) if spans else 0
    end = min(len(text), start + _EXCERPT_LENGTH)
    cut = ["…"] if start else []
    found = [ExcerptPart("".join(cut), shared=False)] if cut else []
    at = start
    for first, last in spans:
        if first >= end:
            break
        found.append(ExcerptPart(text[at:first], shared=False))
        at = min(last, end)
        found.append(ExcerptPart(text[first:at], shared=True))
    found.append(ExcerptPart(text[at:end] + ("…" if end < len(text) else ""), shared=False))
    return tuple(piece for piece in found if piece.text)


def _weight_similarity_by_community(near: SimilarityHit, home: str) -> float:
    return near.score * (1 if near.path.startswith(home) or home.startswith(near.path) else OTHER_COMMUNITY_WEIGHT)


def find_similar_items(
    text: str, *, viewer: Viewer, path: str, now: datetime, without: str = "", public: bool = False, most: int = 4
) -> list[SimilarItem]:
    """Return the open matters and waiting voices most similar to a text, best first.

    Matters come from everywhere, those of another community only if very similar. Voices are included only
    where the viewer may read them, and never with `public`. `without` is a number to leave out.
    """
    if len(text.strip()) < _MIN_CHARACTERS or is_media_placeholder(text):
        return []
    home = get_community_path(path)
    near = keeper.find_similar(text, now=now, most=_MAX_CANDIDATES, least=MIN_SIMILARITY)
    wanted = {
        (one.kind, one.thread): worth
        for one in near
        if (worth := _weight_similarity_by_community(one, home)) >= MIN_SIMILARITY
        and (one.kind == "matter" or (not public and viewer.can("voice.read", one.path)))
    }
    # The index only proposes candidates; the rows are read through the gate.
    rows: list[tuple[str, Matter | Voice]] = [
        *_load_similar_matters(viewer, wanted),
        *([] if public else _load_similar_voices(viewer, wanted)),
    ]
    found = sorted(
        ((wanted[kind, row.thread_id], kind, row) for kind, row in rows if row.thread.number != without),
        key=lambda one: (-one[0], one[2].pk),
    )[:most]
    texts = [row.title if isinstance(row, Matter) else row.words.text for _worth_, _kind, row in found]
    spans = keeper.find_shared_spans(text, texts)
    return [
        SimilarItem(kind, row, split_excerpt_for_highlighting(shown, where), worth)
        for (worth, kind, row), shown, where in zip(found, texts, spans, strict=True)
    ]


def _pick_most_similar_threads(wanted: dict[tuple[str, int], float], kind: str) -> list[int]:
    best = sorted((key for key in wanted if key[0] == kind), key=lambda key: -wanted[key])
    return [thread for _kind, thread in best[:20]]


def _load_similar_matters(viewer: Viewer, wanted: dict[tuple[str, int], float]) -> list[tuple[str, Matter]]:
    threads = _pick_most_similar_threads(wanted, "matter")
    if not threads:
        return []
    rows = gate.filter_visible(
        Matter.objects.filter(thread__in=threads, thread__public=True, phase__in=OPEN), viewer, "search"
    )
    return [("matter", row) for row in rows.select_related("thread", "holder")]


def _load_similar_voices(viewer: Viewer, wanted: dict[tuple[str, int], float]) -> list[tuple[str, Voice]]:
    threads = _pick_most_similar_threads(wanted, "voice")
    if not threads:
        return []
    rows = Voice.objects.filter(thread__in=threads, state=Voice.State.WAITING, words__shredded_at=None)
    rows = gate.filter_visible(rows, viewer, "search").filter(viewer.build_scope_filter("voice.read"))
    return [("voice", row) for row in rows.select_related("thread", "place", "words")]
