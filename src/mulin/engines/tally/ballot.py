"""The printed ballot, and a typist's reading of one ballot paper."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

FOR = "o"
AGAINST = "x"
BLANK = "-"
UNCLEAR = "?"
MARKS = FOR + AGAINST + BLANK + UNCLEAR


@dataclass(frozen=True)
class Post:
    """One office on the ballot, with its seats and candidates.

    Attributes
    ----------
    key
        Names the post.
    seats
        To be filled by this vote; 0 for a post that an earlier vote filled.
    names
        One key for each printed person, in printed order. A person has the same key under every post.
    held
        Who won a seat of this post in an earlier vote.
    """

    key: str
    seats: int
    names: tuple[str, ...]
    held: tuple[str, ...] = ()

    def __post_init__(self) -> None:
        everybody = (*self.names, *self.held)
        has_names_without_seats = bool(self.names) and not self.seats
        has_repeated_name = len(set(everybody)) != len(everybody)
        if self.seats < 0 or has_names_without_seats or has_repeated_name:
            message = f"post {self.key!r} needs seats for its names, and each name once"
            raise ValueError(message)


@dataclass(frozen=True)
class Ballot:
    """The ballot form that every voter receives.

    Attributes
    ----------
    posts
        The highest first.
    struck
        Who withdrew after printing. Marks on these lines count for nobody and spoil nothing.
    vote
        1 for the first vote, 2 for the second, and so on.

    Examples
    --------
    >>> Ballot((Post("chair", 1, ("A", "B")), Post("member", 1, ("B", "C")))).lines
    (('chair', 'A'), ('chair', 'B'), ('member', 'B'), ('member', 'C'))
    """

    posts: tuple[Post, ...]
    struck: frozenset[str] = frozenset()
    vote: int = 1

    def __post_init__(self) -> None:
        if len({post.key for post in self.posts}) != len(self.posts):
            message = "two posts have one key"
            raise ValueError(message)

    @cached_property
    def lines(self) -> tuple[tuple[str, str], ...]:
        """Return the post (office) and the candidate of every line printed on the ballot."""
        return tuple((post.key, name) for post in self.posts for name in post.names)

    def check(self, reading: Reading) -> None:
        """Raise ValueError if the votes or write-in names read from a paper do not fit this ballot."""
        if reading.void:
            return
        has_unknown_mark = bool(reading.marks.strip(MARKS))  # stripping the known marks leaves something
        if len(reading.marks) != len(self.lines) or has_unknown_mark:
            message = f"{reading.marks!r} is not one mark of {MARKS!r} for each of {len(self.lines)} lines"
            raise ValueError(message)

        for key, name in reading.written:
            if not name or not any(post.key == key and post.seats for post in self.posts):
                message = f"{name!r} cannot be written in for {key!r}"
                raise ValueError(message)


@dataclass(frozen=True, slots=True)
class Reading:
    """The marks and write-in names on one ballot paper, before any counting rule is applied.

    Attributes
    ----------
    marks
        One character for each of `Ballot.lines`: `FOR` (o), `AGAINST` (x), `BLANK` (-) or `UNCLEAR` (?).
    written
        Post and key of every name written in, in any order.
    void
        The paper as a whole cannot count (signed, torn, not ours). Marks and names are then ignored.
    """

    marks: str = ""
    written: tuple[tuple[str, str], ...] = ()
    void: bool = False
