"""A per-process similarity index of the public text of open matters and the words of their and of waiting voices.

The index follows the register: nothing opens, closes, merges or is shredded without an entry, so only the
threads of new entries are read again. It is rebuilt on a new day, after very many changes, or if the
register does not continue the one last seen; a large one is built in the background. It only proposes
candidates: the rows are then read through the gate.
"""

from __future__ import annotations

import logging
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from itertools import islice
from threading import Lock, Thread
from typing import NamedTuple

from django.db import connection
from django.db.models import Q

from mulin import canon
from mulin.apps.voice.models import Matter, Voice, VoiceLink
from mulin.apps.voice.rules.matter import JUDGING, LIVE
from mulin.apps.voice.rules.text_cleaning import is_media_placeholder
from mulin.apps.voice.rules.tickets import hide_confidential_caller
from mulin.core.dates import to_local_date
from mulin.core.records import queries
from mulin.core.records.models import Chain, Entry
from mulin.core.records.writing import REGISTER
from mulin.engines.text.repeats import RepeatIndex

MAX_INLINE_TEXTS = 100  # texts that a page takes in by itself
MAX_VOICES_OF_MATTER = 8  # more say little that is new, and each is another chance of a false hint
UNCLOSED_PHASES = [*LIVE, *JUDGING]
_CHUNK = 500
# The words are indexed as staff see them, because a hit for a confidential caller's name would give the caller away.
_WORDS_COLUMNS = ("words__text", *Voice.MASKING_COLUMNS)
logger = logging.getLogger(__name__)


@dataclass(frozen=True)
class SimilarityHit:
    """A text that is like the one asked about, with its score.

    `kind`, `thread` and `path` are those of the matter or waiting voice. `words_of` is the thread of the voice
    whose private words matched, or None for a matter's public text.
    """

    kind: str
    thread: int
    path: str
    score: float
    words_of: int | None = None


class _Source(NamedTuple):
    """The place of an indexed item, and for each of its texts the voice thread; None for the public text."""

    path: str
    voice_threads: tuple[int | None, ...]


class OpenItem(NamedTuple):
    """An open matter or a waiting voice with its public text, if any, and its private words by voice thread."""

    kind: str
    thread: int
    path: str
    public_text: str
    words: dict[int, str]


@dataclass
class IndexSnapshot:
    """The similarity indexes with the register position up to which they are current.

    `public` holds public text alone, so that private words cannot even weigh on what a resident is shown.
    """

    day: date
    seq: int
    head: str
    public: RepeatIndex = field(default_factory=RepeatIndex)
    private: RepeatIndex = field(default_factory=RepeatIndex)
    # By key in the indexes, which is an item's kind and thread, as in "matter 17".
    sources: dict[str, _Source] = field(default_factory=dict)
    matters_of_voice: dict[int, set[int]] = field(default_factory=dict)  # by thread

    def reload_threads(self, threads: Sequence[int]) -> None:
        """Replace the texts of these threads, and of the matters that hold their words, with the current ones."""
        changed = set(threads)
        for thread in threads:
            changed |= self.matters_of_voice.pop(thread, set())

        for thread in changed:
            for key in (f"matter {thread}", f"voice {thread}"):
                self.sources.pop(key, None)
                self.public.discard(key)
                self.private.discard(key)
        for item in iter_open_items(Q(thread__in=changed)):
            self.add_item(item)

    def add_item(self, item: OpenItem) -> None:
        """Add a matter or a waiting voice to the indexes."""
        key = f"{item.kind} {item.thread}"
        if item.kind == "voice":
            # Several waiting voices may report one thing, so they must not make its words count as common.
            self.private.add(key, [*item.words.values()], distinct=False)
            self.sources[key] = _Source(item.path, (item.thread,))
            return

        self.public.add(key, [item.public_text])
        self.private.add(key, [item.public_text, *item.words.values()])
        self.sources[key] = _Source(item.path, (None, *item.words))
        for voice in item.words:
            self.matters_of_voice.setdefault(voice, set()).add(item.thread)

    def search(self, text: str, *, most: int, least: float, public: bool) -> list[SimilarityHit]:
        """Return the texts that are most like this one."""
        index = self.public if public else self.private
        hits = []
        for likeness in index.search(text, most=most, least=least):
            kind, thread = likeness.key.split()
            source = self.sources[likeness.key]
            words_of = source.voice_threads[likeness.position]
            hits.append(SimilarityHit(kind, int(thread), source.path, likeness.score, words_of))
        return hits


def _load_linked_words(matters: Sequence[int]) -> dict[int, dict[int, str]]:
    """Return the words of each matter's first voices, by matter and voice thread; none withdrawn or erased."""
    links = VoiceLink.objects.filter(matter__in=matters, undone_at=None, voice__words__shredded_at=None)
    links = links.exclude(voice__state__in=Voice.GONE).order_by("pk")
    words: dict[int, dict[int, str]] = defaultdict(dict)
    voice_columns = [f"voice__{column}" for column in _WORDS_COLUMNS]
    rows = links.values_list("matter", "voice__thread", *voice_columns)
    for matter, thread, stored_text, is_confidential, name, phone in rows:
        text = hide_confidential_caller(stored_text, confidential=is_confidential, name=name, phone=phone)
        is_new = text not in words[matter].values() and not is_media_placeholder(text)
        if is_new and len(words[matter]) < MAX_VOICES_OF_MATTER:
            words[matter][thread] = text
    return words


def iter_open_items(condition: Q) -> Iterator[OpenItem]:
    """Yield the open matters and waiting voices that match a condition on their thread."""
    open_matters = Matter.objects.filter(condition, phase__in=UNCLOSED_PHASES).order_by("pk")
    matters = list(open_matters.values_list("pk", "thread", "place_path", "title", "description", "where"))
    for start in range(0, len(matters), _CHUNK):
        chunk = matters[start : start + _CHUNK]
        words = _load_linked_words([matter_id for matter_id, *_columns in chunk])
        for pk, thread, path, *texts in chunk:
            public_text = " ".join(dict.fromkeys(texts))  # title, description and place, without repeats
            yield OpenItem("matter", thread, path, public_text, words[pk])

    voices = Voice.objects.filter(condition, state=Voice.State.WAITING, words__shredded_at=None)
    rows = voices.values_list("thread", "place_path", *_WORDS_COLUMNS)
    for thread, path, stored_text, is_confidential, name, phone in rows.iterator():
        text = hide_confidential_caller(stored_text, confidential=is_confidential, name=name, phone=phone)
        if not is_media_placeholder(text):
            yield OpenItem("voice", thread, path, public_text="", words={thread: text})


def _read_last_register_seq_and_hash() -> tuple[int, str]:
    return Chain.objects.filter(name=REGISTER).values_list("seq", "head").first() or (0, canon.GENESIS)


def _register_still_has_indexed_entry(snapshot: IndexSnapshot, seq: int) -> bool:
    """Return whether the register still contains the last entry that the index saw."""
    if not snapshot.seq:
        return True
    return snapshot.seq <= seq and Entry.objects.filter(seq=snapshot.seq, hash=snapshot.head).exists()


def build_full_similarity_index(day: date) -> IndexSnapshot:
    """Build the similarity index of all open matters and waiting reports; about a second for a few thousand."""
    seq, head = _read_last_register_seq_and_hash()
    snapshot = IndexSnapshot(day, seq, head)
    for item in iter_open_items(Q()):
        snapshot.add_item(item)
    snapshot.public.sort_terms()
    snapshot.private.sort_terms()
    return snapshot


def _reload_changed_threads(snapshot: IndexSnapshot, seq: int, head: str) -> bool:
    """Bring a snapshot up to this register position; return False, and leave it, if too many threads changed."""
    changed_threads = Entry.objects.filter(seq__gt=snapshot.seq).order_by().values_list("thread", flat=True)
    threads = list(changed_threads.distinct()[: MAX_INLINE_TEXTS + 1])  # one more shows that there are too many
    if len(threads) > MAX_INLINE_TEXTS:
        return False

    snapshot.reload_threads(threads)
    snapshot.seq = seq
    snapshot.head = head
    return True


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

    def find_similar(
        self, text: str, *, now: datetime, most: int, least: float, public: bool = False
    ) -> list[SimilarityHit]:
        """Return the open texts most similar to a text; empty while the first index is being built."""
        with self._lock:
            self._catch_up_with_register(to_local_date(now))
            if self._memory is None:
                return []
            return self._memory.search(text, most=most, least=least, public=public)

    def _catch_up_with_register(self, day: date) -> None:
        """Bring the snapshot up to date by reloading the changed threads, or else rebuild it.

        A snapshot that is merely old stays in `_memory`, and is searched until the rebuild replaces it.
        """
        snapshot = self._memory
        if snapshot is None or snapshot.day != day:
            seq, head = _read_last_register_seq_and_hash()
            self._rebuild(day, seq, head)
            return
        if snapshot.head == queries.get_latest_register_hash():
            return

        seq, head = _read_last_register_seq_and_hash()
        if not _register_still_has_indexed_entry(snapshot, seq):
            self._memory = None  # it describes another register, so it is not searched during the rebuild
            self._rebuild(day, seq, head)
            return

        is_caught_up = _reload_changed_threads(snapshot, seq, head)
        if not is_caught_up:
            self._rebuild(day, seq, head)

    def _rebuild(self, day: date, seq: int, head: str) -> None:
        """Rebuild a small index at once, and a large one in the background while any old snapshot stays in use."""
        fresh = IndexSnapshot(day, seq, head)
        items = iter_open_items(Q())
        for item in islice(items, MAX_INLINE_TEXTS):
            fresh.add_item(item)

        is_complete = next(items, None) is None
        if is_complete:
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
