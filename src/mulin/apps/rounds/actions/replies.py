"""Residents' own answers, which count once a worker has confirmed them.

Each row of a table stands for a target: a person, a household or a place.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.answers import AnswerInput, AnswerRefusal, can_send_back, clean_answer, join_answer_words
from mulin.apps.rounds.actions.attempts import DoorVisit, RowInput, VisitTime, record_door_visit
from mulin.apps.rounds.actions.tables import add_target_row
from mulin.apps.rounds.models import TABLE_PERMISSION, Channel, Reply, Row, Table
from mulin.apps.rounds.queries.roll_values import get_asked_facts
from mulin.apps.rounds.queries.rows import build_resident_filter, load_people_at_rows
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.rules.consequences import Consequence
from mulin.apps.rounds.sealing import open_value, seal_value
from mulin.core.danger.reading import DangerSign, read_danger
from mulin.core.dates import to_local_date
from mulin.core.events import HelpCalled, publish_event
from mulin.core.gate import Viewer
from mulin.core.people.matching.typed_person import find_resident_for_public_form
from mulin.core.places.normalization import clean_typed_name, collapse_whitespace
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import find_place_by_address
from mulin.core.questions import TEXT
from mulin.core.records import idempotency
from mulin.core.refusals import Refusal, catch_refusal, require

SPARE_REPLIES = 200  # how many replies may wait beyond one for each row
LONGEST_DOOR = 60  # the length of `Reply.door`


def _match_row(table: Table, name: str, door: str, now: datetime) -> Row | None:
    """Return the one row that a typed name and door mean; the sender is never told whether there is one."""
    if person := find_resident_for_public_form(name, door, table.place_path, on=to_local_date(now)):
        return table.rows.filter(build_resident_filter(person), deleted_at=None).first()

    place = find_place_by_address(table.place_path, door)
    rows = list(table.rows.filter(place=place, deleted_at=None)) if place else []
    return rows[0] if len(rows) == 1 else None


def _validate_answers(table: Table, answers: Mapping[str, AnswerInput], *, needs_help: bool) -> None:
    """Raise `AnswerRefusal` for the first answer that cannot be taken; no bare word holds up a call for help."""
    facts = get_asked_facts(table.columns)
    for column in table.columns:
        if column.key in answers:
            given = replace(answers[column.key], is_emergency=needs_help)
            with catch_refusal() as caught:
                clean_answer(column, facts.get(column.fact), given.value)
            if caught.refusal and can_send_back(column, given):
                raise AnswerRefusal(table.uuid, column.key, caught.why)


def _has_urgent_option(table: Table, answers: Mapping[str, AnswerInput]) -> bool:
    for column in table.columns:
        if column.urgent and column.key in answers:
            with catch_refusal():
                value = clean_answer(column, None, answers[column.key].value)
                if Consequence.HELP in column.list_consequences(value):
                    return True
    return False


def read_danger_in_reply(table: Table, answers: Mapping[str, AnswerInput]) -> DangerSign | None:
    """Return the surest danger in a resident's own answers."""
    signs = []
    for column in table.columns:
        if given := answers.get(column.key):
            has_own_words = column.kind == TEXT or bool(given.note)
            sign = read_danger(join_answer_words(column, given.value, given.note), by_resemblance=has_own_words)
            if sign:
                signs.append(sign)
    return max(signs, key=lambda sign: sign.is_sure, default=None)


def explain_no_replies(table: Table) -> str:
    """Return what a resident is told who wants to fill in a table that takes no replies."""
    return _("本次登记已结束。") if table.closed_at else _("这张表暂时不能在线填写，有事请联系社区。")


def receive_reply(
    *,
    table: Table,
    name: str,
    door: str,
    answers: Mapping[str, AnswerInput],
    now: datetime,
    own_row: Row | None = None,
    key: str = "",
) -> None:
    """Keep a resident's answers for a worker; a card holder answers for `own_row`, replacing their earlier reply."""
    require(table.takes_replies, explain_no_replies(table))
    require(answers, _("请至少回答一个问题。"))

    needs_help = _has_urgent_option(table, answers) or read_danger_in_reply(table, answers) is not None
    _validate_answers(table, answers, needs_help=needs_help)

    with transaction.atomic():
        if idempotency.claim_form_token(key, now=now) is not None:
            return  # this form was sent before
        has_room = table.replies.count() < table.rows.count() + SPARE_REPLIES
        require(has_room or own_row, _("当前填写人数较多，请稍后再试，或致电社区。"))

        if own_row:
            own_row.replies.filter(by_card=True, name=name).delete()

        # In the order of `AnswerInput`'s fields, from which `read_reply` builds it again.
        stored_answers = {
            column_key: [given.value, given.note, given.shown_digest] for column_key, given in answers.items()
        }
        reply = Reply.objects.create(
            table=table,
            row=own_row or _match_row(table, clean_typed_name(name), door, now),
            name=clean_typed_name(name),
            door=collapse_whitespace(door)[:LONGEST_DOOR],
            by_card=own_row is not None,
            needs_help=needs_help,
            sealed=seal_value(stored_answers),
            received_at=now,
        )
        if needs_help:
            publish_event(HelpCalled(str(reply.uuid), table.place_path, heard_at=now, at=now))


def read_reply(reply: Reply) -> dict[str, AnswerInput]:
    """Return a reply's answers by the key of their column, or raise `Refusal`."""
    return {key: AnswerInput(*stored) for key, stored in open_value(reply.sealed).items()}


def assign_reply(*, reply: Reply, target: Target, by: Viewer) -> None:
    """Say whose a reply is; somebody who was not in the table is added to it."""
    with transaction.atomic():
        row = add_target_row(table=reply.table, target=target, by=by)
        Reply.objects.filter(pk=reply.pk).update(row=row)


def require_assigned_row(reply: Reply) -> Row:
    """Return the row for which a reply was given, and refuse one that has not been assigned to any."""
    if reply.row is None:
        raise Refusal(_("请先指定填写人。"))
    return reply.row


def confirm_reply(*, reply: Reply, by: Viewer, now: datetime) -> list[str]:
    """Record a reply as the answers in its row, in place of a visit; return what the worker should be told.

    The resident is not there to correct an invalid answer, so it is stored as refused instead of raising an error
    (`strict=False`).
    """
    require_permission_at(by, TABLE_PERMISSION, reply.table.place_path)
    row = require_assigned_row(reply)

    # Anybody can write under any name through the link, and a reply by card may have been assigned to somebody else.
    residents = load_people_at_rows([row], to_local_date(reply.received_at))[row.pk]
    is_own_reply = reply.by_card and any(clean_typed_name(person.name) == reply.name for person in residents)
    visit = DoorVisit(
        uuid=reply.uuid,
        # A detail of the resident's record that a colleague changed after `known_at` is not overwritten.
        time=VisitTime(at=reply.received_at, known_at=reply.received_at),
        channel=Channel.MESSAGE,
        rows=[RowInput(row.uuid, answers=read_reply(reply), met=is_own_reply)],
    )
    with transaction.atomic():
        deleted_count, _by_model = Reply.objects.filter(pk=reply.pk).delete()
        require(deleted_count, _("该记录已被处理，请刷新页面。"))
        return record_door_visit(visit=visit, by=by, now=now, strict=False)


def discard_reply(*, reply: Reply, by: Viewer) -> None:
    """Delete a reply that is not taken; its row waits for a visit as before."""
    require_permission_at(by, TABLE_PERMISSION, reply.table.place_path)
    Reply.objects.filter(pk=reply.pk).delete()
