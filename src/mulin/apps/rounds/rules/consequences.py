"""What choosing an option sets off. The column's author ticks it; the option's words decide nothing."""

from __future__ import annotations

from enum import StrEnum


class Consequence(StrEnum):
    """What follows from choosing an option."""

    HELP = "help"  # the resident needs help, which becomes an urgent task
    FAULT = "fault"  # something has to be dealt with, which becomes a request


# The field of a `Column` that lists the options with each consequence.
TICK_FIELDS = {
    Consequence.HELP: "urgent",
    Consequence.FAULT: "reported",
}
