"""What people see in one state: each role's 待办, the list of calls, a unit's page, her page and the public one."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

from mulin.core.notifications.queries import build_recipient_rows, list_recipients_to_call_or_visit
from mulin.portal.todo.rows import list_task_items
from tests.apps.voice.histories.cast import UNIT_LOGIN, UNIT_WITH_LOGIN, UNITS, WORKER
from tests.apps.voice.histories.facts import MatterFacts
from tests.apps.voice.histories.scene import Scene
from tests.browsers import signed_in
from tests.browsing import Page

CALL_MEETING = "meetings.call"


@dataclass(frozen=True, order=True)
class Row:
    """A row under 我的 on somebody's 待办."""

    owner: str
    number: str
    words: str
    kind: str

    def says(self, *phrases: str) -> bool:
        return any(phrase in self.words for phrase in phrases)

    @property
    def is_call(self) -> bool:
        return any(self.is_call_to(unit) for unit in UNITS)

    def is_call_to(self, unit: str) -> bool:
        return self.says("致电承办单位", "通知承办单位", "发送失败") and self.says(unit)


def open_unit_page(scene: Scene, unit: str, number: str) -> Page | None:
    """Open a matter as a unit does: signed in, or by the last link that reached it."""
    if unit == UNIT_WITH_LOGIN:
        return Page(signed_in(UNIT_LOGIN, None, scene.cast.community), f"/unit/matter/{number}/")
    link = scene.record.links.get((unit, number))
    return Page(scene.cast.browser, link) if link else None


class Sight:
    """Each part is read when it is first asked for. Looking leaves no trace, though a unit's look is a proof."""

    def __init__(self, scene: Scene) -> None:
        self._scene = scene

    @cached_property
    def rows(self) -> list[Row]:
        cast = self._scene.cast
        rows = []
        for owner, viewer in {**cast.staff, UNIT_WITH_LOGIN: cast.unit_login}.items():
            for item in list_task_items(viewer, self._scene.now):
                if item.awaits_viewer or not viewer.grants:  # a unit has no 我的
                    number, _slash, _part = item.task.key.partition("/")
                    rows.append(Row(owner, number, f"{item.label} {item.whom}", item.task.kind.name))
        return sorted(rows)

    def list_rows(self, matter: MatterFacts, *owners: str) -> list[Row]:
        """Return these people's rows about a matter; the reply to a hotline is about the ticket."""
        rows = [row for row in self.rows if row.number == matter.number and not row.says("回复热线")]
        return [row for row in rows if not owners or row.owner in owners]

    @cached_property
    def calls_to_her(self) -> list[str]:
        """What the list of calls (通知居民) asks a worker to tell her."""
        worker = self._scene.cast.staff[WORKER]
        recipients = list(list_recipients_to_call_or_visit(worker))
        calls = build_recipient_rows(recipients, worker, self._scene.now) if recipients else []
        return [
            message.text for call in calls if call.number == self._scene.record.her_report for message in call.texts
        ]

    @cached_property
    def unit_pages(self) -> dict[tuple[str, str], Page]:
        """The page of each unit that has, or has had, to do with a matter."""
        scene = self._scene
        pages = {}
        with scene.branch():
            for matter in scene.matters:
                for unit in UNITS:
                    is_concerned = matter.is_wanted_of(unit) or (unit, matter.number) in scene.record.known_jobs
                    if is_concerned and (page := open_unit_page(scene, unit, matter.number)):
                        pages[unit, matter.number] = page
        return pages

    @cached_property
    def public_page(self) -> Page:
        return Page(self._scene.cast.browser, f"/t/{self._scene.matter.number}/")

    @cached_property
    def her_page(self) -> Page | None:
        """Her report on her phone, which forgets a withdrawn one; a hotline's caller has no page."""
        scene = self._scene
        if scene.her_report.is_ticket or scene.her_report.is_withdrawn:
            return None
        return Page(scene.cast.her_phone, f"/slip/{scene.record.her_report}/")
