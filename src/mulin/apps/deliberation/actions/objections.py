"""Objections to a posted resolution, each of which must be answered before the resolution comes into force."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime

from django.db.models import QuerySet
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.deliberation.actions import notifying
from mulin.apps.deliberation.actions.resolution_transaction import ResolutionTransaction, resolution_transaction
from mulin.apps.deliberation.actions.resolutions import revoke_resolution
from mulin.apps.deliberation.actions.room_transaction import LONGEST_TEXT
from mulin.apps.deliberation.models import Resolution, ResolutionObjection
from mulin.core import gate
from mulin.core.access.second_person import require_second_person
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.meetings.actions.postponing import carry_agenda_items_to_new_meeting
from mulin.core.meetings.actions.scheduling import clean_long_text
from mulin.core.meetings.actions.transition import meeting_transaction
from mulin.core.people.models import Person
from mulin.core.people.rules.phone import clean_phone_number
from mulin.core.people.rules.presence import require_present
from mulin.core.places.permission import require_permission_at
from mulin.core.records.act_days import build_day_fact
from mulin.core.records.calendar import load_working_calendar
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.refusals import Refusal

ANSWER_DAYS = 5  # working days; a local custom
LONGEST_REASON = 1000
Channel = ResolutionObjection.Channel


def compute_objection_deadline(raised_on: date) -> date:
    """Return the last day for the answer to an objection."""
    return load_working_calendar().add_working_days(raised_on, ANSWER_DAYS)


def object_to_resolution(
    *,
    number: str,
    text: str,
    channel: str,
    by: Viewer,
    now: datetime,
    person: Person | None = None,
    name: str = "",
    phone: str = "",
    on: date | None = None,
    key: str = "",
) -> ResolutionObjection:
    """Record an objection to a posted resolution, sent by anybody online or taken down by a worker."""
    clean_text = clean_long_text(text, LONGEST_TEXT)
    if not clean_text or channel not in Channel.values:
        raise Refusal(_("请填写异议内容和理由。"))

    with resolution_transaction(number, by=by, now=now, key=key, check_permission=False) as locked:
        if channel == Channel.WEB:
            # Online, the objector is whoever is signed in, whatever person the caller named.
            person = Person.objects.filter(uuid=by.person).first() if by.person else None
        elif not gate.has_permission(by, "keep", locked.row):
            # Besides those who manage the resolution, whoever records residents' reports there may take one down.
            require_permission_at(by, "voice.record", locked.row.place_path)

        if locked.earlier_result is not None:
            return _get_already_submitted_objection(locked.row, locked.earlier_result)

        day = on or to_local_date(now)
        require_present(person, on=day, by=by)
        stored_text, text_reference = store_sealed_text(clean_text)
        order = len(locked.state.objections) + 1
        due_on = compute_objection_deadline(day)
        locked.apply_entry(
            "objection_raised",
            {
                "order": order,
                "text": text_reference,
                "channel": channel,
                "due": due_on.isoformat(),
                **build_day_fact(day, now),
            },
        )
        locked.store_result(str(order))

        contact_fields = {}
        if not person:
            contact_fields = {"name": clean_long_text(name, 120), "phone": clean_phone_number(phone)}

        return locked.row.objections.create(
            order=order,
            text=stored_text,
            channel=channel,
            at=locked.state.objections[order].at,
            due_on=due_on,
            person=person,
            **contact_fields,
        )


def _get_already_submitted_objection(resolution: Resolution, order: str) -> ResolutionObjection:
    """Return the objection that an already used form token created, or raise 404."""
    if not order.isdecimal():
        raise Http404

    objection = resolution.objections.filter(order=int(order)).first()
    if objection is None:
        raise Http404
    return objection


def _is_viewer_among_objectors(
    locked: ResolutionTransaction, objections: QuerySet[ResolutionObjection], orders: Sequence[int], by: Viewer
) -> bool:
    # A web objection need not name a person, so the entries' actor is compared as well.
    entries = locked.writer.list_thread_entries(locked.row.thread)
    own_payloads = [entry.payload for entry in entries if entry.actor == by.ref]
    own_web_objections = (payload for payload in own_payloads if payload.get("channel") == Channel.WEB)
    if any(payload["order"] in orders for payload in own_web_objections):
        return True

    if not by.person:
        return False
    return objections.filter(person__uuid=by.person).exists()


def answer_objections(
    *,
    number: str,
    orders: Sequence[int],
    upheld: bool,
    reason: str,
    by: Viewer,
    now: datetime,
    on: date | None = None,
    key: str = "",
) -> None:
    """Answer objections publicly; upholding one revokes the resolution and sends its item back to a meeting.

    `orders` are the objections' numbers within the resolution.
    """
    clean_reason = clean_long_text(reason, LONGEST_REASON)
    resolution = gate.get_visible_or_404(
        Resolution.objects.select_related("meeting__thread", "motion"), by, "read", thread__number=number
    )
    if not orders:
        raise Refusal(_("请选择要答复的异议。"))

    # A meeting is always locked before its resolution.
    with meeting_transaction(resolution.meeting.thread.number, by=by, now=now, key=key) as locked_meeting:
        if locked_meeting.is_replay:
            return

        objections = resolution.objections.filter(order__in=orders)
        with resolution_transaction(number, by=by, now=now) as locked:
            require_second_person(
                by,
                "meeting.call",
                resolution.meeting.place_path,
                is_barred=lambda viewer: _is_viewer_among_objectors(locked, objections, orders, viewer),
                why=_("不能答复本人提出的异议，请由其他工作人员答复。"),
            )
            for order in sorted(set(orders)):
                answer = {"order": order, "upheld": upheld, "reason": clean_reason}
                locked.apply_entry("objection_answered", answer | build_day_fact(on, now))

        for objection in objections:
            notifying.notify_objection_answered(objection, now)

        if upheld:
            revoke_resolution(number=number, reason=f"异议成立，将重新开会审议。{clean_reason}", on=on, by=by, now=now)
            agenda_item_number = resolution.motion.order
            carry_agenda_items_to_new_meeting(locked_meeting, [agenda_item_number])
