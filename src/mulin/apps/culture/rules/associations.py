"""Pure rules of associations: who may found one, filing requirements and state transitions."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from datetime import date

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from mulin.core import parsing
from mulin.core.i18n.stored_titles import translate_stored_text
from mulin.core.parsing import amounts
from mulin.core.refusals import Refusal, require

IDEA = "idea"
FILED = "filed"
REGISTERED = "registered"
ASLEEP = "asleep"
CLOSED = "closed"
ACTIVE = (FILED, REGISTERED)
STEPS: dict[str, dict[str, str]] = {  # entry type: {state before: state after}
    "association_begun": {"": IDEA},
    "association_applied": {IDEA: IDEA},
    "association_returned": {IDEA: IDEA},
    "association_filed": {IDEA: FILED},
    "association_registered": {IDEA: REGISTERED, FILED: REGISTERED},
    "association_asleep": {FILED: ASLEEP, REGISTERED: ASLEEP},
    "association_woke": {ASLEEP: ""},  # to where it stood before
    "association_closed": dict.fromkeys([IDEA, FILED, REGISTERED, ASLEEP], CLOSED),
}


def require_association_step(state: str, verb: str) -> None:
    """Refuse a type of entry that an association's state does not allow."""
    require(state in STEPS[verb], _("社团状态已变化，无法执行此操作，请刷新页面。"))


def compute_association_state(verbs: Iterable[str]) -> str:
    """Return an association's state after these entry types, ignoring those that are not transitions.

    >>> entries = ["association_begun", "association_registered", "money", "association_asleep", "association_woke"]
    >>> compute_association_state(entries)
    'registered'
    """
    state = ""
    previous_state = ""
    for verb in verbs:
        if verb in STEPS:
            require_association_step(state, verb)
            next_state = STEPS[verb][state] or previous_state  # an empty target means going back
            previous_state = state
            state = next_state
    return state


@dataclass(frozen=True)
class FilingRequirements:
    """The requirements of a filing step from a given day: members, funds in fen, documents and legal source."""

    starts_on: date
    members: int
    fen: int
    papers: tuple[str, ...]
    source: str

    @property
    def translated_papers(self) -> list[str]:
        """Return the required documents, with the default ones translated into the visitor's language."""
        return [translate_stored_text(paper) for paper in self.papers]


# In force until a sub-district enters its own. The texts are stored in the register, so they are in Chinese.
DEFAULT_REQUIREMENTS = {
    FILED: FilingRequirements(
        starts_on=date(1998, 10, 25),
        members=10,
        fen=0,
        papers=(
            gettext_noop("备案申请表"),
            gettext_noop("章程"),
            gettext_noop("负责人的身份证明"),
            gettext_noop("成员名单"),
            gettext_noop("居（村）委会的意见"),
        ),
        source=gettext_noop("本地做法，不是法律的要求；各地不同，请照本地民政部门的办法改"),
    ),
    REGISTERED: FilingRequirements(
        starts_on=date(1998, 10, 25),
        members=50,
        fen=30_000_00,
        papers=(
            gettext_noop("申请书"),
            gettext_noop("业务主管单位的批准文件"),
            gettext_noop("验资报告"),
            gettext_noop("场所使用权证明"),
            gettext_noop("发起人和负责人的身份证明"),
            gettext_noop("章程草案"),
        ),
        source=gettext_noop("《社会团体登记管理条例》第十条、第十一条"),
    ),
}


def require_filing_requirements_met(
    terms: FilingRequirements, *, members: int, fen: int, papers: Collection[str]
) -> None:
    """Refuse unless the filing requirements are met, naming everything that is missing."""
    problems = []
    if members < terms.members:
        problems.append(_("成员须达到 %(least)s 人，现有 %(n)s 人。") % {"least": terms.members, "n": members})
    if fen < terms.fen:
        problems.append(_("活动资金须达到 %(least)s。") % {"least": amounts.format_amount(terms.fen)})
    if missing := [paper for paper in terms.papers if paper not in papers]:
        problems.append(_("缺少材料：%(papers)s。") % {"papers": _("、").join(map(translate_stored_text, missing))})

    if problems:
        source_note = _("依据：%(source)s。") % {"source": translate_stored_text(terms.source)}
        raise Refusal(" ".join([*problems, source_note]))


NEIGHBOURS = "neighbours"
FOUNDERS = {
    NEIGHBOURS: gettext_lazy("居民自发成立，非营利"),
    "committee": gettext_lazy("居（村）委会下属机构"),
    "owners": gettext_lazy("业委会或楼栋自治组织"),
    "business": gettext_lazy("商店、公司或其他营利组织"),
}
EXCLUDED = gettext_lazy(
    "居（村）委会下属机构、业委会、楼栋自治组织和营利组织不属于社团。请在“单位与组织”中登记，登记后同样可以举办活动。"
)
# The ending of a committee's or business's name, perhaps before a bracket: 桂花社区居委会, 好又多超市(二店).
_INELIGIBLE_NAME = re.compile(
    r"(居委会?|村委会?|业委会|[居村]民委员会|业主委员会|公司|超市|商行|药房|物业|店)(\([^()]*\))?$"
)


def require_resident_founders(founders: str, name: str) -> None:
    """Refuse a committee or business as an association, judged by its founders and the end of its name."""
    require(founders == NEIGHBOURS, EXCLUDED)
    clean_name = parsing.normalize_input(name).strip()
    require(not _INELIGIBLE_NAME.search(clean_name), EXCLUDED)


_CREDIT_CODE_ALPHABET = "0123456789ABCDEFGHJKLMNPQRTUWXY"


def parse_credit_code(text: str) -> str:
    """Normalise and validate a social organisation's unified social credit code (GB 32100-2015)."""
    code = re.sub(r"[\s-]", "", parsing.normalize_input(text)).upper()
    require(
        re.fullmatch(f"[{_CREDIT_CODE_ALPHABET}]{{18}}", code),
        _("统一社会信用代码应为 18 位数字和字母，不含 I、O、S、V、Z。"),
    )
    require(code[-1] == compute_credit_check_character(code[:-1]), _("代码有误，请对照登记证书核对。"))
    require(code[0] == "5", _("该代码不是民政部门核发的。社会组织的代码以 5 开头，企业以 9 开头。"))
    return code


def compute_credit_check_character(first: str) -> str:
    """Compute the check character of a unified social credit code from its first 17 characters.

    >>> compute_credit_check_character("91350100M000100Y4")
    '3'
    """
    weighted_sum = sum(_CREDIT_CODE_ALPHABET.index(character) * 3**position for position, character in enumerate(first))
    return _CREDIT_CODE_ALPHABET[-weighted_sum % len(_CREDIT_CODE_ALPHABET)]
