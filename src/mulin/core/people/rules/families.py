"""Telling apart the families that are stored in one household although one came after the other had gone."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime

from mulin.core.dates import to_local_date
from mulin.core.people.rules.choices import Relation


@dataclass(frozen=True)
class Stay:
    """One person's time in a household: the days on which it began and ended, and when each was typed.

    `began_on` is None if nobody has said. A stay that ended with a move to another household has its `change_id`.
    """

    person_id: int
    began_on: date | None
    begin_typed_at: datetime
    ended_on: date | None = None
    end_typed_at: datetime | None = None
    relation: str = ""
    is_birth: bool = False
    change_id: int | None = None

    @property
    def latest_first_day(self) -> date:
        """The day on which the stay began, or by which it must have."""
        return self.began_on or min(to_local_date(self.begin_typed_at), self.ended_on or date.max)


def _follows(stay: Stay, earlier: Stay, *, is_kin: bool) -> bool:
    """Return whether somebody came only after another had gone."""
    if earlier.ended_on is None or earlier.end_typed_at is None:
        return False
    if earlier.begin_typed_at < stay.begin_typed_at and earlier.end_typed_at <= stay.begin_typed_at:
        return True

    # The end was typed late, so only the days can tell.
    if is_kin or stay.is_birth or stay.latest_first_day < earlier.ended_on:
        return False
    if stay.began_on:
        return stay.began_on > earlier.latest_first_day
    if earlier.began_on and stay.latest_first_day > earlier.ended_on:
        return stay.begin_typed_at > earlier.begin_typed_at

    # Those who were registered on one day, with no word of an arrival, were found living together.
    return to_local_date(stay.begin_typed_at) > to_local_date(earlier.begin_typed_at)


def _is_next_family(stays: Sequence[Stay], earlier_stays: Sequence[Stay]) -> bool:
    # Without a head of their own, a relation can only be to the former one.
    relations = {stay.relation for stay in stays} - {"", Relation.NOT_KIN}
    is_kin = bool(relations) and Relation.HEAD not in relations
    return all(_follows(stay, earlier, is_kin=is_kin) for stay in stays for earlier in earlier_stays)


def split_off_first_family(stays: Sequence[Stay]) -> tuple[list[Stay], list[Stay]] | None:
    """Return the stays of a household's first family and those of all who came after it; None if there is only one."""
    in_order = sorted(stays, key=lambda stay: stay.ended_on or date.max)
    for count in range(1, len(in_order)):
        if _is_next_family(in_order[count:], in_order[:count]):
            return in_order[:count], in_order[count:]
    return None
