"""Rule packs: the time-bank rules of various cities, as data with their sources."""

from __future__ import annotations

import tomllib
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date
from functools import cache
from pathlib import Path
from typing import Any

from mulin.apps.timebank.models import Service
from mulin.core.i18n.language import choose_localized_name
from mulin.engines.ledger import Policy, flaws

FOLDER = Path(__file__).parent.parent / "packs"
DEFAULT_PACK = "mulin"
LOCAL_PACK = "own"  # not a pack: figures that the sub-district set itself
ONE_TO_ONE_RATE = (1, 1)
GRACE = 15  # minutes before and after the plan that still count


@dataclass(frozen=True)
class RulePack:
    """One city's time-bank rules; `figures` are the fields of the ledger engine's `Policy`."""

    code: str
    texts: dict[str, str]
    figures: dict[str, Any]

    @property
    def title(self) -> str:
        """Return the pack's title in the visitor's language."""
        return choose_localized_name(self.texts["title"], self.texts["title_en"])

    @property
    def note(self) -> str:
        """Return a short summary of the pack's rules."""
        return choose_localized_name(self.texts["note"], self.texts["note_en"])

    @property
    def source(self) -> str:
        """Return the source document of the pack's rules."""
        return choose_localized_name(self.texts["source"], self.texts["source_en"])


@cache
def load_city_rule_packs() -> dict[str, RulePack]:
    """Return every city's preset time-bank rules by code, the default preset first."""
    paths = sorted(FOLDER.glob("*.toml"), key=lambda path: path.stem)
    paths.sort(key=lambda path: path.stem != DEFAULT_PACK)  # False sorts first; the rest keep their order

    packs = []
    for path in paths:
        texts = tomllib.loads(path.read_text(encoding="utf-8"))
        own_figures = texts.pop("figures")
        rated_services = [code for code in Service.values if code != Service.OTHER]
        rates = dict.fromkeys(rated_services, ONE_TO_ONE_RATE) | own_figures.pop("rates", {})
        figures = {"rates": rates, "grace": GRACE, **own_figures}
        packs.append(RulePack(path.stem, texts, figures))
    return {pack.code: pack for pack in packs}


def list_rule_set_gaps_and_overlaps(rules: Iterable[Policy]) -> list[tuple[date, date | None]]:
    """Return the date ranges between the first and last rule set that have no rules, or two sets."""
    return [(flaw.first, flaw.last) for flaw in flaws(rules) if flaw.code in {"gap", "overlap", "empty"}]
