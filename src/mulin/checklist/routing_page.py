"""The checklist page that proposes the default routing table."""

from __future__ import annotations

from collections import defaultdict
from functools import partial
from typing import Any

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.queries import categories
from mulin.apps.voice.rules.routing import choose_assignment_route
from mulin.checklist.pages import (
    PreviewedForm,
    PreviewTable,
    build_checklist_page_context,
    redirect_to_communities_step,
    show_form_preview_if_unseen,
)
from mulin.checklist.progress import SETUP_PERMISSION, get_managed_street_or_404
from mulin.checklist.routing import COMMITTEE, FIRM, Routes, RoutingTable
from mulin.checklist.steps import format_place_names, list_places_missing_unit
from mulin.core.dates import to_local_date
from mulin.core.groups.models import Group
from mulin.core.places.models import Kind, Place
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action


class RoutingForm(PreviewedForm):
    """A form for choosing each estate's property firm and each category's handler."""

    def __init__(self, *args: Any, table: RoutingTable, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        # By field name, the place that the field is about and its firms by uuid.
        self._places: dict[str, tuple[Place, dict[str, Group]]] = {}
        for home in table.communities:
            for place in table.list_served_places(home):
                self._add_firm_field(place, home, table)

        handlers = [(FIRM, _("小区物业")), (COMMITTEE, _("居（村）委会"))]
        handlers += [(unit_uuid, unit.title) for unit_uuid, unit in table.street_units.items()]
        self._categories = {f"category_{code}": code for code in categories.get_current_category_names()}
        for name, code in self._categories.items():
            label = categories.get_category_name(code)
            initial = table.find_handler(code)
            self.fields[name] = forms.ChoiceField(label=label, choices=handlers, initial=initial)

    def _add_firm_field(self, place: Place, home: Place, table: RoutingTable) -> None:
        """Add the field that chooses a place's property firm, unless no firm serves the place."""
        firms = {str(firm.uuid): firm for firm in table.list_firms(place)}
        if not firms:
            return

        name = f"firm_{place.uuid.hex}"
        self._places[name] = place, firms
        current_firm = table.find_firm(place)
        initial = str(current_firm.uuid) if current_firm else COMMITTEE
        firm_choices = [(firm_uuid, firm.title) for firm_uuid, firm in firms.items()]
        self.fields[name] = forms.ChoiceField(
            label=_format_place_label(place, home, table),
            choices=[(COMMITTEE, _("无物业")), *firm_choices],
            initial=initial,
        )

    def list_firm_fields(self) -> list[forms.BoundField]:
        """Return the form fields that choose each estate's property firm."""
        return [self[name] for name in self._places]

    def list_category_fields(self) -> list[forms.BoundField]:
        """Return the form fields that choose each category's handler."""
        return [self[name] for name in self._categories]

    def get_firms(self) -> dict[Place, Group | None]:
        """Return the chosen firm of each place."""
        return {place: firms.get(self.cleaned_data[name]) for name, (place, firms) in self._places.items()}

    def get_handlers(self) -> dict[str, str]:
        """Return the chosen handler of each category."""
        return {code: self.cleaned_data[name] for name, code in self._categories.items()}


def _format_place_label(place: Place, home: Place, table: RoutingTable) -> str:
    if place != home:
        return f"{home.title} · {place.title}"
    if table.list_estates(home):
        return _("%(name)s · 小区以外") % {"name": home.title}
    return home.title


@declare_page_access(verb=SETUP_PERMISSION, post=True)
def edit_default_report_routing(request: Request) -> HttpResponse:
    """Propose which organisation handles each report category, preview the effect per place, and save."""
    by = request.viewer
    now = timezone.now()
    street = get_managed_street_or_404(by)
    table = RoutingTable(to_local_date(now))
    if not table.communities:
        return redirect_to_communities_step(request)
    if list_places_missing_unit(street, table.communities):
        messages.warning(request, _("请先登记办事处和各社区的居（村）委会，再设置分工。"))
        return redirect("checklist:units")

    subject = build_checklist_page_context("checklist/routing_facts.html")

    def preview_or_save_routing_rules(form: RoutingForm) -> HttpResponse | None:
        firms = form.get_firms()
        handlers = form.get_handlers()
        plan = table.plan_routes(firms, handlers)

        preview = _build_report_routing_preview(table, plan, firms)
        preview_response = show_form_preview_if_unseen(request, subject, action, form, preview)
        if preview_response is None:
            table.save_routes(plan, by=by, now=now)
            messages.success(request, _("已保存。"))

        return preview_response

    action = Action(
        _("派单分工"),
        preview_or_save_routing_rules,
        partial(RoutingForm, table=table),
        fields="checklist/routing_fields.html",
        note=_("即日起按此分工推荐承办单位，受理时可另选。已派单的事项不受影响。"),
        button=_("预览"),
        success="",
        edits=True,
    )
    return serve_action(request, subject, action)


def _list_category_names_by_unit(planned: Routes, place: Place) -> dict[Group, list[str]]:
    """Return the names of the categories that each unit handles at a place, with the catch-all route last."""
    names_by_unit: dict[Group, list[str]] = defaultdict(list)
    for (route_place, category), unit in planned.items():
        if route_place == place and category:
            names_by_unit[unit].append(categories.get_category_name(category))

    if (place, "") in planned:
        names_by_unit[planned[place, ""]].append(_("其他事项"))
    return names_by_unit


def _build_report_routing_preview(
    table: RoutingTable, planned: Routes, firms: dict[Place, Group | None]
) -> PreviewTable:
    """Build a table of which unit handles which categories in each community, and of each estate's exceptions."""
    rows = []
    estates_without_firm = []
    for home in table.communities:
        for place in (home, *table.list_estates(home)):
            label = home.title if place == home else f"{home.title} · {place.title}"
            for unit, names in _list_category_names_by_unit(planned, place).items():
                rows.append([label, unit.title, _("、").join(names)])

            # A catch-all among the custom routes already covers the estate.
            lacks_firm = place.kind == Kind.COMPOUND and not firms.get(place)
            if lacks_firm and not choose_assignment_route(table.custom_routes, place.path, category=""):
                estates_without_firm.append(place)

    notes = []
    if estates_without_firm:
        notes.append(
            _("以下小区无物业，物业类事项由居（村）委会承办：%(names)s。")
            % {"names": format_place_names(estates_without_firm)}
        )

    if table.custom_routes:
        note = _("另有 %(n)s 条单独设置的分工，不受影响。多条分工同时适用时，以范围最小的为准。")
        notes.append(note % {"n": len(table.custom_routes)})

    return PreviewTable(_("分工预览"), [_("适用范围"), _("承办单位"), _("类别")], rows, notes)
