"""对齐: two places that she clicks and names join her picture to a neighbour's, or to real coordinates."""

from __future__ import annotations

from collections import defaultdict
from functools import cached_property
from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.nearby.actions.alignment import MIN_METRES_APART, align_picture, undo_alignment
from mulin.apps.nearby.actions.pictures import fit_picture_to_marks
from mulin.apps.nearby.desk.drawing.picture_step import TwoPointStep
from mulin.apps.nearby.desk.drawing.scene import Button, Outcome, Scene
from mulin.apps.nearby.forms.drawing import KNOWN_POINTS, AlignmentForm
from mulin.apps.nearby.queries.drawing import get_point
from mulin.core import gate
from mulin.core.places.models import Facility, Kind, Place
from mulin.core.places.queries import get_community_path, list_communities


class AlignStep(TwoPointStep):
    """Two of the picture's own marks as known points lay a replaced picture under the marks instead."""

    code = "align"
    title = gettext_lazy("对齐")
    commands = ("save_details", "take_back")

    @cached_property
    def own_uuids(self) -> set[str]:
        """The buildings and facilities that were clicked on this picture."""
        return {str(uuid) for uuid in self.picture.pins.values_list("subject", flat=True)}

    def _build_form(self, *posted: Any) -> AlignmentForm:
        facilities = Facility.objects.filter(ends_on=None).exclude(lat_e7=None).order_by("pk")
        buildings = Place.objects.standing().filter(kind=Kind.BUILDING).exclude(lat_e7=None).defer("shape")
        rows: list[Place | Facility] = [
            *gate.filter_visible(facilities, self.sheet.viewer, "list"),
            *gate.filter_visible(buildings.order_by("parent_id", "pk"), self.sheet.viewer, "list"),
        ]
        titles = {community.path: community.title for community in list_communities()}

        groups: dict[str, list[tuple[str, str]]] = defaultdict(list)
        own_choices: list[tuple[str, str]] = []
        known_points = {}
        for row in rows:
            path, name = (row.path, row.title_with_area) if isinstance(row, Place) else (row.place_path, row.title)
            is_own = str(row.uuid) in self.own_uuids
            choices = own_choices if is_own else groups[titles.get(get_community_path(path), "")]
            choices.append((str(row.uuid), name))
            if point := get_point(row):
                known_points[str(row.uuid)] = point

        grouped_choices = [*groups.items(), (_("本图已有的标注（换图后使用）"), own_choices)]
        return AlignmentForm(*posted, choices=grouped_choices, known_points=known_points)

    def build_scene(self) -> Scene:
        """Ask for two spots, then for what they are."""
        question = _("请点两个已知的地点，至少相距 %(metres)s 米") % {"metres": MIN_METRES_APART}
        if self.picture.is_aligned and not self.ends:
            question = _("底图已对齐。如需重新对齐，请再点两个已知的地点")

        scene = self.build_two_point_scene(_("请说明这两点是哪里") if len(self.ends) == 2 else question)
        scene.hint = _("已知的地点，是相邻社区标过的楼栋、设施，或知道经纬度的地方。对齐后，步行可以跨到相邻的底图。")
        if len(self.ends) == 2:
            scene.details = self.refused_form or self._build_form()
            scene.saves_by_itself = False

        if self.picture.is_aligned:
            scene.buttons.append(Button(_("撤销对齐"), "take_back"))
        return scene

    def save_details(self) -> Outcome:
        """Move the picture with its marks, or under them."""
        values = self.clean_form(self._build_form(self.posted))
        are_own_marks = all(values[name] in self.own_uuids for name in KNOWN_POINTS)
        move = fit_picture_to_marks if are_own_marks else align_picture
        sheet = self.sheet
        move(picture=self.picture, pixels=self.require_ends(), points=values["points"], by=sheet.viewer, now=sheet.now)
        return Outcome({"step": "buildings"} if are_own_marks else {}, forgets_history=True)

    def take_back(self) -> Outcome:
        """Undo the alignment."""
        undo_alignment(picture=self.picture, by=self.sheet.viewer, now=self.sheet.now)
        return Outcome({}, forgets_history=True)
