"""Summing ballot readings: each candidate's for, against, blank and void, which add up to the papers counted."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from mulin.engines.tally.ballot import AGAINST, FOR, UNCLEAR, Ballot, Reading
from mulin.engines.tally.paper_evaluation import DISCARDED, AcceptedPaper, PaperEvaluator
from mulin.engines.tally.rules import Rules

_MarkCounts = Counter[tuple[str, str, str]]  # by post, name and mark


@dataclass(frozen=True)
class Line:
    """One candidate's vote totals under one post.

    Attributes
    ----------
    void
        Papers that were rejected, on which this post was spoiled, or on which this candidate's mark was discarded.
    written
        The name was written in.
    """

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
    papers
        Papers counted, the rejected ones included.
    void
        Papers that were rejected as a whole.
    void_posts
        For each post, the papers excluded from its count: those rejected, and those on which the post was spoiled.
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


def count(ballot: Ballot, rules: Rules, readings: Iterable[Reading]) -> Sums:
    """Sum the readings of ballot papers under the counting rules; their order does not matter.

    Raises
    ------
    ValueError
        A reading does not fit the ballot.

    Examples
    --------
    >>> from mulin.engines.tally import Post
    >>> ballot = Ballot((Post("member", 1, ("A", "B")),))
    >>> sums = count(ballot, Rules(), [Reading("ox"), Reading("oo"), Reading("--", (("member", "Z"),))])
    >>> [(line.name, line.yes, line.no, line.blank, line.void) for line in sums.lines]
    [('A', 1, 0, 1, 1), ('B', 0, 1, 1, 1), ('Z', 1, 0, 1, 1)]
    """
    all_readings = list(readings)

    accepted_count = 0
    spoiled_count_by_post: Counter[str] = Counter()
    mark_counts: _MarkCounts = Counter()
    for write_ins, group in _group_papers_by_write_ins(all_readings).items():
        evaluator = PaperEvaluator(ballot, rules, write_ins)
        accepted_papers = [paper for paper in map(evaluator.evaluate_paper, group) if paper is not None]
        accepted_count += len(accepted_papers)
        spoiled_count_by_post.update(post for paper in accepted_papers for post in paper.spoiled_posts)
        mark_counts.update(_count_marks(evaluator, accepted_papers))

    rejected_count = len(all_readings) - accepted_count
    excluded_count_by_post = {post.key: rejected_count + spoiled_count_by_post[post.key] for post in ballot.posts}
    lines = _build_lines(ballot, len(all_readings), excluded_count_by_post, mark_counts)
    return Sums(papers=len(all_readings), void=rejected_count, void_posts=excluded_count_by_post, lines=lines)


def _group_papers_by_write_ins(
    readings: Iterable[Reading],
) -> dict[tuple[tuple[str, str], ...], list[Reading]]:
    """Group the papers left to evaluate. Those with the same write-ins have the same lines, and share an evaluator."""
    groups: dict[tuple[tuple[str, str], ...], list[Reading]] = {}
    for reading in readings:
        is_rejected_on_sight = reading.void  # such as a signed or torn paper
        if not is_rejected_on_sight:
            groups.setdefault(reading.written, []).append(reading)
    return groups


def _count_marks(evaluator: PaperEvaluator, papers: Sequence[AcceptedPaper]) -> _MarkCounts:
    """Count the marks under each post, leaving out the papers on which that post is spoiled."""
    mark_counts: _MarkCounts = Counter()
    line_count = len(evaluator.lines)
    for post, begin, end in evaluator.post_lines:
        marks_of_papers = [paper.marks for paper in papers if post.key not in paper.spoiled_posts]
        if not marks_of_papers:  # so a name that was written only under spoiled posts gets no line in the totals
            continue

        all_marks = "".join(marks_of_papers)
        for index in range(begin, end):
            _post_key, name = evaluator.lines[index]
            marks_on_line = all_marks[index::line_count]  # one from each paper
            for mark in (FOR, AGAINST, DISCARDED):
                mark_counts[post.key, name, mark] = marks_on_line.count(mark)
    return mark_counts


def _build_lines(
    ballot: Ballot, paper_count: int, excluded_count_by_post: dict[str, int], mark_counts: _MarkCounts
) -> tuple[Line, ...]:
    """Build each candidate's totals. `mark_counts` covers only the papers that are not excluded from the post."""
    post_rank = {post.key: rank for rank, post in enumerate(ballot.posts)}
    write_ins = {(post, name) for post, name, _mark in mark_counts} - set(ballot.lines)

    def get_write_in_order(line: tuple[str, str]) -> tuple[int, str]:
        post, name = line
        return post_rank[post], name

    lines = []
    for post, name in (*ballot.lines, *sorted(write_ins, key=get_write_in_order)):
        yes = mark_counts[post, name, FOR]
        no = mark_counts[post, name, AGAINST]
        discarded = mark_counts[post, name, DISCARDED]

        has_withdrawn = name in ballot.struck
        uncounted = paper_count if has_withdrawn else excluded_count_by_post[post] + discarded
        blank = paper_count - yes - no - uncounted
        lines.append(Line(post, name, yes, no, blank, void=uncounted, written=(post, name) in write_ins))

    return tuple(lines)


def total(ballot: Ballot, tables: Iterable[Sums]) -> Sums:
    """Add up the totals of several counting tables, as if all their papers were counted at one.

    Examples
    --------
    >>> from mulin.engines.tally import Post
    >>> ballot = Ballot((Post("member", 1, ("A", "B")),))
    >>> table = count(ballot, Rules(), [Reading("ox")])
    >>> total(ballot, [table, table]).lines[0].yes
    2
    """
    paper_count = 0
    rejected_count = 0
    excluded_count_by_post = {post.key: 0 for post in ballot.posts}
    mark_counts: _MarkCounts = Counter()
    for table in tables:
        paper_count += table.papers
        rejected_count += table.void
        for post, excluded_count in table.void_posts.items():
            excluded_count_by_post[post] += excluded_count
        mark_counts.update(_recover_mark_counts(ballot, table))

    lines = _build_lines(ballot, paper_count, excluded_count_by_post, mark_counts)
    return Sums(papers=paper_count, void=rejected_count, void_posts=excluded_count_by_post, lines=lines)


def _recover_mark_counts(ballot: Ballot, table: Sums) -> _MarkCounts:
    """Undo `_build_lines`: return the mark counts from which a counting table's lines were built."""
    mark_counts: _MarkCounts = Counter()
    for line in table.lines:
        has_withdrawn = line.name in ballot.struck
        if has_withdrawn:
            continue

        uncounted = line.void
        excluded = table.void_posts[line.post]
        mark_counts[line.post, line.name, FOR] += line.yes
        mark_counts[line.post, line.name, AGAINST] += line.no
        mark_counts[line.post, line.name, DISCARDED] += uncounted - excluded
    return mark_counts


def effective(ballot: Ballot, rules: Rules, reading: Reading) -> Reading:
    """Return a ballot paper as it is counted: `UNCLEAR` on every discarded line, and only the valid write-ins.

    A rejected paper has `void` set. In the example, "oo" is two votes for the one seat of chair. By default that
    spoils only this post, and the members' marks "ox-" stay as they are.

    Examples
    --------
    >>> from mulin.engines.tally import Post, Voids
    >>> ballot = Ballot((Post("chair", 1, ("A", "B")), Post("member", 2, ("C", "D", "E"))))
    >>> effective(ballot, Rules(), Reading("ooox-")).marks
    '??ox-'
    >>> effective(ballot, Rules(too_many=Voids.BALLOT), Reading("ooox-")).void
    True
    """
    evaluator = PaperEvaluator(ballot, rules, reading.written)
    is_rejected_on_sight = reading.void
    paper = None if is_rejected_on_sight else evaluator.evaluate_paper(reading)
    if paper is None:
        return Reading(UNCLEAR * len(ballot.lines), void=True)

    marks = paper.marks.replace(DISCARDED, UNCLEAR)  # a `Reading` has no mark for a discarded line
    mark_by_line = dict(zip(evaluator.lines, marks, strict=True))
    printed_marks = "".join(mark_by_line[line] for line in ballot.lines)
    valid_write_ins = [line for line, mark in mark_by_line.items() if mark == FOR and line not in ballot.lines]
    return Reading(printed_marks, tuple(sorted(valid_write_ins)))
