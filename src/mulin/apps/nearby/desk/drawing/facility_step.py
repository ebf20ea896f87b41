"""The step 设施: a facility is a kind and a click. Those that are listed without a position are asked for first."""

from __future__ import annotations

from dataclasses import replace
from functools import cached_property
from typing import Any

from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import pgettext_lazy

from mulin.apps.nearby.actions import facilities
from mulin.apps.nearby.actions.drawing import set_need_absent
from mulin.apps.nearby.actions.taking_back import withdraw_facility
from mulin.apps.nearby.desk.drawing.ground import PictureGround
from mulin.apps.nearby.desk.drawing.scene import Button, Outcome, Pin, Query, Row, Scene, Section, Spot, format_question
from mulin.apps.nearby.desk.drawing.step import CHANGED, Progress, Step, find_by_uuid, require_by_uuid
from mulin.apps.nearby.forms.drawing import FacilityNameForm
from mulin.apps.nearby.queries.drawing import find_needs_declared_absent
from mulin.core.dates import to_local_date
from mulin.core.places.models import Facility, Need
from mulin.core.refusals import Refusal


class FacilityStep(Step):
    """The query has the `need`, the facility that is `asked` for or "new", and the `facility` that is selected."""

    code = "facilities"
    title = pgettext_lazy("map step", "设施")
    commands = ("save_details", "declare_absent", "declare_present")

    @cached_property
    def absent_needs(self) -> frozenset[str]:
        """The codes of the needs of which she has said 附近没有."""
        return find_needs_declared_absent(self.sheet.community)

    @cached_property
    def open_needs(self) -> list[Need]:
        """The needs of the circle that have neither a placed facility nor 附近没有."""
        placed = {facility.need for facility in self.sheet.facilities if self.ground.is_placed(facility)}
        return [need for need in self.sheet.needs if need.counts and need.code not in placed | self.absent_needs]

    @cached_property
    def need(self) -> Need:
        """The kind of facility that the next click adds."""
        codes = [self.query.get("need"), *(facility.need for facility in self._list_unplaced())]
        needs_by_code = {need.code: need for need in self.sheet.needs}
        wanted = [needs_by_code[code] for code in codes if code in needs_by_code]
        return [*wanted, *self.open_needs, *self.sheet.needs][0]

    @cached_property
    def asked(self) -> Facility | None:
        """The listed facility that the next click places, if it does not add one."""
        if "asked" in self.query:
            return find_by_uuid(self.sheet.facilities, self.query["asked"])
        return next((facility for facility in self._list_unplaced() if facility.need == self.need.code), None)

    def _list_unplaced(self) -> list[Facility]:
        return [facility for facility in self.sheet.facilities if not self.ground.is_placed(facility)]

    def measure_progress(self) -> Progress:
        """Count the needs that are settled."""
        total = sum(need.counts for need in self.sheet.needs)
        return Progress(is_done=not self.open_needs, note=f"{total - len(self.open_needs)} / {total}")

    def get_subject(self) -> str:
        """Return the facility or the need that is asked for."""
        return str(self.asked.uuid) if self.asked else self.need.code

    def build_scene(self) -> Scene:
        """Show the needs and the facilities, and ask for one."""
        scene = Scene(format_question(_("请点附近的 {name}，有几处点几处"), self.need.title), takes_clicks=True)
        own_facilities = [facility for facility in self.sheet.facilities if facility.need == self.need.code]
        if self.asked:
            scene.question = format_question(_("请点 {name}"), self.asked.title)
            scene.buttons.append(Button(_("跳过"), url=self.build_url({"need": self.need.code, "asked": "new"})))
        elif self.need.code in self.absent_needs:
            scene.buttons.append(Button(_("取消“附近没有”"), "declare_present"))
        elif not own_facilities and isinstance(self.ground, PictureGround):
            scene.buttons.append(Button(_("附近没有"), "declare_absent"))
        scene.buttons.append(Button(_("下一类"), url=self.build_url(self._ask_for_next_need())))

        scene.sections.append(Section("", [self._build_need_row(need) for need in self.sheet.needs]))
        if own_facilities:
            scene.sections.append(Section(self.need.title, [self._build_row(facility) for facility in own_facilities]))

        selected = find_by_uuid(self.sheet.facilities, self.query.get("facility", ""))
        scene.pins = self._list_pins(selected or self.asked)
        if selected:
            self._show_details(selected, scene)
        return scene

    def _build_need_row(self, need: Need) -> Row:
        own_facilities = [facility for facility in self.sheet.facilities if facility.need == need.code]
        unplaced_count = sum(not self.ground.is_placed(facility) for facility in own_facilities)
        if unplaced_count:
            note = _("未定位：%(n)s 处") % {"n": unplaced_count}
        elif own_facilities:
            note = _("已标：%(n)s 处") % {"n": len(own_facilities)}
        elif need.code in self.absent_needs:
            note = _("附近没有")
        else:
            note = _("未标") if need.counts else _("可不标")
        return Row(need.title, self.build_url({"need": need.code}), note, need == self.need)

    def _build_row(self, facility: Facility) -> Row:
        if self.ground.is_placed(facility):
            return Row(facility.title, self.build_url(self._select(facility)))
        return Row(facility.title, self.build_url({"need": facility.need, "asked": str(facility.uuid)}), _("未定位"))

    def _list_pins(self, current: Facility | None) -> list[Pin]:
        titles = {need.code: need.title for need in self.sheet.needs}
        pins = []
        for facility in self.sheet.facilities:
            if spot := self.ground.find_spot(facility):
                style = "place now" if facility == current else "place"
                pins.append(Pin(str(facility.uuid), spot, style, titles.get(facility.need, ""), facility.title, True))
        return pins

    def _show_details(self, facility: Facility, scene: Scene) -> None:
        scene.focus = self.ground.find_spot(facility)
        scene.details = self.refused_form or FacilityNameForm(initial={"name": facility.name})
        scene.details_buttons = [
            Button(_("删除") if self._is_new(facility) else _("取消定位"), "remove"),
            Button(_("详情"), url=reverse("nearby:keep", args=[facility.uuid])),
        ]

    def _is_new(self, facility: Facility) -> bool:
        """Return whether a facility was clicked today and has no details that removing it would lose."""
        return facility.starts_on == to_local_date(self.sheet.now) and facility.checked_on is None and not facility.key

    def _select(self, facility: Facility) -> Query:
        return {"need": facility.need, "facility": str(facility.uuid)}

    def _ask_for_next_need(self) -> Query:
        needs = self.sheet.needs
        return {"need": needs[(needs.index(self.need) + 1) % len(needs)].code}

    def place(self, spot: Spot) -> Outcome:
        """Put the facility that was asked for at a spot, or add one of the need."""
        subject = self.posted.get("subject", "")
        if facility := find_by_uuid(self.sheet.facilities, subject):
            return Outcome({"need": facility.need}, self.put(facility, spot))

        need = next((need for need in self.sheet.needs if need.code == subject), None)
        if need is None:
            raise Refusal(CHANGED)

        facility = self.ground.put_new_facility(need, spot, self.sheet.viewer, self.sheet.now)
        skipped = {"asked": "new"} if "asked" in self.query else {}
        return Outcome(self._select(facility) | skipped, {"added": str(facility.uuid)})

    def move(self, pin: str, spot: Spot) -> Outcome:
        """Move a facility."""
        return Outcome(self.query, self.put(require_by_uuid(self.sheet.facilities, pin), spot))

    def select(self, pin: str) -> Outcome:
        """Show a facility's name and buttons."""
        return Outcome(self._select(require_by_uuid(self.sheet.facilities, pin)))

    def remove(self, pin: str) -> Outcome:
        """Delete a facility that was clicked today; take any other off the map, to be asked for again."""
        facility = require_by_uuid(self.sheet.facilities, pin or self.query.get("facility", ""))
        if not self._is_new(facility):
            return Outcome({"need": facility.need}, self.put(facility, None))

        withdraw_facility(facility=facility, by=self.sheet.viewer, now=self.sheet.now)
        return Outcome({"need": facility.need}, {"withdrawn": facility.pk})

    def _rename(self, facility: Facility, name: str) -> None:
        details = facilities.FacilityDetails(
            **{field: getattr(facility, field) for field in facilities.EDITABLE_FIELDS}
        )
        facilities.update_facility(
            facility=facility,
            said=replace(details, name=name),
            by=self.sheet.viewer,
            now=self.sheet.now,
            based_on=facilities.compute_facility_version(facility),
        )

    def save_details(self) -> Outcome:
        """Rename the selected facility."""
        facility = require_by_uuid(self.sheet.facilities, self.query.get("facility", ""))
        name = self.clean_form(FacilityNameForm(self.posted))["name"]
        if name == facility.name:
            return Outcome(self.query)

        self._rename(facility, name)
        return Outcome(self.query, {"renamed": str(facility.uuid), "name": facility.name})

    def _declare(self, need: str, *, absent: bool) -> dict[str, Any]:
        sheet = self.sheet
        set_need_absent(community=sheet.community, need=need, absent=absent, by=sheet.viewer, now=sheet.now)
        return {"declared": need, "absent": absent}

    def declare_absent(self) -> Outcome:
        """Say 附近没有, and ask for the next need."""
        return Outcome(self._ask_for_next_need(), self._declare(self.posted.get("subject", ""), absent=True))

    def declare_present(self) -> Outcome:
        """Take 附近没有 back."""
        return Outcome(self.query, self._declare(self.posted.get("subject", ""), absent=False))

    def undo(self, change: dict[str, Any]) -> None:
        """Take back one of this step's changes."""
        viewer, now = self.sheet.viewer, self.sheet.now
        if "added" in change:
            withdraw_facility(facility=require_by_uuid(self.sheet.facilities, change["added"]), by=viewer, now=now)
        elif "withdrawn" in change:
            facilities.reopen_facility(facility=Facility.objects.get(pk=change["withdrawn"]), by=viewer, now=now)
        elif "renamed" in change:
            self._rename(require_by_uuid(self.sheet.facilities, change["renamed"]), change["name"])
        elif "declared" in change:
            self._declare(change["declared"], absent=not change["absent"])
        else:
            self.put_back(require_by_uuid(self.sheet.facilities, change["moved"]), change)
