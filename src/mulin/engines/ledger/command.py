"""The commands that the ledger accepts."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple

# The most minutes of one transfer, and the largest account number; keeps every sum inside 64 bits.
MAX_MINUTES_OR_ACCOUNT = 10**9
LONGEST_KIND = 16  # characters
MAX_TIMESTAMP = 2**37  # seconds since 1970; beyond that calendars end
_LONGEST_STRING = 64  # characters
_MAX_AGE = 200  # years
_MAX_FLOOR_OR_CEILING = MAX_MINUTES_OR_ACCOUNT * 1000  # minutes, above or below zero


class Visit(NamedTuple):
    """The evidence for a service visit: planned beforehand, checked in and out, confirmed by another person.

    Parameters
    ----------
    id : str
        Outward reference of the visit; earns once.
    service : str
        Key of the rate table of the policy.
    helper, beneficiary : str
        Owner references of who served and who was served.
    recorder, confirmer : str
        Who wrote it down, and who confirmed it.
    planned_at, planned_from, planned_until, checkin, checkout : int
        Seconds since 1970-01-01 UTC: when the plan was made, the planned interval, the real interval.

    """

    id: str
    service: str
    helper: str
    beneficiary: str
    recorder: str
    confirmer: str
    planned_at: int
    planned_from: int
    planned_until: int
    checkin: int
    checkout: int


class Settings(NamedTuple):
    """Settings of an account, for the commands `open` and `limits`."""

    kind: str = "person"
    owner: str = ""
    floor: int | None = 0
    ceiling: int | None = None
    pool: int | None = None


class Command(NamedTuple):
    """One request to the ledger, built and stored by the client before it is sent.

    Parameters
    ----------
    key : str
        Idempotency key (a uuid, printed as QR on the paper slip); 1 to 64 characters without ``#``.
    kind : str
        A kind of `TRANSFERS`, or `reversal`, `settle`, `void`, `expire`, or an account command
        (`open`, `limits`, `freeze`, `thaw`, `close`).
    src, dst : int
        Accounts the minutes leave and reach. Reversals and the second step of a pending transfer take
        them from the row they refer to (0), account commands use `src` alone.
    minutes : int
        Whole minutes, positive; 0 where it is taken from the row referred to.
    at : int
        When the command is posted, seconds since 1970-01-01 UTC.
    made_by, approved_by : str
        References of who made it and who approved it.
    visit : Visit or None
        Evidence, for `earn` and `exchange`.
    reverses, settles : str or None
        Key of the transfer to reverse, or of the pending one to settle.
    pending : int or None
        Time at which a reservation lapses; None posts at once.
    policy : str or None
        Policy the client reckoned with; refused when another one is in force. None takes the one in force.
    relation : str or None
        Relation of the receiver to the giver, for `gift`.
    age : int or None
        Age in years of the one who redeems.
    reason : str
        Coded reason: why a transfer is reversed, or what is redeemed.
    settings : Settings or None
        For `open` and `limits`.

    """

    key: str
    kind: str
    src: int = 0
    dst: int = 0
    minutes: int = 0
    at: int = 0
    made_by: str = ""
    approved_by: str = ""
    visit: Visit | None = None
    reverses: str | None = None
    settles: str | None = None
    pending: int | None = None
    policy: str | None = None
    relation: str | None = None
    age: int | None = None
    reason: str = ""
    settings: Settings | None = None


def mask_malformed_commands(commands: Iterable[Any]) -> list[Command | None]:
    """Return the commands with None in place of each malformed one."""
    return [command if is_command_well_formed(command) else None for command in commands]


def _is_int_in_range(value: object, lowest: int, highest: int) -> bool:
    return type(value) is int and lowest <= value <= highest


def _are_storable_strings(values: Sequence[Any]) -> bool:
    """Return whether all values are strings of at most 64 characters that every database can store."""
    for value in values:
        if type(value) is not str or len(value) > _LONGEST_STRING:
            return False

    text = "".join(values)
    if "\x00" in text:
        return False
    # A lone surrogate cannot be encoded as UTF-8.
    return text.isascii() or not any("\ud800" <= char <= "\udfff" for char in text)


def _is_visit_well_formed(visit: Visit) -> bool:
    references = visit[:6]  # id to confirmer
    times = visit[6:]  # planned_at to checkout
    return (
        _are_storable_strings(references)
        and all(references)
        and all(_is_int_in_range(time, 0, MAX_TIMESTAMP) for time in times)
    )


def _are_settings_well_formed(settings: Settings) -> bool:
    names = (settings.kind, settings.owner)
    limit = _MAX_FLOOR_OR_CEILING
    return (
        _are_storable_strings(names)
        and all(names)
        and len(settings.kind) <= LONGEST_KIND
        and (settings.floor is None or _is_int_in_range(settings.floor, -limit, limit))
        and (settings.ceiling is None or _is_int_in_range(settings.ceiling, -limit, limit))
        and (settings.pool is None or _is_int_in_range(settings.pool, 1, MAX_MINUTES_OR_ACCOUNT))
    )


def is_command_well_formed(command: Command) -> bool:
    """Return whether a value is a command whose fields all have the right type and range.

    Examples
    --------
    >>> is_command_well_formed(Command("k", "donate", 1, 2, 30, at=1, made_by="w1"))
    True
    >>> is_command_well_formed(Command("k", "donate", 1, 2, 30.0, at=1, made_by="w1"))
    False

    """
    if type(command) is not Command:
        return False

    # Unpacked at once, because reading the fields one by one takes twice as long.
    key, kind, src, dst, minutes, at, made_by, approved_by, visit, *other_fields = command
    reverses, settles, pending, policy, relation, age, reason, settings = other_fields
    given_optional_texts = [text for text in (reverses, settles, policy, relation) if text is not None]
    non_empty_texts = [key, kind, made_by, *given_optional_texts]

    return (
        _are_storable_strings([*non_empty_texts, approved_by, reason])
        and "" not in non_empty_texts
        and "#" not in key
        and len(kind) <= LONGEST_KIND
        and type(src) is type(dst) is type(minutes) is type(at) is int
        and 0 <= src <= MAX_MINUTES_OR_ACCOUNT
        and 0 <= dst <= MAX_MINUTES_OR_ACCOUNT
        and 0 <= minutes <= MAX_MINUTES_OR_ACCOUNT
        and 0 <= at <= MAX_TIMESTAMP
        and (pending is None or _is_int_in_range(pending, 0, MAX_TIMESTAMP))
        and (age is None or _is_int_in_range(age, 0, _MAX_AGE))
        and (visit is None or (type(visit) is Visit and _is_visit_well_formed(visit)))
        and (settings is None or (type(settings) is Settings and _are_settings_well_formed(settings)))
    )
