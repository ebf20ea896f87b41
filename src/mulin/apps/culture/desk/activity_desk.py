"""Helpers shared by an activity's management pages: workbench actions, links, tabs and history."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Any

from django.db import transaction
from django.urls import reverse
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.culture import entry_text
from mulin.apps.culture.actions.cardless_review import may_verify_sign_up_identities
from mulin.apps.culture.forms.step_form import ActivityActionForm
from mulin.apps.culture.models import Activity, Occasion
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.queries.activities import ActivityDetails
from mulin.apps.culture.queries.cardless_review import list_unverified_sign_ups
from mulin.core.records.day_corrections import describe_late_entry
from mulin.core.records.writing import EntryData
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, Cell, Link, TimelineItem
from mulin.core.workbench.action_pages import Text
from mulin.core.workbench.register_history import build_register_timeline

WAITING = "state state--waiting"
DOING = "state state--doing"
DONE = "state state--done"
ENDED = "state"
ENTRIES = {
    "activity_announced": (pgettext_lazy("history", "发布活动"), "megaphone"),
    "activity_described": (pgettext_lazy("history", "编辑活动介绍"), "pencil-line"),
    "occasions_added": (pgettext_lazy("history", "新增场次"), "plus"),
    "occasion_moved": (pgettext_lazy("history", "调整场次"), "calendar-days"),
    "occasion_cancelled": (pgettext_lazy("history", "取消场次"), "circle-x"),
    "places_changed": (pgettext_lazy("history", "调整名额"), "users-round"),
    "sign_up_end_moved": (pgettext_lazy("history", "调整报名截止时间"), "clock"),
    "sign_up_closed": (pgettext_lazy("history", "报名截止"), "lock"),
    "places_drawn": (_("抽签"), "ticket"),
    "draw_posted": (pgettext_lazy("history", "张贴抽签结果"), "megaphone"),
    "roll_taken": (pgettext_lazy("history", "录入点名册"), "list-checks"),
    "activity_reported": (pgettext_lazy("history", "填写活动总结"), "file-text"),
}


def build_activity_state_cell(activity: Activity, *, over: bool) -> Cell:
    """Build the table cell that shows an activity's state."""
    if activity.thread.state == "cancelled":
        return Cell(_("已取消"), style=ENDED)
    if over:
        return Cell(_("已结束"), style=DONE)
    waiting_labels: dict[str, Text] = {Activity.Stage.OPEN: _("报名中"), Activity.Stage.CLOSED: _("待抽签")}
    if activity.stage in waiting_labels:
        return Cell(waiting_labels[activity.stage], style=WAITING)
    return Cell(_("已排期"), style=DOING)


def _get_occasion_order(entry: EntryData) -> int | None:
    """Return the number of the one occasion that an entry is about, if there is one."""
    if entry.verb == "occasion_moved":
        order, *_details = entry.payload["occasion"]
        return int(order)
    return entry.payload.get("order")


def list_activity_history(activity: Activity, order: int | None = None) -> list[TimelineItem]:
    """Return the timeline of an activity, or of its occasion with the number `order`."""

    def describe_entry(line: EntryData) -> str:
        # The timeline shows this text in addition to the entry's title. A sentence without placeholders, such as "The
        # activity was announced", would only repeat the title, so only sentences with figures are shown.
        sentence = str(entry_text.ENTRY_TEXTS.get(line.verb, ""))
        has_placeholders = "%(" in sentence
        return sentence % line.payload if has_placeholders else describe_late_entry(line)

    return build_register_timeline(
        activity.thread,
        ENTRIES,
        describe=describe_entry,
        keep=lambda entry: order is None or _get_occasion_order(entry) == order,
        names_residents=True,
    )


@dataclass(frozen=True)
class ActivityDesk:
    """A builder of the links, actions and context of an activity's or occasion's management page.

    `file` holds the activity's details, and `file.row` is the activity itself.
    """

    request: Request
    file: ActivityDetails
    occasion: Occasion | None = None

    def build_page_url(self, name: str, *args: object, **query: object) -> str:
        """Return the address of one of the activity's pages."""
        return reverse(f"culture:{name}", args=[self.file.row.number, *args], query=query)

    def list_paste_links(self) -> list[Link]:
        """Return the link for pasting a chat list (接龙), for staff only: the preview shows addresses."""
        if not self.request.viewer.can_somewhere(RUN_PERMISSION):
            return []

        if self.occasion:
            url = self.build_page_url("paste_helpers", self.occasion.order)
        else:
            url = self.build_page_url("paste_sign_ups")
        return [Link(_("粘贴接龙"), url, "clipboard-list")]

    def list_sign_up_check_links(self) -> list[Link]:
        """Return the link for verifying sign-ups made without a neighbour card, if any wait and the viewer may."""
        activity = self.file.row
        if not may_verify_sign_up_identities(self.request.viewer, activity.place_path):
            return []
        if not list_unverified_sign_ups(self.file.now).filter(activity=activity).exists():
            return []
        return [Link(_("核对扫码报名"), self.build_page_url("check_sign_ups"), "shield-check")]

    def build_action(
        self,
        label: Text,
        form: type[ActivityActionForm],
        step: Callable[..., Any],
        *,
        then: Callable[[Any], str] = lambda _result: "",
        **options: Any,
    ) -> Action:
        """Build a workbench action from a form and its function; `then` maps the result to the next URL."""
        details = self.file
        viewer = self.request.viewer

        @transaction.atomic  # naming a colleague creates her record
        def submit_and_redirect(bound_form: ActivityActionForm) -> str:
            arguments = {"number": details.row.number, "by": viewer, "now": details.now}
            arguments |= bound_form.build_action_arguments()
            result = step(**arguments)
            return then(result)

        build_form = partial(form, file=details, viewer=viewer, occasion=self.occasion)
        return Action(label, submit_and_redirect, build_form, **options)

    @property
    def parent(self) -> Link:
        """Return the link to the activity's management page, the parent of its lists."""
        return Link(self.file.row.title, self.build_page_url("keep"))

    def build_context(self, section: str = "") -> dict[str, Any]:
        """Return the context of the activity's templates; tabs appear only with sign-ups or shifts."""
        activity = self.file.row
        labels_by_page = {"keep": _("概况")}  # "keep" is the management page itself
        if activity.traits.signs_up:
            labels_by_page["sign_ups"] = _("报名名单")
        if self.file.wants_helpers:
            labels_by_page["helpers"] = _("志愿者名单")

        tabs = [(label, self.build_page_url(page), page == section) for page, label in labels_by_page.items()]
        if len(tabs) == 1:
            tabs = []
        return {"file": self.file, "row": activity, "sections": tabs}
