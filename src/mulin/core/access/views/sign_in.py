"""Pages for signing in with a password, changing the password, and signing out."""

from __future__ import annotations

from datetime import datetime
from typing import cast

from django.conf import settings
from django.contrib import auth, messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.views.decorators.cache import never_cache
from django.views.decorators.debug import sensitive_post_parameters

from mulin.core.access import actions, pending_sign_in, remembered_computers, sessions
from mulin.core.access.forms import ChangePasswordForm, NewPasswordForm, PasswordSignInForm
from mulin.core.access.models import Login, SecondFactor
from mulin.core.access.rate_limits import get_client_ip
from mulin.core.access.refusals import Refused, WrongPassword
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error


@declare_page_access(everybody=True)
@never_cache
def show_sign_in_options(request: Request) -> HttpResponse:
    """Show the three ways to sign in, or the sign-out button to a signed-in user."""
    next_url = pending_sign_in.clean_redirect_url(request, request.GET.get("next", ""))
    return render(request, "access/door.html", {"onward": next_url})


@declare_page_access(everybody=True, post=True)
@sensitive_post_parameters("password")
@never_cache
def sign_in_with_password(request: Request, kind: str) -> HttpResponse:
    """Show and process the username and password form for staff and units."""
    form = PasswordSignInForm(request.POST or None, initial={"next": request.GET.get("next", "")})
    if form.is_valid():
        cleaned_data = form.cleaned_data
        now = timezone.now()
        with refusal_as_form_error(form):
            login = actions.sign_in_by_password(
                username=cleaned_data["username"],
                password=cleaned_data["password"],
                address=get_client_ip(request),
                now=now,
            )
            return _continue_sign_in(request, login, onward=cleaned_data["next"], now=now)

    return render(request, "access/password.html", {"form": form, "kind": kind}, status=get_form_status_code(request))


def _continue_sign_in(request: Request, login: Login, *, onward: str, now: datetime) -> HttpResponse:
    """Redirect to the next sign-in step (new password, second factor), or complete the sign-in.

    `onward` is the address that the user asked for.
    """
    has_initial_password = login.first_until is not None
    if has_initial_password:
        pending_sign_in.start_pending_sign_in(request, login, onward=onward, now=now)
        return redirect("access:new_password")

    if login.kind != Login.Kind.STAFF:
        return complete_sign_in(request, login, method=sessions.PASSWORD, onward=onward)

    factor = SecondFactor.objects.filter(user=login, confirmed=True).first()
    if factor and remembered_computers.is_computer_remembered(request, login, factor):
        return complete_sign_in(request, login, method=sessions.PASSWORD, onward=onward, factor=factor)

    if factor is None:
        if settings.MULIN_MODE == "demo":  # the demo does not make anybody set one up
            return complete_sign_in(request, login, method=sessions.PASSWORD, onward=onward)
        actions.start_second_factor_setup(login)

    pending_sign_in.start_pending_sign_in(request, login, onward=onward, now=now)
    return redirect("access:second")


def complete_sign_in(
    request: Request, login: Login, *, method: str, onward: str, factor: SecondFactor | None = None
) -> HttpResponse:
    """Start the session and redirect to the requested page if it is local, or else the landing page."""
    sessions.start_session(request, login, method=method, factor=factor)
    local_url = pending_sign_in.clean_redirect_url(request, onward)
    return redirect(local_url or pending_sign_in.get_landing_url(login))


@declare_page_access(everybody=True, post=True)
@sensitive_post_parameters("password", "again")
@never_cache
def replace_initial_password(request: Request) -> HttpResponse:
    """Make the user replace the initial password before the sign-in continues."""
    now = timezone.now()
    login = pending_sign_in.find_pending_login(request, now=now)
    if login is None or login.first_until is None:
        return redirect("access:door")

    form = NewPasswordForm(request.POST or None)
    if form.is_valid():
        by = build_login_viewer(login, today=to_local_date(now), powers=False)
        with refusal_as_form_error(form, "password"):
            actions.set_password(login, password=form.cleaned_data["password"], by=by)
            return _continue_sign_in(request, login, onward=pending_sign_in.get_pending_next_url(request), now=now)

    context = {"form": form, "login": login}
    return render(request, "access/new_password.html", context, status=get_form_status_code(request))


@declare_page_access(everybody=True, get=False, post=True)
def sign_out(request: Request) -> HttpResponse:
    auth.logout(request)
    messages.success(request, _("您已退出登录。"))
    return redirect("access:door")


@declare_page_access(signed_in=True, post=True)
@sensitive_post_parameters("old", "password", "again")
@never_cache
def change_password(request: Request) -> HttpResponse:
    """Change the signed-in user's password, ending every other session."""
    login = cast("Login", request.user)
    if not login.has_usable_password():
        return redirect("access:door")

    form = ChangePasswordForm(request.POST or None)
    if form.is_valid():
        cleaned_data = form.cleaned_data
        now = timezone.now()
        try:
            actions.sign_in_by_password(
                username=login.username, password=cleaned_data["old"], address=get_client_ip(request), now=now
            )
        except WrongPassword:
            form.add_error("old", _("当前密码错误。"))
        except Refused as refusal:
            form.add_error("old", str(refusal))
        else:
            with refusal_as_form_error(form, "password"):
                actions.set_password(login, password=cleaned_data["password"], by=request.viewer)
                # The new password ended every session of the login; keep this one.
                auth.update_session_auth_hash(request, login)
                messages.success(request, _("密码已修改，其他设备已退出登录。"))
                return redirect("access:door")

    return render(request, "access/change_password.html", {"form": form}, status=get_form_status_code(request))
