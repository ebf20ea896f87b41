"""Survey sampling: reproducible draws, weighting, confidence intervals and suppression of small cells.

Everything in and out is whole numbers; shares are two of them. See `docs/engines/sample.md`.
"""

from mulin.engines.sample.interval import Share, share
from mulin.engines.sample.lottery import Lot, Ticket, draw_lots, list_hash, list_text
from mulin.engines.sample.stratified import draw, equal, proportional
from mulin.engines.sample.suppression import cover_list, cover_table
from mulin.engines.sample.weighting import MILLION, Weights, weigh

__all__ = [
    "MILLION",
    "Lot",
    "Share",
    "Ticket",
    "Weights",
    "cover_list",
    "cover_table",
    "draw",
    "draw_lots",
    "equal",
    "list_hash",
    "list_text",
    "proportional",
    "share",
    "weigh",
]
