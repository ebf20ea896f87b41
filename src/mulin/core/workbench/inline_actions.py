"""Actions whose buttons and forms stand on a page itself, as on residents' pages, and not on a page of their own."""

from __future__ import annotations

from collections.abc import Mapping

from django.contrib import messages
from django.forms import BaseForm
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect

from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench.action_pages import (
    Action,
    build_action_form,
    get_posted_action,
    run_action,
    submit_action_form,
)


def _get_posted_name_or_404(request: HttpRequest, actions: Mapping[str, Action], default_post: str) -> str:
    """Return the posted action's name; a post that names none of the actions means `default_post`."""
    for name in (get_posted_action(request), default_post):
        if name in actions:
            return name
    raise Http404


def serve_button(
    request: HttpRequest,
    actions: Mapping[str, Action],
    back_url: str,
    *,
    default_post: str = "",
    refusal_level: int = messages.ERROR,
) -> HttpResponse:
    """Run the action of a posted button that has no fields; its success or refusal is a message on the next page."""
    action = actions[_get_posted_name_or_404(request, actions, default_post)]
    with refusal_as_message(request, refusal_level):
        return run_action(request, action, build_action_form(request, action), back_url)
    return redirect(back_url)  # reached only after a refusal


class InlineForms:
    """The forms of a page's actions. A POST binds the one that it names, else that of `default_post`."""

    def __init__(self, request: HttpRequest, actions: Mapping[str, Action], *, default_post: str = "") -> None:
        self.request = request
        self.actions = actions
        self.posted_name = ""
        self.posted_form: BaseForm | None = None
        if request.method == "POST":
            self.posted_name = _get_posted_name_or_404(request, actions, default_post)
            self.posted_form = build_action_form(request, actions[self.posted_name])

    def submit(self, back_url: str) -> HttpResponse | None:
        """Run the posted action and return the next response; return None where the page is to be shown."""
        if self.posted_form is None:
            return None
        return submit_action_form(self.request, self.actions[self.posted_name], self.posted_form, back_url)

    def get_form(self, name: str) -> BaseForm:
        """Return an action's form: with its input and errors if it was posted, else unbound."""
        if self.posted_form is not None and name == self.posted_name:
            return self.posted_form
        return self.actions[name].form()

    def get_shown_forms(self, **conditions: object) -> dict[str, BaseForm]:
        """Return the named forms whose condition holds, and a refused form even if its condition no longer does."""
        return {name: self.get_form(name) for name, holds in conditions.items() if holds or name == self.posted_name}
