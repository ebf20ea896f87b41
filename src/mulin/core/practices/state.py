"""The state of the feature switches at each place, replayed from register entries and cached per process.

A process learns of a change without a query. On SQLite a file beside the database grows by a byte; PostgreSQL
notifies every connection.
"""

from __future__ import annotations

import json
import time
from dataclasses import dataclass, field, replace
from datetime import date
from pathlib import Path
from typing import Any
from weakref import WeakSet

from django.db import connection, transaction
from django.http import HttpRequest
from django.urls import Resolver404

from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.practices.registry import find_owning_feature
from mulin.core.records.models import Entry
from mulin.core.web.routes import resolve_route

ON = "practices.on"
OFF = "practices.off"
SECONDS = 60.0  # in case a process died between its commit and its signal


@dataclass(frozen=True)
class FeatureSwitches:
    """The switches of the features that were ever switched.

    `settings[code][place_path]` says whether a feature is on there, and `start_days[code][place_path]` on which day it
    came on where it was off. `seq` is that of the last entry.
    """

    settings: dict[str, dict[str, bool]] = field(default_factory=dict)
    seq: int = 0
    start_days: dict[str, dict[str, date]] = field(default_factory=dict)

    def is_on(self, code: str, path: str) -> bool:
        """Return whether a feature is on at a place: by its community's setting, else the sub-district's, else on."""
        settings = self.settings.get(code, {})
        enclosing_paths = [place_path for place_path in settings if path.startswith(place_path)]
        return settings[max(enclosing_paths, key=len)] if enclosing_paths else True

    def get_enabled_since(self, code: str, path: str) -> date:
        """Return the day since which a feature is on at a place; `date.min` if it was never off."""
        start_days = self.start_days.get(code, {})
        enclosing_paths = [place_path for place_path in start_days if path.startswith(place_path)]
        return start_days[max(enclosing_paths, key=len)] if enclosing_paths else date.min

    def is_on_within(self, code: str, path: str) -> bool:
        """Return whether a feature is on at a place or anywhere below; "" means the whole sub-district."""
        settings = self.settings.get(code, {})
        settings_below = (on for place_path, on in settings.items() if place_path.startswith(path))
        return self.is_on(code, path or self.street) or any(settings_below)

    def is_enabled_for(self, name: str, viewer: Viewer, path: str = "") -> bool:
        """Return whether a page, task type or search section is on at a place, or else at any place of the viewer."""
        if not self.settings:
            return True

        owner = find_owning_feature(name)
        if owner is None:
            return True
        if path:
            return self.is_on_within(owner.code, path)

        viewer_paths = {grant.path for grant in viewer.grants} or {viewer.home}
        return any(self.is_on_within(owner.code, viewer_path) for viewer_path in viewer_paths)

    def is_url_enabled(self, href: str, viewer: Viewer, path: str = "") -> bool:
        """Return whether the page at a URL is switched on; a register number or place code in it gives the place."""
        if not self.settings:
            return True

        try:
            route = resolve_route(href)
        except Resolver404:
            return True

        # A register number begins with its community's code, such as GH in GH-2026-000123-4.
        code_or_number = str(route.arguments.get("code") or route.arguments.get("number", ""))
        code, _dash, _rest = code_or_number.partition("-")
        is_community_code = code.isalpha() and code.isupper() and f"{code}/" != self.street
        if is_community_code:
            path = f"{self.street}{code}/"

        return self.is_enabled_for(route.view_name, viewer, path)

    def should_show_link(self, href: str, request: HttpRequest | None, path: str = "") -> bool:
        """Return whether to show a link on the requested page.

        A link to a switched-off page is hidden, unless the current page is switched off too. Somebody who has opened
        such a page can thus still follow its links.
        """
        viewer = getattr(request, "viewer", ANONYMOUS)
        if self.is_url_enabled(href, viewer, path):
            return True
        if not request:
            return False
        is_current_page_on = self.is_url_enabled(request.path, viewer)
        return not is_current_page_on

    @property
    def street(self) -> str:
        """Return the sub-district's path, or "" if nothing was ever switched."""
        for settings in self.settings.values():
            for path in settings:  # every path begins with the sub-district's code
                street_code, _slash, _rest = path.partition("/")
                return f"{street_code}/"
        return ""


@dataclass
class _SwitchCache:
    """The feature switches that one process has cached, with their version and expiry."""

    switches: FeatureSwitches = field(default_factory=FeatureSwitches)
    version: int = -1
    until: float = 0.0
    notified: int = 0
    listening: WeakSet[Any] = field(default_factory=WeakSet)

    def count_notification(self, _notification: object = None) -> None:
        """Count a PostgreSQL notification that a feature was switched on or off."""
        self.notified += 1


_memory = _SwitchCache()


def _record_start_days(switches: FeatureSwitches, code: str, place_path: str, day: date) -> None:
    """Note the day on which a feature comes on at a place and below; where it was on already, its day stays."""
    known_paths = (*switches.settings.get(code, {}), *switches.start_days.get(code, {}))
    affected_paths = {place_path, *(path for path in known_paths if path.startswith(place_path))}

    start_days = {}
    for path in affected_paths:
        was_on = switches.is_on(code, path)
        start_days[path] = switches.get_enabled_since(code, path) if was_on else day
    switches.start_days.setdefault(code, {}).update(start_days)


def load_feature_switches() -> FeatureSwitches:
    """Load feature on/off settings from the register; one for the sub-district replaces its communities'."""
    switches = FeatureSwitches()
    last_seq = 0
    entries = Entry.objects.filter(verb__in=(ON, OFF)).order_by("seq")
    for seq, verb, at, payload_text in entries.values_list("seq", "verb", "at", "payload"):
        payload = json.loads(payload_text)
        last_seq = seq
        place_path = payload["place"]
        for code in payload["practices"]:
            if verb == ON:
                _record_start_days(switches, code, place_path, to_local_date(at))

            old_settings = switches.settings.get(code, {})
            kept_settings = {path: on for path, on in old_settings.items() if not path.startswith(place_path)}
            switches.settings[code] = kept_settings | {place_path: verb == ON}

    return replace(switches, seq=last_seq)


def get_feature_switches() -> FeatureSwitches:
    """Return the cached feature switches, reloading them after a change and once a minute."""
    version = _read_feature_switch_version()
    if version != _memory.version or time.monotonic() > _memory.until:
        _memory.switches = load_feature_switches()
        _memory.version = version
        _memory.until = time.monotonic() + SECONDS
    return _memory.switches


def broadcast_feature_switch_change() -> None:
    """Make every process reload the feature switches once this transaction commits."""
    _memory.until = 0.0
    if connection.vendor == "sqlite":
        transaction.on_commit(_bump_feature_switch_stamp_file, robust=True)
    else:
        with connection.cursor() as cursor:
            cursor.execute("NOTIFY mulin_practices")


def _get_feature_switch_stamp_file() -> Path:
    return Path(f"{connection.settings_dict['NAME']}-practices")


def _bump_feature_switch_stamp_file() -> None:
    with _get_feature_switch_stamp_file().open("ab") as stamp:
        stamp.write(b".")


def _read_feature_switch_version() -> int:
    """Return a number that changes with every switch: the stamp file's size, or the count of notifications."""
    if connection.vendor == "sqlite":
        stamp = _get_feature_switch_stamp_file()
        return stamp.stat().st_size if stamp.exists() else 0

    # PostgreSQL delivers notifications only between transactions, and a rollback would undo a `LISTEN`. Inside a
    # transaction the count therefore stays as it is.
    if not connection.in_atomic_block:
        # The driver reads waiting notifications only when it talks to the server. Opening the first cursor of a request
        # makes it do so, because that runs Django's health check of the connection.
        with connection.cursor() as cursor:
            if connection.connection not in _memory.listening:
                cursor.execute("LISTEN mulin_practices")
                connection.connection.add_notify_handler(_memory.count_notification)
                _memory.listening.add(connection.connection)
                _memory.count_notification()  # it may have missed one

    return _memory.notified
