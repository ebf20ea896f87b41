"""A small community for the ledger's tests: its policies, its accounts, and commands that are right."""

from __future__ import annotations

from datetime import date

from mulin.engines.ledger import Command, Policy, Posted, Settings, Store, Visit, post

HOUR = 3600
NOW = 1_780_000_000  # in May 2026
# The numbers of the accounts. An account's owner is "p" and its number: Anna is "p11".
ISSUE = 1
DEBT = 2
POOL = 3
FUND = 4
PARTNER = 5
ANNA = 11
BOB = 12
CLEO = 13
DORA = 14

POLICIES = (
    Policy(id="early", valid_from=date(2020, 1, 1), valid_until=date(2025, 12, 31)),
    # The policy in force at NOW. Caps, floors and the grace are minutes.
    Policy(
        id="city-2026",
        valid_from=date(2026, 1, 1),
        valid_until=None,
        source="a rule of the test city",
        rates={"visit": (1, 1), "meal": (1, 2)},  # minutes credited per minute served, as a fraction
        day_cap=240,
        store_cap=600,
        redeem_age=60,
        relatives=frozenset({"parent", "child"}),
        expiry_days=365,
        grace=5,
        carry_cap=300,
        issue_cap=6000,
        soft_floor=-30,
        burst_count=4,
    ),
)


def build_opening(account: int, kind: str = "person", **settings: object) -> Command:
    """Build the command that opens an account."""
    values = {"kind": kind, "owner": f"p{account}"} | settings
    return Command(
        f"open-{account}", "open", account, at=NOW, made_by="clerk", approved_by="head", settings=Settings(**values)
    )


def build_account_openings() -> list[Command]:
    """Build the commands that open the system accounts, a pool, a fund, a partner and four people."""
    person_settings = {"floor": -60, "ceiling": 900, "pool": POOL}
    return [
        build_opening(ISSUE, "issue", floor=None),
        build_opening(DEBT, "debt", floor=None),
        build_opening(POOL, "pool"),
        build_opening(FUND, "fund"),
        build_opening(PARTNER, "partner", floor=-600, ceiling=600),
        *(build_opening(person, **person_settings) for person in (ANNA, BOB, CLEO, DORA)),
    ]


def open_accounts(store: Store) -> Store:
    """Open the community's accounts in the store and return it."""
    results = post(store, build_account_openings())
    assert all(isinstance(result, Posted) for result in results)
    return store


def build_visit(name: str, helper: int, served: str = "elder", begin: int = NOW - 5 * HOUR, minutes: int = 60) -> Visit:
    """Build a valid visit."""
    return Visit(
        id=name,
        service="visit",
        helper=f"p{helper}",
        beneficiary=served,
        recorder=f"p{helper}",
        confirmer="neighbour",
        planned_at=begin - 24 * HOUR,
        planned_from=begin,
        planned_until=begin + minutes * 60,
        checkin=begin,
        checkout=begin + minutes * 60,
    )


def build_earning(key: str, helper: int, minutes: int = 60, **visit_values: object) -> Command:
    """Build a valid earning, from a visit whose id is "v-" and the key."""
    evidence = build_visit(f"v-{key}", helper, minutes=minutes, **visit_values)
    return Command(key, "earn", ISSUE, helper, minutes, at=NOW, made_by="clerk", approved_by="head", visit=evidence)


def build_transfer(key: str, kind: str, src: int, dst: int, minutes: int, **values: object) -> Command:
    """Build a properly approved transfer."""
    defaults = {"at": NOW, "made_by": "clerk", "approved_by": "head"}
    return Command(key, kind, src, dst, minutes, **(defaults | values))


def build_follow_up(key: str, kind: str, target: str, **values: object) -> Command:
    """Build a command that reverses, settles, voids or expires the row with the key `target`."""
    field = "reverses" if kind == "reversal" else "settles"
    defaults = {field: target, "at": NOW + 60, "made_by": "clerk", "approved_by": "chair"}
    return Command(key, kind, **(defaults | values))


def get_result_code(result: object) -> str:
    """Return a refusal's code, or the class name of any other result."""
    return getattr(result, "code", type(result).__name__)
