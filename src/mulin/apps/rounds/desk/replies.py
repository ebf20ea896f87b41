"""The page on which a worker confirms a resident's own answers.

The roll is the residents' records. A column with a `fact` asks for one of their attributes, such as a telephone number.
A row is the person or place in the table to which a reply belongs.
"""

from __future__ import annotations

from datetime import datetime
from functools import partial
from typing import Any, NamedTuple
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.rounds.actions.replies import (
    assign_reply,
    confirm_reply,
    discard_reply,
    read_reply,
    require_assigned_row,
)
from mulin.apps.rounds.desk.typed_targets import is_table_of_places, resolve_target
from mulin.apps.rounds.forms.tables import TargetForm
from mulin.apps.rounds.models import TABLE_PERMISSION, Reply, Row
from mulin.apps.rounds.queries.roll_values import RollValues, get_asked_facts, load_roll_values
from mulin.apps.rounds.queries.rows import load_people_at_rows, log_table_access
from mulin.apps.rounds.secret_cells import seal_cell
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.changes.fact_editing import mask_fact_text
from mulin.core.refusals import catch_refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, serve_record


class _AnswerLine(NamedTuple):
    """One answered column on the page; the template unpacks the fields in this order."""

    column: str
    value: str
    note: str
    roll_text: str


def _build_context(reply: Reply, viewer: Viewer, now: datetime) -> dict[str, Any]:
    """Return each answer beside the roll's value, and who can be rung about it."""
    row = reply.row
    columns = reply.table.columns
    if row:
        roll = load_roll_values([row], viewer, now)
        people = load_people_at_rows([row])[row.pk]
    else:  # the sender has not been matched to a row, so there are no recorded values to compare with
        roll = RollValues(facts=get_asked_facts(columns), texts={})
        people = []
    log_table_access(people, viewer, now)

    answers = {}
    with catch_refusal() as caught:
        answers = read_reply(reply)

    lines = []
    for column in columns:
        if answer := answers.get(column.key):
            fact = roll.facts.get(column.fact)
            # A fact's answer is masked like the roll's own value: a telephone or identity number is not shown whole.
            masked_answer = mask_fact_text(fact, answer.value) if fact else answer.value
            shown_answer, _sealed = seal_cell(column, masked_answer)
            value = roll.describe(column, shown_answer)
            roll_text = roll.describe(column, roll.get_masked_text(row, column)) if row else ""
            lines.append(_AnswerLine(column.title, value, answer.note, roll_text))

    is_done = row is not None and row.turn_outcome == Row.Outcome.REACHED
    return {"reply": reply, "lines": lines, "people": people, "is_done": is_done, "unreadable": caught.why}


@declare_page_access(verb=TABLE_PERMISSION, post=True)
def show_reply(request: Request, uuid: UUID) -> HttpResponse:
    """Show a resident's own answers, and confirm, reassign or discard them."""
    viewer = request.viewer
    now = timezone.now()
    replies = Reply.objects.select_related("table", "row__table", "row__person__place", "row__place")
    reply = gate.get_visible_or_404(replies, viewer, "read", uuid=uuid)
    table = reply.table
    table_url = reverse("rounds:round", args=[table.uuid])

    def find_next_url() -> str:
        # Confirming or discarding a reply deletes it, so `replies` holds only those that still wait.
        next_reply = table.replies.order_by("-needs_help", "pk").first()
        return reverse("rounds:reply", args=[next_reply.uuid]) if next_reply else table_url

    def confirm(_form: object) -> str:
        for remark in confirm_reply(reply=reply, by=viewer, now=now):
            messages.warning(request, remark)
        return find_next_url()

    def discard(_form: object) -> str:
        discard_reply(reply=reply, by=viewer)
        return find_next_url()

    is_place = is_table_of_places(table)
    typed_target = reply.door if is_place else reply.name
    actions = {
        "confirm": Action(
            _("确认"),
            confirm,
            guard=partial(require_assigned_row, reply),
            success=_("已确认。"),
            in_menu=False,
        ),
        "assign": Action(
            _("指定填写人"),
            lambda form: assign_reply(reply=reply, target=resolve_target(table, form, viewer), by=viewer),
            partial(TargetForm, is_place=is_place, typed=typed_target),
            note=_("不在名单中的居民将加入本表。"),
            button=_("保存"),
        ),
        "discard": Action(
            pgettext("reply", "不采用"), discard, note=_("这份回答将被删除，该户仍需上门。"), success=_("已删除。")
        ),
    }
    record = Record(
        title=_("%(name)s提交的回答") % {"name": reply.name},
        url=request.path,
        parent=Link(table.title, table_url),
        template="rounds/reply.html",
        facts="rounds/reply_facts.html",  # the template of the page's summary; unrelated to a column's `fact`
        context=partial(_build_context, reply, viewer, now),
    )
    next_step = "" if reply.row else "assign"
    return serve_record(request, record, actions, next_step=next_step)
