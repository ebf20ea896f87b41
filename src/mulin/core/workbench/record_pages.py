"""The record page pattern: a header with one primary button, a timeline, facts, and actions at `?do=name`."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from datetime import date
from typing import cast

from django.contrib import messages
from django.db.models import Model
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.core.practices.state import get_feature_switches
from mulin.core.web.pages import Request
from mulin.core.workbench.action_pages import (
    PARAMETER,
    Action,
    ActionSubject,
    Link,
    Text,
    get_requested_action,
    serve_action,
)
from mulin.core.workbench.day_pages import CORRECT, CORRECT_DAY, build_date_correction_action
from mulin.core.workbench.handing_over import find_step_side


@dataclass(frozen=True, kw_only=True)
class Record(ActionSubject):
    """The definition of a staff detail page; `template` extends `workbench/record.html`."""

    template: str
    default_post: str = ""  # the action of a form that is posted here without `do`, as older pages did
    # A row with dates that staff entered by hand, such as the day on which something was signed. The page then offers
    # to correct those dates, and shows earlier corrections.
    dated: Model | None = None
    group_post: str = ""  # the number of a public thread, for the button 发到群里
    may_hand_over: bool = False  # offers 交给他人办理 on a page of `handed_steps.STEPS`


@dataclass(frozen=True)
class TimelineItem:
    """One line of a record's history; `tone` is "warm" if late or urgent, and "gold" if waiting."""

    at: date | None
    title: Text
    who: Text = ""
    text: Text = ""
    quote: str = ""
    href: str = ""
    icon: str = "check"
    tone: str = ""
    photos: tuple[tuple[str, Text], ...] = ()  # address and description
    recording: str = ""  # its address
    recording_text: str = ""
    recording_note: Text = ""  # who wrote that text, or why there is none


@dataclass(frozen=True)
class ActionMenu:
    """The primary button of a record, and its other actions and links grouped by heading."""

    primary: Link | None
    groups: dict[str, list[Link]]

    @property
    def frequent(self) -> list[Link]:
        """The frequently used menu entries, which the record's header also shows."""
        return [link for links in self.groups.values() for link in links if link.frequent]


def build_action_menu(
    url: str, actions: Mapping[str, Action], next_step: str | Link, links: Iterable[Link]
) -> ActionMenu:
    """Build a record's action menu, with the next step, if offered, as the primary button."""
    separator = "&" if "?" in url else "?"
    url_prefix = f"{url}{separator}{PARAMETER}="
    offered = {
        name: Link(action.label, url_prefix + name, action.icon, action.group, action.frequent)
        for name, action in actions.items()
        if action.is_offered and action.in_menu
    }
    primary = next_step if isinstance(next_step, Link) else offered.get(next_step)

    groups: dict[str, list[Link]] = {}
    for link in (*offered.values(), *links):
        if primary is None or link.href != primary.href:
            groups.setdefault(str(link.group), []).append(link)
    return ActionMenu(primary, groups)


def serve_record(
    request: HttpRequest,
    record: Record,
    actions: Mapping[str, Action] | None = None,
    *,
    next_step: str | Link = "",
    links: Iterable[Link] = (),
) -> HttpResponse:
    """Render a record's page, or serve the action that the request names.

    `actions` holds only what this viewer is permitted; any other name answers 404.
    """
    actions = actions or {}
    name = get_requested_action(request, record.default_post)
    if record.dated:
        date_action = build_date_correction_action(record.dated, cast("Request", request).viewer)
        if date_action:
            # Some records have a general page for corrections, the action `CORRECT`. That page links to the correction
            # of dates (`CORRECT_DAY`), so the menu does not list both.
            has_correction_page = CORRECT in actions
            actions = {**actions, CORRECT_DAY: replace(date_action, in_menu=not has_correction_page)}

    if side := find_step_side(request):
        actions = side.adjust_actions(actions, may_hand_over=record.may_hand_over)
        links = [link for link in links if side.may_follow(link.href)]
        if isinstance(next_step, Link) and not side.may_follow(next_step.href):
            next_step = ""
        if record.parent and not side.may_follow(record.parent.href):
            record = replace(record, parent=Link(_("待办"), reverse("desk")), group_post="")

    is_posted = request.method == "POST"
    if not name and not is_posted:
        return render_record(request, record, actions, next_step=next_step, links=links)
    if name not in actions:
        raise Http404

    # A form that was sent is served even if the action is no longer offered: the rules then refuse it.
    # A row links to its action without asking the guard, so that action's page gives the reason.
    action = actions[name]
    if is_posted or action.is_offered or (action.offered and not action.in_menu):
        return serve_action(request, record, action, name)

    messages.warning(request, _describe_unoffered_action(action))
    return redirect(record.url)


def _describe_unoffered_action(action: Action) -> str:
    if action.offered:
        return _("当前无法“%(action)s”：%(why)s") % {"action": action.label, "why": action.refusal}
    return _("当前无法“%(action)s”，可能已由同事处理，请查看最新状态。") % {"action": action.label}


def render_record(
    request: HttpRequest,
    record: Record,
    actions: Mapping[str, Action] | None = None,
    *,
    next_step: str | Link = "",
    links: Iterable[Link] = (),
) -> HttpResponse:
    """Render a record's page without handling actions, for a POST that answers with the record."""
    switches = get_feature_switches()
    links = [link for link in links if switches.should_show_link(link.href, request)]
    if isinstance(next_step, Link) and not switches.should_show_link(next_step.href, request):
        next_step = ""

    menu = build_action_menu(record.url, actions or {}, next_step, links)
    return render(request, record.template, {**record.context(), "subject": record, "action_menu": menu})
