"""Switching features (practices) on and off; each change is an entry of the register."""

from __future__ import annotations

from contextlib import AbstractContextManager
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.core.gate import SYSTEM, Viewer
from mulin.core.places.models import Kind, Place
from mulin.core.places.permission import require_permission_at
from mulin.core.places.place_entries import PlaceEntryWriter, write_place_register_entries
from mulin.core.places.queries import COMMUNITIES
from mulin.core.practices import requests, state
from mulin.core.practices.registry import Practice, find_feature, list_switchable_features
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal, require

KIND = "practices"
VERB = "places.edit"


def list_features_switched_together(practice: Practice, *, on: bool) -> list[Practice]:
    """Return a feature with the one it requires or, when switching off, with those that require it."""
    features = list_switchable_features()
    if on:
        return [practice, *(feature for feature in features if feature.code == practice.requires)]
    return [practice, *(feature for feature in features if feature.requires == practice.code)]


def _needs_switching(switches: state.FeatureSwitches, code: str, path: str, *, on: bool) -> bool:
    """Return whether a feature is not yet in the wanted state at a place, or is set otherwise somewhere within it."""
    if not on:
        return switches.is_on_within(code, path)

    # A community's own setting overrides the sub-district's, so it may be off there while it is on at `path`.
    settings_by_path = switches.settings.get(code, {})
    is_off_below = any(not is_on and set_path.startswith(path) for set_path, is_on in settings_by_path.items())
    return not switches.is_on(code, path) or is_off_below


def switch_feature(*, code: str, place: Place, on: bool, by: Viewer, now: datetime) -> None:
    """Switch a feature on or off for one community, or for the sub-district with all its communities."""
    require_permission_at(by, VERB, place.path)
    practice = find_feature(code)
    if practice is None or practice.always or place.kind not in (Kind.STREET, *COMMUNITIES):
        raise Refusal(_("该功能不能在此启用或停用。"))

    switches = state.load_feature_switches()
    codes = [
        feature.code
        for feature in list_features_switched_together(practice, on=on)
        if _needs_switching(switches, feature.code, place.path, on=on)
    ]

    if codes:
        _record_feature_switch(codes, place, on=on, by=by, now=now)


def disable_optional_features(*, street: Place, now: datetime) -> None:
    """Switch off every feature that a new installation does not start with."""
    codes = [feature.code for feature in list_switchable_features() if not (feature.always or feature.at_start)]
    _record_feature_switch(codes, street, on=False, by=SYSTEM, now=now)


def _record_feature_switch(codes: list[str], place: Place, *, on: bool, by: Viewer, now: datetime) -> None:
    street_code, _slash, _below = place.path.partition("/")
    street_path = f"{street_code}/"
    with _write_switch_entries(street_path, by=by, now=now) as writer:
        writer.add_entry(state.ON if on else state.OFF, practices=[*codes], place=place.path)
        state.broadcast_feature_switch_change()
        if on:
            _grant_feature_requests(codes, place, by=by, now=now)


def _write_switch_entries(path: str, *, by: Viewer, now: datetime) -> AbstractContextManager[PlaceEntryWriter]:
    return write_place_register_entries(path, kind=KIND, title="功能开关", by=by, now=now)


def _grant_feature_requests(codes: list[str], place: Place, *, by: Viewer, now: datetime) -> None:
    open_requests = requests.select_open_requests().filter(thread__place_path__startswith=place.path)
    for path, payload in open_requests.order_by(requests.PLACE).values_list(requests.PLACE, "payload"):
        code = requests.parse_requested_code(payload)
        if code in codes:
            with _write_switch_entries(path, by=by, now=now) as writer:
                writer.add_entry(requests.GRANTED, practices=[code])


def request_feature(*, code: str, place: Place, by: Viewer, now: datetime) -> None:
    """Ask for a feature to be switched on at a place, unless a colleague has asked already."""
    require_permission_at(by, requests.ASKING_VERB, place.path)
    require(find_feature(code), _("该功能不能在此启用或停用。"))

    with _write_switch_entries(place.path, by=by, now=now) as writer:
        require(not state.load_feature_switches().is_on(code, place.path), _("该功能已启用。"))
        if requests.find_open_request(code, place.path) is None:
            writer.add_entry(requests.ASKED, practices=[code])


def withdraw_feature_request(*, code: str, place: Place, by: Viewer, now: datetime) -> None:
    """Take back a place's request for a feature; it stands for all who work there, so any of them may."""
    require_permission_at(by, requests.ASKING_VERB, place.path)
    _end_feature_request(code, place, requests.WITHDRAWN, by=by, now=now)


def decline_feature_request(*, code: str, place: Place, by: Viewer, now: datetime) -> None:
    """Leave a requested feature off; it can be asked for again."""
    require_permission_at(by, VERB, place.path)
    _end_feature_request(code, place, requests.DECLINED, by=by, now=now)


def _end_feature_request(code: str, place: Place, verb: str, *, by: Viewer, now: datetime) -> None:
    with _write_switch_entries(place.path, by=by, now=now) as writer:
        require(requests.find_open_request(code, place.path), _("该申请已处理或已撤回。"))
        writer.add_entry(verb, practices=[code])


def describe_feature_switch_entry(line: EntryData) -> tuple[str, str]:
    """Return the register's sentence for an entry about switching features; it has no detail text."""
    titles = (str(feature.title) for feature in list_switchable_features() if feature.code in line.payload["practices"])
    sentences = {
        state.ON: _("启用了功能：%(names)s"),
        state.OFF: _("停用了功能：%(names)s"),
        requests.ASKED: _("申请启用功能：%(names)s"),
        requests.GRANTED: _("同意了启用申请：%(names)s"),
        requests.DECLINED: _("未同意启用申请：%(names)s"),
        requests.WITHDRAWN: _("撤回了启用申请：%(names)s"),
    }
    return sentences[line.verb] % {"names": _("、").join(titles)}, ""
