"""The staff page that asks which rooms a community centre should have. The result is a study like any other."""

from __future__ import annotations

from typing import Any

from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.nearby.actions import siting
from mulin.apps.nearby.actions.siting import MAP_EDIT_PERMISSION
from mulin.apps.nearby.desk.facilities import handle_map_click
from mulin.apps.nearby.desk.siting import (
    build_siting_study_list_link,
    build_wide_map_picker,
    redirect_to_siting_study_progress,
)
from mulin.apps.nearby.forms.siting import CentreForm, PrioritySourceForm
from mulin.apps.nearby.rules import room_wishes
from mulin.apps.nearby.rules.room_plans import ROOMS
from mulin.core.gate import Viewer
from mulin.core.places.queries import list_permitted_places
from mulin.core.places.walking_network import load_walking_map
from mulin.core.publications import priorities
from mulin.core.refusals import require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS, refusal_as_form_error


def _prefill_wanted_rooms_from_poll(
    source_form: PrioritySourceForm, viewer: Viewer
) -> tuple[dict[str, Any], list[str]]:
    """Return the wanted rooms from a survey or meeting result, and that result's options that are not rooms.

    Both are empty if the form is invalid or a refusal becomes its error.
    """
    if source_form.is_valid():
        with refusal_as_form_error(source_form, "number"):
            number = source_form.cleaned_data["number"]
            results = priorities.list_budget_results(number, viewer)
            require(results, _("未找到该编号的多选结果。请确认问卷结果已公布，或会议议题已登记结果。"))

            # Of several results, take the one that names the most rooms.
            parsed_results = [room_wishes.derive_room_priorities_from_poll(result.rows) for result in results]
            wanted_rooms, unknown_options = max(parsed_results, key=_count_named_rooms)
            names = _("、").join(str(kind.name) for kind in ROOMS.values())
            require(wanted_rooms, _("该结果中没有与功能室对应的选项。可识别的功能室有：%(names)s。") % {"names": names})
            return {**wanted_rooms, "source": number}, unknown_options

    return {}, []


def _count_named_rooms(parsed_result: tuple[dict[str, int], list[str]]) -> int:
    rooms, _unknown_options = parsed_result
    return len(rooms)


@declare_page_access(verb=MAP_EDIT_PERMISSION, post=True)
def start_community_centre_room_plan(request: Request) -> HttpResponse:
    """Show the form for a centre's size, location and wanted rooms, and start the study."""
    viewer = request.viewer
    now = timezone.now()
    walking_map = load_walking_map(now)
    places = list_permitted_places(viewer, MAP_EDIT_PERMISSION)
    if walking_map is None:
        return render(request, "nearby/no_ways.html")

    first_place = places.first()
    picker = build_wide_map_picker(request, walking_map, first_place, many=False)
    source_form = PrioritySourceForm(request.GET if "number" in request.GET else None)
    prefilled_values, unknown_options = _prefill_wanted_rooms_from_poll(source_form, viewer)
    form = CentreForm(
        request.POST or None,
        places=places,
        initial={"place": first_place.code if first_place else "", **prefilled_values},
    )

    status = 200
    is_map_click = handle_map_click(request, form, picker)
    if not is_map_click and request.method == "POST":
        status = INVALID_FORM_STATUS
        if form.is_valid():
            data = form.cleaned_data
            with refusal_as_form_error(form):
                study = siting.request_community_centre_room_plan(
                    asked=form.to_room_plan_question(), place=data["place"], by=viewer, now=now, key=data["key"]
                )
                return redirect_to_siting_study_progress(request, study)

    context = {
        "form": form,
        "placing": picker,
        "taking": source_form,
        "taken": prefilled_values,
        "unknown": unknown_options,
        "title": _("测算中心功能"),
        "button": _("开始测算"),
        "parent": build_siting_study_list_link(),
    }
    return render(request, "nearby/centre_new.html", context, status=status)
