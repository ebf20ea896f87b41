"""Queries for the progress of a ballot count and for its published result.

`vote.tables` maps the number (`order`) of each counting table to None while the table is open, and to its closing
figures once it is closed.

A `Sheet` is one paper ballot. Two typists enter its marks independently, as the texts `first` and `second`. `agreed` is
the reading that counts, and is empty until the two agree or the scrutineer has ruled. The tables whose numbers are
in `vote.on_paper` tally by hand instead. Each of them has a single `Sheet`, whose texts hold the table's totals.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from itertools import chain

from django.db.models import Count, Max, Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.election.models import Objection, Sheet, Table
from mulin.apps.election.queries.election_file import ElectionFile, compute_write_in_spelling_digest
from mulin.apps.election.rules import ballot_marks, paper_tallies, result_text, rules_text
from mulin.apps.election.rules.state import BallotFigures, TableGroupTotals, Vote
from mulin.core.places.normalization import build_name_key
from mulin.core.records.models import Attachment
from mulin.engines import tally

BOTH_TYPED = ~Q(first="") & ~Q(second="")

# Votes are drawn as they are tallied by hand in China: the character 正 has five strokes, and each stroke is one vote.
STROKES = ((3, 3, "h14"), (10, 3, "v14"), (10, 10, "h6"), (5, 8, "v9"), (2, 17, "h16"))  # (x, y, SVG line command)
GLYPH = 20  # the width and height of one 正, in SVG units
ACROSS = 20  # how many 正 fit side by side in a candidate's row at full size


def compute_vote_totals(file: ElectionFile, vote: Vote, tables: Iterable[int] | None = None) -> tally.Sums:
    """Add up the settled ballots and paper totals of the given counting tables, or of all."""
    sheets = Sheet.objects.filter(table__election=file.row, table__vote=vote.number).exclude(agreed="")
    if tables is not None:
        sheets = sheets.filter(table__order__in=tables)

    resolve_write_in = file.build_write_in_resolver(vote)
    # Equal readings have equal texts, so the database groups them and each is parsed only once.
    reading_counts = list(sheets.values_list("agreed", "table__order").annotate(times=Count("pk")).order_by())
    typed_readings = []
    for text, table, times in reading_counts:
        if table not in vote.on_paper:
            reading = ballot_marks.parse_ballot_reading(text, resolve_write_in)
            typed_readings += [reading] * times
    typed_sums = tally.count(vote.ballot, file.state.rules.counting, typed_readings)

    paper_sums = [
        paper_tallies.convert_tally_sheet_to_sums(
            vote.ballot, paper_tallies.parse_tally_sheet_totals(text), resolve_write_in, file.get_candidate_name
        )
        for text, table, _times in reading_counts
        if table in vote.on_paper
    ]

    return tally.total(vote.ballot, [typed_sums, *paper_sums]) if paper_sums else typed_sums


def list_write_in_spellings(file: ElectionFile, vote: Vote) -> dict[str, str]:
    """Return the write-in names as typed, keyed by their normalised form without dots or spaces."""
    sheets = Sheet.objects.filter(table__election=file.row, table__vote=vote.number)
    # In a ballot's stored text, each write-in is on a line of its own.
    sheets_with_write_ins = sheets.filter(
        Q(agreed__contains="\n") | Q(number=paper_tallies.TOTALS_SHEET_NUMBER)
    ).exclude(agreed="")
    names: list[str] = []
    for number, text in sheets_with_write_ins.order_by("pk").values_list("number", "agreed"):
        if number == paper_tallies.TOTALS_SHEET_NUMBER:
            names += chain.from_iterable(paper_tallies.parse_tally_sheet_totals(text).written.values())
        else:
            names += [name for _post, name in ballot_marks.parse_ballot_reading(text).written]

    return {build_name_key(name): name for name in names}


def _describe_write_in_spelling_merges(file: ElectionFile, vote: Vote) -> list[str]:
    template = _("另选的“%(written)s”计给%(name)s。")
    if not vote.write_in_merges:
        return []

    sentences = []
    for name in sorted(list_write_in_spellings(file, vote).values()):
        digest = compute_write_in_spelling_digest(name)
        if digest in vote.write_in_merges:
            sentences.append(
                template % {"written": name, "name": file.get_candidate_name(vote.write_in_merges[digest])}
            )

    return sentences


def list_disputed_ballots(**where: object) -> QuerySet[Sheet]:
    """Return the ballots that the two typists entered differently and the scrutineer has not ruled on."""
    sheets = Sheet.objects.filter(BOTH_TYPED, agreed="", **where).exclude(number=paper_tallies.TOTALS_SHEET_NUMBER)
    return sheets.order_by("table__order", "number")


@dataclass(frozen=True)
class TableProgress:
    """A counting table's progress: each typist's last ballot, and the numbers settled and disputed."""

    order: int
    first: int
    second: int
    settled: int
    disputed: int
    closed: bool
    on_paper: bool = False


def list_counting_table_progress(file: ElectionFile, vote: Vote, order: int | None = None) -> list[TableProgress]:
    """Return the progress of every counting table of a vote, or of one."""
    tables = Table.objects.filter(election=file.row, vote=vote.number)
    if order:
        tables = tables.filter(order=order)

    first_typed = Q(sheets__first__gt="")
    second_typed = Q(sheets__second__gt="")
    figures = tables.annotate(
        last_of_first=Max("sheets__number", filter=first_typed, default=0),
        last_of_second=Max("sheets__number", filter=second_typed, default=0),
        settled=Count("sheets", filter=Q(sheets__agreed__gt="")),
        disputed=Count("sheets", filter=first_typed & second_typed & Q(sheets__agreed="")),
    ).values_list("order", "last_of_first", "last_of_second", "settled", "disputed")

    progress_rows = []
    for table_order, last_of_first, last_of_second, settled, disputed in figures.order_by("order"):
        closing_figures = vote.tables.get(table_order)
        is_closed = closing_figures is not None
        progress = TableProgress(table_order, last_of_first, last_of_second, settled, disputed, closed=is_closed)
        if table_order in vote.on_paper:
            progress = _adjust_progress_for_paper_tally(vote, progress)
        progress_rows.append(progress)

    return progress_rows


def _adjust_progress_for_paper_tally(vote: Vote, progress: TableProgress) -> TableProgress:
    closed_table = vote.tables[progress.order]
    settled = closed_table.papers if closed_table else 0
    return replace(progress, settled=settled, on_paper=True)


def _format_whole_ballot_mark(mark: str) -> str:
    """Return the label that says whether a typist took a whole ballot for void or for valid.

    If only one of two typists voided a ballot, `tally.differences` returns a single difference without a post. It has
    the mark `FOR` for the typist who voided the ballot, and `BLANK` for the other.
    """
    void_label = ballot_marks.WHOLE[ballot_marks.VOID]
    valid_label = ballot_marks.WHOLE[""]
    return str(void_label if mark == tally.FOR else valid_label)


def list_typist_differences_on_ballot(file: ElectionFile, vote: Vote, sheet: Sheet) -> list[tuple[str, str, str]]:
    """Return the lines on which a ballot's two readings differ, each with what both typists entered."""
    differences = tally.differences(
        vote.ballot, ballot_marks.parse_ballot_reading(sheet.first), ballot_marks.parse_ballot_reading(sheet.second)
    )
    rules = file.state.rules
    printed_lines = set(vote.ballot.lines)

    rows = []
    for difference in differences:
        if difference.post:
            is_printed = (difference.post, difference.name) in printed_lines
            name = file.get_candidate_name(difference.name) if is_printed else difference.name
            mark_labels = (str(ballot_marks.MARKS[difference.first]), str(ballot_marks.MARKS[difference.second]))
            rows.append((f"{rules_text.get_elected_office_title(rules, difference.post)} {name}", *mark_labels))
        else:
            first_label = _format_whole_ballot_mark(difference.first)
            second_label = _format_whole_ballot_mark(difference.second)
            rows.append((str(ballot_marks.PAPER), first_label, second_label))

    return rows


@dataclass(frozen=True)
class CandidateResultRow:
    """One candidate's row in a vote's result; `piles` holds the totals per published group of counting tables."""

    name: str
    line: tally.Line
    struck: bool
    piles: list[tally.Line]
    elected: bool = False
    outcome_text: str = ""  # the outcome in words
    stack_height: int = 1  # how many tally marks stand above each other

    @property
    def view_box(self) -> str:
        """Return the SVG viewBox of a candidate's tally marks, the same for every name in a vote."""
        return f"0 0 {GLYPH * ACROSS * self.stack_height} {GLYPH * self.stack_height}"

    @property
    def strokes(self) -> str:
        """Return an SVG path that draws the candidate's votes as tally marks.

        Each vote is one of the five `STROKES` of a 正, which fills a square of side `GLYPH`. The squares fill a column
        of `stack_height` from the top, and then the next column. For example, 12 votes are two whole 正 and two
        strokes of a third, which with a `stack_height` of 2 stands at the top of the second column.
        """
        path = ""
        for vote_index in range(self.line.yes):
            glyph_index, stroke_index = divmod(vote_index, len(STROKES))
            column, row = divmod(glyph_index, self.stack_height)
            x, y, stroke = STROKES[stroke_index]
            path += f"M{column * GLYPH + x} {row * GLYPH + y}{stroke}"
        return path


@dataclass(frozen=True)
class PostResult:
    """The result of a vote for one post."""

    title: str
    seats: int
    void: int
    rows: list[CandidateResultRow]


@dataclass(frozen=True)
class VoteReport:
    """A vote as published; `notes` explain why it is valid or void."""

    vote: Vote
    title: str
    sums: tally.Sums | None
    notes: list[str]
    posts: list[PostResult]
    boxes: list[tuple[str, BallotFigures]]
    set_aside: str = ""
    photos: Sequence[tuple[int, Attachment]] = ()

    @property
    def papers(self) -> str:
        """Describe the ballots printed, issued and returned; an open recommendation round omits the voter total."""
        vote = self.vote
        template = _(
            "印制 %(printed)s 张，发出 %(issued)s 张，写错换回 %(spoiled)s 张，剩余 %(left)s 张；收回 %(returned)s 张。"
        )
        entitled_text = "" if vote.recommending else _("有选举权的 %(due)s 人；") % {"due": vote.entitled}
        return entitled_text + template % {**vars(vote.papers), "printed": vote.printed}

    @property
    def method(self) -> str:
        """Describe the counting method."""
        return result_text.describe_counting_method(self.vote) if self.sums else ""

    @property
    def piles(self) -> list[tuple[TableGroupTotals, list[tuple[str, tally.Line]]]]:
        """Return each published group of counting tables with its vote totals per candidate."""
        labelled_rows = [(f"{post.title} {row.name}", row) for post in self.posts for row in post.rows]
        piles = []
        for index, pile in enumerate(self.vote.piles):
            lines = [(label, row.piles[index]) for label, row in labelled_rows]
            piles.append((pile, lines))
        return piles


def _get_candidate_table_group_totals(sums: tally.Sums, line: tally.Line) -> tally.Line:
    """Return a name's totals in one group of counting tables, with no votes if it was written in only elsewhere."""
    for pile_line in sums.lines:
        if (pile_line.post, pile_line.name) == (line.post, line.name):
            return pile_line

    void = sums.void_posts[line.post]
    return tally.Line(line.post, line.name, yes=0, no=0, blank=sums.papers - void, void=void, written=True)


def _compute_tally_mark_stack_height(total: tally.Sums) -> int:
    """Return how many tally marks must stand above each other for the most votes to fit in a candidate's row.

    The drawing keeps its size on the page. Stacking n marks therefore shrinks each to 1/n, and n times as many also
    fit side by side. A height of 1 holds 100 votes, a height of 2 holds 400, and a height of 3 holds 900.
    """
    most_votes = max((line.yes for line in total.lines), default=0)
    votes_at_full_size = len(STROKES) * ACROSS
    height = 1
    while height * height * votes_at_full_size < most_votes:
        height += 1
    return height


def _has_withdrawn_after_winning(file: ElectionFile, outcome: tally.Outcome) -> bool:
    """Return whether a candidate who won this post, or another one, has withdrawn since."""
    has_won = outcome.elected or outcome.reason == tally.Reason.HOLDS_POST
    return has_won and bool(file.state.candidates[outcome.name].withdrawn)


def build_vote_results_per_office(file: ElectionFile, vote: Vote, total: tally.Sums) -> list[PostResult]:
    """Group a vote's totals by post, in ballot order or, once there is a result, by votes."""
    outcomes = {(outcome.post, outcome.name): outcome for outcome in vote.result.outcomes} if vote.result else {}
    stack_height = _compute_tally_mark_stack_height(total)

    def describe_outcome(outcome: tally.Outcome) -> str:
        return result_text.describe_candidate_outcome(file.state, outcome, file.get_candidate_name)

    def build_row(line: tally.Line) -> CandidateResultRow:
        outcome = outcomes.get((line.post, line.name))
        is_elected = False
        if outcome is None:
            outcome_text = ""
        elif vote.set_aside:
            outcome_text = _("原结果：%(outcome)s") % {"outcome": describe_outcome(outcome)}
        elif _has_withdrawn_after_winning(file, outcome):
            outcome_text = _("当选后退出")
        else:
            outcome_text = describe_outcome(outcome)
            is_elected = outcome.elected

        return CandidateResultRow(
            name=file.get_candidate_name(line.name),
            line=line,
            struck=line.name in vote.ballot.struck,
            piles=[_get_candidate_table_group_totals(pile.sums, line) for pile in vote.piles],
            elected=is_elected,
            outcome_text=outcome_text,
            stack_height=stack_height,
        )

    post_results = []
    for post in vote.posts:
        rows = [build_row(line) for line in total.lines if line.post == post.key]
        if vote.piles:  # the result is announced: the elected first, then by votes
            rows.sort(key=lambda row: (not row.elected, -row.line.yes))

        title = rules_text.get_elected_office_title(file.state.rules, post.key)
        post_results.append(PostResult(title, post.seats, total.void_posts[post.key], rows))

    return post_results


def list_vote_reports(file: ElectionFile) -> list[VoteReport]:
    """Return a report on each of an election's finished votes, in order."""
    reports = []
    state = file.state
    photos = list_tally_sheet_photos(file)
    for vote in state.votes:
        boxes: list[tuple[str, BallotFigures]] = []
        if len(vote.boxes) > 1:
            boxes = [(file.boxes[order].name, figures) for order, figures in sorted(vote.boxes.items())]

        if vote.phase == "void":
            reports.append(
                VoteReport(
                    vote=vote,
                    title=result_text.format_vote_title(state, vote),
                    sums=None,
                    notes=[result_text.describe_void_vote(state, vote)],
                    posts=[],
                    boxes=boxes,
                )
            )
        elif vote.ended_at:
            validity_notes = [] if vote.set_aside else result_text.describe_valid_vote(state, vote)
            notes = [*validity_notes, *_describe_write_in_spelling_merges(file, vote)]
            invalidation = result_text.describe_result_invalidation(state, vote.set_aside) if vote.set_aside else ""
            reports.append(
                VoteReport(
                    vote=vote,
                    title=result_text.format_vote_title(state, vote),
                    sums=vote.sums,
                    notes=notes,
                    posts=build_vote_results_per_office(file, vote, vote.sums),
                    boxes=boxes,
                    set_aside=invalidation,
                    photos=photos.get(vote.number, ()),
                )
            )

    return reports


def list_vote_reports_valid_first(file: ElectionFile) -> list[VoteReport]:
    """Return an election's vote reports with the results that were set aside last, so nobody reads them first."""
    return sorted(list_vote_reports(file), key=lambda report: bool(report.set_aside))


def list_result_objections(file: ElectionFile) -> QuerySet[Objection]:
    """Return the rows of the objections to an election's result, with their private texts."""
    return file.row.objections.filter(order__in=list(file.state.result_objections)).select_related("text", "person")


def describe_result_objection_rulings(file: ElectionFile) -> list[str]:
    """Return the public sentence on each objection to an election's result."""
    return [
        result_text.describe_objection_ruling(file.state, objection)
        for objection in file.state.result_objections.values()
    ]


def list_tally_sheet_photos(file: ElectionFile) -> dict[int, list[tuple[int, Attachment]]]:
    """Return the public photos of the signed counting sheets with their tables, by vote."""
    votes = [vote for vote in file.state.votes if vote.photos]
    attachments = file.row.thread.attachments.filter(role="sheet", audience=Attachment.PUBLIC) if votes else ()
    attachments_by_digest = {attachment.sha256: attachment for attachment in attachments}

    photos_by_vote = {}
    for vote in votes:
        photos_by_vote[vote.number] = [
            (table, attachments_by_digest[sha256])
            for table, sha256 in sorted(vote.photos.items())
            if sha256 in attachments_by_digest
        ]
    return photos_by_vote
