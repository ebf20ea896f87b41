"""The sign-up forms on an activity's public page, told apart by the posted `do` field."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, NamedTuple

from django.http import Http404
from django.utils.functional import Promise

from mulin.apps.culture.forms.step_form import ActivityActionForm
from mulin.apps.culture.queries.activities import ActivityDetails
from mulin.core.web.pages import Request
from mulin.core.web.submit import refusal_as_form_error

# The button's label, the form and the action.
FormSpec = tuple[str | Promise, type[ActivityActionForm], Callable[..., Any]]


class DisplayedForm(NamedTuple):
    """A form with its action name (`do`) and button label, as the template takes it."""

    do: str
    label: str | Promise
    form: ActivityActionForm


@dataclass
class ActivityPageForms:
    """The forms of an activity's page; after `handle_submission()`, `result` holds the action's return value."""

    request: Request
    file: ActivityDetails
    offers: Mapping[str, FormSpec]
    runs: bool = True
    bound: DisplayedForm | None = None
    result: Any = None

    def _build_form(self, do: str, *data: Any) -> DisplayedForm:
        label, form_class, _action = self.offers[do]
        form_arguments = {"file": self.file, "viewer": self.request.viewer, "runs": self.runs}
        return DisplayedForm(do, label, form_class(*data, auto_id=f"{do}-%s", **form_arguments))  # type: ignore[arg-type]

    def handle_submission(self) -> bool:
        """Run the action of the posted form, if any, and return whether it succeeded."""
        request = self.request
        do = self.request.POST.get("do", "")
        if request.method != "POST":
            return False
        if do not in self.offers:
            raise Http404

        self.bound = self._build_form(do, request.POST, request.FILES)
        form = self.bound.form
        if form.is_valid():
            with refusal_as_form_error(form):
                arguments = {"number": self.file.row.number, "by": request.viewer, "now": self.file.now}
                _label, _form_class, action = self.offers[do]
                self.result = action(**arguments | form.build_action_arguments())
                return True

        return False

    def build_displayed_forms(self, **conditions: object) -> dict[str, DisplayedForm]:
        """Return the forms whose condition holds, and a refused form even if its condition no longer does."""
        bound = {self.bound.do: self.bound} if self.bound else {}
        return {
            do: bound.get(do) or self._build_form(do)
            for do, condition in conditions.items()
            if condition or do in bound
        }
