"""A meeting's opinions, votes and ratings as they are written up afterwards."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from datetime import date

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, override

from mulin.core.meetings.rules import ChannelCount, Procedure
from mulin.core.meetings.rules.presence import Headcount
from mulin.core.meetings.rules.tally import MotionTally, compute_motion_verdict
from mulin.core.refusals import require

SIDES = {"for": gettext_lazy("赞成"), "against": gettext_lazy("反对"), "ask": gettext_lazy("提问")}
ANSWERS = {"adopted": gettext_lazy("采纳"), "partly": gettext_lazy("部分采纳"), "refused": gettext_lazy("未采纳")}
GRADES = {
    "good": gettext_lazy("满意"),
    "fair": gettext_lazy("基本满意"),
    "middling": gettext_lazy("一般"),
    "poor": gettext_lazy("不满意"),
}


@dataclass(frozen=True, kw_only=True)
class WrittenOpinion:
    """An opinion with its answer; `uuid` names one that is stored, which an empty text takes back."""

    text: str = ""
    speaker: str = ""
    side: str = ""
    answer: str = ""
    reason: str = ""
    item: int = 0
    uuid: str = ""

    @override("zh-hans")
    def describe(self) -> str:
        """Return the opinion and its answer as the record prints them."""
        side = f"（{SIDES[self.side]}）" if self.side else ""
        opinion = f"{self.speaker or '有人'}{side}：{self.text}"
        return f"{opinion}\n答复（{ANSWERS[self.answer]}）：{self.reason}" if self.answer else opinion


@dataclass(frozen=True, kw_only=True)
class WrittenVote:
    """A vote from its tally sheet. People are typed names, and areas hundredths of a square metre."""

    text: str = ""
    yes: int = 0
    no: int = 0
    abstain: int = 0
    invalid: int = 0
    recused: str = ""
    mover: str = ""
    seconder: str = ""
    channel: str = ""
    area: int = 0
    area_yes: int = 0
    area_all: int = 0
    item: int = 0
    subject: str = ""  # the topic category of an item that had none
    verdict: str = ""  # kept as a sentence, so that a later change of the procedure does not alter the record

    @property
    def recused_names(self) -> list[str]:
        """Return the names of those who stood aside."""
        separators = str.maketrans("、，,；;", "     ")
        return list(dict.fromkeys(self.recused.translate(separators).split()))

    def build_count(self, procedure: Procedure) -> ChannelCount:
        """Return the figures for the rules of voting."""
        channel = self.channel or next(iter(procedure.channels), "")
        return ChannelCount(
            channel, self.yes, self.no, self.abstain, self.invalid, area=self.area, area_yes=self.area_yes
        )

    def describe(self) -> str:
        """Return the vote as the record prints it."""
        invalid = f"无效票 {self.invalid} 张。" if self.invalid else ""
        recusal = f"{'、'.join(self.recused_names)}回避。" if self.recused_names else ""
        return f"“{self.text}”：{self.verdict}{invalid}{recusal}"


@dataclass(frozen=True, kw_only=True)
class RatingTotals:
    """How many gave each of the `GRADES` to one subject; it never counts as a requester's own rating."""

    text: str = ""
    good: int = 0
    fair: int = 0
    middling: int = 0
    poor: int = 0

    @property
    def total(self) -> int:
        """Return how many people rated."""
        return self.good + self.fair + self.middling + self.poor

    @override("zh-hans")
    def describe(self) -> str:
        """Return the totals as the record and the minutes print them."""
        counts = "，".join(
            f"{label}{getattr(self, grade)}人" for grade, label in GRADES.items() if getattr(self, grade)
        )
        return f"“{self.text}”：{self.total}人参加评议，{counts}。"


@dataclass(frozen=True, kw_only=True)
class Proceedings:
    """What the write-up itself keeps of a meeting; `procedure` and its `title` are of one not called in Mulin."""

    procedure: str = ""
    title: str = ""
    entitled: int = 0
    chair: str = ""
    recorder: str = ""
    absent: str = ""
    opinions: Sequence[WrittenOpinion] = ()
    votes: Sequence[WrittenVote] = ()
    ratings: Sequence[RatingTotals] = ()

    def serialize(self) -> str:
        """Return the text that is stored, which is empty if nothing was entered."""
        values = asdict(self)
        return json.dumps(values, ensure_ascii=False) if any(values.values()) else ""


@dataclass(frozen=True)
class StepElsewhere:
    """What a meeting's procedure needs and the form does not take, with a link to the page that does."""

    text: str
    label: str
    url: str


@dataclass(frozen=True, kw_only=True)
class SittingQuestions:
    """What the form asks about a meeting that was called in Mulin, for its public record."""

    procedure: Procedure | None = None
    agenda: Mapping[int, str] = field(default_factory=dict)
    opinions: Sequence[WrittenOpinion] | None = None  # None where opinions are not published
    motions: Mapping[int, str] = field(default_factory=dict)  # each item to vote on, with its draft's text if any
    formalities: Collection[str] = ()  # the further fields of `Sitting` that are asked
    unclassified: Collection[int] = ()  # the items whose topic category is asked
    steps_elsewhere: Sequence[StepElsewhere] = ()
    counts_named_as_voters: bool = False


@dataclass(frozen=True, kw_only=True)
class Sitting:
    """The answers to `SittingQuestions`; `is_informal` says that the meeting did not follow its procedure."""

    opinions: Sequence[WrittenOpinion] = ()
    votes: Sequence[WrittenVote] = ()
    posted_on: date | None = None
    material_on: date | None = None
    party_on: date | None = None  # when the Party body discussed what was voted on
    party_record: str = ""
    chair: str = ""
    postponed: Collection[int] = ()
    is_informal: bool = False


def parse_proceedings(text: str) -> Proceedings:
    """Return the proceedings that a write-up stores."""
    if not text:
        return Proceedings()

    values = json.loads(text)
    for name, row_class in (("opinions", WrittenOpinion), ("votes", WrittenVote), ("ratings", RatingTotals)):
        values[name] = [row_class(**row) for row in values[name]]
    return Proceedings(**values)


def describe_verdict(vote: WrittenVote, procedure: Procedure, *, entitled: int, attendance: int) -> str:
    """Judge a vote by a procedure's quorum and majority, in Chinese; refuse only figures that cannot be true."""
    count = vote.build_count(procedure)
    recused_count = len(vote.recused_names)
    present = count.returned + recused_count
    placeholders = {"text": vote.text, "n": present, "attendance": attendance, "entitled": entitled}
    require(
        not attendance or present <= attendance,
        _("“%(text)s”：表决和回避的共 %(n)s 人，多于到会的 %(attendance)s 人，请核对。") % placeholders,
    )

    figures = f"赞成 {vote.yes} 票，反对 {vote.no} 票，弃权 {vote.abstain} 票。"
    if procedure.majority is None:
        return figures

    require(entitled, _("尚未填写应到人数，无法计算法定人数。"))
    require(
        present <= entitled,
        _("“%(text)s”：表决和回避的共 %(n)s 人，多于应到的 %(entitled)s 人，请核对。") % placeholders,
    )

    headcount = Headcount(entitled, present, recused_count, procedure.quorum)
    with override("zh-hans"):
        if not headcount.ok:
            return f"{figures}{headcount.words()}，不足法定的 {headcount.needed} 人，表决无效。"
        verdict = compute_motion_verdict(procedure, MotionTally(entitled, headcount.counted, (count,), vote.area_all))
    return f"应到 {entitled} 人，{verdict.words}"
