"""Adding, editing, deleting and restoring one row of a table. None of this is a visit."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from itertools import chain

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.answers import AnswerInput, mark_emergency
from mulin.apps.rounds.actions.cells import TypedCell, set_answers
from mulin.apps.rounds.actions.corrections import describe_kept_reports
from mulin.apps.rounds.actions.locks import lock_running_table, lock_stop, lock_table
from mulin.apps.rounds.actions.rounds import add_stop, require_room
from mulin.apps.rounds.models import Round, Stop
from mulin.apps.rounds.queries.stops import LISTED
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.rules.answer_parsing import parse_free_text
from mulin.apps.rounds.rules.progress import require_running
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.records import idempotency
from mulin.core.refusals import require


def _create_stop(round_: Round, target: Target, by: Viewer) -> Stop:
    require_room(round_.stops.filter(LISTED).count() + 1)
    if target.person_id or target.place_id:
        same_rows = round_.stops.filter(person=target.person_id, place=target.place_id, household=target.household_id)
        # Its cells would be overwritten unseen.
        is_listed = same_rows.filter(deleted_at=None).exclude(change=Stop.Change.UNFIT).exists()
        require(not is_listed, _("表中已有该对象，请直接修改那一行。"))
        return add_stop(round_=round_, target=target, by=by)

    return Stop.objects.create(
        round=round_,
        place=Place.objects.get(path=round_.place_path),
        typed_name=parse_free_text(target.typed_name),
        typed_door=parse_free_text(target.typed_door),
    )


def add_row(
    *,
    round_: Round,
    target: Target | None,
    answers: Mapping[str, AnswerInput],
    by: Viewer,
    now: datetime,
    key: str = "",
) -> list[str]:
    """Add a row for a target, or without one a free row, with its cells; return the remarks to show."""
    with transaction.atomic():
        table = lock_table(round_, by)
        require(target or answers, _("请至少填写一项。"))
        if idempotency.claim_form_token(key, now=now) is not None:
            return [_("这份表单已提交过，未重复新增。")]

        require_running(table)
        stop = _create_stop(table, target or Target(table.place_path), by)
        return update_row(stop=stop, answers=answers, by=by, now=now)


def add_free_rows(*, round_: Round, count: int, by: Viewer) -> list[Stop]:
    """Add empty free rows, which the caller fills in its transaction."""
    with transaction.atomic():
        table = lock_running_table(round_, by)
        require_room(table.stops.filter(LISTED).count() + count)

        community = Place.objects.get(path=table.place_path)
        return Stop.objects.bulk_create(Stop(round=table, place=community) for _row in range(count))


def update_row(*, stop: Stop, answers: Mapping[str, AnswerInput], by: Viewer, now: datetime) -> list[str]:
    """Store some cells of a row, all or none, and return the remarks to show. An empty value empties its cell."""
    with transaction.atomic():
        locked_stop = lock_stop(stop, by)
        questions = [question for question in locked_stop.round.questions if question.key in answers]
        marked_answers = mark_emergency(questions, answers)
        cells = [TypedCell(locked_stop, question, marked_answers[question.key]) for question in questions]
        remarks_by_cell = set_answers(cells=cells, by=by, now=now)
    return list(dict.fromkeys(chain.from_iterable(remarks_by_cell)))


def set_row_deleted(*, stop: Stop, deleted: bool, by: Viewer, now: datetime) -> list[str]:
    """Take a row out of its table or put it back, with its cells; return the remarks to show."""
    with transaction.atomic():
        locked_stop = lock_stop(stop, by)
        require_running(locked_stop.round)
        if not deleted:
            require_room(locked_stop.round.stops.filter(LISTED).count() + 1)
        Stop.objects.filter(pk=locked_stop.pk).update(deleted_at=now if deleted else None)
    return describe_kept_reports(locked_stop.cells.all()) if deleted else []
