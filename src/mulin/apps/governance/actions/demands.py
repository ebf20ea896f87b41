"""Residents' signed demands for a meeting; the decisive signature creates the meeting in the same transaction."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import asdict
from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.apps.governance import queries, rules
from mulin.apps.governance.actions.numbered_records import (
    lock_governance_record,
    open_governance_thread,
    save_governance_record,
)
from mulin.apps.governance.models import Demand, Signature
from mulin.core.access.capabilities import SUPERVISE
from mulin.core.access.past_places import find_home_community, locate_place_on
from mulin.core.dates import to_act_moment, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.meetings import actions as meetings
from mulin.core.meetings import audience
from mulin.core.meetings.actions.eligibility import require_eligible_voter
from mulin.core.meetings.actions.scheduling import LONGEST_TITLE, clean_required_line
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.rules.statutory import ADULT
from mulin.core.notifications import direct_recipients
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import is_community_alone
from mulin.core.records import idempotency
from mulin.core.records.act_days import require_day_since
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Refusal, require

MAX_OPEN_DEMANDS_PER_PERSON = 3


def start_meeting_demand(
    *,
    place: Place,
    body: str,
    topic: str,
    person: Person,
    by: Viewer,
    now: datetime,
    area: Place | None = None,
    of_age: bool = False,
    on: date | None = None,
    key: str = "",
) -> Demand:
    """Start collecting signatures for a meeting, with `person` first; only an owners' meeting has an `area`.

    `of_age` says that the signer's birthday was checked.
    """
    is_owners_meeting = body == Demand.Body.OWNERS
    has_area = area is not None
    require(is_owners_meeting == has_area, _("业主大会须选择小区或楼栋，其他会议无需选择。"))
    topic = clean_required_line(topic, LONGEST_TITLE, _("请填写议题。"))

    day = on or to_local_date(now)
    community_of_day = find_home_community(person, place, day) or place
    if area:
        area = community_of_day if area == place else locate_place_on(area, day, "voice.record", by)
    place = community_of_day

    with write_to_register(by=by, now=now) as writer:
        if (earlier_number := idempotency.claim_form_token(key, now=now)) is not None:
            return lock_governance_record(Demand, earlier_number)

        thread = open_governance_thread(writer, "demand", "联名提议开会", place)
        signed_at = to_act_moment(on, now)
        writer.update_thread(thread, opened_at=signed_at)
        open_demands = Demand.objects.filter(place=place, state=Demand.State.OPEN)
        same_demands = open_demands.filter(body=body, area=area or place, topic=topic)
        require(not same_demands.exists(), _("该议题已有联名提议，请在已有的提议上签名。"))
        own_demands = open_demands.filter(signatures__person=person, signatures__first=True)
        require(
            own_demands.count() < MAX_OPEN_DEMANDS_PER_PERSON,
            _("每人最多同时发起 %(n)s 份联名提议。") % {"n": MAX_OPEN_DEMANDS_PER_PERSON},
        )

        demand = Demand.objects.create(thread=thread, place=place, area=area or place, body=body, topic=topic)
        _add_signatures(writer, demand, [person], signed_at, of_age=of_age, first=True)
        _recount_demand_signatures(writer, demand, "demand_started", on)
        idempotency.store_form_token_result(key, thread.number)

    return demand


def sign_meeting_demand(
    *, number: str, people: Sequence[Person], by: Viewer, now: datetime, of_age: bool = False, on: date | None = None
) -> int:
    """Add signatures to a demand for a meeting, one's own or from a sheet, and return how many are new."""
    with write_to_register(by=by, now=now) as writer:
        demand = lock_governance_record(Demand, number)
        signers = set(queries.list_demand_signers(demand))
        new_signers = [person for person in dict.fromkeys(people) if person not in signers]
        if new_signers:
            _add_signatures(writer, demand, new_signers, to_act_moment(on, now), of_age=of_age)
            _recount_demand_signatures(writer, demand, "demand_signed", on)
    return len(new_signers)


def withdraw_demand_signature(
    *, number: str, person: Person, by: Viewer, now: datetime, on: date | None = None
) -> None:
    """Remove a signature from an open demand, notifying the signer if somebody else removed it."""
    with write_to_register(by=by, now=now) as writer:
        demand = lock_governance_record(Demand, number)
        _require_editable_demand(demand, by, [person])
        signature = demand.signatures.filter(person=person).first()
        if signature is None:
            raise Refusal(_("名单中没有此人。"))

        require_day_since(on, signature.at, now)
        signature.delete()
        _recount_demand_signatures(writer, demand, "demand_withdrawn", on)
        if str(person.uuid) != by.person:
            _notify_about_demand(demand, [person], "您的签名已撤回。如非本人意愿，您可以重新签名。", now)


def choose_stop_permission() -> str:
    """Return the permission to stop a demand: the office's, or where there is none the resident supervisor's."""
    return SUPERVISE if is_community_alone() else "office.see"


def stop_meeting_demand(*, number: str, reason: str, by: Viewer, now: datetime) -> None:
    """Stop an abusive demand and erase its topic; the committee may not, as the demand addresses it."""
    with write_to_register(by=by, now=now) as writer:
        demand = lock_governance_record(Demand, number)
        require_permission_at(by, choose_stop_permission(), demand.place.path)
        _require_editable_demand(demand, by, people=[])

        demand.reason = clean_required_line(reason, 200, _("请填写原因。"))
        # The notification quotes the topic, so it is sent before the topic is erased.
        stopper = "居务监督员" if is_community_alone() else "街道"
        _notify_about_demand(
            demand, queries.list_demand_signers(demand), f"{stopper}已停止本次联名：{demand.reason}", now
        )
        demand.state = Demand.State.CLOSED
        demand.topic = ""
        save_governance_record(writer, demand, "demand_stopped", demand.state)


def require_demand_reached(demand: Demand) -> None:
    """Refuse to convene the meeting unless its demand has enough signatures and is waiting for it."""
    require(demand.state == Demand.State.REACHED, _("联名人数尚未达到要求。"))


def convene_demanded_meeting(*, number: str, by: Viewer, now: datetime) -> Meeting:
    """Return the meeting for a successful demand, creating one if none of the demanded kind exists."""
    with write_to_register(by=by, now=now):
        demand = lock_governance_record(Demand, number)
        require_permission_at(by, "meeting.call", demand.place.path)
        require_demand_reached(demand)
        if existing_meeting := queries.list_demanded_meetings(number, demand.body).first():
            return existing_meeting

        committee = Group.objects.filter(kind=GroupKind.COMMITTEE, place=demand.place, ended_on=None).first()
        meeting = meetings.create_meeting(
            title=demand.topic, place=demand.place, procedure=demand.procedure, convenor=committee, by=by, now=now
        )
        meetings.add_agenda_item(number=meeting.thread.number, title=demand.topic, about=number, by=by, now=now)

    return meeting


def list_demand_signer_recipients(topics: audience.AgendaTopics) -> Iterator[audience.Recipient]:
    """Yield the signers of the demands on a meeting's agenda, who are notified of its date and result."""
    for demand in Demand.objects.filter(thread__number__in=topics.numbers):
        for signer in queries.list_demand_signers(demand):
            yield audience.Recipient(direct_recipients.build_person_addressee(signer))


def require_demand_open(demand: Demand) -> None:
    """Refuse to change a demand that no longer collects signatures."""
    require(demand.state == Demand.State.OPEN, _("该联名已结束，不能修改。"))


def _require_editable_demand(demand: Demand, by: Viewer, people: Sequence[Person]) -> None:
    """Refuse a demand that is no longer open; whoever signs or withdraws for other people needs a permission."""
    if any(str(person.uuid) != by.person for person in people):
        require_permission_at(by, "voice.record", demand.place.path)
    require_demand_open(demand)


def _add_signatures(
    writer: RegisterWriter,
    demand: Demand,
    people: Sequence[Person],
    signed_at: datetime,
    *,
    of_age: bool,
    first: bool = False,
) -> None:
    _require_editable_demand(demand, writer.by, people)
    day = to_local_date(signed_at)
    representatives = queries.list_representatives(demand.place, day)
    for person in people:
        require_eligible_voter(person, path=demand.area.path, age=ADULT, day=day, of_age=of_age)
        if demand.body == Demand.Body.DELEGATES:
            require(
                any(representative.is_same_person(person.pk, person.name) for representative in representatives),
                _("%(name)s 不是已登记的代表，不能提议召开代表会议。可改为提议召开居民（村民）会议。")
                % {"name": person.name},
            )

    Signature.objects.bulk_create(
        Signature(demand=demand, person=signer, first=first, recorded_by=writer.by.ref, at=signed_at)
        for signer in people
    )


def _recount_demand_signatures(writer: RegisterWriter, demand: Demand, verb: str, on: date | None = None) -> None:
    """Count the signatures anew and save the demand under the entry type `verb`; enough of them convene the meeting."""
    # Signers and residents are those of the last step's day, however late its sheet was typed.
    today = to_local_date(writer.now)
    signature_days = map(to_local_date, demand.signatures.values_list("at", flat=True))
    day = max([on or today, *signature_days])
    # There is one count for each method of counting signers, and enough signatures by any one method suffice.
    signature_counts = list(queries.count_valid_demand_signatures(demand, day, today=today))
    demand.counts = [asdict(signature_count) for signature_count in signature_counts]

    # A demand that has lost its last signature is closed, and its topic erased.
    if not demand.signatures.exists():
        demand.state = Demand.State.CLOSED
        demand.topic = ""
    elif any(signature_count.missing == 0 for signature_count in signature_counts):
        demand.state = Demand.State.REACHED
        demand.due_on = day + rules.CALL_WITHIN
        verb = "demand_reached"

    save_governance_record(writer, demand, verb, demand.state, on)
    if demand.state == Demand.State.REACHED:
        convene_demanded_meeting(number=demand.thread.number, by=SYSTEM, now=writer.now)
        _notify_about_demand(
            demand, queries.list_demand_signers(demand), "联名已达法定人数，会议日期确定后将通知您。", writer.now
        )


def _notify_about_demand(demand: Demand, people: Iterable[Person], news: str, now: datetime) -> None:
    text = f"提议开会商量“{audience.shorten_title(demand.topic)}”：{news}"
    recipients = [audience.Recipient(direct_recipients.build_person_addressee(person)) for person in people]
    audience.notify_recipients(recipients, about=demand.thread.number, text=text, now=now)
