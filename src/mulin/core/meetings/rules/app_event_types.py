"""Event types on a meeting's thread that an app writes and replays itself; the meeting's rules skip them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from mulin.core.registry import Registry

MEETING = "the meeting itself"  # the owner of the event types that the meeting folds
_claimed: Registry[str, str] = Registry()


def register_event_types(verbs: Iterable[str], app: str) -> None:
    """Reserve event types on meeting threads for an app, in `AppConfig.ready`; repeating it has no effect.

    Raises
    ------
    ValueError
        A verb is the meeting's own, or another app has it.
    """
    for verb in verbs:
        if verb in _claimed and _claimed[verb] != app:
            message = f"{verb} is taken by {_claimed[verb]}"
            raise ValueError(message)
        _claimed.add(verb, app)


def get_claimed_event_types() -> Mapping[str, str]:
    """Return the event types reserved on meeting threads, each with its app."""
    return {verb: app for verb, app in _claimed.items() if app != MEETING}
