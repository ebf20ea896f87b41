"""Residents' own pages for their notification preferences and messages."""

from __future__ import annotations

from typing import Any

from django.contrib import messages
from django.core.paginator import Paginator
from django.db.models import QuerySet
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.views.decorators.cache import never_cache

from mulin.core import gate
from mulin.core.access import qr
from mulin.core.gate import Viewer
from mulin.core.notifications import actions, backends, following, links, queries, wechat_linking
from mulin.core.notifications.forms import NotificationPreferenceForm
from mulin.core.notifications.models import DELIVERED_OUTCOMES, Channel, Notification, Wish
from mulin.core.notifications.policies import build_not_withheld_filter
from mulin.core.people.models import Person
from mulin.core.people.queries import get_signed_in_resident
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error
from mulin.core.workbench import get_posted_action

PAGE_SIZE = 20


def build_preference_form_context(request: Request, person: Person) -> tuple[dict[str, Any], dict[str, Any]]:
    """Return the initial values of a person's preference form, and the context for the WeChat QR code."""
    preference = Wish.objects.filter(person=person).first()
    initial: dict[str, Any] = {"way": Channel.CALL}
    has_openid = False
    if preference:
        initial = {"way": preference.way, "address": preference.address, "pace": preference.pace}
        has_openid = preference.way == Channel.WECHAT and bool(backends.OPENID.fullmatch(preference.address))

    link = wechat_linking.build_wechat_link(request, person)
    is_linked = bool(link) and has_openid
    qr_code = qr.render_qr_svg(link, _("绑定微信")) if link else ""
    context = {"link": link, "linked": is_linked, "qr": qr_code}
    if is_linked:
        initial["address"] = ""  # do not show the openid
    return initial, context


def _build_unread_messages_context(notifications: QuerySet[Notification]) -> dict[str, Any]:
    """Return the unread messages, and as `said` their ids, which the form posts back to mark just these as read."""
    unread_notifications = queries.list_unread_notifications(notifications, timezone.now())
    return {"unread": unread_notifications, "said": actions.encode_shown_message_ids(unread_notifications)}


def _confirm_messages_read(request: Request, person: Person, by: Viewer) -> HttpResponse:
    shown_ids = request.POST.get("said", "")
    actions.mark_notifications_read(person=person, said=shown_ids, by=by, now=timezone.now())
    messages.success(request, _("已标为已读，这些消息不再另行通知您。"))
    return redirect(request.get_full_path())


@declare_page_access(everybody=True, post=True)
@never_cache
def show_linked_message(request: Request) -> HttpResponse:
    """Show the full text behind a notification's link, with the other messages on the same subject."""
    notification = links.find_message_by_token(request.GET.get("t", ""))
    if notification is None or notification.person is None:
        return render(request, "notifications/message.html", {"expired": True})

    # The signed link stands in for signing in: the visitor acts as the recipient, with no other rights.
    link_viewer = Viewer(ref=str(notification.person.uuid), person=str(notification.person.uuid))
    if request.method == "POST":
        return _confirm_messages_read(request, notification.person, link_viewer)

    subject_notifications = queries.list_person_notifications(notification.person).filter(about=notification.about)
    notifications = gate.filter_visible(subject_notifications, link_viewer, "read")
    context = {
        "heard": notifications.filter(outcome__in=DELIVERED_OUTCOMES)[:PAGE_SIZE],
        "more": notification.link,
        **_build_unread_messages_context(notifications),
    }
    return render(request, "notifications/message.html", context)


@declare_page_access(signed_in=True, post=True)
@never_cache
def show_my_notifications(request: Request) -> HttpResponse:
    """Show the signed-in resident's notifications, and handle the preference form."""
    viewer = request.viewer
    person = get_signed_in_resident(request.viewer)
    if get_posted_action(request) == "read":
        return _confirm_messages_read(request, person, viewer)

    initial, context = build_preference_form_context(request, person)
    form = NotificationPreferenceForm(request.POST or None, initial=initial)
    if form.is_valid():
        with refusal_as_form_error(form):
            actions.set_notification_preference(person=person, by=viewer, now=timezone.now(), **form.cleaned_data)
            messages.success(request, _("通知设置已保存。"))
            return redirect("notifications:mine")

    notifications = queries.list_person_notifications(person).filter(build_not_withheld_filter(viewer))
    page = Paginator(notifications.exclude(done_at=None), PAGE_SIZE).get_page(request.GET.get("page"))
    context |= _build_unread_messages_context(notifications)
    context |= {
        "form": form,
        "person": person,
        "page": page,
        "followed": following.list_threads_followed_by_viewer(viewer),
    }
    return render(request, "notifications/mine.html", context, status=get_form_status_code(request))
