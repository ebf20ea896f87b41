"""The default rules of each kind of election, with each figure's legal source; local rules are versions of these."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, fields, replace
from datetime import date
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.core.meetings.rules.laws import build_citations_by_rule
from mulin.core.meetings.rules.procedure import LOCAL, UNVERIFIED
from mulin.engines import tally
from mulin.engines.tally import Share

HALF = Share(1, 2, strictly=True)
ADULT = 18
TITLES = {
    "residents": _("居委会选举（全体选民）"),
    "households": _("居委会选举（每户一位代表）"),
    "representatives": _("居委会选举（居民代表）"),
    "villagers": _("村委会选举（全体选民）"),
    "party": _("党组织公推直选"),
}


@dataclass(frozen=True)
class ElectionRules:
    """One dated version of an election's rules; a value with no legal source is a custom a place may change.

    `base` says of whom the majority is counted: those who `voted`, or all `entitled`. `second` is the least
    share of the ballots in a further vote; without it the first majority applies again. `surplus` is the
    share by which candidates must outnumber seats, beyond the one extra that is always needed.
    """

    code: str
    starts_on: date = date(2026, 1, 1)
    body: str = "committee"
    held_in: str = "community"
    least_seats: int = 5
    most_seats: int = 9
    term_years: int = 5
    list_days: int = 20
    objection_days: int = 5
    ruling_days: int = 3
    proposers: int = 10
    surplus: Share | None = None
    turnout: Share = HALF
    majority: Share = HALF
    base: str = "voted"
    second: Share | None = field(default_factory=lambda: Share(1, 3))
    proxies: int = 3
    handover_days: int = 10
    proxy_days: int = 1
    mobile_keepers: int = 3
    # Where candidates must outnumber seats: over all posts together ("total"), or for "each" post.
    margin: str = "total"
    # What counts when one ballot chooses the same person for two posts: only the vote for the "higher" post, or
    # neither ("void"). "down" is like "higher", but a person who loses the higher post gets those votes for the lower.
    two_posts: str = "higher"
    # If near relatives are both elected, the higher "post" and then more votes decide, or they "agree" who withdraws.
    relatives: str = "post"
    # If no woman is elected, the last seat is "reserved" for one. With "free" it is not.
    woman: str = "reserved"
    # What too many marks under one post make void: that "post" only, or the "whole" ballot.
    void: str = "post"
    # How candidates are found: "named" by proposers, chosen by a nominating "vote", or by signing up ("self").
    nomination: str = "named"
    sources: Mapping[str, str] = field(default_factory=dict, compare=False)

    @property
    def name(self) -> str:
        """Return the title of these rules in the visitor's language."""
        return str(TITLES[self.code])

    @property
    def by_meeting(self) -> bool:
        """Return whether the voters are listed and signed in at a meeting instead of on a voter register."""
        return self.code == "representatives"

    @property
    def in_hall(self) -> bool:
        """Return whether everybody votes in one room, into one box that stays in sight."""
        return self.code in {"representatives", "party"}

    @property
    def recommends(self) -> bool:
        """Return whether a recommendation round, which elects nobody, precedes the choice of candidates."""
        return self.party or self.nomination == "vote"

    @property
    def party(self) -> bool:
        """Return whether this is a party election: residents recommend, a higher body approves slate and result."""
        return self.body == "branch"

    @property
    def counting(self) -> tally.Rules:
        """Return these rules in the form that the tally engine takes."""
        if self.base == "entitled":
            # The turnout is that of the voters in the room, and a winner needs a majority of all who may vote.
            turnout_of = tally.Base.PRESENT
            majority_of = tally.Base.DUE
        else:
            # "Those who voted" are counted by the ballots returned, both for the turnout and for the majority.
            turnout_of = tally.Base.RETURNED
            majority_of = tally.Base.RETURNED

        # For a person chosen for two posts, `LINES` voids both votes, and `HIGHER` keeps the one for the higher post.
        # "down" starts out as `HIGHER`, and `carry_down` then moves a loser's votes to the lower post.
        twice = tally.Twice.LINES if self.two_posts == "void" else tally.Twice.HIGHER

        return tally.Rules(
            turnout=self.turnout,
            turnout_of=turnout_of,
            majority=self.majority,
            base=majority_of,
            second_majority=self.second,
            too_many=tally.Voids.BALLOT if self.void == "whole" else tally.Voids.POST,
            twice=twice,
            carry_down=self.two_posts == "down",
            women=int(self.woman == "reserved"),
        )

    def get_legal_source(self, name: str) -> str:
        """Return the law behind one election rule, or `LOCAL` if the rule is a local custom."""
        return self.sources.get(name, LOCAL)

    def facts(self) -> dict[str, Any]:
        """Return the election rules and their legal sources for the register entry, so no rules table is needed."""
        values = {rule_field.name: getattr(self, rule_field.name) for rule_field in fields(self)}
        # Earlier releases had no `nomination`. Its default is left out, so that the same rules keep the same stored
        # form. `parse_election_rules` falls back on the default when it reads them.
        if self.nomination == "named":
            del values["nomination"]
        shares = {
            name: [share.of, share.out_of, share.strictly] for name, share in values.items() if isinstance(share, Share)
        }
        return values | shares | {"starts_on": self.starts_on.isoformat(), "sources": dict(self.sources)}


def parse_election_rules(facts: Mapping[str, Any], sources: Mapping[str, str] | None = None) -> ElectionRules:
    """Build election rules from their stored form; the rules table passes their `sources` separately."""
    values: dict[str, Any] = {
        name: Share(*value) if isinstance(value, list) else value for name, value in facts.items()
    }
    values["starts_on"] = date.fromisoformat(facts["starts_on"])
    values.setdefault("sources", sources or {})
    return ElectionRules(**values)


# The rules that each article sets. These articles have the same numbers in the residents' and the villagers' law.
_SHARED_ARTICLES = {8: "seats", 14: "code term_years", 17: "list_days objection_days ruling_days"}
_COUNTING_RULES = "turnout majority second proxies"
RESIDENTS = ElectionRules(
    "residents",
    sources=build_citations_by_rule(
        "residents", {**_SHARED_ARTICLES, 18: "proposers surplus", 19: _COUNTING_RULES, 25: "handover_days"}
    ),
)
SHIPPED = {
    rules.code: rules
    for rules in (
        RESIDENTS,
        replace(RESIDENTS, code="households"),
        replace(RESIDENTS, code="representatives", turnout=Share(2, 3, strictly=True), proxies=0, mobile_keepers=0),
        ElectionRules(
            "villagers",
            held_in="village",
            least_seats=3,
            most_seats=7,
            proposers=1,
            sources=build_citations_by_rule(
                "villagers", {**_SHARED_ARTICLES, 18: f"proposers surplus {_COUNTING_RULES}", 24: "handover_days"}
            ),
        ),
        ElectionRules(
            "party",
            body="branch",
            held_in="",
            least_seats=3,
            list_days=0,
            objection_days=0,
            ruling_days=0,
            proposers=1,
            surplus=Share(1, 5),
            turnout=Share(4, 5),
            base="entitled",
            second=None,
            proxies=0,
            handover_days=0,
            mobile_keepers=0,
            woman="free",
            sources=dict.fromkeys(f"code seats term_years proposers surplus {_COUNTING_RULES}".split(), UNVERIFIED),
        ),
    )
}
