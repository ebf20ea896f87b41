"""A per-process similarity index of the public text of open matters and the words of waiting voices.

The index follows the register: nothing opens, closes, merges or is shredded without an entry, so only the
threads of new entries are read again. It is rebuilt on a new day, after very many changes, or if the
register does not continue the one last seen; a large one is built in the background. It only proposes
candidates: the rows are then read through the gate.
"""

from __future__ import annotations

import logging
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from threading import Lock, Thread

from django.db import connection
from django.db.models import Q

from mulin import canon
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.rules.matter import JUDGING, LIVE
from mulin.apps.voice.rules.text_cleaning import is_media_placeholder
from mulin.core.records import queries
from mulin.core.records.days import to_local_date
from mulin.core.records.models import Chain, Entry
from mulin.core.records.writing import REGISTER
from mulin.engines.text import Index

MAX_INLINE_TEXTS = 100  # texts that a page takes in by itself
ASSUMED_OTHER_TEXTS = 200  # in a street where three things are open, what two of them say is not yet an everyday word
OPEN = [*LIVE, *JUDGING]
_CHUNK = 500
logger = logging.getLogger(__name__)


@dataclass(frozen=True)
class SimilarityHit:
    """A candidate from the index: a matter's or voice's thread, its place path and its similarity score."""

    kind: str
    thread: int
    path: str
    score: float


@dataclass
class IndexSnapshot:
    """The similarity index with the register position up to which it is current."""

    day: date
    seq: int
    head: str
    index: Index = field(default_factory=lambda: Index(others=ASSUMED_OTHER_TEXTS))
    paths: dict[str, str] = field(default_factory=dict)

    def reload_threads(self, threads: Sequence[int]) -> None:
        """Replace these threads' texts in the index with their current ones."""
        for thread in threads:
            for key in (f"matter {thread}", f"voice {thread}"):
                if self.paths.pop(key, None) is not None:
                    self.index.remove(key)
        for key, path, title, text in iter_open_matter_and_voice_texts(Q(thread__in=threads)):
            self.add_text(key, path, title, text)

    def add_text(self, key: str, path: str, title: str, text: str) -> None:
        """Add one text and its place path to the index."""
        self.index.add(key, text, title=title)
        self.paths[key] = path


def iter_open_matter_and_voice_texts(which: Q) -> Iterator[tuple[str, str, str, str]]:
    """Yield key, place path, title and text of each open matter (its public text) and waiting voice."""
    matters = Matter.objects.filter(which, phase__in=OPEN)
    for thread, path, title, text in matters.values_list("thread", "place_path", "title", "description").iterator():
        yield f"matter {thread}", path, title, text
    voices = Voice.objects.filter(which, state=Voice.State.WAITING, words__shredded_at=None)
    for thread, path, words in voices.values_list("thread", "place_path", "words__text").iterator():
        if not is_media_placeholder(words):
            yield f"voice {thread}", path, "", words


def _read_last_register_seq_and_hash() -> tuple[int, str]:
    return Chain.objects.filter(name=REGISTER).values_list("seq", "head").first() or (0, canon.GENESIS)


def _register_still_has_indexed_entry(memory: IndexSnapshot, seq: int) -> bool:
    """Return whether the register still contains the last entry that the index saw."""
    if not memory.seq:
        return True
    return memory.seq <= seq and Entry.objects.filter(seq=memory.seq, hash=memory.head).exists()


def build_full_similarity_index(day: date) -> IndexSnapshot:
    """Build the similarity index of all open matters and waiting reports; about a second for a few thousand."""
    memory = IndexSnapshot(day, *_read_last_register_seq_and_hash())
    for text in iter_open_matter_and_voice_texts(Q()):
        memory.add_text(*text)
    return memory


class OpenTextIndex:
    """The thread-safe holder of one process's similarity index."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._memory: IndexSnapshot | None = None
        self._builder: Thread | None = None

    def replace_snapshot(self, memory: IndexSnapshot) -> None:
        """Replace the index with this snapshot."""
        with self._lock:
            self._memory = memory

    def find_similar(self, text: str, *, now: datetime, most: int, least: float) -> list[SimilarityHit]:
        """Return the open matters and reports most similar to a text; empty while the first index is being built."""
        with self._lock:
            self._catch_up_with_register(to_local_date(now))
            if self._memory is None:
                return []
            found = self._memory.index.similar(text, most, least=least)
            return [
                SimilarityHit(kind, int(thread), self._memory.paths[match.key], match.score)
                for match in found
                for kind, thread in [match.key.split()]
            ]

    def find_shared_spans(self, text: str, others: Iterable[str]) -> list[list[tuple[int, int]]]:
        """Return, for each other text, the spans that it shares with this text."""
        with self._lock:
            index = self._memory.index if self._memory else Index(others=ASSUMED_OTHER_TEXTS)
            return [index.shared(text, other) for other in others]

    def _catch_up_with_register(self, day: date) -> None:
        memory = self._memory
        if memory is not None and memory.day == day and memory.head == queries.get_latest_register_hash():
            return
        seq, head = _read_last_register_seq_and_hash()
        if memory is not None and memory.day == day:
            if _register_still_has_indexed_entry(memory, seq):
                later = Entry.objects.filter(seq__gt=memory.seq).order_by().values_list("thread", flat=True)
                threads = list(later.distinct()[: MAX_INLINE_TEXTS + 1])
                if len(threads) <= MAX_INLINE_TEXTS:
                    memory.reload_threads(threads)
                    memory.seq, memory.head = seq, head
                    return
            else:
                self._memory = None
        fresh = IndexSnapshot(day, seq, head)
        texts = iter_open_matter_and_voice_texts(Q())
        for _count, text in zip(range(MAX_INLINE_TEXTS), texts, strict=False):
            fresh.add_text(*text)
        if next(texts, None) is None:
            self._memory = fresh
        elif self._builder is None or not self._builder.is_alive():
            self._builder = Thread(target=self._rebuild_in_background, args=(day,), name="open-texts", daemon=True)
            self._builder.start()

    def _rebuild_in_background(self, day: date) -> None:
        """Build a large index in a background thread; the next request catches up with changes made meanwhile."""
        try:
            self.replace_snapshot(build_full_similarity_index(day))
        except Exception:
            logger.exception("the index of open texts could not be made")
        finally:
            connection.close()


keeper = OpenTextIndex()
