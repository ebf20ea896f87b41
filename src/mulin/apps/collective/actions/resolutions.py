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
from mulin.core.people.ages import compute_latest_birth_date
from mulin.core.places.queries import find_community_of_path
from mulin.core.refusals import catch_refusal, require

MATERIAL_READING_PERIOD = timedelta(days=MEMBER_ASSEMBLY.material_days)


def list_voting_members(group: str, day: date) -> list[ServingMember]:
    """Return a collective's adult members on a day.

    A member who comes of age that year and has no recorded birth date must be added by hand.
    """
    rows = queries.filter_stakes_held_on_day(
        Stake.objects.filter(books__group__uuid=group, kind=Stake.Kind.MEMBER), day
    )
    young = day.year - ADULT
    grown = rows.exclude(person__birth_date=None, person__birth_year__gte=young).exclude(birth_year__gte=young)
    grown = grown.exclude(person__birth_date__gt=compute_latest_birth_date(ADULT, day))
    grown = grown.select_related("person").order_by("pk")
    return [ServingMember(row.person, row.name) for row in grown]


def _get_or_open_next_meeting(held: BooksTransaction, codes: tuple[str, ...]) -> Meeting:
    """Return a meeting with no notice posted and enough reading time left, or open a new undated one."""
    group = held.books.group
    writer = held.writer
    coming = group.meetings.filter(state__in=[Meeting.State.WANTED, Meeting.State.NOTICED])
    for row in (
        coming.exclude(starts_at__lt=writer.now + MATERIAL_READING_PERIOD).select_related("thread").order_by("pk")
    ):
        if row.procedure.partition("@")[0] in codes and not meeting_queries.load_meeting_state(row).notices:
            return row
    place = find_community_of_path(group.place_path)
    assert place is not None  # noqa: S101  books are opened only inside one
    title = f"{group.name}：资产和收益"
    return meetings.create_meeting(
        title=title, place=place, procedure=codes[0], convenor=group, by=writer.by, now=writer.now
    )


def _put_draft_on_agenda(
    held: BooksTransaction, row: Draft, codes: tuple[str, ...], title: str, purpose: str
) -> Meeting:
    """Add or update a draft's agenda item at the next suitable meeting and send its reading material."""
    meeting = _get_or_open_next_meeting(held, codes)
    how: dict[str, Any] = {"number": meeting.thread.number, "by": held.writer.by, "now": held.writer.now}
    words: dict[str, Any] = {"title": title[:120], "about": row.thread.number, "purpose": purpose}
    motion = f"表决案：{motions.format_draft_motion(row)}" if purpose == "decide" else ""
    item = meeting.agenda.filter(about=row.thread.number).first()
    if item is None:
        item = meetings.add_agenda_item(**words, **how)
    elif motion in meeting_queries.load_meeting_state(meeting).items[item.order].material:
        return meeting
    elif (item.title, item.purpose) != (words["title"], purpose):
        meetings.correct_agenda_item(order=item.order, **words, **how)
    # The material is stored, so it is written in Chinese whatever language the actor uses.
    with translation.override("zh-hans"):
        text = _format_meeting_material(row, held.today)
    meetings.publish_agenda_item_material(order=item.order, text=f"{motion}\n{text}", **how)
    return meeting


def _format_meeting_material(row: Draft, today: date) -> str:
    """Return a draft's reading material: lease terms with nearby prices, or a plan with two years' accounts."""
    if isinstance(row, Amendment):
        return f"原因：{row.why}\n{_format_meeting_material(row.contract, today)}"
    if isinstance(row, Contract):
        said = board_text.build_lease_description(board.load_lease_summary(row, today))
        return "\n".join([row.what, *(f"{name}：{text}" for name, text in said.facts), *said.warnings])
    lines = [f"{name}：{text}" for name, text in board_text.describe_payout_plan(row)]
    lines.append(
        households.describe_collective_shares(row.books, today)
        + households.describe_payout_exclusions(row.books, today)
    )
    for first, last in ((date(today.year - 1, 1, 1), date(today.year - 1, 12, 31)), (date(today.year, 1, 1), today)):
        sums = board_text.list_account_totals(board.compute_account_summary(row.books, first, last))
        lines += ["", board_text.format_date_range(first, last), *(f"{name}：{text}" for name, text in sums)]
    return "\n".join(lines)


def propose_draft_to_meeting(*, row: Draft, procedure: str, by: Viewer, now: datetime, key: str = "") -> Meeting:
    """Put a draft contract, amendment or payout on the next meeting's agenda and publish its reading material."""
    with books_transaction(row.books, row, by=by, now=now, key=key) as held:
        if held.is_replay:
            return Meeting.objects.get(thread__number=held.earlier_result)
        require(row.state == "draft", translation.gettext("只有草案可以提交会议表决。"))
        require(procedure in motions.list_deciding_procedures(row), translation.gettext("请选择会议类别。"))
        title = row.thread.title
        if isinstance(row, Amendment):
            title += "：减免租金" if row.kind == Amendment.Kind.REMISSION else "：变更"
        meeting = _put_draft_on_agenda(held, row, (procedure,), title, "decide")
        held.store_result(meeting.thread.number)
    return meeting


def put_expiring_contracts_on_agenda(*, now: datetime) -> None:
    """Put each contract that ends within ninety days and has no successor on the next agenda, once."""
    today = to_local_date(now)
    soon = Contract.objects.filter(
        proposed_on=None, ends_on__range=(today, today + timedelta(days=law.EXPIRY_WARNING_DAYS))
    )
    if not soon.exists():  # as in nearly every tick
        return
    for row in queries.filter_expiring_leases(soon.filter(books__group__ended_on=None), today).order_by("pk"):
        with books_transaction(row.books, row, by=SYSTEM, now=now) as held:
            if row.proposed_on is None:
                _put_draft_on_agenda(
                    held, row, motions.list_deciding_procedures(row), f"{row.what}合同即将到期，商议后续安排", "hear"
                )
                row.proposed_on = held.today
                held.save_with_entry(row, "contract_ending")


def _may_meeting_decide_draft(meeting: Meeting, row: Draft) -> bool:
    if meeting.procedure.partition("@")[0] not in motions.list_deciding_procedures(row):
        return False
    if row.books.has_members:
        return meeting.convenor_id == row.books.group_id
    return row.books.place_path.startswith(meeting_queries.load_meeting_state(meeting).part)


def _find_why_resolution_not_binding(row: Draft, event: ResolutionTookEffect) -> str:
    """Return the code of the reason why a meeting's resolution does not approve a draft, or "" if it does."""
    meeting = Meeting.objects.get(thread__number=event.meeting)
    if not motions.matches_draft_motion(row, event.text):
        return "motion"
    if not _may_meeting_decide_draft(meeting, row):
        return "body"
    item = meeting_queries.load_meeting_state(meeting).items[event.item]
    # The number of an amendment is its contract's, so only the material shows that it was announced.
    announced = not isinstance(row, Amendment) or motions.format_draft_motion(row) in item.material
    return "" if item.about == row.thread.number and announced else "agenda"


def _apply_resolution_to_draft(held: BooksTransaction, row: Draft, event: ResolutionTookEffect) -> str:
    """Approve a draft contract, amendment or payout by resolution; return a reason code if impossible, else ""."""
    if isinstance(row, Amendment):
        with catch_refusal() as tried:
            amendments.validate_amendment(row)
        if tried.refusal:
            return "overtaken"
    row.resolution = event.number
    row.meeting = event.meeting
    row.item = event.item
    row.revoked = False
    row.decided_on = to_local_date(event.passed_at)
    row.in_force_on = held.today
    if isinstance(row, Amendment):
        amendments.apply_amendment(held, row)
        return ""
    if isinstance(row, Payout) and not payouts.allocate_payout_portions(held, row):
        return "no_stakes"
    held.save_with_entry(row, "allowed", resolution=event.number, own_motion=True)
    return ""


def on_resolution_took_effect(event: ResolutionTookEffect) -> None:
    """Approve a draft if the assets' owners passed its exact motion; only note any other resolution about it."""
    for number in event.matters:
        row = motions.find_undecided_draft(number)
        if row is None or row.thread.opened_at > event.passed_at:
            continue
        with books_transaction(row.books, row, by=SYSTEM, now=event.at) as held:
            if row.state == "draft" and (
                obstacle := _find_why_resolution_not_binding(row, event) or _apply_resolution_to_draft(held, row, event)
            ):
                held.record_row_hashes(row.thread, "left_undecided", [], resolution=event.number, obstacle=obstacle)


def on_resolution_revoked(event: ResolutionRevoked) -> None:
    """Withdraw the approval of the contracts, payouts and amendments that a revoked resolution decided.

    Unsigned contracts and unpaid plans wait for a new resolution; signed or paid ones are marked.
    Amendments are reverted.
    """
    for model in (Contract, Payout):
        for row in model.objects.filter(resolution=event.number).order_by("pk"):
            with books_transaction(row.books, row, by=SYSTEM, now=event.at) as held:
                row.revoked = True
                row.in_force_on = None
                if isinstance(row, Payout) and row.state == Payout.State.DECIDED:
                    payouts.stop_revoked_payout(held, row)
                held.save_with_entry(row, "disallowed", resolution=event.number)
    for amendment in Amendment.objects.filter(resolution=event.number).order_by("pk"):
        with books_transaction(amendment.books, amendment, by=SYSTEM, now=event.at) as held:
            amendments.revert_amendment(held, amendment)
