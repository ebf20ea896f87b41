"""The tour step that fills in a higher authority's form from the demo's resident records."""

from __future__ import annotations

from dataclasses import dataclass, replace

from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone

from mulin.apps.sheets.actions.uploads import Upload, start_form_fill
from mulin.apps.sheets.desk.preview import SHOWN_ROWS, format_cell_value
from mulin.apps.sheets.models import Fill, RememberedForm
from mulin.apps.sheets.queries.form_loading import OpenForm, parse_form_file
from mulin.apps.sheets.queries.initial_setup import list_completed_form_fills, propose_next_reference_date
from mulin.apps.sheets.queries.plan_builders import compute_form_fill_values
from mulin.apps.sheets.rules.setup import SERIAL, FormSetup, SlotAssignment
from mulin.core.access.actions import sign_in_as_demo_user
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.places.models import Place
from mulin.core.web.pages import Request, declare_page_access
from mulin.demo.sheets import ALLOWANCE
from mulin.demo.start_page import get_built_demo_or_404, require_demo_mode

PUBLIC_FACTS = frozenset(
    {"name", "sex", "birth_date", "age"}
)  # anybody opens the tour, so no number and no door is read


@dataclass(frozen=True)
class FormScene:
    """The first rows of the filled-in form, as the tour shows them."""

    title: str
    count: int
    headings: list[str]
    rows: list[list[str]]


def _find_demo_form_and_worker() -> tuple[RememberedForm, Login, Place] | None:
    """Return the demo's form, its worker and the community; None if a visitor has removed one of them."""
    form = RememberedForm.objects.filter(title=ALLOWANCE).order_by("pk").first()
    login = Login.objects.filter(username="gh-worker", is_active=True).first()
    first = Fill.objects.filter(form=form, made_by=f"login:{login.uuid}").order_by("pk").first() if login else None
    return (form, login, first.place) if form and form.blank and login and first else None


def build_tour_filled_form_scene() -> FormScene | None:
    """Fill in the demo's saved allowance form as its worker would today."""
    if (cast := _find_demo_form_and_worker()) is None:
        return None
    (form, login, place) = cast
    now = timezone.now()
    viewer = build_login_viewer(login, today=to_local_date(now))
    data = bytes(form.blank)
    whole = FormSetup.from_json(form.setup)
    setup = replace(
        whole, slots={key: one if one.fact in PUBLIC_FACTS else SlotAssignment() for key, one in whole.slots.items()}
    )
    day = propose_next_reference_date(None, list_completed_form_fills(form, place).first(), now)
    opened = OpenForm(data, parse_form_file(data, setup, viewer), setup, place, day, viewer, now)
    plan = compute_form_fill_values(opened)
    columns = [slot for slot in opened.slots if slot.column and slot.writable]
    rows = [
        [
            str(number)
            if whole.get(slot).source == SERIAL
            else format_cell_value(slot, line.cells[slot.key])
            or "******" * bool(whole.get(slot).fact not in {"", *PUBLIC_FACTS})
            for slot in columns
        ]
        for number, line in enumerate(plan.lines[:SHOWN_ROWS], 1)
    ]
    return FormScene(form.title, len(plan.lines), [slot.label for slot in columns], rows) if rows else None


@declare_page_access(everybody=True, post=True)
@require_demo_mode
def start_demo_form_fill(request: Request) -> HttpResponse:
    """Sign in as the demo's worker and start filling in the form; a GET only redirects to the tour."""
    if request.method != "POST":
        return redirect("tour")
    get_built_demo_or_404()
    if (cast := _find_demo_form_and_worker()) is None:
        raise Http404
    (form, login, place) = cast
    now = timezone.now()
    sign_in_as_demo_user(request, login)
    viewer = build_login_viewer(login, today=to_local_date(now))
    started = start_form_fill(upload=Upload(form.file_name, bytes(form.blank)), place=place, by=viewer, now=now)
    return redirect("sheets:fill", started.uuid)
