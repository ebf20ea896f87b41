"""Bringing a contract or a plan before the owners, and hearing what they resolved."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from django.utils import translation

from mulin.apps.collective import board, queries, wording
from mulin.apps.collective.actions import payouts
from mulin.apps.collective.actions.transaction import Held, keeping
from mulin.apps.collective.models import Books, Contract, Payout, Stake
from mulin.apps.collective.rules import law
from mulin.core.events import ResolutionRevoked, ResolutionTookEffect
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.serving import Member
from mulin.core.meetings import actions as meetings
from mulin.core.meetings import queries as sittings
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.rules.statutory import ADULT, MEMBER_ASSEMBLY, MEMBER_DELEGATES
from mulin.core.places.queries import community_of
from mulin.core.records.days import local_day
from mulin.core.refusals import need

OWNERS = "owners_major"  # trading with the common parts is a major matter (Civil Code 278)
LIES_OPEN = timedelta(days=MEMBER_ASSEMBLY.material_days)


def procedures(books: Books) -> tuple[str, ...]:
    """The meetings that may decide for this group."""
    return (MEMBER_ASSEMBLY.code, MEMBER_DELEGATES.code) if books.has_members else (OWNERS,)


def adults(group: str, day: date) -> list[Member]:
    """The members with a vote. Who comes of age that year is added by hand, when her birthday has been checked."""
    rows = queries.on(Stake.objects.filter(books__group__uuid=group), day)
    grown = rows.exclude(person__birth_year__gte=day.year - ADULT).select_related("person").order_by("pk")
    return [Member(row.person, row.name) for row in grown]


def _next_meeting(held: Held, codes: tuple[str, ...]) -> Meeting:
    """One whose notice does not hang yet and that leaves the days for reading; else a new one without a day."""
    group, writer = held.books.group, held.writer
    coming = group.meetings.filter(state__in=[Meeting.State.WANTED, Meeting.State.NOTICED])
    for row in coming.exclude(starts_at__lt=writer.now + LIES_OPEN).select_related("thread").order_by("pk"):
        if row.procedure.partition("@")[0] in codes and not sittings.state(row).notices:
            return row
    place = community_of(group.place_path)
    assert place is not None  # noqa: S101  books are opened only inside one
    title = f"{group.name}：资产和收益"
    return meetings.open_meeting(
        title=title, place=place, procedure=codes[0], convenor=group, by=writer.by, now=writer.now
    )


def _put(held: Held, row: Contract | Payout, codes: tuple[str, ...], title: str, purpose: str) -> Meeting:
    meeting, by, now = _next_meeting(held, codes), held.writer.by, held.writer.now
    if not meeting.agenda.filter(about=row.thread.number).exists():
        number = meeting.thread.number
        item = meetings.add_item(
            number=number, title=title[:120], about=row.thread.number, purpose=purpose, by=by, now=now
        )
        with translation.override("zh-hans"):
            text = _material(row, held.today)
        meetings.send_material(number=number, order=item.order, text=text, by=by, now=now)
    return meeting


def _material(row: Contract | Payout, today: date) -> str:
    """The terms beside their neighbours' prices; for a sharing out, the plan and the accounts of this year and last."""
    if isinstance(row, Contract):
        said = wording.lease(board.lease(row, today))
        return "\n".join([row.what, *(f"{name}：{text}" for name, text in said.facts), *said.warnings])
    lines = [f"{name}：{text}" for name, text in wording.plan(row)]
    for first, last in ((date(today.year - 1, 1, 1), date(today.year - 1, 12, 31)), (date(today.year, 1, 1), today)):
        sums = wording.sums(board.account(row.books, first, last))
        lines += ["", wording.span(first, last), *(f"{name}：{text}" for name, text in sums)]
    return "\n".join(lines)


def propose(*, row: Contract | Payout, procedure: str, by: Viewer, now: datetime, key: str = "") -> Meeting:
    """Put a draft on the agenda of the next such meeting; what there is to read lies open from now."""
    with keeping(row.books, row, by=by, now=now, key=key) as held:
        if held.again is not None:
            return Meeting.objects.get(thread__number=held.again)
        need(row.state == "draft", translation.gettext("只有草案才要交会议决定。"))
        need(procedure in procedures(held.books), translation.gettext("请选一种会。"))
        meeting = _put(held, row, (procedure,), row.thread.title, "decide")
        held.made = meeting.thread.number
    return meeting


def propose_ending(*, now: datetime) -> None:
    """Contracts that end within ninety days, with nothing drafted to follow, go on the next agenda once."""
    today = local_day(now)
    soon = Contract.objects.filter(proposed_on=None, ends_on__range=(today, today + timedelta(days=law.ENDING_DAYS)))
    if not soon.exists():  # as in nearly every tick
        return
    for row in queries.ending(soon.filter(books__group__ended_on=None), today).order_by("pk"):
        with keeping(row.books, row, by=SYSTEM, now=now) as held:
            if row.proposed_on is None:
                _put(held, row, procedures(held.books), f"{row.what}快到期了，以后怎么办", "hear")
                row.proposed_on = held.today
                held.save(row, "contract_ending")


def _may_decide(meeting: Meeting, books: Books) -> bool:
    if meeting.procedure.partition("@")[0] not in procedures(books):
        return False
    if books.has_members:
        return meeting.convenor_id == books.group_id
    return books.place_path.startswith(sittings.state(meeting).part)


def on_took_effect(event: ResolutionTookEffect) -> None:
    """A draft keeps the number of a resolution about it, if its own owners passed that after it was written."""
    for model in (Contract, Payout):
        drafts = model.objects.filter(thread__number__in=event.matters, thread__opened_at__lte=event.passed_at)
        for row in drafts.filter(state="draft").order_by("pk"):
            with keeping(row.books, row, by=SYSTEM, now=event.at) as held:
                meeting = Meeting.objects.get(thread__number=event.meeting)
                if row.state != "draft" or not _may_decide(meeting, held.books):
                    continue
                row.resolution, row.meeting, row.item, row.revoked = event.number, event.meeting, event.item, False
                row.decided_on, row.in_force_on = local_day(event.passed_at), held.today
                if isinstance(row, Payout):
                    payouts.share(held, row)
                held.save(row, "allowed", resolution=event.number)


def on_revoked(event: ResolutionRevoked) -> None:
    """What has not happened yet waits for a new resolution; what has is marked."""
    for model in (Contract, Payout):
        for row in model.objects.filter(resolution=event.number).order_by("pk"):
            with keeping(row.books, row, by=SYSTEM, now=event.at) as held:
                row.revoked, row.in_force_on = True, None
                if isinstance(row, Payout) and row.state == Payout.State.DECIDED:
                    payouts.take_back(held, row)
                held.save(row, "disallowed", resolution=event.number)
