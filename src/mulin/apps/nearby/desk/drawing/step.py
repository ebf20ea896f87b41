"""What the steps of 标注地图 have in common."""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping
from typing import Any, ClassVar, NamedTuple

from django import forms
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.nearby.desk.drawing.ground import Ground, PictureGround
from mulin.apps.nearby.desk.drawing.scene import Outcome, Query, Scene, Spot, parse_spots
from mulin.apps.nearby.desk.drawing.sheet import Sheet
from mulin.core.places.models import Facility, MapPicture, Place, WayEdit
from mulin.core.refusals import Refusal, require

CHANGED = gettext_lazy("该标注已有变动，本次操作未保存。请核对后重试。")


class Progress(NamedTuple):
    """How far a step has got, as its tab shows it."""

    is_done: bool = False
    note: str = ""


class Step:
    """One step: the query says what it is asking, and a command changes the map and gives the next query.

    A command that a step does not have is refused, as it comes from a page that is out of date.
    """

    code: ClassVar[str]
    title: ClassVar[str | Promise]
    commands: ClassVar[tuple[str, ...]] = ()  # its own buttons, each a method without arguments

    def __init__(self, sheet: Sheet, query: Query, posted: Mapping[str, str] | None = None) -> None:
        self.sheet = sheet
        self.query = query
        self.posted = posted or {}
        self.refused_form: forms.Form | None = None  # is shown again with what was typed

    @property
    def ground(self) -> Ground:
        """The picture or the streets; only the first step is shown without."""
        if self.sheet.ground is None:
            raise Refusal(CHANGED)
        return self.sheet.ground

    @property
    def picture(self) -> MapPicture:
        """The picture, in a step that is taken only on one."""
        if not isinstance(self.ground, PictureGround):
            raise Refusal(CHANGED)
        return self.ground.picture

    def build_url(self, query: Query) -> str:
        """Return the address at which this step asks something."""
        return self.sheet.build_url(self.code, query)

    def measure_progress(self) -> Progress:
        """Return what the step's tab shows."""
        return Progress()

    def build_scene(self) -> Scene:
        """Return what the step shows."""
        raise NotImplementedError

    def get_subject(self) -> str:
        """Return what the question is about, for the form to send back as `subject`."""
        return ""

    def run_command(self) -> Outcome:
        """Run the posted command."""
        command = self.posted.get("do", "")
        pin = self.posted.get("pin", "")
        spots = parse_spots(self.posted.get("spot", ""))
        if command == "place" and spots:
            return self.place(spots[0])
        if command == "move" and spots:
            return self.move(pin, spots[0])
        if command == "select":
            return self.select(pin)
        if command == "remove":
            return self.remove(pin)
        if command not in self.commands:
            raise Refusal(CHANGED)

        outcome: Outcome = getattr(self, command)()
        return outcome

    def clean_form(self, form: forms.Form) -> dict[str, Any]:
        """Return a posted form's values, or refuse and keep the form to be shown again."""
        self.refused_form = form
        if not form.is_valid():
            raise Refusal(_("填写有误，尚未保存。"))
        return form.cleaned_data

    def put(self, row: Place | Facility, spot: Spot | None) -> dict[str, Any]:
        """Put a building or facility at a spot or take it off, and return what `put_back` needs."""
        former_spot = self.ground.find_spot(row)
        self.ground.put(row, spot, self.sheet.viewer, self.sheet.now)
        return {"moved": str(row.uuid), "from": former_spot, "to": spot}

    def put_back(self, row: Place | Facility, change: dict[str, Any]) -> None:
        """Undo `put`, unless the building or facility has been moved since."""
        spot = self.ground.find_spot(row)
        is_unmoved = math.dist(spot, change["to"]) < 1 if spot and change["to"] else spot == change["to"]
        require(is_unmoved, CHANGED)
        self.put(row, change["from"])

    def place(self, _spot: Spot, /) -> Outcome:
        """Take a click on the ground."""
        raise Refusal(CHANGED)

    def move(self, _pin: str, _spot: Spot, /) -> Outcome:
        """Take a pin that was dragged."""
        raise Refusal(CHANGED)

    def select(self, _pin: str, /) -> Outcome:
        """Take a press on a pin."""
        return Outcome(self.query)

    def remove(self, _pin: str, /) -> Outcome:
        """Remove the mark of a pin, or without one the mark that is selected."""
        raise Refusal(CHANGED)

    def undo(self, _change: dict[str, Any], /) -> None:
        """Take back a change, given the `undo` of its outcome."""


def find_by_uuid[Marked: (Place, Facility, WayEdit)](rows: Iterable[Marked], uuid: str) -> Marked | None:
    """Return the row with this uuid, if it is among them."""
    return next((row for row in rows if str(row.uuid) == uuid), None)


def require_by_uuid[Marked: (Place, Facility, WayEdit)](rows: Iterable[Marked], uuid: str) -> Marked:
    """Return the row with this uuid, or refuse because it has gone since the page was shown."""
    row = find_by_uuid(rows, uuid)
    if row is None:
        raise Refusal(CHANGED)
    return row
