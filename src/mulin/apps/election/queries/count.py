"""The count as it goes on, and its result."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from itertools import chain, repeat

from django.db.models import Count, Max, Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.election.models import Sheet, Table
from mulin.apps.election.queries.file import File
from mulin.apps.election.rules import marks, reasons, wording
from mulin.apps.election.rules.state import Papers, Pile, Vote
from mulin.engines import tally

BOTH_TYPED = ~Q(first="") & ~Q(second="")
STROKES = ("M3 3h14", "M10 3v14", "M10 10h6", "M5 8v9", "M2 17h16")  # of 正, in the order of writing


def sums(file: File, vote: Vote, tables: Iterable[int] | None = None) -> tally.Sums:
    """The sums of what is settled at these tables, or at all."""
    rows = Sheet.objects.filter(table__election=file.row, table__vote=vote.number).exclude(agreed="")
    if tables is not None:
        rows = rows.filter(table__order__in=tables)
    key_of = file.key_of(vote)
    alike = rows.values_list("agreed").annotate(times=Count("pk")).order_by()
    readings = chain.from_iterable(repeat(marks.read(text, key_of), times) for text, times in alike)
    return tally.count(vote.ballot, file.state.rules.counting, readings)


def disputed(**where: object) -> QuerySet[Sheet]:
    """The sheets that two typists read differently and the scrutineer has not decided."""
    return Sheet.objects.filter(BOTH_TYPED, agreed="", **where).order_by("table__order", "number")


@dataclass(frozen=True)
class Progress:
    """How far a table is: the last ballot of each typist, how many are settled, and how many wait for a decision."""

    order: int
    first: int
    second: int
    settled: int
    disputed: int
    closed: bool


def progress(file: File, vote: Vote, order: int | None = None) -> list[Progress]:
    """Of every table of a vote, or of one."""
    rows = Table.objects.filter(election=file.row, vote=vote.number, **({"order": order} if order else {}))
    first, second = Q(sheets__first__gt=""), Q(sheets__second__gt="")
    figures = rows.annotate(
        one=Max("sheets__number", filter=first, default=0),
        other=Max("sheets__number", filter=second, default=0),
        settled=Count("sheets", filter=Q(sheets__agreed__gt="")),
        disputed=Count("sheets", filter=first & second & Q(sheets__agreed="")),
    ).values_list("order", "one", "other", "settled", "disputed")
    return [Progress(*row, closed=vote.tables.get(row[0]) is not None) for row in figures.order_by("order")]


def differences(file: File, vote: Vote, sheet: Sheet) -> list[tuple[str, str, str]]:
    """Where the two readings of a sheet differ: which line, and what each typed."""
    found = tally.differences(vote.ballot, marks.read(sheet.first), marks.read(sheet.second))
    rules, printed, rows = file.state.rules, set(vote.ballot.lines), []
    for one in found:
        if one.post:
            name = file.name(one.name) if (one.post, one.name) in printed else one.name
            words = (str(marks.MARKS[one.first]), str(marks.MARKS[one.second]))
            rows.append((f"{wording.office(rules, one.post)} {name}", *words))
        else:
            said = [str(marks.WHOLE[marks.VOID if mark == tally.FOR else ""]) for mark in (one.first, one.second)]
            rows.append((str(marks.PAPER), said[0], said[1]))
    return rows


@dataclass(frozen=True)
class Row:
    """One name of a result; `piles` are its sums in each published pile."""

    name: str
    line: tally.Line
    struck: bool
    piles: list[tally.Line]
    elected: bool = False
    said: str = ""

    @property
    def undrawn(self) -> int:
        """The wall has room for fifty strokes a name; full rows before them stand as a number."""
        return max(0, self.line.yes - 1) // 50 * 50

    @property
    def strokes(self) -> list[str]:
        """The other votes as 正, one SVG path each."""
        fives, rest = divmod(self.line.yes - self.undrawn, 5)
        return ["".join(STROKES[:n]) for n in [5] * fives + [rest] if n]


@dataclass(frozen=True)
class Post:
    """One post of a result."""

    title: str
    seats: int
    void: int
    rows: list[Row]


@dataclass(frozen=True)
class Report:
    """A vote as it is published; `notes` say why it is valid or void."""

    vote: Vote
    title: str
    sums: tally.Sums | None
    notes: list[str]
    posts: list[Post]
    boxes: list[tuple[str, Papers]]

    @property
    def papers(self) -> str:
        """What became of the ballots. A recommendation is open to all, so it names no number of voters."""
        vote = self.vote
        said = _("印 %(printed)s 张，发出 %(issued)s 张，写坏 %(spoiled)s 张，剩下 %(left)s 张；收回 %(returned)s 张。")
        due = "" if vote.recommending else _("有选举权的 %(due)s 位；") % {"due": vote.due}
        return due + said % {**vars(vote.papers), "printed": vote.printed}

    @property
    def piles(self) -> list[tuple[Pile, list[tuple[str, tally.Line]]]]:
        """The sums of each table, name by name."""
        rows = [(f"{post.title} {row.name}", row) for post in self.posts for row in post.rows]
        return [(pile, [(name, row.piles[at]) for name, row in rows]) for at, pile in enumerate(self.vote.piles)]


def _in_pile(sums: tally.Sums, line: tally.Line) -> tally.Line:
    """A name written in at another table has no line here."""
    void = sums.void_posts[line.post]
    absent = tally.Line(line.post, line.name, 0, 0, sums.papers - void, void, written=True)
    return next((one for one in sums.lines if (one.post, one.name) == (line.post, line.name)), absent)


def posts(file: File, vote: Vote, total: tally.Sums) -> list[Post]:
    """The sums by post: in the order of the ballot, and by votes once there is a result."""
    outcomes = {(one.post, one.name): one for one in vote.result.outcomes} if vote.result else {}
    found = []
    for post in vote.posts:
        rows = []
        for line in (one for one in total.lines if one.post == post.key):
            one = outcomes.get((line.post, line.name))
            piles = [_in_pile(pile.sums, line) for pile in vote.piles]
            said = reasons.outcome(file.state, one, file.name) if one else ""
            rows.append(
                Row(file.name(line.name), line, line.name in vote.ballot.struck, piles, bool(one and one.elected), said)
            )
        if vote.piles:
            rows.sort(key=lambda row: (not row.elected, -row.line.yes))
        found.append(Post(wording.office(file.state.rules, post.key), post.seats, total.void_posts[post.key], rows))
    return found


def reports(file: File) -> list[Report]:
    """Every vote that has ended, in order."""
    found, state = [], file.state
    for vote in state.votes:
        boxes = (
            [(file.boxes[order].name, one) for order, one in sorted(vote.boxes.items())] if len(vote.boxes) > 1 else []
        )
        if vote.phase == "void":
            found.append(Report(vote, reasons.title(state, vote), None, [reasons.void(state, vote)], [], boxes))
        elif vote.phase == "counted":
            notes = reasons.valid(state, vote)
            found.append(
                Report(vote, reasons.title(state, vote), vote.sums, notes, posts(file, vote, vote.sums), boxes)
            )
    return found
