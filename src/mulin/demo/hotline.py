"""Demo tickets of the 12345 hotline: one answered, one finished, one promised past its deadline, one confidential."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import NamedTuple

from mulin.apps.voice.actions import evaluations, matters, tickets, unit_actions
from mulin.apps.voice.actions.photos import Photo
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.demo.clock import END, TODAY
from mulin.demo.context import DemoContext
from mulin.demo.pictures import get_demo_photo
from mulin.demo.staff import CALLBACK

COMMUNITY = "GH"
UNIT = "GH:property"
HOUR = timedelta(hours=1)
DAY = timedelta(days=1)


class TicketSpec(NamedTuple):
    """A demo hotline ticket: how many days ago it came, the days allowed for a reply, and its outcome.

    With a `title` it becomes a matter, with a `result` the work is finished, and if `assessed` the caller has rated it.
    """

    days_ago: int
    days_allowed: int
    caller: str
    words: str
    where: str
    title: str = ""
    promise: str = ""
    result: str = ""
    assessed: bool = False
    confidential: bool = False


CALLS = (
    TicketSpec(
        days_ago=9,
        days_allowed=5,
        caller="钟先生",
        words="市民反映小区东门外的窨井盖松动，车子压过去整夜响，要求尽快处理。",
        where="东门外",
        title="东门外窨井盖松动有响声",
        promise="更换井盖并加胶垫",
        result="井盖已经换新，加了胶垫，车辆通过不再有响声。",
        assessed=True,
    ),
    TicketSpec(
        days_ago=3,
        days_allowed=5,
        caller="葛女士",
        words="市民反映小区中心花园的长凳断了一根木条，老人坐着不安全。",
        where="中心花园",
        title="中心花园长凳木条断裂",
        promise="更换长凳的木条",
        result="断的木条已经换掉，其余几张长凳也检查加固了。",
    ),
    TicketSpec(
        days_ago=2,
        days_allowed=5,
        caller="邬先生",
        words="市民反映小区西侧围墙的栏杆锈断，常有人从缺口钻进来。",
        where="西侧围墙",
        title="西侧围墙栏杆锈断",
        promise="订做栏杆并焊接复原",
    ),
    TicketSpec(
        days_ago=0,
        days_allowed=4,
        caller="祁女士",
        words="市民反映楼顶有人搭棚养鸽子，气味很大，怕伤邻里和气，要求保密。",
        where="6 幢楼顶",
        confidential=True,
    ),
)
MATTERS = sum(bool(call.title) for call in CALLS)


def _seed_ticket(stage: DemoContext, index: int, call: TicketSpec) -> Iterator[datetime]:
    """Take one ticket from its arrival to its outcome, yielding the time of each step before performing it.

    The demo's clock runs many such generators (timelines) in time order, and resumes each at the time it yielded.
    """
    if call.days_ago:
        now = start_of_day(TODAY - timedelta(days=call.days_ago)) + timedelta(hours=10, minutes=12 + 7 * index)
    else:
        now = END - timedelta(minutes=100)
    yield now

    day = to_local_date(now)
    worker = stage.staff.get_worker(COMMUNITY, 0)
    unit = stage.staff.groups[UNIT]
    due = end_of_day(day + timedelta(days=call.days_allowed))
    serial_number = 417 + 38 * index  # invented, with gaps as in a real hotline's numbers
    ticket = tickets.HotlineTicket(
        number=f"DH{day:%y%m%d}{serial_number:05}",
        due_at=due,
        handed_at=now - HOUR,
        confidential=call.confidential,
    )
    number = tickets.record_hotline_ticket(
        ticket=ticket,
        words=call.words,
        community=stage.places.communities[COMMUNITY],
        where=call.where,
        name=call.caller,
        phone=f"000-0000 12{index:02}",
        heard_at=now - 2 * HOUR,
        by=worker,
        now=now,
    ).thread.number
    stage.action_count += 1
    if not call.title:
        return

    wording = {"title": call.title, "description": f"{call.title}，由热线交办。", "where": call.where}
    wording["dispatch_text"] = call.words
    matters.open_matter(number=number, category="shared", klass="ordinary", ask=unit, by=worker, now=now, **wording)  # type: ignore[arg-type]

    yield (now := now + 4 * HOUR)
    by = stage.staff.get_unit_responder(unit, 0)
    # Work that will stay unfinished is promised past the ticket's deadline.
    promised_days = 2 if call.result else call.days_allowed + 4
    promised_on = day + timedelta(days=promised_days)
    unit_actions.accept_matter(number=number, by=by, now=now)
    matter = unit_actions.make_commitment(number=number, what=call.promise, due=promised_on, by=by, now=now)
    stage.action_count += 3
    if call.result:
        yield (now := now + DAY)
        photos = [Photo(get_demo_photo(call.title, "hotline"), call.title)]
        commitment_uuid = matter.commitments.get().uuid
        unit_actions.deliver_commitment(
            number=number, commitment=commitment_uuid, text=call.result, photos=photos, by=by, now=now
        )
        stage.action_count += 1

    if call.assessed:
        yield (now := now + DAY)
        callback_worker = stage.staff.viewers[CALLBACK]
        evaluations.record_evaluation(
            voice=number, heard=True, solved=True, satisfied=5, how="phone", by=callback_worker, now=now
        )
        tickets.mark_ticket_replied(number=number, by=worker, now=now)
        stage.action_count += 2


def seed_hotline_tickets(stage: DemoContext, communities: set[str]) -> list[Iterator[datetime]]:
    """Return one timeline for each demo hotline ticket."""
    if COMMUNITY not in communities:
        return []
    return [_seed_ticket(stage, index, call) for index, call in enumerate(CALLS)]
