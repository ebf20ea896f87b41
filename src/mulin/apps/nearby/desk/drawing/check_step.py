"""The step 核对: three trips that she knows, what is still missing or unconnected, and 公布."""

from __future__ import annotations

import math
from collections import Counter
from functools import cached_property
from typing import Any

from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.nearby.actions.pictures import PUBLISH_PERMISSION, publish_drawing, withdraw_drawing
from mulin.apps.nearby.desk.drawing.ground import PictureGround
from mulin.apps.nearby.desk.drawing.loose_ends import list_loose_ends, list_warnings
from mulin.apps.nearby.desk.drawing.scene import (
    Button,
    Outcome,
    Pin,
    Row,
    Scene,
    Section,
    Spot,
    Stroke,
    format_question,
)
from mulin.apps.nearby.desk.drawing.step import Progress, Step, find_by_uuid
from mulin.apps.nearby.queries.walking_times import WalkingTimes, compute_walking_times, find_route_to_nearest_facility
from mulin.apps.nearby.rules.estimates import Verdict, judge_estimate
from mulin.apps.nearby.rules.paces import OLD
from mulin.core.places.models import Need, Place
from mulin.core.places.walk_time import WALK_LIMIT_SECONDS, WalkTime
from mulin.core.places.walking_network import load_walking_map

TRIP_COUNT = 3
Trip = tuple[Place, Need]


class CheckStep(Step):
    """Shows the walk from the `building` in the query to the nearest facility of the `need`."""

    code = "check"
    title = gettext_lazy("核对")
    commands = ("publish",)

    @property
    def is_estimated(self) -> bool:
        """Whether the times come from a drawing."""
        return isinstance(self.ground, PictureGround)

    @cached_property
    def times(self) -> WalkingTimes | None:
        """The walks at an old person's pace."""
        walking_map = load_walking_map(self.sheet.now)
        return compute_walking_times(walking_map, OLD) if walking_map else None

    @cached_property
    def seconds(self) -> dict[Need, dict[Place, int]]:
        """For each need that some building here can walk to, every building's seconds; negative without a way."""
        if self.times is None:
            return {}

        numbers = self.times.walking_map.number
        buildings = [row for row in self.sheet.buildings if row.path in numbers and self.ground.find_spot(row)]
        table = self.times.nearest_by_building.seconds
        seconds = {}
        for column, need in enumerate(self.times.walking_map.needs):
            by_building = {building: int(table[numbers[building.path], column]) for building in buildings}
            if any(value >= 0 for value in by_building.values()):
                seconds[need] = by_building
        return seconds

    @cached_property
    def need(self) -> Need | None:
        """The need whose walks are shown."""
        named = [need for need in self.seconds if need.code == self.query.get("need")]
        return next(iter([*named, *self.seconds]), None)

    def _build_need_row(self, need: Need) -> Row:
        return Row(need.title, self.build_url({"need": need.code}), need.title, need == self.need, is_done=True)

    def _choose_trips(self) -> list[Trip]:
        """Choose long walks, which show a wrong scale best, from different estates and to different needs."""
        trips: list[Trip] = []
        needs = list(self.seconds)
        for index in range(TRIP_COUNT if needs else 0):
            need = needs[index % len(needs)]
            seconds = self.seconds[need]
            taken_estates = {building.parent_id for building, _need in trips}
            starts = [building for building in seconds if seconds[building] >= 0 and (building, need) not in trips]
            elsewhere = [building for building in starts if building.parent_id not in taken_estates]
            if starts:
                trips.append((max(elsewhere or starts, key=seconds.__getitem__), need))
        return trips

    def measure_progress(self) -> Progress:
        """Say whether residents see the drawing."""
        return Progress(is_done=self.is_estimated and self.picture.is_published)

    def build_scene(self) -> Scene:
        """Show the trips and each building's verdict, and offer 公布."""
        scene = Scene(_("标好楼栋和设施后，在这里核对步行时间"), warnings=list_warnings(self.sheet, self.ground))
        if self.times and (trips := self._choose_trips()):
            self._show_trips(trips, self.times, scene)

        if loose_ends := list_loose_ends(self.sheet, self.ground):
            scene.sections.append(Section(_("待补充"), loose_ends, str(len(loose_ends))))
        if self.seconds:
            needs = [self._build_need_row(need) for need in self.seconds]
            scene.sections.append(Section(_("换一类"), needs, is_numbers=True))

        scene.last_button = Button(_("选址测算"), url=reverse("nearby:new_study"))
        if self.is_estimated and not self.picture.is_published:
            scene.notes.append(_("公布后，居民看到估计时间和示意图，看不到底图。没标的写“尚未登记”，不算服务盲区。"))
            if self.sheet.viewer.can(PUBLISH_PERMISSION, self.sheet.community.path):
                scene.last_button = Button(_("向居民公布"), "publish")
            else:
                scene.notes.append(_("核对后，请社区书记公布。"))
        return scene

    def _show_trips(self, trips: list[Trip], times: WalkingTimes, scene: Scene) -> None:
        need = self.need or trips[0][1]
        seconds = self.seconds[need]
        start = find_by_uuid(seconds, self.query.get("building", ""))
        current = (start or max(seconds, key=seconds.__getitem__), need)

        sentence = _("各楼栋走到 {name} 的估计时间") if self.is_estimated else _("各楼栋走到 {name} 的时间")
        scene.question = format_question(sentence, need.title)
        scene.takes_clicks = True
        rows = [self._build_trip_row(trip, times, scene, is_current=trip == current) for trip in trips]
        if current not in trips:
            rows.append(self._build_trip_row(current, times, scene, is_current=True))

        hint = _("点一段或图上任一幢楼，看怎么绕。穿墙了，补围墙；绕远了，补门；三段都偏，重定比例。")
        scene.sections.append(Section(_("老人走这几段，时间对吗？"), rows, hint=hint if self.is_estimated else ""))
        self._show_verdicts(seconds, scene)
        scene.framed = [pin.spot for pin in scene.pins]

    def _build_trip_row(self, trip: Trip, times: WalkingTimes, scene: Scene, *, is_current: bool) -> Row:
        """Return a trip's row, and draw its route if it is the current one."""
        building, need = trip
        url = self.build_url({"need": need.code, "building": str(building.uuid)})
        found = find_route_to_nearest_facility(times, times.walking_map.number[building.path], need.code)
        if found is None or found.facility is None:
            return Row(f"{building.title_with_area} → {need.title}", url, _("走不通"), is_current)

        if is_current:
            spots = [self.ground.to_spot(point) for point in found.route.points]
            scene.strokes.append(Stroke(spots, "trip"))
            scene.focus = spots[-1]
            scene.pins.append(Pin("goal", spots[-1], "place", need.title))

        minutes = WalkTime(self.seconds[need][building], estimated=self.is_estimated).bare
        return Row(f"{building.title_with_area} → {found.facility.title}", url, minutes, is_current)

    def _judge(self, seconds: int) -> Verdict:
        if self.is_estimated:
            return judge_estimate(seconds)
        return Verdict.NEAR if 0 <= seconds <= WALK_LIMIT_SECONDS else Verdict.FAR

    def _show_verdicts(self, seconds: dict[Place, int], scene: Scene) -> None:
        verdicts = {building: self._judge(value) for building, value in seconds.items()}
        for building, verdict in verdicts.items():
            if spot := self.ground.find_spot(building):
                scene.pins.append(Pin(str(building.uuid), spot, verdict.value))

        counts = Counter(verdicts.values())
        labels = dict(Verdict.choices) | ({} if self.is_estimated else {Verdict.NEAR.value: _("十分钟内")})
        scene.key = [(verdict.value, f"{labels[verdict]} {counts[verdict]}") for verdict in Verdict if counts[verdict]]

    def place(self, spot: Spot) -> Outcome:
        """Show the walk from the building that is nearest to a click."""
        spots = {str(row.uuid): found for row in self.sheet.buildings if (found := self.ground.find_spot(row))}
        nearest = min(spots, key=lambda uuid: math.dist(spots[uuid], spot), default="")
        return Outcome(self.query | {"building": nearest})

    def publish(self) -> Outcome:
        """Show residents the estimates."""
        publish_drawing(community=self.sheet.community, by=self.sheet.viewer, now=self.sheet.now)
        return Outcome(self.query, undo={})

    def undo(self, _change: dict[str, Any], /) -> None:
        """Take 公布 back."""
        withdraw_drawing(community=self.sheet.community, by=self.sheet.viewer, now=self.sheet.now)
