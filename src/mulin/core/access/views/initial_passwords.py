"""The page that prints initial passwords for the logins that still need one."""

from __future__ import annotations

from datetime import datetime
from itertools import groupby

from django.contrib import messages
from django.db.models import Prefetch
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop
from django.views.decorators.cache import never_cache

from mulin.core.access.actions import initial_passwords as actions
from mulin.core.access.forms import IdempotentForm
from mulin.core.access.models import Login, RoleGrant
from mulin.core.access.table import describe_login_roles, get_workplace_name
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure, render_printout
from mulin.core.web.colleague_links import build_colleague_url
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message


@declare_page_access(verb="access.manage", post=True)
@never_cache
def print_initial_passwords(request: Request) -> HttpResponse:
    """Print initial passwords for all who have none, or reprint those of one place if lost or expired."""
    viewer = request.viewer
    now = timezone.now()
    form = IdempotentForm(request.POST or None)

    current_grants = RoleGrant.objects.current(to_local_date(now)).select_related("place")
    logins = list(
        actions.list_logins_without_password(viewer).prefetch_related(Prefetch("role_grants", current_grants))
    )
    # `first_until` is when a printed initial password expires.
    unprinted_logins = [login for login in logins if not login.first_until]
    printed_logins = [login for login in logins if login.first_until]

    if request.method != "POST":
        by_workplace = groupby(sorted(printed_logins, key=get_workplace_name), key=get_workplace_name)
        places = [(name, list(workplace_logins)) for name, workplace_logins in by_workplace]
        context = {
            "new": unprinted_logins,
            "places": places,
            "form": form,
            "again": IdempotentForm(auto_id="again-%s"),  # the form for reprinting
            "at_once": actions.BATCH_SIZE,
            "now": now,
            "is_local_only": not build_colleague_url(request, "/"),
        }
        return render(request, "access/slips.html", context)

    reprint_workplace = request.POST.get("again")
    if reprint_workplace:
        logins_to_print = [login for login in printed_logins if get_workplace_name(login) == reprint_workplace]
    else:
        logins_to_print = unprinted_logins

    with refusal_as_message(request):
        if form.is_valid() and logins_to_print:
            return _issue_and_print_passwords(request, logins_to_print, key=form.cleaned_data["key"], now=now)

        messages.warning(request, _("没有待打印的密码。如刚才未打印成功，请在下方重新打印。"))

    return redirect("access:slips")


def _issue_and_print_passwords(request: Request, logins: list[Login], *, key: str, now: datetime) -> HttpResponse:
    """Issue passwords for the first batch of these logins, and return the sheet to print."""
    batch = logins[: actions.BATCH_SIZE]
    issued_passwords = actions.issue_initial_passwords(batch, by=request.viewer, now=now, key=key)

    slips = [_build_password_printout_context(request, login, password) for login, password in issued_passwords]
    login_uuids = [login.uuid for login, _password in issued_passwords]
    disclosure = Disclosure(login_uuids, "login", gettext_noop("打印第一次的密码"))
    context = {"slips": slips, "left": len(logins) - len(issued_passwords)}
    return render_printout(request, "access/slips_sheet.html", context, discloses=disclosure)


def _build_password_printout_context(request: Request, login: Login, password: str) -> dict[str, object]:
    url_name = "access:unit" if login.kind == Login.Kind.UNIT else "access:staff"
    sign_in_url = build_colleague_url(request, reverse(url_name))
    return {
        "login": login,
        "first": password,
        "works": describe_login_roles(login) or [get_workplace_name(login)],
        "door": sign_in_url,
    }
