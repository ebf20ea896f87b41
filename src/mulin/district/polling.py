"""The hourly poll of the sub-districts, and the storage of their responses."""

from __future__ import annotations

import base64
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from typing import Any

from django.conf import settings
from django.db import transaction
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin import canon
from mulin.apps.press.rules import working_method_file
from mulin.apps.reports.queries.overview import TREND_MONTHS, Period
from mulin.core import jobs
from mulin.core.dates import ZONE
from mulin.core.gate import SYSTEM
from mulin.core.jobs.work import JobRun
from mulin.core.people import encryption
from mulin.core.refusals import catch_refusal
from mulin.district import history_verification
from mulin.district.entry_text import lock_district
from mulin.district.fetching import PollRequest, PollResult, fetch_street_poll_data
from mulin.district.models import Delivery, MethodCard, OfferState, Problem, Street

JOB = "district.read"
CONCURRENT_POLLS = 5  # streets; those that hang then hold the worker up for a fifth of the time
MAX_CARDS_PER_POLL = 10


def encrypt_token(token: str) -> str:
    """Encrypt an API token for storage, under the secret key, which no backup contains."""
    return base64.b64encode(encryption.encrypt_file(token.encode())).decode()


def decrypt_token(street: Street) -> str:
    """Return a sub-district's API token, or "" if the token was deleted or the secret key is lost."""
    try:
        return encryption.decrypt_file(base64.b64decode(street.token)).decode()
    except OSError, ValueError:
        return ""


def _build_poll_request(street: Street, now: datetime) -> PollRequest:
    queued_deliveries = street.deliveries.filter(state=OfferState.QUEUED, card__street__removed_at=None).order_by("pk")
    months = [month.text for month in Period.ending_this_month(now, TREND_MONTHS).months]
    cards = dict(queued_deliveries.values_list("pk", "card__file")[:MAX_CARDS_PER_POLL])
    return PollRequest(
        address=street.address, token=decrypt_token(street), months=months, entry=street.head_seq, cards=cards
    )


def _replace_stored_working_method_cards(street: Street, files: Sequence[str]) -> None:
    """Replace a sub-district's stored working-method cards, skipping files this version cannot read."""
    cards: dict[str, dict[str, Any]] = {}
    for file in files:
        with catch_refusal():
            sent_card, *_ancestors = working_method_file.parse_working_method_file(file.encode())
            cards[sent_card.uuid] = {
                "revision": sent_card.revision,
                "title": sent_card.card.title,
                "home": sent_card.home,
                "file": file,
            }

    street.cards.exclude(card__in=list(cards)).delete()
    MethodCard.objects.bulk_create(
        [MethodCard(street=street, card=card_uuid, **columns) for card_uuid, columns in cards.items()],
        update_conflicts=True,
        unique_fields=["street", "card"],
        update_fields=["revision", "title", "home", "file"],
    )


def _update_method_card_delivery_states(
    street: Street, delivered: Mapping[int, str], offers: Sequence[Mapping[str, Any]]
) -> None:
    """Update each delivery from the answer to sending it just now, or else from the street's list of its offers."""
    offers_by_card = {offer["card"]: offer for offer in offers}
    for pk, card_uuid, revision, old_state in street.deliveries.values_list("pk", "card__card", "revision", "state"):
        offer = offers_by_card.get(str(card_uuid))
        was_sent_earlier = old_state != OfferState.QUEUED
        if pk in delivered:
            new_state = delivered[pk]
        elif was_sent_earlier and offer and offer["revision"] >= revision:
            new_state = offer["state"]
        else:
            continue

        if new_state != old_state and new_state in OfferState.values:
            Delivery.objects.filter(pk=pk).update(state=new_state)


def _apply_poll_result(street: Street, poll_result: PollResult, status: Mapping[str, Any], now: datetime) -> None:
    """Copy the parts of a poll that arrived into `street`, which the caller saves, and raise any alarms."""
    # A new identity means that the register was replaced by another. The alarm for that is raised together with the
    # comparison of the history, so without a history the old identity is kept and a later poll raises it.
    if poll_result.history is not None:
        is_replaced = status["identity"] != street.identity
        history_verification.record_and_compare_check_codes(street, poll_result.history, now, replaced=is_replaced)
        street.identity = status["identity"]

    history_verification.raise_alarm_on_new_findings(street, status, now)
    street.status = canon.to_canonical_json(status)
    street.name = status["name"]
    street.name_en = status["name_en"]
    street.token = encrypt_token(decrypt_token(street))  # under the present secret key, should that have changed
    if not poll_result.problem:
        street.figures = canon.to_canonical_json(poll_result.figures)
        street.distances = canon.to_canonical_json(poll_result.distances)
        street.answered_at = now

    if poll_result.methods is not None:
        _replace_stored_working_method_cards(street, poll_result.methods["files"])

    offers = poll_result.methods["offers"] if poll_result.methods else []
    _update_method_card_delivery_states(street, poll_result.delivered, offers)


def store_poll_result(polled_street: Street, poll_result: PollResult, now: datetime) -> None:
    """Store a sub-district's responses, unless its row has changed since the poll began.

    A response overtaken by a newer one would look like a shortened history.
    """
    with transaction.atomic():
        lock_district()
        street = Street.objects.filter(pk=polled_street.pk, revision=polled_street.revision).first()
        if street is None:
            return

        street.revision = street.revision + 1
        street.tried_at = now
        street.problem = poll_result.problem
        if poll_result.status is not None:
            # A sub-district's `identity` is the hash of its register's first entry. If the answer bears that of another
            # row, this street's address now leads to another sub-district's server, and the answer is not used.
            other_streets = Street.objects.exclude(pk=street.pk)
            has_other_street_answered = other_streets.filter(identity=poll_result.status["identity"]).exists()
            if has_other_street_answered:
                street.problem = Problem.OTHER
            else:
                _apply_poll_result(street, poll_result, poll_result.status, now)

        street.save()


def poll_streets(streets: Sequence[Street], now: datetime) -> None:
    """Poll sub-districts in parallel and store the responses; no transaction stays open while waiting."""
    poll_requests = [_build_poll_request(street, now) for street in streets]
    with ThreadPoolExecutor(CONCURRENT_POLLS) as pool:
        for street, poll_result in zip(streets, pool.map(fetch_street_poll_data, poll_requests), strict=True):
            store_poll_result(street, poll_result, now)


def _run_poll_job(work: JobRun) -> None:
    streets = Street.objects.filter(removed_at=None).order_by("pk")
    if "streets" in work.facts:
        streets = streets.filter(pk__in=work.facts["streets"])

    while settings.MULIN_DISTRICT:  # nothing is polled unless this is a district installation
        last_polled_id = work.cursor.get("after", 0)  # saved by `work.step` below
        batch = list(streets.filter(pk__gt=last_polled_id)[:CONCURRENT_POLLS])
        if not batch:
            break

        with work.keep_lease_alive():
            poll_streets(batch, work.now())
        with work.step(done=work.job.done + len(batch), size=streets.count(), after=batch[-1].pk):
            pass  # only the progress is saved; each street was stored in its own transaction

    work.report_counters(answered=streets.filter(problem="").count(), silent=streets.exclude(problem="").count())


def queue_hourly_poll(now: datetime) -> None:
    """Queue this hour's poll of the sub-districts; called by the periodic tick."""
    if settings.MULIN_DISTRICT:
        jobs.enqueue_job(JOB, by=SYSTEM, now=now, key=f"{JOB}:{now.astimezone(ZONE):%Y-%m-%dT%H}")


def register_poll_job() -> None:
    jobs.register(
        JOB,
        _run_poll_job,
        title=_("读取各街道数据"),
        tells={"answered": _("已应答街道"), "silent": _("未应答街道")},
        leads_to=lambda _job: (reverse("district:overview"), _("查看全区概览")),
    )
