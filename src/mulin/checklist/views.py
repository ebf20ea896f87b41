"""The setup checklist page and its one-button steps."""

from __future__ import annotations

from typing import cast

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.checklist.pages import build_checklist_page_context
from mulin.checklist.progress import (
    SETUP_PERMISSION,
    end_installation_setup,
    get_managed_street_or_404,
    is_setup_in_progress,
)
from mulin.checklist.steps import list_setup_steps
from mulin.core.access.actions import grant_role
from mulin.core.access.forms import IdempotentForm
from mulin.core.access.models import Login
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action

OFFICE_ROLE_PAGES = ("imports:people", "voice:intake")


@declare_page_access(verb=SETUP_PERMISSION)
def show_setup_checklist(request: Request) -> HttpResponse:
    """Show every setup step with its progress."""
    street = get_managed_street_or_404(request.viewer)
    steps = list_setup_steps(street, request.viewer, timezone.now())
    next_step = next((step for step in steps if not step.done), None)
    context = {
        "street": street,
        "steps": steps,
        "done": sum(step.done for step in steps),
        "next_step": next_step,
        "lands_here": is_setup_in_progress(),
    }
    return render(request, "checklist/steps.html", context)


@declare_page_access(verb=SETUP_PERMISSION, post=True)
def grant_own_office_role(request: Request) -> HttpResponse:
    """Let the administrator take the office role, then redirect to the step that needs it."""
    by = request.viewer
    next_page = request.GET.get("then", "")
    street = get_managed_street_or_404(by)
    if next_page not in OFFICE_ROLE_PAGES:
        next_page = "checklist:steps"

    next_url = reverse(next_page)
    if by.can("office.see", street.path):
        return redirect(next_url)

    def grant_office_role(form: IdempotentForm) -> str:
        login = cast("Login", request.user)
        grant_role(login, role="office", place=street, by=by, now=timezone.now(), key=form.cleaned_data["key"])
        return next_url

    action = Action(
        _("兼任街道办"),
        grant_office_role,
        IdempotentForm,
        intro="checklist/office.html",
        note=_("立即生效，并记入公开台账。开通完成后，可在“账号与权限”中撤销。"),
        button=_("兼任并继续"),
        success=_("角色已授予，立即生效。"),
    )
    return serve_action(request, build_checklist_page_context(), action)


@declare_page_access(verb=SETUP_PERMISSION, post=True)
def dismiss_setup_checklist(request: Request) -> HttpResponse:
    """Stop using the checklist as the landing page, although steps are left."""
    get_managed_street_or_404(request.viewer)  # only as a check

    def finish_setup(_form: object) -> str:
        end_installation_setup(timezone.now())
        return reverse("desk")

    action = Action(
        _("登录后不再显示"),
        finish_setup,
        note=_("此后登录将直接进入“待办”。开通清单仍可在“设置”中查看。"),
        button=_("保存"),
    )
    return serve_action(request, build_checklist_page_context(), action)
