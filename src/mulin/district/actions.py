"""District actions: managing connected sub-districts, acknowledging alarms and forwarding method cards."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from datetime import datetime
from typing import Any

from django.conf import settings
from django.db import transaction
from django.db.models import F, Max, Q
from django.utils.translation import gettext as _

from mulin.core import jobs
from mulin.core.gate import Viewer
from mulin.core.jobs.models import Job
from mulin.core.refusals import Refusal, require, require_max_length
from mulin.district import fetching, polling
from mulin.district.addresses import parse_api_token, parse_street_url
from mulin.district.client import NoAnswerError
from mulin.district.entry_text import district_transaction, lock_district
from mulin.district.models import Alarm, Delivery, MethodCard, OfferState, Problem, Street
from mulin.district.policies import ADMIN_PERMISSION, VIEW_PERMISSION, require_sitewide_permission

MAX_REASON_LENGTH = 500


class NoAnswer(Refusal):
    """A refusal raised when a sub-district's server does not identify itself."""

    def __init__(self, problem: Problem) -> None:
        super().__init__(str(problem.label))
        self.problem = problem


def require_district_mode() -> None:
    """Refuse unless this is a district installation; a sub-district never queries another installation."""
    require(settings.MULIN_DISTRICT, _("当前系统不是区级部署。请在设置中添加 MULIN_DISTRICT=1 后重启。"))


def _fetch_street_identity(address: str, token: str) -> dict[str, Any]:
    require_district_mode()
    try:
        return fetching.fetch_street_status(address, token)
    except NoAnswerError as error:
        raise NoAnswer(error.problem) from error


def _require_unused_street_url(address: str, street: Street | None) -> None:
    streets_at_address = Street.objects.filter(address=address, removed_at=None)
    if street:
        streets_at_address = streets_at_address.exclude(pk=street.pk)

    other_street = streets_at_address.first()
    require(other_street is None, _("该地址已登记给%(name)s。请先更改其地址或将其移除。") % {"name": other_street})


def require_street_connected(street: Street) -> None:
    """Refuse a change to a sub-district that was removed."""
    require(street.removed_at is None, _("该街道已移除。"))


def _reload_active_street(street: Street) -> Street:
    """Reload a sub-district's row, refusing if it was removed; the caller holds the district lock."""
    fresh_street = Street.objects.get(pk=street.pk)
    require_street_connected(fresh_street)
    return fresh_street


def _save_street_and_increment_revision(street: Street) -> None:
    # A poll that began under the earlier revision is then discarded.
    street.revision += 1
    street.save()


def _find_previously_connected_street(status: dict[str, Any], address: str) -> Street | None:
    """Find the row of a sub-district that was connected before, by its register's identity or else by its name.

    The district stores each sub-district's daily check codes, to notice if its register is rewritten later. The
    `identity` is the hash of the register's first entry, so it changes if the register is replaced by a new one. Such a
    sub-district is matched by name: with a fresh row, it would never be compared with the codes stored earlier.
    """
    if street := Street.objects.filter(identity=status["identity"]).first():
        return street

    # By name, only a street at this address or a removed one counts: the connected one first, then the latest removed.
    same_name = Street.objects.filter(Q(address=address) | Q(removed_at__isnull=False), name=status["name"])
    return same_name.order_by(F("removed_at").desc(nulls_first=True)).first()


def connect_street_server(*, address: str, token: str, by: Viewer, now: datetime) -> Street:
    """Connect the sub-district that answers at a URL, and poll it once.

    A sub-district already connected at this URL gets the new token. A removed one is restored, and is
    compared with the codes witnessed before.
    """
    require_sitewide_permission(by, ADMIN_PERMISSION)
    address = parse_street_url(address)
    token = parse_api_token(token)
    status = _fetch_street_identity(address, token)

    with district_transaction(by, now) as acts:
        street = _find_previously_connected_street(status, address)
        _require_unused_street_url(address, street)
        if street is None or street.removed_at:  # new, or connected again
            street = street or Street(identity=status["identity"], name=status["name"], added_at=now)
            last_position = Street.objects.aggregate(last=Max("position"))["last"] or 0
            street.position = last_position + 1
            acts.add_entry("district.added", street=str(street.uuid))
        elif street.address != address:
            raise Refusal(
                _("%(name)s已接入，地址为 %(address)s。如地址有变，请在该街道的页面中更改。")
                % {"name": street.title, "address": street.address}
            )
        elif polling.decrypt_token(street) != token:
            acts.add_entry("district.rekeyed", street=str(street.uuid))
        # With the same address and token there is nothing to record.

        street.address = address
        street.token = polling.encrypt_token(token)
        street.removed_at = None
        _save_street_and_increment_revision(street)

    polling.poll_streets([street], now)
    return Street.objects.get(pk=street.pk)


def change_street_server_url(*, street: Street, address: str, token: str = "", by: Viewer, now: datetime) -> None:
    """Change a sub-district's URL if the same installation answers there; without `token` the old one is used."""
    require_sitewide_permission(by, ADMIN_PERMISSION)
    address = parse_street_url(address)
    token = parse_api_token(token) if token else polling.decrypt_token(street)
    require_street_connected(street)
    require(token, Problem.KEY_LOST.label)
    _require_unused_street_url(address, street)  # before asking: another street is not sent this one's token
    status = _fetch_street_identity(address, token)

    with district_transaction(by, now) as acts:
        street = _reload_active_street(street)
        require(
            status["identity"] == street.identity,
            _("该地址是%(name)s的，台账与当前街道不一致。请核对地址。") % {"name": status["name"]},
        )
        _require_unused_street_url(address, street)

        street.address = address
        street.token = polling.encrypt_token(token)
        _save_street_and_increment_revision(street)
        acts.add_entry("district.moved", street=str(street.uuid))

    polling.poll_streets([street], now)


def replace_street_token(*, street: Street, token: str, by: Viewer, now: datetime) -> None:
    """Store a new API token if the sub-district accepts it; a different register answering raises an alarm."""
    require_sitewide_permission(by, ADMIN_PERMISSION)
    token = parse_api_token(token)
    require_street_connected(street)
    status = _fetch_street_identity(street.address, token)

    with district_transaction(by, now) as acts:
        street = _reload_active_street(street)
        belongs_to_other_street = Street.objects.filter(identity=status["identity"]).exclude(pk=street.pk).exists()
        require(not belongs_to_other_street, Problem.OTHER.label)

        street.token = polling.encrypt_token(token)
        _save_street_and_increment_revision(street)
        acts.add_entry("district.rekeyed", street=str(street.uuid))

    polling.poll_streets([street], now)


def disconnect_street_server(*, street: Street, by: Viewer, now: datetime) -> None:
    """Stop polling a sub-district and delete its token; its recorded daily check codes and alarms are kept."""
    require_sitewide_permission(by, ADMIN_PERMISSION)
    with district_transaction(by, now) as acts:
        street = Street.objects.get(pk=street.pk)
        if street.removed_at is None:
            street.removed_at = now
            street.token = ""
            _save_street_and_increment_revision(street)
            street.deliveries.filter(state=OfferState.QUEUED).delete()
            acts.add_entry("district.removed", street=str(street.uuid))


def change_street_display_position(*, street: Street, position: int, by: Viewer) -> None:
    """Move a sub-district to a position in the fixed display order, counted from 1."""
    require_sitewide_permission(by, ADMIN_PERMISSION)
    with transaction.atomic():
        lock_district()
        street = _reload_active_street(street)

        ordered_streets = list(Street.objects.filter(removed_at=None).exclude(pk=street.pk).order_by("position", "pk"))
        ordered_streets.insert(max(position, 1) - 1, street)
        for number, ordered_street in enumerate(ordered_streets, 1):
            ordered_street.position = number
        Street.objects.bulk_update(ordered_streets, ["position"])


def queue_street_poll(*, streets: Sequence[Street] = (), by: Viewer, now: datetime) -> Job:
    """Queue an immediate poll of the given sub-districts, or of all."""
    require_sitewide_permission(by, VIEW_PERMISSION, ADMIN_PERMISSION)
    require_district_mode()
    facts = {"streets": [street.pk for street in streets]} if streets else {}
    return jobs.enqueue_job(polling.JOB, by=by, now=now, facts=facts)


def require_alarm_open(alarm: Alarm) -> None:
    """Refuse an alarm that has been acknowledged."""
    require(alarm.acknowledged_at is None, _("该告警已确认，核查结果不可修改。"))


def acknowledge_alarm(*, alarm: Alarm, reason: str, by: Viewer, now: datetime) -> None:
    """Acknowledge an alarm with a reason; the alarm is kept, and the register records the reason's hash."""
    require_sitewide_permission(by, VIEW_PERMISSION, ADMIN_PERMISSION)
    reason = require_max_length(reason.strip(), MAX_REASON_LENGTH)
    require(reason, _("请填写核查结果。"))

    with district_transaction(by, now) as acts:
        alarm = Alarm.objects.get(pk=alarm.pk)
        if alarm.acknowledged_by == by.ref and alarm.reason == reason:  # the same form, sent again
            return

        require_alarm_open(alarm)
        alarm.acknowledged_at = now
        alarm.acknowledged_by = by.ref
        alarm.reason = reason
        alarm.save()
        acts.add_entry(
            "district.acknowledged", alarm=str(alarm.uuid), reason=hashlib.sha256(reason.encode()).hexdigest()
        )


def forward_working_method_card(*, card: MethodCard, streets: Sequence[Street], by: Viewer, now: datetime) -> None:
    """Queue a working-method card for other sub-districts, skipping those already sent this revision."""
    require_sitewide_permission(by, VIEW_PERMISSION)
    require(streets, _("请选择至少一个街道。"))
    require(all(street.pk != card.street_id for street in streets), _("该工作法来自此街道，无需推荐。"))

    with transaction.atomic():
        lock_district()
        require(MethodCard.objects.filter(pk=card.pk).exists(), _("该工作法已被街道撤回。"))

        current_deliveries = card.deliveries.filter(revision__gte=card.revision).exclude(state=OfferState.UNREADABLE)
        served_street_ids = set(current_deliveries.values_list("street", flat=True))
        recipients = [_reload_active_street(street) for street in streets if street.pk not in served_street_ids]
        for street in recipients:
            defaults = {"revision": card.revision, "state": OfferState.QUEUED, "asked_at": now}
            Delivery.objects.update_or_create(card=card, street=street, defaults=defaults)

        if recipients:
            queue_street_poll(streets=recipients, by=by, now=now)
