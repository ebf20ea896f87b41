"""Brings a task about, and lets its assignee work on it through the pages.

The situations are the apps' own scenarios (`test_action_permissions.py`), played until the task appears.
"""

from __future__ import annotations

import importlib
import inspect
import re
from collections import defaultdict
from collections.abc import Callable, Sequence
from contextlib import suppress
from datetime import timedelta
from typing import Any
from urllib.parse import urljoin
from uuid import uuid4

from django.test import Client
from django.utils import timezone

from mulin.core.access.models import Login, RoleGrant
from mulin.core.access.task_assignment import compute_task_hash, find_task_assignees
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records.tasks import Task, list_open_tasks
from tests.actions.permission_lines import Action
from tests.actions.scenarios import Scene
from tests.browsers import signed_in
from tests.trust.crawler import Form, Page, build_form_values
from tests.world import NOON


class Step:
    """One form that the assignee sends.

    `marks` are regular expressions that lead to the form. All but the last match the address of a link to follow. The
    last picks a form by its address or by one of its fields, written as `name=value`. If no form matches, it is a link
    too, and the first form behind it is sent. Without marks, the page's first form is sent.

    `fields` replace what `fill_in` enters. A name also finds the field of a table's row, such as `name-<row>`. If a
    value is a function, it is called with the field and the task.

    For example, `Step("/judge/", "solved=", solved="yes")` follows a link with /judge/ in its address, finds the form
    that has a field `solved`, and sends it with "yes".
    """

    def __init__(self, *marks: str, **fields: object) -> None:
        self.marks = marks
        self.fields = fields


class Case:
    """How a task of one type comes about, and the steps that end it.

    `scenario` is `package:name` of a test, or empty for the bare street. It is played up to one of its actions, and
    `then`, if given, is called afterwards to bring the task about. The scenario stops just before:

        given              the action
        neither            the first at which the task exists
        `before`           the first of that name at which the task exists
        `then`             the very first
        `before`, `then`   the first of that name

    The assignee looks `days` later. If no page ends the task, `ends_by` tells the reader of the case what does.
    """

    def __init__(
        self,
        scenario: str,
        *steps: Step,
        before: str = "",
        then: Callable[[Scene], object] | None = None,
        days: int = 0,
        ends_by: str = "",
    ) -> None:
        assert bool(steps) != bool(ends_by), "a case has either steps or `ends_by`"

        self.scenario = scenario
        self.steps = steps
        self.before = before
        self.then = then
        self.days = days


class _CueReachedError(Exception):
    """Stops a scenario."""


class TaskScene(Scene):
    """A scene whose staff hold their roles in the database, and in which only the rightful person calls an action."""

    def __init__(self, kind: str, case: Case) -> None:
        super().__init__(table={})  # the table of who may call each action is not used by this class's `do`
        self.kind = kind
        self.case = case
        self.is_playing = False

        world = self.world
        for name, role, place in (
            ("gh-worker", "worker", world.gh),
            ("gh-colleague", "worker", world.gh),
            ("gh-secretary", "secretary", world.gh),
            ("yx-worker", "worker", world.yx),
            ("office-1", "office", world.street),
            ("steward", "steward", world.street),
        ):
            login = Login.objects.get(username=name)
            RoleGrant.objects.create(login=login, role=role, place=place, starts_on=NOON.date())

    def do(self, action: Action, /, *args: Any, by: Viewer, **kwargs: Any) -> Any:  # type: ignore[override]
        """Call an action for the scenario, or stop the scenario; it calls this method for each of its steps."""
        if self.is_playing and self._is_at_cue(action):
            raise _CueReachedError

        # Scenarios pass these two for `Scene.do`, which checks permissions with them. The action does not take them.
        kwargs.pop("allowed", None)
        kwargs.pop("succeeded", None)
        parameters = inspect.signature(action).parameters
        if "now" in parameters:
            kwargs.setdefault("now", self.now)
        needs_key = "key" in parameters and parameters["key"].default is inspect.Parameter.empty
        if needs_key:
            kwargs.setdefault("key", uuid4().hex)
        return action(*args, by=by, **kwargs)

    def _is_at_cue(self, action: Action) -> bool:
        """Return whether the scenario is to stop before this action."""
        if self.case.before and action.__name__ != self.case.before:
            return False
        if self.case.then:  # it will bring the task about, so there is none to wait for
            return True
        return bool(self.find_task())

    def play(self) -> None:
        """Play the case up to the moment at which the assignee looks."""
        if self.case.scenario:
            package, _colon, name = self.case.scenario.partition(":")
            test = getattr(importlib.import_module(f"tests.{package}.test_action_permissions"), f"test_{name}")
            self.is_playing = True
            with suppress(_CueReachedError):
                test.scenario(self)
            self.is_playing = False

        if self.case.then:
            self.case.then(self)

    def find_task(self) -> tuple[Viewer, Task] | None:
        """Return a task of the type and somebody who sees it, a unit before the staff."""
        world = self.world
        now = self.now + timedelta(days=self.case.days)
        viewers = (world.unit, world.water_unit, self.clerk, self.secretary, self.worker, self.colleague, self.steward)
        for viewer in viewers:
            for task in list_open_tasks(viewer, now=now, only=self.kind):
                return viewer, task
        return None


class Assignee:
    """The person to whom a task is assigned, signed in with a test client.

    The `play` fixture of `test_every_task` has moved the clock to the moment at which the assignee looks, so
    `timezone.now()` is the scene's time plus the case's `days`.
    """

    def __init__(self, scene: TaskScene) -> None:
        sighting = scene.find_task()
        assert sighting, "nobody has such a task"

        seen_by, task = sighting
        now = timezone.now()
        today = to_local_date(now)
        self.task = task

        # A staff task belongs to the assignee that the list names, who need not be whoever saw it. A unit is shown no
        # names, so its task is taken by the login that saw it.
        assignees_by_hash = find_task_assignees([task], seen_by, today, now)
        assignee = assignees_by_hash[compute_task_hash(task)]
        is_staff = bool(seen_by.grants)
        assignee_ref = assignee.ref if is_staff else seen_by.ref
        assert assignee_ref, "the task is in nobody's name"

        login = Login.objects.get(uuid=assignee_ref.removeprefix("login:"))
        self.viewer = build_login_viewer(login, today=today)
        self.client: Client = signed_in(login.username, None, scene.world.gh)

    def has_task(self) -> bool:
        """Return whether the task is in the assignee's list."""
        open_tasks = list_open_tasks(self.viewer, now=timezone.now(), only=self.task.kind.name)
        return self.task.key in {task.key for task in open_tasks}

    def open_page(self, path: str) -> Page:
        """Open a page and assert that the assignee may see it."""
        response = self.client.get(path, follow=True)
        assert response.status_code == 200, f"{self.viewer.name} cannot open {path}"
        return Page(response.wsgi_request.get_full_path(), cookies={}, answer=response)

    def take_step(self, step: Step, page: Page) -> Page:
        """Go from a page to the step's form and send it; return the page that answers."""
        page, form = self._find_form(step.marks, page)
        form_values = fill_in(form, page)
        for name, value in step.fields.items():
            field = next(field for field in form.fields.values() if name in field.name.split("-"))
            form_values[field.name] = value(field, self.task) if callable(value) else value

        response = self.client.post(form.action, form_values, follow=True)

        reply = Page(response.wsgi_request.get_full_path(), cookies={}, answer=response)
        assert response.status_code == 200, (str(form), read_notices(reply))
        return reply

    def _find_form(self, marks: Sequence[str], page: Page) -> tuple[Page, Form]:
        """Follow the marks from the given page or, if it lacks the first one, from the task's own page."""
        if not marks:
            return page, self._get_first_form(page)

        offers_first_mark = list_post_forms(page, marks[0]) or list_links(page, marks[0])
        if not offers_first_mark:
            page = self.open_page(self.task.url)

        *link_marks, last_mark = marks
        for mark in link_marks:
            page = self._follow_link(page, mark)

        marked_forms = list_post_forms(page, last_mark)
        if marked_forms:
            return page, marked_forms[0]

        page = self._follow_link(page, last_mark)
        return page, self._get_first_form(page)

    def _follow_link(self, page: Page, mark: str) -> Page:
        links = list_links(page, mark)
        assert links, f"{page.path} does not offer {mark} to {self.viewer.name}"
        return self.open_page(links[0])

    def _get_first_form(self, page: Page) -> Form:
        forms = list_post_forms(page)
        assert forms, f"{page.path} has no form for {self.viewer.name}"
        return forms[0]


def list_links(page: Page, mark: str) -> list[str]:
    """Return the addresses that a page, apart from its frame, links to and that match a mark."""
    links = (urljoin(page.path, href) for href in page.tree.xpath("//main//a/@href"))
    return [link for link in links if re.search(mark, link)]


def _describe_field(field: Any) -> str:
    """Return `name=value`, or `name=first|second` for a choice of which nothing is chosen."""
    value = field.value or "|".join(field.options)
    return f"{field.name}={value}"


def list_post_forms(page: Page, mark: str = "") -> list[Form]:
    """Return the forms of a page, apart from its frame, that change something and match a mark."""
    forms = []
    for element, form in zip(page.tree.iter("form"), page.forms(), strict=True):
        fields = [_describe_field(field) for field in form.fields.values()]
        is_marked = any(re.search(mark, text) for text in (form.action, *fields))
        if is_marked and form.method == "post" and element.xpath("ancestor::main"):
            forms.append(form)

    # A button in a table's row sends an empty form to an address of its own.
    actions = page.tree.xpath("//main//td//button/@formaction")
    buttons = [Form(page.path, action, "post", multipart=False) for action in actions if re.search(mark, action)]
    return forms + buttons


def fill_in(form: Form, page: Page) -> dict[str, object]:
    """Return what a form proposes, with a plausible answer to each required question that it leaves open."""
    if not form.fields:
        return {}

    form_index = list(page.forms()).index(form)
    element = list(page.tree.iter("form"))[form_index]
    proposed_values = defaultdict[str, list[str]](list)
    for name, value in element.form_values():
        proposed_values[name].append(value)

    form_values: dict[str, object] = dict(proposed_values)
    plausible_values = build_form_values(form)
    for name in element.xpath(".//*[@required or self::button]/@name"):
        if not "".join(proposed_values[name]).strip():
            form_values[name] = plausible_values[name]
    return form_values


def read_notices(page: Page) -> list[str]:
    """Return what a page says about the form that was sent."""
    notices = page.tree.xpath("//*[@role='alert' or @role='status']")
    return [" ".join(notice.text_content().split()) for notice in notices]
