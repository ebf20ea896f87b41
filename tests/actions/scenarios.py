"""Scenarios that call the real actions as the rightful people, and each call first as everybody else.

The strangers' calls have the very arguments with which the rightful call then succeeds, so only the caller can be the
cause of a refusal. They run in savepoints that are rolled back.

A table gives each action a line, which says who may call it, such as "care.work or helper but not household":

- A word with a dot is a verb, that is, a permission. A grant gives a viewer one verb at one place.
- Any other word is a party: somebody whom the scenario has added under that name with `Scene.party`.
- `Line.parties` are all the parties that a line names. `Line.barred` are those after "but not", who must be refused
  whatever verbs they hold.
- A near miss is a set of grants that falls just short of the line, such as every verb but care.work.
"""

from __future__ import annotations

import inspect
from collections.abc import Callable, Iterator, Mapping
from copy import deepcopy
from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import Any
from uuid import uuid4

import pytest
from django.core.cache import cache
from django.db import transaction
from django.http import Http404
from django.test import override_settings
from django.utils import timezone

from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS, SYSTEM, Viewer
from mulin.core.groups.models import Group
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.refusals import Refusal
from tests import world
from tests.actions.permission_lines import EVERY_VERB, Action, Line
from tests.world import _create_viewer

NO_PARTY = ""  # stands where a party's name is asked for and the caller is none of the parties


def get_action_name(action: Action) -> str:
    return f"{action.__module__}.{action.__name__}"


def build_resident_viewer(person: Person) -> Viewer:
    """Return the viewer of a person who is signed in with a card."""
    return Viewer(ref=f"login:{person.uuid}", name=person.name, person=str(person.uuid))


class Scene:
    """The street of `tests.world`, a clock, and the parties that try every call."""

    def __init__(self, table: Mapping[Action, str]) -> None:
        self.table = table
        self.now = timezone.now()
        self.world = world.build_world()
        town = self.world
        self.worker = town.worker
        self.colleague = town.colleague
        self.clerk = town.clerk
        self.secretary = _create_viewer("gh-secretary", "secretary", town.gh, group=None)
        self.steward = _create_viewer("steward", "steward", town.street, group=None)
        self._staff = town.stranger  # a worker of another community, and no party; tries the near misses
        other_units = {str(town.water.uuid), str(Group.objects.get(key="YX:committee").uuid)}
        neighbour = build_resident_viewer(self.person("邻居老孙"))
        self._parties = {
            "passer-by": ANONYMOUS,
            "neighbour": replace(neighbour, home=town.gh.path),
            "other unit": replace(town.water_unit, groups=frozenset(other_units)),
        }
        self.faults: list[str] = []  # every disagreement between an action and its line

        # The calls that the scenario still has to make; `do` removes them, and `unplayed` reports those that are left.
        # (action, NO_PARTY) is removed by a call of the action with the table's line. (action, "helper") is removed
        # only if the party "helper" has been added by then, and so tries that call too.
        self._unplayed: set[tuple[Action, str]] = set()
        for action, text in table.items():
            self._unplayed |= {(action, party) for party in (NO_PARTY, *Line(text).parties)}

    @property
    def today(self) -> date:
        return to_local_date(self.now)

    @property
    def system(self) -> dict[str, Any]:
        """The arguments of a call that only prepares the scene."""
        return {"by": SYSTEM, "now": self.now}

    def wait(self, **span: float) -> datetime:
        self.now += timedelta(**span)
        return self.now

    def person(self, name: str, place: Place | None = None, birth_year: int = 1960, **more: Any) -> Person:
        return add_person(name=name, place=place or self.world.gh, birth_year=birth_year, **more, **self.system)

    def party(self, name: str, who: Person | Viewer) -> Viewer:
        """Add a party who from now on tries every call too, and is refused unless the line names them."""
        self._parties[name] = build_resident_viewer(who) if isinstance(who, Person) else who
        return self._parties[name]

    def dismiss(self, *names: str) -> None:
        for name in names:
            del self._parties[name]

    def do(
        self,
        action: Action,
        /,
        *args: Any,
        by: Viewer,
        allowed: str = "",
        succeeded: Callable[[Any], object] = lambda _result: True,
        **kwargs: Any,
    ) -> Any:
        """Call the action as everybody else, then for real as `by`.

        `now` and a required `key` are filled in. Who may call some actions depends on their arguments, such as which
        side of a pair answers; `allowed` then gives the line for this call in place of the table's. `succeeded` reads
        the result of an action that reports what it refused instead of raising.
        """
        line = Line(allowed or self.table[action])
        self._fill_in_arguments(action, kwargs)
        if allowed:
            assert line.parties <= set(self._parties), f"{allowed}: no such party"
        else:
            # Only a call without `allowed` tests the table's own line, so only such a call counts as playing it.
            self._unplayed -= {(action, party) for party in (NO_PARTY, *self._parties)}

        for label, viewer, is_allowed in self._callers(line):
            if is_allowed and viewer == by:
                continue  # the real call below is this viewer's
            with transaction.atomic():
                own_args, own_kwargs = deepcopy((args, kwargs))  # actions change the rows they are given
                try:
                    trial_result = action(*own_args, by=viewer, **own_kwargs)
                    accepted = bool(succeeded(trial_result))
                    reason = ""
                except (Http404, Refusal) as refusal:
                    accepted = False
                    reason = f" ({refusal!r})"
                transaction.set_rollback(True)
            if accepted != is_allowed:
                outcome = "accepted" if accepted else "refused"
                self.faults.append(
                    f'{get_action_name(action)} {outcome} {label}{reason}, but its line is "{line.text}"'
                )

        if not self._is_allowed_by_line(by, line):
            self.faults.append(f'{get_action_name(action)} is played by {by.name}, but its line is "{line.text}"')

        result = action(*args, by=by, **kwargs)
        assert succeeded(result), f"{get_action_name(action)} refused the rightful call: {result}"
        return result

    def _fill_in_arguments(self, action: Action, kwargs: dict[str, Any]) -> None:
        """Add the scene's time and a random `key` to `kwargs`, where the action needs them and they are missing."""
        parameters = inspect.signature(action).parameters
        if "now" in parameters:
            kwargs.setdefault("now", self.now)
        if "key" in parameters and parameters["key"].default is inspect.Parameter.empty:
            kwargs.setdefault("key", uuid4().hex)

    def _is_allowed_by_line(self, viewer: Viewer, line: Line) -> bool:
        """Return whether the line allows the viewer, by their verbs alone or as one of the parties."""
        party_names = [name for name, party in self._parties.items() if party == viewer]
        return any(line.allows(name, viewer) for name in (NO_PARTY, *party_names))

    def _callers(self, line: Line) -> Iterator[tuple[str, Viewer, bool]]:
        """Yield everybody who tries the call, as a label for messages, a viewer, and whether the line allows them.

        Each party tries as they are, and one whom the line allows tries with each near miss too. A barred party tries
        only with every verb. Last, a member of staff who is no party tries with each near miss.
        """
        for name, viewer in self._parties.items():
            if name in line.barred:
                yield f"{name} with every verb", replace(viewer, grants=EVERY_VERB), False
                continue
            yield name, viewer, line.allows(name, viewer)
            if name in line.parties:
                for label, grants in line.near_misses(name, viewer).items():
                    yield f"{name} with {label}", replace(viewer, grants=grants), False

        for label, grants in line.near_misses(NO_PARTY, self._staff).items():
            yield f"staff with {label}", replace(self._staff, grants=grants), False

    def unplayed(self) -> list[str]:
        messages = []
        for action, party in self._unplayed:
            condition = f" while {party} was there" if party else ""
            messages.append(f"{get_action_name(action)} was never called{condition}")
        return sorted(messages)


def who_may(table: Mapping[Action, str]) -> Callable[[Callable[[Scene], None]], Callable[[], None]]:
    """Make a test of a scenario, which has to play every line of the table (see `tests.actions.permission_lines`)."""

    def make_test(scenario: Callable[[Scene], None]) -> Callable[[], None]:
        @pytest.mark.django_db
        @pytest.mark.both_databases  # only PostgreSQL takes the row locks that an action asks for
        @pytest.mark.usefixtures("_unset_paper")
        @override_settings(PASSWORD_HASHERS=["tests.fast_hasher.QuickArgon2"])
        def test() -> None:
            cache.clear()
            scene = Scene(table)
            try:
                scenario(scene)
            except Exception as error:
                error.add_note("\n".join(scene.faults))
                raise

            faults = scene.faults + scene.unplayed()

            assert not faults, "\n".join(faults)

        test.table = table  # type: ignore[attr-defined]
        test.scenario = scenario  # type: ignore[attr-defined]
        return test

    return make_test
