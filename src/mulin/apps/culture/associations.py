"""Registers associations with core: permissions, entry texts, `mulin verify` and tasks."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from datetime import date, datetime, timedelta
from functools import partial
from typing import Any

from django.db.models import DateField, Q, QuerySet, Value
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin import canon
from mulin.apps.culture.actions.associations import FILE, KEEP, RUN, THREAD
from mulin.apps.culture.models import Association
from mulin.apps.culture.officer_items import list_led_associations
from mulin.apps.culture.queries.associations import AnnualFigures, filter_owing_account, get_account_due_day
from mulin.apps.culture.rules import associations
from mulin.core import gate
from mulin.core.access.own_items import register_own_items
from mulin.core.dates import get_precision, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.queries import list_groups_managed_by, may_manage_group
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.records import checks, entry_text, tasks
from mulin.core.records.day_corrections import describe_late_entry, parse_iso_date_or_datetime
from mulin.core.records.models import Entry
from mulin.core.records.writing import EntryData, group_entries_by_thread
from mulin.core.refusals import Refusal

FILING_REVIEW_PERIOD = timedelta(days=15)  # for the sub-district to file or send back; a local custom


class AssociationPolicy:
    """Permissions for associations: all are public; workers of the place and the officers manage them."""

    def visible(self, rows: QuerySet[Association], viewer: Viewer, purpose: str) -> QuerySet[Association]:
        """Filter associations for a purpose; public lists omit closed ones, whose pages stay readable."""
        workers = viewer.build_scope_filter(RUN, "group__place_path")
        if purpose == "desk":
            return rows.filter(workers)

        if purpose == KEEP:
            if not workers:  # an empty filter: the viewer has the permission everywhere
                return rows
            managed_groups = list_groups_managed_by(viewer, timezone.localdate())
            return rows.filter(workers | Q(group__in=managed_groups))

        return rows if purpose == "read" else rows.exclude(state=associations.CLOSED)

    def may(self, viewer: Viewer, verb: str, row: Association) -> bool:
        """Let anybody read an association, and its officers manage it; all else needs a permission at its place."""
        if verb == "read" or viewer.ref == SYSTEM.ref:
            return True
        if verb == KEEP:
            return viewer.can(RUN, row.group.place_path) or may_manage_group(viewer, row.group, timezone.localdate())
        return viewer.can(verb, row.group.place_path)


def _describe_legal_basis(fact: dict[str, Any]) -> str:
    return _("依据：%(source)s。") % {"source": fact["terms"]["source"]}


def _describe_annual_account(fact: dict[str, Any]) -> tuple[str, str]:
    lines = AnnualFigures(**fact["figures"]).lines
    detail = " · ".join(f"{name} {value}" for name, value in lines)
    return _("社团已公示 %(year)s 年度账目") % fact, detail


def _find_rough_day(fact: dict[str, Any]) -> date | None:
    day = parse_iso_date_or_datetime(fact["on"]) if "on" in fact else None
    return day if get_precision(day) else None


ENTRY_TEXTS: dict[str, Callable[[dict[str, Any]], tuple[str, str]]] = {
    "association_begun": lambda fact: (_("已录入社团") if _find_rough_day(fact) else _("社团开始筹备"), ""),
    "association_changed": lambda _fact: (_("社团已变更名称或类别"), ""),
    "association_applied": lambda _fact: (_("社团已申请备案"), ""),
    "association_returned": lambda _fact: (_("社团备案申请已退回"), ""),
    "association_filed": lambda fact: (_("社团已在街道备案"), _describe_legal_basis(fact)),
    "association_registered": lambda fact: (_("社团已在民政部门登记"), _describe_legal_basis(fact)),
    "association_asleep": lambda _fact: (_("社团已暂停活动"), ""),
    "association_woke": lambda _fact: (_("社团已恢复活动"), ""),
    "association_closed": lambda _fact: (_("社团已解散"), ""),
    "association_account": _describe_annual_account,
    "redacted": lambda _fact: (_("已删除一张照片"), ""),
}


def describe_association_day(line: EntryData) -> str:
    """Return the day of a step if it differs from the day of typing; a rough one is that of the founding."""
    if rough_day := _find_rough_day(line.payload):
        return _("成立日期：%(day)s") % {"day": format_short_date(rough_day)}
    return describe_late_entry(line)


def _describe_association_entry(line: EntryData) -> tuple[str, str]:
    sentence, detail = ENTRY_TEXTS[line.verb](line.payload)
    return sentence, " ".join(filter(None, (detail, describe_association_day(line))))


def _verify_associations() -> Iterator[int | checks.Finding]:
    """Verify that each association's state and posted figures match its register entries."""
    entries_by_thread = dict(group_entries_by_thread(Entry.objects.filter(thread__kind=THREAD)))
    for association in Association.objects.select_related("thread").prefetch_related("accounts"):
        entries = entries_by_thread.get(association.thread_id, [])
        try:
            state = associations.compute_association_state(entry.verb for entry in entries)
        except Refusal:
            state = ""  # an impossible history, which matches no stored state

        if state != association.state:
            yield checks.Finding(association.number, "社团的当前信息与台账不一致")

        account_payloads = [entry.payload for entry in entries if entry.verb == "association_account"]
        registered_figures = {
            payload["year"]: canon.to_canonical_json(payload["figures"]) for payload in account_payloads
        }
        if registered_figures != {account.year: account.figures for account in association.accounts.all()}:
            yield checks.Finding(association.number, "社团公示的账目与台账不一致")

        yield 1  # one more row checked


def _list_filing_requests(viewer: Viewer, now: datetime) -> QuerySet[Association]:
    """Return the applications for filing, except those of an association in which the viewer holds an office."""
    own_groups = list_groups_managed_by(viewer, to_local_date(now))
    applications = gate.filter_visible(Association.objects.exclude(applied_at=None), viewer, "desk")
    return applications.exclude(group__in=own_groups)


def _list_associations_owing_account(viewer: Viewer, now: datetime) -> QuerySet[Association]:
    """Return the associations that still owe last year's account."""
    last_year = to_local_date(now).year - 1
    owing_associations = filter_owing_account(Association.objects.all(), last_year)
    return gate.filter_visible(owing_associations, viewer, "desk").annotate(
        last_day=Value(get_account_due_day(last_year), DateField())
    )


def register_associations() -> None:
    gate.register(Association, AssociationPolicy())
    entry_text.register([THREAD], _describe_association_entry)
    entry_text.register_resident_label(THREAD, gettext_lazy("社团负责人"))
    register_own_items("culture.associations", list_led_associations)
    checks.register(checks.Check("社团", Association.objects.count, _verify_associations))

    build_task_type = partial(
        tasks.TaskType,
        text="group__name",
        key="thread__number",
    )
    tasks.register(
        build_task_type(
            name="culture.filing",
            title=gettext_lazy("审核备案"),
            url=lambda key: reverse("culture:association_keep", args=[key], query={"do": "file"}),
            verb=FILE,
            rows=_list_filing_requests,
            day="applied_at",
            due=lambda day: day + FILING_REVIEW_PERIOD,
        ),
        build_task_type(
            name="culture.account",
            title=gettext_lazy("公示年度账目"),
            url=lambda key: reverse("culture:association_keep", args=[key], query={"do": "post"}),
            verb=RUN,
            rows=_list_associations_owing_account,
            day="last_day",
            place="group__place_path",
            suggestion=True,
        ),
    )
