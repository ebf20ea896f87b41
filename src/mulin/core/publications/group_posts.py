"""The registry of chat group posts, in which each app summarises the state of one of its threads.

A post is built anew for every request and holds only what a passer-by may read. The portal turns it into a text to copy
and a picture.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.records.models import Thread
from mulin.core.registry import Registry
from mulin.core.workbench import Link

LONGEST_TEXT = 400


@dataclass(frozen=True, kw_only=True)
class GroupPost:
    """A ready-made chat group message about a record; `name` identifies it, `call` invites readers to its link."""

    kind: str
    title: str
    call: str
    name: str = "notice"
    text: str = ""
    facts: Sequence[tuple[str, str]] = ()


Builder = Callable[[Thread, datetime], Iterable[GroupPost]]
NextSteps = Callable[[Thread, Viewer, datetime], Iterable[Link]]
_builders: Registry[str, Builder] = Registry()
_next_steps: Registry[str, NextSteps] = Registry()


def register(thread_kind: str, builder: Builder, next_steps: NextSteps | None = None) -> None:
    """Register the post builder for a kind of thread, in `AppConfig.ready`.

    The builder yields the most recent news first. `next_steps` gives the links shown beside the posts
    to the staff who work on the thread.
    """
    _builders.add(thread_kind, builder)
    if next_steps:
        _next_steps.add(thread_kind, next_steps)


def list_next_action_links(thread: Thread, viewer: Viewer, now: datetime) -> list[Link]:
    """Return links to the actions that the viewer may take next on the thread."""
    return list(_next_steps[thread.kind](thread, viewer, now)) if thread.kind in _next_steps else []


def find_post_builder(thread_kind: str) -> Builder | None:
    """Return the chat post builder for a kind of thread, or None."""
    return _builders.get(thread_kind)


def shorten_text(text: str, most: int = LONGEST_TEXT) -> str:
    """Return the text, cut at a sentence end with a "continued" note if it is too long."""
    text = text.strip()
    if len(text) <= most:
        return text
    end = max(text.rfind(mark, most // 2, most) for mark in "。！？\n") + 1  # half a sentence can say the opposite
    return text[: end or most].rstrip() + _("……（未完，请看全文）")
