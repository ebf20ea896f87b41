"""The walls, rivers and gates of a picture: how every step draws them, and how a change to them is taken back."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.nearby.actions import drawing
from mulin.apps.nearby.desk.drawing.scene import Pin, Spot, Stroke
from mulin.apps.nearby.desk.drawing.step import CHANGED
from mulin.apps.nearby.queries.drawing import is_ring, list_mark_pixels, select_marks
from mulin.core.gate import Viewer
from mulin.core.places.models import EditKind, MapPicture, WayEdit
from mulin.core.refusals import require

MarkState = dict[str, Any]


def describe_mark(mark: WayEdit) -> str:
    """Return a mark's name, or else its kind."""
    return mark.name or mark.get_kind_display()


class Walls:
    """The marks of a picture at the moment when this is made."""

    def __init__(self, picture: MapPicture) -> None:
        self.picture = picture
        self.marks = list(select_marks(picture))
        self.gates = [mark for mark in self.marks if mark.kind == EditKind.GATE]
        self.lines = [mark for mark in self.marks if mark.kind != EditKind.GATE]

    def list_spots(self, mark: WayEdit) -> list[Spot]:
        """Return a gate's spot, or a wall's corners."""
        return list_mark_pixels(mark, self.picture)

    def list_ring_corners(self) -> list[Spot]:
        """Return the corners of all closed walls."""
        return [corner for wall in self.lines if is_ring(wall) for corner in self.list_spots(wall)]

    def list_strokes(self, current: WayEdit | None = None) -> list[Stroke]:
        """Return the lines, with one of them highlighted."""
        strokes = []
        for wall in self.lines:
            corners = self.list_spots(wall)
            spots = [*corners, corners[0]] if is_ring(wall) else corners
            strokes.append(Stroke(spots, "now" if wall == current else wall.kind))
        return strokes

    def list_pins(self, current: WayEdit | None = None, *, movable: bool = False) -> list[Pin]:
        """Return the gates, with one of them highlighted."""
        pins = []
        for gate in self.gates:
            style = "gate now" if gate == current else "gate"
            pins.append(Pin(str(gate.uuid), self.list_spots(gate)[0], style, _("门"), describe_mark(gate), movable))
        return pins

    def map_states(self) -> dict[str, MarkState]:
        """Return each mark's course and name by its uuid, in a form that the session can keep."""
        states = {}
        for mark in self.marks:
            spots = [[round(x, 1), round(y, 1)] for x, y in self.list_spots(mark)]
            states[str(mark.uuid)] = {"spots": spots, "closed": is_ring(mark), "name": mark.name}
        return states

    def describe_changes(self) -> dict[str, Any] | None:
        """Return, by uuid, the former and present state of each mark that has changed since; None if none has."""
        former, present = self.map_states(), Walls(self.picture).map_states()
        changed = [uuid for uuid in former | present if former.get(uuid) != present.get(uuid)]
        return {uuid: [former.get(uuid), present.get(uuid)] for uuid in changed} or None

    def restore(self, changes: dict[str, Any], viewer: Viewer, now: datetime) -> None:
        """Give marks their former states, unless one has been changed again."""
        states = self.map_states()
        for uuid, (former, later) in changes.items():
            require(states.get(uuid) == later, CHANGED)
            mark = WayEdit.objects.get(picture=self.picture, uuid=uuid)
            if former is None:
                drawing.take_back_mark(mark=mark, by=viewer, now=now)
            elif later is None:
                drawing.restore_mark(mark=mark, by=viewer, now=now)
            elif former["name"] != later["name"]:
                drawing.rename_mark(mark=mark, name=former["name"], by=viewer, now=now)
            elif mark.kind == EditKind.GATE:
                drawing.move_gate(gate=mark, pixel=former["spots"][0], by=viewer, now=now)
            else:
                drawing.reshape_wall(wall=mark, pixels=former["spots"], closed=former["closed"], by=viewer, now=now)
