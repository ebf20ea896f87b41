"""Recording the committee's yearly appraisal; two unfit grades in a row end a member's office."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import date, datetime, timedelta

from django.utils.translation import gettext as _

from mulin.apps.governance.actions.numbered_records import open_governance_thread, save_governance_record
from mulin.apps.governance.models import Rating, Review
from mulin.core.access.second_person import require_second_person
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.actions import end_group_membership, end_office_term
from mulin.core.groups.models import Group, GroupKind, Membership, Office
from mulin.core.groups.office_holders import ServingMember
from mulin.core.groups.queries import filter_memberships_on
from mulin.core.meetings import audience, rules
from mulin.core.meetings.actions.eligibility import require_supervisor_in_chair
from mulin.core.meetings.actions.transition import MeetingTransaction, meeting_transaction
from mulin.core.meetings.models import Capacity, Listed
from mulin.core.notifications import direct_recipients
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal, require

Votes = tuple[int, int, int]  # fit, fair, unfit


class EndsOffice(Refusal):
    """A refusal raised when the votes would end an office and nobody has confirmed the count."""


def _is_among_appraised(viewer: Viewer, roll_entries: Iterable[Listed]) -> bool:
    person_id = None
    if viewer.person:
        person_id = Person.objects.filter(uuid=viewer.person).values_list("pk", flat=True).first()
    return any(ServingMember(entry.person, entry.name).is_same_person(person_id, viewer.name) for entry in roll_entries)


def record_committee_ratings(
    *, number: str, votes: Mapping[Listed, Votes], by: Viewer, now: datetime, confirmed: bool = False, key: str = ""
) -> None:
    """Record or correct the appraisal votes for every committee member on the meeting's list."""
    with meeting_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        meeting = locked.meeting
        day = to_local_date(meeting.starts_at or now)
        review = _get_or_create_editable_appraisal(locked, day)
        require(set(votes) == set(meeting.roll.filter(capacity=Capacity.COMMITTEE)), _("请填写每位成员的评议票数。"))

        require_second_person(
            by,
            "meeting.call",
            meeting.place_path,
            is_barred=lambda viewer: _is_among_appraised(viewer, votes),
            why=_("被评议人不能登记票数，请由其他工作人员登记。"),
        )

        review.ratings.all().delete()
        for roll_entry, (fit, fair, unfit) in votes.items():
            member = ServingMember(roll_entry.person, roll_entry.name)
            message_values = {"name": roll_entry.name, "n": review.present}
            require(
                0 < fit + fair + unfit <= review.present,
                _("%(name)s 的票数合计须在 1 至 %(n)s 之间，请重新清点。") % message_values,
            )

            rating = Rating(
                review=review, person=roll_entry.person, name=roll_entry.name, fit=fit, fair=fair, unfit=unfit
            )
            rating.dismissed = rating.grade == "unfit" and _was_rated_unfit_last_time(review, member)
            if rating.dismissed and not confirmed:
                raise EndsOffice(
                    _("%(name)s 连续两次被评议不称职，保存后其职务终止，且不能修改。请再次核对票数。") % message_values
                )

            rating.save()
            if rating.dismissed:
                _dismiss_committee_member(review, member, day, now)

        save_governance_record(locked.writer, review, "committee_rated", "closed")

        recipients = [
            audience.Recipient(direct_recipients.build_person_addressee(roll_entry.person))
            for roll_entry in votes
            if roll_entry.person
        ]
        audience.notify_recipients(recipients, about=review.thread.number, text="您的民主评议结果已公布。", now=now)


def _get_or_create_editable_appraisal(locked: MeetingTransaction, day: date) -> Review:
    """Return a meeting's committee appraisal, creating it if needed, and refuse if it can no longer be changed."""
    meeting = locked.meeting
    state = locked.state
    if state.procedure is None or not state.procedure.supervisor_chairs or state.opened_at is None:
        raise Refusal(_("民主评议会议开始后，才能登记票数。"))

    later_reviews = Review.objects.filter(place=meeting.place, meeting__starts_at__gt=meeting.starts_at)
    require(not later_reviews.exists(), _("已有更新的民主评议，本次票数不能再登记或修改。"))
    if review := Review.objects.filter(meeting=meeting).first():
        is_final = state.confirmed_at or review.ratings.filter(dismissed=True).exists()
        require(not is_final, _("纪要已确认或已有成员职务终止，票数不能修改。"))
        return review

    require_supervisor_in_chair(state, day)
    counted_at = locked.writer.now
    if state.closed_at:
        # Closing signs everybody out, so votes typed in afterwards are measured at the moment before.
        counted_at = max(state.opened_at, state.closed_at - timedelta(microseconds=1))

    quorum_problem = rules.describe_missing_quorum(state.procedure, state, counted_at)
    require(not quorum_problem, quorum_problem)

    return Review.objects.create(
        thread=open_governance_thread(locked.writer, "rating", "民主评议结果", meeting.place),
        place=meeting.place,
        meeting=meeting,
        present=rules.compute_headcount_at(state.procedure, state, counted_at).counted,
    )


def _was_rated_unfit_last_time(review: Review, member: ServingMember) -> bool:
    previous_review = (
        Review.objects.filter(place=review.place).exclude(pk=review.pk).order_by("meeting__starts_at", "pk").last()
    )
    ratings = previous_review.ratings.all() if previous_review else ()
    return any(member.is_same_person(rating.person_id, rating.name) and rating.grade == "unfit" for rating in ratings)


def _dismiss_committee_member(review: Review, member: ServingMember, day: date, now: datetime) -> None:
    """End a member's committee offices and membership, and notify the sub-district office of the vacancy."""
    committee_lookups = {
        "group__kind": GroupKind.COMMITTEE,
        "group__place_path__startswith": review.place.path,
    }
    for office in Office.objects.filter(**committee_lookups, starts_on__lte=day).exclude(ends_on__lte=day):
        if member.is_same_person(office.person_id, office.holder_name):
            last_day = max(day, office.starts_on + timedelta(days=1))  # a term must end after its first day
            end_office_term(office=office, on=last_day, by=SYSTEM, now=now)

    for membership in filter_memberships_on(Membership.objects.filter(**committee_lookups, ends_on=None), day):
        if member.is_same_person(membership.person_id, membership.person.name):
            end_group_membership(group=membership.group, person=membership.person, on=day, by=SYSTEM, now=now)

    subdistrict_offices = Group.objects.filter(kind=GroupKind.OFFICE, ended_on=None)
    recipients = [
        audience.Recipient(direct_recipients.build_unit_addressee(office_group, review.place.path))
        for office_group in subdistrict_offices
    ]
    text = f"{review.place.name}有一位居（村）委会成员连续两次被评议不称职，职务终止。"
    audience.notify_recipients(recipients, about=review.thread.number, text=text, now=now)
