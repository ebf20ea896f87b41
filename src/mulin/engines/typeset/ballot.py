"""Ballot papers for a motion (表决票): eight to an A4 sheet, all identical so that none can be traced."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import ClassVar

from mulin.engines.typeset import document
from mulin.engines.typeset.document import BadSheet, TemplateData, join_lines_with_spaces

LONGEST_MOTION = 240
OPTIONS = (2, 6)


@dataclass(frozen=True, kw_only=True)
class Ballot:
    """A ballot paper for a motion, with no serial number or name that could identify the voter.

    Attributes
    ----------
    community, title
        Whose it is and what it is: 表决票.
    meeting, number
        The meeting and its register number.
    motion
        The words that are voted on, at most 240 characters; longer ones are read out and hung up.
    options
        Two to six, each with a box.
    rule
        What is marked how, and what does not count.
    seal
        Words in the place for the seal; may be empty.

    """

    template: ClassVar[str] = "ballot"
    room: ClassVar[int] = 24  # the longest unbroken run of text that fits a line, in full-width characters

    community: str
    title: str
    meeting: str
    number: str
    motion: str
    options: Sequence[str]
    rule: str
    phone: str
    seal: str = ""

    def __post_init__(self) -> None:
        document.validate_text("社区", self.community)
        document.validate_text("表决票名称", self.title, most=24)
        document.validate_text("会议", self.meeting)
        document.validate_alphanumeric_code("编号", self.number)
        document.validate_text("表决事项", self.motion, LONGEST_MOTION)
        document.validate_text("填写说明", self.rule, most=80)
        document.validate_text("盖章处", self.seal, most=12, needed=False)
        document.validate_phone(self.phone)
        document.validate_text_list("选项", self.options, most=24, needed=True)

        min_options, max_options = OPTIONS
        if not min_options <= len(self.options) <= max_options:
            raise BadSheet("选项", "须为 2 至 6 个")

        for option in self.options:  # the check of the list lets a blank option pass
            document.validate_text("选项", option, most=24)

    @property
    def heading(self) -> str:
        """Return the document's title."""
        return f"{join_lines_with_spaces(self.title)} {self.number}"

    def content(self) -> TemplateData:
        """Return the ballot's data for the typst template."""
        return {
            "community": join_lines_with_spaces(self.community),
            "title": join_lines_with_spaces(self.title),
            "meeting": join_lines_with_spaces(self.meeting),
            "number": self.number,
            "motion": join_lines_with_spaces(self.motion),
            "options": [join_lines_with_spaces(option) for option in self.options],
            "rule": join_lines_with_spaces(self.rule),
            "seal": join_lines_with_spaces(self.seal),
            "phone": self.phone,
        }
