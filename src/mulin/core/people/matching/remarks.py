"""Telling the user which typed words were taken for remarks.

No rule tells the name 洛桑旦增 from the nickname 岁月静好, so a word that is neither recorded nor asked about is shown.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field

from django.utils.translation import gettext as _

from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.reader import TypedLine

_WORD = re.compile(r"[A-Za-z]+(?: [A-Za-z]+)+|\+?\w+(?:·\w+)*")


@dataclass
class _Listener:
    show_message: Callable[[str], object]
    shown_words: set[str] = field(default_factory=set)  # a form may read its text more than once


_listener: ContextVar[_Listener | None] = ContextVar("mulin_remark_listener", default=None)


@contextmanager
def show_remarks_with(show_message: Callable[[str], object]) -> Iterator[None]:
    """Set how remarks reach the user during a request."""
    token = _listener.set(_Listener(show_message))
    try:
        yield
    finally:
        _listener.reset(token)


def _list_unused_words(text: str, mentions: Sequence[Mention]) -> list[str]:
    """Return the words of a text that no name or address holds and no question quotes."""
    used_text = " ".join(f"{mention.label} {mention.doubt}" for mention in mentions)
    return [word for word in _WORD.findall(text) if len(word) > 1 and not word.isdigit() and word not in used_text]


def list_line_remarks(lines: Iterable[TypedLine]) -> list[str]:
    """Return what lines say besides their people, such as a nickname, a label or a companion."""
    words = []
    for line in lines:
        text = ",".join([line.wording, *(mention.remark for mention in line.mentions)])
        words += _list_unused_words(text, line.mentions)
    return list(dict.fromkeys(words))


def list_mention_remarks(mentions: Iterable[Mention]) -> list[str]:
    """Return the words beside the name in fields or cells for one person."""
    return list(dict.fromkeys(word for mention in mentions for word in _list_unused_words(mention.remark, [mention])))


def describe_remarks(words: Sequence[str]) -> str:
    """Return the sentence that names some remarks, or "" if there are none."""
    if not words:
        return ""
    return _("“%(words)s”已视为备注或昵称。如为姓名，请单独填写。") % {"words": _("、").join(words)}


def report_remarks(words: Iterable[str]) -> None:
    """Show remarks on the next page that the user sees; outside a request, nobody is told."""
    listener = _listener.get()
    if listener is None:
        return

    if new_words := [word for word in words if word not in listener.shown_words]:
        listener.shown_words.update(new_words)
        listener.show_message(describe_remarks(new_words))
