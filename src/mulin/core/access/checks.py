"""Checks for `mulin verify`: the access log's hash chain, and a register entry for every role grant."""

from __future__ import annotations

import json
from collections.abc import Iterator
from datetime import datetime

from mulin import canon
from mulin.core.access.actions.access_log import CHAIN, MINIMUM_RETENTION, build_seal_hash_input, hash_access_log_rows
from mulin.core.access.actions.access_thread import KIND
from mulin.core.access.actions.roles import build_grant_payload
from mulin.core.access.models import Look, LookSeal, RoleGrant
from mulin.core.records.checks import Check, Finding, register
from mulin.core.records.models import Chain, Day, Entry


def _verify_seal(
    seal: LookSeal, location: str, *, after_id: int, deleted_at: datetime | None
) -> Iterator[int | Finding]:
    """Verify one hour's seal against its rows, those after `after_id`; yield any findings, then the row count."""
    sealed_looks = Look.objects.filter(pk__gt=after_id, pk__lte=seal.last_id).order_by("pk")
    count, looks_hash = hash_access_log_rows(sealed_looks.iterator(chunk_size=2000))
    tombstone = getattr(seal, "tombstone", None)
    if tombstone is not None:  # the rows have expired and been deleted, and the tombstone keeps their hash
        yield from _verify_access_log_tombstone(seal, location, remaining_count=count, deleted_at=deleted_at)
        count = seal.count
        looks_hash = tombstone.looks

    hash_input = build_seal_hash_input(
        seq=seal.seq, hour=seal.hour, last_id=seal.last_id, count=seal.count, looks=looks_hash
    )
    if count != seal.count:
        yield Finding(location, f"该时段封存时有 {seal.count} 条查阅记录，现有 {count} 条")
    elif canon.compute_chain_hash(seal.previous, hash_input) != seal.hash:
        yield Finding(location, "该时段的查阅记录被改动过")
    yield count


def _verify_access_log() -> Iterator[int | Finding]:
    """Verify the access log's hourly hashes against their rows, their chain, and the hashes stored each day.

    Like every check, it yields its findings and the numbers of rows that it has examined.
    """
    # The hash, sequence number and last row of the previous seal
    head = canon.GENESIS
    seq = 0
    last_id = 0
    heads_by_seq = {0: canon.GENESIS}
    deletion_times = _load_access_log_deletion_times()
    for seal in LookSeal.objects.select_related("tombstone").order_by("seq").iterator():
        location = f"查阅记录 {seal.hour:%Y-%m-%d %H}"
        if seal.seq != seq + 1 or seal.previous != head:
            yield Finding(location, f"第 {seal.seq} 次封存与前一次不连续")
        yield from _verify_seal(seal, location, after_id=last_id, deleted_at=deletion_times.get(seal.seq))

        head = seal.hash
        seq = seal.seq
        last_id = seal.last_id
        heads_by_seq[seal.seq] = head

    chain = Chain.objects.filter(name=CHAIN).first()
    stored_seq = chain.seq if chain else 0
    stored_head = chain.head if chain else canon.GENESIS
    if stored_seq != seq or stored_head != head:
        yield Finding("查阅记录", "查阅记录末尾异常，可能被截断")

    for day in Day.objects.order_by("date"):
        sealed_head = json.loads(day.heads).get(CHAIN)
        if sealed_head and heads_by_seq.get(sealed_head["seq"]) != sealed_head["head"]:
            yield Finding(day.date.isoformat(), f"{day.date} 封存的查阅记录已被改动")


def _verify_access_log_tombstone(
    seal: LookSeal, location: str, *, remaining_count: int, deleted_at: datetime | None
) -> Iterator[Finding]:
    """Yield a finding if access log rows marked as deleted still exist, or went unrecorded or too early."""
    if remaining_count:
        yield Finding(location, "该时段的查阅记录已登记到期删除，但仍存在")
    if deleted_at is None:
        yield Finding(location, "该时段的查阅记录缺失，台账中没有到期删除的记录")
    elif deleted_at < seal.hour + MINIMUM_RETENTION:
        yield Finding(location, "该时段的查阅记录未满六个月即被删除")


def _load_access_log_deletion_times() -> dict[int, datetime]:
    """Return when each seal's access log rows were deleted, according to the register."""
    deletion_times: dict[int, datetime] = {}
    entries = Entry.objects.filter(thread__kind=KIND, verb="looks.expired").order_by("seq")
    for at, payload in entries.values_list("at", "payload").iterator():
        facts = json.loads(payload)
        expired_seqs = range(facts["from"], facts["to"] + 1)
        deletion_times.update(dict.fromkeys(expired_seqs, at))
    return deletion_times


def _verify_role_grants() -> Iterator[int | Finding]:
    """Verify that the role grants in the table are exactly those recorded in the register."""
    recorded_grants: dict[str, dict[str, str]] = {}
    ended_uuids: set[str] = set()
    entries = Entry.objects.filter(thread__kind=KIND, verb__in=["role.granted", "role.ended"]).order_by("seq")
    for verb, payload in entries.values_list("verb", "payload").iterator():
        refs = json.loads(payload)
        if verb == "role.granted":
            recorded_grants[refs["grant"]] = refs
        else:
            ended_uuids.add(refs["grant"])

    for grant in RoleGrant.objects.select_related("login", "place", "stands_for").iterator():
        recorded_grant = recorded_grants.pop(str(grant.uuid), None)
        location = f"{grant.login.username} {grant.role}"
        is_ended = grant.ended_at is not None
        is_recorded_as_ended = str(grant.uuid) in ended_uuids
        if recorded_grant is None:
            yield Finding(location, "台账中没有该授权的记录")
        elif recorded_grant != build_grant_payload(grant):
            yield Finding(location, "该授权与台账不一致")
        elif is_ended != is_recorded_as_ended:
            yield Finding(location, "该授权的终止状态与台账不一致")

        yield 1

    for grant_uuid in recorded_grants:  # those that no row of the table has matched
        yield Finding(grant_uuid, "台账中有该授权，但授权记录缺失")


def register_checks() -> None:
    register(Check("查阅记录链", Look.objects.count, _verify_access_log))
    register(Check("授权", RoleGrant.objects.count, _verify_role_grants))
