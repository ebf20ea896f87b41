"""Storing and reading the cells of a secret column (保密).

`Answer.value` has only the ending, so whatever reads it is safe. The whole text is in `Answer.sealed`.
"""

from __future__ import annotations

from django.db import transaction
from django.db.models import BinaryField
from django.db.models.functions import Substr

from mulin.apps.rounds.models import Answer, Table
from mulin.apps.rounds.rules.columns import DECLINED_OR_UNSURE, Column
from mulin.apps.rounds.rules.secret_numbers import mask_secret
from mulin.apps.rounds.sealing import open_value, seal_value
from mulin.core.people.encryption import FILE_HEAD, list_former_file_heads
from mulin.core.records.locking import bulk_save_locked_rows
from mulin.core.refusals import catch_refusal

_RESEALED_AT_ONCE = 2000


def seal_cell(column: Column, whole_value: str) -> tuple[str, bytes]:
    """Return the `value` and the `sealed` of an answer in any column that is no fact."""
    if not column.secret or whole_value in {"", *DECLINED_OR_UNSURE}:
        return whole_value, b""
    return mask_secret(whole_value), seal_value([whole_value])


def read_whole_value(column: Column, answer: Answer) -> str:
    """Return an answer as it was typed, or its ending if the key is lost. Whoever hands it out must log that."""
    if column.secret and answer.sealed:
        with catch_refusal():
            return str(open_value(answer.sealed)[0])
    return answer.value


def load_whole_values(table: Table) -> dict[tuple[int, str], str]:
    """Return the whole texts of a table's secret cells, by the row's primary key and the column's key."""
    columns = {column.key: column for column in table.columns if column.secret}
    answers = Answer.objects.filter(shown_in__table=table, column__in=columns)
    return {
        (answer.shown_in_id, answer.column): read_whole_value(columns[answer.column], answer)
        for answer in answers
        if answer.shown_in_id
    }


def reseal_cells() -> int:
    """Encrypt a batch of answers anew that a former key encrypted, so that it can be given up; return how many."""
    former_heads = list_former_file_heads()
    if not former_heads:
        return 0

    head = Substr("sealed", 1, FILE_HEAD, output_field=BinaryField())
    waiting_answers = Answer.objects.alias(head=head).filter(head__in=former_heads).only("sealed").order_by("pk")
    with transaction.atomic():
        answers = list(waiting_answers.select_for_update()[:_RESEALED_AT_ONCE])
        for answer in answers:
            with catch_refusal():  # a damaged one stays as it is
                answer.sealed = seal_value(open_value(answer.sealed))
        bulk_save_locked_rows(answers, ["sealed"])
    return len(answers)
