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
    "code": gettext_lazy("谁来选"),
    "seats": gettext_lazy("选几位"),
    "term_years": gettext_lazy("一届几年"),
    "list_days": gettext_lazy("名单提前几天公布"),
    "objection_days": gettext_lazy("对名单几天内申诉"),
    "ruling_days": gettext_lazy("申诉几天内处理"),
    "proposers": gettext_lazy("谁能提名"),
    "nomination": gettext_lazy("候选人怎么产生"),
    "surplus": gettext_lazy("候选人要多几位"),
    "margin": gettext_lazy("差额怎么算"),
    "turnout": gettext_lazy("多少人投票才有效"),
    "majority": gettext_lazy("多少票当选"),
    "second": gettext_lazy("名额没选满"),
    "proxies": gettext_lazy("一个人最多代几位"),
    "proxy_days": gettext_lazy("委托提前几天办好"),
    "mobile_keepers": gettext_lazy("流动票箱至少几人跟着"),
    "void": gettext_lazy("一个职务多选了"),
    "two_posts": gettext_lazy("一张票选同一人任两职"),
    "relatives": gettext_lazy("近亲属都够票"),
    "woman": gettext_lazy("妇女成员"),
    "handover_days": gettext_lazy("几天内移交工作"),
}
CHOICES = {
    "nomination": {
        "named": gettext_lazy("提名以后审查"),
        "vote": gettext_lazy("选民投票提名，按得票多少确定"),
        "self": gettext_lazy("自荐直选：本人报名，选民也可以写别人"),
    },
    "margin": {
        "total": gettext_lazy("各职务合起来算"),
        "each": gettext_lazy("每个职务的候选人都要多于名额"),
    },
    "void": {"post": gettext_lazy("只有这个职务的部分无效"), "whole": gettext_lazy("整张票无效")},
    "two_posts": {
        "higher": gettext_lazy("只算较高的职务"),
        "void": gettext_lazy("这个人的两处都无效"),
        "down": gettext_lazy("只算较高的职务；没当选的，票数加到较低的职务上"),
    },
    "relatives": {
        "post": gettext_lazy("职务高的留任；职务相同，票多的留任"),
        "agree": gettext_lazy("都算够票，上任以前要有一位退出"),
    },
    "woman": {
        "reserved": gettext_lazy("没有妇女当选，最后一个名额留给妇女"),
        "free": gettext_lazy("不留名额"),
    },
}
_WHO = {
    "residents": gettext_lazy("登记参加选举的全体居民"),
    "households": gettext_lazy("每户一位代表"),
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
    said = _("审查时请核实：年满 18 周岁，没有被剥夺政治权利。")
    if rules.held_in == "village":
        said += _(
            "被开除党籍、因犯罪受过刑事处罚、利用宗族或黑恶势力从事非法活动、组织或参加非法宗教或邪教活动的，"
            "不得作为候选人（村民委员会组织法第十八条）。"
        )
    return said


def describe_how_to_object(rules: ElectionRules) -> str:
    """Return the instructions for objecting to an election result."""
    said = _("对结果有异议，可以向%(committee)s或者%(higher)s提出：当面、书面，或者用邻里卡在本次选举的网页上提。")
    said %= {"committee": get_deciding_body_name(rules, "committee"), "higher": get_deciding_body_name(rules, "higher")}
    said += _("可以要求重新计票；处理结果和理由会公布。")
    if rules.held_in == "village":
        said += _("贿选、伪造选票等，还可以向乡镇或县级人大、政府举报（村民委员会组织法第二十一条）。")
    return said


def format_required_vote_share(one: Share) -> str:
    """Format a required share in words, such as "more than half"."""
    part = f"{one.of}/{one.out_of}"
    if one.strictly:
        return _("超过一半") if part == "1/2" else _("超过 %(part)s") % {"part": part}
    return _("至少 %(part)s") % {"part": part}


def _describe_proposers(rules: ElectionRules) -> str:
    if rules.body == "branch":
        return _("本人自荐，党员、居民或者党组织推荐")
    if rules.proposers == 1:
        return _("党组织，或者登记参加选举的人")
    return _("党组织，或者至少 %(n)s 名选民联名") % {"n": rules.proposers}


def _describe_each_election_rule(rules: ElectionRules) -> dict[str, str]:
    base = _("应到的人里%(share)s赞成") if rules.base == "entitled" else _("参加投票的人里%(share)s赞成")
    second = _("得票多的再选一次，票多的当选，在已投的票里要%(share)s")
    days = ("list_days", "objection_days", "ruling_days", "handover_days", *(["proxy_days"] if rules.proxies else []))
    keepers = rules.mobile_keepers
    return {
        "code": str(_WHO[rules.code]),
        "seats": _("%(least)s 到 %(most)s 人") % {"least": rules.least_seats, "most": rules.most_seats},
        "term_years": ngettext("%(n)s 年", "%(n)s 年", rules.term_years) % {"n": rules.term_years},
        **{name: ngettext("%(n)s 天", "%(n)s 天", n) % {"n": n} for name in days if (n := getattr(rules, name))},
        "proposers": _describe_proposers(rules),
        "surplus": _("比名额多%(share)s") % {"share": format_required_vote_share(rules.surplus)}
        if rules.surplus
        else _("多于名额"),
        "turnout": _("有选举权的人里%(share)s") % {"share": format_required_vote_share(rules.turnout)},
        "majority": base % {"share": format_required_vote_share(rules.majority)},
        "second": second % {"share": format_required_vote_share(rules.second)}
        if rules.second
        else _("得票多的再选一次，票数的要求不变"),
        "proxies": _("%(n)s 位，要书面委托；候选人不能代") % {"n": rules.proxies} if rules.proxies else _("不能委托"),
        "mobile_keepers": ngettext("%(n)s 人", "%(n)s 人", keepers) % {"n": keepers} if keepers else "",
        **{name: str(choices[getattr(rules, name)]) for name, choices in CHOICES.items()},
        **({"nomination": ""} if rules.nomination == "named" else {}),
        **({"surplus": "", "margin": ""} if rules.nomination == "self" else {}),
    }


def list_election_rule_descriptions(rules: ElectionRules) -> Iterator[ProcedureFigure]:
    """Yield every rule of this kind of election, in words and with its legal source."""
    words = _describe_each_election_rule(rules)
    for name, title in LABELS.items():
        if words.get(name):
            source = rules.sources.get(name, "")
            cited = parse_citation(source)
            checked = source != UNVERIFIED
            said = str(cited) if cited else source if checked else ""
            law = parse_citation(SHIPPED[rules.code].get_legal_source(name))
            if law and not cited:  # a stricter local figure
                said = f"{said} · {law}"
            yield ProcedureFigure(
                name, str(title), words[name], said, checked, bool(law), law.law.since if law else None
            )


def get_election_rule_description(rules: ElectionRules, name: str) -> ProcedureFigure:
    """Return one election rule by name, in words and with its legal source."""
    return next(one for one in list_election_rule_descriptions(rules) if one.name == name)


def format_rule_citation(rules: ElectionRules, name: str) -> str:
    """Format an election rule with its source, for quoting in a refusal or a result."""
    one = get_election_rule_description(rules, name)
    return _("%(title)s：%(words)s（%(ground)s）。") % {"title": one.title, "words": one.words, "ground": one.ground}
