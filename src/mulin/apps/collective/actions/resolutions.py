"""Putting draft contracts, amendments and payout plans before a meeting, and applying its resolutions."""

from __future__ import annotations

from datetime import date, datetime, timedelta
from typing import Any

from django.utils import translation

from mulin.apps.collective import board, board_text, households, motions, queries
from mulin.apps.collective.actions import amendments, payouts
from mulin.apps.collective.actions.transaction import BooksTransaction, books_transaction
from mulin.apps.collective.models import Amendment, Contract, Payout, Stake
from mulin.apps.collective.motions import Draft
from mulin.apps.collective.rules import law
from mulin.core.dates import to_local_date
from mulin.core.events import ResolutionRevoked, ResolutionTookEffect
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.office_holders import ServingMember
from mulin.core.meetings import actions as meetings
from mulin.core.meetings import queries as meeting_queries
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.rules.statutory import ADULT, MEMBER_ASSEMBLY
from mulin.core.people.rules.ages import compute_latest_birth_date
from mulin.core.places.queries import find_community_of_path
from mulin.core.refusals import catch_refusal, require

MATERIAL_READING_PERIOD = timedelta(days=MEMBER_ASSEMBLY.material_days)


def list_voting_members(group: str, day: date) -> list[ServingMember]:
    """Return a collective's adult members on a day.

    A member who comes of age that year and has no recorded birth date must be added by hand.
    """
    stakes = queries.filter_stakes_held_on_day(
        Stake.objects.filter(books__group__uuid=group, kind=Stake.Kind.MEMBER), day
    )

    cutoff_year = day.year - ADULT
    # The birth year decides only where no birth date is recorded.
    adult_stakes = stakes.exclude(person__birth_date=None, person__birth_year__gte=cutoff_year)
    adult_stakes = adult_stakes.exclude(birth_year__gte=cutoff_year)  # members who are not registered residents
    adult_stakes = adult_stakes.exclude(person__birth_date__gt=compute_latest_birth_date(ADULT, day))
    adult_stakes = adult_stakes.select_related("person").order_by("pk")
    return [ServingMember(stake.person, stake.name) for stake in adult_stakes]


def _get_procedure_code(meeting: Meeting) -> str:
    code, _at, _version = meeting.procedure.partition("@")  # stored as code@version
    return code


def _get_or_open_next_meeting(locked: BooksTransaction, codes: tuple[str, ...]) -> Meeting:
    """Return a meeting with no notice posted and enough reading time left, or open a new undated one."""
    group = locked.books.group
    writer = locked.writer
    coming_meetings = group.meetings.filter(state__in=[Meeting.State.WANTED, Meeting.State.NOTICED])
    timely_meetings = coming_meetings.exclude(starts_at__lt=writer.now + MATERIAL_READING_PERIOD)
    for meeting in timely_meetings.select_related("thread").order_by("pk"):
        if _get_procedure_code(meeting) in codes and not meeting_queries.load_meeting_state(meeting).notices:
            return meeting

    place = find_community_of_path(group.place_path)
    assert place is not None  # noqa: S101  books are opened only inside one
    title = f"{group.name}：资产和收益"
    return meetings.create_meeting(
        title=title, place=place, procedure=codes[0], convenor=group, by=writer.by, now=writer.now
    )


def _put_draft_on_agenda(
    locked: BooksTransaction, draft: Draft, codes: tuple[str, ...], title: str, purpose: str
) -> Meeting:
    """Add or update a draft's agenda item at the next suitable meeting and send its reading material.

    `codes` are the procedures under which a meeting may take it. `purpose` is "decide" for a vote, or "hear".
    """
    meeting = _get_or_open_next_meeting(locked, codes)
    action_kwargs: dict[str, Any] = {"number": meeting.thread.number, "by": locked.writer.by, "now": locked.writer.now}
    item_fields: dict[str, Any] = {"title": title[:120], "about": draft.thread.number, "purpose": purpose}
    motion = f"表决案：{motions.format_draft_motion(draft)}" if purpose == "decide" else ""

    agenda_item = meeting.agenda.filter(about=draft.thread.number).first()
    if agenda_item is None:
        agenda_item = meetings.add_agenda_item(**item_fields, **action_kwargs)
    else:
        sent_material = meeting_queries.load_meeting_state(meeting).items[agenda_item.order].material
        if not motion or motion in sent_material:  # there is nothing new to send
            return meeting
        if (agenda_item.title, agenda_item.purpose) != (item_fields["title"], purpose):
            meetings.correct_agenda_item(order=agenda_item.order, **item_fields, **action_kwargs)

    # The material is stored, so it is written in Chinese whatever language the actor uses.
    with translation.override("zh-hans"):
        text = _format_meeting_material(draft, locked.today)

    meetings.publish_agenda_item_material(order=agenda_item.order, text=f"{motion}\n{text}", **action_kwargs)
    return meeting


def _format_meeting_material(draft: Draft, today: date) -> str:
    """Return a draft's reading material: lease terms with nearby prices, or a plan with two years' accounts."""
    if isinstance(draft, Amendment):
        return f"原因：{draft.why}\n{_format_meeting_material(draft.contract, today)}"
    if isinstance(draft, Contract):
        description = board_text.build_lease_description(board.load_lease_summary(draft, today))
        return "\n".join([draft.what, *(f"{name}：{text}" for name, text in description.facts), *description.warnings])

    lines = [f"{name}：{text}" for name, text in board_text.describe_payout_plan(draft)]
    lines.append(
        households.describe_collective_shares(draft.books, today)
        + households.describe_payout_exclusions(draft.books, today)
    )
    last_year = (date(today.year - 1, 1, 1), date(today.year - 1, 12, 31))
    this_year = (date(today.year, 1, 1), today)
    for first, last in (last_year, this_year):
        totals = board_text.list_account_totals(board.compute_account_summary(draft.books, first, last))
        lines += ["", board_text.format_date_range(first, last), *(f"{name}：{text}" for name, text in totals)]

    return "\n".join(lines)


def require_draft(row: Draft) -> None:
    """Refuse to put to a meeting what is no longer a draft."""
    require(row.state == "draft", translation.gettext("只有草案可以提交会议表决。"))


def propose_draft_to_meeting(*, row: Draft, procedure: str, by: Viewer, now: datetime, key: str = "") -> Meeting:
    """Put a draft contract, amendment or payout on the next meeting's agenda and publish its reading material."""
    with books_transaction(row.books, row, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return Meeting.objects.get(thread__number=locked.earlier_result)

        require_draft(row)
        require(procedure in motions.list_deciding_procedures(row), translation.gettext("请选择会议类别。"))
        title = row.thread.title
        if isinstance(row, Amendment):
            title += "：减免租金" if row.kind == Amendment.Kind.REMISSION else "：变更"

        meeting = _put_draft_on_agenda(locked, row, codes=(procedure,), title=title, purpose="decide")
        locked.store_result(meeting.thread.number)

    return meeting


def put_expiring_contracts_on_agenda(*, now: datetime) -> None:
    """Put each contract that ends within ninety days and has no successor on the next agenda, once."""
    today = to_local_date(now)
    expiring_contracts = Contract.objects.filter(
        proposed_on=None, ends_on__range=(today, today + timedelta(days=law.EXPIRY_WARNING_DAYS))
    )
    if not expiring_contracts.exists():  # as in nearly every tick
        return

    leases = queries.filter_expiring_leases(expiring_contracts.filter(books__group__ended_on=None), today)
    for contract in leases.order_by("pk"):
        with books_transaction(contract.books, contract, by=SYSTEM, now=now) as locked:
            if contract.proposed_on is None:  # checked again, as the transaction has reloaded the row
                _put_draft_on_agenda(
                    locked,
                    contract,
                    codes=motions.list_deciding_procedures(contract),
                    title=f"{contract.what}合同即将到期，商议后续安排",
                    purpose="hear",
                )
                contract.proposed_on = locked.today
                locked.save_with_entry(contract, "contract_ending")


def _may_meeting_decide_draft(meeting: Meeting, draft: Draft) -> bool:
    """Return whether the assets' owners held the meeting, and under a procedure that may decide the draft.

    Books belong either to a collective with shareholding members or to the homeowners of a housing estate.
    A collective decides at a meeting that it convenes itself. Homeowners meet by area, so the books must lie
    within the area that met.
    """
    if _get_procedure_code(meeting) not in motions.list_deciding_procedures(draft):
        return False

    belongs_to_collective = draft.books.has_members
    if belongs_to_collective:
        return meeting.convenor_id == draft.books.group_id

    meeting_area_path = meeting_queries.load_meeting_state(meeting).part  # such as a compound or one building
    return draft.books.place_path.startswith(meeting_area_path)


def _find_why_resolution_not_binding(draft: Draft, event: ResolutionTookEffect) -> str:
    """Return the code of the reason why a meeting's resolution does not approve a draft, or "" if it does."""
    meeting = Meeting.objects.get(thread__number=event.meeting)
    if not motions.matches_draft_motion(draft, event.text):
        return "motion"
    if not _may_meeting_decide_draft(meeting, draft):
        return "body"

    agenda_item = meeting_queries.load_meeting_state(meeting).items[event.item]
    # The number of an amendment is its contract's, so only the material shows that it was announced.
    was_announced = not isinstance(draft, Amendment) or motions.format_draft_motion(draft) in agenda_item.material
    if agenda_item.about != draft.thread.number or not was_announced:
        return "agenda"

    return ""


def _copy_resolution_to_draft(draft: Draft, event: ResolutionTookEffect, today: date) -> None:
    """Set the fields that say which resolution approved the draft and when, without saving them."""
    draft.resolution = event.number
    draft.meeting = event.meeting
    draft.item = event.item
    draft.revoked = False
    draft.decided_on = to_local_date(event.passed_at)
    draft.in_force_on = today


def _apply_resolution_to_amendment(locked: BooksTransaction, amendment: Amendment, event: ResolutionTookEffect) -> str:
    """Approve and apply an amendment and return "", or return "overtaken" if it is no longer valid for its contract."""
    with catch_refusal() as caught:
        amendments.validate_amendment(amendment)
    if caught.refusal:
        return "overtaken"

    _copy_resolution_to_draft(amendment, event, locked.today)
    amendments.apply_amendment(locked, amendment)
    return ""


def _apply_resolution_to_draft(locked: BooksTransaction, draft: Draft, event: ResolutionTookEffect) -> str:
    """Approve a draft contract, amendment or payout by resolution; return a reason code if impossible, else "".

    When a reason code is returned, the draft has not been saved and so remains unapproved in the database.
    """
    if isinstance(draft, Amendment):
        return _apply_resolution_to_amendment(locked, draft, event)

    # A payout is divided by the stakes held on `decided_on`, so that field has to be set first.
    _copy_resolution_to_draft(draft, event, locked.today)
    if isinstance(draft, Payout) and not payouts.allocate_payout_portions(locked, draft):
        return "no_stakes"

    locked.save_with_entry(draft, "allowed", resolution=event.number, own_motion=True)
    return ""


def on_resolution_took_effect(event: ResolutionTookEffect) -> None:
    """Approve a draft if the assets' owners passed its exact motion; only note any other resolution about it."""
    for number in event.matters:
        draft = motions.find_undecided_draft(number)
        if draft is None or draft.thread.opened_at > event.passed_at:
            continue

        with books_transaction(draft.books, draft, by=SYSTEM, now=event.at) as locked:
            if draft.state != "draft":
                continue

            obstacle = _find_why_resolution_not_binding(draft, event)
            if not obstacle:
                obstacle = _apply_resolution_to_draft(locked, draft, event)
            if obstacle:
                locked.record_row_hashes(
                    draft.thread, "left_undecided", rows=[], resolution=event.number, obstacle=obstacle
                )


def on_resolution_revoked(event: ResolutionRevoked) -> None:
    """Withdraw the approval of the contracts, payouts and amendments that a revoked resolution decided.

    Unsigned contracts and unpaid plans wait for a new resolution; signed or paid ones are marked.
    Amendments are reverted.
    """
    for model in (Contract, Payout):
        for contract_or_payout in model.objects.filter(resolution=event.number).order_by("pk"):
            with books_transaction(contract_or_payout.books, contract_or_payout, by=SYSTEM, now=event.at) as locked:
                contract_or_payout.revoked = True
                contract_or_payout.in_force_on = None
                if isinstance(contract_or_payout, Payout) and contract_or_payout.state == Payout.State.DECIDED:
                    payouts.stop_revoked_payout(locked, contract_or_payout)
                locked.save_with_entry(contract_or_payout, "disallowed", resolution=event.number)

    for amendment in Amendment.objects.filter(resolution=event.number).order_by("pk"):
        with books_transaction(amendment.books, amendment, by=SYSTEM, now=event.at) as locked:
            amendments.revert_amendment(locked, amendment)
