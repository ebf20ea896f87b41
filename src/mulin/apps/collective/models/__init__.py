"""Models of a collective's or estate's books: assets, contracts, stakes, payouts and statements."""

from mulin.apps.collective.models.books import (
    CONTRACT_AND_PAYOUT_KINDS,
    KINDS,
    OPENING,
    REFUND,
    RENT,
    RETURNED,
    SHARED,
    Asset,
    Books,
    Decided,
    Entered,
    LocalRule,
    Statement,
)
from mulin.apps.collective.models.contracts import TERMS, Amendment, Contract, build_rent_terms
from mulin.apps.collective.models.members import Payout, Portion, Stake

__all__ = [
    "CONTRACT_AND_PAYOUT_KINDS",
    "KINDS",
    "OPENING",
    "REFUND",
    "RENT",
    "RETURNED",
    "SHARED",
    "TERMS",
    "Amendment",
    "Asset",
    "Books",
    "Contract",
    "Decided",
    "Entered",
    "LocalRule",
    "Payout",
    "Portion",
    "Stake",
    "Statement",
    "build_rent_terms",
]
