"""Reading a resident's question: what it is about, and whether it asks for a telephone, hours or whom to turn to."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum, auto
from functools import lru_cache

from mulin.engines.text.tokens import normal
from mulin.portal.search import everyday_words


class Intent(Enum):
    """What a question wants to know; `TROUBLE` says that something is broken, and `HOW` is any other question."""

    PHONE = auto()
    HOURS = auto()
    WHO = auto()
    TROUBLE = auto()
    HOW = auto()


@dataclass(frozen=True)
class Subject:
    """Something that residents ask about, with its other `words` and the subjects of those who see to it."""

    name: str
    words: tuple[str, ...]
    handlers: tuple[str, ...]


@dataclass(frozen=True)
class Reading:
    """A question or a name, reduced to its meaning.

    A subject is what it is about, and a step is what is to be done with that, such as paying, applying or replacing.
    The tables in `everyday_words` have one line of synonyms for each, and the line's first word is its name: 医保卡
    gives the subject 社保卡, and 丢了 the step 补办. `unknown` are the runs of characters that no table has, and
    `keywords` are those together with the subjects' words, as they were written.
    """

    subjects: frozenset[str]
    steps: frozenset[str]
    intents: frozenset[Intent]
    unknown: tuple[str, ...]
    keywords: tuple[str, ...]

    @property
    def is_question(self) -> bool:
        """Return whether it asks something, and is not just a word to look up."""
        return bool(self.intents or self.steps)


def _parse_table(table: str, usual_handlers: tuple[str, ...] = ()) -> Iterator[Subject]:
    for line in table.strip().splitlines():
        # A line reads "社工 社区工作者 > 居委会": the subject's words, then those who see to it.
        words_text, _arrow, handlers_text = line.partition(">")
        words = tuple(words_text.split())
        handlers = tuple(handlers_text.split())
        yield Subject(name=words[0], words=words, handlers=handlers or usual_handlers)


SUBJECTS = {
    subject.name: subject
    for subject in (
        *_parse_table(everyday_words.BODIES),
        *_parse_table(everyday_words.PLACES, (everyday_words.COMMITTEE,)),
        *_parse_table(everyday_words.ERRANDS, (everyday_words.COUNTER,)),
        *_parse_table(everyday_words.TROUBLES),
    )
}
_SUBJECT_WORDS = [(word, subject.name) for subject in SUBJECTS.values() for word in subject.words]
_SUBJECT_OF = {word: subject for word, subject in _SUBJECT_WORDS if "+" not in word}
# The word "A+B" means both parts anywhere in the text.
_PAIRS = [(word.split("+"), subject) for word, subject in _SUBJECT_WORDS if "+" in word]
_STEP_OF = {word: step.name for step in _parse_table(everyday_words.STEPS) for word in step.words}
_INTENT_OF = {
    word: intent
    for intent, words in (
        (Intent.PHONE, everyday_words.PHONE_WORDS),
        (Intent.HOURS, everyday_words.HOURS_WORDS),
        (Intent.WHO, everyday_words.WHO_WORDS),
        (Intent.TROUBLE, everyday_words.TROUBLE_WORDS),
        (Intent.HOW, everyday_words.HOW_WORDS),
    )
    for word in words.split()
}
_VOCABULARY = {*_SUBJECT_OF, *_STEP_OF, *_INTENT_OF, *everyday_words.FILLER_WORDS.split()}
_LONGEST_WORD = max(len(word) for word in _VOCABULARY if not word.isascii())
_LATIN_WORD_OR_CHINESE_RUN = re.compile(r"[a-z0-9][a-z0-9-]*|[^\Wa-z0-9_]+")


def _find_word_at(run: str, start: int) -> str:
    """Return the longest known word that begins at a position, or ""."""
    for length in range(min(_LONGEST_WORD, len(run) - start), 0, -1):
        word = run[start : start + length]
        if word in _VOCABULARY:
            return word
    return ""


def _split_chinese_run(run: str) -> Iterator[str]:
    """Yield the known words of a run of characters, the longest at each position, and what lies between them."""
    unknown_from = 0
    position = 0
    while position < len(run):
        word = _find_word_at(run, position)
        # A word that is no subject gives way to a subject that begins with its last character. For example, 报修水管
        # is split into 报 and the subject 修水管, not into 报修 and 水管.
        is_lesser_word = len(word) > 1 and word not in _SUBJECT_OF
        last_position = position + len(word) - 1
        overlaps_subject = is_lesser_word and _find_word_at(run, last_position) in _SUBJECT_OF
        if not word or overlaps_subject:
            position += 1
            continue

        if unknown_from < position:
            yield run[unknown_from:position]
        yield word
        position += len(word)
        unknown_from = position

    if unknown_from < len(run):
        yield run[unknown_from:]


def _split_into_words(text: str) -> Iterator[str]:
    """Yield a text's known words, the longest first at each position, and the runs between them."""
    for run in _LATIN_WORD_OR_CHINESE_RUN.findall(text):
        if run.isascii():
            yield run
        else:
            yield from _split_chinese_run(run)


def _is_step_or_intent(word: str) -> bool:
    return word in _STEP_OF or word in _INTENT_OF


def _is_unknown(word: str) -> bool:
    return word not in _VOCABULARY and len(word) > 1 and not word.isdigit()


def _is_used_up_by_pair(word: str, pair_parts: list[str]) -> bool:
    """Return whether a word holds a part of a matched pair, and so has no meaning of its own.

    In 坐公交的卡, the pair 公交+卡 means a travel card, so 公交 does not also mean a bus stop. A word for a step or an
    intent keeps its meaning.
    """
    return not _is_step_or_intent(word) and any(part in word for part in pair_parts)


def parse_everyday_words(text: str) -> Reading:
    """Reduce a question, or the name of an errand or place, to its meaning.

    >>> question = parse_everyday_words("医保卡掉了怎么办")
    >>> set(question.subjects), set(question.steps), question.keywords
    ({'社保卡'}, {'补办'}, ('医保卡',))
    """
    text = normal(text)
    all_words = list(_split_into_words(text))
    # Keywords are for searching other texts, so they include the words that belong to a pair.
    keywords = [word for word in all_words if word in _SUBJECT_OF or _is_unknown(word)]

    paired_subjects = set()
    pair_parts: list[str] = []
    for parts, subject in _PAIRS:
        if all(part in text for part in parts):
            paired_subjects.add(subject)
            pair_parts += parts

    words = [word for word in all_words if not _is_used_up_by_pair(word, pair_parts)]
    single_word_subjects = {_SUBJECT_OF[word] for word in words if word in _SUBJECT_OF}
    return Reading(
        subjects=frozenset(paired_subjects | single_word_subjects),
        steps=frozenset(_STEP_OF[word] for word in words if word in _STEP_OF),
        intents=frozenset(_INTENT_OF[word] for word in words if word in _INTENT_OF),
        unknown=tuple(word for word in words if _is_unknown(word)),
        keywords=tuple(dict.fromkeys(keywords)),
    )


@lru_cache(maxsize=8192)
def parse_listed_name(name: str) -> Reading:
    """Return the meaning of a public name; cached, because every question is compared with all of them."""
    return parse_everyday_words(name)


def list_subject_words(subject: str) -> list[str]:
    """Return the single words that mean a subject."""
    return [word for word in SUBJECTS[subject].words if "+" not in word]
