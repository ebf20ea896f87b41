"""The totals of a counting table that tallied on paper, as a typist copies them from the signed sheet.

They are stored as text in the table's only `Sheet`. Equal sums give equal texts.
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
    found = {("papers", "", ""): sums.papers, ("void", "", ""): sums.void}
    found |= {("spoiled", post, ""): n for post, n in sums.spoiled.items()}
    for (post, key), yes, no in zip(ballot.lines, sums.yes, sums.no, strict=True):
        found |= {("yes", post, key): yes, ("no", post, key): no}
    for post, names in sums.written.items():
        found |= {("written", post, build_name_key(name)): n for name, n in names.items()}
    # Zeros are dropped, so that a figure left out equals a figure typed as 0.
    return {what: n for what, n in found.items() if n}


def convert_tally_sheet_to_sums(
    ballot: tally.Ballot, sums: PaperSums, key_of: Callable[[str], str], name_of: Callable[[str], str]
) -> tally.Sums:
    """Convert paper totals to `tally.Sums`, refusing figures that no set of ballots could produce."""
    yes, no = (Counter(dict(zip(ballot.lines, marks, strict=True))) for marks in (sums.yes, sums.no))
    for post, names in sums.written.items():
        for name, votes in names.items():
            yes[post, key_of(name)] += votes
    void = {post.key: sums.void + sums.spoiled.get(post.key, 0) for post in ballot.posts}
    require(max(void.values()) <= sums.papers, _("无效票多于本桌选票总数，请核对。"))
    lines = []
    by_post = Counter[str]()
    by_name = Counter[str]()
    for (post, key), votes in yes.items():
        if key in ballot.struck:
            continue
        valid = sums.papers - void[post]
        against = no[post, key]
        by_post[post] += votes
        by_name[key] += votes
        said = _("%(name)s的票数多于有效票 %(valid)s 张，请核对。") % {"name": name_of(key), "valid": valid}
        require(votes + against <= valid and by_name[key] <= sums.papers - sums.void, said)
        lines.append(tally.Line(post, key, votes, against, valid - votes - against, void[post]))
    for one in ballot.posts:
        facts = {"seats": one.seats, "valid": sums.papers - void[one.key], "votes": by_post[one.key]}
        said = _("该职务应选 %(seats)s 名，%(valid)s 张有效票不可能有 %(votes)s 票赞成。多选的票应计为无效，请核对。")
        require(facts["votes"] <= one.seats * facts["valid"], said % facts)
    return tally.total(ballot, [tally.Sums(sums.papers, sums.void, void, tuple(lines))])
