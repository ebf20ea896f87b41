"""Checks of `mulin verify`: facilities match their latest register entry, and study proofs still hold."""

from __future__ import annotations

import json
from collections.abc import Iterator

from mulin.apps.nearby.actions.map_thread import KIND
from mulin.apps.nearby.models import Study
from mulin.apps.nearby.queries.siting_proof import compute_proof_check_code
from mulin.apps.nearby.queries.study import is_stored_siting_study_verified
from mulin.apps.nearby.rules.facility_payload import build_facility_payload
from mulin.apps.nearby.rules.siting import FOUND, ROOMS, SITING
from mulin.core.places.models import Facility
from mulin.core.records import checks
from mulin.core.records.checks import Finding
from mulin.core.records.models import SHOWN_PAYLOAD, Entry

FACILITY_EVENTS = ("place_opened", "place_changed", "place_closed")


def _verify_facilities() -> Iterator[int | Finding]:
    """Compare each manually added or edited facility with the register; imports have no entry per row."""
    payloads_by_uuid = {}
    entries = Entry.objects.filter(thread__kind=KIND, verb__in=FACILITY_EVENTS).order_by("seq")
    for payload_json in entries.annotate(shown=SHOWN_PAYLOAD).values_list("shown", flat=True):
        payload = json.loads(payload_json)
        payload.pop("on", None)  # the day of the act is no detail of the facility
        payloads_by_uuid[payload["place"]] = payload  # a later entry replaces an earlier one
        yield 1  # one more row for the progress bar

    facilities = {str(facility.uuid): facility for facility in Facility.objects.filter(uuid__in=list(payloads_by_uuid))}
    for uuid, payload in payloads_by_uuid.items():
        if uuid not in facilities:
            yield Finding(payload["name"], "台账中的设施在地图上缺失")
        elif build_facility_payload(facilities[uuid]) != payload:
            yield Finding(payload["name"], "设施信息与台账不一致")


def _is_proof_registered(study: Study, registered_code: str) -> bool:
    """Return whether the register, the study's row and its stored proof all have the same check code."""
    return registered_code == study.code and compute_proof_check_code(bytes(study.proof)) == study.code


def _verify_siting_studies() -> Iterator[int | Finding]:
    """Check that each siting study's stored proof matches the register's check code and still verifies."""
    payloads_by_number = {}
    verbs = [f"{kind}_{FOUND}" for kind in (SITING, ROOMS)]
    for number, payload in Entry.objects.filter(verb__in=verbs).values_list("thread__number", "payload"):
        payloads_by_number[number] = json.loads(payload)

    for study in Study.objects.exclude(code="").select_related("thread").iterator(chunk_size=20):
        yield 1
        result = payloads_by_number.pop(study.thread.number, None)
        if result is None or not _is_proof_registered(study, result["code"]):
            yield Finding(study.thread.number, "选址证明与台账中的校验码不一致")
        elif result["proven"] and not is_stored_siting_study_verified(study):
            yield Finding(study.thread.number, "选址证明未通过重新验证")

    # What is left was recorded in the register but has no study.
    yield from (Finding(number, "台账中已完成的选址测算缺失") for number in payloads_by_number)


def register_checks() -> None:
    count_entries = Entry.objects.filter(thread__kind=KIND, verb__in=FACILITY_EVENTS).count
    checks.register(checks.Check("生活圈", count_entries, _verify_facilities))
    checks.register(checks.Check("选址", Study.objects.exclude(code="").count, _verify_siting_studies))
