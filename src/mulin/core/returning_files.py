"""Whether a file that comes back is older than what was entered since; the roll and the tables ask alike."""

from __future__ import annotations

from collections.abc import Collection


def is_outdated(listed: str, *, former_values: Collection[str], is_last_change_by_hand: bool) -> bool:
    """Return whether a file's value that differs from the stored one must not replace it unasked.

    The arguments describe the changes that the file may not know of: the values that they replaced, and whether
    somebody typed the last one.

    >>> is_outdated("未缴", former_values={"未缴"}, is_last_change_by_hand=False)
    True
    >>> is_outdated("免缴", former_values={"未缴"}, is_last_change_by_hand=False)
    False
    """
    return is_last_change_by_hand or listed in former_values
