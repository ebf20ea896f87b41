"""A broken promise, and the places where a promise does not hold, each with its reason."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from enum import StrEnum
from typing import NamedTuple


class Promise(StrEnum):
    STORED = "what was typed is stored"
    SHOWN = "what was stored is shown"
    KEPT = "a refused form keeps what was typed"
    ONCE = "sent twice, stored once"
    BOTH_EDITS = "of two edits none is lost"
    OFFERED = "what is offered is not refused"
    DEAD = "nobody dead takes part"
    ERASED = "nothing erased remains"
    PRIVATE = "what is private shows nowhere else"
    LISTED = "what is open is on somebody's list"
    SAME = "a quantity is the same everywhere"
    CLOSED = "a closed month stays"
    FOUR_EYES = "nobody approves her own act"
    TRUE = "no page invents a fact"
    FEW_QUERIES = "no page sends a query per row"
    VERIFIED = "mulin verify is clean"
    WORKS = "no page fails"


class Exemption(NamedTuple):
    """A place where promises do not hold; `places` are patterns for `Fault.where`."""

    reason: str
    promises: set[Promise]
    places: tuple[str, ...]
    only_with: str = ""  # words that `Fault.detail` must hold

    def covers(self, fault: Fault) -> bool:
        is_at_place = any(re.fullmatch(place, fault.where) for place in self.places)
        return fault.promise in self.promises and is_at_place and self.only_with in fault.detail


EXEMPTIONS = (
    Exemption(
        "a style sheet or a script hides the field until its choice is made, and the walker reads neither",
        {Promise.STORED, Promise.BOTH_EDITS},
        (
            r"people:.* column-\w+",
            r"rounds:.* (option_N|options_\w+|label_\w+|bound_N|formula|\S+-note)",
            r"surveys:desk \w+ (low|high|money|unit|options)",
        ),
    ),
    Exemption(
        "she was asked about an unknown name, and skipped it or chose a resident",
        {Promise.STORED},
        (r"culture:\w+ come others", r"\w+:paste_(sign_ups|roll|helpers) text", "timebank:find balances holder-N"),
    ),
    Exemption(
        "the picker's answers count only after 选好了", {Promise.STORED, Promise.KEPT}, (r"voice:say place_\w+",)
    ),
    Exemption("she took the resident off the note, and so her rows", {Promise.KEPT}, (r"diary:write row\S+",)),
    Exemption(
        "the form says that it needs no reason if nothing moves", {Promise.STORED}, ("culture:occasion move why",)
    ),
    Exemption(
        "the form says that a private matter publishes only its estate",
        {Promise.STORED},
        ("voice:matter_desk edit where",),
        only_with="公开位置只保留小区名称",
    ),
    Exemption("it is stored encrypted", {Promise.STORED}, (r".* (robot_)?secret", r"rounds:reply_by_\w+ \S+")),
    Exemption(
        "it is shown to those who act on it, and not to its writer",
        {Promise.SHOWN},
        (
            "access:my_ask .*",
            "timebank:use .*",
            "(nearby:facility|sharing:item) words",
            r"care:apart\w* reason",
            "voice:call_done text",
            "voice:voice_desk elsewhere text",
        ),
    ),
    Exemption(
        "it is shown in another app, or from the day on which it holds",
        {Promise.SHOWN},
        (
            "diary:entry draw where",
            r"diary:write row\S+",
            "meetings:keep objection text",
            "(meetings:.*|voice:rules .*) source",
        ),
    ),
    Exemption(
        "its page has left her list, was hers only for that step, or shows it once a job has run",
        {Promise.SHOWN},
        (
            "timebank:(desk refuse|applications? decline) why",
            "data_protection:sheet decide note",
            "nearby:new_centre source",
        ),
    ),
    Exemption("a job ends between the two pages", {Promise.SAME}, ("upkeep tab .*",)),
    Exemption("the repeat makes a draft", {Promise.ONCE}, (r"sheets:\w+ upload", "sheets:again")),
    Exemption(
        "the refusal says what to do first",
        {Promise.OFFERED},
        ("culture:association_keep apply", "press:write (send|hang)"),
    ),
    Exemption("the form says that there is nobody to choose", {Promise.OFFERED}, (r"\S+ hand_over", "tasks assign")),
    Exemption(
        "the name is not looked up: on a public form, as a recipient, or where she ticks that it is no resident's",
        {Promise.DEAD},
        ("rounds:reply_by_link", "voice:say", "sheets:fill download", "collective:members admit"),
    ),
    Exemption(
        "a name that is typed for a barcode is kept as an unknown code", {Promise.DEAD}, ("sharing:stocktake scan",)
    ),
    Exemption("a mandatory report may be about somebody who has died", {Promise.DEAD}, ("reporting:new",)),
    Exemption("a pasted name that matches nobody waits as 未匹配", {Promise.DEAD}, (r"rounds:new \w+",)),
    Exemption(
        "the day that counts is the record's own, which the form does not show",
        {Promise.DEAD},
        ("voice:who", "deliberation:wrong_seat", "election:many voters", "meetings:roll add", "timebank:help people"),
    ),
    Exemption("a report drawn from a note bears the note's day", {Promise.CLOSED}, ("diary:entry draw",)),
    Exemption(
        "declared as kept: a stake, an office, an election's or a mediation's file, a confidential caller or report",
        {Promise.ERASED},
        (
            r"collective_stake\.name",
            r"groups_office\.holder_name",
            r"(election|mediation)_\w+\.\w+",
            r"reporting_\w+\.words_id",
            "the name of a confidential caller",
        ),
    ),
    Exemption(
        "the secretary may not read it, so the erasure only counts it",
        {Promise.ERASED},
        ("a name in another community's table",),
    ),
    Exemption("a community leaves with all its data", {Promise.PRIVATE}, ("a withdrawn number on full_export_file",)),
)


@dataclass(frozen=True)
class Fault:
    """Two faults are the same if the same promise is broken in the same place."""

    promise: Promise
    where: str  # a kind of page, a field of a form or a column
    detail: str = field(default="", compare=False)

    def __str__(self) -> str:
        return f"{self.promise}: {self.where}: {self.detail}"

    @property
    def is_exempt(self) -> bool:
        return any(exemption.covers(self) for exemption in EXEMPTIONS)
