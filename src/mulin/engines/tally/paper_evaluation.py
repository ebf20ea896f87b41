"""Applying the counting rules to one ballot paper.

A fault can take away three things, each with its own word here: a paper is *rejected* as a whole, a post on it is
*spoiled*, or the mark on a single line is *discarded*.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import NamedTuple

from mulin.engines.tally.ballot import AGAINST, BLANK, FOR, UNCLEAR, Ballot, Post, Reading
from mulin.engines.tally.rules import Rules, Twice, Voids, WriteIns

# A paper's marks are a string with one character for each line: `FOR` ("o"), `AGAINST` ("x"), `BLANK` ("-") or
# `UNCLEAR` ("?") as they were read, and `DISCARDED` once the rules have been applied.
DISCARDED = "!"


@dataclass(slots=True)
class AcceptedPaper:
    """A paper that counts for at least one post."""

    marks: str  # one for each of `PaperEvaluator.lines`
    spoiled_posts: set[str]


class _PostLines(NamedTuple):
    """A post, whose marks on a paper are `marks[begin:end]`."""

    post: Post
    begin: int
    end: int


def _discard_marks(marks: str, begin: int, end: int) -> str:
    return marks[:begin] + DISCARDED * (end - begin) + marks[end:]


class PaperEvaluator:
    """The evaluator of ballot papers with the same write-ins, each of which is a post's key and a name."""

    def __init__(self, ballot: Ballot, rules: Rules, write_ins: Iterable[tuple[str, str]]) -> None:
        self._ballot = ballot
        self._rules = rules
        self._write_ins = set(write_ins)
        self._withdrawn_names = ballot.struck

        self.lines: list[tuple[str, str]] = []  # post and name; a post's write-ins follow its printed names
        self.post_lines: list[_PostLines] = []
        for post in ballot.posts:
            if post.seats:
                begin = len(self.lines)
                self.lines += [(post.key, name) for name in (*post.names, *self._list_added_names(post))]
                self.post_lines.append(_PostLines(post, begin, end=len(self.lines)))

        self._post_key_by_line = [post_key for post_key, _name in self.lines]
        do_repeated_votes_count = rules.twice == Twice.BOTH
        self._lines_of_same_person = [] if do_repeated_votes_count else self._group_lines_of_same_person()

    def _list_added_names(self, post: Post) -> list[str]:
        """List the names written in under a post that need a line of their own."""
        written_names = {name for post_key, name in self._write_ins if post_key == post.key}
        return sorted(written_names - {*post.names, *self._withdrawn_names})

    def _group_lines_of_same_person(self) -> list[list[int]]:
        """Return the line indexes of each person who stands under several posts, the highest post first."""
        indexes_by_name: dict[str, list[int]] = {}
        for index, (_post_key, name) in enumerate(self.lines):
            indexes_by_name.setdefault(name, []).append(index)
        return [indexes for indexes in indexes_by_name.values() if len(indexes) > 1]

    def evaluate_paper(self, reading: Reading) -> AcceptedPaper | None:
        """Return a ballot paper as it counts, or None if it is rejected."""
        self._ballot.check(reading)
        marks = reading.marks
        if self._write_ins or self._withdrawn_names:
            marks = self._apply_write_ins_and_withdrawals(marks)

        spoiled_posts = set()
        for post_key, extent in self._list_faults(marks):
            if extent == Voids.BALLOT:
                return None
            if extent == Voids.POST:
                spoiled_posts.add(post_key)

        for index in self._find_repeated_votes(marks, spoiled_posts):
            if self._rules.twice == Twice.BALLOT:
                return None
            if self._rules.twice == Twice.POSTS:
                spoiled_posts.add(self._post_key_by_line[index])
            marks = _discard_marks(marks, index, index + 1)

        if spoiled_posts:
            is_every_post_spoiled = len(spoiled_posts) == len(self.post_lines)
            if is_every_post_spoiled:
                return None
            marks = self._discard_marks_of_posts(marks, spoiled_posts)

        return AcceptedPaper(marks.replace(UNCLEAR, DISCARDED), spoiled_posts)

    def _apply_write_ins_and_withdrawals(self, typed_marks: str) -> str:
        """Turn the marks typed for the printed names into one mark for each of `self.lines`.

        With two posts of two names each and a valid write-in under the first, "x-o-" becomes "x-oo-".
        """
        marks = ""
        unread_marks = iter(typed_marks)
        for post, begin, end in self.post_lines:
            printed_marks = "".join(self._settle_printed_mark(post, name, next(unread_marks)) for name in post.names)

            write_in_count = end - begin - len(post.names)
            write_in_mark = FOR if self._are_write_ins_valid(write_in_count, printed_marks) else DISCARDED
            marks += printed_marks + write_in_mark * write_in_count

        return marks

    def _settle_printed_mark(self, post: Post, name: str, typed_mark: str) -> str:
        if name in self._withdrawn_names:
            return DISCARDED
        if (post.key, name) in self._write_ins:
            # Writing a printed name out is a vote for it. A mark against the same name contradicts that.
            return FOR if typed_mark in {FOR, BLANK} else UNCLEAR
        return typed_mark

    def _are_write_ins_valid(self, write_in_count: int, printed_marks: str) -> bool:
        """Return whether the write-ins under one post count, given the marks on that post's printed names."""
        if self._rules.write_ins == WriteIns.AFTER_AGAINST:
            return write_in_count <= printed_marks.count(AGAINST)
        return self._rules.write_ins == WriteIns.FREE

    def _list_faults(self, marks: str) -> list[tuple[str, Voids]]:
        """List the posts with too many votes or an unclear mark, each with how much of the paper that takes away."""
        faults = []
        for post, begin, end in self.post_lines:
            if marks.count(FOR, begin, end) > post.seats:
                faults.append((post.key, self._rules.too_many))
            if UNCLEAR in marks[begin:end]:
                faults.append((post.key, self._rules.unclear))
        return faults

    def _find_repeated_votes(self, marks: str, spoiled_posts: set[str]) -> list[int]:
        """Return the lines to discard because the paper votes for one person under several unspoiled posts."""
        repeated_indexes = []
        for indexes in self._lines_of_same_person:
            voted_indexes = [
                index for index in indexes if marks[index] == FOR and self._post_key_by_line[index] not in spoiled_posts
            ]
            if len(voted_indexes) > 1:
                does_highest_vote_count = self._rules.twice == Twice.HIGHER
                repeated_indexes += voted_indexes[1:] if does_highest_vote_count else voted_indexes
        return repeated_indexes

    def _discard_marks_of_posts(self, marks: str, post_keys: set[str]) -> str:
        for post, begin, end in self.post_lines:
            if post.key in post_keys:
                marks = _discard_marks(marks, begin, end)
        return marks
