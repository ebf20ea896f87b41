"""交给他人办理: the form that hands a record's step over, and the middleware that lets its taker in."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from typing import Any, ClassVar
from urllib.parse import parse_qs, urlsplit

from django import forms
from django.http import HttpResponse, HttpResponseRedirect
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.access import handed_steps
from mulin.core.access.capabilities import SUPERVISE
from mulin.core.access.handed_steps import STEPS, Step
from mulin.core.access.models import Login, TakenTask
from mulin.core.access.viewers import build_login_viewer, load_staff
from mulin.core.gate import Viewer
from mulin.core.web.pages import Request, may_open_url
from mulin.core.web.routes import resolve_route
from mulin.core.workbench.action_pages import PARAMETER, Action, get_requested_action
from mulin.core.workbench.day_pages import CORRECT_DAY
from mulin.core.workbench.handing_over import HAND_BACK, HAND_OVER, find_step_side

_NOBODY = "nobody"
_RECORD_VIEWS = {view: name for name, step in STEPS.items() for view in (name, *step.views, *step.roll_views)}


def _find_record_page(url: str) -> str:
    """Return the address of the record to whose step a page belongs, or ""."""
    route = resolve_route(url)
    if route.view_name in STEPS:
        return urlsplit(url).path
    if route.view_name in _RECORD_VIEWS:
        return reverse(_RECORD_VIEWS[route.view_name], args=[route.arguments["number"]])
    return ""


def _list_permitted_paths(viewer: Viewer, permission: str) -> list[str]:
    return [grant.path for grant in viewer.grants if grant.verb == permission]


def _get_login(ref: str) -> Login:
    return Login.objects.get(uuid=ref.removeprefix("login:"))


def _completes_step(request: Request, step: Step) -> bool:
    """Return whether the form that a request has saved leaves nothing of the step to do."""
    action = get_requested_action(request)
    is_unanswered_call = action == CORRECT_DAY or (not action and "rung" in request.POST)
    is_step_form = resolve_route(request.path).view_name in STEPS and action in step.actions
    return is_step_form and not is_unanswered_call and not step.has_several_forms


class TakerForm(forms.Form):
    """The form for who takes a step."""

    taker = forms.ChoiceField(
        label=gettext_lazy("交给谁"),
        widget=forms.RadioSelect,
        help_text=gettext_lazy(
            "请选择未经手此事的人。本来就有权办理的同事不在此列；无人可选时，请管理员添加居务监督员"
        ),
    )

    def __init__(self, *args: Any, giver: Viewer, permission: str, is_handed: bool) -> None:
        super().__init__(*args)
        staff = load_staff(timezone.localdate())
        names = {
            taker.ref: taker.name
            for path in _list_permitted_paths(giver, permission)
            for taker in handed_steps.list_takers(staff, permission, path)
        }
        if is_handed:
            names[_NOBODY] = _("收回，不再交给他人")
        self.fields["taker"].choices = list(names.items())  # type: ignore[attr-defined]


@dataclass(frozen=True)
class _Giver:
    """A viewer who holds the permission of the page's step."""

    is_taker: ClassVar[bool] = False
    request: Request
    step: Step

    def adjust_actions(self, actions: Mapping[str, Action], *, may_hand_over: bool) -> Mapping[str, Action]:
        if not may_hand_over:
            return actions

        steps = handed_steps.select_page_steps(self.request.path, self.request.viewer, timezone.now())
        taker_name = steps.values_list("login__display_name", flat=True).first()
        note = _("对方将收到待办，14 天内可打开本页办理“%(step)s”，不会获得其他权限。")
        action = Action(
            _("已交给%(name)s") % {"name": taker_name} if taker_name else _("交给他人办理"),
            self._save_taker,
            partial(TakerForm, giver=self.request.viewer, permission=self.step.permission, is_handed=bool(taker_name)),
            note=note % {"step": self.step.title},
            button=_("保存"),
            icon="users-round",
            frequent=bool(taker_name),
        )
        return {**actions, HAND_OVER: action}

    def may_follow(self, url: str) -> bool:
        return True

    def _save_taker(self, form: TakerForm) -> None:
        taker_ref = form.cleaned_data["taker"]
        handed_steps.select_page_steps(self.request.path, self.request.viewer, timezone.now()).delete()
        if taker_ref != _NOBODY:
            giver = _get_login(self.request.viewer.ref)
            handed_steps.store_handed_step(self.request.path, _get_login(taker_ref), giver, timezone.now())


@dataclass(frozen=True)
class _Taker:
    """A viewer to whom the page's step was handed; `viewer` has only her own permissions."""

    is_taker: ClassVar[bool] = True
    viewer: Viewer
    step: Step
    handed: TakenTask

    def covers(self, url: str, action: str, *, is_posted: bool = False) -> bool:
        """Return whether a request is part of the step."""
        if _find_record_page(url) != self.handed.page:
            return False

        view_name = resolve_route(url).view_name
        if view_name in self.step.roll_views:
            return self.viewer.can_somewhere("people.read")
        if view_name in self.step.views:
            return True
        return action in (*self.step.actions, HAND_BACK) or not (action or is_posted)

    def adjust_actions(self, actions: Mapping[str, Action], *, may_hand_over: bool) -> Mapping[str, Action]:
        hand_back = Action(
            _("交回"),
            lambda _form: self.handed.delete(),
            note=_("已办完或无法办理时交回，这条待办随即结束。"),
            icon="undo-2",
            frequent=True,
        )
        return {name: action for name, action in actions.items() if name in self.step.actions} | {HAND_BACK: hand_back}

    def may_follow(self, url: str) -> bool:
        if not url.startswith("/"):  # within the page
            return True
        if _find_record_page(url) != self.handed.page:
            return may_open_url(url, self.viewer)
        return self.covers(url, parse_qs(urlsplit(url).query).get(PARAMETER, [""])[0])

    def build_permitted_viewer(self) -> Viewer:
        """Add the step's permission where its giver holds it today, so that nobody lends more than she has."""
        giver = self.handed.assigned_by
        paths = []
        if giver is None:
            paths = _list_permitted_paths(self.viewer, SUPERVISE)
        elif giver.is_active:
            paths = _list_permitted_paths(build_login_viewer(giver, today=timezone.localdate()), self.step.permission)

        viewer = self.viewer
        for path in paths:
            viewer = viewer.with_grant(self.step.permission, path)
        return viewer

    def follow_saved_form(self, request: Request, response: HttpResponseRedirect) -> HttpResponse:
        """End a step that is done, and lead to the tasks in place of a page that is closed to the taker."""
        if _completes_step(request, self.step):
            self.handed.delete()

        may_go_on = self.may_follow(response.url) if self.handed.pk else may_open_url(response.url, self.viewer)
        return response if may_go_on else redirect("desk")


class HandedStepMiddleware:
    """Lends the taker of a step its permission, for the requests that are part of that step."""

    def __init__(self, get_response: Callable[[Request], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: Request) -> HttpResponse:
        response = self.get_response(request)
        if request.method != "POST" or not isinstance(response, HttpResponseRedirect):
            return response

        side = find_step_side(request)
        if isinstance(side, _Taker):
            return side.follow_saved_form(request, response)
        if isinstance(side, _Giver) and _completes_step(request, side.step):  # a colleague was quicker than the taker
            TakenTask.objects.filter(page=request.path).delete()
        return response

    def process_view(self, request: Request, *_view: Any) -> None:
        """Note on the request which side of the page's step the viewer is on."""
        view_name = request.resolver_match.view_name if request.resolver_match else ""
        if view_name not in _RECORD_VIEWS:
            return

        step = STEPS[_RECORD_VIEWS[view_name]]
        viewer = request.viewer
        if viewer.can_somewhere(step.permission):
            request.step_side = _Giver(request, step)  # type: ignore[attr-defined]
            return

        url = request.get_full_path()
        for handed in handed_steps.select_own_steps(viewer, timezone.now()):
            taker = _Taker(viewer, step, handed)
            if taker.covers(url, get_requested_action(request), is_posted=request.method == "POST"):
                request.step_side = taker  # type: ignore[attr-defined]
                request.menu_viewer = viewer  # type: ignore[attr-defined]
                request.viewer = taker.build_permitted_viewer()
