"""An election's rules in words, each with its legal source."""

from __future__ import annotations

from collections.abc import Iterator

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop, ngettext

from mulin.apps.election.rules.defaults import SHIPPED, ElectionRules
from mulin.core.meetings.rules.laws import parse_citation
from mulin.core.meetings.rules.procedure import UNVERIFIED
from mulin.core.meetings.rules.procedure_text import ProcedureFigure
from mulin.engines.tally import Share

POSTS = ("head", "deputy", "member")  # the highest first
OFFICES = {
    "committee": dict(zip(POSTS, (gettext_noop("主任"), gettext_noop("副主任"), gettext_noop("委员")), strict=True)),
    "branch": dict(zip(POSTS, (gettext_noop("书记"), gettext_noop("副书记"), gettext_noop("委员")), strict=True)),
}
LABELS = {
    "code": gettext_lazy("选举人"),
    "seats": gettext_lazy("应选名额"),
    "term_years": gettext_lazy("任期"),
    "list_days": gettext_lazy("名单提前公布天数"),
    "objection_days": gettext_lazy("名单申诉期（天）"),
    "ruling_days": gettext_lazy("申诉处理期限（天）"),
    "proposers": gettext_lazy("提名人"),
    "nomination": gettext_lazy("候选人产生方式"),
    "surplus": gettext_lazy("差额数量"),
    "margin": gettext_lazy("差额计算方式"),
    "turnout": gettext_lazy("有效参选比例"),
    "majority": gettext_lazy("当选条件"),
    "second": gettext_lazy("另行选举"),
    "proxies": gettext_lazy("接受委托人数上限"),
    "proxy_days": gettext_lazy("委托提前办理天数"),
    "mobile_keepers": gettext_lazy("流动票箱随行人数下限"),
    "void": gettext_lazy("同一职务多选"),
    "two_posts": gettext_lazy("同一人被选任两职"),
    "relatives": gettext_lazy("近亲属同时当选"),
    "woman": gettext_lazy("妇女成员"),
    "handover_days": gettext_lazy("工作移交期限（天）"),
}
CHOICES = {
    "nomination": {
        "named": gettext_lazy("提名后审查"),
        "vote": gettext_lazy("选民投票提名，按得票多少确定"),
        "self": gettext_lazy("自荐直选：本人报名，选民也可另选他人"),
    },
    "margin": {
        "total": gettext_lazy("各职务合并计算"),
        "each": gettext_lazy("每个职务的候选人均须多于名额"),
    },
    "void": {"post": gettext_lazy("仅该职务部分无效"), "whole": gettext_lazy("整张票无效")},
    "two_posts": {
        "higher": gettext_lazy("只计较高职务"),
        "void": gettext_lazy("两处均无效"),
        "down": gettext_lazy("先计较高职务，落选则票数计入较低职务"),
    },
    "relatives": {
        "post": gettext_lazy("职务高者留任；职务相同的，得票多者留任"),
        "agree": gettext_lazy("得票均有效，任职前须有一人退出"),
    },
    "woman": {
        "reserved": gettext_lazy("如无妇女当选，最后一个名额留给妇女"),
        "free": gettext_lazy("不专设名额"),
    },
}
_ELECTORATES = {
    "residents": gettext_lazy("登记参加选举的全体居民"),
    "households": gettext_lazy("每户一名代表"),
    "representatives": gettext_lazy("居民代表"),
    "villagers": gettext_lazy("登记参加选举的全体村民"),
    "party": gettext_lazy("党员和居民推荐，上级党委确定候选人，党员选举"),
}


def get_elected_office_title(rules: ElectionRules, post: str) -> str:
    """Return the translated title of a post, such as head or deputy, under these rules."""
    return _(OFFICES[rules.body][post])


def get_deciding_body_name(rules: ElectionRules, body: str) -> str:
    """Return the name of the body that ruled on a result: the election committee or the higher body."""
    if body == "higher":
        return _("上级党委") if rules.party else _("街道（乡镇）")
    return _("本级党组织") if rules.party else _("选举委员会")


def describe_eligibility_criteria(rules: ElectionRules) -> str:
    """Return the criteria that an eligibility check must verify, since no record shows them."""
    if rules.party:
        return _("审查时请核实：是本支部有被选举权的正式党员。")

    text = _("审查时请核实：年满 18 周岁，没有被剥夺政治权利。")
    if rules.held_in == "village":
        text += _(
            "被开除党籍、因犯罪受过刑事处罚、利用宗族或黑恶势力从事非法活动、组织或参加非法宗教或邪教活动的，"
            "不得作为候选人（村民委员会组织法第十八条）。"
        )

    return text


def describe_how_to_object(rules: ElectionRules) -> str:
    """Return the instructions for objecting to an election result."""
    text = _("对结果有异议的，可向%(committee)s或%(higher)s当面或书面提出，也可用邻里卡登录本次选举的网页提出。")
    text %= {"committee": get_deciding_body_name(rules, "committee"), "higher": get_deciding_body_name(rules, "higher")}
    text += _("可以要求重新计票，处理结果和理由将予公布。")
    if rules.held_in == "village":
        text += _("贿选、伪造选票等，还可以向乡镇或县级人大、政府举报（村民委员会组织法第二十一条）。")
    return text


def format_required_vote_share(share: Share) -> str:
    """Format a required share in words, such as "more than half"."""
    fraction = f"{share.of}/{share.out_of}"
    if share.strictly:
        return _("过半数") if fraction == "1/2" else _("超过 %(part)s") % {"part": fraction}
    return _("至少 %(part)s") % {"part": fraction}


def _describe_proposers(rules: ElectionRules) -> str:
    if rules.party:
        return _("本人自荐，或由党员、居民、党组织推荐")
    if rules.proposers == 1:
        return _("党组织或登记参加选举的人员")
    return _("党组织，或至少 %(n)s 名选民联名") % {"n": rules.proposers}


def _describe_surplus(rules: ElectionRules) -> str:
    if rules.nomination == "self":
        return ""
    if rules.surplus:
        return _("比应选名额多%(share)s") % {"share": format_required_vote_share(rules.surplus)}
    return _("多于名额")


def _describe_second_vote(rules: ElectionRules) -> str:
    if not rules.second:
        return _("对得票较多者再次投票，当选票数不变")
    second_vote = _("得票较多者再次投票，得票多的当选，且得票占已投选票%(share)s")
    return second_vote % {"share": format_required_vote_share(rules.second)}


def _describe_proxies(rules: ElectionRules) -> str:
    if not rules.proxies:
        return _("不能委托")
    return _("%(n)s 人，须书面委托；候选人不得接受委托") % {"n": rules.proxies}


def _describe_periods(rules: ElectionRules) -> dict[str, str]:
    period_names = ["list_days", "objection_days", "ruling_days", "handover_days"]
    if rules.proxies:
        period_names.append("proxy_days")

    descriptions = {}
    for name in period_names:
        days = getattr(rules, name)
        if days:
            descriptions[name] = ngettext("%(n)s 天", "%(n)s 天", days) % {"n": days}
    return descriptions


def _describe_each_election_rule(rules: ElectionRules) -> dict[str, str]:
    """Return the rules in words, by name; a rule that is missing or empty here is not shown."""
    majority = _("应到人员%(share)s赞成") if rules.base == "entitled" else _("参加投票人员%(share)s赞成")
    descriptions = {
        "code": str(_ELECTORATES[rules.code]),
        "seats": _("%(least)s 至 %(most)s 人") % {"least": rules.least_seats, "most": rules.most_seats},
        "term_years": ngettext("%(n)s 年", "%(n)s 年", rules.term_years) % {"n": rules.term_years},
        "proposers": _describe_proposers(rules),
        "surplus": _describe_surplus(rules),
        "turnout": _("有选举权的人员%(share)s") % {"share": format_required_vote_share(rules.turnout)},
        "majority": majority % {"share": format_required_vote_share(rules.majority)},
        "second": _describe_second_vote(rules),
        "proxies": _describe_proxies(rules),
        **_describe_periods(rules),
    }

    keepers = rules.mobile_keepers
    if keepers:
        descriptions["mobile_keepers"] = ngettext("%(n)s 人", "%(n)s 人", keepers) % {"n": keepers}

    descriptions |= {name: str(choices[getattr(rules, name)]) for name, choices in CHOICES.items()}
    if rules.nomination == "named":  # the default way of nominating; only a departure from it gets a line
        descriptions["nomination"] = ""
    if rules.nomination == "self":  # candidates who sign up themselves need not outnumber the seats
        descriptions["margin"] = ""

    return descriptions


def list_election_rule_descriptions(rules: ElectionRules) -> Iterator[ProcedureFigure]:
    """Yield every rule of this kind of election, in words and with its legal source.

    A rule's source is a citation of a law, UNVERIFIED, "" for a custom, or the free text that a place gave when it
    changed the rule. Where the shipped rule cites a law, a place may only make it stricter. That law still applies
    then, so it is shown after the place's text, and `binds` and `since` always come from the shipped rule.
    """
    descriptions = _describe_each_election_rule(rules)
    for name, title in LABELS.items():
        if not descriptions.get(name):
            continue

        source = rules.sources.get(name, "")
        is_verified = source != UNVERIFIED
        citation = parse_citation(source)
        shipped_citation = parse_citation(SHIPPED[rules.code].get_legal_source(name))

        if citation:
            source_text = str(citation)
        else:
            source_text = source if is_verified else ""
            if shipped_citation:
                source_text = f"{source_text} · {shipped_citation}"

        yield ProcedureFigure(
            name=name,
            title=str(title),
            words=descriptions[name],
            source=source_text,
            checked=is_verified,
            binds=bool(shipped_citation),
            since=shipped_citation.law.since if shipped_citation else None,
        )


def get_election_rule_description(rules: ElectionRules, name: str) -> ProcedureFigure:
    """Return one election rule by name, in words and with its legal source."""
    return next(description for description in list_election_rule_descriptions(rules) if description.name == name)


def format_rule_citation(rules: ElectionRules, name: str) -> str:
    """Format an election rule with its source, for quoting in a refusal or a result; "" if the rule is not set."""
    if not _describe_each_election_rule(rules).get(name):  # such as a period of no days
        return ""

    description = get_election_rule_description(rules, name)
    return _("%(title)s：%(words)s（%(ground)s）。") % {
        "title": description.title,
        "words": description.words,
        "ground": description.ground,
    }
