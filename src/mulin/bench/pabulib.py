"""Participatory budget polls, read from Pabulib files or generated, for the `tally` and `budget` benchmarks."""

from __future__ import annotations

import csv
from dataclasses import dataclass, field
from pathlib import Path

import numpy as np

from mulin.bench import Missing, Options

KINDS = frozenset({"approval", "choose-1"})


@dataclass(frozen=True)
class Poll:
    """One participatory budget vote; `votes` and `selected` are the official results, if the file has them."""

    name: str
    money: int
    costs: dict[str, int]
    ballots: list[list[str]]
    rule: str = ""
    votes: dict[str, int] = field(default_factory=dict)
    selected: frozenset[str] = frozenset()


def read_pabulib_file(path: Path) -> Poll | None:
    """Read a Pabulib `.pb` file with amounts rounded to whole units; return None unless voters tick options."""
    sections: dict[str, list[list[str]]] = {}
    section_rows: list[list[str]] = []
    for row in csv.reader(path.read_text(encoding="utf-8-sig").splitlines(), delimiter=";"):
        if len(row) == 1 and row[0].strip() in {"META", "PROJECTS", "VOTES"}:
            section_rows = []
            sections[row[0].strip()] = section_rows
        elif row:
            section_rows.append(row)

    meta = {key: value for key, value, *_rest in sections["META"]}
    if meta["vote_type"] not in KINDS:
        return None

    def read_section(name: str) -> list[dict[str, str]]:
        rows = sections[name]
        return [dict(zip(rows[0], row, strict=False)) for row in rows[1:]]  # the first row holds the headings

    projects = read_section("PROJECTS")
    voters = read_section("VOTES")
    return Poll(
        name=path.stem,
        money=round(float(meta["budget"].replace(",", "."))),
        costs={project["project_id"]: round(float(project["cost"])) for project in projects},
        ballots=[[project_id for project_id in voter["vote"].split(",") if project_id] for voter in voters],
        rule=meta.get("rule", ""),
        votes={project["project_id"]: int(project["votes"]) for project in projects if project.get("votes")},
        selected=frozenset(project["project_id"] for project in projects if project.get("selected") == "1"),
    )


def generate_budget_poll(voters: int, options: int) -> Poll:
    """Generate a poll with options of varying cost and appeal, and money for about a third of them."""
    rng = np.random.default_rng(voters)
    costs = {str(option): int(rng.integers(5, 100)) * 100 for option in range(options)}
    draws = rng.random((voters, options))
    appeal_by_option = rng.uniform(0.05, 0.4, options)
    ticks = draws < appeal_by_option
    ballots = [[str(option) for option in np.flatnonzero(voter_ticks)] for voter_ticks in ticks]
    return Poll(f"made-up {voters}", sum(costs.values()) // 3, costs, ballots)


def load_budget_polls(options: Options) -> list[Poll]:
    """Load the polls in the `budgets` folder under `--data`, or generate three if no data is given."""
    if options.data is None:
        return [generate_budget_poll(voters, options=8) for voters in (40, 200, 600)]

    paths = sorted((options.data / "budgets").glob("*.pb"))
    polls = [poll for poll in map(read_pabulib_file, paths) if poll]
    if not polls:
        raise Missing(f"{options.data / 'budgets'} 里没有 Pabulib 的 .pb 文件")
    return polls[::8] if options.quick else polls  # a quick run takes every eighth poll
