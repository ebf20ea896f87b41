"""The hotline's tickets as rows of its return sheet (工单回复表)."""

from __future__ import annotations

from django.db.models.functions import Coalesce, Upper
from django.urls import reverse
from django.utils import translation
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice import hotline_headings
from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries.status_labels import get_staff_status
from mulin.apps.voice.queries.tickets import HotlineReply, build_ticket_replies, list_tickets
from mulin.apps.voice.rules.tickets import normalise_ticket_number
from mulin.core.dates import end_of_day, start_of_day, to_deadline_day, to_local_date, to_optional_local_date
from mulin.core.exports import row_sources
from mulin.core.exports.row_sources import RowQuery, RowSource, SourceColumn, SourceRow
from mulin.core.places.queries import get_community_title


def _build_ticket_export_column(
    key: str, title: object, headings: str, *, optional: bool = False, private: bool = False
) -> SourceColumn:
    return SourceColumn(key, title, tuple(headings.split()), optional, private)  # type: ignore[arg-type]


COLUMNS = (
    SourceColumn("ticket", _("工单号"), hotline_headings.TICKETS),
    SourceColumn("heard", _("来电时间"), (*hotline_headings.TIMES, *hotline_headings.DAYS)),
    _build_ticket_export_column("handed", _("交办时间"), "交办时间 交办日期 派单时间 派发时间 转办时间 接收时间"),
    SourceColumn("due", _("热线时限"), hotline_headings.DEADLINES),
    SourceColumn("words", _("诉求内容"), hotline_headings.WORDS),
    SourceColumn("caller", _("来电人"), hotline_headings.CALLERS, optional=True, private=True),
    _build_ticket_export_column("confidential", _("是否保密"), "是否保密 保密"),
    _build_ticket_export_column("community", _("社区"), "社区 所属社区 所在社区 责任社区"),
    SourceColumn("where", _("位置"), hotline_headings.SPOTS, optional=True),
    SourceColumn("category", _("类别"), hotline_headings.CATEGORIES, optional=True),
    _build_ticket_export_column("unit", _("承办单位"), "承办单位 承办部门 办理单位 责任单位 处置单位", optional=True),
    _build_ticket_export_column("handler", _("经办人"), "经办人 承办人 办理人 处理人"),
    _build_ticket_export_column("state", _("状态"), "办理状态 工单状态 办理进度 状态"),
    _build_ticket_export_column("is_finished", _("是否办结"), "是否办结"),
    _build_ticket_export_column("finished", _("办结日期"), "办结时间 办结日期 完成时间 完成日期"),
    _build_ticket_export_column(
        "reply",
        _("回复内容"),
        "办理情况 办理结果 处理情况 处理结果 回复内容 答复内容 答复意见 回复意见 反馈内容 处置情况",
    ),
    _build_ticket_export_column("asked", _("回访日期"), "回访时间 回访日期", optional=True),
    _build_ticket_export_column(
        "solved", _("是否解决（来电人评价）"), "是否解决 问题是否解决 诉求是否解决", optional=True
    ),
    _build_ticket_export_column(
        "satisfaction", _("是否满意（来电人评价）"), "是否满意 满意度 群众满意度 市民满意度 满意情况 评价结果"
    ),
)


def _build_ticket_row(reply: HotlineReply) -> SourceRow:
    voice = reply.voice
    matter = reply.matter
    if matter:
        category = matter.category
        state = str(get_staff_status(matter.phase, matter.outcome, matter.holder.kind).label)
    else:
        category = voice.category
        state = voice.get_state_display()

    where = voice.where
    if voice.confidential:  # only the matter's location is public
        where = matter.where if matter else ""

    values: dict[str, row_sources.Value] = {
        "ticket": voice.ticket,
        "heard": to_local_date(voice.heard_at),
        "handed": to_optional_local_date(voice.handed_at),
        "due": to_deadline_day(voice.ticket_due_at) if voice.ticket_due_at else None,
        "words": voice.exported_words or None,
        "caller": voice.speaker_label,
        "confidential": voice.confidential,
        "community": get_community_title(voice.place_path),
        "where": where,
        "category": categories.get_category_name(category) if category else None,
        "unit": matter.holder.name if matter else None,
        "handler": reply.handler,
        "state": state,
        "is_finished": reply.finished_on is not None or voice.state == voice.State.ANSWERED,
        "finished": reply.finished_on,
        "reply": voice.mask_confidential_caller(reply.text),
        "asked": reply.asked_on,
        "solved": reply.solved,
        "satisfaction": reply.satisfaction,
    }

    url = reverse("voice:voice_desk", args=[voice.thread.number])
    person_uuid = (voice.speaker or voice).uuid  # an unregistered caller is known by the voice
    cell_values = {key: None if value == "" else value for key, value in values.items()}
    return SourceRow(label=voice.ticket, url=url, values=cell_values, people=(person_uuid,))


def list_ticket_rows(query: RowQuery) -> list[SourceRow]:
    """Return the tickets with these numbers, the latest of each; without numbers, those handed over in the period."""
    tickets = list_tickets(query.viewer).filter(place_path__startswith=query.path)
    tickets = tickets.alias(came=Coalesce("handed_at", "heard_at")).order_by("came", "pk")
    if query.keys is None:
        voices = list(tickets.filter(came__gte=start_of_day(query.first_day), came__lt=end_of_day(query.last_day)))
    else:
        wanted_numbers = {normalise_ticket_number(key).upper() for key in query.keys}
        matching = tickets.alias(upper=Upper("ticket")).filter(upper__in=wanted_numbers)
        latest_by_number = {voice.ticket.upper(): voice for voice in matching}  # oldest first, so the latest stays
        voices = list(latest_by_number.values())

    with translation.override("zh-hans"):
        return [_build_ticket_row(reply) for reply in build_ticket_replies(voices)]


def register_ticket_rows() -> None:
    """Register hotline tickets as a source of rows for filling in spreadsheets."""
    source = RowSource(
        "hotline", _("热线工单"), verb="voice.read", columns=COLUMNS, key="ticket", list_rows=list_ticket_rows
    )
    row_sources.register(source)
