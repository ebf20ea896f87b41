"""Text formatting of a collective's board, shared by the web page and the printed statement.

A `lease` is the dict of `board.serialize_lease`, with amounts in fen. `price` is its yearly rent for a square metre,
`usual` the median price of the comparable contracts nearby, and `others` their number. `counts_from` is the day from
which rent is tracked, or "". `insider` names the officer of the collective who is behind the tenant, or is "".
`ground` is the contract's legal basis, such as a meeting's resolution.
A board's `came` and `went` are its income and spending, as pairs of kind and amount.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date
from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from mulin.apps.collective.models import KINDS, Asset, Contract, Payout, Portion
from mulin.apps.collective.rules import rent
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.parsing import amounts
from mulin.rounding import divide_half_up

BoardData = dict[str, Any]
Pairs = list[tuple[str, str]]
Ground = Contract.Ground
MONTHS = dict(Contract.MONTHS)
FOUND = {choice.value: choice.label for choice in Contract.Found}
_PAYOUT_SENTENCES = {
    "draft": gettext_lazy("%(title)s：拟于%(day)s向成员分配 %(sum)s，待会议表决。"),
    "decided": gettext_lazy("%(title)s：已通过，定于%(day)s向成员发放 %(sum)s。"),
    "partly": gettext_lazy("%(title)s：已向成员发放 %(sum)s，尚有 %(unpaid)s 待发放。"),
    "paid": gettext_lazy("%(title)s：已于%(day)s向成员发放 %(sum)s。"),
}


def format_date_range(first: date | str, last: date | str) -> str:
    return _("%(first)s至%(last)s") % {"first": format_full_date(first), "last": format_full_date(last)}


def format_yuan(fen: int) -> str:
    """Format an amount of fen as yuan, always with two decimals."""
    sign = "−" if fen < 0 else ""
    yuan, odd_fen = divmod(abs(fen), 100)
    return _("%(n)s 元") % {"n": f"{sign}{yuan:,}.{odd_fen:02d}"}


def format_shares(hundredths: int) -> str:
    """Format hundredths of a share as a number of shares."""
    return _("%(n)s 股") % {"n": amounts.format_hundredths(hundredths)}


@dataclass(frozen=True)
class LeaseDescription:
    """A contract as display text; `warnings` are the points a reader should not miss."""

    number: str
    what: str
    tenant: str
    term: str
    rent: str
    price: str
    payment_status: str
    legal_basis: str
    warnings: list[str]

    @property
    def facts(self) -> Pairs:
        """Return (label, text) pairs for the lease's non-empty fields."""
        labels = (_("承租方"), _("租期"), _("租金"), _("单价"), _("交租情况"), _("决策依据"))
        texts = (self.tenant, self.term, self.rent, self.price, self.payment_status, self.legal_basis)
        return [(label, text) for label, text in zip(labels, texts, strict=True) if text]


def _describe_due_day(first_due_on: date, months: int) -> str:
    if months == rent.ONCE:
        return _("，%(day)s前交") % {"day": format_full_date(first_due_on)}
    return _("，首期%(day)s前交，以后各期顺延") % {"day": format_full_date(first_due_on)}


def _describe_rent(lease: BoardData) -> str:
    text = _("每年 %(sum)s，%(how)s") % {"sum": format_yuan(lease["yearly"]), "how": MONTHS[lease["months"]]}
    if lease.get("first_due_on"):
        text += _describe_due_day(date.fromisoformat(lease["first_due_on"]), lease["months"])

    if lease["rise"]:
        every_n_years = ngettext("，每 %(n)s 年递增 %(rise)s%%", "，每 %(n)s 年递增 %(rise)s%%", lease["rise_years"])
        rise_template = _("，每年递增 %(rise)s%%") if lease["rise_years"] == 1 else every_n_years
        text += rise_template % {"n": lease["rise_years"], "rise": amounts.format_hundredths(lease["rise"])}

    if lease.get("rise_fen"):
        rise_template = _("，每年递增 %(sum)s") if lease["rise_years"] == 1 else _("，每 %(n)s 年递增 %(sum)s")
        text += rise_template % {"n": lease["rise_years"], "sum": format_yuan(lease["rise_fen"])}
    if lease.get("remitted"):
        text += _("；经会议决定减免 %(sum)s") % {"sum": format_yuan(lease["remitted"])}

    return text


def _describe_price_comparison(lease: BoardData) -> str:
    if lease["price"] is None:
        return ""
    message_values = {"price": format_yuan(lease["price"]), "n": lease["others"], "usual": format_yuan(lease["usual"])}
    if not lease["others"]:
        return _("每平方米每年 %(price)s；附近暂无同类合同可比") % message_values
    return _("每平方米每年 %(price)s；附近同类合同 %(n)s 份，中位价 %(usual)s") % message_values


def describe_untracked_rent(lease: BoardData) -> str:
    """Describe a lease's rent before tracking began; return "" if it was tracked from the start."""
    message_values = {
        "since": format_full_date(lease["counts_from"] or lease["starts_on"]),
        "sum": format_yuan(lease.get("arrears", 0)),
    }
    if lease.get("arrears"):
        return _("%(since)s以前的租金未在此登记，旧账结转欠租 %(sum)s") % message_values
    if lease["counts_from"] > lease["starts_on"]:
        return _("%(since)s以前的租金未在此登记，交纳情况以旧账为准") % message_values

    return ""


def _describe_payment_status(lease: BoardData) -> str:
    cutoff = rent.get_public_arrears_cutoff(date.fromisoformat(lease["day"]))
    untracked_text = describe_untracked_rent(lease)
    message_values = {
        "day": format_full_date(cutoff),
        "owed": format_yuan(lease["owed"]),
        "paid": format_yuan(lease["paid"]),
    }
    if lease["owed"]:
        owed_text = _("欠租 %(owed)s（截至%(day)s）") % message_values
        if not untracked_text:
            return owed_text
        return _("%(one)s；%(other)s") % {"one": owed_text, "other": untracked_text}

    if untracked_text:
        return _("%(one)s；%(other)s") % {"one": untracked_text, "other": _("此后没有逾期满一个月的租金")}
    if lease["paid"]:
        return _("截至%(day)s的租金已交清") % message_values
    return _("暂无收款，也没有逾期满一个月的租金")


def _describe_legal_basis(lease: BoardData) -> str:
    if lease["ground"] == Ground.MINUTES:
        return _("小额合同，依据纪要：%(minutes)s") % lease
    if lease["ground"] != Ground.RESOLUTION:
        return str(Ground(lease["ground"]).label)
    if not lease["resolution"]:
        return _("暂无生效决议")
    return _("会议 %(meeting)s，决议 %(resolution)s") % lease


def _describe_contract_state(lease: BoardData) -> str:
    """Describe a contract's state and reason; statements frozen by older releases have no reason."""
    state = _("已在起租前解除") if lease.get("called_off_on") else str(Contract.State(lease["state"]).label)
    return " · ".join(filter(None, (state, lease.get("why"))))


def _list_lease_warnings(lease: BoardData) -> Iterator[str]:
    if lease["state"] != Contract.State.SIGNED:
        yield _describe_contract_state(lease)
    if lease["revoked"]:
        yield _("相关决议已撤销。")
    if lease["owed"]:
        yield _("欠租一个月以上。")

    if lease["price"] is not None and rent.is_underpriced(lease["price"], lease["usual"]):
        if lease["long"]:
            warning = _("租期较长，租金偏低：单价仅为附近同类的 %(n)s%%。")
        else:
            warning = _("租金偏低：单价仅为附近同类的 %(n)s%%。")
        yield warning % {"n": divide_half_up(100 * lease["price"], lease["usual"])}

    if lease["too_long"]:
        yield _("租期超过二十年，超过的部分无效（《民法典》第 705 条）。")

    if lease["insider"]:
        # A contract with an insider cannot be signed here unless that officer stood aside from the decision.
        # `Ground.BEFORE` marks an old contract that was entered as already signed, so it never passed that check.
        has_recused = lease["state"] == Contract.State.SIGNED and lease["ground"] != Ground.BEFORE
        warning = _("承租方是本组织任职人员%(insider)s本人，或其家人、公司。") % lease
        if has_recused:
            warning += _("表决时本人已回避。")
        yield warning


def build_lease_description(lease: BoardData) -> LeaseDescription:
    """Turn a lease's data for the public notice board into display text."""
    tenant = lease["tenant"]
    selection_method = lease["found"]  # how the tenant was found, such as by public tender; "" if not recorded
    if selection_method:
        tenant = _("%(tenant)s（%(found)s）") % {**lease, "found": FOUND[selection_method]}

    # Farmland contracted to member households is only listed for the record, and no rent is tracked for it. The
    # rent details and the warnings about leases do not apply, so its only warning is that the contract was voided.
    is_household_farmland = lease["ground"] == Ground.HOUSEHOLDS
    if is_household_farmland:
        rent_terms = ""
        price = ""
        payment_status = ""
        warnings = [_describe_contract_state(lease)] if lease["state"] == Contract.State.DROPPED else []
    else:
        rent_terms = _describe_rent(lease)
        price = _describe_price_comparison(lease)
        payment_status = _describe_payment_status(lease) if lease["state"] == Contract.State.SIGNED else ""
        warnings = list(_list_lease_warnings(lease))

    return LeaseDescription(
        number=lease["number"],
        what=lease["what"],
        tenant=tenant,
        term=format_date_range(lease["starts_on"], lease["ends_on"]),
        rent=rent_terms,
        price=price,
        payment_status=payment_status,
        legal_basis=_describe_legal_basis(lease),
        warnings=warnings,
    )


def _add_day(text: str, day: str | None) -> str:
    if not (text and day):
        return text
    return _("%(name)s（%(title)s）") % {"name": text, "title": format_full_date(day)}


def _describe_asset_use(asset: BoardData) -> str:
    if asset["missing"]:
        return _("最新资产表中未列出，正在核实")
    if asset["let"]:
        return _("已签合同")
    # A state of a later day says nothing about the contracts that ran at the period's end.
    if asset["state"] == Asset.State.LET and "state_on" not in asset:
        return _("账面为出租，但没有履行中的合同")

    state = str(Asset.State(asset["state"]).label) if asset["state"] else ""
    return _add_day(" ".join(filter(None, (state, asset["note"]))), asset.get("state_on"))


def build_asset_table(board: BoardData) -> tuple[list[str], list[list[str]]]:
    """Return the headings and rows of the table of a group's assets."""
    # Only the use is known for a past day, so a table that mixes two days names both.
    assets_on = board.get("assets_on")
    value_heading = _add_day(_("账面价值"), board["day"] if assets_on else None)
    use_heading = _add_day(_("使用情况"), assets_on)
    headings = [_("资产"), _("类别"), _("面积"), value_heading, _("坐落"), use_heading, _("保管人")]
    kind_labels = {kind.value: str(kind.label) for kind in Asset.Kind}
    rows = [
        [
            asset["name"],
            kind_labels[asset["kind"]],
            amounts.format_area(asset["area"]),
            format_yuan(asset["fen"]) if asset["fen"] else "",
            asset["where"],
            _describe_asset_use(asset),
            asset["keeper"],
        ]
        for asset in board["assets"]
    ]
    return headings, rows


def list_account_totals(board: BoardData) -> Pairs:
    """Return labelled amounts from opening to closing balance, in an order that can be added up by hand."""
    lines = [(_("期初结余"), format_yuan(board["opening"]))]
    lines += [(_("收入：%(kind)s") % {"kind": KINDS[kind].title}, format_yuan(fen)) for kind, fen in board["came"]]
    lines += [(_("支出：%(kind)s") % {"kind": KINDS[kind].title}, format_yuan(-fen)) for kind, fen in board["went"]]
    lines.append((_("期末结余"), format_yuan(board["closing"])))
    if "leases" in board:
        lines.append((_("另有欠租（逾期一个月以上）"), format_yuan(sum(lease["owed"] for lease in board["leases"]))))
    return lines


def describe_recent_payouts(board: BoardData) -> Pairs:
    """Return a reference number and a sentence for each recent payout in a group's public accounts."""
    lines = []
    for payout in board["payouts"]:
        unpaid = payout.get("unpaid", 0)
        message_values = {
            **payout,
            "day": format_full_date(payout["day"]),
            "sum": format_yuan(payout["fen"] - unpaid),
            "unpaid": format_yuan(unpaid),
        }
        state = "partly" if unpaid else payout["state"]
        lines.append((payout["number"], _PAYOUT_SENTENCES[state] % message_values))

    return lines


def describe_payout_plan(payout: Payout) -> Pairs:
    """Return labelled lines for a payout plan: the total, the reserves and the amount left for members."""
    lines = [
        (_("土地补偿费") if payout.source else _("可分配收益"), format_yuan(payout.fen)),
        (_("提取公积金"), format_yuan(-payout.reserve)),
        (_("提取公益金"), format_yuan(-payout.welfare)),
    ]
    if payout.retained:
        lines.append((_("集体股分红（留存）"), format_yuan(-payout.retained)))
    lines.append((_("成员分红"), format_yuan(payout.payable)))
    if payout.unpaid:
        lines.append((_("尚未发放"), format_yuan(payout.unpaid)))
    lines.append((_("发放日期"), format_full_date(payout.pay_on)))
    return lines


def _format_unrounded_payout_amount(fen: int, part: int, total: int) -> str:
    """Format a proportional amount in yuan to six places, truncated as a pocket calculator would."""
    millionths_per_fen = 10_000
    millionths, remainder = divmod(fen * part * millionths_per_fen, total)
    yuan, decimals = divmod(millionths, 10**6)
    ellipsis = "…" if remainder else ""
    return _("%(n)s 元") % {"n": f"{yuan:,}.{decimals:06d}{ellipsis}"}


def describe_payout_arithmetic(payout: Payout) -> Pairs:
    """Return labelled lines showing how a payout's portions add up, without any individual's portion.

    `payout.odd` is the fen left over by rounding each portion down.
    """
    one_share = 100  # shares are counted in hundredths
    figures = {
        "sum": format_yuan(payout.shared_fen),
        "shares": format_shares(payout.shares),
        "each": _format_unrounded_payout_amount(payout.shared_fen, one_share, payout.shares),
    }
    return [
        (_("份额基准日"), format_full_date(payout.decided_on or payout.pay_on)),
        (_("成员人数"), f"{payout.members:,}"),
        (_("每股分红"), "{sum} ÷ {shares} = {each}".format(**figures)),
        (_("各人金额（舍去不足一分的部分）合计"), format_yuan(payout.shared_fen - payout.odd)),
        (_("尾差（按舍去部分从多到少，每人补一分）"), format_yuan(payout.odd)),
        (_("合计"), format_yuan(payout.shared_fen)),
    ]


def describe_member_payout_calculation(portion: Portion, payout: Payout) -> str:
    """Return the calculation of one member's part of a payout, so that a pocket calculator can check it."""
    figures = {
        "sum": format_yuan(payout.shared_fen),
        "own": format_shares(portion.stake.shares),
        "all": format_shares(payout.shares),
        "exact": _format_unrounded_payout_amount(payout.shared_fen, portion.stake.shares, payout.shares),
        "gets": format_yuan(portion.fen),
    }
    return _("%(sum)s × %(own)s ÷ %(all)s = %(exact)s，实得 %(gets)s") % figures
