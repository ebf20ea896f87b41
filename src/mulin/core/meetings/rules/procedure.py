"""A procedure (议事规程): one dated version of the rules for calling, holding and voting at a kind of meeting."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date
from typing import Any

from mulin.core.i18n import language
from mulin.core.meetings.rules.share import Share

LOCAL = "local"  # the source of a figure that this place has set for itself
UNVERIFIED = "?"  # begins the source of a figure that was not checked against the official text

ELIGIBLE: Mapping[str, frozenset[str]] = {
    "anyone": frozenset(),  # everybody who is there
    "residents": frozenset({"resident", "representative"}),
    "households": frozenset({"resident", "representative"}),  # those of one door count once
    "representatives": frozenset({"representative"}),
    "delegates": frozenset({"representative", "committee"}),
    "supervisors": frozenset({"supervisor"}),
    "owners": frozenset({"owner"}),
    "stakeholders": frozenset({"stakeholder"}),  # the members of a rural collective
    "member_delegates": frozenset({"representative"}),
    "members": frozenset({"member"}),
    "party": frozenset({"party"}),
    "affected": frozenset({"affected"}),
}
CHANNELS = ("hand", "paper", "secret")
PHASES = ("talk", "decide", "appraise", "")
PURPOSES = ("inform", "hear", "decide", "evaluate")


@dataclass(frozen=True)
class Procedure:
    """One version of a meeting's rules of procedure; `sources` gives the legal or other basis of each rule.

    A figure without a source was set locally. `base` is what the majority is counted of: those present
    with a vote, all entitled, valid votes, or all votes. `working` names the fields that count working
    days. `steps` are the procedures of a multi-meeting sequence, in order. `proxies` is how many absent
    people one person may represent. A share of None or a figure of 0 sets no requirement. The defaults
    switch a check off, so that entries written before it existed fold as they did.
    """

    code: str
    starts_on: date
    title: str
    title_en: str
    kind: str
    phase: str = ""  # one of `PHASES`
    convenes: tuple[str, ...] = ()  # the kinds of group that may convene the meeting
    eligible: str = "anyone"  # who may vote: a key of `ELIGIBLE`
    notice_days: int = 0
    material_days: int = 0
    quorum: Share | None = None
    majority: Share | None = None
    base: str = "present"
    speech_seconds: int = 0
    speeches_each: int = 0
    alternate: bool = False
    neutral_chair: bool = False
    representatives_least: int = 0
    affected_share: Share | None = None
    answer_opinions: bool = False
    channels: tuple[str, ...] = ()
    summary_days: int = 0
    posting_days: int = 0
    proxies: int = 0
    working: tuple[str, ...] = ()
    steps: tuple[str, ...] = ()
    edition: int = 0  # of the shipped procedures
    held_in: str = ""  # "community" or "village", where the two have different laws
    of_part: bool = False  # a village group, compound or building meets
    least_age: int = 0
    short_notice: bool = False
    material_first: bool = False  # late material stops the opening, not only a vote
    representatives_share: Share | None = None
    women_share: Share | None = None
    demand_share: Share | None = None
    demand_representatives: Share | None = None
    every_months: int = 0
    powers: str = ""  # see `powers.py`
    by_area: bool = False  # votes are also counted by the owners' floor area
    supervisor_chairs: bool = False
    consent: bool = False  # all parties must consent, as to a public mediation
    sources: Mapping[str, str] = field(default_factory=dict, compare=False)

    @property
    def name(self) -> str:
        """Return the procedure's title in the active language."""
        return language.choose_localized_name(self.title, self.title_en)

    @property
    def version(self) -> str:
        """Return the version's identifier, such as `council@2000-01-01`."""
        return f"{self.code}@{self.starts_on.isoformat()}"

    @property
    def is_binding(self) -> bool:
        """Return whether the meeting votes, hears or mediates, so that its notice and quorum cannot be waived."""
        return bool(self.majority or self.quorum or self.answer_opinions or self.consent or self.supervisor_chairs)

    def source(self, name: str) -> str:
        """Return the stored legal or other basis of one of the procedure's rules, or `LOCAL` if set locally."""
        return self.sources.get(name, LOCAL)

    def facts(self) -> dict[str, Any]:
        """Serialise the procedure, without sources, for a register entry, so that replaying needs no query."""
        return {name: _to_json_value(getattr(self, name)) for name in FACTS}


# What a meeting follows that was called without a procedure.
NO_PROCEDURE = Procedure(code="plain", starts_on=date(2000, 1, 1), title="", title_en="", kind="")
FACTS = tuple(name for name in Procedure.__dataclass_fields__ if name != "sources")
SHARES = (
    "quorum",
    "majority",
    "affected_share",
    "representatives_share",
    "women_share",
    "demand_share",
    "demand_representatives",
)
LISTS = ("convenes", "channels", "working", "steps")


def _to_json_value(value: object) -> object:
    if isinstance(value, Share):
        return [value.of, value.out_of, value.strictly]
    if isinstance(value, tuple):
        return list(value)
    return value.isoformat() if isinstance(value, date) else value


def deserialize_procedure(facts: Mapping[str, Any], sources: Mapping[str, str] | None = None) -> Procedure:
    """Rebuild a meeting procedure from its serialised fields and, optionally, the basis of each rule."""
    field_values: dict[str, Any] = {name: facts[name] for name in FACTS if name in facts}
    for name in SHARES:
        field_values[name] = Share(*field_values[name]) if field_values.get(name) else None
    for name in LISTS:
        field_values[name] = tuple(field_values.get(name, ()))
    field_values["starts_on"] = date.fromisoformat(field_values["starts_on"])
    return Procedure(**field_values, sources=sources or {})
