"""The page behind the link that `mulin init` prints."""

from __future__ import annotations

from django import forms
from django.db import transaction
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.views.decorators.cache import never_cache
from django.views.decorators.debug import sensitive_post_parameters

from mulin.core import events
from mulin.core.access import actions, pending_sign_in, tokens
from mulin.core.access.actions.first_admin import PURPOSE, create_first_admin_login, is_first_admin_link_valid
from mulin.core.access.forms import NewPasswordForm
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error

SESSION_KEY = "access.first"


class FirstAdminForm(NewPasswordForm):
    """A form for the first administrator's name, username and password."""

    name = forms.CharField(label=_("姓名"), max_length=120)
    username = forms.CharField(label=_("登录名"), help_text=_("2 到 40 个字母、数字或汉字。"), max_length=60)
    field_order = ["name", "username", "password", "again"]


@declare_page_access(everybody=True, post=True)
@sensitive_post_parameters("password", "again")
@never_cache
def create_first_admin(request: Request) -> HttpResponse:
    """Create the first administrator's account; only a POST uses up the link, so link previews are harmless."""
    if "t" in request.GET:
        request.session[SESSION_KEY] = tokens.compute_macs_for_all_keys(PURPOSE, request.GET["t"])
        # The redirect takes the token out of the address bar; the session keeps only its MACs.
        return redirect("first-steward")
    macs = request.session.get(SESSION_KEY, [])
    now = timezone.now()
    form = FirstAdminForm(request.POST or None) if macs and is_first_admin_link_valid(macs, now=now) else None
    if form is not None and form.is_valid():
        data = form.cleaned_data
        with refusal_as_form_error(form), transaction.atomic():
            login = create_first_admin_login(
                macs, name=data["name"], username=data["username"], password=data["password"], now=now
            )
            events.publish_event(events.FirstAdminCreated(now))
            actions.start_second_factor_setup(login)
            pending_sign_in.start_pending_sign_in(request, login, onward=reverse("checklist:steps"), now=now)
            return redirect("access:second")
    return render(request, "installing/first_steward.html", {"form": form}, status=get_form_status_code(request))
