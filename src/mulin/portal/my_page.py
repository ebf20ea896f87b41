"""我的: all of a resident's items, the form that finds a receipt, and the ways to her account."""

from __future__ import annotations

from django import forms
from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.views.decorators.cache import never_cache

from mulin.apps.culture.rules.codes import is_sign_up_code
from mulin.apps.culture.views.cardless import open_sign_up_by_receipt
from mulin.apps.voice.views.receipts import enter_receipt_secret
from mulin.core.access.own_items import Stage, list_own_items
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error

FIRST_PAST_ITEMS = 3
PAST_ITEMS_PER_PAGE = 20


class AnyReceiptForm(forms.Form):
    """The form for the receipt of a report or of a sign-up."""

    number = forms.CharField(label=_("编号或报名号"), max_length=40)
    secret = forms.CharField(
        label=_("查询码"),
        max_length=20,
        widget=forms.TextInput(attrs={"autocomplete": "off", "autocapitalize": "characters"}),
    )


@declare_page_access(everybody=True, post=True)
@never_cache
def show_my_page(request: Request) -> HttpResponse:
    """Show what waits for the visitor, what is coming and what is past; `?past` lists all of the last."""
    form = AnyReceiptForm(request.POST if request.method == "POST" else None)
    if form.is_valid():
        number = form.cleaned_data["number"]
        if not is_sign_up_code(number):
            return enter_receipt_secret(request)
        with refusal_as_form_error(form, "secret"):
            return open_sign_up_by_receipt(request, code=number, secret=form.cleaned_data["secret"])

    items = list_own_items(request, timezone.now())
    past_items = [item for item in items if item.stage == Stage.PAST]
    is_past_only = "past" in request.GET
    page_size = PAST_ITEMS_PER_PAGE if is_past_only else FIRST_PAST_ITEMS
    context = {
        "open_items": [item for item in items if item.stage != Stage.PAST],
        "past": Paginator(past_items, page_size).get_page(request.GET.get("page")),
        "form": form,
    }
    template = "portal/my_past.html" if is_past_only else "portal/mine.html"
    return render(request, template, context, status=get_form_status_code(request))
