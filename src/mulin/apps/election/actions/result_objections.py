"""Contesting a published election result: objections, recount, annulment, and their effect on offices."""

from __future__ import annotations

from contextlib import suppress
from datetime import date, datetime, timedelta

from django.db.models import ProtectedError
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.election.actions.election_transaction import ElectionTransaction, election_transaction
from mulin.apps.election.models import Election
from mulin.apps.election.policies import may_oversee_election
from mulin.apps.election.rules.result_objections import COMMITTEE, HIGHER
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.eligibility import require_eligible_for_office
from mulin.core.groups.models import Group, Office
from mulin.core.groups.office_holders import require_supervisor_independence
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.meetings.actions.scheduling import clean_long_text, clean_required_line
from mulin.core.people.models import Person
from mulin.core.records.act_days import build_day_fact
from mulin.core.records.locking import lock_row
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.refusals import Refusal, require

ONE_DAY = timedelta(days=1)


def may_object_to_result(election: Election, person: Person) -> bool:
    """Return whether a person may contest an election, as a local resident, a registered voter or a candidate."""
    lives_there = person.place_path.startswith(election.place.path)
    return (
        lives_there
        or election.voters.filter(person=person).exists()
        or election.candidates.filter(person=person).exists()
    )


def object_to_result(
    *, number: str, person: Person | None, text: str, by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> None:
    """Record an objection to an election result, from a resident or taken down by staff; its text is private."""
    is_own_objection = person is not None and str(person.uuid) == by.person
    with election_transaction(number, by=by, now=now, key=key, check_permission=not is_own_objection) as locked:
        if locked.is_replay:
            return

        words = clean_long_text(text, max_length=1000)
        day = on or to_local_date(now)
        require(words, _("请填写具体内容。"))
        if person and is_own_objection:
            require(
                may_object_to_result(locked.row, person),
                _("本次选举不在您所在的社区。如有问题线索，请向街道（乡镇）反映。"),
            )
            pending_objections = locked.row.objections.filter(person=person, ruling=None)
            require(not pending_objections.exists(), _("您之前提出的异议正在处理，请等待答复。"))

        sealed_text, sealed_payload = store_sealed_text(words)
        locked.apply_entry("result_objected", {"text": sealed_payload, "on": day.isoformat()})
        locked.row.objections.create(order=len(locked.state.objections), person=person, text=sealed_text, on=day)


def _get_viewer_election_authority(locked: ElectionTransaction) -> str:
    """Return the authority for which the viewer acts: the supervising higher body or the election committee."""
    by = locked.writer.by
    if by.ref == SYSTEM.ref or may_oversee_election(by, locked.row):
        return HIGHER
    return COMMITTEE


def rule_on_result_objection(
    *,
    number: str,
    order: int,
    upheld: bool,
    reason: str,
    by: Viewer,
    now: datetime,
    on: date | None = None,
    key: str = "",
) -> None:
    """Uphold or reject an objection to an election result, with a public reason."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        objection = locked.row.objections.filter(order=order).first()
        cleaned_reason = clean_required_line(reason, max_length=200, missing_message=_("请填写原因。"))
        if objection is None:
            raise Http404

        # The objector's own page shows `objection.ruling`, which is always a sealed text; "text" is the entry's
        # reference to it. The public state is rebuilt from the entries alone, so "reason" has the words in plain.
        objection.ruling, sealed_payload = store_sealed_text(cleaned_reason)
        locked.apply_entry(
            "result_ruled",
            {
                "order": order,
                "upheld": upheld,
                "reason": cleaned_reason,
                "text": sealed_payload,
                **build_day_fact(on, now),
                "body": _get_viewer_election_authority(locked),
            },
        )
        objection.save(update_fields=["ruling"])

        verdict = "成立" if upheld else "不成立"
        locked.notify_people([objection.person], f"您对结果的异议{verdict}：{cleaned_reason}")


def _delete_or_shorten_term(office: Office) -> None:
    """Delete a term of office. If another record protects it, end it on the day after its start instead."""
    try:
        office.delete()
    except ProtectedError:
        Office.objects.filter(pk=office.pk).update(ends_on=office.starts_on + ONE_DAY)


def _end_newly_elected_terms(locked: ElectionTransaction, decided_on: date) -> list[int]:
    """End the newly elected's terms on the day before the decision, and return the ids of their offices."""
    last_day = decided_on - ONE_DAY
    is_today = decided_on == to_local_date(locked.writer.now)
    day_text = "今天" if is_today else format_chinese_date(decided_on)
    offices = [candidate.office for candidate in locked.candidates.values() if candidate.office]
    office_ids = [office.pk for office in offices]
    locked.row.candidates.update(office=None)

    for office in offices:
        if office.ends_on and office.ends_on < decided_on:
            continue

        locked.notify_people([office.person], f"选举结果已撤销，您的{office.title}职务从{day_text}起终止。")
        can_end_then = office.starts_on < last_day  # a term's `ends_on` must be later than its `starts_on`
        if can_end_then:
            Office.objects.filter(pk=office.pk).update(ends_on=last_day)
        else:
            _delete_or_shorten_term(office)

    return office_ids


def _list_replaced_terms_of_office(
    locked: ElectionTransaction, begun_on: date, new_office_ids: list[int]
) -> list[tuple[Office, str]]:
    """Return the offices that were ended for the newly elected, each with its previous last day.

    That day is an ISO date, or "" if the term had no fixed end or its end is unknown. Older entries do not list these
    offices, so they are then found by their end date.
    """
    entries = locked.writer.list_thread_entries(locked.row.thread)
    installation_entry = next(entry for entry in reversed(entries) if entry.verb == "offices_begun")

    offices = locked.row.group.offices.select_related("person").order_by("pk")
    previous_end_dates = installation_entry.payload.get("ended")
    if previous_end_dates is None:
        return [(office, "") for office in offices.filter(ends_on=begun_on - ONE_DAY).exclude(pk__in=new_office_ids)]
    return [
        (office, previous_end_dates[str(office.uuid)]) for office in offices.filter(uuid__in=list(previous_end_dates))
    ]


def _reinstate_previous_members(group: Group, begun_on: date, today: date) -> None:
    """Resume the memberships that ended when the elected took office, except those that may not be held now."""
    current_member_ids = group.memberships.filter(ends_on=None).values("person")
    ended_memberships = group.memberships.filter(ends_on=begun_on - ONE_DAY, person__left_on=None)
    for membership in ended_memberships.exclude(person__in=current_member_ids).select_related("person"):
        with suppress(Refusal):
            require_supervisor_independence(group, membership.person, membership.person.name, today)
            group.memberships.filter(pk=membership.pk).update(ends_on=None, end_recorded_at=None)


def _reinstate_previous_office_holders(locked: ElectionTransaction, begun_on: date, decided_on: date) -> None:
    """Reinstate the previous office holders until a new body takes office, except those no longer eligible."""
    group = locked.row.group
    today = to_local_date(locked.writer.now)
    lock_row(Group, pk=group.pk)
    later_elections = Election.objects.filter(group=group, pk__gt=locked.row.pk).exclude(phase=Election.Phase.CANCELLED)
    require(not later_elections.exists(), _("该组织此后已另行选举，本次结果不能撤销。"))

    new_office_ids = _end_newly_elected_terms(locked, decided_on)
    for office, previous_end in _list_replaced_terms_of_office(locked, begun_on, new_office_ids):
        try:
            require_eligible_for_office(group, office.person, today)
            require_supervisor_independence(group, office.person, office.holder_name, today)
        except Refusal:
            continue

        # A term that has time left gets its old end back. Any other has no end, so that its holder serves until a new
        # body takes office. ISO dates compare correctly as text, and "" is less than any date.
        has_time_left = previous_end >= today.isoformat()
        ends_on = previous_end if has_time_left else None
        Office.objects.filter(pk=office.pk).update(ends_on=ends_on)
        locked.notify_people([office.person], f"选举结果已撤销，新一届成员就任前，请您继续担任{office.title}。")

    # When a new committee took office, the old one's memberships were ended. A Party branch (`rules.party`) elects its
    # officers from members who all stay, so it has none to reinstate.
    if not locked.state.rules.party:
        _reinstate_previous_members(group, begun_on, today)


def _invalidate_election_result(
    locked: ElectionTransaction, *, verb: str, reason: str, news: str, on: date | None, **extra_payload: int
) -> None:
    """Write the entry `verb`, tell candidates and objectors the `news`, and undo any taking of office."""
    cleaned_reason = clean_required_line(reason, max_length=200, missing_message=_("请填写原因。"))
    begun_on = locked.state.begun_on  # the day the elected took office; read before the entry changes the state
    decided_on = on or to_local_date(locked.writer.now)
    facts = {"reason": cleaned_reason, "body": _get_viewer_election_authority(locked), "on": decided_on.isoformat()}
    locked.apply_entry(verb, {**facts, **extra_payload})

    # `candidate.stands` is false for a write-in (a name added to a ballot) whose eligibility is unchecked. Such a
    # candidate may still have won, so the winners are told as well.
    elected_keys: set[str] = set()
    for vote in locked.state.votes:
        if vote.result:
            for post_winner_keys in vote.result.seated.values():
                elected_keys.update(post_winner_keys)

    people = [
        candidate.person for key, candidate in locked.candidates.items() if candidate.stands or key in elected_keys
    ]
    objections = locked.row.objections.filter(order__in=locked.state.result_objections)
    people += [objection.person for objection in objections]
    locked.notify_people(list(dict.fromkeys(people)), f"{news}：{cleaned_reason}")

    if begun_on:
        _reinstate_previous_office_holders(locked, begun_on, decided_on)


def order_recount(
    *, number: str, vote: int, reason: str, by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> None:
    """Order a recount of one vote; once the elected have taken office, only the higher body may."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            _invalidate_election_result(
                locked, verb="recount_ordered", reason=reason, news="将重新计票，原公布的票数作废", on=on, vote=vote
            )


def annul_election(
    *, number: str, reason: str, by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> None:
    """Annul an election, which only the higher body may do."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if _get_viewer_election_authority(locked) != HIGHER:
            raise Http404
        if not locked.is_replay:
            _invalidate_election_result(
                locked, verb="election_annulled", reason=reason, news="选举被认定无效，将重新投票", on=on
            )
