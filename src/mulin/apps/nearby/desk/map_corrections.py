"""Staff pages for adding and removing local corrections to the map."""

from __future__ import annotations

import json
from datetime import datetime
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.nearby.actions import map_corrections
from mulin.apps.nearby.actions.map_corrections import MAP_EDIT_PERMISSION
from mulin.apps.nearby.desk.facilities import build_coverage_overview_link, handle_map_click
from mulin.apps.nearby.desk.map_picker import MapPicker, build_map_picker, compute_map_centre
from mulin.apps.nearby.forms.desk import MapCorrectionForm
from mulin.apps.nearby.queries.correction_preview import CorrectionEffect, preview_map_correction
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.places.list_filters import build_community_filter
from mulin.core.places.models import EditKind, Place, WayEdit
from mulin.core.places.opening_hours import describe_opening_hours
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.queries import get_community_title, list_permitted_communities
from mulin.core.places.walking_network import WalkingMap, build_in_force_filter, load_walking_map
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS, refusal_as_form_error
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    SearchFilter,
    serve_action,
    serve_list,
)

KIND_SPECIFIC_FIELDS = {EditKind.GATE.value: "hours", EditKind.PATH.value: "steps"}  # fields that only one kind has


def _format_map_correction_name(correction: WayEdit) -> str:
    return f"{correction.get_kind_display()} {correction.name}".strip()


def _build_map_correction_cell(correction: WayEdit) -> Cell:
    hours = describe_opening_hours(parse_opening_hours(correction.hours)) if correction.hours else ""
    return Cell(_format_map_correction_name(correction), note=hours)


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def list_map_corrections(request: Request) -> HttpResponse:
    """List the map corrections in force today."""
    viewer = request.viewer
    corrections = WayEdit.objects.filter(viewer.build_scope_filter(MAP_EDIT_PERMISSION)).filter(
        build_in_force_filter(to_local_date(timezone.now()))
    )
    listing = Listing(
        title=gettext_lazy("路网标注"),
        subtitle=_("补充地图中缺少的出入口、小路、坡道和施工路段"),
        parent=build_coverage_overview_link(),
        rows=corrections.order_by("place_path", "-pk"),
        filters=[
            SearchFilter(_("名称"), ["name", "source"], storable=True),
            ChoiceFilter("kind", _("类别"), EditKind.choices),
            build_community_filter(viewer, MAP_EDIT_PERMISSION),
        ],
        columns=[
            Column(gettext_lazy("标注"), _build_map_correction_cell, sort="kind"),
            Column(
                gettext_lazy("社区"), lambda correction: get_community_title(correction.place_path), sort="place_path"
            ),
            Column(gettext_lazy("信息来源"), lambda correction: Cell(correction.source, style="wraps")),
            Column(gettext_lazy("开始日期"), "starts_on", sort="starts_on"),
            Column(gettext_lazy("结束日期"), "ends_on", sort="ends_on"),
            Column(
                _("操作"),
                lambda correction: Cell(_("删除"), reverse("nearby:unmark", args=[correction.uuid]), style="link"),
                exported=False,
            ),
        ],
        export=Export(NOBODY),
    )
    return serve_list(request, listing, "nearby/marks.html", {"kinds": EditKind.choices})


def _preview_typed_correction(
    walking_map: WalkingMap, kind: str, data: dict[str, Any], now: datetime
) -> CorrectionEffect:
    """Return the effect on walking times of the correction that a form describes, without saving it."""
    kind_values = {name: data[name] for name in ("hours", "steps") if name in data}
    map_corrections.require_enough_map_correction_points(kind, data["points"])
    correction = WayEdit(kind=kind, points=json.dumps(data["points"]), **kind_values)
    return preview_map_correction(walking_map, correction, now=now)


def _join_previewed_values(form: MapCorrectionForm) -> str:
    """Return the form's values on which the preview depends, as one text."""
    return "|".join(form.data.get(name, "") for name in ("points", "hours", "steps"))


def _needs_preview(request: Request, form: MapCorrectionForm) -> bool:
    """Return whether a submitted correction is to be previewed instead of saved.

    The preview button posts `seen=no`. The save button under a preview posts the previewed values as `seen`, so a
    point or hour that was changed afterwards is previewed again. A POST without `seen` is saved at once.
    """
    return "seen" in request.POST and request.POST["seen"] != _join_previewed_values(form)


def _render_map_correction_form(
    request: Request,
    kind: str,
    form: MapCorrectionForm,
    picker: MapPicker,
    *,
    effect: CorrectionEffect | None = None,
    status: int = 200,
) -> HttpResponse:
    context = {
        "form": form,
        "placing": picker,
        "kind": kind,
        "preview": effect,
        "seen": _join_previewed_values(form),
        "title": _("新增标注：%(kind)s") % {"kind": EditKind(kind).label},
        "parent": Link(_("路网标注"), reverse("nearby:marks")),
    }
    return render(request, "nearby/mark_new.html", context, status=status)


@declare_page_access(verb=MAP_EDIT_PERMISSION, post=True)
def start_map_correction(request: Request, kind: str) -> HttpResponse:
    """Show the form for a map correction, preview its effect on walking times, and save it."""
    viewer = request.viewer
    now = timezone.now()
    walking_map = load_walking_map(now)
    communities = list_permitted_communities(viewer, MAP_EDIT_PERMISSION)
    if kind not in EditKind.values:
        raise Http404
    if walking_map is None:
        return render(request, "nearby/no_ways.html")

    posted_code = request.POST.get("community", "").replace("\x00", "")
    initial_community: Place | None = communities.filter(code=posted_code).first() or communities.first()
    picker = build_map_picker(
        walking_map,
        request.POST,
        start=compute_map_centre(walking_map, initial_community),
        points=[],
        many=kind == EditKind.PATH,
    )
    form = MapCorrectionForm(
        request.POST or None,
        communities=communities,
        initial={"community": initial_community.code if initial_community else ""},
    )
    for field_kind, name in KIND_SPECIFIC_FIELDS.items():
        if field_kind != kind:
            del form.fields[name]

    # A click on the map also submits the form. `handle_map_click` then updates the form's `points` and clears its
    # errors, and the page is only shown again.
    is_map_click = handle_map_click(request, form, picker)
    if request.method != "POST" or is_map_click:
        return _render_map_correction_form(request, kind, form, picker)
    if not form.is_valid():
        return _render_map_correction_form(request, kind, form, picker, status=INVALID_FORM_STATUS)

    data = form.cleaned_data
    community = data.pop("community")  # the other fields are named like the action's parameters
    effect = None
    with refusal_as_form_error(form) as caught:
        effect = _preview_typed_correction(walking_map, kind, data, now)
        if not _needs_preview(request, form):
            map_corrections.add_map_correction(kind=kind, place_path=community.path, by=viewer, now=now, **data)
            messages.success(request, _("已保存标注，步行时间已重新计算。"))
            return redirect("nearby:marks")

    status = INVALID_FORM_STATUS if caught.refusal else 200
    return _render_map_correction_form(request, kind, form, picker, effect=effect, status=status)


@declare_page_access(verb=MAP_EDIT_PERMISSION, post=True)
def confirm_map_correction_end(request: Request, uuid: UUID) -> HttpResponse:
    """Ask for confirmation, then end a map correction."""
    correction = gate.get_visible_or_404(WayEdit.objects.all(), request.viewer, "read", uuid=uuid)
    gate.require_permission(request.viewer, "change", correction)
    action = Action(
        _("删除标注"),
        lambda _form: map_corrections.end_map_correction(row=correction, by=request.viewer, now=timezone.now()),
        note=_("“%(name)s”自今天起失效，步行时间将重新计算。") % {"name": _format_map_correction_name(correction)},
        success=_("已删除。"),
    )
    subject = ActionSubject(title=_("路网标注"), url=reverse("nearby:marks"), parent=build_coverage_overview_link())
    return serve_action(request, subject, action)
