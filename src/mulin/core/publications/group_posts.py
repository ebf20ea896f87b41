"""The registry of chat group posts, in which each app summarises the state of one of its threads.

A post is built anew for every request and holds only what a passer-by may read. The portal turns it into a text to copy
and a picture. Staff may also get posts that repeat what the group itself wrote, which the public page never shows.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.records.models import Thread
from mulin.core.registry import Registry
from mulin.core.workbench import Link

LONGEST_TEXT = 400


@dataclass(frozen=True, kw_only=True)
class GroupPost:
    """A ready-made chat group message about a record; `name` identifies it, `call` invites readers to its link.

    `people` are those whom a post for the group alone names or quotes; None is somebody who is not registered.
    """

    kind: str
    title: str
    call: str
    name: str = "notice"
    text: str = ""
    facts: Sequence[tuple[str, str]] = ()
    people: Sequence[UUID | None] = ()


Builder = Callable[[Thread, datetime], Iterable[GroupPost]]
NextSteps = Callable[[Thread, Viewer, datetime], Iterable[Link]]
GroupOnlyBuilder = Callable[[Thread, Viewer, datetime], Iterable[GroupPost]]
_group_only_builders: Registry[str, GroupOnlyBuilder] = Registry()
_builders: Registry[str, Builder] = Registry()
_next_steps: Registry[str, NextSteps] = Registry()


def register(
    thread_kind: str, builder: Builder, next_steps: NextSteps | None = None, group_only: GroupOnlyBuilder | None = None
) -> None:
    """Register the post builder for a kind of thread, in `AppConfig.ready`.

    The builder yields the most recent news first. `next_steps` gives the links shown beside the posts
    to the staff who work on the thread. `group_only` yields the posts that only such a viewer may fetch;
    each replaces the public post of its name.
    """
    _builders.add(thread_kind, builder)
    if next_steps:
        _next_steps.add(thread_kind, next_steps)
    if group_only:
        _group_only_builders.add(thread_kind, group_only)


def build_public_posts(thread: Thread, now: datetime) -> list[GroupPost]:
    """Return the posts about a thread that anybody may read; its kind must have a builder."""
    return list(_builders[thread.kind](thread, now))


def add_group_only_posts(posts: Sequence[GroupPost], thread: Thread, viewer: Viewer, now: datetime) -> list[GroupPost]:
    """Return the posts that the viewer may fetch for the group alone, then the public ones they do not replace."""
    builder = _group_only_builders.get(thread.kind)
    group_only = []
    if builder and viewer.ref:
        group_only = list(builder(thread, viewer, now))

    replaced_names = {post.name for post in group_only}
    return [*group_only, *(post for post in posts if post.name not in replaced_names)]


def list_next_action_links(thread: Thread, viewer: Viewer, now: datetime) -> list[Link]:
    """Return links to the actions that the viewer may take next on the thread."""
    if thread.kind not in _next_steps:
        return []
    return list(_next_steps[thread.kind](thread, viewer, now))


def find_post_builder(thread_kind: str) -> Builder | None:
    """Return the chat post builder for a kind of thread, or None."""
    return _builders.get(thread_kind)


def shorten_text(text: str, most: int = LONGEST_TEXT) -> str:
    """Return the text, cut at a sentence end with a "continued" note if it is too long."""
    text = text.strip()
    if len(text) <= most:
        return text

    # Half a sentence can say the opposite, so cut after the last full one in the second half, if there is any.
    last_sentence_end = max(text.rfind(mark, most // 2, most) for mark in "。！？\n")
    length = last_sentence_end + 1 if last_sentence_end >= 0 else most
    return text[:length].rstrip() + _("……（未完，请看全文）")
