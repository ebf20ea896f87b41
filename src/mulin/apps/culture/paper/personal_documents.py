"""PDFs of an activity that name people: sign-up receipt, attendance list, duty roster and certificate.

`print_context.file` is the `ActivityDetails`, whose `row` is the `Activity`. Each of its `slots` is one date, whose
`row` is the `Occasion`. An activity such as a festival has sub-activities, and `slots` includes their dates too.
"""

from __future__ import annotations

from typing import Any

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.culture.models import Occasion, SignUp
from mulin.apps.culture.paper.page_layout import ActivityPrintContext, build_dates_block
from mulin.apps.culture.queries import attendance
from mulin.apps.culture.queries.activities import ProgrammeSlot
from mulin.apps.culture.queries.sign_up_lists import SignUpParty
from mulin.apps.culture.rules import formatting
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_full_date, format_short_date, format_weekday_and_time
from mulin.core.people.models import Proof
from mulin.engines.typeset import Block, Column, Facts, Framed, ListSheet, Poster, Record, Signing

State = SignUp.State
ROWS_PER_PAGE = 23  # of an attendance sheet
_MIN_BLANK_ROWS = 3
_MAX_HELPERS_TEXT_LENGTH = 2000


def build_sign_up_receipt(print_context: ActivityPrintContext, party: SignUpParty) -> Poster:
    """Build a party's printed receipt, with the sign-up code in the largest type and what happens next.

    A party is the people who signed up together under one code. The state of its `head` stands for all of them.
    """
    details = print_context.file
    head = party.head
    activity = details.row
    status = str(head.get_state_display())
    own_slots = [slot for slot in details.slots if slot.activity == activity]  # without sub-activities' dates
    if head.occasion_id is not None:  # a helper signs up for one shift
        own_slots = [slot for slot in own_slots if slot.row.pk == head.occasion_id]
    open_slots = [slot for slot in own_slots if slot.open]  # neither cancelled nor over

    note = _("如不能参加，请致电告知社区。")
    if head.occasion_id and head.state == State.IN:
        status = _("已报名志愿者")
    elif head.state == State.ENTERED and activity.closes_at:
        note = _("%(until)s 截止报名。如人数超出名额将抽签，请于次日早上到公告栏查看结果，社区也会通知您。")
        note %= {"until": format_weekday_and_time(activity.closes_at)}
    elif head.state == State.OFFERED and head.offer_until:
        note = _("请在 %(until)s 前答复。") % {"until": format_weekday_and_time(head.offer_until)}
    elif head.state == State.WAITING:
        note = _("如有名额空出，社区会通知您。")

    named_members = party.visible_sign_ups
    if party.active:  # those who have left are named only if all have
        named_members = [sign_up for sign_up in party.visible_sign_ups if sign_up in party.active]
    names = _("、").join(party.shown_names[sign_up] for sign_up in named_members)
    blocks: list[Block] = [
        Facts([(_("活动名称"), activity.title), (_("姓名"), names)]),
        build_dates_block(open_slots or own_slots),
        Framed(status, note, "warm"),
    ]
    title = _("报名号 %(code)s") % {"code": head.code}
    link = f"{print_context.link}?code={head.code}" if print_context.link else ""
    return print_context.build_poster(_("报名条"), blocks, title=title, link=link, scan=_("扫码查看报名结果"))


def build_attendance_sheet(print_context: ActivityPrintContext, occasion: Occasion) -> ListSheet:
    """Build an occasion's attendance sheet for ticking by hand, in the same order as the entry form."""
    activity = print_context.file.row
    lines = attendance.list_attendance_rows(activity, occasion)
    rows = []
    for line in lines:
        reference = ""
        if line.sign_up:
            reference = _("志愿者") if line.sign_up.occasion_id else line.sign_up.code
        tick_boxes = ["□", "□", "□"]  # one for each of `mark_columns`
        rows.append([line.name, reference, *tick_boxes])

    mark_columns = [Column(title, share=2, align="center") for title in (_("1 已到"), _("0 未到"), _("2 请假"))]
    when = format_weekday_and_time(occasion.starts_at, occasion.ends_at)
    return ListSheet(
        title=_("点名册：%(title)s") % {"title": activity.title},
        intro=[
            f"{when} · {occasion.where} · {activity.number}",
            _("请为每人勾选一项。未报名的到场人员填在末尾空行。")
            + " "
            + _("名单号 %(code)s") % {"code": attendance.compute_attendance_checksum(lines)},
            _("老师或带队人签名：________________"),
        ],
        columns=[Column(_("姓名"), share=5), Column(_("报名号"), share=3), *mark_columns],
        rows=rows,
        blank_rows=max(ROWS_PER_PAGE - len(rows), _MIN_BLANK_ROWS),
        row_mm=9,
        **print_context.header_values,
    )


def _list_planned_occasions(print_context: ActivityPrintContext) -> list[ProgrammeSlot]:
    slots = print_context.file.coming_slots or print_context.file.slots
    return [slot for slot in slots if not slot.row.cancelled]


def list_rostered_helpers(print_context: ActivityPrintContext) -> QuerySet[SignUp]:
    """Return the helpers' sign-ups that appear on an activity's duty roster."""
    helpers = SignUp.objects.filter(
        occasion__in=[slot.row for slot in _list_planned_occasions(print_context)], state=State.IN
    )
    return helpers.select_related("person").order_by("pk")


def build_duty_roster(print_context: ActivityPrintContext) -> ListSheet:
    """Build the duty roster of an activity: each item's time, place, equipment and helpers."""
    details = print_context.file
    helper_names: dict[int | None, list[str]] = {}
    for sign_up in list_rostered_helpers(print_context):
        helper_names.setdefault(sign_up.occasion_id, []).append(sign_up.who)

    rows = []
    for slot in _list_planned_occasions(print_context):
        when = f"{format_short_date(to_local_date(slot.row.starts_at))} {slot.row.hours}"
        helpers = list(helper_names.get(slot.row.pk, ()))
        if slot.missing_helpers:
            helpers.append(_("还缺 %(n)s 人") % {"n": slot.missing_helpers})
        helpers_text = _("、").join(helpers)[:_MAX_HELPERS_TEXT_LENGTH]
        rows.append([when, slot.activity.title, slot.row.where, slot.activity.needs, helpers_text])

    return ListSheet(
        title=_("分工表：%(title)s") % {"title": details.row.title},
        intro=[f"{_('雨天安排')} · {details.row.rain_plan}"] if details.row.rain_plan else [],
        columns=[
            Column(_("时间"), share=6),
            Column(_("项目"), share=5),
            Column(_("地点"), share=5),
            Column(_("所需物资"), share=6),
            Column(_("志愿者"), share=6),
        ],
        rows=rows,
        blank_rows=0 if rows else 1,
        lying=True,  # landscape
        **print_context.header_values,
    )


def build_course_certificate(print_context: ActivityPrintContext, proof: Proof, check_url: str) -> Record:
    """Build a certificate of sessions attended out of sessions held, with a link to verify its number."""
    session_count = sum(not slot.row.cancelled for slot in print_context.file.slots)
    facts = [
        (_("姓名"), proof.person.name),
        (_("学习内容"), print_context.file.row.title),
        (
            _("起止日期"),
            f"{format_full_date(proof.first_on)} — {format_full_date(proof.last_on)}",
        ),
        (_("到课次数"), _("%(n)s 次，共开课 %(all)s 次") % {"n": proof.times, "all": session_count}),
        (_("合计"), formatting.format_duration(proof.minutes)),
        (_("编号"), proof.number),
    ]
    head: dict[str, Any] = print_context.header_values | {"day": to_local_date(proof.issued_at)}
    return Record(
        title=_("学习证明"),
        number=print_context.file.row.number,
        standing=_("本证明依据各次课程的点名册出具。"),
        blocks=[Facts(facts, large=True), Signing([_("出具单位（盖章）"), _("日期")])],
        proof=_("可扫码或在网站输入编号，查验本证明的真伪。") if check_url else "",
        link=f"{check_url}?number={proof.number}" if check_url else "",
        scan=_("扫码查验"),
        **head,
    )
