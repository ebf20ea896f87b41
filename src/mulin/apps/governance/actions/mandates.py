"""Mandates by which an assembly delegates subjects to the representatives, and the agenda items they cover."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.apps.governance import rules
from mulin.apps.governance.actions import numbered_records
from mulin.apps.governance.models import Mandate
from mulin.core import parsing
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.events import AgendaClassified, ResolutionRevoked
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.meetings import queries
from mulin.core.meetings.actions import conditions
from mulin.core.meetings.actions.scheduling import clean_required_line
from mulin.core.meetings.actions.transition import meeting_transaction
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.rules.powers import list_topics_assembly_may_delegate
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.records.act_days import require_day_since
from mulin.core.records.models import Thread
from mulin.core.records.numbering import parse_register_number
from mulin.core.records.writing import load_thread_entries, write_to_register
from mulin.core.refusals import require

_REGISTER_NUMBER = re.compile(r"[A-Za-z0-9]+-\d{4}-\d+-\w", re.ASCII)  # such as GH-2026-000123-4


def _is_assembly_resolution(number: str, place: Place, held_by: date) -> bool:
    """Return whether a register number is an unrevoked resolution of the place's assembly, held by the given day."""
    thread = Thread.objects.filter(number=number, kind="resolution").exclude(state="revoked").first()
    if thread is None:
        return False

    opening_entry = load_thread_entries(thread)[0]
    assemblies = Meeting.objects.filter(place=place, kind=Meeting.Kind.ASSEMBLY, starts_at__date__lte=held_by)
    return assemblies.filter(thread__number=opening_entry.payload["meeting"]).exists()


def _clean_mandate_authorising_record(text: str, place: Place, starts_on: date) -> str:
    """Validate what authorised a mandate: a paper record (free text) or this community's assembly resolution."""
    number_match = _REGISTER_NUMBER.search(parsing.normalize_input(text))
    if number_match is None:
        return clean_required_line(text, 120, _("请填写授权依据。"))

    number = parse_register_number(number_match[0])
    require(
        _is_assembly_resolution(number, place, held_by=starts_on),
        _("%(number)s 不能作为授权依据。请填写本地居民（村民）会议在授权日期当天或之前通过的有效决议编号。")
        % {"number": number},
    )
    return number


def record_mandate(
    *,
    place: Place,
    subjects: Sequence[str],
    record: str,
    starts_on: date,
    ends_on: date,
    by: Viewer,
    now: datetime,
    key: str = "",
) -> Mandate:
    """Record a mandate that an assembly has given to the representatives."""
    require_permission_at(by, "meeting.call", place.path)
    require(subjects and set(subjects) <= set(list_topics_assembly_may_delegate(place.kind)), _("请选择事项类别。"))
    require(starts_on <= to_local_date(now), _("授权日期不能晚于今天。"))
    # A tuple, not a date, because 29 February may not exist in that year.
    latest_end = (starts_on.year + rules.TERM_YEARS, starts_on.month, starts_on.day)
    require(
        starts_on <= ends_on and (ends_on.year, ends_on.month, ends_on.day) <= latest_end,
        _("截止日期须晚于授权日期，且授权期限不超过五年。"),
    )

    mandate = Mandate(
        place=place,
        subjects=sorted(subjects),
        record=_clean_mandate_authorising_record(record, place, starts_on),
        starts_on=starts_on,
        ends_on=ends_on,
    )

    with write_to_register(by=by, now=now) as writer:
        if (earlier_number := idempotency.claim_form_token(key, now=now)) is not None:
            return numbered_records.lock_governance_record(Mandate, earlier_number)

        mandate.thread = numbered_records.open_governance_thread(writer, "mandate", "给代表会议的授权", place)
        numbered_records.save_governance_record(writer, mandate, "mandate_given", "open")
        _refresh_agenda_item_mandates(place, by, now)
        idempotency.store_form_token_result(key, mandate.thread.number)

    return mandate


def end_mandate(*, number: str, reason: str, by: Viewer, now: datetime, on: date | None = None) -> None:
    """End a mandate, removing it from agenda items that are still undecided."""
    with write_to_register(by=by, now=now) as writer:
        mandate = numbered_records.lock_governance_record(Mandate, number)
        require_permission_at(by, "meeting.call", mandate.place.path)
        if not mandate.ended_why:
            require_day_since(on, start_of_day(mandate.starts_on), now)
            mandate.ended_why = clean_required_line(reason, 200, _("请填写原因。"))
            numbered_records.save_governance_record(writer, mandate, "mandate_ended", "closed", on)
            _refresh_agenda_item_mandates(mandate.place, by, now)


def on_resolution_revoked(event: ResolutionRevoked) -> None:
    """End the mandates that a revoked resolution had given."""
    for number in Mandate.objects.filter(record=event.number).values_list("thread__number", flat=True):
        end_mandate(number=number, reason="授权所依据的决议已撤销", by=SYSTEM, now=event.at)


def _find_mandate_covering_agenda_item(meeting: Meeting, subject: str, now: datetime) -> Mandate | None:
    if meeting.kind != Meeting.Kind.DELEGATES:
        return None

    day = to_local_date(meeting.starts_at or now)
    mandates = Mandate.objects.filter(place=meeting.place, ended_why="", starts_on__lte=day, ends_on__gte=day)
    return next((mandate for mandate in mandates.order_by("-ends_on", "pk") if subject in mandate.subjects), None)


def set_agenda_item_topic_category(
    *,
    number: str,
    order: int,
    subject: str,
    by: Viewer,
    now: datetime,
    party_on: date | None = None,
    party_record: str = "",
    key: str = "",
) -> None:
    """Set an agenda item's topic category and prior party discussion, and attach any mandate that covers it."""
    # `meeting_transaction` locks the meeting and checks the permission. It must end before `classify_agenda_item`,
    # which opens its own and saves the meeting. The outer block makes both one database transaction, so the lock is
    # held from finding the mandate until it is attached.
    with write_to_register(by=by, now=now):
        with meeting_transaction(number, by=by, now=now) as locked:
            mandate = _find_mandate_covering_agenda_item(locked.meeting, subject, now)

        conditions.classify_agenda_item(
            number=number,
            order=order,
            subject=subject,
            party_on=party_on,
            party_record=party_record,
            mandate=mandate.thread.number if mandate else "",
            mandate_until=mandate.ends_on if mandate else None,
            by=by,
            now=now,
            key=key,
        )


def _refresh_agenda_item_mandates(place: Place, by: Viewer, now: datetime) -> None:
    """Look up the mandate again for every undecided agenda item of the representatives' meetings."""
    meetings = Meeting.objects.filter(place=place, kind=Meeting.Kind.DELEGATES).order_by("pk")
    for meeting in meetings.exclude(state__in=[*queries.HELD_STATES, Meeting.State.CANCELLED]):
        _attach_mandates(meeting, by, now)


def on_agenda_classified(event: AgendaClassified) -> None:
    """Attach the mandates that cover a meeting's agenda."""
    _attach_mandates(Meeting.objects.get(thread__number=event.meeting), SYSTEM, event.at)


def _attach_mandates(meeting: Meeting, by: Viewer, now: datetime) -> None:
    with meeting_transaction(meeting.thread.number, by=by, now=now) as locked:
        items = locked.state.items  # with what the caller's transaction has not yet appended to the register

    for order, item in items.items():
        if item.disposition:
            continue  # its outcome is recorded

        mandate = _find_mandate_covering_agenda_item(meeting, item.subject, now)
        mandate_number = mandate.thread.number if mandate else ""
        # Setting the same category again attaches the mandate that now covers it.
        if item.mandate != mandate_number:
            set_agenda_item_topic_category(
                number=meeting.thread.number,
                order=order,
                subject=item.subject,
                party_on=item.party_on,
                party_record=item.party_record,
                by=by,
                now=now,
            )
