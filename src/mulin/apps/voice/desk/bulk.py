"""Helpers shared by the voice and matter lists: running an action on all ticked rows, and printing them."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime
from typing import Any

from django import forms
from django.http import HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions.bulk import run_bulk_action
from mulin.apps.voice.desk.act_days import with_act_day
from mulin.apps.voice.queries.voices import MAX_BATCH_SIZE
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.i18n.language import is_english_active
from mulin.core.places.queries import choose_duty_phone, find_subdistrict, get_community_title
from mulin.core.web.pages import Request
from mulin.core.workbench import Action
from mulin.engines import typeset


def read_selected_reference_numbers(request: Request, name: str = "n") -> list[str]:
    """Return the reference numbers submitted under a parameter name, skipping non-ASCII or unprintable values."""
    numbers = request.POST.getlist(name) or request.GET.getlist(name)
    return [number for number in numbers[:MAX_BATCH_SIZE] if number.isascii() and number.isprintable()]


def build_bulk_action(
    request: Request,
    rows: Sequence[Any],
    label: str,
    form: Callable[..., forms.Form],
    step: Callable[[str, dict[str, Any], datetime], object],
    *,
    note: str,
    asks_day: bool = False,
) -> Action:
    """Build an action that applies one step to all the given rows in one transaction, or to none."""

    def run_on_ticked_rows(bound_form: forms.Form) -> None:
        data = bound_form.cleaned_data
        now = timezone.now()
        numbers = [row.thread.number for row in rows]
        run_bulk_action(
            numbers=numbers, step=lambda number: step(number, data, now), by=request.viewer, now=now, key=data["key"]
        )

    success = _("%(what)s：已处理 %(n)s 项。") % {"what": label, "n": len(rows)}
    if len(rows) == MAX_BATCH_SIZE:
        note += _("已达单次处理上限，其余仍在列表中。")
    action = Action(label, run_on_ticked_rows, form, note=note, success=success, intro="voice/ticked_numbers.html")
    return with_act_day(action) if asks_day else action


def render_ticked_rows_pdf(
    title: str, columns: dict[str, int], rows: Sequence[Any], lines: list[list[str]], discloses: Disclosure
) -> HttpResponse:
    """Return the ticked rows as a PDF; `columns` maps each heading to its share of the width."""
    subdistrict = find_subdistrict()
    community_titles = {get_community_title(row.place_path) for row in rows}
    subdistrict_title = subdistrict.title if subdistrict else ""
    community_title = community_titles.pop() if len(community_titles) == 1 else subdistrict_title

    sheet = typeset.ListSheet(
        title=title,
        community=community_title,
        phone=choose_duty_phone(subdistrict),
        day=to_local_date(timezone.now()),
        columns=[typeset.Column(name, share) for name, share in columns.items()],
        rows=lines,
        lying=True,  # landscape
        english=is_english_active(),
    )
    return render_pdf_response("list", sheet, file="ticked", discloses=discloses)
