"""Summing ballot readings: each candidate's for, against, blank and void, which add up to the papers counted."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass

from mulin.engines.tally.ballot import AGAINST, BLANK, FOR, UNCLEAR, Ballot, Post, Reading
from mulin.engines.tally.rules import Rules, Twice, Voids, WriteIns

VOID = "!"  # a line that counts for nothing; unlike `UNCLEAR` it spoils no more than itself


@dataclass(frozen=True)
class Line:
    """One candidate's vote totals under one post; `written` marks a write-in."""

    post: str
    name: str
    yes: int
    no: int
    blank: int
    void: int
    written: bool = False


@dataclass(frozen=True)
class Sums:
    """The vote totals of one counting table, or of all tables.

    Attributes
    ----------
    papers, void
        Papers counted, and those among them that are void as a whole.
    void_posts
        For each post, the papers that are void for it, those void as a whole included.
    lines
        The printed lines in their order, then the names written in.
    """

    papers: int
    void: int
    void_posts: dict[str, int]
    lines: tuple[Line, ...]

    def __post_init__(self) -> None:
        for line in self.lines:
            parts = (line.yes, line.no, line.blank, line.void)
            if sum(parts) != self.papers or min(parts) < 0 or line.void < self.void:
                message = f"the sums of {line.name!r} do not add up to {self.papers} papers"
                raise ValueError(message)


class _PaperEvaluator:
    """The evaluator of ballot papers with the same write-in names, each listed after its post's candidates."""

    def __init__(self, ballot: Ballot, rules: Rules, written: Iterable[tuple[str, str]]) -> None:
        self.ballot = ballot
        self.rules = rules
        self.written = set(written)
        self.lines: list[tuple[str, str]] = []
        self.spans: list[tuple[Post, int, int]] = []
        for post in (post for post in ballot.posts if post.seats):
            new = {name for key, name in self.written if key == post.key} - {*post.names, *ballot.struck}
            begin = len(self.lines)
            self.lines += [(post.key, name) for name in (*post.names, *sorted(new))]
            self.spans.append((post, begin, len(self.lines)))
        places: dict[str, list[int]] = {}
        for index, (_post, name) in enumerate(self.lines):
            places.setdefault(name, []).append(index)
        self.twins = [found for found in places.values() if len(found) > 1 and rules.twice != Twice.BOTH]

    def _void_struck_and_add_write_ins(self, typed: str) -> str:
        """Return a ballot paper's vote on each line, with struck-off candidates voided and write-ins added."""
        printed = iter(typed)
        marks = ""
        for post, begin, end in self.spans:
            for name, mark in zip(post.names, printed, strict=False):
                if name in self.ballot.struck:
                    marks += VOID
                elif (post.key, name) in self.written:  # printed, and written out as well
                    marks += FOR if mark in {FOR, BLANK} else UNCLEAR
                else:
                    marks += mark
            new = end - len(marks)
            allowed = self.rules.write_ins == WriteIns.FREE or (
                self.rules.write_ins == WriteIns.AFTER_AGAINST and new <= marks.count(AGAINST, begin)
            )
            marks += (FOR if allowed else VOID) * new
        return marks

    def _collect_posts_with_void_votes(self, marks: str, spoiled: set[str]) -> bool:
        """Add posts voided by too many votes or unclear marks to `spoiled`; return True if the whole paper is void."""
        for post, begin, end in self.spans:
            for happened, voids in (
                (marks.count(FOR, begin, end) > post.seats, self.rules.too_many),
                (UNCLEAR in marks[begin:end], self.rules.unclear),
            ):
                if happened and voids == Voids.BALLOT:
                    return True
                if happened and voids == Voids.POST:
                    spoiled.add(post.key)
        return False

    def evaluate_paper(self, reading: Reading) -> tuple[str, set[str]] | None:
        """Return a ballot paper's countable votes and the posts it is void for, or None if it is wholly void."""
        self.ballot.check(reading)
        marks = (
            self._void_struck_and_add_write_ins(reading.marks) if self.written or self.ballot.struck else reading.marks
        )
        spoiled: set[str] = set()
        if self._collect_posts_with_void_votes(marks, spoiled):
            return None
        twice = self.rules.twice
        before = frozenset(spoiled)
        for places in self.twins:
            voted = [index for index in places if marks[index] == FOR and self.lines[index][0] not in before]
            if len(voted) > 1 and twice == Twice.BALLOT:
                return None
            for index in voted[twice == Twice.HIGHER :] if len(voted) > 1 else ():
                marks = marks[:index] + VOID + marks[index + 1 :]
                if twice == Twice.POSTS:
                    spoiled.add(self.lines[index][0])
        if spoiled and len(spoiled) == len(self.spans):
            return None
        for post, begin, end in self.spans:
            if post.key in spoiled:
                marks = marks[:begin] + VOID * (end - begin) + marks[end:]
        return marks.replace(UNCLEAR, VOID), spoiled


def effective(ballot: Ballot, rules: Rules, reading: Reading) -> Reading:
    """Return a ballot paper as it is counted: `UNCLEAR` on every void line, and only the valid write-ins.

    Examples
    --------
    >>> ballot = Ballot((Post("chair", 1, ("A", "B")), Post("member", 2, ("C", "D", "E"))))
    >>> effective(ballot, Rules(), Reading("ooox-")).marks
    '??ox-'
    >>> effective(ballot, Rules(too_many=Voids.BALLOT), Reading("ooox-")).void
    True
    """
    judge = _PaperEvaluator(ballot, rules, reading.written)
    judged = None if reading.void else judge.evaluate_paper(reading)
    if judged is None:
        return Reading(UNCLEAR * len(ballot.lines), void=True)
    marks = dict(zip(judge.lines, judged[0].replace(VOID, UNCLEAR), strict=True))
    printed = "".join(marks.pop(line) for line in ballot.lines)
    return Reading(printed, tuple(sorted(line for line, mark in marks.items() if mark == FOR)))


def _build_vote_totals(
    ballot: Ballot, papers: int, void: int, posts: dict[str, int], seen: Counter[tuple[str, str, str]]
) -> Sums:
    """Build the vote totals from the valid parts of ballot papers; a candidate's remainder counts as blank."""
    order = {post.key: rank for rank, post in enumerate(ballot.posts)}
    written = {(post, name) for post, name, _mark in seen} - set(ballot.lines)
    lines = []
    for post, name in (*ballot.lines, *sorted(written, key=lambda line: (order[line[0]], line[1]))):
        yes = seen[post, name, FOR]
        no = seen[post, name, AGAINST]
        lost = papers if name in ballot.struck else posts[post] + seen[post, name, UNCLEAR]
        lines.append(Line(post, name, yes, no, papers - yes - no - lost, lost, (post, name) in written))
    return Sums(papers, void, posts, tuple(lines))


def count(ballot: Ballot, rules: Rules, readings: Iterable[Reading]) -> Sums:
    """Sum the readings of ballot papers under the counting rules; their order does not matter.

    Raises
    ------
    ValueError
        A reading does not fit the ballot.

    Examples
    --------
    >>> ballot = Ballot((Post("member", 1, ("A", "B")),))
    >>> sums = count(ballot, Rules(), [Reading("ox"), Reading("oo"), Reading("--", (("member", "Z"),))])
    >>> [(line.name, line.yes, line.no, line.blank, line.void) for line in sums.lines]
    [('A', 1, 0, 1, 1), ('B', 0, 1, 1, 1), ('Z', 1, 0, 1, 1)]
    """
    alike: dict[tuple[tuple[str, str], ...], list[Reading]] = {}
    papers = void = 0
    for reading in readings:
        papers += 1
        if reading.void:
            void += 1
        else:
            # Papers with the same write-ins have the same lines, so one evaluator serves each group.
            alike.setdefault(reading.written, []).append(reading)
    void_posts: Counter[str] = Counter()
    seen: Counter[tuple[str, str, str]] = Counter()
    for written, group in alike.items():
        judge = _PaperEvaluator(ballot, rules, written)
        valid = [judged for judged in map(judge.evaluate_paper, group) if judged]
        void += len(group) - len(valid)
        spoiled = Counter(post for _marks, posts in valid for post in posts)
        void_posts += spoiled
        joined = "".join(marks for marks, _posts in valid)
        for index, (post, name) in enumerate(judge.lines):
            if len(valid) > spoiled[post]:  # a name written only on void papers gets no line
                column = joined[index :: len(judge.lines)]
                seen[post, name, FOR] += column.count(FOR)
                seen[post, name, AGAINST] += column.count(AGAINST)
                seen[post, name, UNCLEAR] += column.count(VOID) - spoiled[post]
    return _build_vote_totals(
        ballot, papers, void, {post.key: void_posts[post.key] + void for post in ballot.posts}, seen
    )


def total(ballot: Ballot, tables: Iterable[Sums]) -> Sums:
    """Add up the totals of several counting tables, as if all their papers were counted at one.

    Examples
    --------
    >>> ballot = Ballot((Post("member", 1, ("A", "B")),))
    >>> table = count(ballot, Rules(), [Reading("ox")])
    >>> total(ballot, [table, table]).lines[0].yes
    2
    """
    papers = void = 0
    void_posts = {post.key: 0 for post in ballot.posts}
    seen: Counter[tuple[str, str, str]] = Counter()
    for table in tables:
        papers += table.papers
        void += table.void
        for post, times in table.void_posts.items():
            void_posts[post] += times
        for line in table.lines:
            if line.name not in ballot.struck:
                seen[line.post, line.name, FOR] += line.yes
                seen[line.post, line.name, AGAINST] += line.no
                seen[line.post, line.name, UNCLEAR] += line.void - table.void_posts[line.post]
    return _build_vote_totals(ballot, papers, void, void_posts, seen)
