"""The staff page of one facility, and its actions."""

from __future__ import annotations

from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.nearby.actions import errands, error_reports, facilities
from mulin.apps.nearby.actions.facilities import MAP_EDIT_PERMISSION
from mulin.apps.nearby.desk.facilities import (
    build_facility_map_picker,
    handle_map_click,
    list_facility_category_choices,
    parse_facility_form,
)
from mulin.apps.nearby.desk.history import list_facility_history
from mulin.apps.nearby.forms.desk import ErrandForm, FacilityForm, FacilityPhotoForm, ReportCheckForm
from mulin.apps.nearby.rules.points import format_map_points
from mulin.core import gate
from mulin.core.forms.act_day import ActDayForm
from mulin.core.forms.concurrent_edits import bind_edit_form, get_form_snapshot
from mulin.core.notifications.arrangements_desk import (
    add_dependency_check,
    build_dependent_appointment_rows,
    warn_of_broken_arrangements,
)
from mulin.core.places.models import Facility, Place
from mulin.core.places.opening_hours import describe_opening_hours
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.queries import get_community_path, get_community_title, list_permitted_communities
from mulin.core.places.walking_network import load_walking_map
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS, refusal_as_form_error, update_form_version
from mulin.core.workbench import Action, Link, Record, serve_action, serve_record
from mulin.core.workbench.action_pages import get_requested_action


def get_editable_facility_or_404(request: Request, uuid: UUID) -> Facility:
    """Return a facility, raising 404 unless the viewer may change it."""
    facility = gate.get_visible_or_404(Facility.objects.all(), request.viewer, "read", uuid=uuid)
    gate.require_permission(request.viewer, "change", facility)
    return facility


def _build_facility_staff_page(facility: Facility) -> Record:
    return Record(
        title=facility.title,
        url=reverse("nearby:keep", args=[facility.uuid]),
        parent=Link(_("设施"), reverse("nearby:facilities")),
        template="nearby/facility_desk.html",
        facts="nearby/facility_facts.html",
        context=lambda: {
            "facility": facility,
            "category": dict(list_facility_category_choices()).get(facility.need, ""),
            "community": get_community_title(facility.place_path),
            "hours": describe_opening_hours(parse_opening_hours(facility.hours)),
            "reports": list(facility.reports.filter(looked_at=None).order_by("at")),
            "errands": facility.errands.all(),
            "pictures": facility.pictures.select_related("file"),
            "history": partial(list_facility_history, facility),
        },
    )


def _build_facility_actions(request: Request, facility: Facility) -> dict[str, Action]:
    action_arguments: dict[str, Any] = {"facility": facility, "by": request.viewer, "now": timezone.now()}
    is_open = facility.ends_on is None

    def add_photo(form: FacilityPhotoForm) -> None:
        errands.add_facility_photo(
            data=form.cleaned_data["photo"].read(), caption=form.cleaned_data["caption"], **action_arguments
        )

    actions = {
        "looked": Action(
            _("核实报错"),
            lambda form: error_reports.record_facility_error_check(**form.cleaned_data, **action_arguments),
            ReportCheckForm,
            offered=facility.reports.filter(looked_at=None).exists(),
            note=_("核实结果将记入公开台账，居民的留言会被删除。如信息确实有误，请在保存后编辑或停用该设施。"),
            button=_("保存核实结果"),
            icon="check",
        ),
        "add_errand": Action(
            _("新增办事项目"),
            lambda form: errands.add_facility_errand(**form.cleaned_data, **action_arguments),
            ErrandForm,
            note=_("办事项目和所需材料会显示在公开页面上。"),
            icon="plus",
        ),
        "add_picture": Action(
            _("上传照片"), add_photo, FacilityPhotoForm, note=_("照片将公开，请勿拍到人。"), icon="camera"
        ),
        "close": Action(
            _("停用设施"),
            lambda form: facilities.close_facility(**action_arguments, on=form.cleaned_data["on"]),
            ActDayForm,
            offered=is_open,
            note=_("该设施不再显示在地图和搜索结果中，步行时间将重新计算。停用后可恢复。"),
            icon="circle-x",
        ),
        "reopen": Action(
            _("恢复启用"),
            lambda _form: facilities.reopen_facility(**action_arguments),
            offered=not is_open,
            note=_("该设施将重新显示在地图和搜索结果中，步行时间将重新计算。"),
            icon="rotate-ccw",
        ),
    }
    for name in ("close", "reopen"):
        actions[name] = add_dependency_check(request, actions[name], facility)
    return actions


def _bind_facility_form(
    request: Request, facility: Facility, community: Place | None, *, has_map: bool
) -> FacilityForm:
    """Return a facility's edit form, which is bound if the request is a POST."""
    initial = {name: getattr(facility, name) for name in facilities.EDITABLE_FIELDS}
    initial["hours"] = describe_opening_hours(parse_opening_hours(facility.hours)) if facility.hours else ""
    initial["community"] = community.code if community else ""
    initial["based_on"] = facilities.compute_facility_version(facility)
    points = [facility.point] if facility.point else []
    initial["points"] = format_map_points(points)

    communities = list_permitted_communities(request.viewer, MAP_EDIT_PERMISSION)
    build_form = partial(
        FacilityForm,
        communities=communities,
        needs=list_facility_category_choices(),
        mapped=has_map,
        initial=initial,
    )
    # A colleague may save the facility while the form is open. The page therefore posts back a `snapshot` of the values
    # that it was opened with, from which `bind_edit_form` merges both edits. A conflict becomes an error of the form.
    return bind_edit_form(build_form, request)


def _edit_facility(request: Request, facility: Facility, record: Record) -> HttpResponse:
    viewer = request.viewer
    now = timezone.now()
    community = Place.objects.filter(path=get_community_path(facility.place_path)).first()
    picker = build_facility_map_picker(request, load_walking_map(now), community, facility)
    form = _bind_facility_form(request, facility, community, has_map=bool(picker))

    # The picker is the map on which the position is clicked. It is an image button, so a click posts the form. In that
    # case `handle_map_click` puts the clicked point into the form, which is shown again without being saved.
    was_map_clicked = handle_map_click(request, form, picker)
    is_save_attempt = request.method == "POST" and not was_map_clicked
    if is_save_attempt and form.is_valid():
        based_on = form.cleaned_data["based_on"]
        details = parse_facility_form(form.cleaned_data)
        with refusal_as_form_error(form):
            facilities.update_facility(facility=facility, said=details, by=viewer, now=now, based_on=based_on)
            messages.success(request, _("已保存。"))
            warn_of_broken_arrangements(request, [facility])
            return redirect(record.url)
        # Reached only after a refusal. With the current version, the user can choose to save again.
        update_form_version(form, facilities.compute_facility_version(facility))

    context = {
        "form": form,
        "snapshot": get_form_snapshot(form),
        "placing": picker,
        "dependents": build_dependent_appointment_rows(viewer, [facility]),
        "title": _("编辑设施"),
        "button": _("保存"),
        "parent": Link(facility.title, record.url),
    }
    status = INVALID_FORM_STATUS if is_save_attempt else 200  # a successful save has returned above
    return render(request, "nearby/facility_form.html", context, status=status)


@declare_page_access(verb=MAP_EDIT_PERMISSION, post=True)
def show_facility_staff_page(request: Request, uuid: UUID) -> HttpResponse:
    """Show a facility's staff page; a submitted form that names no action edits the facility."""
    facility = get_editable_facility_or_404(request, uuid)
    record = _build_facility_staff_page(facility)
    action_name = get_requested_action(request)
    if action_name == "edit" or (request.method == "POST" and not action_name):
        return _edit_facility(request, facility, record)

    actions = _build_facility_actions(request, facility)
    edit_link = Link(_("编辑设施"), f"{record.url}?do=edit", "pencil-line")
    links = [edit_link, Link(_("预览公开页面"), reverse("nearby:facility", args=[uuid]), "eye")]
    next_step: str | Link
    if actions["looked"].is_offered:
        next_step = "looked"
    elif actions["reopen"].is_offered:
        next_step = "reopen"
    else:
        next_step = edit_link
    return serve_record(request, record, actions, next_step=next_step, links=links)


@declare_page_access(verb=MAP_EDIT_PERMISSION, post=True)
def serve_facility_action(request: Request, uuid: UUID, name: str) -> HttpResponse:
    """Serve one action of a facility's staff page at its own URL."""
    facility = get_editable_facility_or_404(request, uuid)
    return serve_action(request, _build_facility_staff_page(facility), _build_facility_actions(request, facility)[name])


@declare_page_access(verb=MAP_EDIT_PERMISSION, post=True)
def delete_errand(request: Request, uuid: UUID, errand: UUID) -> HttpResponse:
    """Ask for confirmation, then delete one of a facility's errands."""
    facility = get_editable_facility_or_404(request, uuid)
    stored_errand = get_object_or_404(facility.errands, uuid=errand)
    action = Action(
        _("删除办事项目"),
        lambda _form: errands.remove_facility_errand(errand=stored_errand, by=request.viewer, now=timezone.now()),
        note=_("将删除“%(name)s”及其所需材料，居民将无法再查询。") % {"name": stored_errand.title},
        success=_("已删除。"),
    )
    return serve_action(request, _build_facility_staff_page(facility), action)


@declare_page_access(verb=MAP_EDIT_PERMISSION, post=True)
def delete_facility_photo(request: Request, uuid: UUID, picture: UUID) -> HttpResponse:
    """Ask for confirmation, then delete a facility's photo and its file."""
    facility = get_editable_facility_or_404(request, uuid)
    stored_picture = get_object_or_404(facility.pictures.select_related("file__thread"), file__uuid=picture)
    action = Action(
        _("删除照片"),
        lambda _form: errands.remove_facility_photo(picture=stored_picture, by=request.viewer, now=timezone.now()),
        note=_("照片及其文件将被删除，无法恢复。"),
        success=_("已删除。"),
    )
    return serve_action(request, _build_facility_staff_page(facility), action)
