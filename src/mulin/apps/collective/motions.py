"""The motion text of each draft contract, amendment or payout, and the meetings that may pass it.

A resolution binds a draft only if its text equals this motion. Changing the wording here leaves
undecided any draft that has been voted on but is not yet in force.
"""

from __future__ import annotations

from datetime import date

from django.urls import reverse
from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.collective import queries
from mulin.apps.collective.models import Amendment, Contract, Payout
from mulin.core.meetings import drafts
from mulin.core.meetings.rules.statutory import MEMBER_ASSEMBLY, MEMBER_DELEGATES
from mulin.core.parsing import amounts

Draft = Contract | Payout | Amendment
OWNERS = "owners_major"  # trading with the common parts is a major matter (Civil Code 278)
PROCEDURES = {
    OWNERS: (OWNERS,),
    "collective": (MEMBER_ASSEMBLY.code, MEMBER_DELEGATES.code),
    "members_only": (MEMBER_ASSEMBLY.code,),
}


def get_draft_decision_category(row: Draft) -> str:
    """Return the key for which meetings may decide a draft; delegates may not on land compensation (art. 28)."""
    if not row.books.has_members:
        return OWNERS
    return "members_only" if isinstance(row, Payout) and row.source == Payout.Source.COMPENSATION else "collective"


def list_deciding_procedures(row: Draft) -> tuple[str, ...]:
    """Return the codes of the meeting procedures that may decide a draft."""
    return PROCEDURES[get_draft_decision_category(row)]


def _format_chinese_date(day: date) -> str:
    return f"{day.year}年{day.month}月{day.day}日"


def _format_chinese_amount(fen: int) -> str:
    return f"{amounts.format_hundredths(fen)}元"


def _format_lease_motion(row: Contract) -> str:
    with translation.override("zh-hans"):
        months = str(row.get_months_display())
    rise = (
        _format_chinese_amount(row.rise_fen)
        if row.rise_fen
        else f"{amounts.format_hundredths(row.rise)}%"
        if row.rise
        else ""
    )
    rises = f"，每{row.rise_years}年涨{rise}" if rise else ""
    term = f"{_format_chinese_date(row.starts_on)}至{_format_chinese_date(row.ends_on)}"
    return f"同意把{row.what}租给{row.tenant}：{term}，首年租金{_format_chinese_amount(row.yearly)}，{months}{rises}"


def _format_payout_motion(row: Payout) -> str:
    funds = (("公积金", row.reserve), ("公益金", row.welfare))
    aside = "".join(f"先提{name}{_format_chinese_amount(fen)}，" for name, fen in funds if fen)
    source = "土地补偿费" if row.source else "收益"
    total = _format_chinese_amount(row.fen)
    shared = _format_chinese_amount(row.shared)
    return f"同意“{row.title}”：{source}{total}，{aside}按表决当天的份额分配{shared}"


def _format_amendment_motion(row: Amendment) -> str:
    lease = f"{row.contract.tenant}租用{row.contract.what}"
    since = f"从{_format_chinese_date(row.first)}那一期起" if row.first else ""
    if row.first == queries.get_arrears_due_date(row.contract):
        since = "从旧账欠租起"
    if row.kind == Amendment.Kind.REMISSION:
        return f"同意减免{lease}的租金：{since}共减免{_format_chinese_amount(row.fen)}"
    parts = [
        since and f"{since}年租金改为{_format_chinese_amount(row.fen)}",
        f"租期改到{_format_chinese_date(row.ends_on)}" if row.ends_on else "",
    ]
    return f"同意变更{lease}的合同：{'，'.join(filter(None, parts))}"


def format_draft_motion(row: Draft) -> str:
    """Return the motion text for a draft, always in Chinese because it is stored."""
    if isinstance(row, Amendment):
        text = f"{_format_amendment_motion(row)}（{row.thread.number} 第{row.order}次变更）。"
    else:
        motion = _format_lease_motion(row) if isinstance(row, Contract) else _format_payout_motion(row)
        text = f"{motion}（{row.thread.number}）。"
    return " ".join(text.split())


def matches_draft_motion(row: Draft, text: str) -> bool:
    """Return whether a resolution's text equals a draft's motion, ignoring whitespace."""
    return "".join(text.split()) == "".join(format_draft_motion(row).split())


def find_undecided_draft(number: str) -> Draft | None:
    """Return the payout, contract or amendment on a thread that awaits a resolution, or None."""
    return (
        Payout.objects.filter(thread__number=number, state="draft", in_force_on=None).first()
        or Contract.objects.filter(thread__number=number, state="draft", in_force_on=None).first()
        or Amendment.objects.filter(contract__thread__number=number, state="draft").first()
    )


def _build_draft_proposal_for_meeting(number: str) -> drafts.DraftProposal | None:
    row = find_undecided_draft(number)
    if row is None:
        return None
    if isinstance(row, Payout):
        duty = f"发放“{row.title}”"
        due = row.pay_on
    elif isinstance(row, Contract):
        duty = f"签订{row.what}的合同"
        due = row.starts_on
    else:
        duty = f"把{row.contract.what}合同的变更书面告知承租方"
        due = date.min
    return drafts.DraftProposal(format_draft_motion(row), get_draft_decision_category(row), duty, due)


def _find_step_after_resolution(resolution: str) -> drafts.DraftNextStep | None:
    if plan := Payout.objects.filter(resolution=resolution, state="decided").first():
        href = reverse("collective:payout", args=[plan.thread.number])
        return drafts.DraftNextStep(_("发放收益"), href, _("各户金额已核算，请导出签收单或银行代发文件，发放后登记。"))
    if lease := Contract.objects.filter(resolution=resolution, state="draft").first():
        href = f"{reverse('collective:contract', args=[lease.thread.number])}?do=sign"
        return drafts.DraftNextStep(_("登记签订"), href, _("合同已获批准，签订后请登记并上传原件。"))
    return None


def register_draft_motion_provider() -> None:
    """Register draft contracts, amendments and payouts as a source of motions for meetings."""
    drafts.register("collective", drafts.DraftSource(_build_draft_proposal_for_meeting, _find_step_after_resolution))
