"""录入帮扶记录表: saving a sheet of helpers' visits, and what is posted to the released address of 补记走访."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime, time
from functools import partial
from typing import Any

from django.contrib import messages
from django.db import transaction
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.care.actions.past_visits import PastVisit, record_past_visit
from mulin.apps.care.forms.visit_sheet import VisitSheetForm
from mulin.apps.care.rules.codes import OUTCOMES
from mulin.core.dates import ZONE
from mulin.core.records import idempotency
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, ActionSubject, paper_sheet, serve_action

# The name of a cell, with which the name of a question about it begins too.
_RELEASED_CELL = re.compile(r"^(person|helper|day|clock|minutes|outcome)-(\d\d?)\b")
_RELEASED_ROWS = 40


def _build_visit(form: VisitSheetForm, row: paper_sheet.PaperRow) -> PastVisit:
    """Return the visit of a valid row; a helper who is new gets a record."""
    [person] = [person for _name, person in form.residents[row.number].list_people() if person]
    helpers = form.helpers[row.number].get_or_create_people(person.place_path)
    return PastVisit(
        person=person,
        helper=helpers[0] if helpers else None,
        began_at=datetime.combine(row.values["day"], row.values["clock"] or time(), ZONE),
        minutes=row.values["minutes"] or 0,
        outcome=row.values["outcome"] or "",
    )


def build_visit_sheet_action(request: Request) -> Action:
    """Return the action that enters a sheet of helpers' visits."""

    @transaction.atomic
    def save_sheet(form: VisitSheetForm) -> None:
        now = timezone.now()
        if idempotency.claim_form_token(form.cleaned_data["key"], now=now) is not None:
            return

        for row in form.rows:
            with row.blame_cell("person"):
                record_past_visit(visit=_build_visit(form, row), by=request.viewer, now=now)

        count = len(form.rows)
        messages.success(request, ngettext("已登记 %(n)s 次走访。", "已登记 %(n)s 次走访。", count) % {"n": count})

    return Action(
        _("录入帮扶记录表"),
        save_sheet,
        partial(VisitSheetForm, viewer=request.viewer),
        note=_("帮扶人的走访须由同事核实，填写分钟数后才计时长。"),
        success="",
        icon="list-checks",
        fields=paper_sheet.FIELDS_TEMPLATE,
        buttons=paper_sheet.BUTTONS_TEMPLATE,
    )


def _translate_released_cells(data: Mapping[str, Any]) -> dict[str, str]:
    """Return the sheet's cells for those of a table that counted from 0, and preselected the code of an outcome."""
    cells = {
        _RELEASED_CELL.sub(lambda cell: f"{cell[1]}-{int(cell[2]) + 1}", name): text for name, text in data.items()
    }
    for number in range(1, _RELEASED_ROWS + 1):
        code = cells.pop(f"outcome-{number}", "")
        if cells.get(f"person-{number}"):
            cells[f"outcome-{number}"] = str(OUTCOMES.get(code, code))
    return cells


def serve_released_visits(request: Request) -> HttpResponse:
    """Open the note, or store posted visits. One without a helper is the worker's own, and becomes a private note."""
    if request.method != "POST":
        return redirect(reverse("diary:note", query={"how": "visit"}))

    form = VisitSheetForm(_translate_released_cells(request.POST), viewer=request.viewer)
    form.needs_helper = False
    action = replace(build_visit_sheet_action(request), form=lambda *_posted: form)
    return serve_action(request, ActionSubject(title=_("走访记录"), url=request.path), action, "sheet")
