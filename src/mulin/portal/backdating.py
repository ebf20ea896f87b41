"""Refusing forms while the clock is far behind.

What cannot wait is stamped with the last believed time. That may be weeks ago, so the rest waits for the right date.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.http import HttpResponse
from django.utils.deprecation import MiddlewareMixin

from mulin.core.web.pages import Request
from mulin.portal.date_question import find_date_question
from mulin.portal.errors import render_wrong_date_page

_SIGN_IN_PAGES = {
    "access:staff",
    "access:unit",
    "access:card",
    "access:new_password",
    "access:second",
    "access:verification",
    "access:code_sheet",
    "access:sign_out",
    "first-steward",
    "recover-admin",
    "mine",
    "voice:slip_door",
    "voice:slip_clear",
}
_UPKEEP_PAGES = {
    "confirm-date",
    "upkeep",
    "checklist:backup",
    "checklist:second_place",
    "checklist:recovery_key",
    "checklist:check_key",
}
# Any of these may tell of a danger. A report does not age while it is open, and answers age with their table.
_REPORTING_PAGES = {
    "voice:say",
    "voice:unit_say",
    "voice:intake",
    "voice:alike",
    "voice:desk_alike",
    "voice:print_run",
    "voice:more",
    "voice:own_danger",
    "voice:danger",
    "voice:attend",
    "voice:phone",
    "reporting:new",
    "rounds:reply_by_card",
    "rounds:reply_by_link",
    "rounds:door",
    "rounds:send",
}
_EXEMPT_PAGES = _SIGN_IN_PAGES | _UPKEEP_PAGES | _REPORTING_PAGES


class BackdatingMiddleware(MiddlewareMixin):
    """Middleware that gives a form back unsaved while the clock is far behind."""

    def process_view(self, request: Request, view: Callable[..., Any], *_arguments: Any) -> HttpResponse | None:
        """Answer in the view's place, unless its work cannot wait; programs bring reports too."""
        admission = getattr(view, "admission", None)  # set by `declare_page_access`
        if request.method != "POST" or admission is None or admission.program:
            return None
        if request.resolver_match and request.resolver_match.view_name in _EXEMPT_PAGES:
            return None

        question = find_date_question()
        if question and question.is_far_behind and admission.admits(request.viewer):
            return render_wrong_date_page(request, question)
        return None
