"""Notice-board posters of an activity: programme, draw result and account, none naming a resident.

`frame.file` is the `ActivityDetails`, whose `row` is the `Activity`. Each of its `slots` is one date, whose `row` is
the `Occasion`. An activity such as a festival has parts (a stall or a show, for example), which are activities of
their own, and `slots` includes their dates too.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import Literal

from django.utils.translation import gettext as _

from mulin.apps.culture.models import Activity, Occasion
from mulin.apps.culture.paper.page_layout import ActivityPrintContext, build_dates_block
from mulin.apps.culture.queries import sign_up_lists
from mulin.apps.culture.queries.activities import ActivityDetails, group_programme_by_day
from mulin.apps.culture.rules import formatting
from mulin.apps.culture.rules.money import KINDS as MONEY_KINDS
from mulin.core.i18n.date_formats import (
    format_day_with_weekday,
    format_short_date,
    format_time_range,
    format_weekday_and_time,
)
from mulin.core.parsing import amounts
from mulin.core.records import money
from mulin.core.web.public_links import has_public_address
from mulin.engines import sample
from mulin.engines.sample.lottery import SCRIPT, Ticket
from mulin.engines.typeset import Block, Code, Column, Facts, Framed, Heading, Paragraph, Poster, Table

_CODES_PER_FRAME = 200
_TICKETS_PER_LINE = 3


def _arrange_table_rows_side_by_side(rows: Sequence[Sequence[str]], rows_per_line: int) -> list[list[str]]:
    """Lay short table rows side by side, and pad the last line with empty cells."""
    cells = [cell for row in rows for cell in row]
    width = len(rows[0]) * rows_per_line
    lines = [cells[start : start + width] for start in range(0, len(cells), width)]
    return [line + [""] * (width - len(line)) for line in lines]


def _describe_part_location(occasion: Occasion, festival_room_ids: Collection[int | None]) -> str:
    """Return where a part of a festival takes place; in the festival's own rooms, the spot is enough."""
    if occasion.cancelled:
        return _("已取消")
    if occasion.room_id in festival_room_ids and occasion.spot:
        return occasion.spot
    return occasion.where


def _build_programme_blocks(details: ActivityDetails) -> Iterator[Block]:
    """Yield a block with the activity's own dates, then one table for each day on which its parts take place.

    Past dates are left out, unless all the dates are past.
    """
    activity = details.row
    own_slots = [slot for slot in details.slots if slot.activity == activity]
    coming_slots = [slot for slot in own_slots if slot in details.coming_slots]
    shown_slots = coming_slots or own_slots
    yield build_dates_block(shown_slots)

    part_slots = [slot for slot in (details.coming_slots or details.slots) if slot.activity != activity]
    festival_room_ids = {slot.row.room_id for slot in shown_slots}
    for day, slots in group_programme_by_day(part_slots):
        yield Heading(format_day_with_weekday(day))
        rows = [
            [
                format_time_range(slot.row.starts_at, slot.row.ends_at),
                slot.activity.title,
                _describe_part_location(slot.row, festival_room_ids),
                _("还缺 %(n)s 人") % {"n": slot.missing_helpers} if slot.missing_helpers else "",
            ]
            for slot in slots
        ]
        columns = [
            Column(_("时间"), share=5),
            Column(_("摘要"), share=8),
            Column(_("地点"), share=5),
            Column(_("志愿者"), share=4),
        ]
        yield Table(columns, rows)


def _build_sign_up_blocks(details: ActivityDetails) -> Iterator[Block]:
    """Yield how to take part; an activity with limited `places` and a closing time draws lots for them."""
    activity = details.row
    if activity.places and activity.closes_at and activity.closes_at <= details.now:
        closed_notice = _("报名已截止。现在报名，有空位可直接参加，否则排在候补末位。")
        yield Framed(_("需提前报名"), note=closed_notice + _describe_ways_to_sign_up(), tone="warm")
    elif activity.places and activity.closes_at:
        values = {
            "n": activity.places,
            "kept": activity.kept,  # places reserved for residents who cannot sign up themselves
            "until": format_weekday_and_time(activity.closes_at),
            "words": activity.words,  # the phrase that seeds the lottery
        }
        note = _describe_ways_to_sign_up()
        if activity.kept:
            note += _("其中 %(kept)s 个预留给无法自行报名的居民。") % values
        yield Framed(_("共 %(n)s 个名额，%(until)s 截止报名") % values, note=note, tone="warm")
        yield Paragraph(
            "".join(formatting.describe_lottery_rules())
            + _("抽签依据为抽签用语“%(words)s”和截止日的当日校验码。") % values
        )
    elif activity.traits.signs_up:
        yield Framed(_("需提前报名"), note=_describe_ways_to_sign_up(), tone="warm")
    elif details.parts_to_sign_up:
        yield Framed(_("部分项目需提前报名"), note=_describe_ways_to_sign_up(), tone="warm")
        yield from map(Paragraph, [*details.signing_notes, _("其他项目可直接参加。")])
    else:
        yield Framed(_("无需报名，欢迎参加"), tone="good")


def build_activity_notice_posters(frame: ActivityPrintContext) -> list[Poster]:
    """Build the poster that says what is on, when and where, and how to take part."""
    details = frame.file
    activity = details.row
    blocks: list[Block] = [Paragraph(activity.text), *_build_programme_blocks(details)]
    if details.open:
        blocks += _build_sign_up_blocks(details)

    extra_facts = [(_("雨天安排"), activity.rain_plan)] if activity.rain_plan else []
    missing_helpers = sum(slot.missing_helpers for slot in details.slots_needing_helpers)
    if missing_helpers:
        timebank_note = _("服务时长将计入爱心储蓄卡。") if activity.traits.earns else ""
        call_for_helpers = _("还缺 %(n)s 人次，请扫码或到窗口报名。") % {"n": missing_helpers}
        extra_facts.append((_("志愿者"), call_for_helpers + timebank_note))
    if extra_facts:
        blocks.append(Facts(extra_facts))

    takes_sign_ups = details.open and activity.traits.signs_up
    qr_caption = _("扫码报名") if missing_helpers or takes_sign_ups else _("扫码查看最新安排")
    return [frame.build_poster(activity.traits.title, blocks, scan=qr_caption)]


def _build_code_frames(codes: Sequence[str], tone: Literal["good", "plain"]) -> list[Framed]:
    return [
        Framed("\u3000".join(codes[start : start + _CODES_PER_FRAME]), tone=tone)
        for start in range(0, len(codes), _CODES_PER_FRAME)
    ]


def _build_draw_result_blocks(activity: Activity, tickets: list[Ticket]) -> list[Block]:
    lots = sign_up_lists.compute_lottery_result(activity, tickets)
    placed_codes = sorted(lot.ticket.code for lot in lots if lot.placed)
    waiting_codes = [lot.ticket.code for lot in lots if not lot.placed]
    counts = {"n": sum(ticket.people for ticket in tickets), "places": activity.drawn_for}
    return [
        Paragraph(_("共 %(n)s 人报名，抽取 %(places)s 个名额。请核对您报名条上的报名号。") % counts),
        Heading(_("中签报名号")),
        *_build_code_frames(placed_codes, tone="good"),
        Heading(_("候补名单（按顺序）")),
        *_build_code_frames(waiting_codes, tone="plain"),
        Paragraph(_("如有名额空出，社区将通知候补人员。未中签的居民下次报名可多一次抽签机会。")),
    ]


def _build_ticket_list_blocks(activity: Activity, tickets: list[Ticket]) -> list[Block]:
    """Return the inputs of the draw: its phrase, day code and number of places, and every ticket."""
    digest = sample.list_hash(tickets)
    pending_text = _("今晚生成，明早公布")
    closing_day = format_short_date(activity.closed_on) if activity.closed_on else ""
    day_code_label = _("%(day)s的校验码") % {"day": closing_day}
    columns = [
        Column(_("报名号"), share=6, align="right"),
        Column(_("人数"), share=3, align="center"),
        Column(_("签数"), share=3, align="center"),
    ]
    ticket_rows = [[ticket.code, str(ticket.people), str(ticket.slips)] for ticket in tickets]
    return [
        Facts(
            [
                (_("抽签用语"), activity.words),
                (day_code_label, activity.day_code or pending_text),
                (_("名额总数"), str(activity.drawn_for)),
            ]
        ),
        Table(columns * _TICKETS_PER_LINE, _arrange_table_rows_side_by_side(ticket_rows, _TICKETS_PER_LINE)),
        Paragraph(_("名单的 SHA-256 值（截止时已记入公开台账）：")),
        Code(digest),
    ]


def build_lottery_result_posters(frame: ActivityPrintContext) -> list[Poster]:
    """Build the posters of a seat lottery: the winning codes, and the data and script to recompute it."""
    activity = frame.file.row
    tickets = sign_up_lists.list_lottery_tickets(activity)

    posters = []
    if activity.day_code:  # the draw needs the closing day's code, which is made that night
        posters.append(frame.build_poster(_("抽签结果"), _build_draw_result_blocks(activity, tickets)))
    posters.append(frame.build_poster(_("抽签名单"), _build_ticket_list_blocks(activity, tickets)))

    script_blocks: list[Block] = [Paragraph(formatting.describe_lottery_algorithm()), Code(SCRIPT)]
    posters.append(frame.build_poster(_("核验抽签结果"), script_blocks))
    return posters


def build_activity_report_posters(frame: ActivityPrintContext) -> list[Poster]:
    """Build the poster that compares an activity's results with its plans and lists every sum of money."""
    details = frame.file
    activity = frame.file.row
    outcome = frame.file.outcome
    actual = money.compute_money_totals(details.money)
    planned = money.compute_money_totals(details.money, planned=True)
    helpers_wanted = sum(slot.row.helpers_wanted for slot in details.slots if not slot.row.cancelled)
    rows = [
        [_("场次"), str(len(details.slots)), str(outcome.held)],
        [_("到场人次"), str(activity.hoped or "—"), str(outcome.came)],
        [_("志愿者人次"), str(helpers_wanted), f"{outcome.shifts} · {formatting.format_duration(outcome.minutes)}"],
        [_("收入"), amounts.format_amount(planned.came), amounts.format_amount(actual.came)],
        [_("支出"), amounts.format_amount(planned.went), amounts.format_amount(actual.went)],
    ]
    comparison_columns = [Column(_("摘要"), share=2), Column(_("计划"), share=2), Column(_("实际"), share=3)]
    blocks: list[Block] = [Table(comparison_columns, rows)]
    all_goal_facts = ((_("活动目标"), activity.hope), (_("活动成效"), activity.outcome))
    goal_facts = [(name, text) for name, text in all_goal_facts if text]
    if goal_facts:
        blocks.append(Facts(goal_facts))

    money_rows = [
        [
            format_short_date(line.day),
            line.what or str(MONEY_KINDS[line.kind].title),
            ("+" if line.incoming else "−") + amounts.format_hundredths(line.fen),
            _("有") if line.receipt else _("无"),
        ]
        for line in money.list_unreversed_money_lines(details.money)
        if not line.planned
    ]
    if money_rows:
        columns = [
            Column(_("日期"), share=3),
            Column(_("摘要"), share=7),
            Column(_("金额（元）"), share=3, align="right"),
            Column(_("票据"), share=2),
        ]
        blocks.append(Table(columns, money_rows))

    return [frame.build_poster(_("活动账目"), blocks)]


def _describe_ways_to_sign_up() -> str:
    if has_public_address():
        return _("可扫码报名（无需邻里卡），也可到窗口或致电报名。")
    return _("请到社区窗口或致电报名。")
