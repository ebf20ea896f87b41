"""The step 门和小路 on imported streets: gates, paths, ramps and works that the map lacks."""

from __future__ import annotations

import json
from datetime import date
from functools import cached_property
from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.nearby.actions import map_corrections
from mulin.apps.nearby.actions.taking_back import restore_map_correction
from mulin.apps.nearby.desk.drawing.ground import STREET_SOURCE, StreetGround
from mulin.apps.nearby.desk.drawing.scene import (
    Button,
    Outcome,
    Pin,
    Query,
    Row,
    Scene,
    Section,
    Spot,
    Stroke,
    format_question,
    format_spots,
    parse_spots,
)
from mulin.apps.nearby.desk.drawing.step import CHANGED, Progress, Step, find_by_uuid, require_by_uuid
from mulin.apps.nearby.desk.drawing.walls import describe_mark
from mulin.apps.nearby.forms.drawing import MarkDetailsForm
from mulin.apps.nearby.rules.points import Point
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.places.drawn_map import read_mark_points
from mulin.core.places.models import EditKind, WayEdit
from mulin.core.places.walking_network import build_in_force_filter, convert_map_edit_for_engine
from mulin.core.refusals import Refusal, require
from mulin.engines import reach

PIN_TEXTS = {
    EditKind.GATE: gettext_lazy("门"),
    EditKind.PATH: "",
    EditKind.RAMP: gettext_lazy("坡道"),
    EditKind.CLOSED: gettext_lazy("施工"),
}
DETAILS = ("name", "hours", "steps", "ends_on", "source")
DRAFT = "draft"  # stands for the mark in the pins of a path that is not saved yet
MAX_CORNERS = 100


class WayStep(Step):
    """Asks for a mark of the `kind` in the query, and shows the details of the `mark` that is selected.

    A pin is `uuid:corner`, and a path that is not saved yet is `corners` in the query.
    """

    code = "walls"
    title = gettext_lazy("门和小路")
    commands = ("finish", "save_details")

    @cached_property
    def kind(self) -> EditKind:
        """The kind of mark that the next click adds."""
        return next((kind for kind in PIN_TEXTS if kind == self.query.get("kind")), EditKind.GATE)

    @cached_property
    def marks(self) -> list[WayEdit]:
        """The community's corrections of the imported streets."""
        return self._fetch_marks()

    def _fetch_marks(self) -> list[WayEdit]:
        marks = WayEdit.objects.filter(build_in_force_filter(to_local_date(self.sheet.now)), picture=None)
        return list(marks.filter(place_path__startswith=self.sheet.community.path).order_by("-pk"))

    @property
    def ground(self) -> StreetGround:
        """The imported streets."""
        if not isinstance(self.sheet.ground, StreetGround):
            raise Refusal(CHANGED)
        return self.sheet.ground

    def run_command(self) -> Outcome:
        """Run the posted command, having read the marks as they are before it."""
        self.marks = self._fetch_marks()
        return super().run_command()

    def measure_progress(self) -> Progress:
        """Say whether anything was marked."""
        return Progress(is_done=bool(self.marks))

    @cached_property
    def selected(self) -> WayEdit | None:
        """The mark whose details are shown."""
        return find_by_uuid(self.marks, self.query.get("mark", ""))

    @cached_property
    def corners(self) -> list[Spot]:
        """The corners of the line that is being drawn."""
        return parse_spots(self.query.get("corners", ""))

    def _record_change(self, query: Query) -> Outcome:
        """Return an outcome that can be undone, from the marks that the command has added and ended."""
        current_marks = self._fetch_marks()
        added = [str(mark.uuid) for mark in current_marks if mark not in self.marks]
        ended = [[mark.pk, str(mark.ends_on or "")] for mark in self.marks if mark not in current_marks]
        return Outcome(query, {"added": added, "ended": ended})

    def undo(self, change: dict[str, Any]) -> None:
        """End what a change added and restore what it ended, unless a colleague has changed them since."""
        viewer, now = self.sheet.viewer, self.sheet.now
        for uuid in change.get("added", []):
            map_corrections.end_map_correction(row=require_by_uuid(self.marks, uuid), by=viewer, now=now)
        for pk, last_day in change.get("ended", []):
            ends_on = date.fromisoformat(last_day) if last_day else None
            restore_map_correction(row=WayEdit.objects.get(pk=pk), ends_on=ends_on, by=viewer, now=now)

    def _draw_draft(self, scene: Scene) -> None:
        """Add the unfinished line and its corners to a scene."""
        scene.strokes.append(Stroke(self.corners, "now"))
        for index, spot in enumerate(self.corners):
            title = _("第 %(n)s 个拐点") % {"n": index + 1}
            scene.pins.append(Pin(f"{DRAFT}:{index}", spot, "corner", title=title, movable=True))

    def _add_corner(self, query: Query, spot: Spot) -> Outcome:
        """Lengthen the unfinished line; going back to the earlier query undoes that."""
        require(len(self.corners) < MAX_CORNERS, _("一条线最多 %(n)s 个拐点。") % {"n": MAX_CORNERS})
        return Outcome(query | {"corners": format_spots([*self.corners, spot])}, undo={})

    def move(self, pin: str, spot: Spot) -> Outcome:
        """Move a corner of the unfinished line, or a saved mark."""
        uuid, _colon, index = pin.partition(":")
        if uuid != DRAFT:
            return self._move_mark(uuid, index, spot)

        corners = [spot if str(number) == index else corner for number, corner in enumerate(self.corners)]
        return Outcome(self.query | {"corners": format_spots(corners)}, undo={})

    def remove(self, pin: str) -> Outcome:
        """Remove a corner of the unfinished line, or a saved mark."""
        uuid, _colon, index = pin.partition(":")
        if uuid != DRAFT:
            return self._remove_mark(uuid)

        corners = [corner for number, corner in enumerate(self.corners) if str(number) != index]
        return Outcome(self.query | {"corners": format_spots(corners)}, undo={})

    def _move_point(self, mark: WayEdit, index: str, spot: Spot) -> list[Point]:
        """Return a mark's points with one of them at a new spot."""
        points = list(read_mark_points(mark))
        require(index in map(str, range(len(points))), CHANGED)
        points[int(index)] = self.ground.to_point(spot)
        return points

    def build_scene(self) -> Scene:
        """Show the kinds and the marks, and ask for another."""
        question = format_question(_("请在道路旁点出 {name}"), str(self.kind.label))
        if self.kind == EditKind.PATH:
            question = format_question(_("请沿 {name} 依次点击，两端靠近已有道路"), str(self.kind.label))

        scene = Scene(question, takes_clicks=True, hint=_("补充地图中缺少的出入口、小路、坡道和施工路段"))
        kinds = [Row(str(kind.label), self.build_url({"kind": kind}), "", kind == self.kind) for kind in PIN_TEXTS]
        scene.sections.append(Section(_("新增标注"), kinds))
        if self.marks:
            scene.sections.append(Section(_("已有标注"), [self._build_row(mark) for mark in self.marks]))

        for mark in self.marks:
            self._draw_mark(mark, scene)
        self._draw_draft(scene)
        if len(self.corners) > 1:
            scene.buttons.append(Button(_("画完了"), "finish"))

        if self.selected:
            scene.details = self.refused_form or MarkDetailsForm(mark=self.selected)
            scene.details_title = self.selected.get_kind_display()
            scene.details_buttons = [Button(_("删除"), "remove")]
            scene.focus = self.ground.to_spot(read_mark_points(self.selected)[0])
        return scene

    def _build_row(self, mark: WayEdit) -> Row:
        note = _("至 %(day)s") % {"day": format_short_date(mark.ends_on)} if mark.ends_on else ""
        url = self.build_url({"kind": self.kind, "mark": str(mark.uuid)})
        return Row(describe_mark(mark), url, note, mark == self.selected)

    def _draw_mark(self, mark: WayEdit, scene: Scene) -> None:
        spots = [self.ground.to_spot(point) for point in read_mark_points(mark)]
        style = "gate now" if mark == self.selected else "gate"
        if mark.kind == EditKind.PATH:
            style = "corner"
            scene.strokes.append(Stroke(spots, "now" if mark == self.selected else "wall"))

        text = str(PIN_TEXTS[EditKind(mark.kind)])
        for index, spot in enumerate(spots):
            scene.pins.append(Pin(f"{mark.uuid}:{index}", spot, style, text, describe_mark(mark), not self.corners))

    def _add_mark(self, kind: str, points: list[Point], **details: Any) -> WayEdit:
        sheet = self.sheet
        map_corrections.require_enough_map_correction_points(kind, points)
        edit = convert_map_edit_for_engine(WayEdit(kind=kind, points=json.dumps(points)))
        if not reach.build(self.ground.walking_map.net.raw, [edit]).outcomes[-1].applied:
            require(kind != EditKind.RAMP, _("所选位置附近没有台阶，请点选台阶所在位置。"))
            raise Refusal(_("所选位置离道路太远，请靠近道路点选。"))

        return map_corrections.add_map_correction(
            kind=kind, points=points, place_path=sheet.community.path, by=sheet.viewer, now=sheet.now, **details
        )

    def _replace_mark(self, mark: WayEdit, points: list[Point], **changes: Any) -> Outcome:
        """End a mark and add its successor, as a correction is never changed."""
        details = {name: getattr(mark, name) for name in DETAILS} | changes
        map_corrections.end_map_correction(row=mark, by=self.sheet.viewer, now=self.sheet.now)
        successor = self._add_mark(mark.kind, points, **details)
        return self._record_change({"kind": self.kind, "mark": str(successor.uuid)})

    def place(self, spot: Spot) -> Outcome:
        """Add a mark, or a corner of a path."""
        if self.kind == EditKind.PATH:
            return self._add_corner({"kind": self.kind}, spot)

        mark = self._add_mark(self.kind, [self.ground.to_point(spot)], source=STREET_SOURCE)
        return self._record_change({"kind": self.kind, "mark": str(mark.uuid)})

    def finish(self) -> Outcome:
        """Save the path that is being drawn."""
        mark = self._add_mark(
            EditKind.PATH, [self.ground.to_point(spot) for spot in self.corners], source=STREET_SOURCE
        )
        return self._record_change({"kind": self.kind, "mark": str(mark.uuid)})

    def _move_mark(self, uuid: str, index: str, spot: Spot) -> Outcome:
        """Move a mark, or one corner of a path."""
        mark = require_by_uuid(self.marks, uuid)
        return self._replace_mark(mark, self._move_point(mark, index, spot))

    def select(self, pin: str) -> Outcome:
        """Show a mark's details."""
        if self.corners:
            return Outcome(self.query)
        return Outcome({"kind": self.kind, "mark": pin.partition(":")[0]})

    def _remove_mark(self, uuid: str) -> Outcome:
        """End a mark as of today."""
        mark = require_by_uuid(self.marks, uuid or self.query.get("mark", ""))
        map_corrections.end_map_correction(row=mark, by=self.sheet.viewer, now=self.sheet.now)
        return self._record_change({"kind": self.kind})

    def save_details(self) -> Outcome:
        """Save the name, hours, last day and source of the selected mark."""
        mark = require_by_uuid(self.marks, self.query.get("mark", ""))
        details = self.clean_form(MarkDetailsForm(self.posted, mark=mark))
        if all(getattr(mark, name) == value for name, value in details.items()):
            return Outcome(self.query)
        return self._replace_mark(mark, list(read_mark_points(mark)), **details)
