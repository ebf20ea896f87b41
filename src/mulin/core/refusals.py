"""`Refusal`, the exception with which an action declines; its message can be shown to the user."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from django.utils.functional import Promise
from django.utils.translation import gettext as _

CONFIRMATION_PREFIX = "confirmed:"


class Refusal(Exception):  # noqa: N818 - named by what it is
    """Raised when an action is not allowed by the rules; the message is for the user."""


class Changed(Refusal):
    """Raised when another user changed the row after the form was opened; the input is not applied."""


class FieldRefusal(Refusal):
    """Raised for the value of one field of a form, beside which it is shown."""

    def __init__(self, field: str, why: str) -> None:
        super().__init__(why)
        self.field = field


class Question(Refusal):
    """Raised when a form is right so far, but has been given further fields that the user must see first."""


class Unconfirmed(Refusal):
    """Raised when the records speak against an act that may still be true.

    The action goes through once `Viewer.confirmations` holds `confirmations`, which begin with `CONFIRMATION_PREFIX`.
    """

    def __init__(self, why: str, confirmations: tuple[str, ...]) -> None:
        super().__init__(why)
        self.confirmations = confirmations


def require(condition: object, why: str | Promise) -> None:
    """Raise a `Refusal` with the message `why` unless the condition holds.

    Rules run for every entry of a thread, so `why` is best a lazy text, translated only when raised.
    """
    if not condition:
        raise Refusal(str(why))


def require_max_length(text: str, most: int) -> str:
    """Return the text, or raise a `Refusal` if it has more than `most` characters."""
    if len(text) > most:
        raise Refusal(_("最多 %(most)s 字，当前 %(now)s 字。") % {"most": most, "now": len(text)})
    return text


@dataclass
class CaughtRefusal:
    """The result of a `catch_refusal` block: the refusal that ended it, if any."""

    refusal: Refusal | None = None

    @property
    def why(self) -> str:
        """Return the refusal's message, or "" if there was no refusal."""
        return str(self.refusal or "")


@contextmanager
def catch_refusal() -> Iterator[CaughtRefusal]:
    """Catch a `Refusal` raised in the block and keep it, for a page that shows the message itself."""
    outcome = CaughtRefusal()
    try:
        yield outcome
    except Refusal as refusal:
        outcome.refusal = refusal


def find_refusal(guard: Callable[[], object]) -> Refusal | None:
    """Call an action's guard, and return the refusal that it raises, if any."""
    with catch_refusal() as caught:
        guard()
    return caught.refusal
