"""Staff pages that import facilities and building positions from the current map."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import Any

from django import forms
from django.contrib import messages
from django.db import transaction
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.nearby.actions.positions import set_building_position
from mulin.apps.nearby.imports import map_matching
from mulin.apps.nearby.queries.map_features import load_current_map_features
from mulin.core.forms.fields import TickedKeysField, TokenForm
from mulin.core.imports import history
from mulin.core.imports.lists import import_list
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.places.models import Place
from mulin.core.places.queries import list_permitted_communities
from mulin.core.records import idempotency
from mulin.core.refusals import Refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, serve_action

MAP_PERMISSION = "map.edit"
MAX_CHOICES = 300  # checkboxes on one page; the rest appear once these are imported


class MapSelectionForm(TokenForm):
    """A form for ticking map features to import and, where needed, choosing their community."""

    def __init__(
        self, *args: Any, label: str, rows: Sequence[tuple[str, str]], homes: Sequence[Place] = (), **kwargs: Any
    ) -> None:
        super().__init__(*args, **kwargs)
        if homes:
            choices = [(home.code, home.title) for home in homes]
            placeholder = [("", _("请选择"))] if len(homes) > 1 else []
            self.fields["community"] = forms.ChoiceField(label=_("社区或村"), choices=[*placeholder, *choices])

        help_text = ""
        if len(rows) > MAX_CHOICES:
            help_text = _("共 %(all)s 处，当前显示前 %(n)s 处。") % {"all": len(rows), "n": MAX_CHOICES}
        self.fields["ticked"] = TickedKeysField(label=label, choices=rows[:MAX_CHOICES], help_text=help_text)


def _build_facility_overview_page_link() -> ActionSubject:
    return ActionSubject(title=_("十分钟生活圈"), url=reverse("nearby:overview"))


def _redirect_with_message(request: Request, message: str) -> HttpResponse:
    messages.info(request, message)
    return redirect("nearby:overview")


def _import_facilities_once(
    request: Request, candidates: Sequence[map_matching.FacilityCandidate], community: Place, form_token: str
) -> None:
    """Import map facilities as if from an uploaded sheet, and report the counts; a repeated submission does nothing."""
    by = request.viewer
    sheet = map_matching.build_facilities_sheet(candidates, community)
    now = timezone.now()
    column_indexes = {code: index for index, code in enumerate(sheet.head)}
    with transaction.atomic():
        was_submitted_before = idempotency.claim_form_token(form_token, now=now) is not None
        if was_submitted_before:
            return

        data = repr(sheet.lines).encode()  # stands in for the content of an uploaded file
        source = history.create_import_record(kind="facilities", name=_("地图中的设施"), data=data, by=by, now=now)
        plan = import_list(IMPORT_TYPES["facilities"], sheet, column_indexes, by=by, now=now, source=source)
        if plan.problems:
            first_problem = plan.problems[0]
            refused_facility = candidates[first_problem.line - 1]  # the sheet's lines count from 1
            description = map_matching.describe_map_facility(refused_facility)
            raise Refusal(f"{description} · {first_problem.what}")

        history.mark_import_done(source)
        idempotency.store_form_token_result(form_token, str(source.uuid))

    counts = {"new": plan.new, "changed": plan.changed, "same": plan.same}
    messages.success(request, _("已导入：新增 %(new)s，更新 %(changed)s，无变化 %(same)s。") % counts)


@declare_page_access(verb=MAP_PERMISSION, post=True)
def import_map_facilities(request: Request) -> HttpResponse:
    """Register the ticked map facilities for one community, as an import that can be undone."""
    by = request.viewer
    features = load_current_map_features()
    unregistered = map_matching.list_unregistered_facilities(features.facilities) if features else []
    communities = {community.code: community for community in list_permitted_communities(by, MAP_PERMISSION)}
    if not (unregistered and communities):
        return _redirect_with_message(
            request, _("当前地图中没有可导入的设施。地图上没有的设施，请通过“新增设施”登记。")
        )

    def import_ticked_facilities(form: MapSelectionForm) -> str:
        """Import the valid form's selection, and return the URL to redirect to."""
        ticked_facilities = [
            map_facility for map_facility in unregistered if map_facility.facility.key in form.cleaned_data["ticked"]
        ]
        require(ticked_facilities, _("所选设施均已登记。"))
        community = communities[form.cleaned_data["community"]]
        _import_facilities_once(request, ticked_facilities, community, form_token=form.cleaned_data["key"])
        return reverse("nearby:facilities")

    choices = [
        (map_facility.facility.key, map_matching.describe_map_facility(map_facility)) for map_facility in unregistered
    ]
    action = Action(
        _("从地图导入设施"),
        import_ticked_facilities,
        partial(
            MapSelectionForm, label=_("请勾选本社区内仍在开放的设施"), rows=choices, homes=list(communities.values())
        ),
        note=_(
            "设施信息全部公开，来源记为 OpenStreetMap。已登记的同名设施仅补充位置。如有误选，可在“导入记录”中撤销。"
        ),
        button=_("保存"),
        success="",  # no default message, as the import reports its own counts
    )
    return serve_action(request, _build_facility_overview_page_link(), action)


@declare_page_access(verb=MAP_PERMISSION, post=True)
def import_building_positions(request: Request) -> HttpResponse:
    """Set the positions of registered buildings that match a named building on the map."""
    by = request.viewer
    features = load_current_map_features()
    matches = map_matching.match_map_buildings(features.buildings) if features else []
    own_matches = {
        str(building.uuid): (building, map_building)
        for building, map_building in matches
        if by.can(MAP_PERMISSION, building.path)
    }
    if not own_matches:
        return _redirect_with_message(
            request, _("地图中没有与未定位楼栋相符的小区名和楼号，请通过“标注地图”手动标注。")
        )

    def place_ticked_buildings(form: MapSelectionForm) -> None:
        ticked_matches = [pair for key, pair in own_matches.items() if key in form.cleaned_data["ticked"]]
        require(ticked_matches, _("所选楼栋均已标注位置。"))
        with transaction.atomic():
            for building, map_building in ticked_matches:
                set_building_position(
                    building=building, point=(map_building.lon7, map_building.lat7), by=by, now=timezone.now()
                )

    label = _("%(house)s · 地图标注为 %(drawn)s")
    choices = []
    for key, (building, map_building) in own_matches.items():
        building_name = building.title_with_area
        map_name = f"{map_building.estate} {map_building.name}".strip()
        choices.append((key, label % {"house": building_name, "drawn": map_name}))

    action = Action(
        _("从地图导入楼栋位置"),
        place_ticked_buildings,
        partial(MapSelectionForm, label=_("匹配的楼栋"), rows=choices, initial={"ticked": list(own_matches)}),
        note=_("仅为未定位的楼栋补充位置。如有偏差，可通过“标注地图”调整或取消。"),
        button=_("保存"),
    )
    return serve_action(request, _build_facility_overview_page_link(), action)
