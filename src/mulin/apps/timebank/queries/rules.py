"""The time bank's rules as readable text, and the date on which they run out."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date

from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.timebank.ledger_store import build_ledger_policy
from mulin.apps.timebank.models import Relation, RuleSet
from mulin.apps.timebank.rules.packs import load_city_rule_packs
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core.i18n.language import is_english_active
from mulin.engines.ledger import Policy

YEAR = 365  # days


@dataclass(frozen=True)
class RuleSetSummary:
    """A rule set for display: its dates, title, description and source."""

    starts_on: date
    ends_on: date | None
    title: str
    note: str
    source: str


def find_rules_end_date() -> date | None:
    """Return the last day covered by the time bank's rules, or None if the latest rules have no end."""
    return RuleSet.objects.order_by("-starts_on").values_list("ends_on", flat=True).first()


def summarise_rule_set(rule_set: RuleSet) -> RuleSetSummary:
    """Describe time-bank rules: a city's preset by its own summary, local rules from their numeric limits."""
    pack = load_city_rule_packs().get(rule_set.pack)
    # The pack may have been corrected since it was chosen; its summary then no longer fits.
    if pack is not None and rule_set.figures == canon.to_canonical_json(pack.figures):
        note = pack.note
    else:
        note = _describe_timebank_rule_limits(build_ledger_policy(rule_set))

    if pack is None:
        title = _("本地自定规则")
        source = rule_set.source
    else:
        title = pack.title
        source = pack.source
    return RuleSetSummary(starts_on=rule_set.starts_on, ends_on=rule_set.ends_on, title=title, note=note, source=source)


def _describe_timebank_rule_limits(rules: Policy) -> str:
    is_english = is_english_active()
    space = " " if is_english else ""
    comma = ", " if is_english else "、"

    sentences = []
    if rules.day_cap:
        sentences.append(_("每天最多计 %(time)s。") % {"time": format_minutes(rules.day_cap)})
    if rules.store_cap:
        sentences.append(_("每人最多存 %(time)s，超出部分转入公益时间池。") % {"time": format_minutes(rules.store_cap)})
    if rules.expiry_days:
        sentences.append(_("存满 %(n)s 年未使用的时长将过期。") % {"n": rules.expiry_days // YEAR})
    if rules.redeem_age:
        sentences.append(_("年满 %(n)s 岁方可兑换服务。") % {"n": rules.redeem_age})

    names = comma.join(str(relation.label) for relation in Relation if relation in rules.relatives)
    if names:
        sentences.append(_("可转赠给%(names)s。") % {"names": names})

    return space.join(sentences)
