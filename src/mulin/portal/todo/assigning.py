"""The form with which a secretary assigns tasks, and the notices that tell colleagues of tasks handed to them."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from functools import partial
from typing import Any

from django import forms
from django.contrib import messages
from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.access.absences import list_coming_absences, load_absences
from mulin.core.access.actions.tasks import assign_tasks
from mulin.core.access.models import Absence
from mulin.core.access.task_assignment import list_possible_assignees, may_assign_task
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.records.kept_sql import ViewerStatements, fetch_rows
from mulin.core.web.pages import Request
from mulin.core.workbench import Action
from mulin.portal.todo.rows import TaskItem, list_counted_tasks

NOBODY = "nobody"
ABSENCE_NOTICE = timedelta(days=7)  # how long before its first day an absence is shown on the to-do page


class AssignmentForm(forms.Form):
    """The choice of a colleague for some tasks."""

    assignee = forms.ChoiceField(
        label=gettext_lazy("经办人"),
        help_text=gettext_lazy("仅列出有权限且无需回避的同事。"),
        widget=forms.RadioSelect,
    )

    def __init__(self, *args: Any, choices: Sequence[tuple[str, str]], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        field: Any = self.fields["assignee"]
        field.choices = choices


def build_assignment_url(item: TaskItem, viewer: Viewer, back_url: str = "") -> str:
    """Return the URL of the form that assigns a task, or "" if the viewer may not."""
    if not may_assign_task(viewer, item.task):
        return ""
    query = {"do": "assign", "id": item.token}
    if back_url:
        query["back"] = back_url
    return reverse("tasks", query=query)


def build_assignment_action(request: Request, now: datetime, ticked: list[TaskItem]) -> Action:
    """Build the action that assigns the ticked tasks or takes them back; tasks that the app assigns are left out."""
    viewer = request.viewer
    today = to_local_date(now)
    items = [item for item in ticked if may_assign_task(viewer, item.task)]
    colleagues = list_possible_assignees([item.task for item in items], viewer, today, now)
    names = {colleague.ref: colleague.name for colleague in colleagues}

    absent_refs = load_absences(today).stand_ins  # keyed by the absent colleague
    choices = []
    for ref, name in names.items():
        label = _("%(name)s（请假中）") % {"name": name} if ref in absent_refs else name
        choices.append((ref, label))
    if any(item.hand.taken for item in items):
        choices.append((NOBODY, _("取消指派")))

    def save_assignment(form: AssignmentForm) -> str:
        choice = form.cleaned_data["assignee"]
        assignee = "" if choice == NOBODY else choice
        count = assign_tasks(tokens=[item.token for item in items], assignee=assignee, by=viewer, now=now)
        if assignee:
            messages.success(request, _("已指派给%(name)s：%(n)s 项。") % {"name": names[assignee], "n": count})
        else:
            messages.success(request, _("已取消指派 %(n)s 项。") % {"n": count})
        came_from_todays_page = request.GET.get("back") == "today"
        return reverse("desk", query={"view": "all"}) if came_from_todays_page else ""  # "": the list of tasks

    note = _("同事打开待办即可看到提醒。您之后仍可改派或取消指派。")
    if len(items) < len(ticked):
        note += _("其中 %(n)s 项不能在此指派，经办人不变。") % {"n": len(ticked) - len(items)}
    return Action(_("指派"), save_assignment, partial(AssignmentForm, choices=choices), note=note, success="")


def describe_new_assignments(items: Sequence[TaskItem]) -> str:
    """Return the notice of the tasks assigned to the viewer since the last look at the page, or ""."""
    new_items = list_counted_tasks(item for item in items if item.hand.is_news)
    if not new_items:
        return ""

    first_item = new_items[0]
    if len(new_items) == 1:
        return _("%(name)s指派给您：%(task)s") % {"name": first_item.hand.assigned_by, "task": first_item.label}
    names = _("、").join(dict.fromkeys(item.hand.assigned_by for item in new_items))
    return _("%(name)s指派给您 %(n)s 项待办。") % {"name": names, "n": len(new_items)}


def _select_own_absences(viewer: Viewer, now: datetime) -> QuerySet[Absence]:
    today = to_local_date(now)
    return list_coming_absences(viewer, today).filter(starts_on__lte=today + ABSENCE_NOTICE)


def describe_own_absences(viewer: Viewer, now: datetime) -> list[str]:
    """Return a notice for each present or imminent absence in which the viewer is away or stands in."""
    # On most days there is none, which the kept statement finds out without building the query.
    if not fetch_rows(ViewerStatements(viewer, now).prepare("own absences", _select_own_absences)):
        return []

    today = to_local_date(now)
    notices = []
    for absence in _select_own_absences(viewer, now):
        details = {
            "first": format_short_date(absence.starts_on, today),
            "last": format_short_date(absence.ends_on, today),
            "absent": absence.login.display_name,
            "stand_in": absence.stand_in.display_name,
        }
        if viewer.ref == f"login:{absence.login.uuid}":
            notices.append(_("%(first)s至%(last)s，您的待办由%(stand_in)s代办。") % details)
        else:
            notices.append(_("%(first)s至%(last)s，由您代办%(absent)s的待办。") % details)

    return notices
