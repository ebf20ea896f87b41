"""The words by which an imported row says that it has ended, such as lost, deceased or moved away.

Each import type declares a `StatusVocabulary` in its `columns.py`, and `status_questions.py` asks the user about them.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from django.utils.functional import Promise

# The keys of `row.text` under which a row's validation learns that the row is to be imported as ended.
ENDED = "ended"  # the code of the `EndedStatus`
ENDED_WORDS = "ended_words"  # the cell that said so
ENDED_HEADING = "ended_heading"  # the heading above that cell
ENDED_ON = "ended_on"  # the cell of a date column such as 注销日期

# The answers besides the code of an `EndedStatus`; a question that is still open has the answer "".
KEEP = "keep"  # import the rows and ignore the word
SKIP = "skip"  # leave the rows out
BACK = "back"  # reject the rows, so that the user checks them and uploads again

YES = frozenset({"是", "是的", "y", "yes", "true", "1", "√", "✓", "✔", "有"})
NO = frozenset({"否", "不是", "不", "n", "no", "false", "0", "×", "x", "未"})

LONGEST_SUBJECT = 3  # characters of a clause that may be the subject of the next
_CLAUSE_SEPARATOR = re.compile(r"[，,；;。！!\n（）()]")
_DAY_OR_FILLER = re.compile(r"\d+[-./年月日号]?[份初底]?|[今去前]年|已经?|[于了]|本人|因病|不幸|将?户口|\s")
_DESTINATION = re.compile("^[至往到去].*")  # 至上海, after 迁出
_NEGATED_OR_HYPOTHETICAL = re.compile(  # before the word: denied, planned or only a condition
    r"(?:[未没非]|不(?![幸慎善久])).?$|(?:未办理|[无将])$|如果|如有|若|一旦|否则|有权|(?<![许认])可(?!能)|拟|即将|将[于要在]|"
    "准备|计划|打算|防止|避免"
)


@dataclass(frozen=True)
class EndedStatus:
    """One way in which an imported record can have ended, such as lost or deceased.

    Attributes
    ----------
    code
        The answer that brings rows in as ended this way, and what `row.text(ENDED)` then gives.
    words
        A pattern of the words that say so.
    label
        What is stored for that answer. Without it the rows can only be brought in or left out.
    default, default_elsewhere
        The answer that the command-line import assumes if it is given none: `default` for these words in a state
        column, and `default_elsewhere` in any other column. "" means that it assumes none. The web page always asks.
    """

    code: str
    words: str
    label: str | Promise = ""
    default: str = ""
    default_elsewhere: str = ""


class StatusWord(NamedTuple):
    """What a cell comes down to, such as 迁出 for 2020年迁出. Cells with the same status word share one question."""

    text: str
    ending: EndedStatus | None  # None if the meaning of the word is unknown


@dataclass(frozen=True)
class StatusVocabulary:
    """The status words of one import type.

    Attributes
    ----------
    harmless
        A pattern of the whole cells of a state column that need no question.
    others_before, others
        Patterns that make a remark about something else: before the word (老伴去世), or anywhere near (注销了低保).
    name_field
        The field whose brackets may hold such a word: 孙三（迁出）.
    state_field
        A field that stores the state itself. It is given the code of the ending.
    exists
        A pattern of the words that make a yes/no column in which "no" ends a row, such as 在世 in 是否在世. Such a
        row gets the first of `endings`, which is the usual way for a record of this type to end.
    about_people
        Every unread column counts as a remark, and a denial or a plan is asked about too. As 老伴去世 and 已去世 need
        different answers, remarks share a question only if they differ in no more than dates and destinations.
    """

    harmless: str
    endings: tuple[EndedStatus, ...]
    others_before: str = "(?!)"  # this pattern never matches
    others: str = "(?!)"
    name_field: str = "name"
    state_field: str = ""
    exists: str = "在世|健在|在住|在院|在册|在用|在营|在租|营业|正常(?:营业|使用)?|开放|有效|启用|存续"
    about_people: bool = False

    @cached_property
    def _ending_pattern(self) -> re.Pattern[str]:
        """A pattern that matches the words of every ended status, with one named group for each."""
        return re.compile("|".join(f"(?P<e{index}>{ending.words})" for index, ending in enumerate(self.endings)))

    def is_active_status(self, word: str) -> bool:
        """Return whether a whole cell of a status column says that the record has not ended."""
        if re.fullmatch(f"正常|有效|normal|active|{self.harmless}", word):
            return True
        # A denied ending, such as 未注销.
        return word.startswith("未") and self.match_status_word(word.removeprefix("未")) is not None

    def match_status_word(self, word: str) -> EndedStatus | None:
        """Return the ended status that a word names exactly, if any."""
        match = self._ending_pattern.fullmatch(word) or self._ending_pattern.fullmatch(word.removeprefix("已"))
        return self._get_matched_status(match) if match else None

    def search_remark(self, remark: str) -> StatusWord | None:
        """Return the word under which a remark is asked about; None if it needs no question.

        In a list of people, every remark with a status word is asked about, under a summary such as 老伴去世. In other
        lists, only a word that says that the row's own record has ended is asked about.
        """
        if not self._ending_pattern.search(remark):
            return None
        if self.about_people:
            return self._summarize_remark(remark)
        return self._find_own_ending(remark)

    def _list_status_clauses(self, remark: str) -> Iterator[tuple[str, re.Match[str]]]:
        """Yield the status word of each clause, after its subject: a short clause before it (老伴，2020年去世)."""
        subject = ""
        for clause in filter(None, map(str.strip, _CLAUSE_SEPARATOR.split(remark))):
            match = self._ending_pattern.search(clause)
            if match:
                yield subject, match
            subject = clause if not match and len(clause) <= LONGEST_SUBJECT else ""

    def _find_own_ending(self, remark: str) -> StatusWord | None:
        """Return the first status word that is not about something else, denied or only planned."""
        for subject, match in self._list_status_clauses(remark):
            before = match.string[: match.start()]
            is_about_other = re.search(self.others_before, subject + before) or re.search(self.others, match.string)
            if not is_about_other and not _NEGATED_OR_HYPOTHETICAL.search(before):
                return StatusWord(match[0], self._get_matched_status(match))
        return None

    def _summarize_remark(self, remark: str) -> StatusWord | None:
        """Return what like remarks have in common, with the status of their first word.

        That is the clauses with a status word, each as `_summarize_clause` shortens it. A short clause without such a
        word is taken as the subject of the next one, so 老伴，2020年去世 gives 老伴去世.
        """
        clauses = list(self._list_status_clauses(remark))
        if not clauses:
            return None

        summary = "，".join(_summarize_clause(match.string, match, subject=subject) for subject, match in clauses)
        _subject, first_match = clauses[0]
        return StatusWord(summary, self._get_matched_status(first_match))

    def _get_matched_status(self, match: re.Match[str]) -> EndedStatus:
        # The groups of `_ending_pattern` are named e0, e1 and so on, after the index of their ending.
        index = int(str(match.lastgroup).removeprefix("e"))
        return self.endings[index]


def _summarize_clause(clause: str, status_match: re.Match[str], *, subject: str) -> str:
    """Return a clause behind its subject, without dates, filler words and the destination of a move.

    For example, 2020年迁出至上海 gives 迁出, and 已迁至上海 gives 迁至.
    """
    status_word = status_match[0]
    before = _DAY_OR_FILLER.sub("", subject + clause[: status_match.start()])
    if status_word.endswith(("至", "往", "到", "去")):  # the word itself ends in "to", so the rest is the destination
        return before + status_word

    after = _DAY_OR_FILLER.sub("", clause[status_match.end() :])
    return before + status_word + _DESTINATION.sub("", after)
