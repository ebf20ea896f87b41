"""The kinds of ledger transfer and the kinds of account that each runs between."""

from __future__ import annotations

from typing import NamedTuple

PERSON, POOL, FUND, PARTNER, ISSUE, DEBT = (
    frozenset({kind}) for kind in ("person", "pool", "fund", "partner", "issue", "debt")
)


class TransferKind(NamedTuple):
    """A kind of transfer: the accounts it runs between and the evidence and approval it requires.

    Parameters
    ----------
    src, dst : frozenset of str
        Kinds of account.
    evidence : bool
        The command must carry a `Visit`, the record of the help given.
    approval : bool
        A second person must approve.
    reversible : bool
        It may be reversed.

    """

    src: frozenset[str]
    dst: frozenset[str]
    evidence: bool = False
    approval: bool = False
    reversible: bool = True


TRANSFERS: dict[str, TransferKind] = {
    "earn": TransferKind(ISSUE, PERSON, evidence=True, approval=True),  # the only way in which help creates new hours
    "exchange": TransferKind(PERSON, PERSON, evidence=True),  # the recipient pays; no hours are created
    "redeem": TransferKind(PERSON, ISSUE),
    "gift": TransferKind(PERSON, PERSON),
    "join": TransferKind(PERSON, PERSON),  # two accounts of one person; no cap, nothing is given away
    "donate": TransferKind(PERSON, POOL | FUND),
    "grant": TransferKind(POOL | FUND, PERSON, approval=True),
    "issue": TransferKind(ISSUE, FUND, approval=True),
    "carry": TransferKind(ISSUE, PERSON, approval=True),
    "lapse": TransferKind(PERSON, ISSUE, approval=True),
    "send": TransferKind(PERSON, PARTNER),
    "receive": TransferKind(PARTNER, PERSON),
    "clear": TransferKind(PARTNER | ISSUE, PARTNER | ISSUE, approval=True),
    "repay": TransferKind(PERSON, DEBT, reversible=False),
    "writeoff": TransferKind(ISSUE, PERSON, approval=True, reversible=False),
}
PENDING_RESOLUTIONS = {"settle": "settled", "void": "voided", "expire": "expired"}
ACCOUNT_COMMANDS = frozenset({"open", "limits", "freeze", "thaw", "close"})
CREDITS_WITH_SURPLUS = frozenset({"earn", "exchange"})
