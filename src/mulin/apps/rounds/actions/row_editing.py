"""Adding, editing, deleting and restoring one row of a table. None of this is a visit."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.answers import AnswerInput, mark_emergency
from mulin.apps.rounds.actions.corrections import describe_kept_reports, lock_stop, set_answer
from mulin.apps.rounds.actions.doubts import flag_doubtful_lines
from mulin.apps.rounds.actions.rounds import add_stop, require_room
from mulin.apps.rounds.models import ROUND_PERMISSION, Round, Stop
from mulin.apps.rounds.queries.stops import MOST_STOPS, STAYING
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.rules.answer_parsing import parse_free_text
from mulin.apps.rounds.rules.progress import require_running
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import require


def _require_room_for_row(round_: Round) -> None:
    row_count = round_.stops.filter(deleted_at=None, change__in=STAYING).count()
    require(row_count < MOST_STOPS, _("本表已有 %(n)s 行，不能再增加。请另建一张登记表。") % {"n": MOST_STOPS})


def _create_stop(round_: Round, target: Target, by: Viewer) -> Stop:
    _require_room_for_row(round_)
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
    require_permission_at(by, ROUND_PERMISSION, round_.place_path)
    require(target or answers, _("请至少填写一项。"))
    with transaction.atomic():
        table = lock_row_or_404(Round, pk=round_.pk)
        if idempotency.claim_form_token(key, now=now) is not None:
            return [_("这份表单已提交过，未重复新增。")]

        require_running(table)
        stop = _create_stop(table, target or Target(table.place_path), by)
        remarks = flag_doubtful_lines(table, [stop], by.ref, now)
        remarks += update_row(stop=stop, answers=answers, by=by, now=now)
    return list(dict.fromkeys(remarks))


def add_free_rows(*, round_: Round, count: int, by: Viewer) -> list[Stop]:
    """Add empty free rows, which the caller fills in its transaction."""
    require_permission_at(by, ROUND_PERMISSION, round_.place_path)
    with transaction.atomic():
        table = lock_row_or_404(Round, pk=round_.pk)
        require_running(table)
        require_room(table.stops.filter(deleted_at=None).count() + count)

        community = Place.objects.get(path=table.place_path)
        return Stop.objects.bulk_create(Stop(round=table, place=community) for _row in range(count))


def update_row(*, stop: Stop, answers: Mapping[str, AnswerInput], by: Viewer, now: datetime) -> list[str]:
    """Store some cells of a row, all or none, and return the remarks to show. An empty value empties its cell."""
    with transaction.atomic():
        locked_stop = lock_stop(stop, by)
        questions = [question for question in locked_stop.round.questions if question.key in answers]
        marked_answers = mark_emergency(questions, answers)

        remarks = []
        # The request that an option registers quotes the other cells of a free row, so those come first.
        for question in sorted(questions, key=lambda question: bool(question.consequences)):
            value = marked_answers[question.key]
            remarks += set_answer(stop=locked_stop, question=question, value=value, by=by, now=now)
    return list(dict.fromkeys(remarks))


def set_row_deleted(*, stop: Stop, deleted: bool, by: Viewer, now: datetime) -> list[str]:
    """Take a row out of its table or put it back, with its cells; return the remarks to show."""
    with transaction.atomic():
        locked_stop = lock_stop(stop, by)
        require_running(locked_stop.round)
        if not deleted:
            _require_room_for_row(locked_stop.round)
        Stop.objects.filter(pk=locked_stop.pk).update(deleted_at=now if deleted else None)
    return describe_kept_reports(locked_stop.cells.all()) if deleted else []
