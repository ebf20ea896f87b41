"""Paper forms with a unique code: printed, filled in by hand, and typed in once.

Printing blank forms concerns no register number and writes no entry; typing one in writes the entry of
the action that it stands for.
"""

from __future__ import annotations

import secrets
from collections.abc import Callable
from datetime import datetime

from django.http import Http404
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.voice.models import Sheet, Voice
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.records.locking import lock_row
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal

CODE_LENGTH = 8
MAX_SHEETS_PER_RUN = 100  # sheets of one print run


class Typed(Refusal):
    """A refusal because the paper form was already typed in; `number` is the resulting register number."""

    def __init__(self, number: str) -> None:
        super().__init__(_("该表格已录入，编号 %(number)s。") % {"number": number})
        self.number = number


def create_coded_paper_forms(
    *, form: str, place: Place, copies: int, by: Viewer, now: datetime, voice: Voice | None = None
) -> list[Sheet]:
    """Create paper forms with new codes, either blank or for one voice."""
    if not 1 <= copies <= MAX_SHEETS_PER_RUN:
        raise Refusal(_("每次可打印 1 到 %(most)s 张。") % {"most": MAX_SHEETS_PER_RUN})
    if not by.can("voice.record", place.path):
        raise Http404

    return Sheet.objects.bulk_create(
        Sheet(
            code=canon.compute_check_code(secrets.token_hex(32), CODE_LENGTH, group=4),
            form=form,
            place=place,
            place_path=place.path,
            voice=voice,
            printed_at=now,
            printed_by=by.ref,
            # The printed form tells the resident that the unit which handles the problem will read what is written.
            for_unit=True,
            words_for_unit=True,
        )
        for _copy in range(copies)
    )


def process_paper_form_once(*, code: str, act: Callable[[Sheet], str], by: Viewer, now: datetime) -> str:
    """Run a paper form's action `act` exactly once and return the register number that it produced.

    Raises
    ------
    Typed
        It was typed in before.
    """
    with write_to_register(by=by, now=now):
        sheet = lock_row(Sheet, "place", "voice__thread", code=code)
        if sheet is None or not gate.has_permission(by, "voice.record", sheet):
            raise Http404
        if sheet.typed_at is not None:
            raise Typed(sheet.number)

        sheet.number = act(sheet)
        sheet.typed_at = now
        sheet.typed_by = by.ref
        sheet.save(update_fields=["number", "typed_at", "typed_by"])
    return sheet.number
