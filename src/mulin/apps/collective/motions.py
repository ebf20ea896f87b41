"""The motion text of each draft contract, amendment or payout, and the meetings that may pass it.

A resolution binds a draft only if its text equals this motion. Changing the wording here leaves
undecided any draft that has been voted on but is not yet in force.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date

from django.urls import reverse
from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.collective import queries
from mulin.apps.collective.models import Amendment, Contract, Payout
from mulin.core.i18n.date_formats import format_full_chinese_date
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


def get_draft_decision_category(draft: Draft) -> str:
    """Return the key for which meetings may decide a draft; delegates may not on land compensation (art. 28)."""
    if not draft.books.has_members:
        return OWNERS
    if isinstance(draft, Payout) and draft.source == Payout.Source.COMPENSATION:
        return "members_only"
    return "collective"


def list_deciding_procedures(draft: Draft) -> tuple[str, ...]:
    """Return the codes of the meeting procedures that may decide a draft."""
    return PROCEDURES[get_draft_decision_category(draft)]


def _format_chinese_amount(fen: int) -> str:
    return f"{amounts.format_hundredths(fen)}元"


def _format_lease_motion(contract: Contract) -> str:
    """Return the motion to lease an asset: the tenant, the term, the first year's rent and how it is paid and rises."""
    # `months` is the number of months between payments. Its label reads, for example, "paid quarterly".
    with translation.override("zh-hans"):
        payment_interval = str(contract.get_months_display())
    if contract.first_due_on:
        payment_interval += f"，首期{format_full_chinese_date(contract.first_due_on)}前交"

    # Every `rise_years` years, the rent may rise by a fixed amount (`rise_fen`) or by a percentage (`rise`). The
    # percentage is stored in hundredths, so 550 is 5.5%.
    if contract.rise_fen:
        rise = _format_chinese_amount(contract.rise_fen)
    elif contract.rise:
        rise = f"{amounts.format_hundredths(contract.rise)}%"
    else:
        rise = ""

    rise_clause = f"，每{contract.rise_years}年涨{rise}" if rise else ""
    term = f"{format_full_chinese_date(contract.starts_on)}至{format_full_chinese_date(contract.ends_on)}"
    yearly_rent = _format_chinese_amount(contract.yearly)
    return f"同意把{contract.what}租给{contract.tenant}：{term}，首年租金{yearly_rent}，{payment_interval}{rise_clause}"


def _format_payout_motion(payout: Payout) -> str:
    funds = (("公积金", payout.reserve), ("公益金", payout.welfare))
    funds_clause = "".join(f"先提{name}{_format_chinese_amount(fen)}，" for name, fen in funds if fen)
    is_land_compensation = bool(payout.source)  # the only other source, `Source.GAIN`, is stored as ""
    source = "土地补偿费" if is_land_compensation else "收益"
    total = _format_chinese_amount(payout.fen)
    shared_amount = _format_chinese_amount(payout.shared_fen)
    return f"同意“{payout.title}”：{source}{total}，{funds_clause}按表决当天的份额分配{shared_amount}"


def _format_amendment_start(amendment: Amendment) -> str:
    """Return the clause that says from which instalment of rent an amendment applies.

    `amendment.first` is that instalment's due date, or None if only the end of the lease changes. Arrears carried
    over from the old books count as an instalment too, with a made-up due date just before rent tracking starts.
    """
    starts_with_old_arrears = amendment.first == queries.get_arrears_due_date(amendment.contract)
    if starts_with_old_arrears:
        return "从旧账欠租起"
    if amendment.first:
        return f"从{format_full_chinese_date(amendment.first)}那一期起"
    return ""


def _format_amendment_motion(amendment: Amendment) -> str:
    lease = f"{amendment.contract.tenant}租用{amendment.contract.what}"
    since = _format_amendment_start(amendment)

    # `amendment.fen` is the total waived for a remission, and the new yearly rent for a change of terms.
    if amendment.kind == Amendment.Kind.REMISSION:
        return f"同意减免{lease}的租金：{since}共减免{_format_chinese_amount(amendment.fen)}"

    changes = []
    changes_rent = amendment.first is not None
    if changes_rent:
        changes.append(f"{since}年租金改为{_format_chinese_amount(amendment.fen)}")
    if amendment.ends_on:
        changes.append(f"租期改到{format_full_chinese_date(amendment.ends_on)}")
    return f"同意变更{lease}的合同：{'，'.join(changes)}"


def format_draft_motion(draft: Draft) -> str:
    """Return the motion text for a draft, always in Chinese because it is stored."""
    if isinstance(draft, Amendment):
        text = f"{_format_amendment_motion(draft)}（{draft.thread.number} 第{draft.order}次变更）。"
    elif isinstance(draft, Contract):
        text = f"{_format_lease_motion(draft)}（{draft.thread.number}）。"
    else:
        text = f"{_format_payout_motion(draft)}（{draft.thread.number}）。"
    return " ".join(text.split())


def matches_draft_motion(draft: Draft, text: str) -> bool:
    """Return whether a resolution's text equals a draft's motion, ignoring whitespace."""
    return "".join(text.split()) == "".join(format_draft_motion(draft).split())


def find_undecided_draft(number: str) -> Draft | None:
    """Return the payout, contract or amendment on a thread that awaits a resolution, or None."""
    return (
        Payout.objects.filter(thread__number=number, state="draft", in_force_on=None).first()
        or Contract.objects.filter(thread__number=number, state="draft", in_force_on=None).first()
        or Amendment.objects.filter(contract__thread__number=number, state="draft").first()
    )


def _format_draft_duty(draft: Draft) -> str:
    if isinstance(draft, Payout):
        return f"发放“{draft.title}”"
    if isinstance(draft, Contract):
        return f"签订{draft.what}的合同"
    return f"变更{draft.contract.what}的合同"


def _build_draft_proposal_for_meeting(number: str) -> drafts.DraftProposal | None:
    draft = find_undecided_draft(number)
    if draft is None:
        return None

    if isinstance(draft, Payout):
        due_on = draft.pay_on
    elif isinstance(draft, Contract):
        due_on = draft.starts_on
    else:
        due_on = date.min  # no day of its own: the vote then sets the earliest possible one

    return drafts.DraftProposal(
        motion=format_draft_motion(draft),
        subject=get_draft_decision_category(draft),
        duty=_format_draft_duty(draft),
        due=due_on,
        owner=str(draft.books.group.uuid),
    )


def _find_adopted_draft(resolution: str) -> Draft | None:
    return (
        Payout.objects.filter(resolution=resolution).first()
        or Contract.objects.filter(resolution=resolution).first()
        or Amendment.objects.filter(resolution=resolution).first()
    )


def _find_outcome_of_resolution(resolution: str) -> drafts.DraftOutcome | None:
    """Return how far a resolution's draft has come. A payout is carried out once no household is still owed."""
    draft = _find_adopted_draft(resolution)
    if draft is None:
        return None

    outcome = drafts.DraftOutcome(draft.thread.number, _format_draft_duty(draft))
    if isinstance(draft, Amendment):
        return replace(outcome, text="合同已按决议变更。", done_on=draft.in_force_on, needs_work=False)
    if isinstance(draft, Payout) and draft.state == Payout.State.PAID:
        return replace(outcome, text=f"已向成员发放{_format_chinese_amount(draft.paid)}。", done_on=draft.pay_on)
    if isinstance(draft, Contract) and draft.signed_on:
        return replace(outcome, text="合同已签订。", done_on=draft.signed_on)
    if isinstance(draft, Contract) and draft.state == Contract.State.DROPPED:
        return replace(outcome, text="合同草案已作废，不再签订。", is_dropped=True)
    return outcome


def _find_step_after_resolution(resolution: str) -> drafts.DraftNextStep | None:
    if payout := Payout.objects.filter(resolution=resolution, state="decided").first():
        href = reverse("collective:payout", args=[payout.thread.number])
        return drafts.DraftNextStep(_("发放收益"), href, _("各户金额已核算，请导出签收单或银行代发文件，发放后登记。"))
    if lease := Contract.objects.filter(resolution=resolution, state="draft").first():
        href = f"{reverse('collective:contract', args=[lease.thread.number])}?do=sign"
        return drafts.DraftNextStep(_("登记签订"), href, _("合同已获批准，签订后请登记并上传原件。"))
    return None


def register_draft_motion_provider() -> None:
    """Register draft contracts, amendments and payouts as a source of motions for meetings."""
    source = drafts.DraftSource(
        _build_draft_proposal_for_meeting, _find_step_after_resolution, _find_outcome_of_resolution
    )
    drafts.register("collective", source)
