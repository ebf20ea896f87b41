"""The action page pattern: one form on a page of its own, with the facts of its subject beside it."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from django import forms
from django.contrib import messages
from django.http import HttpRequest, HttpResponse, JsonResponse
from django.shortcuts import redirect, render
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy

from mulin.core.forms.concurrent_edits import bind_edit_form, get_form_snapshot
from mulin.core.gate import Viewer
from mulin.core.refusals import Changed, Refusal, find_refusal
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error, update_form_version

Text = str | Promise
PARAMETER = "do"  # names the action, in the query of its page and in the posted form
VERSION = "based_on"  # a form's hidden field for the version of the record on which the user's input is based
SAVED = gettext_lazy("已保存。")


@dataclass(frozen=True)
class Link:
    """A link to another page; `group` is its heading in the "more actions" menu (更多操作)."""

    label: Text
    href: str
    icon: str = ""
    group: Text = ""
    frequent: bool = False  # also shown in the record's header, without opening the menu

    @property
    def prints(self) -> bool:
        """Return whether the link leads to a printout, which opens in a new tab."""
        return self.icon == "printer"


@dataclass(frozen=True)
class Action:
    """One change that a user can make: its label, its form, and the function that performs it.

    `form` is called like a form class: with nothing to show it, with data and files when it was sent. `run` gets the
    valid form and may raise `Refusal`. It may return the address or the response that comes next; anything else leads
    back to the subject.

    `guard` is the check with which `run` itself begins. While it raises `Refusal`, the action is not offered, and a
    page that is opened all the same, as for ticked rows, gives the reason in place of the form.
    """

    label: Text
    run: Callable[[Any], object]
    form: Callable[..., forms.BaseForm] = forms.Form
    offered: bool = True  # False hides an action that the rules allow, but that would be of no use here
    note: Text = ""  # what becomes public, who is told, whether it can be taken back
    success: Text = SAVED  # empty where `run` adds its own message
    button: Text = ""  # the label, if empty
    icon: str = ""
    group: Text = ""
    in_menu: bool = True  # False for the action of one row of the record, which links to it by itself
    frequent: bool = False  # also shown in the record's header, without opening the menu
    intro: str = ""  # a template shown above the fields
    fields: str = ""  # a template shown in place of the plain fields
    buttons: str = ""  # a template shown in place of the one button
    draft: str = ""  # the name under which the browser keeps what is typed
    dependents: Callable[[], Sequence[object]] | None = None  # set by `add_dependency_check` of `core.notifications`
    paper: Text = ""  # where it fixes a result: the paper that must be typed in first, which the page asks about
    edits: bool = False  # the form opens with stored values; only the fields that the user changes are applied
    alternatives: str = ""  # a template beside the title, with links to what can be done instead
    guard: Callable[[], object] | None = None

    @cached_property
    def refusal(self) -> Refusal | None:
        """The reason why the guard forbids the action at present, if it does."""
        return find_refusal(self.guard) if self.guard else None

    @property
    def is_offered(self) -> bool:
        """Return whether pages offer the action."""
        return self.offered and self.refusal is None


@dataclass(frozen=True, kw_only=True)
class ActionSubject:
    """The object of a staff action: a record, or the selected rows of a list.

    `context` is called only when a page is rendered. `facts` is the template beside the form.
    """

    title: Text
    url: str
    number: str = ""
    parent: Link | None = None
    facts: str = ""
    context: Callable[[], Mapping[str, Any]] = dict
    layout: str = "desk.html"


def choose_base_template(viewer: Viewer) -> str:
    """Return the staff base template, or the residents' one, with larger type, for a viewer with no staff role."""
    return "desk.html" if viewer.grants else "base.html"


def serve_action(request: HttpRequest, subject: ActionSubject, action: Action, name: str = "") -> HttpResponse:
    """Show an action's form, or run the action on POST; a refused form is redisplayed with its input."""
    form = build_action_form(request, action)
    if hasattr(form, "map_cell_notes"):  # a `PaperSheetForm`, whose module stands above this one
        if "check" in request.POST:
            return JsonResponse(form.map_cell_notes())
        # A blank message is not shown, and only tells the browser to drop its draft.
        action = replace(action, draft=request.path + name, success=action.success or " ")

    if redirection := submit_action_form(request, action, form, subject.url):
        return redirection

    response = render_action(request, subject, action, name, form)
    if form.errors:  # a button that only adds fields to the form refuses nothing
        response.status_code = get_form_status_code(request)
    return response


def build_action_form(request: HttpRequest, action: Action) -> forms.BaseForm:
    """Return an action's form, bound to the request's data if it is a POST."""
    if request.method != "POST":
        return action.form()
    if action.edits:
        return bind_edit_form(action.form, request)
    return action.form(request.POST, request.FILES)


def submit_action_form(
    request: HttpRequest, action: Action, form: forms.BaseForm, back_url: str
) -> HttpResponse | None:
    """Run an action and return the next response; return None if its form is unbound, invalid or refused."""
    if not form.is_valid():
        return None

    upload_field = next((key for key, field in form.fields.items() if field.widget.needs_multipart_form), "")
    with refusal_as_form_error(form, files=upload_field) as attempt:
        return run_action(request, action, form, back_url)

    # Reached only after a refusal. `Changed` means that somebody else saved the record after this form was opened.
    # `form.initial` was built in this request and holds the current version. Copying it into the redisplayed form lets
    # the user, who has now been warned, overwrite that change by submitting again.
    if isinstance(attempt.refusal, Changed) and VERSION in form.initial:
        update_form_version(form, form.initial[VERSION])
    return None


def run_action(request: HttpRequest, action: Action, form: forms.BaseForm, back_url: str) -> HttpResponse:
    """Run an action, add its success message and return the next response; the caller handles a refusal."""
    result = action.run(form)
    if action.success:
        tags = f"draft-{action.draft}" if action.draft else ""
        messages.success(request, str(action.success), extra_tags=tags)

    if isinstance(result, HttpResponse):
        return result
    if isinstance(result, str) and result.startswith("/"):
        return redirect(result)
    return redirect(back_url)


def render_action(
    request: HttpRequest, subject: ActionSubject, action: Action, name: str, form: forms.BaseForm
) -> HttpResponse:
    """Render an action's page with the given form; call this directly for a button that only previews."""
    context = {**subject.context(), "subject": subject, "action": action, "action_name": name, "form": form}
    # Asked here, because a template's `if` would swallow an error in the guard, and only hide the button.
    context["guard_refusal"] = None if form.is_bound else action.refusal
    if action.edits:
        context["snapshot"] = get_form_snapshot(form)
    return render(request, "workbench/action.html", context)


def get_posted_action(request: HttpRequest) -> str:
    """Return the name of the action that was posted, or an empty string."""
    return request.POST.get(PARAMETER, "")


def get_requested_action(request: HttpRequest, default_post: str = "") -> str:
    """Return the name of the action that was posted, or whose page was asked for."""
    if name := get_posted_action(request) or request.GET.get(PARAMETER, ""):
        return name
    return default_post if request.method == "POST" else ""
