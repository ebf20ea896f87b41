"""Whether a motion passed: a pure function of the procedure, the headcount and the ballots."""

from __future__ import annotations

from dataclasses import dataclass
from decimal import Decimal

from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.core.meetings.rules.procedure import Procedure
from mulin.core.meetings.rules.share import Share
from mulin.core.refusals import Refusal, require


@dataclass(frozen=True)
class ChannelCount:
    """The votes cast by one method (hand, paper, secret); `issued` is the number of ballots handed out.

    At an owners' meeting `area` is the floor area of those who voted and `area_yes` of those in favour, in hundredths
    of a square metre. Only the sums over all channels matter.
    """

    channel: str
    yes: int
    no: int
    abstain: int
    invalid: int = 0
    issued: int | None = None
    area: int = 0
    area_yes: int = 0

    @property
    def returned(self) -> int:
        """Return the number of votes cast by one voting method (hand, paper, secret), including invalid ones."""
        return self.yes + self.no + self.abstain + self.invalid


@dataclass(frozen=True)
class MotionTally:
    """All vote counts of one motion; `present` is the number of voters present, less those recused."""

    entitled: int
    present: int
    counts: tuple[ChannelCount, ...]
    area: int = 0  # of all owners

    @property
    def yes(self) -> int:
        """Return the total of votes in favour."""
        return sum(count.yes for count in self.counts)

    @property
    def no(self) -> int:
        """Return the total of votes against."""
        return sum(count.no for count in self.counts)

    @property
    def abstain(self) -> int:
        """Return the total of abstentions."""
        return sum(count.abstain for count in self.counts)

    @property
    def valid(self) -> int:
        """Return the total of valid votes: for, against and abstentions."""
        return self.yes + self.no + self.abstain

    @property
    def returned(self) -> int:
        """Return the total of votes cast by hand, paper and secret ballot, including invalid ones."""
        return sum(count.returned for count in self.counts)


@dataclass(frozen=True)
class MotionVerdict:
    """A motion's outcome: whether it passed, the votes needed, out of how many, and a sentence saying so."""

    ok: bool
    needed: int
    of: int
    words: str


def require_plausible_tally(procedure: Procedure, tally: MotionTally) -> None:
    """Refuse vote counts that are impossible or that the procedure does not allow."""
    if procedure.majority is None:
        raise Refusal(_("按“%(title)s”的规程，本次会议不进行表决。") % {"title": procedure.name})
    if not tally.counts:
        raise Refusal(_("请填写票数。"))

    seen_channels: set[str] = set()
    for count in tally.counts:
        if count.channel not in procedure.channels:
            raise Refusal(_("规程不允许这种表决方式。"))
        if count.channel in seen_channels:
            raise Refusal(_("同一表决方式重复填写，请合并为一行。"))

        seen_channels.add(count.channel)
        if min(count.yes, count.no, count.abstain, count.invalid, count.issued or 0) < 0:
            raise Refusal(_("票数不能小于 0。"))
        if count.issued is not None and count.returned > count.issued:
            params = {"returned": count.returned, "issued": count.issued}
            raise Refusal(_("收回 %(returned)s 张，多于发出的 %(issued)s 张，请重新清点。") % params)

    if tally.returned > tally.present:
        params = {"votes": tally.returned, "present": tally.present}
        raise Refusal(_("共 %(votes)s 票，多于在场有表决权的 %(present)s 人，请重新清点。") % params)

    issued_count = sum(count.issued or 0 for count in tally.counts)
    if issued_count > tally.present:
        params = {"votes": issued_count, "present": tally.present}
        raise Refusal(_("发出 %(votes)s 张，多于在场有表决权的 %(present)s 人，请重新清点。") % params)


def _evaluate_owners_vote(quorum: Share, majority: Share, tally: MotionTally) -> tuple[bool, str]:
    """Check a homeowners' vote: turnout by owners and floor area, majority by area (Civil Code, article 278)."""
    voted_area = sum(count.area for count in tally.counts)
    area_in_favour = sum(count.area_yes for count in tally.counts)
    total_area = tally.area

    # For the messages; `least(n)` is the smallest part of n that reaches a share.
    areas = {
        "all": total_area,
        "area": voted_area,
        "yes": area_in_favour,
        "quorum": quorum.least(total_area),
        "needed": majority.least(voted_area),
    }
    params = {name: Decimal(hundredths) / 100 for name, hundredths in areas.items()}
    params["people"] = Decimal(quorum.least(tally.entitled))

    require(0 < voted_area <= total_area, _("请填写参与表决的面积，不能超过全体业主的 %(all)s 平方米。") % params)
    # Nobody in favour means no area in favour, and everybody in favour means all the area.
    agree_on_none = (area_in_favour == 0) == (tally.yes == 0)
    agree_on_all = (area_in_favour == voted_area) == (tally.yes == tally.returned)
    area_fits_votes = 0 <= area_in_favour <= voted_area and agree_on_none and agree_on_all
    require(area_fits_votes, _("赞成面积与票数不符，请重新核算。"))

    has_quorum = quorum.reached(tally.returned, tally.entitled) and quorum.reached(voted_area, total_area)
    summary = _("；参与表决面积 %(area)s 平方米，赞成 %(yes)s 平方米，通过需 %(needed)s 平方米")
    if not has_quorum:
        summary += _("；参与比例不足，至少需 %(people)s 人、%(quorum)s 平方米")

    passed = has_quorum and majority.reached(area_in_favour, voted_area)
    return passed, summary % params


def compute_motion_verdict(procedure: Procedure, tally: MotionTally) -> MotionVerdict:
    """Decide whether a motion passed under a procedure, with the figures that show it."""
    require_plausible_tally(procedure, tally)
    majority = procedure.majority
    assert majority is not None  # noqa: S101  the check above refuses a procedure without votes

    counts_by_base = {
        "present": tally.present,
        "entitled": tally.entitled,
        "cast": tally.valid,
        "returned": tally.returned,
    }
    base_count = counts_by_base[procedure.base]
    needed = majority.least(base_count)
    passed = majority.reached(tally.yes, base_count)

    params = {"of": base_count, "yes": tally.yes, "no": tally.no, "abstain": tally.abstain, "needed": needed}
    texts_by_base = {
        "present": _("在场有表决权的 %(of)s 人"),
        "entitled": _("按应到 %(of)s 人计"),
        "returned": _("参与表决的 %(of)s 人"),
        "cast": _("有效票 %(of)s 张"),
    }
    base_text = texts_by_base[procedure.base] % params
    votes_text = _("赞成 %(yes)s 票，反对 %(no)s 票，弃权 %(abstain)s 票；通过需 %(needed)s 票赞成") % params
    if procedure.by_area and procedure.quorum:
        passed_by_area, area_text = _evaluate_owners_vote(procedure.quorum, majority, tally)
        passed = passed and passed_by_area
        votes_text = votes_text + area_text

    outcome = _("通过") if passed else pgettext("vote", "未通过")
    sentence = _("%(base)s：%(votes)s，%(result)s。") % {"base": base_text, "votes": votes_text, "result": outcome}
    return MotionVerdict(passed, needed, base_count, sentence)
