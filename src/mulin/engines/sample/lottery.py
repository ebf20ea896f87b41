"""A lottery for oversubscribed places, whose result anybody can recompute."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable
from typing import NamedTuple

# Printed with every list. It shares no code with this module, and its lines fit the paper.
SCRIPT = r"""# python3 draw.py draw.txt
# draw.txt: the sentence, the day's code, the places,
# then one line for each code: code people slips
import sys
from hashlib import sha256

with open(sys.argv[1], encoding="utf-8-sig") as file:
    words, day, places, *cells = file.read().split()
rows = list(zip(cells[::3], cells[1::3], cells[2::3]))
text = "\n".join(sorted(map(" ".join, rows)))
said = ["list " + sha256(text.encode()).hexdigest()]

def lowest(row):
    slip = f"{words}\n{day}\n{row[0]}\n"
    low, n = sha256(f"{slip}1".encode()).digest(), int(row[2])
    while n > 1:
        low = min(low, sha256(f"{slip}{n}".encode()).digest())
        n -= 1
    return low

left = int(places)
for code, people, slips in sorted(rows, key=lowest):
    if left and int(people) <= left:
        left -= int(people)
        said.append(code + " in")
    else:
        said.append(code + " waits")
print("\n".join(said))
"""


class Ticket(NamedTuple):
    """One lottery entry: its code, the size of its party, and its number of chances (`slips`)."""

    code: str
    people: int
    slips: int


class Lot(NamedTuple):
    """A drawn lottery ticket and whether it won a place."""

    ticket: Ticket
    placed: bool


def list_text(tickets: Iterable[Ticket]) -> str:
    r"""Return the canonical text of a lottery's ticket list: one line per ticket, sorted by code.

    Examples
    --------
    >>> list_text([Ticket("4821", 1, 3), Ticket("1077", 2, 1)])
    '1077 2 1\n4821 1 3'
    """
    return "\n".join(f"{code} {people} {slips}" for code, people, slips in sorted(tickets))


def list_hash(tickets: Iterable[Ticket]) -> str:
    """Return the SHA-256 of a lottery's ticket list, which is published before the seed exists."""
    return hashlib.sha256(list_text(tickets).encode()).hexdigest()


def draw_lots(tickets: Iterable[Ticket], places: int, seed: str) -> list[Lot]:
    """Order all lottery tickets by their lowest hash and give out the places in that order.

    Parameters
    ----------
    tickets
        In any order; each has a code of its own and at least one slip.
    places
        People who can come. A party that does not fit waits, and a smaller one behind it may still get in.
    seed
        A slip is SHA-256 over the seed, the code and the slip's number from 1, with line ends between them.

    Examples
    --------
    >>> [(lot.ticket.code, lot.placed) for lot in draw_lots([Ticket("a", 3, 1), Ticket("b", 1, 1)], 2, "秋天")]
    [('b', True), ('a', False)]
    """

    def compute_lowest_hash(ticket: Ticket) -> bytes:
        return min(
            hashlib.sha256(f"{seed}\n{ticket.code}\n{slip}".encode()).digest() for slip in range(1, ticket.slips + 1)
        )

    lots = []
    for ticket in sorted(tickets, key=compute_lowest_hash):
        fits = ticket.people <= places
        if fits:
            places -= ticket.people
        lots.append(Lot(ticket, fits))
    return lots
