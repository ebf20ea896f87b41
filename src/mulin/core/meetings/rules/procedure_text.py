"""A procedure in words: each figure, what it means, and where it comes from."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from mulin.core.meetings.rules.laws import parse_citation
from mulin.core.meetings.rules.powers import SUBJECTS
from mulin.core.meetings.rules.procedure import LOCAL, UNVERIFIED, Procedure
from mulin.core.meetings.rules.share import Share
from mulin.core.meetings.rules.shipped_procedures import SHIPPED
from mulin.core.meetings.rules.statutory import SINCE

ELIGIBILITY_LABELS = {
    "anyone": gettext_lazy("谁都可以来"),
    "residents": gettext_lazy("成年居民（村民）"),
    "households": gettext_lazy("每户一位"),
    "representatives": gettext_lazy("代表"),
    "delegates": gettext_lazy("代表和居（村）委会成员"),
    "supervisors": gettext_lazy("监督委员会成员；居（村）委会成员和他们的近亲属不能担任"),
    "owners": gettext_lazy("业主"),
    "stakeholders": gettext_lazy("集体经济组织的成年成员；来不了的可以书面委托同一户的成年成员"),
    "member_delegates": gettext_lazy("成员代表"),
    "members": gettext_lazy("议事会成员"),
    "party": gettext_lazy("党员"),
    "affected": gettext_lazy("这件事牵涉到的人"),
}
CONVENOR_LABELS = {
    "committee": gettext_lazy("居（村）委会"),
    "branch": gettext_lazy("党支部"),
    "supervisors": gettext_lazy("居（村）务监督委员会"),
    "owners": gettext_lazy("业主委员会"),
    "collective": gettext_lazy("集体经济组织"),
    "bureau": gettext_lazy("街道科室"),
    "office": gettext_lazy("街道办事处"),
}
CHANNEL = {"hand": gettext_lazy("举手"), "paper": gettext_lazy("书面票"), "secret": gettext_lazy("无记名票")}
MAJORITY_BASE_LABELS = {
    "present": gettext_lazy("在场有表决权的人"),
    "entitled": gettext_lazy("应到的人"),
    "cast": gettext_lazy("有效票"),
    "returned": gettext_lazy("参与表决的人"),
}
POWERS = {
    "everyday": gettext_lazy("日常的事；章程、公约、年度报告和牵涉全体的重要事项，要交居民（村民）会议"),
    "advises": gettext_lazy("牵涉全体的重要事项只作提议，再交居民（村民）会议决定"),
    "all": gettext_lazy("章程、公约（要报街道备案）、年度报告和牵涉全体的重要事项；先经党组织研究讨论"),
    "delegated": gettext_lazy("居民（村民）会议授权的事；重要事项先经党组织研究讨论"),
    "owners": SUBJECTS["owners"],
    "owners_major": SUBJECTS["owners_major"],
    "collective": gettext_lazy("集体经济组织的一切事"),
    "collective_delegated": gettext_lazy(
        "集体经济组织的事，五样除外：章程，确认成员，土地承包、宅基地和份额量化，土地补偿费，合并分立"
    ),
}
_SHARES = {(1, 2): gettext_lazy("一半"), (1, 3): gettext_lazy("三分之一"), (2, 3): gettext_lazy("三分之二")}


@dataclass(frozen=True)
class ProcedureFigure:
    """One meeting rule for display; `source` is its basis (empty if local), `checked` if that was verified."""

    name: str
    title: str
    words: str
    source: str
    checked: bool
    binds: bool = False
    since: date | None = None

    @property
    def ground(self) -> str:
        """Return a short label for the legal or other basis of a meeting rule."""
        return (self.source or _("本地定的")) if self.checked else _("没有对过原文")


def describe_required_fraction(share: Share) -> str:
    """Describe a required share as "at least" or "more than" a fraction.

    >>> describe_required_fraction(Share(4, 5))
    '至少 4/5'
    """
    words = _SHARES.get((share.of, share.out_of), f"{share.of}/{share.out_of}")
    return (_("超过%(share)s") if share.strictly else _("至少%(share)s")) % {
        "share": _add_space_before_leading_digit(str(words))
    }


def _add_space_before_leading_digit(words: str) -> str:
    return f" {words}" if words[0].isdigit() else words


def describe_convenors(procedure: Procedure) -> str:
    """Return the kinds of organisation that may convene a meeting under a procedure, as text."""
    return _("、").join(str(CONVENOR_LABELS[kind]) for kind in procedure.convenes)


def describe_day_count(procedure: Procedure, name: str) -> str:
    """Describe one of a procedure's periods in days or working days."""
    count = getattr(procedure, name)
    if name in procedure.working:
        return ngettext("%(count)s 个工作日", "%(count)s 个工作日", count) % {"count": count}
    return ngettext("%(count)s 天", "%(count)s 天", count) % {"count": count}


def _describe_majority_rule(procedure: Procedure) -> str:
    if procedure.majority is None:
        return _("不表决")
    return _("%(of)s%(share)s赞成") % {
        "of": MAJORITY_BASE_LABELS[procedure.base],
        "share": describe_required_fraction(procedure.majority),
    }


def format_speaking_time(procedure: Procedure) -> str:
    """Format a procedure's speaking time in minutes, with seconds if there are any."""
    minutes, seconds = divmod(procedure.speech_seconds, 60)
    return f"{minutes}:{seconds:02}" if seconds else str(minutes)


def _describe_speaking_rules(procedure: Procedure) -> str:
    parts = []
    if procedure.speech_seconds:
        parts.append(_("每次 %(time)s 分钟") % {"time": format_speaking_time(procedure)})
    if procedure.alternate:
        parts.append(_("赞成的、反对的轮着说"))
    if procedure.neutral_chair:
        parts.append(_("主持人不参加讨论"))
    return _("，").join(parts)


def _make_fraction_field_formatter(name: str) -> Callable[[Procedure], str]:
    return lambda one: describe_required_fraction(getattr(one, name)) if getattr(one, name) else ""


def _make_optional_field_formatter(name: str, words: object) -> Callable[[Procedure], str]:
    """Return a function that formats a text with a procedure field's value as `n`, if that field is set."""
    return lambda one: str(words) % {"n": getattr(one, name)} if getattr(one, name) else ""


_FIGURES: tuple[tuple[str, object, Callable[[Procedure], str]], ...] = (
    ("convenes", gettext_lazy("谁来召集"), describe_convenors),
    ("eligible", gettext_lazy("谁来议"), lambda one: str(ELIGIBILITY_LABELS[one.eligible])),
    ("least_age", gettext_lazy("年龄"), _make_optional_field_formatter("least_age", gettext_lazy("满 %(n)s 周岁"))),
    (
        "representatives_share",
        gettext_lazy("组成人员里的代表"),
        _make_fraction_field_formatter("representatives_share"),
    ),
    ("women_share", gettext_lazy("组成人员里的妇女代表"), _make_fraction_field_formatter("women_share")),
    ("powers", gettext_lazy("能定什么"), lambda one: str(POWERS.get(one.powers, ""))),
    (
        "consent",
        gettext_lazy("自愿"),
        _make_optional_field_formatter("consent", gettext_lazy("各方都同意调解、接受调解员、同意公开，才能开")),
    ),
    (
        "supervisor_chairs",
        gettext_lazy("民主评议"),
        _make_optional_field_formatter("supervisor_chairs", gettext_lazy("监督委员会主持；连续两次不称职，职务终止")),
    ),
    (
        "every_months",
        gettext_lazy("多久开一次"),
        _make_optional_field_formatter("every_months", gettext_lazy("每 %(n)s 个月至少一次")),
    ),
    ("demand_share", gettext_lazy("多少人提议就要开"), _make_fraction_field_formatter("demand_share")),
    (
        "demand_representatives",
        gettext_lazy("多少代表提议就要开"),
        _make_fraction_field_formatter("demand_representatives"),
    ),
    (
        "notice_days",
        gettext_lazy("贴通知"),
        lambda one: (
            _("提前 %(days)s贴出") % {"days": describe_day_count(one, "notice_days")} if one.notice_days else ""
        ),
    ),
    (
        "short_notice",
        gettext_lazy("临时通知"),
        _make_optional_field_formatter("short_notice", gettext_lazy("遇有特殊情况可以临时通知")),
    ),
    (
        "material_days",
        gettext_lazy("材料"),
        lambda one: (
            _("提前 %(days)s送到") % {"days": describe_day_count(one, "material_days")} if one.material_days else ""
        ),
    ),
    (
        "representatives_least",
        gettext_lazy("代表人数"),
        lambda one: _("至少 %(count)s 名") % {"count": one.representatives_least} if one.representatives_least else "",
    ),
    (
        "affected_share",
        gettext_lazy("代表里牵涉到的人"),
        _make_fraction_field_formatter("affected_share"),
    ),
    (
        "quorum",
        gettext_lazy("到多少人才算数"),
        lambda one: (
            _("应到的人%(share)s") % {"share": describe_required_fraction(one.quorum)} if one.quorum else _("没有要求")
        ),
    ),
    ("majority", gettext_lazy("怎样算通过"), _describe_majority_rule),
    (
        "by_area",
        gettext_lazy("专有部分面积"),
        _make_optional_field_formatter("by_area", gettext_lazy("参与的、赞成的，按人数和按面积都要够")),
    ),
    ("channels", gettext_lazy("怎么表决"), lambda one: _("、").join(str(CHANNEL[way]) for way in one.channels)),
    ("speech_seconds", gettext_lazy("发言"), _describe_speaking_rules),
    (
        "speeches_each",
        gettext_lazy("每人最多说几次"),
        lambda one: _("每人最多 %(count)s 次") % {"count": one.speeches_each} if one.speeches_each else "",
    ),
    (
        "answer_opinions",
        gettext_lazy("意见"),
        lambda one: _("每一条都要答复：采纳、部分采纳，不采纳要说理由") if one.answer_opinions else "",
    ),
    (
        "proxies",
        gettext_lazy("请人代"),
        lambda one: _("一个人最多代 %(most)s 位") % {"most": one.proxies} if one.proxies else "",
    ),
    (
        "summary_days",
        gettext_lazy("纪要"),
        lambda one: (
            _("散会后 %(days)s内公布") % {"days": describe_day_count(one, "summary_days")} if one.summary_days else ""
        ),
    ),
    (
        "posting_days",
        gettext_lazy("决议"),
        lambda one: _("公示 %(days)s") % {"days": describe_day_count(one, "posting_days")} if one.posting_days else "",
    ),
)


def _find_rule_value_start_date(procedure: Procedure, name: str, earlier: Sequence[Procedure]) -> date | None:
    """Return the day since which a procedure's rule has had its value, or None if it never changed."""
    for other in earlier:
        if getattr(other, name) != getattr(procedure, name):
            break
        procedure = other
    return None if procedure.starts_on == SINCE else procedure.starts_on


def list_procedure_rules_for_display(
    procedure: Procedure, earlier: Sequence[Procedure] = ()
) -> Iterator[ProcedureFigure]:
    """Yield a procedure's rules for display, in the order they apply; `earlier` versions come newest first."""
    for name, title, words in _FIGURES:
        said = words(procedure)
        if said:
            source = procedure.source(name)
            if cited := parse_citation(source):
                yield ProcedureFigure(
                    name, str(title), said, str(cited), checked=True, binds=cited.binds, since=cited.law.since
                )
                continue
            checked = not source.startswith(UNVERIFIED)
            shown = _(source) if checked and source != LOCAL else ""
            law = parse_citation(SHIPPED.get(procedure.code, procedure).source(name))
            binds = bool(shown and procedure.edition and law and law.binds)  # a stricter local figure
            if binds:
                shown = f"{shown} · {law}"
            yield ProcedureFigure(
                name, str(title), said, shown, checked, binds, _find_rule_value_start_date(procedure, name, earlier)
            )


def summarize_procedure(procedure: Procedure) -> str:
    """Summarise a procedure in one line: who votes, notice period, quorum and majority."""
    parts = [str(ELIGIBILITY_LABELS[procedure.eligible])]
    if procedure.notice_days:
        parts.append(_("提前 %(days)s通知") % {"days": describe_day_count(procedure, "notice_days")})
    if procedure.quorum:
        parts.append(_("应到的人%(share)s到场") % {"share": describe_required_fraction(procedure.quorum)})
    parts.append(_describe_majority_rule(procedure))
    return " · ".join(parts)
