"""The view of 标注地图. Each click is a form that is posted, and the answer asks for the next.

With scripts the same answer is fetched without the staff frame, and replaces parts of the page.
"""

from __future__ import annotations

import json
from dataclasses import asdict
from typing import Any

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.nearby.actions.facilities import MAP_EDIT_PERMISSION
from mulin.apps.nearby.desk.drawing.align_step import AlignStep
from mulin.apps.nearby.desk.drawing.building_step import BuildingStep
from mulin.apps.nearby.desk.drawing.check_step import CheckStep
from mulin.apps.nearby.desk.drawing.facility_step import FacilityStep
from mulin.apps.nearby.desk.drawing.ground import Ground, PictureGround, StreetGround
from mulin.apps.nearby.desk.drawing.history import History
from mulin.apps.nearby.desk.drawing.more_actions import build_picture_actions
from mulin.apps.nearby.desk.drawing.picture_step import PictureStep
from mulin.apps.nearby.desk.drawing.scene import Button, Row, Scene, format_spots
from mulin.apps.nearby.desk.drawing.sheet import Sheet
from mulin.apps.nearby.desk.drawing.step import Progress, Step
from mulin.apps.nearby.desk.drawing.wall_step import WallStep
from mulin.apps.nearby.desk.drawing.walls import Walls
from mulin.apps.nearby.desk.drawing.way_step import WayStep
from mulin.apps.nearby.desk.drawing.window import choose_window, describe_window, parse_window
from mulin.apps.nearby.desk.facilities import build_coverage_overview_link
from mulin.apps.nearby.desk.map_picker import read_map_click
from mulin.apps.nearby.queries.drawing import list_pictures
from mulin.core.places.models import Place, Survey
from mulin.core.places.queries import list_permitted_communities
from mulin.core.places.walking_network import load_walking_map
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import catch_refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS
from mulin.core.workbench import ActionSubject, Link, serve_action

PICTURE_STEPS = (PictureStep, WallStep, BuildingStep, FacilityStep, CheckStep)
STREET_STEPS = (BuildingStep, FacilityStep, WayStep, CheckStep)
QUESTION_PARAMETERS = (
    "ends",
    "estate",
    "kind",
    "wall",
    "gates",
    "mark",
    "corners",
    "building",
    "need",
    "asked",
    "facility",
)


def _find_ground(request: Request, community: Place) -> Ground | None:
    """Return the imported streets if there are any, else the picture that the address names or the first."""
    if Survey.objects.exists() and (walking_map := load_walking_map(timezone.now())):
        return StreetGround(walking_map, community)

    pictures = list_pictures(community)
    named = [picture for picture in pictures if str(picture.pk) == request.GET.get("picture")]
    return PictureGround([*named, *pictures][0], pictures) if pictures else None


def _open_sheet(request: Request, communities: list[Place]) -> Sheet:
    code = request.GET.get("community")
    community = next((community for community in communities if code in (None, community.code)), None)
    if community is None:
        raise Http404

    ground = _find_ground(request, community)
    kept_query = {"community": community.code}
    if isinstance(ground, PictureGround) and ground.picture != ground.all_pictures[0]:
        kept_query["picture"] = str(ground.picture.pk)
    if window := parse_window(request.GET):
        kept_query |= window.query
    return Sheet(request.viewer, timezone.now(), community, ground, kept_query)


def _list_steps(sheet: Sheet) -> tuple[type[Step], ...]:
    """Return the steps that can be taken; nothing can be marked before there is a scale."""
    if isinstance(sheet.ground, StreetGround):
        return STREET_STEPS
    return (*PICTURE_STEPS, AlignStep) if sheet.ground and sheet.ground.picture.has_scale else (PictureStep,)


def _choose_step(sheet: Sheet, code: str) -> type[Step]:
    """Return the step of a code, else the first that is not done."""
    steps = _list_steps(sheet)
    if named := [step for step in steps if step.code == code]:
        return named[0]
    undone = (step for step in steps if step is not AlignStep and not step(sheet, {}).measure_progress().is_done)
    return next(undone, CheckStep)


def _read_command(request: Request, ground: Ground) -> dict[str, str]:
    """Return the posted fields, with a click on the image button of a page without scripts as the command `place`."""
    posted = {name: value.replace("\x00", "") for name, value in request.POST.items() if isinstance(value, str)}
    if position := read_map_click(posted):
        return posted | {"do": "place", "spot": format_spots([choose_window(request.GET, ground).to_spot(position)])}
    return posted


def _run_command(step: Step, history: History) -> str:
    """Make the posted change, or take back the last one, and return the address of the next question."""
    sheet = step.sheet
    if step.posted["do"] == "undo":
        if last := history.pop():
            with write_to_register(by=sheet.viewer, now=sheet.now):
                _choose_step(sheet, last.step)(sheet, last.query).undo(last.change)
            return sheet.build_url(last.step, last.query)
        return step.build_url(step.query)

    with write_to_register(by=sheet.viewer, now=sheet.now):
        outcome = step.run_command()
    history.record(step, outcome)
    return step.build_url(outcome.query)


def _list_tabs(step: Step) -> list[Row]:
    sheet = step.sheet
    shown_steps: tuple[type[Step], ...] = STREET_STEPS if isinstance(sheet.ground, StreetGround) else PICTURE_STEPS
    if isinstance(step, AlignStep):
        shown_steps += (AlignStep,)

    tabs = []
    for shown in shown_steps:
        progress = shown(sheet, {}).measure_progress() if shown in _list_steps(sheet) else Progress()
        tabs.append(
            Row(str(shown.title), sheet.build_url(shown.code), progress.note, shown.code == step.code, progress.is_done)
        )
    return tabs


def _list_menus(sheet: Sheet, communities: list[Place]) -> list[tuple[str, list[Link]]]:
    actions = build_picture_actions(sheet)
    links = [Link(action.label, sheet.build_url("picture", {"do": name})) for name, action in actions.items()]
    if AlignStep in _list_steps(sheet):
        links.insert(1, Link(_("与已有位置对齐"), sheet.build_url(AlignStep.code)))
    if isinstance(sheet.ground, StreetGround):
        links.append(Link(_("从地图导入楼栋位置"), reverse("nearby:buildings_from_map")))
        links.append(Link(_("从地图导入设施"), reverse("nearby:facilities_from_map")))
    if sheet.viewer.can_somewhere("rules.set"):
        links.append(Link(_("使用 OpenStreetMap 文件"), reverse("nearby:maps")))

    choices = [
        Link(community.title, f"{reverse('nearby:draw')}?community={community.code}") for community in communities
    ]
    community_menus = [(sheet.community.title, choices)] if len(communities) > 1 else []
    return [*community_menus, (_("更多操作"), links)]


def _build_scene(step: Step) -> Scene:
    """Return a step's scene, with the picture's walls behind it."""
    scene = step.build_scene()
    if isinstance(step.ground, PictureGround) and not isinstance(step, WallStep):
        walls = Walls(step.picture)
        scene.strokes[:0] = walls.list_strokes()
        scene.pins[:0] = walls.list_pins()
        if isinstance(step, BuildingStep) and walls.list_ring_corners():
            scene.framed = [*walls.list_ring_corners(), *(pin.spot for pin in scene.pins if pin.movable)]
    return scene


def _describe_step(request: Request, step: Step, tabs: list[Row], *, has_frame: bool) -> dict[str, Any]:
    """Return what the templates show of a step that has a ground."""
    ground = step.ground
    scene = _build_scene(step)
    index = next(index for index, tab in enumerate(tabs) if tab.is_current)
    onward = [Button(_("下一步：%(step)s") % {"step": tab.label}, url=tab.url) for tab in tabs[index + 1 :]]
    publication = ""
    if isinstance(ground, PictureGround):
        publication = _("已向居民公布") if ground.picture.is_published else _("尚未公布")

    marks = {
        "ground": {"key": ground.key, "url": ground.url, "size": ground.size},
        "view": {
            "key": f"{ground.key} {step.code}",
            "spots": scene.framed or ground.corners,
            "margin": 48 if scene.framed else 0,
        },
        "lines": [asdict(stroke) for stroke in scene.strokes],
        "pins": [asdict(pin) for pin in scene.pins],
        "focus": scene.focus,
        "takesClicks": scene.takes_clicks,
    }
    return {
        "scene": scene,
        "marks": marks,
        "marks_json": json.dumps(marks, ensure_ascii=False),
        "url": step.build_url(step.query),
        "subject": step.get_subject(),
        "credit": ground.credit,
        "publication": publication,
        "is_done": tabs[index].is_done,
        "last_button": scene.last_button or next(iter(onward), None),
        "window": describe_window(choose_window(request.GET, ground), step, scene) if has_frame else None,
    }


@declare_page_access(verb=MAP_EDIT_PERMISSION, post=True)
def show_drawing_page(request: Request) -> HttpResponse:
    """Show a step of putting a community on the map, and take its commands."""
    communities = list(list_permitted_communities(request.viewer, MAP_EDIT_PERMISSION))
    if not communities:
        messages.info(request, _("请先登记社区，再标注地图。"))
        return redirect("nearby:overview")

    sheet = _open_sheet(request, communities)
    actions = build_picture_actions(sheet)
    if (name := request.GET.get("do", "")) in actions:
        subject = ActionSubject(
            title=_("标注地图"),
            number=sheet.community.title,
            url=sheet.build_url(""),
            parent=build_coverage_overview_link(),
        )
        return serve_action(request, subject, actions[name], name)

    query = {name: request.GET[name] for name in QUESTION_PARAMETERS if name in request.GET}
    posted = _read_command(request, sheet.ground) if sheet.ground else {}
    step = _choose_step(sheet, request.GET.get("step", ""))(sheet, query, posted)
    history = History(request, sheet)
    with catch_refusal() as attempt:
        if "do" in posted:
            return redirect(_run_command(step, history))

    has_frame = "X-Drawing-Parts" not in request.headers
    tabs = _list_tabs(step)
    context = {
        "layout": "desk.html" if has_frame else "nearby/drawing_parts.html",
        "tabs": tabs,
        "menus": _list_menus(sheet, communities),
        "upload_url": sheet.build_url("picture", {"do": "add"}),
        "refusal": attempt.why,
        "can_undo": bool(history),
        **(_describe_step(request, step, tabs, has_frame=has_frame) if sheet.ground else {}),
    }
    return render(request, "nearby/drawing.html", context, status=INVALID_FORM_STATUS if attempt.refusal else 200)
