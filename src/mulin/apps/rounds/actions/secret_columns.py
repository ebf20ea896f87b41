"""Encrypting a column's cells when it becomes secret (保密), and decrypting them when the tick is taken away."""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Answer, Table
from mulin.apps.rounds.queries.rows import RELATED, log_row_access
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.secret_numbers import has_secret_number, is_masked_secret
from mulin.apps.rounds.rules.typed_texts import mask_secret_numbers
from mulin.apps.rounds.secret_cells import read_whole_value, seal_cell
from mulin.core.gate import Viewer
from mulin.core.records.locking import bulk_save_locked_rows
from mulin.core.refusals import require


def _list_answers(table: Table, column: Column) -> list[Answer]:
    return list(Answer.objects.filter(attempt__row__table=table, column=column.key).order_by("pk"))


def seal_column(table: Table, column: Column) -> None:
    """Encrypt the answers of a locked table's column, also the corrected ones."""
    answers = [answer for answer in _list_answers(table, column) if not answer.state]
    for answer in answers:
        if not is_masked_secret(answer.value):
            answer.value, answer.sealed = seal_cell(column, answer.value)
    bulk_save_locked_rows(answers, ["value", "sealed"])


def unseal_column(table: Table, column: Column, by: Viewer, now: datetime) -> None:
    """Decrypt the answers of a locked table's column, unless a cell holds an identity or bank number."""
    answers = [answer for answer in _list_answers(table, column) if answer.sealed]
    whole_values = {answer: read_whole_value(column, answer) for answer in answers}
    count = sum(has_secret_number(whole_values[answer]) for answer in answers if answer.shown_in_id)
    require(not count, _("有 %(n)s 行是身份证号或银行卡号，此列须保持为保密的文字列。") % {"n": count})

    for answer in answers:
        answer.value = mask_secret_numbers(whole_values[answer])  # a corrected one may have such a number
        answer.sealed = b""
    bulk_save_locked_rows(answers, ["value", "sealed"])
    log_row_access(list(table.rows.select_related(*RELATED)), by, now)
