"""Restoring a table's deleted columns, or removing them for good."""

from __future__ import annotations

from datetime import datetime
from functools import partial
from typing import Any

from django import forms
from django.db.models import Count
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.columns import restore_column, wipe_column
from mulin.apps.rounds.models import Answer, Table
from mulin.apps.rounds.rules.progress import require_running
from mulin.core.gate import Viewer
from mulin.core.workbench import Action


class DeletedColumnForm(forms.Form):
    """The choice of one deleted column; the number of filled rows tells those of one name apart."""

    def __init__(self, *args: Any, table: Table) -> None:
        super().__init__(*args)
        answers = Answer.objects.filter(Answer.IN_DELETED_COLUMN, attempt__row__table=table, replaced=False)
        row_counts = dict(answers.values_list("column").annotate(rows=Count("attempt__row", distinct=True)))

        choices = [
            (key, _("%(title)s（已填 %(n)s 行）") % {"title": deleted.column.title, "n": row_counts.get(key, 0)})
            for key, deleted in table.deleted_columns.items()
        ]
        self.fields["deleted_column"] = forms.ChoiceField(
            label=_("已删除的列"),
            choices=choices,
            widget=forms.RadioSelect,
            error_messages={"invalid_choice": _("该记录已被处理，请刷新页面。")},
        )


def build_deleted_column_actions(table: Table, viewer: Viewer, now: datetime) -> dict[str, Action]:
    """Return the actions on a table's deleted columns by name."""
    build_form = partial(DeletedColumnForm, table=table)
    return {
        "restore_column": Action(
            _("恢复已删除的列"),
            lambda form: restore_column(table=table, key=form.cleaned_data["deleted_column"], by=viewer, now=now),
            build_form,
            guard=partial(require_running, table),
            offered=bool(table.deleted_columns),
            success=_("已恢复。"),
        ),
        "wipe_column": Action(
            _("彻底删除列"),
            lambda form: wipe_column(table=table, key=form.cleaned_data["deleted_column"], by=viewer, now=now),
            build_form,
            offered=bool(table.deleted_columns),
            note=_("此列的内容和照片将一并清除，不能恢复。街道下发的列，各社区同时清除。"),
            success=_("已删除。"),
        ),
    }
