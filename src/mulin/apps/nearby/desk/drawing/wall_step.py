"""The step 围墙和门 on a picture: corner by corner round each estate, then its gates."""

from __future__ import annotations

import math
from functools import cached_property
from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext, pgettext

from mulin.apps.nearby.actions import drawing
from mulin.apps.nearby.desk.drawing.scene import Button, Outcome, Pin, Query, Row, Scene, Section, Spot, format_question
from mulin.apps.nearby.desk.drawing.step import CHANGED, Progress, Step, find_by_uuid, require_by_uuid
from mulin.apps.nearby.desk.drawing.walls import Walls, describe_mark
from mulin.apps.nearby.forms.drawing import MarkDetailsForm
from mulin.apps.nearby.queries.drawing import count_gates_by_wall, find_estates_without_wall, find_spot_on_wall, is_ring
from mulin.core.places.models import EditKind, Kind, Place, WayEdit
from mulin.core.refusals import require

CLOSING_PIXELS = 8  # a click this near to the first corner closes the ring, also where that corner is no button


class WallStep(Step):
    """The query has the `estate` or `kind` of a wall to begin, or the `wall` in hand, and the `mark` selected.

    Clicks add corners to an open wall until `gates` is set, and gates after that.
    """

    code = "walls"
    title = gettext_lazy("围墙和门")
    commands = ("close_ring", "declare_absent", "save_details")

    @cached_property
    def walls(self) -> Walls:
        """The marks on the picture, as they were before the command."""
        return Walls(self.picture)

    @cached_property
    def estates(self) -> list[Place]:
        """The community's estates."""
        estates = Place.objects.standing().filter(kind=Kind.COMPOUND, path__startswith=self.sheet.community.path)
        return list(estates.defer("shape").order_by("pk"))

    @cached_property
    def open_estates(self) -> list[Place]:
        """The estates that have no wall on any picture, and of which she has not said 没有围墙."""
        walls = WayEdit.objects.filter(picture__place_path=self.sheet.community.path, ends_on=None)
        settled = {*walls.values_list("place_path", flat=True), *self.unwalled_paths}
        return [estate for estate in self.estates if estate.path not in settled]

    @cached_property
    def unwalled_paths(self) -> frozenset[str]:
        """The paths of the estates of which she has said 没有围墙."""
        return find_estates_without_wall(self.sheet.community)

    @cached_property
    def wall(self) -> WayEdit | None:
        """The wall in hand."""
        return find_by_uuid(self.walls.lines, self.query.get("wall", ""))

    @cached_property
    def new_kind(self) -> EditKind | None:
        """The kind of line that she has chosen to begin, apart from an estate's wall."""
        return next((kind for kind in drawing.WALL_KINDS if kind == self.query.get("kind")), None)

    @cached_property
    def estate(self) -> Place | None:
        """The estate whose wall the next click begins."""
        if self.wall or self.new_kind or "mark" in self.query:
            return None
        return find_by_uuid(self.estates, self.query.get("estate", "")) or next(iter(self.open_estates), None)

    @property
    def is_drawing(self) -> bool:
        """Whether the next click adds a corner to the wall in hand."""
        return self.wall is not None and not is_ring(self.wall) and "gates" not in self.query

    def measure_progress(self) -> Progress:
        """Count the estates that are settled."""
        total = len(self.estates)
        settled = total - len(self.open_estates)
        is_begun = bool(total or self.walls.lines)
        return Progress(is_done=is_begun and settled == total, note=f"{settled} / {total}" if total else "")

    def get_subject(self) -> str:
        """Return the estate that is asked for."""
        return str(self.estate.uuid) if self.estate else ""

    def build_scene(self) -> Scene:
        """Show the walls and gates, and ask for the next corner or gate."""
        scene = self._ask()
        scene.hint = _(
            "不用画路。画完一圈，再点平时开着的门。有护栏的大马路按河来画，点出能过街的地方。河要画到图的边缘。"
        )
        scene.sections = self._list_sections()
        scene.strokes = self.walls.list_strokes(current=self.wall)

        selected = find_by_uuid(self.walls.marks, self.query.get("mark", ""))
        is_outlining = bool(self.is_drawing or self.estate or self.new_kind)
        scene.pins = self.walls.list_pins(current=selected, movable=not is_outlining)
        if self.wall:
            for index, spot in enumerate(self.walls.list_spots(self.wall)):
                title = _("第 %(n)s 个拐点") % {"n": index + 1}
                scene.pins.append(Pin(f"{self.wall.uuid}:{index}", spot, "corner", title=title, movable=True))

        if selected:
            scene.details = self.refused_form or MarkDetailsForm(mark=selected)
            scene.details_title = selected.get_kind_display()
            scene.details_buttons = [Button(_("删除"), "remove")]
        return scene

    def _ask(self) -> Scene:
        wall = self.wall
        if self.estate:
            question = format_question(_("请沿 {name} 的围墙点一圈，回到起点"), self.estate.title)
            return Scene(question, takes_clicks=True, buttons=[Button(_("没有围墙"), "declare_absent")])
        if self.new_kind:
            return Scene(format_question(_("请沿 {name} 依次点击"), str(self.new_kind.label)), takes_clicks=True)
        if wall is None:
            return Scene(_("还有没标的门或桥，请直接点在线上"), takes_clicks=True)

        name = describe_mark(wall)
        in_hand = {"wall": str(wall.uuid)}
        if not self.is_drawing:
            sentence = _("请点 {name} 的桥或过街处") if wall.kind == EditKind.RIVER else _("请点 {name} 平时开着的门")
            buttons = [] if is_ring(wall) else [Button(_("继续画"), url=self.build_url(in_hand))]
            buttons.append(Button(_("门点完了"), url=self.build_url({})))
            return Scene(format_question(sentence, name), takes_clicks=True, buttons=buttons)

        sentence = _("请沿 {name} 依次点击") if wall.kind == EditKind.RIVER else _("请沿 {name} 点一圈，回到起点")
        corner_count = len(self.walls.list_spots(wall))
        buttons = [Button(_("围成一圈"), "close_ring")] if corner_count > 2 and wall.kind == EditKind.WALL else []
        if corner_count > 1 and wall.place_path == self.sheet.community.path:
            named = {"gates": "1", "mark": str(wall.uuid)}
            buttons.append(Button(_("画完了"), url=self.build_url(in_hand | named)))
        return Scene(format_question(sentence, name), takes_clicks=True, buttons=buttons)

    def _list_sections(self) -> list[Section]:
        gate_counts = count_gates_by_wall(self.picture)
        estate_rows = []
        for estate in self.estates:
            own_walls = [wall for wall in self.walls.lines if wall.place_path == estate.path]
            estate_rows += [self._build_wall_row(wall, gate_counts.get(wall, 0)) for wall in own_walls]
            if not own_walls:
                estate_rows.append(self._build_estate_row(estate))

        estate_paths = {estate.path for estate in self.estates}
        other_walls = [wall for wall in self.walls.lines if wall.place_path not in estate_paths]
        other_rows = [self._build_wall_row(wall, gate_counts.get(wall, 0)) for wall in other_walls]
        for kind, label in ((EditKind.RIVER, _("＋ 河、铁路")), (EditKind.WALL, _("＋ 其他围墙"))):
            other_rows.append(Row(label, self.build_url({"kind": kind}), is_current=kind == self.new_kind))

        sections = [Section(pgettext("map step", "小区"), estate_rows), Section(_("其他要绕行的地方"), other_rows)]
        return [section for section in sections if section.rows]

    def _build_estate_row(self, estate: Place) -> Row:
        note = _("围墙未画") if estate in self.open_estates else _("在其他底图上")
        if estate.path in self.unwalled_paths:
            note = _("没有围墙")
        return Row(estate.title, self.build_url({"estate": str(estate.uuid)}), note, estate == self.estate)

    def _build_wall_row(self, wall: WayEdit, gate_count: int) -> Row:
        query = {"wall": str(wall.uuid), "mark": str(wall.uuid)}
        if wall.kind == EditKind.RIVER:
            query["gates"] = "1"
            note = ngettext("%(n)s 处可通过", "%(n)s 处可通过", gate_count) % {"n": gate_count}
        elif is_ring(wall):
            note = ngettext("%(n)s 个门", "%(n)s 个门", gate_count) % {"n": gate_count}
        else:
            note = _("未围成一圈")
        return Row(describe_mark(wall), self.build_url(query), note, wall == self.wall)

    def _conclude(self, query: Query) -> Outcome:
        return Outcome(query, self.walls.describe_changes())

    def run_command(self) -> Outcome:
        """Run the posted command, having read the marks as they are before it."""
        self.walls = Walls(self.picture)
        return super().run_command()

    def _reshape(self, wall: WayEdit, corners: list[Spot], *, closed: bool) -> Outcome:
        sheet = self.sheet
        version = drawing.compute_mark_version(wall)
        drawing.reshape_wall(wall=wall, pixels=corners, closed=closed, by=sheet.viewer, now=sheet.now, based_on=version)
        return self._conclude(self.query)

    def place(self, spot: Spot) -> Outcome:
        """Begin a wall, add a corner to it, close it, or add a gate."""
        viewer, now = self.sheet.viewer, self.sheet.now
        estate = find_by_uuid(self.estates, self.posted.get("subject", ""))
        if estate or self.new_kind:
            kind = self.new_kind or EditKind.WALL
            wall = drawing.add_wall(picture=self.picture, pixels=[spot], kind=kind, estate=estate, by=viewer, now=now)
            return self._conclude({"wall": str(wall.uuid)})

        require(self.wall or "wall" not in self.query, CHANGED)
        if self.wall and self.is_drawing:
            corners = self.walls.list_spots(self.wall)
            if len(corners) > 2 and math.dist(spot, corners[0]) <= CLOSING_PIXELS:
                return self.close_ring()
            return self._reshape(self.wall, [*corners, spot], closed=False)

        drawing.add_gate(picture=self.picture, pixel=spot, by=viewer, now=now)
        return self._conclude(self.query)

    def close_ring(self) -> Outcome:
        """Join the wall in hand to its first corner."""
        wall = require_by_uuid(self.walls.lines, self.query.get("wall", ""))
        return self._reshape(wall, self.walls.list_spots(wall), closed=True)

    def _find_corner(self, pin: str) -> tuple[WayEdit, list[Spot], int]:
        uuid, _colon, index = pin.partition(":")
        wall = require_by_uuid(self.walls.lines, uuid)
        corners = self.walls.list_spots(wall)
        require(index in map(str, range(len(corners))), CHANGED)
        return wall, corners, int(index)

    def move(self, pin: str, spot: Spot) -> Outcome:
        """Move a gate or a corner."""
        if gate := find_by_uuid(self.walls.gates, pin):
            drawing.move_gate(gate=gate, pixel=spot, by=self.sheet.viewer, now=self.sheet.now)
            return self._conclude(self.query)

        wall, corners, index = self._find_corner(pin)
        corners[index] = spot
        return self._reshape(wall, corners, closed=is_ring(wall))

    def select(self, pin: str) -> Outcome:
        """Close the ring at its first corner, or show the details of a gate or wall."""
        if self.wall and self.is_drawing:
            closes = pin == f"{self.wall.uuid}:0" and len(self.walls.list_spots(self.wall)) > 2
            return self.close_ring() if closes else Outcome(self.query)
        return Outcome(self.query | {"mark": pin.partition(":")[0]})

    def remove(self, pin: str) -> Outcome:
        """Remove a corner, a gate, or a wall with the gates that are in no other."""
        viewer, now = self.sheet.viewer, self.sheet.now
        if ":" in pin:
            wall, corners, index = self._find_corner(pin)
            del corners[index]
            return self._reshape(wall, corners, closed=is_ring(wall))

        mark = require_by_uuid(self.walls.marks, pin or self.query.get("mark", ""))
        drawing.take_back_mark(mark=mark, by=viewer, now=now)
        if mark.kind == EditKind.GATE:
            return self._conclude({name: value for name, value in self.query.items() if name != "mark"})

        for gate in self.walls.gates:
            if find_spot_on_wall(self.picture, self.walls.list_spots(gate)[0]) is None:
                drawing.take_back_mark(mark=gate, by=viewer, now=now)
        return self._conclude({})

    def save_details(self) -> Outcome:
        """Rename the selected mark; a gate with other hours replaces the old one, so that the register has them."""
        viewer, now = self.sheet.viewer, self.sheet.now
        mark = require_by_uuid(self.walls.marks, self.query.get("mark", ""))
        details = self.clean_form(MarkDetailsForm(self.posted, mark=mark))
        if details.get("hours", mark.hours) == mark.hours:
            drawing.rename_mark(mark=mark, name=details["name"], by=viewer, now=now)
            return self._conclude(self.query)

        drawing.take_back_mark(mark=mark, by=viewer, now=now)
        [spot] = self.walls.list_spots(mark)
        gate = drawing.add_gate(picture=self.picture, pixel=spot, by=viewer, now=now, **details)
        return self._conclude(self.query | {"mark": str(gate.uuid)})

    def declare_absent(self) -> Outcome:
        """Say 没有围墙, and ask for the next estate."""
        estate = require_by_uuid(self.estates, self.posted.get("subject", ""))
        drawing.set_wall_absent(estate=estate, absent=True, by=self.sheet.viewer, now=self.sheet.now)
        return Outcome({}, {"unwalled": str(estate.uuid)})

    def undo(self, change: dict[str, Any]) -> None:
        """Take back one of this step's changes."""
        if "unwalled" not in change:
            self.walls.restore(change, self.sheet.viewer, self.sheet.now)
            return

        estate = require_by_uuid(self.estates, change["unwalled"])
        drawing.set_wall_absent(estate=estate, absent=False, by=self.sheet.viewer, now=self.sheet.now)
