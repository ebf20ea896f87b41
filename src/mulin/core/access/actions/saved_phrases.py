"""Actions on a worker's saved stock phrases. They are private notes, so no register entry is written."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from django.db import transaction
from django.shortcuts import get_object_or_404
from django.utils.translation import gettext as _

from mulin.core.access.actor_names import parse_ref_uuids
from mulin.core.access.models import Login
from mulin.core.gate import Viewer
from mulin.core.refusals import require

MOST = 30
LONGEST = 300


def _update_saved_phrases(by: Viewer, change: Callable[[list[str]], Iterable[str]]) -> None:
    with transaction.atomic():
        login = get_object_or_404(Login.objects.select_for_update(), uuid__in=parse_ref_uuids([by.ref], "login:"))
        phrases = list(dict.fromkeys(change(login.sentences.splitlines())))
        require(
            len(phrases) <= MOST,
            _("常用语最多保存 %(most)s 条，本条未保存。请先删除不再使用的常用语。") % {"most": MOST},
        )

        login.sentences = "\n".join(phrases)
        login.save(update_fields=["sentences"])


def add_saved_phrase(*, text: str, by: Viewer) -> None:
    """Add a stock phrase to the worker's list, as one line and without duplicates."""
    line = " ".join(text.split())
    require(0 < len(line) <= LONGEST, _("每条常用语最多 %(most)s 个字，本条未保存。") % {"most": LONGEST})
    _update_saved_phrases(by, lambda phrases: [*phrases, line])


def delete_saved_phrase(*, text: str, by: Viewer) -> None:
    """Remove a stock phrase from the worker's list."""
    _update_saved_phrases(by, lambda phrases: [line for line in phrases if line != text])
