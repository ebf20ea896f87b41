"""Staff pages for hotline tickets: the list, recording a ticket, and a voice's ticket actions."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from functools import partial
from typing import Any

from django.db import transaction
from django.db.models import F, Q
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.text import Truncator
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop, pgettext

from mulin.apps.voice.actions import tickets
from mulin.apps.voice.actions.locking import require_active_voice
from mulin.apps.voice.desk.bulk import build_bulk_action
from mulin.apps.voice.desk.deadlines import build_deadline_cell
from mulin.apps.voice.desk.intake import list_communities_allowed_for_intake
from mulin.apps.voice.forms.tickets import NewTicketForm, TicketForm, TicketReplyForm, build_ticket_initial
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.disclosures import build_speaker_disclosure
from mulin.apps.voice.queries.status_labels import get_staff_status
from mulin.apps.voice.queries.tickets import HotlineReply, build_ticket_replies, list_tickets
from mulin.apps.voice.queries.voices import filter_voices_by_shown_text
from mulin.core.forms.fields import TokenForm
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_deadline
from mulin.core.places.queries import find_successor_on, get_community_title
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    BulkAction,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    ListTab,
    SearchFilter,
    build_any_choice_filter,
    serve_list,
)


def build_ticket_actions(viewer: Viewer, voice: Voice, now: datetime) -> dict[str, Action]:
    """Build the actions for replying to and editing a voice's hotline ticket."""
    arguments: dict[str, Any] = {"number": voice.thread.number, "by": viewer, "now": now}

    def load_reply() -> HotlineReply:
        return next(build_ticket_replies([voice]))

    def build_reply_form(*form_args: Any) -> TicketReplyForm:
        initial = {"text": load_reply().text, "replied": voice.replied_at is not None}
        form = TicketReplyForm(*form_args)
        form.initial = initial
        return form

    @transaction.atomic
    def save_reply(form: TicketReplyForm) -> None:
        """Save the worker's wording of the reply if it has changed, and whether the hotline has been answered.

        Every reply has a `draft`, generated from the voice's history. Its `text` is that draft, unless a worker has
        saved a wording of their own (`edited`). Saving an empty wording goes back to the draft.
        """
        data = form.cleaned_data
        current_reply = load_reply()
        is_unedited_draft = data["text"].strip() == current_reply.draft
        new_wording = "" if is_unedited_draft else data["text"]
        old_wording = current_reply.text if current_reply.edited else ""
        if new_wording.split() != old_wording.split():  # a change of spacing alone is not saved
            tickets.save_ticket_reply(**arguments, text=new_wording, key=data["key"])
        tickets.mark_ticket_replied(**arguments, replied=data["replied"], on=data["on"])

    return {
        "ticket_reply": Action(
            _("回复热线"),
            save_reply,
            build_reply_form,
            guard=partial(tickets.require_hotline_ticket, voice),
            note=_("此内容将填入热线回复表，后续进展会自动追加。是否解决、是否满意以来电人回访结果为准。"),
            button=_("保存"),
            icon="send",
            group=_("热线工单"),
            frequent=True,
        ),
        "ticket": Action(
            _("修改工单信息") if voice.ticket else _("登记工单信息"),
            lambda form: tickets.correct_hotline_ticket(**arguments, ticket=form.read_ticket()),
            partial(TicketForm, initial=build_ticket_initial(voice)),
            guard=partial(require_active_voice, voice),
            note=_("如热线同意延期或退回重办，请在此修改时限。修改将记入公开台账。"),
            button=_("保存"),
            icon="pencil-line",
            group=_("热线工单"),
            edits=True,
        ),
    }


def _build_new_ticket_action(request: Request) -> Action:
    def save_new_ticket(form: NewTicketForm) -> str:
        details = {
            name: form.cleaned_data[name] for name in ("words", "community", "where", "name", "phone", "heard_at")
        }
        details["community"] = find_successor_on(details["community"], timezone.localdate(details["heard_at"]))
        voice = tickets.record_hotline_ticket(
            ticket=form.read_ticket(), key=form.cleaned_data["key"], by=request.viewer, now=timezone.now(), **details
        )
        return reverse("voice:voice_desk", args=[voice.thread.number])

    return Action(
        _("登记工单"),
        save_new_ticket,
        partial(NewTicketForm, communities=list_communities_allowed_for_intake(request.viewer, ended=True)),
        note=_("登记后列入待受理诉求。原话和来电人不公开。"),
        icon="plus",
    )


def _build_bulk_actions(request: Request) -> dict[str, BulkAction]:
    def build_mark_replied_action(rows: Sequence[Voice]) -> Action:
        return build_bulk_action(
            request,
            rows,
            _("记为已回复"),
            TokenForm,
            lambda number, data, now: tickets.mark_ticket_replied(
                number=number, by=request.viewer, now=now, on=data["on"]
            ),
            asks_day=True,
            note=_("所选工单不再按热线时限计时，未办结的事项继续办理。"),
        )

    if not request.viewer.can_somewhere("matter.open"):
        return {}
    return {"replied": BulkAction(_("记为已回复"), build_mark_replied_action, icon="check")}


def _build_ticket_columns(replies: dict[int, HotlineReply], now: datetime) -> list[Column]:
    def build_ticket_text_cell(voice: Voice) -> Cell:
        words = voice.exported_words
        text = Truncator(words).chars(60) or _("原话已删除")
        tags = ((_("保密"), "plum"),) if voice.confidential else ()
        return Cell(text, href=reverse("voice:voice_desk", args=[voice.thread.number]), tags=tags)

    def build_state_cell(voice: Voice) -> Cell:
        matter = replies[voice.pk].matter
        if not matter:
            return Cell(voice.get_state_display(), style="tag")
        status = get_staff_status(matter.phase, matter.outcome, matter.holder.kind)
        return Cell(status.label, style=status.style)

    def build_ticket_deadline_cell(voice: Voice) -> Cell:
        if voice.replied_at:
            return Cell(_("已回复"), note=format_deadline(voice.ticket_due_at) if voice.ticket_due_at else "")
        return build_deadline_cell(voice.ticket_due_at, now)

    return [
        Column(gettext_lazy("诉求内容"), build_ticket_text_cell),
        Column(gettext_lazy("工单号"), "ticket", sort="ticket"),
        Column(gettext_lazy("社区"), lambda voice: get_community_title(voice.place_path), sort="place_path"),
        Column(gettext_lazy("状态"), build_state_cell),
        Column(gettext_lazy("交办时间"), "handed_at", sort="handed_at"),
        Column(gettext_lazy("热线时限"), build_ticket_deadline_cell, sort="ticket_due_at"),
        Column(
            gettext_lazy("回复内容"), lambda voice: voice.mask_confidential_caller(replies[voice.pk].text), shown=False
        ),
    ]


@declare_page_access(verb="voice.read", post=True)
def list_hotline_tickets(request: Request) -> HttpResponse:
    """List the hotline tickets, those still awaiting a reply first."""
    viewer = request.viewer
    now = timezone.now()
    replies: dict[int, HotlineReply] = {}  # by voice; `load_replies` fills it for the page before the columns read it

    def load_replies(page_voices: list[Voice]) -> list[Voice]:
        replies.update({reply.voice.pk: reply for reply in build_ticket_replies(page_voices)})
        return page_voices

    order = (F("replied_at").desc(nulls_first=True), F("ticket_due_at").asc(nulls_last=True), "-pk")
    ticket_voices = list_tickets(viewer).order_by(*order)
    awaiting_reply = Q(replied_at=None, ticket_due_at__isnull=False)
    states = {
        "owed": awaiting_reply,
        "late": awaiting_reply & Q(ticket_due_at__lte=now),
        "replied": Q(replied_at__isnull=False),
    }
    labels = {"owed": _("待回复"), "late": _("逾期"), "replied": _("已回复")}

    may_record = viewer.can_somewhere("voice.record")
    links_by_permission = {
        "voice.record": Link(_("从文件导入"), reverse("imports:voices"), "upload"),
        "people.edit": Link(_("填写回复表"), reverse("sheets:forms"), "file-text"),
    }

    listing = Listing(
        title=pgettext("menu", "热线工单"),
        subtitle=_("12345 等热线交办的诉求"),
        rows=ticket_voices,
        columns=_build_ticket_columns(replies, now),
        prepare=load_replies,
        views=[
            ListTab(_("全部")),
            ListTab(labels["owed"], "?reply=owed", ticket_voices.filter(states["owed"]).count()),
            ListTab(labels["late"], "?reply=late", ticket_voices.filter(states["late"]).count()),
        ],
        filters=[
            SearchFilter(_("工单号或诉求内容"), apply=filter_voices_by_shown_text),
            ChoiceFilter(
                "reply", _("回复情况"), list(labels.items()), apply=build_any_choice_filter(lambda name: states[name])
            ),
            DateFilter(_("交办时间"), "handed_at__date"),
        ],
        key="thread__number",
        bulk=_build_bulk_actions(request),
        actions={"new": _build_new_ticket_action(request)} if may_record else {},
        primary="new" if may_record else "",
        links=[link for verb, link in links_by_permission.items() if viewer.can_somewhere(verb)],
        export=Export(lambda exported: build_speaker_disclosure(exported, gettext_noop("导出热线工单"), field="words")),
        empty=_("暂无热线工单。可逐条登记，或导入热线表格。"),
    )
    return serve_list(request, listing)
