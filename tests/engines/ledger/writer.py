"""A process that posts to a shared ledger and notes each key once it was answered."""

from __future__ import annotations

import random
import sys
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from mulin.engines.ledger import Command, Exists, Posted, PostgresStore, SqliteStore, Turnstile, post
from tests.engines.ledger import sample_ledger, stores

PEOPLE = 20
_EARLY_POLICY, _CURRENT_POLICY, *_ = sample_ledger.POLICIES
UNCAPPED = (replace(_CURRENT_POLICY, store_cap=None),)  # so that no transfer under load is ever refused


class Bank(NamedTuple):
    """Where the shared ledger is."""

    mode: str
    where: str
    schema: str = "-"

    def store(self) -> SqliteStore | PostgresStore:
        """A store on a connection of its own."""
        if self.mode == "sqlite":
            return stores.open_sqlite(Path(self.where), UNCAPPED)
        return stores.open_postgres(self.where, self.schema, policies=UNCAPPED)


class Job(NamedTuple):
    """What one writer does."""

    writer: int
    seed: int
    count: int
    acknowledged: Path


def generate_commands(seed: int, writer: int, count: int) -> Iterator[Command]:
    """Transfers between few people; the same seed and writer give the same ones."""
    rng = random.Random(seed * 1000 + writer)
    for number in range(count):
        src, dst = rng.sample(range(100, 100 + PEOPLE), 2)
        key = f"{seed}-{writer}-{number}"
        yield sample_ledger.build_transfer(key, "gift", src, dst, minutes=rng.randrange(1, 60), relation="parent")


def main(bank: Bank, job: Job) -> None:
    """Post one by one; a key is noted only after its answer."""
    store = bank.store()
    turnstile = Turnstile(Path(bank.where)) if bank.mode == "sqlite" else None
    with job.acknowledged.open("a", encoding="utf-8") as acknowledgements:
        for command in generate_commands(job.seed, job.writer, job.count):
            if turnstile is None:
                (result,) = post(store, [command])
            else:
                with turnstile.turn():
                    (result,) = post(store, [command])

            if not isinstance(result, Posted | Exists):
                raise SystemExit(f"{command.key}: {result}")

            acknowledgements.write(f"{command.key}\n")
            acknowledgements.flush()


if __name__ == "__main__":
    mode, location, schema, writer, seed, count, acknowledged = sys.argv[1:8]
    main(Bank(mode, location, schema), Job(int(writer), int(seed), int(count), Path(acknowledged)))
