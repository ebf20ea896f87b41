"""Stories of meetings, their matters and the newspaper. Each yields the days until it goes on.

`street.do` runs an action as the viewer given after it, or else as the first of the staff who may.
`world.gh` is the urban community and `world.yx` the village.
`street.is_nth_call(3, label)` is true every third time that it is asked with that label, so that rare turns do occur.
"""

from __future__ import annotations

from datetime import timedelta
from functools import partial
from uuid import UUID

from mulin.apps.deliberation import actions as room
from mulin.apps.deliberation.actions import objections, opinions
from mulin.apps.press.actions import article_review, articles, issue_publishing, issues
from mulin.apps.press.rules.blocks import Paragraph
from mulin.apps.voice.actions import evaluations, intake, matters, unit_actions
from mulin.apps.voice.models import Commitment
from mulin.core.groups.models import Group
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.actions.convening import CallDetails
from mulin.core.meetings.actions.postponing import cancel_meeting
from mulin.core.meetings.models import Listed
from mulin.core.meetings.rules import ChannelCount, Procedure
from mulin.core.places.models import Place
from tests.project.year.street import Story, Street
from tests.world import build_jpeg

# For each procedure that keeps a roll (by `Procedure.eligible`), the capacity in which people are listed on it.
CAPACITY = {
    "representatives": "representative",
    "delegates": "representative",
    "owners": "owner",
    "members": "member",
    "party": "party",
    "affected": "affected",
}
SEAT_HOLDERS = 4  # the first residents of each community, whom `Street` puts on its committee and its supervisors


def _open_matter(street: Street, place: Place) -> str:
    """Open a matter that a random resident reports, and return its number."""
    person = street.dice.choice(street.list_residents(place))
    voice_fields = {"words": "楼道灯不亮", "channel": "counter", "speaker": intake.Speaker(person=person)}
    recorded = street.do(intake.record_voice, place=person.place, **voice_fields)
    number = recorded.voice.thread.number
    street.do(
        matters.open_matter, number=number, title="楼道灯", description="不亮", category="shared", klass="complex"
    )
    return number


def _deliver_and_evaluate(street: Street, number: str) -> Story:
    for commitment in Commitment.objects.filter(matter__thread__number=number, delivered_at=None, dropped_at=None):
        street.do(
            unit_actions.deliver_commitment,
            number=number,
            commitment=commitment.uuid,
            text="好了",
            photos=[unit_actions.Photo(build_jpeg())],
        )

    yield 2
    street.do(
        evaluations.record_evaluation,
        voice=number,
        heard=True,
        solved=street.happens_by_chance(0.7),
        satisfied=3,
        how="phone",
    )


def _draw_unit_other_than_property(street: Street) -> Group:
    """Draw a unit of the whole sub-district, as suits either place; the property company belongs to `world.gh` only."""
    _property_company, *other_units = street.units
    return street.dice.choice(other_units)


def _call_meeting(street: Street, procedure: Procedure, place: Place, matter_number: str, days_ahead: int) -> str:
    """Prepare a meeting as its procedure requires, post the notice, and return the meeting's number."""
    # `convenes` lists the kinds of group that may call such a meeting.
    convening_kind = "committee" if "committee" in procedure.convenes else procedure.convenes[0]
    convenor = street.get_group(convening_kind, place)
    new_meeting = street.do(
        meetings.create_meeting, title=procedure.title, procedure=procedure.code, place=place, convenor=convenor
    )

    # Two agenda items: the first is about the matter, the second about none. The second may be postponed, and the
    # auditor then looks for it on a later agenda by its title, so that title is made unique.
    do = partial(street.do, number=new_meeting.thread.number)
    do(meetings.add_agenda_item, title="楼道灯", about=matter_number)
    do(meetings.publish_agenda_item_material, order=1, text="两种报价")
    do(meetings.add_agenda_item, title=f"第{new_meeting.pk}处晾衣架", about="")
    do(meetings.publish_agenda_item_material, order=2, text="两种报价")

    if procedure.consent:
        do(meetings.record_mediation_consent, given=True)
    # An assembly ("all") and its representatives ("delegated") take an unclassified item to concern everybody, and may
    # vote on such an item only after the Party body has discussed it. An everyday item needs no such step.
    is_assembly_or_its_representatives = procedure.powers in {"all", "delegated"}
    if is_assembly_or_its_representatives:
        do(meetings.classify_agenda_item, order=1, subject="everyday")

    details = _build_call_details(procedure, place)
    # `eligible` says who may vote. If all residents or households may, only their number is recorded, and no roll.
    is_open_to_all = procedure.eligible in {"residents", "households"}
    entitled_count = len(street.list_residents(place)) if is_open_to_all else None
    starts_at = street.now + timedelta(days=days_ahead)
    do(meetings.call_meeting, starts_at=starts_at, room="二楼", particulars=details, entitled=entitled_count)

    if procedure.eligible in CAPACITY:
        do(meetings.add_to_meeting_roll, lines=_draw_roll(street, procedure, place))

    do(meetings.invite_to_meeting, unit=_draw_unit_other_than_property(street))
    do(meetings.record_notice_posted, posted_at=street.now, where="公开栏")
    return new_meeting.thread.number


def _draw_roll(street: Street, procedure: Procedure, place: Place) -> list[meetings.NewRollLine]:
    """Draw eight residents without a seat, or more if the procedure requires more representatives."""
    ordinary_residents = street.list_residents(place)[SEAT_HOLDERS:]
    roll_size = max(8, procedure.representatives_least)
    people = street.dice.sample(ordinary_residents, roll_size)
    return [meetings.NewRollLine(CAPACITY[procedure.eligible], person, affected=True) for person in people]


def _build_call_details(procedure: Procedure, place: Place) -> CallDetails:
    """Fill in only the details that this procedure asks for."""
    # Where only a part of the place meets, it is building 3, in which `Street` houses the residents that it adds.
    building = Place.objects.get(path=f"{place.path}3/") if procedure.of_part else None
    women = 4 if procedure.women_share else 0
    square_metres = 800 if procedure.by_area else 0
    return CallDetails(part=building, women=women, area=square_metres)


def _seat_attendees(street: Street, number: str, procedure: Procedure, place: Place) -> list[UUID]:
    """Sign in the roll, or enough residents if there is none, choose a chair, and return the members' seats."""
    do = partial(street.do, number=number)
    people = street.list_residents(place)
    lines = Listed.objects.filter(meeting__thread__number=number, person__left_on=None).order_by("pk")
    seats = [do(meetings.sign_in_attendee, listed=line.uuid).uuid for line in lines]
    if not seats:
        # A quorum is a share of the residents who lived there when the meeting was called. Some may have left since,
        # so five are added to today's number to be safe. `least` gives the fewest people who make up that share: for
        # a quorum of one third, 14 of 40.
        residents_at_most = len(people) + 5
        attendee_count = procedure.quorum.least(residents_at_most) if procedure.quorum else 6
        attendees = people[SEAT_HOLDERS : SEAT_HOLDERS + attendee_count]
        seats = [do(meetings.sign_in_attendee, person=person).uuid for person in attendees]

    # `supervisor_chairs` says that the supervisory committee presides, as at an appraisal, and `neutral_chair` that the
    # chair takes no part in the debate. In both cases a supervisor comes as a guest to chair, instead of a member.
    needs_outside_chair = procedure.supervisor_chairs or procedure.neutral_chair
    if needs_outside_chair:
        supervisor = people[1]  # the first resident is on the committee, the next three are supervisors
        chair_seat = do(meetings.sign_in_attendee, person=supervisor, capacity="guest").uuid
    else:
        chair_seat = seats[-1]
    do(meetings.record_meeting_chair, seat=chair_seat)
    return seats


def meeting(street: Street, procedure: Procedure, *, fickle: bool = False) -> Story:
    """From the call to the signed minutes. A fickle one may be moved or called off."""
    place = street.world.yx if procedure.held_in == "village" else street.world.gh
    matter_number = _open_matter(street, place)
    days_ahead = procedure.notice_days + 5
    number = _call_meeting(street, procedure, place, matter_number, days_ahead)
    do = partial(street.do, number=number)
    if fickle:
        yield 1
        if street.is_nth_call(3, "cancelled"):
            do(cancel_meeting, reason="下大雪")
            return
        do(meetings.call_meeting, starts_at=street.now + timedelta(days=days_ahead), room="一楼")
        do(meetings.record_notice_posted, posted_at=street.now, where="公开栏")

    yield days_ahead
    # Each day's clock starts at the same time and gains a second with each action, so it may still be short of the
    # meeting's start. Half an hour later it is past it.
    street.now += timedelta(minutes=30)
    seats = _seat_attendees(street, number, procedure, place)
    do(meetings.open_meeting_sitting)
    if procedure.answer_opinions:
        opinion = do(opinions.record_opinion, item=1, seat=seats[0], side="against", text="太亮")
        do(opinions.answer_opinion, opinion=opinion.uuid, answer="partly", reason="换小一点的")

    if procedure.majority:
        motion = _pass_motion(street, number, procedure, seats)
        street.begin(resolution(street, number, motion, about=matter_number), later=1)

    do(meetings.record_agenda_item_result, order=1, text="照大家说的办。")
    do(meetings.record_agenda_item_result, order=2, text="再看看。", postponed=street.happens_by_chance(0.3))
    do(meetings.close_meeting)
    yield 2
    do(meetings.post_minutes, text="议了两件事。")
    yield 3
    refusing_seat, *signing_seats = seats
    do(meetings.confirm_minutes, version=1, signed=signing_seats, refused=[refusing_seat])


def _pass_motion(street: Street, number: str, procedure: Procedure, seats: list[UUID]) -> UUID:
    """Pass a motion on the first agenda item, with one vote against."""
    do = partial(street.do, number=number)
    motion = do(room.propose_motion, item=1, text="全部换新灯。", mover=seats[0]).uuid
    do(room.second_motion, motion=motion, seat=seats[1])
    do(room.close_debate, motion=motion)

    yes_count = len(seats) - 1
    areas = {"area": 100 * len(seats), "area_yes": 100 * yes_count} if procedure.by_area else {}
    show_of_hands = ChannelCount("hand", yes=yes_count, no=1, abstain=0, **areas)
    do(room.record_vote_count, motion=motion, counts=[show_of_hands])
    return motion


def resolution(street: Street, meeting_number: str, motion: UUID, about: str) -> Story:
    """Posted, perhaps objected to or revoked, in force, done. `about` is the number of its matter."""
    new_resolution = street.do(room.create_resolution, number=meeting_number, motion=motion, matters=[about])
    do = partial(street.do, number=new_resolution.thread.number)
    unit = _draw_unit_other_than_property(street)
    do(room.add_resolution_duty, owner=unit, what="换灯", due=street.day(25), matter=about)
    do(room.add_resolution_duty, owner=unit, what="数一数", due=street.day(25))
    do(room.post_resolution, where="公开栏")
    yield 2
    if street.is_nth_call(6, "revoked"):
        do(room.revoke_resolution, reason="钱不够")
        return

    if street.is_nth_call(3, "objected"):
        person = street.dice.choice(street.list_residents(new_resolution.meeting.place))
        objection = do(objections.object_to_resolution, text="太贵", channel="counter", person=person)
        yield 2
        upheld = street.happens_by_chance(0.3)
        do(objections.answer_objections, orders=[objection.order], upheld=upheld, reason="问过价了")
        if upheld:
            return

    yield 15
    do(room.put_resolution_in_force)
    yield street.dice.randint(3, 14)
    duty_without_matter = new_resolution.duties.get(number="")  # a duty's `number` is that of its matter
    do(room.record_duty_done, street.unit_logins[unit.pk], duty=duty_without_matter.uuid, text="数过了")
    yield from _deliver_and_evaluate(street, about)


def article(street: Street, kind: str) -> Story:
    """A notice hangs first and is reviewed later; the others wait for their review."""
    content = articles.ArticleContent(
        "明天停水", (Paragraph("上午八点到十一点停水，请先存一点。" * 8),), kind=kind, byline="居委会"
    )
    draft = street.do(articles.create_article, said=content, place=street.world.gh)
    do = partial(street.do, uuid=draft.uuid)
    do(article_review.submit_article_for_review)
    if kind == "notice":
        do(article_review.publish_urgent_notice)

    yield 0  # later on the same day
    if kind == "notice":
        do(article_review.confirm_published_article)
    else:
        do(article_review.approve_article)


def issue(street: Street, place: Place) -> Story:
    """What happened since the last issue is laid out and printed."""
    new_issue = street.do(
        issues.create_newspaper_issue,
        place=place,
        shape=issues.IssueSettings(name="邻里简讯", day=street.day(1), pages=2),
    )
    yield 1
    new_issue.refresh_from_db()
    issues.lay_out_newspaper_issue(uuid=new_issue.uuid, version=new_issue.version, now=street.now)
    street.do(issue_publishing.publish_newspaper_issue, uuid=new_issue.uuid, version=new_issue.version)
