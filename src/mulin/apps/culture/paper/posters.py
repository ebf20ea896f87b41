"""Notice-board posters of an activity: programme, draw result and account, none naming a resident."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from django.utils.translation import gettext as _

from mulin.apps.culture.paper.page_layout import ActivityPrintContext, build_dates_block
from mulin.apps.culture.queries import sign_up_lists
from mulin.apps.culture.queries.activities import ActivityDetails, group_programme_by_day
from mulin.apps.culture.rules import formatting
from mulin.apps.culture.rules.money import KINDS as MONEY_KINDS
from mulin.core.i18n.language import format_short_date
from mulin.core.parsing import amounts
from mulin.core.records import money
from mulin.core.web.public_links import has_public_address
from mulin.engines import sample
from mulin.engines.sample.lottery import SCRIPT
from mulin.engines.typeset import Block, Code, Column, Facts, Framed, Heading, Paragraph, Poster, Table


def _arrange_table_rows_side_by_side(cells: Sequence[Sequence[str]], times: int) -> list[list[str]]:
    """Lay short table rows side by side, the given number (`times`) to a line."""
    flat = [cell for row in cells for cell in row]
    width = len(cells[0]) * times
    return [(flat[at : at + width] + [""] * width)[:width] for at in range(0, len(flat), width)]


def _build_programme_blocks(file: ActivityDetails) -> Iterator[Block]:
    own = [slot for slot in file.slots if slot.activity == file.row]
    shown = [slot for slot in own if slot in file.coming] or own
    yield build_dates_block(shown)
    parts = [slot for slot in (file.coming or file.slots) if slot.activity != file.row]
    ground = {slot.row.room_id for slot in shown}
    for day, slots in group_programme_by_day(parts):
        yield Heading(formatting.format_day_with_weekday(day))
        rows = [
            [
                formatting.format_time_range(slot.row.starts_at, slot.row.ends_at),
                slot.activity.title,
                _("已取消") if slot.row.cancelled else (slot.row.room_id in ground and slot.row.spot) or slot.row.where,
                _("还缺 %(n)s 人") % {"n": slot.gap} if slot.gap else "",
            ]
            for slot in slots
        ]
        yield Table([Column(_("时间"), 5), Column(_("摘要"), 8), Column(_("地点"), 5), Column(_("志愿者"), 4)], rows)


def _build_sign_up_blocks(file: ActivityDetails) -> Iterator[Block]:
    row = file.row
    if row.places and row.closes_at and row.closes_at <= file.now:
        closed = _("报名已截止。现在报名，有空位可直接参加，否则排在候补末位。")
        yield Framed(_("需提前报名"), closed + _describe_ways_to_sign_up(), "warm")
    elif row.places and row.closes_at:
        said = {
            "n": row.places,
            "kept": row.kept,
            "until": formatting.format_weekday_and_time(row.closes_at),
            "words": row.words,
        }
        note = _describe_ways_to_sign_up() + (
            _("其中 %(kept)s 个预留给无法自行报名的居民。") % said if row.kept else ""
        )
        yield Framed(_("共 %(n)s 个名额，%(until)s 截止报名") % said, note, "warm")
        yield Paragraph(
            "".join(formatting.describe_lottery_rules())
            + _("抽签依据为抽签用语“%(words)s”和截止日的当日校验码。") % said
        )
    elif row.traits.signs_up:
        yield Framed(_("需提前报名"), _describe_ways_to_sign_up(), "warm")
    elif file.parts_to_sign_up:
        yield Framed(_("部分项目需提前报名"), _describe_ways_to_sign_up(), "warm")
        yield from map(Paragraph, [*file.signing_notes, _("其他项目可直接参加。")])
    else:
        yield Framed(_("无需报名，欢迎参加"), tone="good")


def build_activity_notice_posters(frame: ActivityPrintContext) -> list[Poster]:
    """Build the poster that says what is on, when and where, and how to take part."""
    file = frame.file
    row = frame.file.row
    blocks: list[Block] = [
        Paragraph(row.text),
        *_build_programme_blocks(file),
        *(_build_sign_up_blocks(file) if file.open else ()),
    ]
    more = [(_("雨天安排"), row.rain_plan)] if row.rain_plan else []
    if gap := sum(slot.gap for slot in file.gaps):
        earns = _("服务时长将计入爱心储蓄卡。") if row.traits.earns else ""
        more.append((_("志愿者"), _("还缺 %(n)s 人次，请扫码或到窗口报名。") % {"n": gap} + earns))
    scan = _("扫码报名") if gap or (file.open and row.traits.signs_up) else _("扫码查看最新安排")
    return [frame.build_poster(row.traits.title, [*blocks, *([Facts(more)] if more else [])], scan=scan)]


def build_lottery_result_posters(frame: ActivityPrintContext) -> list[Poster]:
    """Build the posters of a seat lottery: the winning codes, and the data and script to recompute it."""
    row = frame.file.row
    sheets = []
    tickets = sign_up_lists.list_lottery_tickets(row)
    if row.day_code:
        lots = sign_up_lists.compute_lottery_result(row, tickets)
        placed = sorted(lot.ticket.code for lot in lots if lot.placed)
        waiting = [lot.ticket.code for lot in lots if not lot.placed]
        said = {"n": sum(one.people for one in tickets), "places": row.drawn_for}
        blocks: list[Block] = [
            Paragraph(_("共 %(n)s 人报名，抽取 %(places)s 个名额。请核对您报名条上的报名号。") % said)
        ]
        for title, codes in ((_("中签报名号"), placed), (_("候补名单（按顺序）"), waiting)):
            blocks.append(Heading(title))
            blocks += [
                Framed("\u3000".join(codes[at : at + 200]), tone="good" if codes is placed else "plain")
                for at in range(0, len(codes), 200)
            ]
        blocks.append(Paragraph(_("如有名额空出，社区将通知候补人员。未中签的居民下次报名可多得一支签。")))
        sheets.append(frame.build_poster(_("抽签结果"), blocks))
    digest = sample.list_hash(tickets)
    unknown = _("今晚生成，明早公布")
    seed = _("%(day)s的校验码") % {"day": format_short_date(row.closed_on) if row.closed_on else ""}
    columns = [Column(_("报名号"), 6, "right"), Column(_("人数"), 3, "center"), Column(_("签数"), 3, "center")]
    listed = [
        Facts([(_("抽签用语"), row.words), (seed, row.day_code or unknown), (_("名额总数"), str(row.drawn_for))]),
        Table(
            columns * 3,
            _arrange_table_rows_side_by_side([[one.code, str(one.people), str(one.slips)] for one in tickets], 3),
        ),
        Paragraph(_("名单的 SHA-256 值（截止时已记入公开台账）：")),
        Code(digest),
    ]
    sheets.append(frame.build_poster(_("抽签名单"), listed))  # type: ignore[arg-type]
    return [
        *sheets,
        frame.build_poster(_("核验抽签结果"), [Paragraph(formatting.describe_lottery_algorithm()), Code(SCRIPT)]),
    ]


def build_activity_report_posters(frame: ActivityPrintContext) -> list[Poster]:
    """Build the poster that compares an activity's results with its plans and lists every sum of money."""
    file = frame.file
    row = frame.file.row
    outcome = frame.file.outcome
    real = money.compute_money_totals(file.money)
    planned = money.compute_money_totals(file.money, planned=True)
    wanted = sum(slot.row.helpers_wanted for slot in file.slots if not slot.row.cancelled)
    rows = [
        [_("场次"), str(len(file.slots)), str(outcome.held)],
        [_("到场人次"), str(row.hoped or "—"), str(outcome.came)],
        [_("志愿者人次"), str(wanted), f"{outcome.shifts} · {formatting.format_duration(outcome.minutes)}"],
        [_("收入"), amounts.format_amount(planned.came), amounts.format_amount(real.came)],
        [_("支出"), amounts.format_amount(planned.went), amounts.format_amount(real.went)],
    ]
    blocks: list[Block] = [Table([Column(_("摘要"), 2), Column(_("计划"), 2), Column(_("实际"), 3)], rows)]
    if words := [(name, text) for name, text in ((_("活动目标"), row.hope), (_("活动成效"), row.outcome)) if text]:
        blocks.append(Facts(words))
    sums = [
        [
            format_short_date(one.day),
            one.what or str(MONEY_KINDS[one.kind].title),
            ("+" if one.incoming else "−") + amounts.format_hundredths(one.fen),
            _("有") if one.receipt else _("无"),
        ]
        for one in money.list_unreversed_money_lines(file.money)
        if not one.planned
    ]
    if sums:
        heads = [Column(_("日期"), 3), Column(_("摘要"), 7), Column(_("金额（元）"), 3, "right"), Column(_("票据"), 2)]
        blocks.append(Table(heads, sums))
    return [frame.build_poster(_("活动账目"), blocks)]


def _describe_ways_to_sign_up() -> str:
    if has_public_address():
        return _("可扫码报名（无需邻里卡），也可到窗口或致电报名。")
    return _("请到社区窗口或致电报名。")
