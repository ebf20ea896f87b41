"""Setting the time bank's rules; a rule set is immutable and records its author, so it needs no register entry."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import UTC, date, datetime, timedelta
from typing import Any

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.models import RuleSet
from mulin.apps.timebank.rules.packs import (
    DEFAULT_PACK,
    LOCAL_PACK,
    RulePack,
    list_rule_set_gaps_and_overlaps,
    load_city_rule_packs,
)
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.records.calendar import VERB
from mulin.core.refusals import Refusal, require

INITIAL_RULES_START = date(2000, 1, 1)


def _build_time_bank_rule_set(pack: RulePack, starts_on: date, ends_on: date | None, by: str, now: datetime) -> RuleSet:
    return RuleSet(
        code=f"{pack.code}-{starts_on:%Y%m%d}",
        pack=pack.code,
        starts_on=starts_on,
        ends_on=ends_on,
        source=pack.texts["source"],
        figures=canon.to_canonical_json(pack.figures),
        set_by=by,
        set_at=now,
    )


def create_initial_rules(*, using: str, **_: Any) -> None:
    """Create the initial time-bank rules after a migration, if there are none."""
    if not RuleSet.objects.using(using).exists():
        pack = load_city_rule_packs()[DEFAULT_PACK]
        rule_set = _build_time_bank_rule_set(
            pack, starts_on=INITIAL_RULES_START, ends_on=None, by="system", now=datetime(2000, 1, 1, tzinfo=UTC)
        )
        rule_set.save(using=using)


def adopt_time_bank_rule_pack(
    *,
    pack: str,
    starts_on: date,
    ends_on: date | None = None,
    own: Mapping[str, int] | None = None,
    decided: str = "",
    by: Viewer,
    now: datetime,
) -> RuleSet:
    """Put a preset of time-bank rules in force from a future day; the previous rules end the day before.

    The sub-district's `own` figures replace the pack's; `decided` says where they were laid down.
    """
    if not by.can_somewhere(VERB) or pack not in load_city_rule_packs():
        raise Http404
    if starts_on <= to_local_date(now):
        raise Refusal(_("新规则最早从明天起生效。"))
    if ends_on is not None and ends_on < starts_on:
        raise Refusal(_("结束日期不能早于开始日期。"))

    require(not own or decided.strip(), _("您修改了规则中的数值，请填写所依据的会议或文件。"))
    rule_pack = load_city_rule_packs()[pack]
    if own:
        rule_pack = RulePack(LOCAL_PACK, {"source": collapse_whitespace(decided)[:300]}, {**rule_pack.figures, **own})

    with transaction.atomic():
        latest_rule_set = RuleSet.objects.select_for_update().order_by("-starts_on").first()
        if latest_rule_set is not None:
            if latest_rule_set.starts_on >= starts_on:
                message = _("已有自 %(day)s 起生效的规则，新规则的生效日期须晚于该日。")
                raise Refusal(message % {"day": format_full_date(latest_rule_set.starts_on)})
            if latest_rule_set.ends_on is None or latest_rule_set.ends_on >= starts_on:
                latest_rule_set.ends_on = starts_on - timedelta(days=1)
                latest_rule_set.save(update_fields=["ends_on"])

        rule_set = _build_time_bank_rule_set(rule_pack, starts_on, ends_on, by.ref, now)
        rule_set.save()

        # Checked after saving: the refusal rolls the transaction back.
        if gaps := list_rule_set_gaps_and_overlaps(ledger_store.list_ledger_policies()):
            gap_start, gap_end = gaps[0]
            until = format_full_date(gap_end) if gap_end else ""
            message = _("%(first)s 至 %(until)s 没有适用的规则，期间的时长将无法入账。请调整日期，使前后衔接。")
            raise Refusal(message % {"first": format_full_date(gap_start), "until": until})

    return rule_set
