"""The change history (变动记录) on a door's page, and its actions that undo an act or correct its day."""

from __future__ import annotations

from functools import partial

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.actions.dwellings import correct_dwelling_change_day
from mulin.core.people.desk.journal import ChangeDayForm, ChangeLine, build_day_action, build_undo_action, describe_act
from mulin.core.people.entry_text import get_actor_names
from mulin.core.people.journal import acts
from mulin.core.people.journal.wording import describe_dwelling_change
from mulin.core.people.models import DwellingChange
from mulin.core.places.models import Place
from mulin.core.web.pages import Request
from mulin.core.workbench import ActionSubject, Link, serve_action
from mulin.core.workbench.action_pages import get_requested_action

CHANGE_ACTIONS = ("undo_change", "change_day")


def _list_changes(door: Place, viewer: Viewer) -> list[DwellingChange]:
    changes = gate.filter_visible(DwellingChange.objects.filter(dwelling__door=door), viewer, "read")
    return list(changes.select_related("edit", "undone", "dwelling", "old_owner", "new_owner"))


def list_dwelling_lines(door: Place, viewer: Viewer) -> list[ChangeLine]:
    """List the changes of a door's use and owner, the latest day first."""
    changes = _list_changes(door, viewer)
    names = get_actor_names(edit.by for change in changes for edit in (change.edit, change.undone) if edit)
    may_edit = viewer.can("people.edit", door.path)

    lines = []
    for change in changes:
        undone_by = names.get(change.undone.by, "") if change.undone else ""
        line = ChangeLine(change, describe_dwelling_change(change), names.get(change.edit.by, ""), undone_by)
        line.day = None if change.day_unknown else change.on
        if line.day is None:
            line.day_note = _("日期不详") if change.day_unknown else _("资料更正")
        lines.append(line)
        if change.undone or not may_edit:
            continue

        line.day_url = f"?do=change_day&change={change.uuid}" if change.on else ""
        line.is_superseded = acts.is_dwelling_change_superseded(change, changes)
        if not acts.find_dwelling_obstacle(change, changes):
            line.undo_url = f"?do=undo_change&change={change.uuid}"

    return sorted(lines, key=lambda line: line.sort_key, reverse=True)


def serve_change_action(request: Request, door: Place) -> HttpResponse:
    """Show all that the act of the change in the query did, and undo it or correct its day."""
    viewer = request.viewer
    change = {str(change.uuid): change for change in _list_changes(door, viewer)}.get(request.GET.get("change", ""))
    if change is None:
        raise Http404

    gate.require_permission(viewer, "people.edit", change)
    if change.undone:
        messages.info(request, _("这次登记已撤销。"))
        return redirect(request.path)

    def correct_day(form: ChangeDayForm) -> None:
        correct_dwelling_change_day(change=change, on=form.cleaned_data["on"], by=viewer, now=timezone.now())

    is_undo = get_requested_action(request) == "undo_change"
    action = build_undo_action(request, change, request.path) if is_undo else build_day_action(change, correct_day)
    parent = Link(_("楼栋房屋"), reverse("places:buildings"))
    context = partial(describe_act, change, viewer)
    subject = ActionSubject(title=door.title, url=request.path, parent=parent, context=context)
    return serve_action(request, subject, action)
