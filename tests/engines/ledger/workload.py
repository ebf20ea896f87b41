"""Seeded streams of commands: mostly right, some wrong on purpose, some sent twice.

People are given by their account numbers. A visit names them as owners instead, and the owner of account 11 is "p11".
"""

from __future__ import annotations

import random
from collections.abc import Iterator

from mulin.engines.ledger import Command
from tests.engines.ledger import sample_ledger

PEOPLE = (sample_ledger.ANNA, sample_ledger.BOB, sample_ledger.CLEO, sample_ledger.DORA)


class Workload:
    """Commands made from a seed; the same seed makes the same commands."""

    def __init__(self, seed: int, people: tuple[int, ...] = PEOPLE) -> None:
        self.random = random.Random(seed)
        self.people = people
        self.sent: list[Command] = []
        self.keys: list[str] = []  # the keys of `sent`
        self.earned: list[str] = []  # the keys of all earnings
        self.clock = sample_ledger.NOW
        self.counter = 0

    def _make_key(self) -> str:
        self.counter += 1
        return f"w{self.counter}"

    def _draw_recent_key(self) -> str:
        return self.random.choice(self.keys[-60:]) if self.keys else "none"

    def next(self) -> Command:
        """Return the next command, sometimes an earlier one again."""
        self.clock += self.random.randrange(600)
        if self.sent and self.random.random() < 0.06:
            return self._repeat()

        weights = {self._earn: 24, self._move: 46, self._reverse: 16, self._end_pending: 11, self._change_status: 3}
        (build_command,) = self.random.choices(list(weights), weights=list(weights.values()))
        command = build_command()

        # Only the last 200 commands are remembered.
        self.sent.append(command)
        self.keys.append(command.key)
        del self.sent[:-200], self.keys[:-200]
        return command

    def stream(self, length: int) -> Iterator[Command]:
        """Yield the next `length` commands."""
        return (self.next() for _ in range(length))

    def _repeat(self) -> Command:
        """Return a recent command again: mostly as it was, sometimes with other minutes under the same key."""
        command = self.random.choice(self.sent[-100:])
        if self.random.random() < 0.8:
            return command
        return command._replace(minutes=command.minutes + 1)

    def _earn(self) -> Command:
        """Build an earning; some reuse the id of an earlier visit, and some claim other minutes than were served."""
        rng = self.random
        helper = rng.choice(self.people)
        minutes = rng.choice((15, 30, 60, 90, 120))
        begin = self.clock - rng.randrange(1, 40) * 2 * sample_ledger.HOUR
        served = rng.choice(("elder", "widow", f"p{rng.choice(self.people)}"))
        command = sample_ledger.build_earning(self._make_key(), helper, minutes, begin=begin, served=served)
        command = command._replace(at=self.clock)
        if rng.random() < 0.15 and self.keys:
            used_visit_id = f"v-{self._draw_recent_key()}"
            command = command._replace(visit=command.visit._replace(id=used_visit_id))

        self.earned.append(command.key)
        if rng.random() < 0.1:
            command = command._replace(minutes=minutes + rng.choice((-10, 5, 500)))

        return command

    def _move(self) -> Command:
        """Build a transfer of any kind. Its minutes, relation, age or expiry are drawn so that many are refused."""
        rng = self.random
        person = rng.choice(self.people)
        other_person = rng.choice(self.people)
        kind, src, dst = rng.choice(
            (
                ("gift", person, other_person),
                ("redeem", person, sample_ledger.ISSUE),
                ("redeem", person, sample_ledger.ISSUE),
                ("redeem", person, sample_ledger.ISSUE),
                ("exchange", other_person, person),
                ("clear", sample_ledger.ISSUE, sample_ledger.PARTNER),
                ("clear", sample_ledger.PARTNER, sample_ledger.ISSUE),
                ("donate", person, sample_ledger.POOL),
                ("grant", sample_ledger.POOL, person),
                ("send", person, sample_ledger.PARTNER),
                ("receive", sample_ledger.PARTNER, person),
                ("issue", sample_ledger.ISSUE, sample_ledger.FUND),
                ("grant", sample_ledger.FUND, person),
                ("repay", person, sample_ledger.DEBT),
                ("writeoff", sample_ledger.ISSUE, person),
                ("lapse", person, sample_ledger.ISSUE),
                ("earn", sample_ledger.ISSUE, person),
            )
        )
        # Some transfers are only reservations. One that lapses no later than it is made is refused.
        reserved_until = None
        if rng.random() < 0.3:
            reserved_until = self.clock + rng.randrange(-5, 9000)

        if kind == "exchange":
            # An exchange pays for a visit, so it needs one as evidence. `other_person` was served, and pays.
            begin = self.clock - rng.randrange(1, 90) * sample_ledger.HOUR
            payer_as_owner = f"p{other_person}"
            evidence = sample_ledger.build_visit(
                f"x{self.counter}", helper=person, served=payer_as_owner, begin=begin, minutes=60
            )
            return sample_ledger.build_transfer(self._make_key(), kind, src, dst, 60, at=self.clock, visit=evidence)

        minutes = rng.choice((0, 5, 60, 60, 200, 300))
        relation = rng.choice(("parent", "friend"))  # the policy allows a gift to a parent, but not to a friend
        age = rng.choice((50, 70))  # the policy allows redeeming from the age of 60
        return sample_ledger.build_transfer(
            self._make_key(), kind, src, dst, minutes, at=self.clock, pending=reserved_until, relation=relation, age=age
        )

    def _reverse(self) -> Command:
        approver = self.random.choice(("chair", "chair", "clerk"))  # the clerk makes it, so may not approve it
        aims_at_earning = bool(self.earned) and self.random.random() < 0.6
        target = self.random.choice(self.earned[-30:]) if aims_at_earning else self._draw_recent_key()
        return sample_ledger.build_follow_up(self._make_key(), "reversal", target, at=self.clock, approved_by=approver)

    def _end_pending(self) -> Command:
        kind = self.random.choice(("settle", "settle", "void", "expire"))
        return sample_ledger.build_follow_up(self._make_key(), kind, self._draw_recent_key(), at=self.clock)

    def _change_status(self) -> Command:
        kind = self.random.choice(("freeze", "thaw", "thaw", "close"))
        person = self.random.choice(self.people)
        made_at = sample_ledger.NOW + 60
        return Command(self._make_key(), kind, src=person, at=made_at, made_by="clerk", approved_by="chair")
