"""The step 楼栋: each click places a building and asks for the next one without a position."""

from __future__ import annotations

from functools import cached_property
from itertools import groupby
from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import pgettext_lazy

from mulin.apps.nearby.desk.drawing.scene import Button, Outcome, Pin, Query, Row, Scene, Section, Spot, format_question
from mulin.apps.nearby.desk.drawing.step import Progress, Step, find_by_uuid, require_by_uuid
from mulin.core.places.models import Place


class BuildingStep(Step):
    """Asks for the building named by `building` in the query, else for the first without a position."""

    code = "buildings"
    title = pgettext_lazy("map step", "楼栋")

    @cached_property
    def building(self) -> Place | None:
        """The building that the next click places."""
        chosen = find_by_uuid(self.sheet.buildings, self.query.get("building", ""))
        return chosen or next(
            (building for building in self.sheet.buildings if not self.ground.is_placed(building)), None
        )

    def measure_progress(self) -> Progress:
        """Count the buildings that have a position."""
        total = len(self.sheet.buildings)
        placed = sum(1 for building in self.sheet.buildings if self.ground.is_placed(building))
        return Progress(is_done=0 < placed == total, note=f"{placed} / {total}")

    def build_scene(self) -> Scene:
        """Show the buildings by estate, and ask for one."""
        scene = Scene(_("楼栋都已定位，点错的可以拖动"), sections=self._list_estates(), pins=self._list_pins())
        if not self.sheet.buildings:
            scene.question = _("暂无楼栋，请先在“楼栋房屋”中登记")
        if self.building is None:
            return scene

        scene.takes_clicks = True
        name = self.building.title_with_area
        if self.ground.is_placed(self.building):
            scene.question = format_question(_("请点 {name} 的新位置"), name)
            scene.focus = self.ground.find_spot(self.building)
            scene.buttons = [Button(_("取消定位"), "remove")]
        else:
            scene.question = format_question(_("请点 {name}，点完自动到下一幢"), name)

        scene.buttons.append(Button(_("跳过"), url=self.build_url(self._ask_for_next(self.building))))
        return scene

    def _list_estates(self) -> list[Section]:
        sections = []
        for estate, grouped in groupby(self.sheet.buildings, key=lambda building: building.parent):
            rows = [self._build_row(building) for building in grouped]
            placed = sum(row.is_done for row in rows)
            sections.append(Section(estate.title if estate else "", rows, f"{placed} / {len(rows)}", is_numbers=True))
        return sections

    def _build_row(self, building: Place) -> Row:
        is_placed = self.ground.is_placed(building)
        note = _("%(name)s，已定位") if is_placed else _("%(name)s，未定位")
        url = self.build_url({"building": str(building.uuid)})
        return Row(
            building.number, url, note % {"name": building.title_with_area}, building == self.building, is_placed
        )

    def _list_pins(self) -> list[Pin]:
        pins = []
        for building in self.sheet.buildings:
            if spot := self.ground.find_spot(building):
                style = "now" if building == self.building else "house"
                pins.append(Pin(str(building.uuid), spot, style, building.number, building.title_with_area, True))
        return pins

    def _ask_for_next(self, building: Place) -> Query:
        """Ask for the first unplaced building after this one, going on from the start after the last."""
        buildings = self.sheet.buildings
        index = buildings.index(building)
        following = (other for other in buildings[index + 1 :] + buildings[:index] if not self.ground.is_placed(other))
        next_building = next(following, None)
        return {"building": str(next_building.uuid)} if next_building else {}

    def get_subject(self) -> str:
        """Return the building that is asked for, which a colleague may place before the click arrives."""
        return str(self.building.uuid) if self.building else ""

    def place(self, spot: Spot) -> Outcome:
        """Put the building that was asked for at a spot."""
        building = require_by_uuid(self.sheet.buildings, self.posted.get("subject", ""))
        return Outcome(self._ask_for_next(building), self.put(building, spot))

    def move(self, pin: str, spot: Spot) -> Outcome:
        """Move a building, and go on asking for the same one."""
        building = require_by_uuid(self.sheet.buildings, pin)
        return Outcome(self.query, self.put(building, spot))

    def select(self, pin: str) -> Outcome:
        """Ask for a building's new position."""
        return Outcome({"building": pin})

    def remove(self, pin: str) -> Outcome:
        """Take a building off the map, and ask for it again."""
        building = require_by_uuid(self.sheet.buildings, pin or self.posted.get("subject", ""))
        return Outcome({"building": str(building.uuid)}, self.put(building, None))

    def undo(self, change: dict[str, Any]) -> None:
        """Put a building back, unless it has been moved since."""
        self.put_back(require_by_uuid(self.sheet.buildings, change["moved"]), change)
