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
                _("取消了") if slot.row.cancelled else (slot.row.room_id in ground and slot.row.spot) or slot.row.where,
                _("还缺 %(n)s 位") % {"n": slot.gap} if slot.gap else "",
            ]
            for slot in slots
        ]
        yield Table([Column(_("时间"), 5), Column(_("项目"), 8), Column(_("地点"), 5), Column(_("帮手"), 4)], rows)


def _build_sign_up_blocks(file: ActivityDetails) -> Iterator[Block]:
    row = file.row
    if row.places and row.closes_at and row.closes_at <= file.now:
        closed = _("报名已经截止。现在报，有空位就进，没有就排在候补的最后。")
        yield Framed(_("请先报名"), closed + _describe_ways_to_sign_up(), "warm")
    elif row.places and row.closes_at:
        said = {
            "n": row.places,
            "kept": row.kept,
            "until": formatting.format_weekday_and_time(row.closes_at),
            "words": row.words,
        }
        note = _describe_ways_to_sign_up() + (_("其中 %(kept)s 个留给没法报名的人。") % said if row.kept else "")
        yield Framed(_("%(n)s 个名额，报名到 %(until)s") % said, note, "warm")
        yield Paragraph(
            "".join(formatting.describe_lottery_rules()) + _("抽签用“%(words)s”这句话和截止那天的校验码。") % said
        )
    elif row.traits.signs_up:
        yield Framed(_("请先报名"), _describe_ways_to_sign_up(), "warm")
    elif file.parts_to_sign_up:
        yield Framed(_("有的项目要先报名"), _describe_ways_to_sign_up(), "warm")
        yield from map(Paragraph, [*file.signing_notes, _("别的项目，来就是了。")])
    else:
        yield Framed(_("不用报名，来就是了"), tone="good")


def build_activity_notice_posters(frame: ActivityPrintContext) -> list[Poster]:
    """Build the poster that says what is on, when and where, and how to take part."""
    file = frame.file
    row = frame.file.row
    blocks: list[Block] = [
        Paragraph(row.text),
        *_build_programme_blocks(file),
        *(_build_sign_up_blocks(file) if file.open else ()),
    ]
    more = [(_("下雨怎么办"), row.rain_plan)] if row.rain_plan else []
    if gap := sum(slot.gap for slot in file.gaps):
        earns = _("帮忙的时间记进爱心储蓄卡。") if row.traits.earns else ""
        more.append((_("帮手"), _("还缺 %(n)s 人次，扫码或者到窗口报名。") % {"n": gap} + earns))
    scan = _("扫一扫就能报名") if gap or (file.open and row.traits.signs_up) else _("扫一扫，看最新的安排")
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
        blocks: list[Block] = [Paragraph(_("%(n)s 位报名，抽 %(places)s 个名额。请对一对报名条上的号。") % said)]
        for title, codes in ((_("抽中的报名号"), placed), (_("候补，按先后"), waiting)):
            blocks.append(Heading(title))
            blocks += [
                Framed("\u3000".join(codes[at : at + 200]), tone="good" if codes is placed else "plain")
                for at in range(0, len(codes), 200)
            ]
        blocks.append(Paragraph(_("有人退出，社区会通知候补的人。没抽中的，下次报名多一支签。")))
        sheets.append(frame.build_poster(_("抽签结果"), blocks))
    digest = sample.list_hash(tickets)
    unknown = _("今夜封存，明早公布")
    seed = _("%(day)s的校验码") % {"day": format_short_date(row.closed_on) if row.closed_on else ""}
    columns = [Column(_("报名号"), 6, "right"), Column(_("人数"), 3, "center"), Column(_("签数"), 3, "center")]
    listed = [
        Facts([(_("抽签用的话"), row.words), (seed, row.day_code or unknown), (_("名额"), str(row.drawn_for))]),
        Table(
            columns * 3,
            _arrange_table_rows_side_by_side([[one.code, str(one.people), str(one.slips)] for one in tickets], 3),
        ),
        Paragraph(_("名单的 SHA-256，截止时记进了台账：")),
        Code(digest),
    ]
    sheets.append(frame.build_poster(_("报名的名单"), listed))  # type: ignore[arg-type]
    return [
        *sheets,
        frame.build_poster(_("自己再算一遍"), [Paragraph(formatting.describe_lottery_algorithm()), Code(SCRIPT)]),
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
        [_("帮手人次"), str(wanted), f"{outcome.shifts} · {formatting.format_duration(outcome.minutes)}"],
        [_("收入"), amounts.format_amount(planned.came), amounts.format_amount(real.came)],
        [_("支出"), amounts.format_amount(planned.went), amounts.format_amount(real.went)],
    ]
    blocks: list[Block] = [Table([Column(_("项目"), 2), Column(_("原来的打算"), 2), Column(_("实际"), 3)], rows)]
    if words := [
        (name, text) for name, text in ((_("想办成什么样"), row.hope), (_("活动办得怎么样"), row.outcome)) if text
    ]:
        blocks.append(Facts(words))
    sums = [
        [
            format_short_date(one.day),
            one.what or str(MONEY_KINDS[one.kind].title),
            ("+" if one.incoming else "−") + amounts.format_hundredths(one.fen),
            _("有") if one.receipt else _("没有"),
        ]
        for one in money.list_unreversed_money_lines(file.money)
        if not one.planned
    ]
    if sums:
        heads = [Column(_("日期"), 3), Column(_("是什么钱"), 7), Column(_("多少元"), 3, "right"), Column(_("票据"), 2)]
        blocks.append(Table(heads, sums))
    return [frame.build_poster(_("活动的账"), blocks)]


def _describe_ways_to_sign_up() -> str:
    if has_public_address():
        return _("扫码就能报，不用邻里卡；到窗口、打电话也行。")
    return _("请到社区窗口或者打电话报名。")
