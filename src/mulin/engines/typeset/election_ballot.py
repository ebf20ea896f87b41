"""The election ballot (选票): candidates by post on A4, unnumbered except for a stub that is torn off."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import ClassVar

from mulin.engines.typeset import document
from mulin.engines.typeset.document import BadSheet, TemplateData, join_lines_with_spaces

MOST_LINES = 100


@dataclass(frozen=True)
class Contest:
    """One post on an election ballot: its title, its candidates with distinguishing notes, and write-in lines."""

    title: str
    names: Sequence[tuple[str, str]]
    blanks: int

    def __post_init__(self) -> None:
        document.validate_text("职务", self.title, most=60)
        for name, note in self.names:
            document.validate_text("姓名", name)
            document.validate_text("候选人备注", note, most=60, needed=False)


@dataclass(frozen=True, kw_only=True)
class ElectionBallot:
    """One election ballot paper with its tear-off stub.

    Attributes
    ----------
    election, title, vote
        Which election, what the paper is called, and which of its votes it is for.
    contests
        The posts, the highest first. Printed names are numbered through all of them.
    rule, write_in, seal
        How to mark it; the words beside a line to write in; the words in the place for the seal.
    stub, tear, number
        On the stub only: its running number in words, what to do with it, and the register number.

    """

    template: ClassVar[str] = "election_ballot"
    # The longest run without a break that fits a line, in full-width characters. The renderer lets longer ones wrap.
    room: ClassVar[int] = 24

    election: str
    title: str
    vote: str
    contests: Sequence[Contest]
    rule: str
    write_in: str
    seal: str
    stub: str
    tear: str
    number: str

    def __post_init__(self) -> None:
        for text in (self.election, self.title, self.vote, self.write_in, self.seal, self.stub, self.tear):
            document.validate_text("选票文字", text, most=160)
        document.validate_text("填写说明", self.rule, most=400)
        document.validate_alphanumeric_code("编号", self.number)

        line_count = sum(len(contest.names) + contest.blanks for contest in self.contests)
        if not 0 < line_count <= MOST_LINES:
            raise BadSheet("候选人", f"须为 1 至 {MOST_LINES} 行")

    @property
    def heading(self) -> str:
        """Return the document's title."""
        return f"{join_lines_with_spaces(self.election)} {join_lines_with_spaces(self.title)}"

    def content(self) -> TemplateData:
        """Return the election ballot's data for the typst template."""
        contests = []
        names_so_far = 0
        for contest in self.contests:
            names = [
                [number, join_lines_with_spaces(name), join_lines_with_spaces(note)]
                for number, (name, note) in enumerate(contest.names, start=names_so_far + 1)
            ]
            contests.append({"title": join_lines_with_spaces(contest.title), "names": names, "blanks": contest.blanks})
            names_so_far += len(names)

        text_fields = ("election", "title", "vote", "rule", "write_in", "seal", "stub", "tear", "number")
        return {"contests": contests, **{name: join_lines_with_spaces(getattr(self, name)) for name in text_fields}}
