"""`Refusal`, the exception with which an action declines; its message can be shown to the user."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from django.utils.functional import Promise
from django.utils.translation import gettext as _


class Refusal(Exception):  # noqa: N818 - named by what it is
    """Something cannot be done like this."""


class Changed(Refusal):
    """Somebody else changed the row after the form was opened; what was typed is not applied."""


def need(condition: object, why: str | Promise) -> None:
    """Insist; rules are asked for every entry of a thread, so `why` is best a lazy text, translated when it is said."""
    if not condition:
        raise Refusal(str(why))


def at_most(text: str, most: int) -> str:
    """The text, which is refused when it has more signs than that."""
    if len(text) > most:
        raise Refusal(_("最多 %(most)s 个字，现在有 %(now)s 个。") % {"most": most, "now": len(text)})
    return text


@dataclass
class Attempt:
    """How the block of `attempt` ended."""

    refusal: Refusal | None = None

    @property
    def why(self) -> str:
        """The sentence of the refusal; empty when there was none."""
        return str(self.refusal or "")


@contextmanager
def attempt() -> Iterator[Attempt]:
    """End the block at a refusal and keep it, for a page that shows the sentence in a place of its own."""
    tried = Attempt()
    try:
        yield tried
    except Refusal as refusal:
        tried.refusal = refusal
