"""The step 底图: two clicks and the metres between them give a picture its scale."""

from __future__ import annotations

import json
from functools import cached_property
from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.nearby.actions.pictures import set_picture_scale
from mulin.apps.nearby.desk.drawing.scene import (
    Button,
    Outcome,
    Pin,
    Row,
    Scene,
    Section,
    Spot,
    Stroke,
    format_spots,
    parse_spots,
)
from mulin.apps.nearby.desk.drawing.step import CHANGED, Progress, Step
from mulin.apps.nearby.forms.drawing import ScaleForm
from mulin.apps.nearby.queries.drawing import list_pictures
from mulin.core.refusals import require


class TwoPointStep(Step):
    """A step that asks for two spots on the picture, which are `ends` in the query until they are used."""

    @cached_property
    def ends(self) -> list[Spot]:
        """The spots that were clicked so far."""
        return parse_spots(self.query.get("ends", ""))[:2]

    def build_two_point_scene(self, question: str) -> Scene:
        """Return a scene with the spots and the line between them."""
        scene = Scene(question, takes_clicks=len(self.ends) < 2, strokes=[Stroke(self.ends, "now")])
        for index, spot in enumerate(self.ends):
            title = _("第 %(n)s 点") % {"n": index + 1}
            scene.pins.append(Pin(str(index), spot, "now", str(index + 1), title, movable=True))
        if self.ends:
            scene.buttons.append(Button(_("重新点"), url=self.build_url({"ends": "-"})))
        return scene

    def require_ends(self) -> tuple[Spot, Spot]:
        """Return both spots."""
        require(len(self.ends) == 2, CHANGED)
        return self.ends[0], self.ends[1]

    def place(self, spot: Spot) -> Outcome:
        """Take the first or second spot."""
        return Outcome({"ends": format_spots([*self.ends, spot][:2])}, undo={})

    def move(self, pin: str, spot: Spot) -> Outcome:
        """Move one of the spots."""
        ends = [spot if str(index) == pin else end for index, end in enumerate(self.ends)]
        return Outcome({"ends": format_spots(ends)}, undo={})


class PictureStep(TwoPointStep):
    """Shows the stored scale, unless the query has new `ends`."""

    code = "picture"
    title = gettext_lazy("底图")
    commands = ("save_details",)

    @cached_property
    def ends(self) -> list[Spot]:
        """The ends of the scale."""
        if "ends" in self.query:
            return parse_spots(self.query["ends"])[:2]
        return [(x, y) for x, y in json.loads(self.picture.scale_pixels)]

    def measure_progress(self) -> Progress:
        """Say whether there is a scale."""
        return Progress(is_done=self.sheet.ground is not None and self.picture.has_scale)

    def build_scene(self) -> Scene:
        """Ask for the ends of the scale, then for the metres."""
        picture = self.picture
        is_stored = picture.has_scale and "ends" not in self.query
        if picture.is_aligned:
            scene = Scene(_("底图已对齐，比例由对齐的两点确定"))
        elif len(self.ends) < 2:
            scene = self.build_two_point_scene(_("请点比例尺的两端，再填距离"))
        else:
            scene = self.build_two_point_scene(_("比例已确定，点错的可以拖动") if is_stored else _("请填写两点的距离"))
            metres = round(picture.scale_metres) if is_stored and picture.scale_metres else None
            scene.details = self.refused_form or ScaleForm(initial={"metres": metres})

        if is_stored:
            width = round(picture.width * picture.frame.metres_per_pixel, -1)
            scene.notes.append(_("这样算，整张图宽 %(metres)d 米。差得多，请重新点。") % {"metres": width})
        scene.hint = _("图上没有比例尺，就点两个路口，用手机地图的“测距”量出距离。放大后再点，更准。")
        scene.sections.append(Section(_("底图"), self._list_picture_rows()))
        return scene

    def _list_picture_rows(self) -> list[Row]:
        rows = []
        for picture in list_pictures(self.sheet.community):
            note = f"{picture.source} {picture.review_number}" if picture.file_id else _("图片已删除")
            url = self.build_url({"picture": str(picture.pk)})
            rows.append(Row(picture.name, url, note, picture == self.picture))
        return rows

    def _save_scale(self, ends: tuple[Spot, Spot], metres: float) -> Outcome:
        former = {"ends": json.loads(self.picture.scale_pixels), "metres": self.picture.scale_metres}
        set_picture_scale(picture=self.picture, pixels=ends, metres=metres, by=self.sheet.viewer, now=self.sheet.now)
        return Outcome({}, former if former["metres"] else None)

    def save_details(self) -> Outcome:
        """Store the scale."""
        return self._save_scale(self.require_ends(), self.clean_form(ScaleForm(self.posted))["metres"])

    def move(self, pin: str, spot: Spot) -> Outcome:
        """Move an end; that of a stored scale changes the scale at once."""
        outcome = super().move(pin, spot)
        if "ends" in self.query or not self.picture.scale_metres:
            return outcome

        first, second = parse_spots(outcome.query["ends"])
        return self._save_scale((first, second), self.picture.scale_metres)

    def undo(self, change: dict[str, Any]) -> None:
        """Give the picture its former scale."""
        if change:
            self._save_scale(tuple(change["ends"]), change["metres"])
