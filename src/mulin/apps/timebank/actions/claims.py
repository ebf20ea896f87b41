"""Crediting confirmed help to an account, once a second person has approved it."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime, timedelta
from functools import partial
from itertools import groupby
from uuid import UUID

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.actions import notices
from mulin.apps.timebank.actions.accounts import (
    MANAGE_HOURS_PERMISSION,
    get_ledger_hold_reason,
    get_or_open_accounts,
    post_ledger_commands,
    require_uninvolved_worker,
)
from mulin.apps.timebank.actions.corrections import correct_help_people, correct_help_times, require_may_end_objection
from mulin.apps.timebank.actions.helping import confirm_help, lock_help_session, require_no_objection
from mulin.apps.timebank.models import Help, Service
from mulin.apps.timebank.models.helps import ENTERED_AFTERWARDS
from mulin.apps.timebank.queries.witnesses import match_unwitnessed_help, select_cards_with_issuer
from mulin.apps.timebank.rules.participants import get_actor_ledger_id, is_viewer_among_participants, strip_ref_prefix
from mulin.apps.timebank.rules.refusal_text import describe_ledger_refusal
from mulin.core import gate
from mulin.core.access.capabilities import SUPERVISE
from mulin.core.access.second_person import require_second_person
from mulin.core.access.viewers import get_viewer_by_ref, load_staff
from mulin.core.dates import to_local_date
from mulin.core.events import HelpConfirmed, HelpGiven
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_uuid
from mulin.core.people.models import Person
from mulin.core.people.queries.act_places import Act, locate_acts
from mulin.core.places.queries import get_community_path
from mulin.core.practices.state import get_feature_switches
from mulin.core.records.locking import bulk_save_locked_rows
from mulin.core.refusals import Refusal, require
from mulin.engines.ledger import Command, Policy, Refused, Result, Visit, creditable, in_force

__all__ = [
    "approve_help",
    "approve_help_batch",
    "build_help_evidence_for_ledger",
    "compute_earned_minutes",
    "correct_help_people",
    "correct_help_times",
    "list_help_participants",
    "on_help_confirmed",
    "reject_expired_help_on_hold",
    "reject_help",
    "review_help_on_hold",
]

State = Help.State
_LONGEST_REASON = 200


def _map_card_issuers(visits: Collection[HelpGiven], now: datetime) -> dict[str, str]:
    """Return who issued the neighbour card of each visit's recorder, by the uuid of the help."""
    recorders = {parse_uuid(visit.recorder) for visit in visits} - {None}
    cards = select_cards_with_issuer().filter(person__uuid__in=recorders).order_by("pk")
    return {
        visit.help: strip_ref_prefix(issuer)
        for holder, issued_at, issuer in cards.values_list("person__uuid", "issued_at", "issuer")
        for visit in visits
        if issuer and str(holder) == visit.recorder and issued_at <= (visit.recorded_at or now)
    }


def _build_confirmed_help(visit: HelpGiven, person_ids: dict[str, int], issuer: str, now: datetime) -> Help:
    return Help(
        uuid=visit.help,
        state=State.CONFIRMED,
        service=visit.service if visit.service in Service.values else Service.VISIT,
        place_path=visit.place_path,
        helper_id=person_ids[visit.helper],
        served_id=person_ids.get(visit.served),
        asked_at=visit.planned_at,
        planned_at=visit.planned_at,
        planned_from=visit.planned_from,
        planned_until=visit.planned_until,
        began=visit.began,
        ended=visit.ended,
        recorder=strip_ref_prefix(visit.recorder),
        confirmer=strip_ref_prefix(visit.confirmer),
        arranger=strip_ref_prefix(visit.arranger),
        earlier=issuer,
        recorded_at=visit.recorded_at or now,
        unbooked=visit.unbooked,
        late_why=ENTERED_AFTERWARDS if visit.unbooked else "",
    )


def _requeue_help(help_session: Help, visit: HelpGiven, person_ids: dict[str, int], now: datetime) -> None:
    """Set stored help back to CONFIRMED with the details that are now reported, without saving it."""
    help_session.remember_participants(
        help_session.recorder, help_session.confirmer, *_map_card_issuers([visit], now).values()
    )
    help_session.helper_id = person_ids[visit.helper]
    help_session.served_id = person_ids.get(visit.served)
    help_session.place_path = visit.place_path
    help_session.began = visit.began
    help_session.ended = visit.ended
    help_session.recorder = strip_ref_prefix(visit.recorder)
    help_session.confirmer = strip_ref_prefix(visit.confirmer)
    help_session.recorded_at = visit.recorded_at or now
    help_session.state = State.CONFIRMED
    help_session.approver = ""
    help_session.why = ""
    help_session.decided_at = None


def _reconfirm_stored_help(visits_by_uuid: dict[str, HelpGiven], person_ids: dict[str, int], now: datetime) -> None:
    """Apply a new confirmation to help that is already stored.

    Help that is DROPPED or GIVEN (done, but unconfirmed) is queued for approval again. Help with an objection from its
    recipient loses the objection, and is queued again if it was REFUSED. All other help is left as it is.
    Only the recipient or an impartial worker may end an unanswered objection in this way.
    """
    unconfirmed_states = [State.DROPPED, State.GIVEN]
    has_objection = ~Q(objection="")
    for help_session in Help.objects.filter(Q(state__in=unconfirmed_states) | has_objection, uuid__in=visits_by_uuid):
        visit = visits_by_uuid[str(help_session.uuid)]
        has_recipient = bool(visit.served)  # a shift at an activity has none
        if has_recipient and visit.confirmer != visit.served:
            require_may_end_objection(help_session, Viewer(ref=visit.confirmer))

        if help_session.state in unconfirmed_states or help_session.state == State.REFUSED:
            _requeue_help(help_session, visit, person_ids, now)

        help_session.objection = ""
        help_session.objection_words = ""
        help_session.objected_at = None
        help_session.answer = ""
        help_session.save()


def on_help_confirmed(event: HelpConfirmed) -> None:
    """Queue help that another app planned and confirmed for approval; a repeated event adds nothing.

    In each `visit` of the event, `helper` and `served` are the uuids of people, and `help` is the uuid of its `Help`.
    """
    party_uuids = {visit.helper for visit in event.given} | {visit.served for visit in event.given}
    people = Person.with_guests.filter(uuid__in=[party_uuid for party_uuid in party_uuids if party_uuid])
    person_ids = {str(person_uuid): pk for person_uuid, pk in people.values_list("uuid", "pk")}

    stored_sessions = Help.objects.filter(uuid__in=[visit.help for visit in event.given])
    stored_uuids = {str(help_uuid) for help_uuid in stored_sessions.values_list("uuid", flat=True)}

    visits = [visit for visit in event.given if visit.helper in person_ids]
    issuers = _map_card_issuers(visits, event.at)
    Help.objects.bulk_create(
        _build_confirmed_help(visit, person_ids, issuers.get(visit.help, ""), event.at)
        for visit in visits
        if visit.help not in stored_uuids
    )

    repeated_visits = {visit.help: visit for visit in visits if visit.help in stored_uuids}
    if repeated_visits:
        _reconfirm_stored_help(repeated_visits, person_ids, event.at)

    if event.approver and visits:
        _approve_as_confirmer(visits, get_viewer_by_ref(event.approver, today=to_local_date(event.at)), event.at)


def _approve_as_confirmer(visits: Sequence[HelpGiven], confirmer: Viewer, now: datetime) -> None:
    """Credit the visits that their confirmer may approve; the others stay in the queue."""
    for grant in confirmer.grants:
        if grant.verb == SUPERVISE:  # a supervisor confirms only the visits that were handed to her
            confirmer = confirmer.with_grant(MANAGE_HOURS_PERMISSION, grant.path)

    switches = get_feature_switches()
    uuids = [
        UUID(visit.help)
        for visit in visits
        if confirmer.can(MANAGE_HOURS_PERMISSION, visit.place_path)
        and switches.is_enabled_for("hours.approve", confirmer, visit.place_path)
    ]
    if uuids:
        approve_help_batch(uuids=uuids, by=confirmer, now=now)


def build_help_evidence_for_ledger(help_session: Help) -> Visit:
    """Build the record of a session of help that the ledger checks before it credits any hours."""
    if help_session.unbooked:  # entered afterwards, so the real times stand in for a plan
        planned_at, planned_from, planned_until = help_session.began, help_session.began, help_session.ended
    else:
        planned_at = help_session.planned_at
        planned_from = help_session.planned_from
        planned_until = help_session.planned_until

    times = (planned_at, planned_from, planned_until, help_session.began, help_session.ended)  # as ordered in `Visit`
    # `Visit` requires all five times, so a missing one raises TypeError there instead of shifting the others.
    timestamps = [ledger_store.to_ledger_timestamp(at) for at in times if at is not None]
    helper = str(help_session.helper.uuid) if help_session.helper else ""
    beneficiary = str(help_session.served.uuid) if help_session.served else f"place:{help_session.place_path}"
    return Visit(
        str(help_session.uuid),
        help_session.service,
        helper,
        beneficiary,
        help_session.recorder,
        help_session.confirmer,
        *timestamps,
    )


def compute_earned_minutes(help_session: Help, policies: tuple[Policy, ...] | None = None) -> int:
    """Return the minutes a session of help may earn, from its plan, real times and that day's rate; 0 if none."""
    if help_session.began is None or help_session.helper is None:
        return 0

    if policies is None:
        policies = ledger_store.list_ledger_policies()
    policy = in_force(policies, ledger_store.to_ledger_timestamp(help_session.began))

    minutes = 0
    if policy:
        minutes = creditable(build_help_evidence_for_ledger(help_session), policy) or 0
    if help_session.from_card and help_session.redeemed:  # `redeemed` is the most that the recipient agreed to pay
        return min(minutes, help_session.redeemed)
    return minutes


def list_help_participants(help_session: Help) -> set[Person | str | None]:
    """Return everybody who took part in a session of help and therefore must not audit it."""
    return {
        help_session.helper,
        help_session.served,
        help_session.arranger,
        help_session.recorder,
        help_session.confirmer,
        *help_session.earlier.split(),  # those whose plan or record was replaced
    }


def _is_helpers_own_record(help_session: Help) -> bool:
    return help_session.helper is not None and help_session.recorder == str(help_session.helper.uuid)


def is_barred_from_approving(help_session: Help, viewer: Viewer) -> bool:
    """Return whether the viewer must leave the approval of help, or the audit of held hours, to somebody else."""
    if help_session.state == State.HELD:
        return is_viewer_among_participants(viewer, list_help_participants(help_session) | {help_session.approver})

    if is_viewer_among_participants(viewer, {help_session.helper, help_session.served, help_session.recorder}):
        return True
    if not is_viewer_among_participants(viewer, {help_session.arranger, *help_session.earlier.split()}):
        return False

    return Help.objects.filter(match_unwitnessed_help(viewer), pk=help_session.pk).exists()


def _list_waived_holds(help_session: Help, by: Viewer, staff: Collection[Viewer]) -> tuple[str, ...]:
    """Return the ledger's reasons for an audit that do not apply when `by` approves this help.

    Where a colleague had a hand in it too and no third is left to audit, held hours would only lapse.
    """
    parties = {help_session.helper, help_session.served}
    keepers = [viewer for viewer in staff if viewer.can(MANAGE_HOURS_PERMISSION, help_session.place_path)]
    colleagues = [
        viewer for viewer in keepers if viewer.ref != by.ref and not is_viewer_among_participants(viewer, parties)
    ]
    participants = list_help_participants(help_session)
    if colleagues and all(is_viewer_among_participants(viewer, participants) for viewer in colleagues):
        return ("burst", "circle")

    return () if _is_helpers_own_record(help_session) else ("burst",)  # a worker enters a month's sheet at once


def require_uninvolved_approver(help_session: Help, by: Viewer) -> None:
    """Refuse help that is disputed, and whoever had a part in it."""
    require_no_objection(help_session)
    require_second_person(
        by,
        MANAGE_HOURS_PERMISSION,
        help_session.place_path,
        is_barred=partial(is_barred_from_approving, help_session),
        why=_("您参与过该服务的安排、提供、登记或确认，请交由其他同事审核。"),
    )


def _get_or_open_participant_accounts(help_sessions: Sequence[Help], by: Viewer, now: datetime) -> dict[int, int]:
    """Return the account numbers of the helpers and of the recipients who pay from their cards, by person id."""
    people = [help_session.helper for help_session in help_sessions]
    people += [help_session.served for help_session in help_sessions if help_session.from_card]
    holders = get_or_open_accounts([person for person in people if person is not None], by=by, now=now)
    return {person_id: holder.account for person_id, holder in holders.items()}


def _build_credit_command(help_session: Help, by: Viewer, now: datetime, accounts: dict[int, int]) -> Command:
    """Build the ledger command that credits a helper, with new hours or with hours from the recipient's card."""
    if help_session.helper is None:
        raise Refusal(_("该志愿者已申请删除资料，无法入账。"))

    require_uninvolved_approver(help_session, by)
    if help_session.from_card and help_session.served is not None:
        kind = "exchange"  # moves saved hours from the recipient to the helper
        source_account = accounts[help_session.served.pk]
    else:
        kind = "earn"  # issues new hours
        source_account = ledger_store.ISSUE

    return Command(
        key=help_session.key,
        kind=kind,
        src=source_account,
        dst=accounts[help_session.helper.pk],
        # At least 1, so that the ledger names the real cause instead of "no_minutes".
        minutes=max(1, help_session.minutes),
        at=ledger_store.to_ledger_timestamp(now),
        made_by=help_session.recorder,
        approved_by=get_actor_ledger_id(by),
        visit=build_help_evidence_for_ledger(help_session),
    )


def _may_approve_help_after_deadline(help_session: Help) -> bool:
    """Return whether a correction, objection or stated reason justifies approving a session of help late."""
    was_corrected = help_session.turn > 1  # `turn` starts at 1 and rises with each correction of a credit
    had_objection = bool(help_session.answer)  # `answer` is a worker's reply to the recipient's objection
    has_reason_for_delay = bool(help_session.late_why)
    return was_corrected or had_objection or has_reason_for_delay


def _set_helpers_homes(help_sessions: Sequence[Help]) -> None:
    """Note in which community each helper lived on the day of the help; the caller saves."""
    acts = {
        help_session: Act(help_session.helper_id, to_local_date(help_session.began))
        for help_session in help_sessions
        if help_session.helper_id and help_session.began
    }
    homes = locate_acts(list(acts.values()))
    for help_session, act in acts.items():
        help_session.home_path = get_community_path(homes[act].path)


def _apply_ledger_result(help_session: Help, result: Result, by: Viewer, now: datetime) -> None:
    """Copy the ledger's result onto a session of help, and notify a recipient who paid from a card."""
    help_session.why = get_ledger_hold_reason([result])
    help_session.state = State.HELD if help_session.why else State.CREDITED
    help_session.approver = get_actor_ledger_id(by)
    help_session.decided_at = now
    if help_session.from_card:
        notices.notify_help_parties(help_session, notices.PAID, now)


def require_help_approvable(help_session: Help, by: Viewer) -> None:
    """Refuse help that is not confirmed or is disputed, and whoever had a part in it."""
    require(help_session.state == State.CONFIRMED, _("该服务尚未确认，不能审核。"))
    require_uninvolved_approver(help_session, by)


def approve_help(*, row: Help, by: Viewer, now: datetime, issue_new_hours: bool = False) -> Help:
    """Approve a session of help and credit the helper's minutes; anything suspicious awaits a second review.

    The minutes come from the recipient's card where that was agreed, unless `issue_new_hours` is set
    because the recipient has too few or keeps them.
    """
    with transaction.atomic():
        row = lock_help_session(row, by, MANAGE_HOURS_PERMISSION)
        if row.state in {State.CREDITED, State.HELD}:
            return row

        require_help_approvable(row, by)
        row.from_card = row.from_card and not issue_new_hours
        row.minutes = compute_earned_minutes(row)
        accounts = _get_or_open_participant_accounts([row], by, now)
        command = _build_credit_command(row, by, now, accounts)
        (result,) = post_ledger_commands(
            [command],
            now=now,
            allow_late=_may_approve_help_after_deadline(row),
            waived_holds=_list_waived_holds(row, by, load_staff(to_local_date(now)).viewers.values()),
        )
        _apply_ledger_result(row, result, by, now)
        _set_helpers_homes([row])
        row.save()

    return row


def _confirm_help_batch(uuids: Sequence[UUID], by: Viewer, now: datetime) -> list[tuple[Help, str]]:
    refusals = []
    given_sessions = Help.objects.filter(uuid__in=uuids, state=State.GIVEN).select_related("helper", "served")
    for help_session in given_sessions.order_by("ended", "pk"):
        try:
            confirm_help(row=help_session, by=by, now=now)
        except Refusal as refusal:
            refusals.append((help_session, str(refusal)))
    return refusals


def approve_help_batch(
    *, uuids: Sequence[UUID], by: Viewer, now: datetime, confirms: bool = False
) -> list[tuple[Help, str]]:
    """Approve sessions of help in the order they were given; return those refused, each with the reason.

    Help that is already decided is skipped. So is unconfirmed help, unless the actor also `confirms` it.
    """
    refusals: list[tuple[Help, str]] = []
    pending_credits: list[tuple[Help, Command]] = []
    with transaction.atomic():
        if confirms:
            refusals += _confirm_help_batch(uuids, by, now)

        locked_sessions = (
            Help.objects.select_for_update(of=("self",)).select_related("helper", "served").order_by("ended", "pk")
        )
        confirmed_sessions = list(locked_sessions.filter(uuid__in=uuids, state=State.CONFIRMED))
        for help_session in confirmed_sessions:
            gate.require_permission(by, MANAGE_HOURS_PERMISSION, help_session)

        accounts = _get_or_open_participant_accounts(confirmed_sessions, by, now)
        policies = ledger_store.list_ledger_policies()
        for help_session in confirmed_sessions:
            help_session.minutes = compute_earned_minutes(help_session, policies)
            try:
                # The ledger refuses help that is approved too late. That limit can be lifted only for all commands
                # of one call, so help that may be approved late is posted alone, by `approve_help`.
                if _may_approve_help_after_deadline(help_session):
                    approve_help(row=help_session, by=by, now=now)
                else:
                    pending_credits.append((help_session, _build_credit_command(help_session, by, now, accounts)))
            except Refusal as refusal:
                refusals.append((help_session, str(refusal)))

        # `post_ledger_commands` posts all or none, and raises the refusal. Here one refusal must not stop the others,
        # so `post_to_ledger` is used, which returns a result for each command.
        results: list[Result] = []
        staff = load_staff(to_local_date(now)).viewers.values()
        for waived_holds, run in groupby(pending_credits, lambda credit: _list_waived_holds(credit[0], by, staff)):
            commands = [command for _session, command in run]
            results += ledger_store.post_to_ledger(commands, now=now, waived_holds=waived_holds)

        approved_sessions = []
        for (help_session, _command), result in zip(pending_credits, results, strict=True):
            if isinstance(result, Refused):
                refusals.append((help_session, describe_ledger_refusal(result.code, result.detail)))
            else:
                _apply_ledger_result(help_session, result, by, now)
                approved_sessions.append(help_session)

        _set_helpers_homes(approved_sessions)
        bulk_save_locked_rows(approved_sessions, ["minutes", "why", "home_path", "state", "approver", "decided_at"])

    return refusals


def require_hold_reviewable(help_session: Help, by: Viewer) -> None:
    """Refuse a second review unless the credit is on hold and the actor had no part in it."""
    require(help_session.state == State.HELD, _("该记录已被处理，请刷新页面。"))
    require_uninvolved_approver(help_session, by)


def review_help_on_hold(*, row: Help, accept: bool, by: Viewer, now: datetime) -> Help:
    """Grant or void a time-bank credit that was put on hold, after a second review by somebody uninvolved."""
    with transaction.atomic():
        row = lock_help_session(row, by, MANAGE_HOURS_PERMISSION)
        decided_state = State.CREDITED if accept else State.REFUSED
        if row.state == decided_state:
            return row

        require_hold_reviewable(row, by)
        verdict = "yes" if accept else "no"
        command = Command(
            key=f"{row.key}:{verdict}",
            kind="settle" if accept else "void",
            settles=row.key,
            at=ledger_store.to_ledger_timestamp(now),
            made_by=row.recorder,
            approved_by=get_actor_ledger_id(by),
        )
        post_ledger_commands([command], now=now)
        row.state = decided_state
        row.decided_at = now
        row.save(update_fields=["state", "decided_at"])
        if not accept:
            notices.notify_help_parties(row, notices.REFUSED, now, why=_("复核未通过。"))

    return row


def require_help_rejectable(help_session: Help, by: Viewer) -> None:
    """Refuse to reject help that is disputed or not awaiting approval, or that the worker gave or received."""
    require_no_objection(help_session)
    is_unapproved = help_session.state in {State.GIVEN, State.CONFIRMED}
    require(is_unapproved, _("该记录已审核通过。如有错误，请使用“更正时间”或“更正人员”。"))
    require_uninvolved_worker(by, help_session.place_path, help_session.helper, help_session.served)


def reject_help(*, row: Help, reason: str, by: Viewer, now: datetime) -> Help:
    """Reject a session of help, so that it earns nothing, with a reason that the helper will read."""
    with transaction.atomic():
        row = lock_help_session(row, by, MANAGE_HOURS_PERMISSION)
        if row.state == State.REFUSED:
            return row

        require_help_rejectable(row, by)
        require(reason.strip(), _("请填写原因，志愿者可见。"))

        # The helper never heard of hours that are taken back by whoever typed them.
        is_taken_back = row.unbooked and row.state == State.GIVEN and is_viewer_among_participants(by, {row.recorder})
        is_news = not is_taken_back or bool(row.earlier)

        row.state = State.REFUSED
        row.why = reason.strip()[:_LONGEST_REASON]
        row.approver = get_actor_ledger_id(by)
        row.decided_at = now
        row.save(update_fields=["state", "why", "approver", "decided_at"])
        if is_news:
            notices.notify_help_parties(row, notices.REFUSED, now, why=row.why)

    return row


def _select_help_on_hold_before(before: datetime) -> QuerySet[Help]:
    return Help.objects.filter(state=State.HELD, decided_at__lt=before)


def reject_expired_help_on_hold(*, now: datetime) -> int:
    """Reject the time-bank credits on hold that nobody reviewed in time, and return how many."""
    if not _select_help_on_hold_before(now).exists():
        return 0
    review_days = max((policy.review_days for policy in ledger_store.list_ledger_policies()), default=0)
    if not review_days:
        return 0

    expired_sessions = list(_select_help_on_hold_before(now - timedelta(days=review_days)))
    for help_session in expired_sessions:
        command = Command(
            key=f"{help_session.key}:late",
            kind="expire",
            settles=help_session.key,
            at=ledger_store.to_ledger_timestamp(now),
            made_by="system",
            approved_by="system",
        )
        with transaction.atomic():
            post_ledger_commands([command], now=now)
            Help.objects.filter(pk=help_session.pk).update(
                state=State.REFUSED, why=_("超过复核期限，已失效"), decided_at=now
            )
            notices.notify_help_parties(help_session, notices.REFUSED, now, why=_("超过复核期限，已失效"))

    return len(expired_sessions)
