"""Helpers that turn an election's forms into workbench actions and build its staff pages' shared context."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from django.contrib import messages
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.election.actions import scheduling
from mulin.apps.election.actions.election_transaction import Step
from mulin.apps.election.forms.joined import FormPart
from mulin.apps.election.forms.scheduling import NoticeForm
from mulin.apps.election.forms.step_form import StepForm
from mulin.apps.election.queries.election_file import ElectionFile
from mulin.apps.election.rules import guards
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, Link

MAX_WARNINGS_SHOWN = 12


@dataclass(frozen=True)
class ElectionDesk:
    """A request and its election, with helpers to build the URLs, actions and context of staff pages."""

    request: Request
    file: ElectionFile

    def build_page_url(self, name: str, *args: object, **query: str) -> str:
        """Return the URL of one of the election's pages."""
        return reverse(f"election:{name}", args=[self.file.number, *args], query=query)

    def build_action(
        self,
        label: str,
        form: type[StepForm],
        step: Callable[..., list[str] | None],
        *,
        about: object = None,
        then: str | Callable[[], str] = "",
        parts: Sequence[FormPart] = (),
        **options: Any,
    ) -> Action:
        """Build a workbench action from a form and the election step that it runs.

        The step may return why some people were left out, shown as a warning. `then` is the page that follows.
        `parts` are further steps that the same page offers.
        """
        request = self.request
        file = self.file

        def run_election_step(step_form: StepForm) -> str:
            refusals = step(
                number=file.number, by=request.viewer, now=timezone.now(), **step_form.build_action_arguments()
            )
            if refusals:
                heading = _("%(n)s 人未能登记：") % {"n": len(refusals)}
                messages.warning(request, heading + "".join(refusals[:MAX_WARNINGS_SHOWN]))
            return then() if callable(then) else then

        def run_joined_steps(step_form: StepForm) -> str:
            arguments = step_form.build_action_arguments()
            key = arguments.pop("key")
            steps: list[Step] = [
                *step_form.list_part_steps(preceding=True),
                partial(step, **arguments),
                *step_form.list_part_steps(),
            ]
            scheduling.take_steps_together(
                number=file.number, steps=steps, by=request.viewer, now=timezone.now(), key=key
            )
            return then() if callable(then) else then

        build_form = partial(form, file=file, viewer=request.viewer, about=about, parts=parts)
        if parts:
            return Action(label, run_joined_steps, build_form, fields="election/joined_fields.html", **options)
        return Action(label, run_election_step, build_form, **options)

    def build_guard(self, verb: str) -> Callable[[], None]:
        """Return the check that the rules make before they accept an entry of this type."""
        return partial(guards.require_step_possible, self.file.state, verb)

    def build_notice_action(self, **options: Any) -> Action:
        """Return the action that records a posted notice; `?kind=` preselects the notice."""
        return self.build_action(
            _("登记公告张贴"),
            NoticeForm,
            scheduling.post_election_notices,
            about=self.request.GET.get("kind"),
            guard=self.build_guard("notice_hung"),
            note=_("张贴日期和位置会公开。名单申诉期从张贴当天算起。"),
            icon="megaphone",
            **options,
        )

    def build_printout_link(self, label: str, name: str) -> Link:
        """Return the link to one of the election's printouts."""
        return Link(label, self.build_page_url("paper", name), "printer", _("打印"))

    @property
    def parent(self) -> Link:
        """Return the link to the election's main page, as the parent of its lists."""
        return Link(str(self.file.row), self.build_page_url("keep"))

    def build_context(self, section: str) -> dict[str, Any]:
        """Return the template context shared by all sections of an election, including the tabs."""
        labels = {
            "keep": _("进度和公告"),
            "register": _("选民名单"),
            "candidates": _("候选人"),
            "day": _("选票和票箱"),
            "tables": _("计票桌"),
        }
        sections = [(label, self.build_page_url(name), name == section) for name, label in labels.items()]
        return {"file": self.file, "state": self.file.state, "number": self.file.number, "sections": sections}
