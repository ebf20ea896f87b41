"""The rules of mediation.

A `Rule` begins with its name, the words as shown, its source and the check, which must pass the `accepted` case and
fail the `refused` one.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest

from mulin.apps.mediation.rules import MediationState, apply_mediation_entry
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal
from tests.core.street_setup import NOW, TODAY
from tests.laws.rule import Rule

# Sets of parties, by their numbers in the case.
BOTH = frozenset({1, 2})
ONE = frozenset({1})
# Both parties have agreed to mediation, a session was held today, and the first draft of an agreement awaits signing.
DRAFTED = MediationState(parties=BOTH, agreed=BOTH, session_on=TODAY, draft_number=1, perform_by=TODAY, moved_on=TODAY)
# One valid payload for every kind of entry below.
FACT = {
    "on": str(TODAY),
    "perform_by": str(TODAY),
    "draft": 1,
    "parties": [1, 2],
    "mediator": True,
    "stamped": True,
    "kept": True,
}


def accepts_entry(verb, *, payload=None, state=None):
    """Return whether a mediation accepts an entry. `payload` holds changes to `FACT`, and `state` to `DRAFTED`."""
    entry = EntryData(verb, actor="", on_behalf_of="", at=NOW, payload=FACT | (payload or {}))
    state_changes = state or {}
    try:
        apply_mediation_entry(replace(DRAFTED, **state_changes), entry)
    except Refusal:
        return False
    return True


def build_signing_check(payload_key):
    """Build the check of whether the agreement can be signed with a given value under `payload_key`."""
    return lambda value: accepts_entry("agreement_signed", payload={payload_key: value})


def cite_law(articles):
    return f"《人民调解法》第 {articles} 条"


RULES = [
    Rule(
        "consent",
        "任何一方拒绝的，不得调解",
        cite_law("17、23"),
        lambda parties: accepts_entry("session_noted", state={"agreed": parties}),
        accepted=BOTH,
        refused=ONE,
    ),
    Rule(
        "in public",
        "决定是否公开",
        cite_law("17、23"),
        lambda parties: replace(DRAFTED, agreed_to_public=parties).public,
        accepted=BOTH,
        refused=ONE,
    ),
    # The mediation must be on file, so no agreement can be drafted until a session has been recorded (`session_on`).
    Rule(
        "file",
        "立卷归档",
        cite_law(27),
        lambda day: accepts_entry("agreement_drafted", state={"session_on": day}),
        accepted=TODAY,
        refused=None,
    ),
    Rule("parties sign", "各方签名", cite_law(29), build_signing_check("parties"), accepted=[1, 2], refused=[1]),
    Rule("mediator signs", "调解员签名", cite_law(29), build_signing_check("mediator"), accepted=True, refused=False),
    Rule("seal", "调解委员会印章", cite_law(29), build_signing_check("stamped"), accepted=True, refused=False),
    # Whether the agreement was kept ("agreement_followed") can be recorded only once every party has a copy of it.
    Rule(
        "copies",
        "各执一份",
        cite_law(29),
        lambda parties: accepts_entry("agreement_followed", state={"signed_on": TODAY, "copy_holders": parties}),
        accepted=BOTH,
        refused=ONE,
    ),
    Rule(
        "court",
        "30 天内",
        cite_law(33),
        lambda days: accepts_entry("court_asked", state={"signed_on": TODAY - timedelta(days=days)}),
        accepted=30,
        refused=31,
    ),
    Rule(
        "jointly",
        "共同",
        cite_law(33),
        lambda parties: accepts_entry("court_asked", payload={"parties": parties}, state={"signed_on": TODAY}),
        accepted=[1, 2],
        refused=[2],
    ),
    Rule(
        "next step",
        "每 7 天",
        "本地做法",
        lambda days: TODAY + timedelta(days=days) <= DRAFTED.due_on,
        accepted=7,
        refused=8,
    ),
]


@pytest.mark.django_db
@pytest.mark.parametrize("rule", RULES, ids=str)
def test_rule_holds_and_is_shown(rule, client):
    rule.check()
    rule.check_shown(client.get("/mediation/").text)
