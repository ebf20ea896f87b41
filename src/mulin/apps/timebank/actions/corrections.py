"""Correcting wrongly recorded help: its hours are reversed in full, and it is confirmed and approved again."""

from __future__ import annotations

from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.actions import notices
from mulin.apps.timebank.actions.accounts import (
    MANAGE_HOURS_PERMISSION,
    post_ledger_commands,
    require_uninvolved_worker,
)
from mulin.apps.timebank.actions.helping import lock_help_session, validate_help_times
from mulin.apps.timebank.models import Help
from mulin.apps.timebank.rules.participants import get_actor_ledger_id, is_viewer_among_participants
from mulin.core.access.actions.wrong_person import record_wrong_person_correction
from mulin.core.access.second_person import require_second_person
from mulin.core.events import HelpMoved, VisitMoved, publish_event
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.records.day_corrections import record_date_correction
from mulin.core.refusals import require
from mulin.engines.ledger import Command

State = Help.State
RECORDED = (State.GIVEN, State.CONFIRMED, State.HELD, State.CREDITED)


def correct_help_times(*, row: Help, began: datetime, ended: datetime, by: Viewer, now: datetime) -> Help:
    """Correct a help session's times; all its hours are reversed and it must be confirmed and approved again."""
    with transaction.atomic():
        row = lock_help_session(row, by, MANAGE_HOURS_PERMISSION)
        validate_help_times(row, began, ended, now)
        if (row.began, row.ended) == (began, ended):
            return row

        _reopen_help_for_correction(row, by, now)
        record_date_correction(row, gettext_noop("开始时间"), row.known_start, began, ref=by.ref, now=now)
        record_date_correction(row, gettext_noop("结束时间"), row.ended, ended, ref=by.ref, now=now)
        row.began = began
        row.ended = ended
        row.save()

        # The care app updates its visit from this event. When `times` is given, it ignores `helper` and `served`.
        publish_event(
            HelpMoved(
                str(row.uuid), helper="", served="", recorder=row.recorder, at=now, times=(began, ended), by=by.ref
            )
        )

    return row


def correct_help_people(*, row: Help, helper: Person, recipient: Person | None, by: Viewer, now: datetime) -> Help:
    """Correct a help session's helper or recipient; its hours are reversed until confirmed and approved again."""
    with transaction.atomic():
        row = lock_help_session(row, by, MANAGE_HOURS_PERMISSION)
        require_uninvolved_worker(by, row.place_path, helper, recipient)
        require(helper != recipient, _("志愿者和服务对象不能是同一个人。"))
        require((row.helper, row.served) != (helper, recipient), _("与原记录的人员相同，无需更正。"))
        _reopen_help_for_correction(row, by, now)
        for old_person, new_person in ((row.helper, helper), (row.served, recipient)):
            if old_person != new_person:
                record_wrong_person_correction(
                    what="help", was=old_person, right=new_person, path=row.place_path, by=by, now=now
                )

        row.from_card = row.from_card and recipient is not None  # only a recipient can pay with saved hours
        row.helper = helper
        row.served = recipient
        row.save()
        recipient_uuid = str(recipient.uuid) if recipient else ""
        publish_event(
            HelpMoved(str(row.uuid), helper=str(helper.uuid), served=recipient_uuid, recorder=row.recorder, at=now)
        )

    return row


def _reopen_help_for_correction(help_session: Help, by: Viewer, now: datetime) -> None:
    """Reverse a session's hours and put it back to "given", recorded by the actor. The caller saves the row."""
    require_help_correctable(help_session, by)

    reverse_help_credit(help_session, by, now)
    notices.notify_help_parties(help_session, notices.CORRECTED, now)
    help_session.remember_participants(help_session.recorder)
    help_session.state = State.GIVEN
    help_session.recorder = get_actor_ledger_id(by)
    help_session.recorded_at = now
    help_session.confirmer = ""
    help_session.approver = ""
    help_session.why = ""
    help_session.objection = ""
    help_session.objection_words = ""
    help_session.objected_at = None
    help_session.answer = ""


def require_help_correctable(help_session: Help, by: Viewer) -> None:
    """Refuse a correction before the help is recorded, and to its parties and whoever approved it."""
    require(help_session.state in RECORDED, _("该记录目前不能更正。"))
    require_uninvolved_worker(by, help_session.place_path, help_session.helper, help_session.served)
    require_may_end_objection(help_session, by)
    _require_not_approver(help_session, by)


def may_answer_objection(help_session: Help, by: Viewer) -> bool:
    """Return whether the actor may settle an objection: neither a party nor one who vouched for the record."""
    parties = {help_session.helper, help_session.served}
    vouchers = {help_session.recorder, help_session.confirmer, help_session.approver}
    return not is_viewer_among_participants(by, parties | vouchers)


def require_impartial_worker(help_session: Help, by: Viewer) -> None:
    """Refuse an actor who may not settle an objection to a session of help."""
    require_second_person(
        by,
        MANAGE_HOURS_PERMISSION,
        help_session.place_path,
        is_barred=lambda viewer: not may_answer_objection(help_session, viewer),
        why=_("您参与过该服务，请交由其他同事复核。"),
    )


def require_may_end_objection(help_session: Help, by: Viewer) -> None:
    """Refuse a change that would end an unanswered objection, unless an impartial worker makes it."""
    if help_session.objected_at is not None:
        require_impartial_worker(help_session, by)


def _require_not_approver(help_session: Help, by: Viewer) -> None:
    if help_session.state in {State.CREDITED, State.HELD}:
        require_second_person(
            by,
            MANAGE_HOURS_PERMISSION,
            help_session.place_path,
            is_barred=lambda viewer: is_viewer_among_participants(viewer, {help_session.approver}),
            why=_("该记录由您审核，请交由其他同事更正。"),
            hands_over=False,
        )


def reverse_help_credit(help_session: Help, by: Viewer, now: datetime) -> None:
    """Reverse or void whatever the ledger holds for a session of help. The caller saves the row."""
    _require_not_approver(help_session, by)
    if help_session.state in {State.CREDITED, State.HELD}:
        post_ledger_commands([_build_undo_command(help_session, by, now)], now=now)

    # A ledger key can be used only once. `minutes` is set when the help is approved and sent to the ledger, and stays
    # set even if a review then voids the credit. So approving it again needs a new key, of which `turn` is a part.
    has_used_ledger_key = bool(help_session.minutes)
    if has_used_ledger_key:
        help_session.turn = help_session.turn + 1
        help_session.minutes = 0


def _build_undo_command(help_session: Help, by: Viewer, now: datetime) -> Command:
    """Return the ledger command that voids a credit still held for review, or reverses a posted one."""
    timestamp = ledger_store.to_ledger_timestamp(now)
    actor_id = get_actor_ledger_id(by)
    if help_session.state == State.HELD:
        return Command(
            key=f"{help_session.key}:no",
            kind="void",
            settles=help_session.key,
            at=timestamp,
            made_by=help_session.approver,
            approved_by=actor_id,
        )

    # A credit that was once held (`why` keeps the reason) was posted by its review, under another key.
    was_held = bool(help_session.why)
    credit_key = f"{help_session.key}:yes" if was_held else help_session.key
    return Command(
        key=f"{help_session.key}:back",
        kind="reversal",
        reverses=credit_key,
        at=timestamp,
        made_by=help_session.approver,
        approved_by=actor_id,
        reason="correction",
    )


def on_visit_moved(event: VisitMoved) -> None:
    """Reverse and drop the hours of a care visit whose people or times were corrected in the care app.

    Once the corrected visit is confirmed, `claims.on_help_confirmed` fills this row in again from the visit, including
    its recipient, and queues it for approval. Until then it names no recipient, whatever was corrected.
    """
    help_session = Help.objects.select_for_update().filter(uuid=event.help).first()
    if help_session is not None:
        corrector = Viewer(ref=event.by, person=event.person)
        require_may_end_objection(help_session, corrector)

        reverse_help_credit(help_session, corrector, event.at)
        help_session.state = State.DROPPED
        help_session.decided_at = event.at
        help_session.served = None
        help_session.objected_at = None
        help_session.objection = ""
        help_session.objection_words = ""
        help_session.answer = ""
        help_session.save()
