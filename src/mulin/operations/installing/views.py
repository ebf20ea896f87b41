"""The pages through which an administrator gets in without a colleague: the first one, and one locked out."""

from __future__ import annotations

from datetime import timedelta

from django import forms
from django.conf import settings
from django.db import transaction
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.views.decorators.cache import never_cache
from django.views.decorators.debug import sensitive_post_parameters

from mulin.core import events
from mulin.core.access import actions, pending_sign_in, rate_limits, tokens
from mulin.core.access.actions.first_admin import PURPOSE, create_first_admin_login, is_first_admin_link_valid
from mulin.core.access.forms import NewPasswordForm
from mulin.core.access.models import Login, RoleGrant
from mulin.core.access.refusals import TooManyTries
from mulin.core.refusals import Refusal
from mulin.core.web.office_computer import is_at_office_computer
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error
from mulin.operations import create_admin
from mulin.operations.backup import recovery_key

SESSION_KEY = "access.first"
RECOVERY_TRIES = 10
RECOVERY_WINDOW = timedelta(minutes=15)


class FirstAdminForm(NewPasswordForm):
    """A form for the first administrator's name, username and password."""

    name = forms.CharField(label=_("姓名"), max_length=120)
    username = forms.CharField(label=_("登录名"), help_text=_("2 至 40 个字母、数字或汉字。"), max_length=60)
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
    is_link_valid = bool(macs) and is_first_admin_link_valid(macs, now=now)
    form = FirstAdminForm(request.POST or None) if is_link_valid else None
    if form is not None and form.is_valid():
        cleaned_data = form.cleaned_data
        with refusal_as_form_error(form), transaction.atomic():
            login = create_first_admin_login(
                macs,
                name=cleaned_data["name"],
                username=cleaned_data["username"],
                password=cleaned_data["password"],
                now=now,
            )
            events.publish_event(events.FirstAdminCreated(now))
            actions.start_second_factor_setup(login)
            pending_sign_in.start_pending_sign_in(request, login, onward=reverse("checklist:steps"), now=now)
            return redirect("access:second")

    return render(request, "installing/first_steward.html", {"form": form}, status=get_form_status_code(request))


class RecoverAdminForm(forms.Form):
    """A form for an administrator's username and the installation's recovery key."""

    username = forms.CharField(label=_("登录名"), max_length=60)
    key = forms.CharField(label=_("恢复密钥"), max_length=60, widget=forms.TextInput(attrs={"autocomplete": "off"}))


def _reset_admin(username: str, key: str) -> tuple[Login, str]:
    """Return an administrator's login and new initial password; the second factor is reset."""
    now = timezone.now()
    if not rate_limits.consume_rate_limit_attempt("recover:", limit=RECOVERY_TRIES, window=RECOVERY_WINDOW, now=now):
        raise TooManyTries
    if not recovery_key.is_recovery_key_of(settings.SECRET_KEY, key):
        raise Refusal(_("恢复密钥不正确，请核对后重新输入。"))

    current_grants = RoleGrant.objects.current(timezone.localdate(now)).filter(role=create_admin.ROLE)
    administrators = Login.objects.filter(role_grants__in=current_grants).distinct()
    login = administrators.filter(username__iexact=username).first()
    if login is None:
        names = _("、").join(administrators.values_list("username", flat=True))
        raise Refusal(_("管理员登录名：%(names)s。") % {"names": names})

    # The street's name and code are needed only on an empty installation.
    _name, password = create_admin.create_or_reset_admin(
        name=login.display_name, username=login.username, street_name="", code="", now=now
    )
    login.refresh_from_db()
    return login, password


@declare_page_access(everybody=True, post=True)
@sensitive_post_parameters("key")
@never_cache
def recover_admin(request: Request) -> HttpResponse:
    """Let an administrator who lost the password or codes back in, with the recovery key and at this computer."""
    form = RecoverAdminForm(request.POST or None) if is_at_office_computer(request) else None
    context: dict[str, object] = {"form": form}
    if form is not None and form.is_valid():
        with refusal_as_form_error(form):
            login, password = _reset_admin(**form.cleaned_data)
            return render(request, "installing/recover_admin.html", {"login": login, "password": password})
    return render(request, "installing/recover_admin.html", context, status=get_form_status_code(request))
