"""The page on which a place is ended, moved or merged (变更登记), with what that touches and the way back."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.db.models import Q, QuerySet
from django.db.models.functions import Length
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.facts import Condition, Selection
from mulin.core.places.actions import require_standing_place
from mulin.core.places.desk import build_successor_link, get_editable_place_or_404, get_place_url
from mulin.core.places.models import LEVEL, Kind, Place, PlaceChange
from mulin.core.places.paths import get_community_path, get_parent_path, list_path_prefixes
from mulin.core.places.queries import COMMUNITIES, format_full_address
from mulin.core.places.renaming import describe_taken_name
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, serve_record
from mulin.portal.places import actions
from mulin.portal.places.forms import DatedTargetForm, DayForm, TargetForm

MOST_CHANGES = 50


def _list_editable_places(viewer: Viewer) -> QuerySet[Place]:
    places = Place.objects.standing().filter(viewer.build_scope_filter(actions.PERMISSION, "path"))
    return gate.filter_visible(places, viewer, "list").defer("shape")


def _list_kinds(*levels: int) -> list[Kind]:
    return [kind for kind in Kind if LEVEL[kind] in levels]


def _build_end_action(place: Place, viewer: Viewer) -> Action:
    return Action(
        _("拆除或停用"),
        lambda form: actions.end_place(place=place, on=form.cleaned_data["on"], by=viewer, now=timezone.now()),
        DayForm,
        note=_(
            "从变更当天起，不再列入新的登记表、选项、地图和统计，此前的记录不变。"
            "仍登记在此的居民保留在名册中，请按实际去向办理搬迁或迁出；在办事项继续办理。"
        ),
        button=_("确认停用"),
    )


def _build_move_action(place: Place, viewer: Viewer) -> Action:
    def move(form: DatedTargetForm) -> None:
        data = form.cleaned_data
        actions.move_place(place=place, to=data["target"], on=data["on"], by=viewer, now=timezone.now())

    higher_kinds = _list_kinds(*range(LEVEL[Kind.COMMUNITY], LEVEL[Kind(place.kind)]))
    parents = _list_editable_places(viewer).filter(kind__in=higher_kinds).exclude(children=place).order_by("path")
    return Action(
        _("调整归属"),
        move,
        partial(DatedTargetForm, label=_("划入"), places=parents, describe=format_full_address),
        offered=parents.exists(),
        note=_(
            "划入其他小区或社区；跨社区的由街道办理。居民、在办事项和完全位于其中的网格随之划转，"
            "事项的编号、回执和承办单位不变。已办结的事项和以往的工作仍计入原社区。"
        ),
        button=_("确认调整"),
    )


def _describe_double(place: Place) -> str:
    """Return a place's label with its code, as a double may have the very same name."""
    return f"{place.title} · {place.code}"


def _build_double_action(place: Place, viewer: Viewer) -> Action:
    def merge(form: TargetForm) -> None:
        actions.merge_double_place(place=place, into=form.cleaned_data["target"], by=viewer, now=timezone.now())

    within = get_parent_path(place.path) if place.kind == Kind.DOOR else get_community_path(place.path)
    others = _list_editable_places(viewer).filter(path__below=within, kind__in=_list_kinds(LEVEL[Kind(place.kind)]))
    others = others.exclude(pk=place.pk).order_by("parent", Length("code"), "code")
    return Action(
        _("合并重复登记"),
        merge,
        partial(TargetForm, label=_("保留的地点"), places=others, describe=_describe_double),
        offered=others.exists(),
        note=_(
            "同一地点登记了两次时使用。这里的居民和记录转到保留的地点，号码相同的门牌合为一个。"
            "重复的居民档案不会自动合并，请另行核对。"
        ),
        button=_("确认合并"),
    )


def _build_merge_action(place: Place, viewer: Viewer) -> Action:
    def merge(form: DatedTargetForm) -> None:
        data = form.cleaned_data
        actions.merge_communities(place=place, into=data["target"], on=data["on"], by=viewer, now=timezone.now())

    others = _list_editable_places(viewer).filter(kind__in=COMMUNITIES).exclude(pk=place.pk).order_by("path")
    return Action(
        _("社区合并"),
        merge,
        partial(DatedTargetForm, label=_("并入"), places=others, describe=str),
        offered=others.exists(),
        note=_(
            "楼栋、居民、在办事项、网格、组织和设施并入所选社区，工作人员在那里获得相同的角色。"
            "已办结的事项、此前的会议、选举、居（村）委会和集体资产留在原社区名下，已有的编号和回执仍然有效。"
        ),
        button=_("确认合并"),
    )


def _build_change_actions(place: Place, viewer: Viewer) -> dict[str, Action]:
    """Return the changes that fit a place and the viewer, by name."""
    changes = {}
    if place.kind in actions.ENDABLE:
        changes["end"] = _build_end_action(place, viewer)
        changes["double"] = _build_double_action(place, viewer)
    if place.kind in actions.MOVABLE:
        changes["move"] = _build_move_action(place, viewer)
    if place.kind in COMMUNITIES and viewer.can(actions.PERMISSION, get_parent_path(place.path)):
        changes["merge"] = _build_merge_action(place, viewer)

    require_standing = partial(require_standing_place, place)
    # The page lists them itself, each with its note.
    return {
        name: replace(action, guard=require_standing, in_menu=False, intro="places/touched.html")
        for name, action in changes.items()
    }


def _list_changes(place: Place, viewer: Viewer) -> list[PlaceChange]:
    """List the changes that made, ended, renamed or added to a place, the latest first."""
    is_about_place = Q(place=place) | Q(target=place) | Q(place__successor=place)
    if place.began_on:
        is_about_place |= Q(target__path__in=list_path_prefixes(place.path), on=place.began_on)
    if place.ended_on:
        is_about_place |= Q(place__path__in=list_path_prefixes(place.path), on=place.ended_on)

    changes = gate.filter_visible(PlaceChange.objects.filter(is_about_place), viewer, "list")
    return list(changes.select_related("place", "target").defer("steps").order_by("-pk")[:MOST_CHANGES])


def _build_undo_action(request: Request, change: PlaceChange) -> Action:
    is_renaming = change.kind == PlaceChange.Kind.RENAMED

    def undo(_form: object) -> str:
        warning = describe_taken_name(change.place, change.before) if is_renaming else ""
        actions.undo_place_change(change=change, by=request.viewer, now=timezone.now())
        if warning:
            messages.warning(request, warning)
        return reverse("place-changes", args=[change.place.uuid])

    return Action(
        _("撤销变更"),
        undo,
        guard=None if is_renaming else partial(actions.require_change_undoable, change),
        offered=change.undone_at is None,
        note=_("撤销“%(kind)s：%(change)s”，恢复到变更前的状态。仅用于登记有误的情况。")
        % {"kind": change.get_kind_display(), "change": change},
        success=_("已撤销。"),
        in_menu=False,
    )


def _may_undo(change: PlaceChange, viewer: Viewer) -> bool:
    may_edit = all(viewer.can(actions.PERMISSION, path) for path in actions.list_paths_to_hold(change))
    has_changed_again = change.after != change.place.name or change.place.ended_on is not None
    is_superseded = change.kind == PlaceChange.Kind.RENAMED and has_changed_again
    return may_edit and not is_superseded


@declare_page_access(verb="places.edit", post=True)
def show_place_changes(request: Request, uuid: UUID) -> HttpResponse:
    """Show what can happen to a place and what has, and record or undo a change."""
    viewer = request.viewer
    place = get_editable_place_or_404(request, uuid)
    change_actions = _build_change_actions(place, viewer)
    changes = _list_changes(place, viewer)
    undo_actions = {
        f"undo-{change.uuid}": _build_undo_action(request, change) for change in changes if _may_undo(change, viewer)
    }

    def build_context() -> dict[str, Any]:
        residents = Selection((Condition("building", (place.path,)),))
        return {
            "place": place,
            "successor": build_successor_link(place, viewer),
            "choices": [(name, action) for name, action in change_actions.items() if action.is_offered],
            "changes": [(change, not change.undone_at and _may_undo(change, viewer)) for change in changes],
            "residents_url": residents.url if place.kind == Kind.BUILDING else "",
        }

    record = Record(
        title=_("%(place)s变更登记") % {"place": place.title},
        url=request.path,
        parent=Link(place.title, get_place_url(place)),
        template="places/changes.html",
        context=build_context,
    )
    return serve_record(request, record, change_actions | undo_actions)
