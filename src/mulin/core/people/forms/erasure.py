"""The form that confirms an erasure and asks which mentions of the name or number are this person's."""

from __future__ import annotations

from functools import cached_property
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.utils.translation import gettext_noop

from mulin.core.gate import Viewer
from mulin.core.people.access_log import log_person_access
from mulin.core.people.models import Person
from mulin.core.people.traces.plan import plan_trace_erasure
from mulin.core.people.traces.removal import TraceDecisions
from mulin.core.people.traces.wording import describe_choice, describe_traces_in_apps, list_trace_lines
from mulin.core.places.queries import is_community_alone


class ErasureConfirmationForm(forms.Form):
    """The confirmation that the resident was told what will be erased and what will be kept.

    The boxes are no field, because their choices cost a search of the database, and the action checks them anyway.
    """

    heard = forms.BooleanField(label=_("已向本人宣读以上内容，本人确认删除"))
    told = forms.BooleanField(
        label=_("申请人在场，当面答复"),
        required=False,
        help_text=_("删除后查不到联系方式。申请人不在场的，请先约定如何领取答复。"),
    )

    def __init__(self, *args: Any, person: Person | None, viewer: Viewer, **options: Any) -> None:
        super().__init__(*args, **options)
        self.person = person
        self.viewer = viewer

    @property
    def decisions(self) -> TraceDecisions:
        """The choices that the sent page showed, and those that were ticked."""
        chosen = forms.CheckboxSelectMultiple().value_from_datadict(self.data, self.files, "chosen")
        return TraceDecisions(shown=self.data.get("shown", "").split(), chosen=chosen or ())

    @cached_property
    def traces(self) -> dict[str, Any]:
        """The traces for the page: those erased, those kept, and the choices. Quoting somebody's record is logged."""
        if self.person is None:
            return {}

        plan = plan_trace_erasure(self.person, self.viewer)
        decisions = self.decisions
        asked_traces = [trace for choice in plan.choices for trace in choice.traces]
        lines = describe_traces_in_apps(asked_traces, plan.rows, plan.terms)

        boxes = []
        for choice in sorted(plan.choices, key=lambda choice: not choice.is_likely):
            was_shown = choice.token in decisions.shown
            is_ticked = choice.token in decisions.chosen if was_shown else choice.is_likely
            is_new = self.is_bound and not was_shown
            boxes.append((describe_choice(plan, choice, lines), is_ticked, is_new))

        quoted_people = {text.person.uuid for text, _is_ticked, _is_new in boxes if text.person}
        purpose = gettext_noop("办理他人的删除申请")
        log_person_access(quoted_people, field="mention", purpose=purpose, viewer=self.viewer, now=timezone.now())
        return {
            "erased": list_trace_lines(plan, dict.fromkeys(plan.list_erased_traces(), "")),
            "kept": list_trace_lines(plan, plan.keeping_reasons),
            "boxes": boxes,
            "knows_identity_number": plan.terms.knows_identity_number,
            "may_be_elsewhere": not is_community_alone() and not all(map(plan.may_describe, plan.scan.traces)),
            "shown": " ".join(choice.token for choice in plan.choices),
        }
