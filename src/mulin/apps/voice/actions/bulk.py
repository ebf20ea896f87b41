"""Bulk actions on several voices or matters, applied to all of them or to none."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from datetime import datetime

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.records import idempotency
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal


def run_bulk_action(
    *, numbers: Iterable[str], step: Callable[[str], object], by: Viewer, now: datetime, key: str = ""
) -> None:
    """Run an action on each voice or matter number in one transaction; a refusal names the number that failed."""
    with write_to_register(by=by, now=now):
        if idempotency.claim_form_token(key, now=now) is not None:
            return

        # A fixed order, so that concurrent bulk actions lock their rows in the same order.
        for number in sorted(numbers):
            try:
                step(number)
            except (Refusal, Http404) as error:
                reason = str(error) if isinstance(error, Refusal) else _("您无权执行此操作。")
                message = _("%(number)s 处理失败，本次操作均未生效：%(why)s")
                raise Refusal(message % {"number": number, "why": reason}) from error
