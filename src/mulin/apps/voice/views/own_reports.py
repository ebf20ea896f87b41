"""The ways in which a report gets onto a phone's list, and off it."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.receipt_tags import is_link_tag_valid
from mulin.apps.voice.views import receipt_session
from mulin.core.access.phone_memory import forget_everything
from mulin.core.web.pages import Request, declare_page_access


@declare_page_access(everybody=True)
def open_report_link(request: Request, number: str) -> HttpResponse:
    """Put a report on this phone's list from the link in a message; an outdated link shows its public progress."""
    tag = request.GET.get("t", "")
    voice = Voice.objects.select_related("thread").filter(thread__number=number).first()
    if voice is not None and is_link_tag_valid(voice, tag):
        receipt_session.remember_report_on_phone(request, number, tag)
        if voice in receipt_session.list_remembered_voices(request):
            return redirect("voice:slip", number=number)
    return redirect(reverse("voice:slip_door", query={"number": number}))


@declare_page_access(everybody=True, get=False, post=True)
def clear_own_report_list(request: Request) -> HttpResponse:
    """Make this phone forget its receipts, its estate and its telephone."""
    response = redirect("mine")
    forget_everything(request, response)
    messages.success(request, _("已清除本机记录。事情照常办理，您仍可凭回执查询。"))
    return response
