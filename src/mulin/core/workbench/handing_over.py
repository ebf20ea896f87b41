"""What a record's page knows about handing its step to somebody else; `portal.handing_over` provides it."""

from __future__ import annotations

from collections.abc import Mapping
from typing import ClassVar, Protocol

from django.http import HttpRequest

from mulin.core.workbench.action_pages import Action

HAND_OVER = "hand_over"
HAND_BACK = "hand_back"


class StepSide(Protocol):
    """The viewer as one who can give a step away, or as one who was given it."""

    is_taker: ClassVar[bool]

    def adjust_actions(self, actions: Mapping[str, Action], *, may_hand_over: bool) -> Mapping[str, Action]:
        """Return the actions that the viewer has on the page."""
        ...

    def may_follow(self, url: str) -> bool:
        """Return whether a link of the page leads anywhere for the viewer."""
        ...


def find_step_side(request: HttpRequest) -> StepSide | None:
    return getattr(request, "step_side", None)
