"""Printed statements, payout receipts for members to sign, and the payment list for the bank."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Sequence
from datetime import date
from decimal import Decimal
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.collective import board_text, households, queries
from mulin.apps.collective.models import KINDS, LocalRule, Payout, Portion, Stake, Statement
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.i18n.language import is_english_active
from mulin.core.places.queries import choose_duty_phone, find_community_of_path, find_subdistrict
from mulin.core.records import money
from mulin.core.records.models import Money
from mulin.engines import typeset
from mulin.engines.typeset import Column, Heading, Paragraph, Table

MEMBERS_PER_ROW = 3  # members in a row of the list


def _build_printable_collective_document(
    row: Statement | Payout, title: str, blocks: list[typeset.Block], day: date, **record_fields: Any
) -> typeset.Record:
    books = row.books
    phone = books.group.phone or choose_duty_phone(find_community_of_path(books.place_path), find_subdistrict())
    return typeset.Record(
        community=books.group.title,
        title=title,
        number=row.thread.number,
        blocks=blocks,
        phone=phone,
        day=day,
        english=is_english_active(),
        **record_fields,
    )


def _build_wall_notice(
    statement: Statement, blocks: list[typeset.Block], day: date, link: str, period_text: str
) -> typeset.Record:
    template = _(
        "如有疑问或异议，请在张贴后 %(n)s 天内到服务台或扫码提出，并说明编号 %(number)s。我们会给您回执，并限期答复。"
    )
    objection_days = LocalRule.get_in_force(statement.posted_on or day).objection_days
    objection_note = template % {"n": objection_days, "number": statement.thread.number}
    blocks = [*blocks, typeset.Framed(objection_note), typeset.Signing([_("经手人"), _("监督人")])]
    return _build_printable_collective_document(
        statement,
        statement.get_kind_display(),
        blocks,
        day,
        link=link,
        scan=_("扫码核对"),
        standing=period_text,
        proof=f"SHA-256 {statement.sha256}",
    )


def _build_money_lines_table(lines: Iterable[Money]) -> Table:
    columns = [
        Column(_("日期"), share=5),
        Column(_("摘要"), share=10),
        Column(_("金额"), share=5, align="right"),
        Column(_("票据"), share=2),
    ]
    rows = []
    for line in lines:
        category = _("冲销") if line.counters_id else KINDS[line.kind].title  # `counters` is the line it reverses
        signed_fen = line.fen if line.incoming else -line.fen
        rows.append(
            [
                format_full_date(line.day),
                f"{category} · {line.what}".rstrip(" ·"),
                board_text.format_yuan(signed_fen),
                _("有") if line.receipt else "",
            ]
        )
    return Table(columns, rows)


def _build_totals_table(board: board_text.BoardData) -> Table:
    columns = [Column(_("摘要"), share=2), Column(_("金额"), share=1, align="right")]
    return Table(columns, board_text.list_account_totals(board))


def _build_lease_pdf_blocks(board: board_text.BoardData) -> Iterator[typeset.Block]:
    leases = [board_text.build_lease_description(lease) for lease in board["leases"]]
    if leases:
        yield Heading(_("合同及交租情况"))
        columns = [
            Column(_("合同"), share=6),
            Column(_("租期和租金"), share=7),
            Column(_("交租情况和决策依据"), share=7),
        ]
        rows = []
        for lease in leases:
            cells = (
                (lease.number, lease.what, lease.tenant),
                (lease.term, lease.rent, lease.price),
                (lease.payment_status, lease.legal_basis),
            )
            rows.append([" · ".join(filter(None, parts)) for parts in cells])
        yield Table(columns, rows)

    warnings = [typeset.Point(f"{lease.what} · {' '.join(lease.warnings)}") for lease in leases if lease.warnings]
    if warnings:
        yield Heading(_("重点提示"))
        yield typeset.Points(warnings)


def build_account_notice(statement: Statement, day: date, link: str) -> typeset.Record:
    """Build the printable account statement as it was frozen, with any later corrections at the top."""
    board = json.loads(statement.content)
    blocks: list[typeset.Block] = []
    if corrections := list(queries.list_statement_corrections(statement)):
        net_correction = money.compute_money_totals(corrections).left  # their income minus their expenses
        corrected_balance = board_text.format_yuan(board["closing"] + net_correction)
        blocks += [
            typeset.Framed(_("本期账目公布后有更正，更正后结余 %(left)s。") % {"left": corrected_balance}, tone="warm"),
            _build_money_lines_table(corrections),
        ]

    blocks += [Heading(_("收支汇总")), _build_totals_table(board)]
    if statement.books.has_members:
        payout_texts = [text for _number, text in board_text.describe_recent_payouts(board)] or [_("暂无分配方案。")]
        blocks += [Heading(_("收益分配")), *map(Paragraph, payout_texts)]

    blocks += _build_lease_pdf_blocks(board)

    asset_headings, asset_rows = board_text.build_asset_table(board)
    if asset_rows:
        width_shares = (5, 3, 5, 5, 4, 4, 3)  # name, kind, area, book value, location, use, custodian
        columns = [Column(title, share) for title, share in zip(asset_headings, width_shares, strict=True)]
        blocks += [Heading(_("资产清单")), Table(columns, asset_rows)]
    if lines := list(queries.list_statement_lines(statement)):
        blocks += [Heading(_("收支明细")), _build_money_lines_table(lines)]

    return _build_wall_notice(
        statement, blocks, day, link, board_text.format_date_range(statement.first, statement.last)
    )


def list_frozen_member_list_stakes(statement: Statement) -> list[Stake]:
    """Return the shareholdings (stakes) on a frozen member list, ordered by household and address."""
    listed_uuids = set(json.loads(statement.content)["stakes"])
    stakes = statement.books.stakes.select_related("person__place").order_by("household", "person__place_path", "pk")
    return [stake for stake in stakes if stake.uuid.hex in listed_uuids]


def build_member_list_notice(statement: Statement, day: date, link: str) -> typeset.Record:
    """Build the printable member list, omitting individual shares, which would reveal each member's payout."""
    content = json.loads(statement.content)
    names = []
    for stake in list_frozen_member_list_stakes(statement):
        if stake.kind != Stake.Kind.COLLECTIVE:
            # Besides COLLECTIVE and MEMBER there is only KEPT: a deceased member's stake, which the household keeps.
            deceased_note = "" if stake.kind == Stake.Kind.MEMBER else _("（已故）")
            parts = (stake.name, households.describe_member_home(stake), deceased_note)
            names.append(" ".join(filter(None, parts)))

    # The last row is filled up with blanks, and an empty list still gets one row.
    padded_names = names + [""] * MEMBERS_PER_ROW
    row_starts = range(0, max(1, len(names)), MEMBERS_PER_ROW)
    rows = [padded_names[start : start + MEMBERS_PER_ROW] for start in row_starts]

    template = _("成员 %(members)s 人，共 %(shares)s。您可凭邻里卡登录查看本人份额，也可到服务台查询。")
    # "members" is stored only if some of the stakes are not those of members.
    member_count = content.get("members", len(content["stakes"]))
    summary = template % {"members": member_count, "shares": board_text.format_shares(content["shares"])}
    blocks: list[typeset.Block] = [Paragraph(summary), Table([Column(_("姓名"))] * MEMBERS_PER_ROW, rows)]
    return _build_wall_notice(statement, blocks, day, link, format_full_date(statement.last))


def _select_payments_to_print(payout: Payout, portions: Sequence[Portion]) -> list[households.HouseholdPayment]:
    """Return a payout's outstanding payments, so that nobody is paid twice, or all if none is outstanding."""
    payments = households.group_payout_portions_by_household(payout, portions)
    return households.filter_outstanding_payments(payout, payments) or payments


def _describe_payment_calculation(payout: Payout, payment: households.HouseholdPayment) -> str:
    is_for_payee_alone = [portion.stake for portion in payment.portions] == [payment.payee]
    if is_for_payee_alone:
        return board_text.describe_member_payout_calculation(payment.portions[0], payout)

    parts = (
        f"{portion.stake.name} {board_text.format_shares(portion.stake.shares)} {board_text.format_yuan(portion.fen)}"
        for portion in payment.portions
    )
    return _("%(parts)s，全户实得 %(sum)s") % {"parts": _("、").join(parts), "sum": board_text.format_yuan(payment.fen)}


def build_payout_receipts(payout: Payout, portions: Sequence[Portion], day: date) -> typeset.Record:
    """Build a sheet of receipt strips, one per household, to be cut apart so that no signer sees another's."""
    columns = [Column(_("领款人"), share=4), Column(_("计算明细"), share=9), Column(_("签名、日期"), share=5)]
    payments = _select_payments_to_print(payout, portions)
    rows = [
        [payment.title, f"{payout.title} · {_describe_payment_calculation(payout, payment)}", ""]
        for payment in payments
    ]
    total = board_text.format_yuan(sum(payment.fen for payment in payments))

    blocks: list[typeset.Block] = [
        typeset.Framed(_("请勿张贴。沿横线剪开，每户一条，签字后收回存档。"), tone="warm"),
        Table(columns, rows, row_mm=18),
        typeset.Facts([(_("合计"), total)]),
    ]
    return _build_printable_collective_document(payout, _("收益分配签收单"), blocks, day)


def list_bank_transfer_rows(payout: Payout, portions: Sequence[Portion]) -> Iterator[Sequence[object]]:
    """Yield a payout in the banks' payroll format: a header and one row per household, without totals."""
    yield ("序号", "户名", "账号", "金额", "用途")
    for order, payment in enumerate(_select_payments_to_print(payout, portions), 1):
        yuan = Decimal(payment.fen).scaleb(-2)
        yield (order, payment.payee.name, payment.payee.account, yuan, payout.title)
