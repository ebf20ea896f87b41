"""Election rules as configurable procedures: which values a place may set, and within what limits."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.policies import RUN_PERMISSION
from mulin.apps.election.rules import rules_text
from mulin.apps.election.rules.defaults import SHIPPED, ElectionRules, parse_election_rules
from mulin.core.forms.fields import WholeNumberField
from mulin.core.meetings import rule_kinds
from mulin.core.meetings.rules.procedure import LOCAL, UNVERIFIED

RANGES = {
    "list_days": (0, 90),
    "objection_days": (0, 30),
    "proxies": (0, 3),
    "proxy_days": (0, 30),
    "mobile_keepers": (2, 9),
}


def _build_election_rule_form_fields(rules: ElectionRules) -> dict[str, forms.Field]:
    fields: dict[str, forms.Field] = {}
    for name, (min_value, max_value) in RANGES.items():
        # A figure is offered only where the shipped rules use it; `proxy_days` goes with `proxies`.
        deciding_name = "proxies" if name == "proxy_days" else name
        if getattr(SHIPPED[rules.code], deciding_name):
            fields[name] = WholeNumberField(label=rules_text.LABELS[name], min_value=min_value, max_value=max_value)

    for name, choices in rules_text.CHOICES.items():
        label = rules_text.LABELS[name]
        if name != "nomination":
            fields[name] = forms.ChoiceField(label=label, choices=choices, widget=forms.RadioSelect)
        elif not rules.party:  # a party election always begins with a round of recommendation, so it has no choice
            # Forms of earlier releases do not send this field, so leaving it out keeps the current value.
            fields[name] = forms.TypedChoiceField(
                label=label, choices=choices, widget=forms.RadioSelect, required=False, empty_value=rules.nomination
            )

    return fields


def _is_laxer_than_mandatory_rule(superior_rules: ElectionRules, name: str, value: Any) -> bool:
    """Return whether a proposed value for the rule `name` is laxer than a binding one in `superior_rules`.

    These are the shipped rules when the sub-district proposes the value, and the sub-district's when a community does.
    A rule binds if it cites a source: a law, or the decision that the sub-district named when it changed the rule.
    It does not bind if it is a mere custom (LOCAL) or was never checked against the official text (UNVERIFIED).
    """
    binding_value = getattr(superior_rules, name)
    is_binding = superior_rules.get_legal_source(name) not in {LOCAL, UNVERIFIED}
    if not is_binding or value == binding_value:
        return False

    # More proxies are laxer; for the other figures, fewer is. Any change of a binding choice counts as laxer.
    if name not in RANGES:
        return True
    if name == "proxies":
        return bool(value > binding_value)
    return bool(value < binding_value)


def _summarize_turnout_and_majority_rules(rules: ElectionRules) -> str:
    template = gettext("%(title)s：%(words)s")
    descriptions = [rules_text.get_election_rule_description(rules, name) for name in ("turnout", "majority")]
    return gettext("；").join(
        template % {"title": description.title, "words": description.words} for description in descriptions
    )


def register_procedures() -> None:
    kind = rule_kinds.RuleKind(
        shipped=SHIPPED,
        read=parse_election_rules,
        figures=lambda rules, _earlier: rules_text.list_election_rule_descriptions(rules),
        in_short=_summarize_turnout_and_majority_rules,
        laxer=_is_laxer_than_mandatory_rule,
        verb=RUN_PERMISSION,
        fields=_build_election_rule_form_fields,
        title=_("选举规则"),
        kept=_("已开始的选举仍适用原规则。"),
    )
    rule_kinds.register("election", kind)
