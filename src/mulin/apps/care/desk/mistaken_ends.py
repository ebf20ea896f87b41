"""The staff actions that take back a ban, a retirement or the end of care."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Any

from django import forms
from django.contrib import messages
from django.db.models import Q
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.care.actions import mistaken_ends
from mulin.apps.care.models import Assessment, Ban, Helper
from mulin.core.people.models import Person
from mulin.core.web.pages import Request
from mulin.core.workbench import Action


class LiftBanForm(forms.Form):
    """The form that says which ban is lifted, and whether its pair comes back."""

    why = forms.ChoiceField(
        label=gettext_lazy("原因"),
        choices=[
            ("mistake", gettext_lazy("设置有误，恢复原结对")),
            ("over", gettext_lazy("不再需要回避，不恢复原结对")),
        ],
        initial="mistake",
        widget=forms.RadioSelect,
    )

    def __init__(self, *args: Any, bans: Mapping[str, Ban]) -> None:
        super().__init__(*args)
        choices = [(key, f"{ban.helper.person.name} · {ban.person.name}") for key, ban in bans.items()]
        only_key = next(iter(bans)) if len(bans) == 1 else None
        self.fields["ban"] = forms.ChoiceField(
            label=_("回避对象"), choices=choices, initial=only_key, widget=forms.RadioSelect
        )
        self.order_fields(["ban"])


def _warn_of_obstacles(request: Request, obstacles: list[str]) -> None:
    for obstacle in obstacles:
        messages.warning(request, _("原结对未能恢复：%(why)s") % {"why": obstacle})


def build_lift_ban_action(request: Request, condition: Q) -> Action:
    """Return the action that lifts one of the bans that meet a condition."""
    viewer = request.viewer
    rows = Ban.objects.filter(condition).select_related("person", "helper__person").order_by("pk")
    bans = {str(ban.uuid): ban for ban in rows if mistaken_ends.may_lift_ban(viewer, ban)}

    def lift_chosen_ban(form: LiftBanForm) -> None:
        ban = bans[form.cleaned_data["ban"]]
        was_mistaken = form.cleaned_data["why"] == "mistake"
        obstacles = mistaken_ends.lift_ban(ban=ban, was_mistaken=was_mistaken, by=viewer, now=timezone.now())
        _warn_of_obstacles(request, obstacles)

    return Action(
        _("撤销回避"),
        lift_chosen_ban,
        partial(LiftBanForm, bans=bans),
        offered=bool(bans),
        note=_("回避理由将删除。恢复结对时，已安排的走访一并恢复，已收到结束通知的一方会收到更正通知。"),
        icon="undo-2",
        frequent=True,
    )


def build_undo_end_actions(request: Request, person: Person, last_assessment: Assessment | None) -> dict[str, Action]:
    """Return the ways back that a person's care record offers."""
    helper: Helper | None = getattr(person, "helper", None)
    arguments: dict[str, Any] = {"person": person, "by": request.viewer, "now": timezone.now()}
    note = _("原结对和已安排的走访将恢复。已收到结束通知的一方会收到更正通知。")
    return {
        "lift_ban": build_lift_ban_action(request, Q(person=person) | Q(helper__person=person)),
        "undo_manages": Action(
            _("撤销结束帮扶"),
            lambda _form: _warn_of_obstacles(request, mistaken_ends.undo_end_of_care(**arguments)),
            guard=partial(mistaken_ends.require_care_resumable, person, last_assessment, arguments["now"]),
            note=note,
        ),
        "undo_leave": Action(
            _("撤销退出帮扶"),
            lambda _form: _warn_of_obstacles(request, mistaken_ends.undo_helper_retirement(**arguments)),
            guard=partial(mistaken_ends.require_retirement_undoable, helper, person),
            note=note,
            group=_("帮扶人"),
        ),
    }
