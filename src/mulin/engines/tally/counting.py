"""Summing ballot readings: each candidate's for, against, blank and void, which add up to the papers counted."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from mulin.engines.tally.ballot import AGAINST, BLANK, FOR, UNCLEAR, Ballot, Post, Reading
from mulin.engines.tally.rules import Rules, Twice, Voids, WriteIns

# A paper's marks are a string with one character for each line: `FOR` ("o"), `AGAINST` ("x"), `BLANK` ("-") or
# `UNCLEAR` ("?") as they were read, and `VOID` once the rules have been applied.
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
        self.written = set(written)  # the write-ins, as post and name
        self.lines: list[tuple[str, str]] = []  # post and name
        self.spans: list[tuple[Post, int, int]] = []  # each post, and where its lines begin and end
        for post in ballot.posts:
            if not post.seats:
                continue
            written_names = {name for post_key, name in self.written if post_key == post.key}
            new_names = written_names - {*post.names, *ballot.struck}  # `struck`: who withdrew after printing
            begin = len(self.lines)
            self.lines += [(post.key, name) for name in (*post.names, *sorted(new_names))]
            self.spans.append((post, begin, len(self.lines)))

        self.line_posts = [post_key for post_key, _name in self.lines]
        line_indexes_by_name: dict[str, list[int]] = {}
        for index, (_post, name) in enumerate(self.lines):
            line_indexes_by_name.setdefault(name, []).append(index)

        # For each person who stands under several posts, their lines. Not needed if all those votes count.
        self.lines_of_same_person: list[list[int]] = []
        if rules.twice != Twice.BOTH:
            self.lines_of_same_person = [indexes for indexes in line_indexes_by_name.values() if len(indexes) > 1]

    def _void_struck_and_add_write_ins(self, typed: str) -> str:
        """Return a ballot paper's vote on each line, with struck-off candidates voided and write-ins added.

        `typed` has a mark for each printed name only; the result has one for each of `self.lines`. For example, with
        two posts of two names each and a valid write-in under the first, "x-o-" becomes "x-oo-".
        """
        marks = ""
        remaining_typed = typed
        for post, begin, end in self.spans:
            printed_count = len(post.names)
            typed_for_post = remaining_typed[:printed_count]
            remaining_typed = remaining_typed[printed_count:]

            printed_marks = ""
            for name, mark in zip(post.names, typed_for_post, strict=True):
                if name in self.ballot.struck:
                    printed_marks += VOID
                elif (post.key, name) in self.written:
                    # Writing a printed name out is a vote for it. A mark against the same name contradicts that.
                    printed_marks += FOR if mark in {FOR, BLANK} else UNCLEAR
                else:
                    printed_marks += mark

            line_count = end - begin
            write_in_count = line_count - printed_count
            if self.rules.write_ins == WriteIns.AFTER_AGAINST:  # each write-in needs a vote against under this post
                are_write_ins_valid = write_in_count <= printed_marks.count(AGAINST)
            else:
                are_write_ins_valid = self.rules.write_ins == WriteIns.FREE
            write_in_mark = FOR if are_write_ins_valid else VOID
            marks += printed_marks + write_in_mark * write_in_count

        return marks

    def _find_spoiled_posts(self, marks: str) -> set[str] | None:
        """Return the posts made void by too many votes or an unclear mark, or None if the whole paper is void."""
        spoiled = set()
        for post, begin, end in self.spans:
            # For each of the two faults, the rules say what it makes void.
            for has_fault, voids in (
                (marks.count(FOR, begin, end) > post.seats, self.rules.too_many),
                (UNCLEAR in marks[begin:end], self.rules.unclear),
            ):
                if has_fault and voids == Voids.BALLOT:
                    return None
                if has_fault and voids == Voids.POST:
                    spoiled.add(post.key)

        return spoiled

    def _find_repeated_votes(self, marks: str, spoiled: set[str]) -> list[int]:
        """Return the lines that are void because the paper votes for one person under several posts.

        These are all of that person's votes, except that `Twice.HIGHER` spares the one for the highest post. A vote
        under a post that is already `spoiled` is ignored.
        """
        void_indexes = []
        for indexes in self.lines_of_same_person:  # the highest post comes first
            voted_indexes = [
                index for index in indexes if marks[index] == FOR and self.line_posts[index] not in spoiled
            ]
            if len(voted_indexes) > 1:
                void_indexes += voted_indexes[1:] if self.rules.twice == Twice.HIGHER else voted_indexes
        return void_indexes

    def evaluate_paper(self, reading: Reading) -> tuple[str, set[str]] | None:
        """Return a ballot paper's countable votes and the posts it is void for, or None if it is wholly void."""
        self.ballot.check(reading)
        has_unprinted_changes = self.written or self.ballot.struck
        marks = self._void_struck_and_add_write_ins(reading.marks) if has_unprinted_changes else reading.marks

        spoiled = self._find_spoiled_posts(marks)
        if spoiled is None:
            return None

        if self.lines_of_same_person:
            # `rules.twice` says whether a repeated vote voids the whole paper, its whole post, or only its own line.
            for index in self._find_repeated_votes(marks, spoiled):
                if self.rules.twice == Twice.BALLOT:
                    return None
                if self.rules.twice == Twice.POSTS:
                    spoiled.add(self.line_posts[index])
                marks = marks[:index] + VOID + marks[index + 1 :]

        if spoiled and len(spoiled) == len(self.spans):  # void for every post
            return None

        # Every line of a spoiled post is void, and so is any unclear mark that is left.
        for post, begin, end in self.spans:
            if post.key in spoiled:
                marks = marks[:begin] + VOID * (end - begin) + marks[end:]

        return marks.replace(UNCLEAR, VOID), spoiled


def effective(ballot: Ballot, rules: Rules, reading: Reading) -> Reading:
    """Return a ballot paper as it is counted: `UNCLEAR` on every void line, and only the valid write-ins.

    A `Reading` has no mark for a void line, so `UNCLEAR` stands in for `VOID`. In the example, "oo" is two votes for
    the one seat of chair. By default that voids only this post, and the members' marks "ox-" stay as they are.

    Examples
    --------
    >>> ballot = Ballot((Post("chair", 1, ("A", "B")), Post("member", 2, ("C", "D", "E"))))
    >>> effective(ballot, Rules(), Reading("ooox-")).marks
    '??ox-'
    >>> effective(ballot, Rules(too_many=Voids.BALLOT), Reading("ooox-")).void
    True
    """
    evaluator = _PaperEvaluator(ballot, rules, reading.written)
    evaluation = None if reading.void else evaluator.evaluate_paper(reading)
    if evaluation is None:
        return Reading(UNCLEAR * len(ballot.lines), void=True)

    counted_marks, _void_posts = evaluation
    marks = dict(zip(evaluator.lines, counted_marks.replace(VOID, UNCLEAR), strict=True))
    printed_marks = "".join(marks.pop(line) for line in ballot.lines)  # which leaves the write-ins
    valid_write_ins = sorted(line for line, mark in marks.items() if mark == FOR)
    return Reading(printed_marks, tuple(valid_write_ins))


def _build_vote_totals(
    ballot: Ballot,
    papers: int,
    wholly_void: int,
    void_papers_by_post: dict[str, int],
    mark_counts: Counter[tuple[str, str, str]],
) -> Sums:
    """Build each candidate's totals, so that every paper counts as one of for, against, void and blank.

    `mark_counts` is keyed by post, name and mark, and covers only the papers that are valid for that post. The other
    papers, in `void_papers_by_post`, are void for every candidate under the post.
    """
    post_rank = {post.key: rank for rank, post in enumerate(ballot.posts)}
    write_ins = {(post, name) for post, name, _mark in mark_counts} - set(ballot.lines)

    def get_write_in_order(line: tuple[str, str]) -> tuple[int, str]:
        post, name = line
        return post_rank[post], name

    lines = []
    for post, name in (*ballot.lines, *sorted(write_ins, key=get_write_in_order)):
        yes = mark_counts[post, name, FOR]
        no = mark_counts[post, name, AGAINST]
        has_withdrawn = name in ballot.struck
        void_votes = papers if has_withdrawn else void_papers_by_post[post] + mark_counts[post, name, VOID]
        blank = papers - yes - no - void_votes
        lines.append(Line(post, name, yes, no, blank, void_votes, written=(post, name) in write_ins))

    return Sums(papers=papers, void=wholly_void, void_posts=void_papers_by_post, lines=tuple(lines))


def _count_marks(
    evaluator: _PaperEvaluator, evaluations: Sequence[tuple[str, set[str]]]
) -> Counter[tuple[str, str, str]]:
    """Count the marks by post, name and mark, using for each post only the papers that are valid for it."""
    mark_counts: Counter[tuple[str, str, str]] = Counter()
    line_count = len(evaluator.lines)
    for post, begin, end in evaluator.spans:
        valid_papers = [marks for marks, spoiled_posts in evaluations if post.key not in spoiled_posts]
        if not valid_papers:  # so a name that was written only on void papers gets no line in the totals
            continue

        all_marks = "".join(valid_papers)
        for index in range(begin, end):
            _post_key, name = evaluator.lines[index]
            marks_on_line = all_marks[index::line_count]  # one from each paper
            for mark in (FOR, AGAINST, VOID):
                mark_counts[post.key, name, mark] = marks_on_line.count(mark)
    return mark_counts


def count(ballot: Ballot, rules: Rules, readings: Iterable[Reading]) -> Sums:
    """Sum the readings of ballot papers under the counting rules; their order does not matter.

    A candidate's `void` figure counts the papers that are void for the candidate's post, including those that are
    wholly void, and the other papers on which the candidate's own line is void.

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
    readings_by_write_ins: dict[tuple[tuple[str, str], ...], list[Reading]] = {}
    papers = wholly_void = 0
    for reading in readings:
        papers += 1
        if reading.void:
            wholly_void += 1
        else:
            # Papers with the same write-ins have the same lines, so one evaluator serves each group.
            readings_by_write_ins.setdefault(reading.written, []).append(reading)

    partly_void_by_post: Counter[str] = Counter()
    mark_counts: Counter[tuple[str, str, str]] = Counter()
    for written, group in readings_by_write_ins.items():
        evaluator = _PaperEvaluator(ballot, rules, written)
        evaluations = [evaluation for evaluation in map(evaluator.evaluate_paper, group) if evaluation]
        wholly_void += len(group) - len(evaluations)  # a wholly void paper has no evaluation
        partly_void_by_post.update(post for _marks, spoiled_posts in evaluations for post in spoiled_posts)
        mark_counts.update(_count_marks(evaluator, evaluations))

    void_papers_by_post = {post.key: wholly_void + partly_void_by_post[post.key] for post in ballot.posts}
    return _build_vote_totals(ballot, papers, wholly_void, void_papers_by_post, mark_counts)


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
    mark_counts: Counter[tuple[str, str, str]] = Counter()
    for table in tables:
        papers += table.papers
        void += table.void
        for post, times in table.void_posts.items():
            void_posts[post] += times

        for line in table.lines:
            if line.name not in ballot.struck:
                mark_counts[line.post, line.name, FOR] += line.yes
                mark_counts[line.post, line.name, AGAINST] += line.no
                # Only the void lines of papers that are valid for the post, as `_build_vote_totals` expects.
                mark_counts[line.post, line.name, VOID] += line.void - table.void_posts[line.post]

    return _build_vote_totals(ballot, papers, void, void_posts, mark_counts)
