"""Importing a list with answers to its questions, as the page and the command do."""

from __future__ import annotations

from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.project.imports import history, undoing
from mulin.project.imports.lists import KINDS, ask_questions, bring_in
from mulin.project.imports.models import Import
from mulin.project.imports.returned import without_reasons
from mulin.project.spreadsheet import read
from mulin.project.spreadsheet.fields import guess


def ask(code, text, answers=None, *, columns=None, community=None, by=SYSTEM):
    """The draft of a list, with those answers by key; `columns` are chosen ones, by field."""
    sheet, kind = without_reasons(read(text if isinstance(text, bytes) else text.encode())), KINDS[code]
    mapped = guess(kind.fields, sheet.head) | (columns or {})
    return ask_questions(kind, sheet, mapped, by=by, community=community, given=answers)


def bring(code, text, answers=None, *, community=None, by=SYSTEM):
    """Import the good rows. Gives how many are new, changed and the same, then what is wrong with the others."""
    draft, how = ask(code, text, answers, community=community, by=by), {"by": by, "now": timezone.now()}
    assert draft.open_questions == []
    assert set(answers or ()) <= set(draft.asked)
    source = history.begin(kind=code, name="名单.csv", data=b"", **how)
    plan = bring_in(KINDS[code], draft.sheet, draft.mapped, community=community, leave_out=True, source=source, **how)
    history.finish(source)
    return (plan.new, plan.changed, plan.same, *(one.what for one in plan.problems))


def undo_last():
    """Undo the last import that wrote anything; all of it must go back."""
    source = Import.objects.filter(state="done").exclude(new=0, changed=0).latest("pk")
    assert list(undoing.stays(undoing.undo(source, by=SYSTEM, now=timezone.now()))) == []
