"""Lots: the printed script agrees with the engine, and slips count as promised."""

from __future__ import annotations

import random
import subprocess
import sys

from mulin.engines.sample import Ticket, draw_lots, list_hash, list_text
from mulin.engines.sample.lottery import SCRIPT


def test_the_printed_script_gives_the_same_list_and_the_same_order(tmp_path):
    rng = random.Random(1)
    codes = rng.sample(range(9**6), 300)  # 300 different codes; the range is arbitrary
    tickets = [Ticket(str(code), people=rng.randint(1, 4), slips=rng.randint(1, 3)) for code in codes]
    (tmp_path / "draw.py").write_text(SCRIPT)
    # The tickets are typed in any order, with too many spaces and blank lines.
    typed_tickets = "\n\n".join(f"{ticket.code} {ticket.people} {ticket.slips} " for ticket in tickets)
    # The file holds the seed's sentence and the day's code, the number of places, and then a line for each ticket.
    sentence, day_code, places = "活到老", "MGSW-HEM3-20E7", 101
    (tmp_path / "draw.txt").write_text(f"{sentence}\n{day_code}\n{places}\n{typed_tickets}", "utf-8-sig")

    output = subprocess.check_output([sys.executable, "draw.py", "draw.txt"], cwd=tmp_path, text=True)
    lots = draw_lots(tickets, places=places, seed=f"{sentence}\n{day_code}")

    expected_lines = [f"list {list_hash(tickets)}"]
    for ticket, won in lots:
        outcome = "in" if won else "waits"
        expected_lines.append(f"{ticket.code} {outcome}")
    assert output.splitlines() == expected_lines
    assert sum(ticket.people for ticket, won in lots if won) == 101
    assert len(SCRIPT.splitlines()) <= 30
    assert list_text(tickets) == list_text(reversed(tickets))


def test_three_slips_win_against_one_three_times_in_four():
    favourite = Ticket("1111", people=1, slips=3)
    tickets = [favourite, Ticket("2222", people=1, slips=1)]

    winners = [draw_lots(tickets, places=1, seed=str(seed))[0].ticket for seed in range(2000)]

    assert 1440 < winners.count(favourite) < 1560
