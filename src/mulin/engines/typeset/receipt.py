"""The paper receipt (登记回执) that a resident takes home after making a request."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date
from typing import ClassVar, Literal

from mulin.engines.typeset import document
from mulin.engines.typeset.dates import (
    format_chinese_date,
    format_chinese_weekday,
    format_english_date,
    format_short_chinese_date,
)
from mulin.engines.typeset.document import BadSheet, TemplateData, join_lines_with_spaces
from mulin.engines.typeset.qr import draw_qr_code

SECRET_LENGTH = 8


@dataclass(frozen=True, kw_only=True)
class Slip:
    """A paper receipt for a resident's report: public details above a folding line, the secret code below.

    Attributes
    ----------
    number
        The public register number.
    secret
        Eight letters or digits, printed as two groups of four.
    community
        Who heard it.
    heard, recorded
        The day it was said and the day it was written down.
    answer_by
        The last day for the first answer; None if none is owed any more, and the slip then names no day.
    next_step
        What happens next, in one plain sentence of at most 80 characters; may be empty.
    about
        The public wording of the matter, at most 60 characters; may be empty. Anyone who sees the folded slip reads it.
    door
        Where it is to be handed in; may be empty. It stands outside the fold, for whoever carries a stack round.
    phone, hours
        Whom to ring, and when somebody picks up.
    link
        Address behind the QR code; short, so that the code is coarse. Empty for a slip without a code.
    handed_to
        Whom the slip is for, so that a stack can be given out; printed below the fold.
    reissued
        Whether this slip replaces a lost one.
    paper
        `"roll"`: 80 mm thermal roll, black only, one slip a page. `"A5"`: two upright slips side by side on
        an A4 page, with a cut line between them.
    english
        Whether what is printed beside the resident's own words stands in English too, below the Chinese.

    Raises
    ------
    BadSheet
        When a field is empty, too long or of the wrong form, or a day lies before the one it follows.

    """

    template: ClassVar[str] = "slip"
    room: ClassVar[int] = 22

    number: str
    secret: str
    community: str
    heard: date
    recorded: date
    answer_by: date | None
    phone: str
    link: str
    next_step: str = ""
    about: str = ""
    hours: str = ""
    door: str = ""
    handed_to: str = ""
    reissued: bool = False
    paper: Literal["roll", "A5"] = "A5"
    english: bool = False

    def __post_init__(self) -> None:
        document.validate_alphanumeric_code("编号", self.number)
        document.validate_alphanumeric_code("密码", self.secret)
        if len(self.secret) != SECRET_LENGTH or not self.secret.isalnum():
            raise BadSheet("密码", "须为 8 位字母或数字")

        document.validate_text("社区", self.community)
        document.validate_text("下一步", self.next_step, most=80, needed=False)
        document.validate_text("事由", self.about, most=60, needed=False)
        document.validate_text("门牌", self.door, most=120, needed=False)
        document.validate_text("接听时间", self.hours, most=60, needed=False)
        document.validate_text("交给", self.handed_to, most=120, needed=False)
        document.validate_phone(self.phone)
        document.validate_url_for_qr_code(self.link, needed=False)
        document.validate_choice("纸张", self.paper, ("roll", "A5"))
        if self.heard > self.recorded:
            raise BadSheet("登记日期", "不能早于收到日期")
        if self.answer_by and self.answer_by < self.recorded:
            raise BadSheet("答复日期", "不能早于登记日期")

    @property
    def heading(self) -> str:
        """Return the document's title."""
        return f"登记回执 {self.number}"

    def content(self) -> TemplateData:
        """Return the receipt's data for the typst template."""
        dates_line = format_chinese_date(self.recorded) + "收到并登记"
        if self.heard != self.recorded:
            dates_line = (
                f"{format_chinese_date(self.heard)}收到，{format_short_chinese_date(self.recorded, self.heard)}登记"
            )

        return {
            "number": self.number,
            "secret": [self.secret[:4], self.secret[4:]],
            "community": join_lines_with_spaces(self.community),
            "said": dates_line,
            "answer_by": self._format_answer_day(),
            "next_step": join_lines_with_spaces(self.next_step),
            "about": join_lines_with_spaces(self.about),
            "door": join_lines_with_spaces(self.door),
            "phone": self.phone,
            "hours": join_lines_with_spaces(self.hours),
            "link": self.link,
            "qr": draw_qr_code(self.link) if self.link else None,
            "handed_to": join_lines_with_spaces(self.handed_to),
            "reissued": self.reissued,
            "paper": self.paper,
            "english": self.english,
        }

    def _format_answer_day(self) -> dict[str, str] | None:
        if self.answer_by is None:
            return None
        return {
            "day": format_short_chinese_date(self.answer_by, self.recorded),
            "weekday": format_chinese_weekday(self.answer_by),
            "english": format_english_date(self.answer_by),
        }
