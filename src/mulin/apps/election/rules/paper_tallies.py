"""The totals of a counting table that tallied on paper, as a typist copies them from the signed sheet.

They are stored as text in the table's only `Sheet`. Equal sums give equal texts.

A ballot's printed `lines` are (post, candidate key) pairs. `ballot.struck` holds the keys of the candidates who
withdrew after printing, whose lines count for nobody.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import asdict, dataclass

from django.utils.translation import gettext as _

from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import require
from mulin.engines import tally

TOTALS_SHEET_NUMBER = 0  # its number; single ballots count from 1


@dataclass(frozen=True)
class PaperSums:
    """The figures on a counting table's signed tally sheet.

    `yes` and `no` follow the ballot's printed lines. `spoiled` counts the ballots void for one post only.
    `written` holds the votes for write-in names, by post.
    """

    papers: int
    void: int
    spoiled: Mapping[str, int]
    yes: list[int]
    no: list[int]
    written: Mapping[str, Mapping[str, int]]

    @property
    def text(self) -> str:
        """Return the totals as the JSON text that is stored."""
        return json.dumps(asdict(self), ensure_ascii=False, sort_keys=True)


def parse_tally_sheet_totals(text: str) -> PaperSums:
    """Parse a counting table's stored paper totals."""
    return PaperSums(**json.loads(text))


def flatten_tally_sheet_totals(ballot: tally.Ballot, sums: PaperSums) -> dict[tuple[str, str, str], int]:
    """Return every non-zero figure keyed by kind, post and name, so that two typists' copies can be compared."""
    figures = {("papers", "", ""): sums.papers, ("void", "", ""): sums.void}
    figures |= {("spoiled", post, ""): spoiled_count for post, spoiled_count in sums.spoiled.items()}

    for (post, key), yes, no in zip(ballot.lines, sums.yes, sums.no, strict=True):
        figures |= {("yes", post, key): yes, ("no", post, key): no}
    for post, names in sums.written.items():
        figures |= {("written", post, build_name_key(name)): votes for name, votes in names.items()}

    # Zeros are dropped, so that a figure left out equals a figure typed as 0.
    return {key: figure for key, figure in figures.items() if figure}


def _require_votes_fit_seats(*, seats: int, valid_count: int, votes: int) -> None:
    """Refuse more votes for a post than its valid ballots can hold, at one vote a seat."""
    message = _(
        "该职务应选 %(seats)s 名，有效票 %(valid)s 张，赞成票却有 %(votes)s 票，请核对。多选的选票应计为无效票。"
    )
    require(votes <= seats * valid_count, message % {"seats": seats, "valid": valid_count, "votes": votes})


def _count_votes_for(ballot: tally.Ballot, sums: PaperSums, key_of: Callable[[str], str]) -> Counter[tuple[str, str]]:
    """Count the votes in favour by (post, candidate key), those on printed lines together with those written in."""
    votes_for = Counter(dict(zip(ballot.lines, sums.yes, strict=True)))
    for post, names in sums.written.items():
        for name, votes in names.items():
            votes_for[post, key_of(name)] += votes
    return votes_for


def _build_checked_lines(
    ballot: tally.Ballot,
    paper: PaperSums,
    *,
    votes_for: Counter[tuple[str, str]],
    votes_against: Counter[tuple[str, str]],
    void_by_post: dict[str, int],
    name_of: Callable[[str], str],
) -> list[tally.Line]:
    """Return each candidate's figures for each post, refusing more votes than there are valid ballots."""
    lines = []
    votes_by_candidate = Counter[str]()
    for (post, key), votes in votes_for.items():
        has_withdrawn = key in ballot.struck
        if has_withdrawn:
            continue

        valid_count = paper.papers - void_by_post[post]
        against = votes_against[post, key]
        fits_post = votes + against <= valid_count

        # A ballot counts at most once for a person, even one who stands for several posts. So their votes under all
        # the posts seen so far cannot exceed the number of ballots that are not void as a whole.
        votes_by_candidate[key] += votes
        fits_all_posts = votes_by_candidate[key] <= paper.papers - paper.void

        message = _("%(name)s的票数多于有效票 %(valid)s 张，请核对。") % {"name": name_of(key), "valid": valid_count}
        require(fits_post and fits_all_posts, message)

        blank_count = valid_count - votes - against
        lines.append(tally.Line(post, key, yes=votes, no=against, blank=blank_count, void=void_by_post[post]))
    return lines


def convert_tally_sheet_to_sums(
    ballot: tally.Ballot, sums: PaperSums, key_of: Callable[[str], str], name_of: Callable[[str], str]
) -> tally.Sums:
    """Convert the typed figures in `sums` to the counting engine's totals, refusing those that no ballots could give.

    `key_of` turns a name written in into a candidate key, and `name_of` turns a key into the name to show.
    """
    votes_for = _count_votes_for(ballot, sums, key_of)
    votes_against = Counter(dict(zip(ballot.lines, sums.no, strict=True)))

    void_by_post = {post.key: sums.void + sums.spoiled.get(post.key, 0) for post in ballot.posts}
    require(max(void_by_post.values()) <= sums.papers, _("无效票多于本桌选票总数，请核对。"))

    lines = _build_checked_lines(
        ballot, sums, votes_for=votes_for, votes_against=votes_against, void_by_post=void_by_post, name_of=name_of
    )
    for post in ballot.posts:
        post_votes = sum(line.yes for line in lines if line.post == post.key)
        _require_votes_fit_seats(seats=post.seats, valid_count=sums.papers - void_by_post[post.key], votes=post_votes)

    # Totalling this one table puts its lines in the engine's order, marks the write-ins and restores the struck lines.
    table_sums = tally.Sums(sums.papers, sums.void, void_by_post, tuple(lines))
    return tally.total(ballot, [table_sums])
