"""The first-step hint that `<c-ui.empty>` shows for a request."""

from __future__ import annotations

from dataclasses import dataclass

from django.utils.translation import gettext as _

from mulin.core.i18n.language import is_english_active
from mulin.core.practices.state import get_feature_switches
from mulin.core.web import menu
from mulin.core.web.pages import Request
from mulin.portal.first_steps import public, staff
from mulin.portal.first_steps.step import FirstStep

BY_PAGE = {page: step for step in (*public.STEPS, *staff.STEPS) for page in step.pages}


@dataclass(frozen=True)
class FirstStepHint:
    """The getting-started hint on an empty page; `others` says who can act on it if the viewer may not."""

    step: FirstStep
    others: str


def _has_search_or_filter_query(request: Request) -> bool:
    """Return whether the URL has a query string other than that of its menu entry."""
    if not request.GET:
        return False

    view_name = request.resolver_match.view_name if request.resolver_match else ""
    query = f"?{request.GET.urlencode()}"
    is_menu_entry = any(entry.url_name == view_name and entry.query == query for entry in menu.list_menu_entries())
    return not is_menu_entry


def get_empty_page_hint_once(request: Request) -> FirstStepHint | None:
    """Return an empty page's hint, once per request; a search or filter without results gets none."""
    step = BY_PAGE.get(request.resolver_match.view_name) if request.resolver_match else None
    if step is None or _has_search_or_filter_query(request) or vars(request).get("first_step_shown"):
        return None
    if not get_feature_switches().should_show_link(step.url, request):
        return None

    vars(request)["first_step_shown"] = True
    if step.is_open_to(request.viewer):
        return FirstStepHint(step, "")
    if step.note_for_others:
        return FirstStepHint(step, str(step.note_for_others))

    separator = ", " if is_english_active() else "、"
    roles = separator.join(step.list_roles())
    return FirstStepHint(step, _("请先由%(roles)s完成设置或登记。") % {"roles": roles})
