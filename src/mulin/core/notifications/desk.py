"""Staff pages (通知居民): the residents to notify by telephone or at the door, and their preferences.

Each message names its recipient by a `number`, such as that of their report, and one person may have several. The
first of them identifies the recipient in URLs. It may be only an internal key, so staff see `shown_number` instead.
"""

from __future__ import annotations

import textwrap
from functools import partial
from typing import Any
from uuid import UUID

from django import forms
from django.contrib import messages
from django.db.models import QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.http import url_has_allowed_host_and_scheme
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop, ngettext, pgettext

from mulin.core.access.actions import log_access
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.i18n.language import is_english_active
from mulin.core.notifications import actions, health, queries
from mulin.core.notifications.forms import NotificationPreferenceForm, ResidentsToldForm
from mulin.core.notifications.models import Channel
from mulin.core.notifications.profile import CHANNEL_LABELS
from mulin.core.notifications.queries import RecipientRow
from mulin.core.notifications.table import build_recipient_export_rows
from mulin.core.notifications.told_list import serve_told_list
from mulin.core.notifications.views import build_preference_form_context
from mulin.core.people.desk.resident_record import build_person_action_page_header, get_person_or_404
from mulin.core.places.queries import find_community_of_path, find_subdistrict, get_duty_phone
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    BulkAction,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    ListTab,
    SearchFilter,
    serve_action,
    serve_list,
)
from mulin.engines import typeset

PAGE_SIZE = 20
MAX_PRINTED_RECIPIENTS = 200
MAX_CELL_LENGTH = 800  # characters; more go on in the next row


def _build_bulk_contact_outcome_action(request: Request, lines: list[RecipientRow], *, reached: bool) -> Action:
    numbers = [recipient.number for recipient in lines]
    if reached:
        label = _("标为已通知")
        note = _("所选居民的待通知消息将全部标为已通知，并移出列表。")
    else:
        label = _("标为未联系上")
        note = _("所选居民将记为本次未联系上，并移到列表末尾。")

    return Action(
        label,
        lambda form: actions.record_contact_attempt(
            numbers=numbers, reached=reached, by=request.viewer, now=timezone.now(), **form.cleaned_data
        ),
        ResidentsToldForm if reached else forms.Form,
        note=note,
    )


def _build_message_cell(recipient: RecipientRow) -> Cell:
    heading = f"{recipient.contact.name} {recipient.contact.door}".strip()
    return Cell(heading, note=f"{recipient.words} {recipient.shown_number}")


def _build_call_or_visit_cell(recipient: RecipientRow) -> Cell:
    if recipient.way == Channel.CALL:
        return Cell(_("拨打"), post=reverse("notifications:phone", args=[recipient.number]))
    return Cell(CHANNEL_LABELS[recipient.way], note=_("无电话和门牌") if recipient.has_no_phone_or_door else "")


def _build_waiting_since_cell(recipient: RecipientRow) -> Cell:
    note = ""
    if recipient.tries:
        note = ngettext("已联系 %(n)s 次", "已联系 %(n)s 次", recipient.tries) % {"n": recipient.tries}
    return Cell(to_local_date(recipient.since), note=note)


def _build_contact_outcome_button(label: str, outcome: str, recipient: RecipientRow) -> Cell:
    query = {"outcome": outcome}
    if outcome == "told":
        query["said"] = recipient.said  # the messages now shown, so that any that arrive later stay pending
    return Cell(label, post=reverse("notifications:told", args=[recipient.number], query=query))


@declare_page_access(verb="people.edit", post=True)
def list_residents_to_notify(request: Request) -> HttpResponse:
    """Show the residents whom staff must notify and what to tell them; one click records each outcome."""
    tabs = [
        ListTab(_("全部")),
        *(ListTab(CHANNEL_LABELS[way], f"?way={way}") for way in actions.MANUAL_CHANNELS),
        ListTab(_("联系不上"), "?reach=no"),
        ListTab(_("已通知的消息"), "?list=told"),
    ]
    if request.GET.get("list") == "told":
        return serve_told_list(request, tabs)

    viewer = request.viewer
    pending_rows = list(queries.list_recipients_to_call_or_visit(viewer))
    listing = Listing(
        title=gettext_lazy("通知居民"),
        rows=queries.build_recipient_rows(pending_rows, viewer, timezone.now()),
        views=tabs,
        filters=[
            SearchFilter(_("姓名、门牌或内容"), ["contact__name", "contact__door", "words", "shown_number"]),
            ChoiceFilter("way", _("通知方式"), [(way, CHANNEL_LABELS[way]) for way in actions.MANUAL_CHANNELS]),
            ChoiceFilter("reach", _("联系状态"), [("yes", _("可联系")), ("no", _("联系不上"))]),
        ],
        columns=[
            Column(_("居民和通知内容"), _build_message_cell, sort="contact__door"),
            Column(_("待通知时间"), _build_waiting_since_cell, sort="since"),
            Column(_("联系"), _build_call_or_visit_cell),
            Column(_("已联系上"), partial(_build_contact_outcome_button, pgettext("notification", "已通知"), "told")),
            Column(
                pgettext("notification", "未联系上"), partial(_build_contact_outcome_button, _("未联系上"), "missed")
            ),
        ],
        key="number",
        bulk={
            "told": BulkAction(
                _("标为已通知"), partial(_build_bulk_contact_outcome_action, request, reached=True), icon="check"
            ),
            "missed": BulkAction(
                _("标为未联系上"), partial(_build_bulk_contact_outcome_action, request, reached=False)
            ),
        },
        links=[Link(_("打印上门单"), reverse("notifications:doors_pdf"), "printer")],
        export=Export(
            lambda recipients: Disclosure(
                [recipient.contact.subject for recipient in recipients], "door", gettext_noop("告诉他们进展")
            ),
            build_recipient_export_rows,
        ),
        empty=_("暂无待通知的居民"),
        per_page=PAGE_SIZE,
    )
    failing_ways = health.list_failing_channels().filter(channel__in=Channel.values).values_list("channel", flat=True)
    failing_channels = [str(Channel(way).label) for way in failing_ways]
    return serve_list(request, listing, "notifications/waiting.html", {"failing_channels": failing_channels})


@declare_page_access(verb="people.edit")
def download_visit_list(request: Request) -> HttpResponse:
    """Return a printable PDF of the homes to visit with a message, for residents without a telephone."""
    viewer = request.viewer
    today = to_local_date(timezone.now())
    pending_rows = list(queries.list_recipients_to_call_or_visit(viewer, Channel.VISIT)[:MAX_PRINTED_RECIPIENTS])
    recipients = queries.build_recipient_rows(pending_rows, viewer, timezone.now())
    if not recipients:
        messages.info(request, _("暂无需要上门通知的居民，无需打印。"))
        return redirect("notifications:waiting")

    # The sheet is headed by the first place where the viewer may edit residents.
    path = next((grant.path for grant in viewer.grants if grant.verb == "people.edit"), "")
    community = find_community_of_path(path) or find_subdistrict()

    rows = []
    for recipient in recipients:
        message = "".join(text.text for text in recipient.texts)
        parts = textwrap.wrap(message, MAX_CELL_LENGTH)
        rows += [(recipient.contact.door, recipient.contact.name, part, "□") for part in parts]

    sheet = typeset.ListSheet(
        title=_("上门通知单"),
        community=community.name if community else _("睦邻"),
        phone=get_duty_phone(community),
        day=today,
        columns=[
            typeset.Column(_("门牌"), share=3),
            typeset.Column(_("姓名"), share=3),
            typeset.Column(_("通知内容"), share=12),
            typeset.Column(pgettext("notification", "已通知"), share=3),
        ],
        rows=rows,
        intro=[_("以下居民需上门通知。通知后请在系统中标为已通知。")],
        row_mm=12,
        english=is_english_active(),
    )
    disclosure = Disclosure([recipient.contact.subject for recipient in recipients], "door", gettext_noop("上门说一声"))
    return render_pdf_response("list", sheet, file="doors", place_path=path, discloses=disclosure)


def _get_return_url(request: Request) -> str:
    """Return the URL of the filtered list from which a button was pressed."""
    url = reverse("notifications:waiting")
    back_url = request.POST.get("back", "")
    way = request.POST.get("way", "")
    if back_url.startswith(f"{url}?") and url_has_allowed_host_and_scheme(back_url, None):
        return back_url
    return f"{url}?way={way}" if way in actions.MANUAL_CHANNELS else url


@declare_page_access(verb="people.edit", get=False, post=True)
def record_contact_outcome(request: Request, number: str) -> HttpResponse:
    """Record that a resident was notified, or that nobody answered."""
    # The list's buttons send these values in the URL, and the form on the telephone page sends them in its body.
    # "said" holds the ids of the messages that the worker saw. Without it, all pending messages are marked.
    reached = (request.POST.get("outcome") or request.GET.get("outcome")) == "told"
    shown_ids = request.POST.get("said") or request.GET.get("said", "")
    actions.record_contact_attempt(
        numbers=[number], reached=reached, said=shown_ids, by=request.viewer, now=timezone.now()
    )

    if reached and shown_ids and queries.has_pending_messages(request.viewer, number):
        messages.warning(request, _("已标为已通知。该居民又有新消息，请一并告知。"))
    elif reached:
        messages.success(request, _("已标为已通知。"))
    else:
        messages.success(request, _("已标为未联系上，请稍后再联系。"))
    return redirect(_get_return_url(request))


@declare_page_access(verb="people.edit", get=False, post=True)
def reveal_recipient_phone(request: Request, number: str) -> HttpResponse:
    """Show a recipient's telephone number with the message to pass on, and log the access."""
    viewer = request.viewer
    recipients_to_call: QuerySet[Any, Any] = queries.list_recipients_to_call_or_visit(viewer, Channel.CALL)
    pending_row = recipients_to_call.filter(first=number).first()  # the annotation `first` is the first number
    pending_rows = [pending_row] if pending_row else []
    recipients = queries.build_recipient_rows(pending_rows, viewer, timezone.now())
    if not recipients:
        raise Http404

    recipient = recipients[0]
    with log_access(
        subjects=[recipient.contact.subject],
        field="phone",
        purpose=recipient.shown_number,
        by=viewer,
        now=timezone.now(),
    ):
        phone = recipient.contact.phone

    context = {"line": recipient, "digits": phone, "back": _get_return_url(request)}
    response = render(request, "notifications/phone.html", context)
    # The page shows a telephone number and each view of it is logged, so it must not be cached.
    response["Cache-Control"] = "no-store"
    return response


@declare_page_access(verb="people.edit", post=True)
def edit_resident_contact_preference(request: Request, uuid: UUID) -> HttpResponse:
    """Show and handle the staff form for how a resident wants to be notified."""
    person = get_person_or_404(request.viewer, uuid, "people.edit", guests=True)
    initial, context = build_preference_form_context(request, person)

    action = Action(
        _("设置通知方式"),
        lambda form: actions.set_notification_preference(
            person=person, by=request.viewer, now=timezone.now(), **form.cleaned_data
        ),
        partial(NotificationPreferenceForm, initial=initial),
        note=_("请按本人意愿选择。21:00 至次日 8:00 不发送通知。"),
        button=_("保存"),
        fields="notifications/wish_fields.html",
        edits=True,
    )
    return serve_action(request, build_person_action_page_header(person, **context), action)
