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
    "anyone": gettext_lazy("参会人员不限"),
    "residents": gettext_lazy("成年居民（村民）"),
    "households": gettext_lazy("每户一名代表"),
    "representatives": gettext_lazy("代表"),
    "delegates": gettext_lazy("代表和居（村）委会成员"),
    "supervisors": gettext_lazy("监督委员会成员（居（村）委会成员及其近亲属不得担任）"),
    "owners": gettext_lazy("业主"),
    "stakeholders": gettext_lazy("集体经济组织的成年成员；不能到会的，可书面委托同一户的成年成员"),
    "member_delegates": gettext_lazy("成员代表"),
    "members": gettext_lazy("议事会成员"),
    "party": gettext_lazy("党员"),
    "affected": gettext_lazy("与议题有利害关系的人员"),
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
    "present": gettext_lazy("在场有表决权人员"),
    "entitled": gettext_lazy("应到人员"),
    "cast": gettext_lazy("有效票"),
    "returned": gettext_lazy("参与表决人员"),
}
POWERS = {
    "everyday": gettext_lazy("日常事务；章程、公约、年度报告和涉及全体居民利益的重要事项，须提交居民（村民）会议"),
    "advises": gettext_lazy("涉及全体居民利益的重要事项只提出建议，提交居民（村民）会议决定"),
    "all": gettext_lazy("章程、公约（须报街道备案）、年度报告和涉及全体居民利益的重要事项；先经党组织研究讨论"),
    "delegated": gettext_lazy("居民（村民）会议授权的事项；重要事项先经党组织研究讨论"),
    "owners": SUBJECTS["owners"],
    "owners_major": SUBJECTS["owners_major"],
    "collective": gettext_lazy("集体经济组织的全部事务"),
    "collective_delegated": gettext_lazy(
        "集体经济组织事务，以下五项除外：章程，成员确认，土地承包、宅基地和份额量化，土地补偿费，合并分立"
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
        if not self.checked:
            return _("未核对原文")
        return self.source or _("本地规定")


def describe_required_fraction(share: Share) -> str:
    """Describe a required share as "at least" or "more than" a fraction.

    >>> describe_required_fraction(Share(4, 5))
    '至少 4/5'
    """
    fraction = _SHARES.get((share.of, share.out_of), f"{share.of}/{share.out_of}")
    template = _("超过%(share)s") if share.strictly else _("至少%(share)s")
    return template % {"share": _add_space_before_leading_digit(str(fraction))}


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
        parts.append(_("赞成方与反对方轮流发言"))
    if procedure.neutral_chair:
        parts.append(_("主持人不参加讨论"))
    return _("，").join(parts)


def _make_fraction_field_formatter(name: str) -> Callable[[Procedure], str]:
    def format_field(procedure: Procedure) -> str:
        share = getattr(procedure, name)
        return describe_required_fraction(share) if share else ""

    return format_field


def _make_optional_field_formatter(name: str, template: object, placeholder: str = "n") -> Callable[[Procedure], str]:
    """Return a function that formats a text with a procedure field's value, if that field is set."""

    def format_field(procedure: Procedure) -> str:
        value = getattr(procedure, name)
        return str(template) % {placeholder: value} if value else ""

    return format_field


def _make_period_field_formatter(name: str, template: object) -> Callable[[Procedure], str]:
    """Return a function that formats a text with one of a procedure's periods as `days`, if that period is set."""

    def format_field(procedure: Procedure) -> str:
        if not getattr(procedure, name):
            return ""
        return str(template) % {"days": describe_day_count(procedure, name)}

    return format_field


def _describe_quorum_rule(procedure: Procedure) -> str:
    if not procedure.quorum:
        return _("不作要求")
    return _("应到人员%(share)s") % {"share": describe_required_fraction(procedure.quorum)}


# Each rule's field name, its title and the function that puts it into words; a rule without words is not shown.
_FIGURES: tuple[tuple[str, object, Callable[[Procedure], str]], ...] = (
    ("convenes", gettext_lazy("召集单位"), describe_convenors),
    ("eligible", gettext_lazy("参会人员"), lambda procedure: str(ELIGIBILITY_LABELS[procedure.eligible])),
    ("least_age", gettext_lazy("年龄"), _make_optional_field_formatter("least_age", gettext_lazy("年满 %(n)s 周岁"))),
    (
        "representatives_share",
        gettext_lazy("代表所占比例"),
        _make_fraction_field_formatter("representatives_share"),
    ),
    ("women_share", gettext_lazy("妇女代表所占比例"), _make_fraction_field_formatter("women_share")),
    ("powers", gettext_lazy("职权范围"), lambda procedure: str(POWERS.get(procedure.powers, ""))),
    (
        "consent",
        gettext_lazy("自愿原则"),
        _make_optional_field_formatter("consent", gettext_lazy("须各方同意调解、接受调解员并同意公开")),
    ),
    (
        "supervisor_chairs",
        gettext_lazy("民主评议"),
        _make_optional_field_formatter(
            "supervisor_chairs", gettext_lazy("由监督委员会主持；连续两次被评议不称职的，职务终止")
        ),
    ),
    (
        "every_months",
        gettext_lazy("召开频次"),
        _make_optional_field_formatter("every_months", gettext_lazy("每 %(n)s 个月至少一次")),
    ),
    ("demand_share", gettext_lazy("提议召开所需比例"), _make_fraction_field_formatter("demand_share")),
    (
        "demand_representatives",
        gettext_lazy("代表提议所需比例"),
        _make_fraction_field_formatter("demand_representatives"),
    ),
    (
        "notice_days",
        gettext_lazy("会议通知"),
        _make_period_field_formatter("notice_days", gettext_lazy("提前 %(days)s张贴")),
    ),
    (
        "short_notice",
        gettext_lazy("临时通知"),
        _make_optional_field_formatter("short_notice", gettext_lazy("遇有特殊情况可以临时通知")),
    ),
    (
        "material_days",
        gettext_lazy("材料"),
        _make_period_field_formatter("material_days", gettext_lazy("提前 %(days)s送达")),
    ),
    (
        "representatives_least",
        gettext_lazy("代表人数"),
        _make_optional_field_formatter("representatives_least", gettext_lazy("至少 %(count)s 名"), placeholder="count"),
    ),
    (
        "affected_share",
        gettext_lazy("利害关系人代表比例"),
        _make_fraction_field_formatter("affected_share"),
    ),
    ("quorum", gettext_lazy("法定出席人数"), _describe_quorum_rule),
    ("majority", gettext_lazy("通过条件"), _describe_majority_rule),
    (
        "by_area",
        gettext_lazy("专有部分面积"),
        _make_optional_field_formatter("by_area", gettext_lazy("人数和面积都须达到参与和赞成比例")),
    ),
    (
        "channels",
        gettext_lazy("表决方式"),
        lambda procedure: _("、").join(str(CHANNEL[channel]) for channel in procedure.channels),
    ),
    ("speech_seconds", gettext_lazy("发言"), _describe_speaking_rules),
    (
        "speeches_each",
        gettext_lazy("每人发言次数上限"),
        _make_optional_field_formatter("speeches_each", gettext_lazy("每人最多 %(count)s 次"), placeholder="count"),
    ),
    (
        "answer_opinions",
        gettext_lazy("意见"),
        _make_optional_field_formatter(
            "answer_opinions", gettext_lazy("逐条答复采纳、部分采纳或不采纳；不采纳的须说明理由")
        ),
    ),
    (
        "proxies",
        gettext_lazy("委托参会"),
        _make_optional_field_formatter("proxies", gettext_lazy("每人最多接受 %(most)s 人委托"), placeholder="most"),
    ),
    (
        "summary_days",
        gettext_lazy("纪要"),
        _make_period_field_formatter("summary_days", gettext_lazy("散会后 %(days)s内公布")),
    ),
    (
        "posting_days",
        gettext_lazy("决议"),
        _make_period_field_formatter("posting_days", gettext_lazy("公示 %(days)s")),
    ),
)


def _find_rule_value_start_date(procedure: Procedure, name: str, earlier: Sequence[Procedure]) -> date | None:
    """Return the day since which a procedure's rule has had its value, or None if it never changed."""
    oldest_with_value = procedure
    for earlier_version in earlier:
        if getattr(earlier_version, name) != getattr(procedure, name):
            break
        oldest_with_value = earlier_version
    return None if oldest_with_value.starts_on == SINCE else oldest_with_value.starts_on


def _build_uncited_figure(
    procedure: Procedure, name: str, title: str, words: str, earlier: Sequence[Procedure]
) -> ProcedureFigure:
    """Return a rule for display whose stored source is not the citation of a law.

    `name` is the rule's field of `Procedure`, such as "notice_days". Its source is then `LOCAL`, or begins with
    `UNVERIFIED`, or is free text that says what the rule is based on. Only free text is displayed.
    """
    source = procedure.source(name)
    since = _find_rule_value_start_date(procedure, name, earlier)
    if source.startswith(UNVERIFIED):
        return ProcedureFigure(name, title, words, source="", checked=False, since=since)
    if source == LOCAL:
        return ProcedureFigure(name, title, words, source="", checked=True, since=since)

    # Changing a rule's value overwrites its source with the basis given for the change. If the built-in procedure cites
    # a binding law for the rule, that law still limits the value, so it is shown after the free text.
    source_label = _(source)
    binding_law = _describe_shipped_binding_law(procedure, name)
    if source_label and binding_law:
        return ProcedureFigure(
            name, title, words, source=f"{source_label} · {binding_law}", checked=True, binds=True, since=since
        )
    return ProcedureFigure(name, title, words, source=source_label, checked=True, since=since)


def _describe_shipped_binding_law(procedure: Procedure, name: str) -> str:
    """Return the binding law that Mulin's built-in version of a procedure cites for a rule, or "" if there is none."""
    # `edition` is 0 for a version that was stored before the built-in procedures cited their present laws. Those laws
    # are not shown for it.
    if not procedure.edition:
        return ""

    shipped_procedure = SHIPPED.get(procedure.code, procedure)
    law = parse_citation(shipped_procedure.source(name))
    return str(law) if law and law.binds else ""


def list_procedure_rules_for_display(
    procedure: Procedure, earlier: Sequence[Procedure] = ()
) -> Iterator[ProcedureFigure]:
    """Yield a procedure's rules for display, in the order they apply; `earlier` versions come newest first."""
    for name, title, describe in _FIGURES:
        words = describe(procedure)
        if not words:
            continue

        citation = parse_citation(procedure.source(name))
        if citation:
            yield ProcedureFigure(
                name, str(title), words, str(citation), checked=True, binds=citation.binds, since=citation.law.since
            )
        else:
            yield _build_uncited_figure(procedure, name, str(title), words, earlier)


def summarize_procedure(procedure: Procedure) -> str:
    """Summarise a procedure in one line: who votes, notice period, quorum and majority."""
    parts = [str(ELIGIBILITY_LABELS[procedure.eligible])]
    if procedure.notice_days:
        parts.append(_("提前 %(days)s通知") % {"days": describe_day_count(procedure, "notice_days")})
    if procedure.quorum:
        parts.append(_("应到人员%(share)s到场") % {"share": describe_required_fraction(procedure.quorum)})
    parts.append(_describe_majority_rule(procedure))
    return " · ".join(parts)
