"""Lots: the printed script agrees with the engine, and slips count as promised."""

from __future__ import annotations

import random
import subprocess
import sys

from mulin.engines.sample import Ticket, draw_lots, list_hash, list_text
from mulin.engines.sample.lottery import SCRIPT


def test_the_printed_script_gives_the_same_list_and_the_same_order(tmp_path):
    rng = random.Random(1)
    tickets = [Ticket(str(code), rng.randint(1, 4), rng.randint(1, 3)) for code in rng.sample(range(9**6), 300)]
    (tmp_path / "draw.py").write_text(SCRIPT)
    typed_tickets = "\n\n".join(
        " ".join(map(str, ticket)) + " " for ticket in tickets
    )  # in any order, with blanks too many
    (tmp_path / "draw.txt").write_text(f"活到老\nMGSW-HEM3-20E7\n101\n{typed_tickets}", "utf-8-sig")

    printed_lines = subprocess.check_output(
        [sys.executable, "draw.py", "draw.txt"], cwd=tmp_path, text=True
    ).splitlines()
    lots = draw_lots(tickets, 101, "活到老\nMGSW-HEM3-20E7")

    assert printed_lines == [
        f"list {list_hash(tickets)}",
        *(f"{ticket.code} {'in' if won else 'waits'}" for ticket, won in lots),
    ]
    assert sum(ticket.people for ticket, won in lots if won) == 101
    assert len(SCRIPT.splitlines()) <= 30
    assert list_text(tickets) == list_text(reversed(tickets))


def test_three_slips_win_against_one_three_times_in_four():
    tickets = [Ticket("1111", 1, 3), Ticket("2222", 1, 1)]
    assert 1440 < sum(draw_lots(tickets, 1, str(seed))[0].ticket.slips == 3 for seed in range(2000)) < 1560
